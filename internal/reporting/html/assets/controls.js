// What every page has beside its content: buttons that copy, and explanations of terms.
(() => {
  "use strict";
  document.documentElement.classList.add("js");
  if (window.self !== window.top) document.documentElement.classList.add("framed"); // serve has a bar of its own around it

  if (navigator.clipboard) for (const copy of document.querySelectorAll(".copy")) {
    copy.hidden = false;
    copy.onclick = async () => {
      await navigator.clipboard.writeText(copy.previousElementSibling.textContent);
      const label = copy.firstElementChild;
      label.hidden = true;
      copy.replaceChildren(label, language.word("Copied"));
      setTimeout(() => { label.hidden = false; copy.replaceChildren(label); }, 2000);
    };
  }

  // A term's title explains it on hover. A tap or the keyboard shows the same text in a box. Narrow screens hide the heads of tables, so
  // there, a tap on a cell explains its column.
  const tip = Object.assign(document.createElement("div"), { id: "tip", role: "tooltip", hidden: true });
  document.body.append(tip);
  function termFor(target) {
    const cell = target.closest("td, th"), head = cell?.closest("table").tHead;
    const headless = head && !head.offsetHeight && !target.closest("a, button, details:not(#coverage)");
    return target.closest(".term") ?? (headless ? head.rows[0].cells[cell.cellIndex].querySelector(".term") : null);
  }
  function explain({ target }) {
    const term = termFor(target);
    tip.hidden = !term;
    if (!term) return;
    tip.textContent = `${term.textContent}: ${term.title}`;
    tip.style.left = 0; // so that its width doesn't depend on its last place
    const box = target.getBoundingClientRect(), room = document.documentElement.clientWidth - tip.offsetWidth - 8;
    tip.style.left = scrollX + Math.max(8, Math.min(box.left, room)) + "px";
    tip.style.top = scrollY + box.bottom + 6 + "px";
  }
  document.addEventListener("click", explain);
  document.addEventListener("focusin", explain);
  document.addEventListener("keydown", (e) => { if (e.key === "Escape") tip.hidden = true; });
})();
