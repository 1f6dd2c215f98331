// The timeline of a simulated violation. Everything that was recorded goes into the page as text, never as markup.
(() => {
  "use strict";
  const $ = (id) => document.getElementById(id);
  const data = JSON.parse($("timeline-data").textContent), svg = $("timeline"), overview = $("overview");
  const text = (place) => document.documentElement.lang !== "en" && data.texts[place || 0][1] || data.texts[place || 0][0];
  const word = language.word;
  const when = (at, digits = 3) => (+at.toFixed(digits)).toFixed(digits).replace("-", "−") + " s";
  const clamp = (v, low, high) => Math.max(low, Math.min(high, v));
  const whole = [Math.min(data.whole[0], data.view[0]), Math.max(data.whole[1], data.view[1])];
  const narrowest = 2e-4, head = 56, laneHeight = (lane) => lane.member ? 62 : 30;
  const tops = [head];
  for (const lane of data.lanes) tops.push(tops.at(-1) + laneHeight(lane));
  const middle = (i) => tops[i] + (data.lanes[i].member ? 27 : 15), bottom = tops.at(-1);
  const steps = [...document.querySelectorAll("#story .steps li")];

  let [from, to] = data.view, left = 0, width = 1, chosen = -1;
  let targets = []; // what can be pointed at: a box or a line on the screen, with its element and its description
  const x = (at) => left + (at - from) / (to - from) * width;
  const inView = (item) => item.b >= from && item.a <= to;

  function add(parent, name, attributes, content) {
    const e = document.createElementNS(svg.namespaceURI, name);
    for (const key in attributes) e.setAttribute(key, attributes[key]);
    if (content) e.textContent = content;
    return parent.appendChild(e);
  }
  const textWidth = (s) => [...s].reduce((sum, c) => sum + (c > "\u2e7f" ? 11 : 6.2), 0);

  function draw() {
    left = data.lanes.every((lane) => lane.member) ? 30 : 8 + Math.max(...data.lanes.map((lane) => textWidth(text(lane.name))));
    width = Math.max(100, svg.getBoundingClientRect().width - left);
    targets = [];
    svg.replaceChildren();
    svg.setAttribute("height", bottom + 4);
    add(add(svg, "clipPath", { id: "plot" }), "rect", { x: left, y: 0, width, height: bottom + 4 });
    const plot = add(svg, "g", { "clip-path": "url(#plot)" });
    drawAxis(plot);
    data.lanes.forEach((lane, i) => {
      add(svg, "text", { class: lane.member ? "name" : "name client", x: 0, y: middle(i) + 4 }, text(lane.name));
      drawLane(plot, lane, i);
    });
    drawDecisive(plot);
    drawArrows(plot);
    drawSteps(plot);
    drawOverview();
    listLines();
  }

  function drawAxis(plot) {
    const rough = (to - from) / Math.max(2, width / 90), power = 10 ** Math.floor(Math.log10(rough));
    const step = power * [1, 2, 5, 10].find((n) => n * power >= rough), digits = Math.max(0, -Math.floor(Math.log10(step) + 1e-9));
    for (let n = Math.ceil(from / step); n * step <= to; n++) {
      const at = x(n * step), label = when(n * step, digits), half = textWidth(label) / 2;
      add(plot, "line", { class: "rule", x1: at, x2: at, y1: 16, y2: bottom });
      if (at - half >= left && at + half <= left + width) add(plot, "text", { x: at, y: 12, "text-anchor": "middle" }, label);
    }
  }

  function drawLane(plot, lane, i) {
    const name = text(lane.name), y = middle(i);
    const free = (item, start) => !lane.bars.some((other) => other.a < item.a && x(other.b) > start); // is there room for a label before a bar?
    const bar = (item, top, height) => {
      const a = Math.max(left - 2, x(item.a)), w = Math.max(2, Math.min(left + width + 2, x(item.b)) - a), label = text(item.label);
      const e = add(plot, "rect", { class: "b " + item.kind, x: a, y: top, width: w, height, rx: 2 });
      const shown = [label, label.split(" ")[0]].find((s) => textWidth(s) + 8 < w);
      if (shown) add(plot, "text", { class: "in " + item.kind, x: a + 5, y: top + height / 2 + 4 }, shown);
      else if (!lane.member && free(item, a - 4 - textWidth(label))) add(plot, "text", { class: "halo", x: a - 4, y: y + 4, "text-anchor": "end" }, label);
      targets.push({ e, box: [a, top, a + w, top + height], item, who: name, says: text(item.says) || label });
    };
    add(plot, "line", { class: "rule", x1: left, x2: left + width, y1: y, y2: y });
    for (const item of lane.bars || []) if (inView(item)) bar(item, y - 9, 18);
    for (const item of lane.faults || []) if (inView(item)) bar(item, y - 23, 13);
    for (const item of lane.marks || []) {
      if (!inView(item)) continue;
      const at = x(item.a), cause = item.kind === "cause", tall = item.kind === "log" ? 7 : 11;
      const e = cause ? add(plot, "path", { class: "m cause", d: `M${at} ${y - 10}l10 10l-10 10l-10 -10z` })
        : add(plot, "rect", { class: "m " + item.kind, x: at - 1, y: y + 11, width: 2, height: tall });
      targets.push({ e, box: cause ? [at - 8, y - 8, at + 8, y + 8] : [at - 1, y + 11, at + 1, y + 22], small: true, item, who: name, says: text(item.says) });
    }
  }

  function drawDecisive(plot) {
    const [a, b] = data.decisive.map((at) => clamp(x(at), -1e4, 1e4)), label = word(data.decided ? "point of no return" : "first symptom");
    if (b < left || a > left + width) return;
    add(plot, "rect", { class: "decisive", x: a, y: 30, width: b - a, height: bottom - 30 });
    for (const at of [a, b]) add(plot, "line", { class: "edge", x1: at, x2: at, y1: 30, y2: bottom });
    const half = textWidth(label) / 2 + 4;
    add(plot, "text", { class: "moment halo", x: clamp((a + b) / 2, left + half, left + width - half), y: 27, "text-anchor": "middle" }, label);
  }

  // If routine messages can't be told apart, only a few at the decisive moment are drawn. Of those with a fate, one stands for its neighbors.
  const fates = { held: "The link held it back.", lost: "It was lost.", stale: "Its term is over." };
  function drawArrows(plot) {
    const visible = data.arrows.filter((item) => item.kind === "held" ? [item.a, item.b].some((at) => at >= from && at <= to) : inView(item));
    const away = (item) => Math.abs(item.a - data.decisive[1]), routine = visible.filter((item) => item.kind === "routine");
    const hidden = new Set(routine.length > width / 5 ? routine.sort((p, q) => away(p) - away(q)).slice(12) : []), drawn = new Set(), labeled = [];
    for (const item of visible) {
      const source = item.from || 0, target = item.to || 0, way = target > source ? 1 : -1;
      const place = [item.kind, source, target, Math.round(x(item.a) / (item.kind in fates ? 24 : 1))].join();
      if (hidden.has(item) || drawn.has(place)) continue;
      drawn.add(place);
      const x1 = x(item.a), y1 = middle(source) + 9 * way, e = add(plot, "g", { class: "a " + item.kind });
      let x2 = x(item.b), y2 = middle(target) - 9 * way;
      if (item.kind === "lost") { // it gets halfway to the next lane
        [x2, y2] = [x1 + 3 * Math.abs(target - source), y1 + 24 * way];
        add(e, "path", { d: `M${x2 - 3} ${y2 - 3}l6 6m0 -6l-6 6` });
      } else {
        const turn = Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI;
        add(e, "path", { d: "M0 0l-6 -2.5v5z", transform: `translate(${x2} ${y2}) rotate(${turn})` });
      }
      add(e, "line", { x1, y1, x2, y2 });
      const label = text(item.label), y = y1 + (way > 0 ? 24 : -20), end = x1 + 6 + textWidth(label);
      if (label && ["vote", "snapshot", "stale"].includes(item.kind) && !labeled.some((l) => Math.abs(l.y - y) < 11 && l.x1 < end && x1 < l.end)) {
        labeled.push({ y, x1, end });
        add(plot, "text", { class: "halo", x: x1 + 4, y }, label);
      }
      const who = text(data.lanes[source].name) + " → " + text(data.lanes[target].name);
      targets.push({ e, line: [x1, y1, x2, y2], small: true, item, who, says: item.kind in fates ? word(fates[item.kind]) : item.quote ? "" : label });
    }
  }

  // The steps' numbers stand above their moments. Those that are too close are moved apart.
  function drawSteps(plot) {
    const pins = data.steps.map((item, i) => ({ item, i, at: x(item.a) })).filter((pin) => inView(pin.item));
    let edge = left - 9;
    for (const pin of pins) edge = pin.x = Math.max(pin.at, edge + 19);
    edge = left + width + 9;
    for (const pin of [...pins].reverse()) edge = pin.x = Math.min(pin.x, edge - 19);
    for (const { item, i, at, x: cx } of pins) {
      add(plot, "path", { class: "guide", fill: "none", d: `M${cx} 42L${at} ${head}V${bottom}` });
      const e = add(plot, "circle", { class: `pin ${item.kind}${i === chosen ? " chosen" : ""}`, cx, cy: 41, r: 9 });
      add(plot, "text", { class: "number", x: cx, y: 45, "text-anchor": "middle" }, String(i + 1));
      targets.push({ e, box: [cx - 9, 32, cx + 9, 50], small: true, item, who: "", says: text(item.says) });
    }
  }

  const share = (at) => left + (at - whole[0]) / (whole[1] - whole[0]) * width;
  function drawOverview() {
    overview.replaceChildren();
    const span = (a, b, y, height, kind) => add(overview, "rect", { class: kind, x: share(a), y, width: Math.max(2, share(b) - share(a)), height, rx: 1 });
    span(...whole, 2, 20, "whole");
    for (const lane of data.lanes) for (const f of lane.faults || []) if (f.kind === "fault") span(f.a, f.b, 17, 4, "b fault");
    for (const step of data.steps) add(overview, "circle", { class: "pin " + step.kind, cx: share(step.a), cy: 10, r: 3.5 });
    span(from, to, 2, 20, "window");
  }

  function paragraph(p, item, who, says) {
    const digits = to - from < 0.05 ? 4 : 3, [a, b] = [when(item.a, digits), when(item.b, digits)];
    p.replaceChildren(Object.assign(document.createElement("b"), { textContent: `${a === b ? a : a + " – " + b} ${who} ` }), says ? says + " " : "");
    if (item.quote) p.append(Object.assign(document.createElement("code"), { textContent: item.quote }));
    return p;
  }

  // The list has the lines in view that are closest to the decisive moment, or to the middle if that isn't in view.
  const lines = data.lanes.flatMap((lane) => (lane.marks || []).filter((m) => m.kind !== "cause").map((item) => ({ item, lane }))).sort((p, q) => p.item.a - q.item.a);
  function listLines() {
    const most = 120, moment = data.decisive[1], decisive = moment >= from && moment <= to, center = decisive ? moment : (from + to) / 2;
    const all = lines.filter((l) => inView(l.item)), before = all.filter((l) => l.item.a <= center).length;
    const first = clamp(before - most / 2, 0, Math.max(0, all.length - most)), list = $("lines");
    list.replaceChildren(...all.slice(first, first + most).map(({ item, lane }, i) => {
      const p = paragraph(document.createElement("p"), item, text(lane.name));
      p.className = item.kind + (decisive && first + i === before ? " after" : "");
      return p;
    }));
    const note = (s) => list.append(Object.assign(document.createElement("p"), { className: "dim", textContent: word(s) }));
    if (all.length > most) note("Zoom in to see the other lines.");
    if (!all.length) note("There are no log lines in this part of the timeline.");
    list.scrollTop = (list.children[before - first] || list.lastChild).offsetTop - list.clientHeight * 0.7;
  }

  function distance({ box, line }, px, py) {
    if (box) return Math.hypot(Math.max(0, box[0] - px, px - box[2]), Math.max(0, box[1] - py, py - box[3]));
    const [x1, y1, x2, y2] = line, dx = x2 - x1, dy = y2 - y1, along = clamp(((px - x1) * dx + (py - y1) * dy) / (dx * dx + dy * dy), 0, 1);
    return Math.hypot(x1 + along * dx - px, y1 + along * dy - py);
  }
  // point describes what is closest to a pointer. A finger needn't hit it, and small things win over the bars below them.
  function point(event) {
    const frame = svg.getBoundingClientRect();
    let best = null, least = event.pointerType === "touch" ? 22 : 9;
    for (const target of targets) {
      const d = distance(target, event.clientX - frame.left, event.clientY - frame.top) + (target.small ? 0 : 4);
      if (d <= least) [best, least] = [target, d];
    }
    if (!best) return;
    svg.querySelector(".picked")?.classList.remove("picked");
    best.e.classList.add("picked");
    paragraph($("readout"), best.item, best.who, best.says);
  }

  let pending = false;
  function show(a, b) {
    const length = clamp(b - a, narrowest, whole[1] - whole[0]);
    from = clamp((a + b - length) / 2, whole[0], whole[1] - length);
    to = from + length;
    if (!pending) requestAnimationFrame(() => { pending = false; draw(); });
    pending = true;
  }
  const zoom = (factor, at) => show(at - (at - from) * factor, at + (to - at) * factor);
  const pan = (pixels) => show(from + pixels / width * (to - from), to + pixels / width * (to - from));
  const center = (at) => show(at - (to - from) / 2, at + (to - from) / 2);
  const timeAt = (clientX) => from + (clientX - svg.getBoundingClientRect().left - left) / width * (to - from);
  // Buttons and keys keep the chosen step or the decisive moment in its place.
  const anchor = () => [data.steps[chosen]?.a, (data.decisive[0] + data.decisive[1]) / 2].find((at) => at >= from && at <= to) ?? (from + to) / 2;

  $("zoom-in").onclick = () => zoom(0.4, anchor());
  $("zoom-out").onclick = () => zoom(2.5, anchor());
  $("zoom-decisive").onclick = () => show(...data.view);
  $("zoom-whole").onclick = () => show(...whole);
  svg.addEventListener("dblclick", (e) => zoom(0.4, timeAt(e.clientX)));
  svg.addEventListener("wheel", (e) => { // a plain turn of the wheel still scrolls the page
    if (e.ctrlKey || e.metaKey) zoom(Math.exp(clamp(e.deltaY, -30, 30) / 80), timeAt(e.clientX));
    else if (Math.abs(e.deltaX) > Math.abs(e.deltaY)) pan(e.deltaX);
    else return;
    e.preventDefault();
  }, { passive: false });
  svg.addEventListener("keydown", (e) => {
    const act = { ArrowLeft: () => pan(-width / 5), ArrowRight: () => pan(width / 5), "+": $("zoom-in").onclick, "=": $("zoom-in").onclick, "-": $("zoom-out").onclick }[e.key];
    if (!act || e.ctrlKey || e.metaKey || e.altKey) return;
    e.preventDefault();
    act();
  });

  const pointers = new Map(); // the horizontal positions of those that are down
  svg.addEventListener("pointerdown", (e) => {
    if (e.button) return;
    pointers.set(e.pointerId, e.clientX);
    svg.setPointerCapture(e.pointerId);
    point(e);
  });
  svg.addEventListener("pointermove", (e) => {
    if (!pointers.has(e.pointerId)) return point(e);
    const was = pointers.get(e.pointerId), other = [...pointers].find(([id]) => id !== e.pointerId)?.[1];
    pointers.set(e.pointerId, e.clientX);
    if (other === undefined) pan(was - e.clientX);
    else zoom(Math.max(20, Math.abs(was - other)) / Math.max(20, Math.abs(e.clientX - other)), timeAt(other));
  });
  for (const name of ["pointerup", "pointercancel"]) svg.addEventListener(name, (e) => pointers.delete(e.pointerId));
  for (const name of ["pointerdown", "pointermove"]) overview.addEventListener(name, (e) => {
    if (e.buttons === 1) center(whole[0] + (e.clientX - overview.getBoundingClientRect().left - left) / width * (whole[1] - whole[0]));
  });

  steps.forEach((li, i) => {
    li.tabIndex = 0;
    li.onclick = () => {
      if (String(getSelection())) return; // the reader is copying text
      const step = data.steps[chosen = i], half = Math.min(to - from, 2) / 2;
      steps.forEach((other) => other === li ? other.setAttribute("aria-current", "step") : other.removeAttribute("aria-current"));
      show(step.a - half, step.a + half);
      paragraph($("readout"), step, "", text(step.says));
      $("timeline-box").scrollIntoView({ block: "nearest" });
    };
    li.onkeydown = (e) => { if (e.key === "Enter") li.onclick(); };
  });

  function start() {
    $("readout").replaceChildren(Object.assign(document.createElement("span"), { className: "dim", textContent: word("Point at anything in the timeline, or tap it, to read about it here.") }));
    draw();
  }
  const others = language.changed;
  language.changed = () => { others(); start(); };
  start();
  new ResizeObserver(draw).observe(overview);
})();
