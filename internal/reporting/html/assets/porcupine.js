// This runs after Porcupine has drawn its picture. It uses Porcupine's globals: data, svgadd, and formatCallReturn.
(() => {
  const proof = JSON.parse(document.getElementById("proof").textContent);
  const opOf = (label) => proof.ops[/^op (\d+):/.exec(label)?.[1]];
  document.title = document.querySelector("h1").textContent + " · Porcupine";

  // Tooltips would show nanoseconds on the recorder's clock.
  const seconds = (ns) => ((ns - proof.start) / 1e9).toFixed(3).replace("-", "−");
  for (const op of data.Partitions.flatMap((partition) => partition.History)) {
    const span = proof.start == null ? "" : `${seconds(op.OriginalStart)} – ${seconds(op.OriginalEnd)} s`;
    op.OriginalStart = opOf(op.Description)?.when ?? span;
  }
  formatCallReturn = (when) => when && "<br><br>" + when;

  const captions = [];
  for (const label of document.querySelectorAll("#canvas .history-text")) {
    const op = opOf(label.textContent), box = label.previousElementSibling;
    if (!op) continue;
    label.parentElement.classList.toggle("accused", op.accused);
    const place = { x: +box.getAttribute("x") + 8, y: box.getAttribute("y") - 7 };
    captions.push({ op, text: svgadd(label.parentElement, "text", { class: "caption", ...place }) });
  }
  language.changed = () => {
    for (const { op, text } of captions) {
      const facts = [`${language.word("client")} ${op.client}`, op.node, op.when];
      text.textContent = (op.accused ? "✗ " : "") + facts.filter(Boolean).join(" · ");
    }
  };
  language.changed();

  // If the history doesn't show which response is wrong, the place where the search got stuck is the best start.
  const wrong = document.querySelector(".accused") ?? document.querySelector("g:not(.hidden) > .linearization-invalid.linearization-point");
  wrong?.scrollIntoView({ block: "nearest", inline: "center" });
})();
