// The charts of a run's report.
(() => {
  "use strict";
  const $ = (id) => document.getElementById(id);
  const json = (id) => JSON.parse($(id).textContent);
  const data = $("data") && json("data");
  if (!data || !data.ok || !data.ok.length || !$("rate")) {
    for (const id of ["rate", "heat", "curve"]) if ($(id)) $(id).textContent = "–";
    return;
  }
  const style = () => getComputedStyle(document.documentElement);
  const color = (name) => style().getPropertyValue("--" + name).trim();
  const dark = matchMedia("(prefers-color-scheme: dark)");
  const phone = () => window.innerWidth < 640;
  const thousands = (v) => v == null ? "–" : Math.round(v).toLocaleString("en-US");
  const duration = (v) => v == null ? "–" : v >= 1 ? +v.toPrecision(3) + " s" : v >= 1e-3 ? +(v * 1e3).toPrecision(3) + " ms" : +(v * 1e6).toPrecision(3) + " µs";
  const perSecond = (v) => v != null && v < 10 ? String(+v.toPrecision(3)) : thousands(v);
  const seconds = (v) => v == null ? "–" : +(Math.abs(v) < 1 ? v.toPrecision(3) : v.toFixed(2)) + " s";
  // The middles of the columns. The last one may be shorter than the others.
  const times = data.faces.due.max.exact.map((_, i) => (i * data.step + Math.min((i + 1) * data.step, data.length)) / 2);
  const timeScale = () => ({ time: false, range: (_, a, b) => times.length < 2 ? [0, data.length] : [a === times[0] ? 0 : a, b === times.at(-1) ? data.length : b] });

  // One zoom for all: the charts share their horizontal scale, and the lanes follow.
  const charts = [];
  let face = "due", zooming = false;
  function zoomed(u) {
    if (zooming) return;
    zooming = true;
    const { min, max } = u.scales.x;
    for (const other of charts) if (other !== u && other.shared) other.setScale("x", { min, max });
    zooming = false;
    lanes(min, max);
  }
  function lanes(min, max) {
    const at = (v) => Math.max(-1, Math.min(2, (v - min) / (max - min)));
    for (const e of document.querySelectorAll(".lane [data-a]")) {
      const a = at(+e.dataset.a);
      e.setAttribute("x", 100 * a + "%");
      if (e.dataset.b) e.setAttribute("width", Math.max(0, 100 * (at(+e.dataset.b) - a)) + "%");
    }
    const texts = $("laneaxis") ? $("laneaxis").children : [];
    for (let i = 0; i < texts.length; i++) texts[i].textContent = seconds(min + (max - min) * i / (texts.length - 1));
  }

  function bands(u) {
    const { ctx, bbox } = u;
    ctx.save();
    ctx.beginPath();
    ctx.rect(bbox.left, bbox.top, bbox.width, bbox.height);
    ctx.clip();
    for (const b of data.bands) {
      const from = u.valToPos(b.from, "x", true), to = u.valToPos(b.to, "x", true);
      ctx.globalAlpha = dark.matches ? 0.2 : 0.3;
      ctx.fillStyle = b.colour;
      ctx.fillRect(from, bandTop(u, b), Math.max(1, to - from), bbox.height);
      ctx.globalAlpha = 1;
      ctx.fillRect(from, bandTop(u, b), Math.max(1, to - from), 3 * devicePixelRatio);
    }
    if (data.violation != null) { // a line where the first violation is
      ctx.fillStyle = color("bad");
      ctx.fillRect(u.valToPos(data.violation, "x", true) - devicePixelRatio, bbox.top, 2 * devicePixelRatio, bbox.height);
    }
    ctx.restore();
    names(u);
  }
  // A band that overlaps an earlier one begins lower.
  function bandTop(u, b) {
    return u.bbox.top + Math.min(b.lane || 0, 3) * 18 * devicePixelRatio;
  }
  // The faults' names stand above their bands, as far as there is room.
  function names(u) {
    const { ctx, bbox } = u;
    ctx.save();
    ctx.font = 11 * devicePixelRatio + "px system-ui, sans-serif";
    ctx.fillStyle = color("dim");
    ctx.textAlign = "left";
    ctx.textBaseline = "alphabetic";
    const room = {}; // for each top of a band, where the next name may begin
    for (const b of data.bands) {
      const x = u.valToPos(b.from, "x", true), y = bandTop(u, b), wide = ctx.measureText(b.name).width;
      if (x < (room[y] ?? bbox.left) || x + wide > bbox.left + bbox.width) continue;
      ctx.fillText(b.name, x, y - 4 * devicePixelRatio);
      room[y] = x + wide + 6 * devicePixelRatio;
    }
    ctx.restore();
  }

  // The heat map: each column says where its first row is, and how full it is from there on.
  const low = 1e-4, perDecade = 10;
  function heat(u) {
    const { ctx, bbox } = u;
    ctx.save();
    ctx.beginPath();
    ctx.rect(bbox.left, bbox.top, bbox.width, bbox.height);
    ctx.clip();
    ctx.fillStyle = color("ok");
    data.faces[face].heat.forEach((column, i) => {
      if (!column) return;
      const [base, levels] = column.split(":");
      const x0 = u.valToPos(i * data.step, "x", true), x1 = u.valToPos((i + 1) * data.step, "x", true);
      if (x1 < bbox.left || x0 > bbox.left + bbox.width) return;
      for (let k = 0; k < levels.length; k++) {
        const level = parseInt(levels[k], 36);
        if (!level) continue;
        const y0 = u.valToPos(low * 10 ** ((+base + k + 1) / perDecade), "y", true);
        const y1 = u.valToPos(low * 10 ** ((+base + k) / perDecade), "y", true);
        ctx.globalAlpha = 0.08 + 0.55 * level / 35;
        ctx.fillRect(x0, y0, Math.max(1, x1 - x0), Math.max(1, y1 - y0));
      }
    });
    if (face === "due") {
      ctx.globalAlpha = 0.9;
      const colors = [color("ok"), color("fail"), color("info")], r = 1.4 * devicePixelRatio;
      for (const [t, v, outcome] of data.points) {
        if (!outcome) continue;
        ctx.fillStyle = colors[outcome];
        ctx.fillRect(u.valToPos(t, "x", true) - r, u.valToPos(v, "y", true) - r, 2 * r, 2 * r);
      }
    }
    ctx.restore();
  }

  function axes(format, left, more) {
    const common = () => ({ stroke: color("dim"), grid: { stroke: color("line"), width: 1 }, ticks: { show: false }, font: "12px system-ui, sans-serif" });
    return [
      { ...common(), grid: { show: false }, size: 28, values: (_, at) => at.map(seconds), space: 60 },
      { ...common(), size: left, values: (_, at) => at.map((v) => v == null ? "" : format(v)), space: 36, ...more },
    ];
  }
  const line = (label, name, value, more) => ({ label, stroke: color(name), width: 1.5, points: { show: false }, value: (_, v) => value(v), ...more });
  const width = (e) => Math.max(240, e.clientWidth);
  const left = () => phone() ? 54 : 58;

  // A logarithmic axis has a line for each power of ten; more would be noise.
  const decades = {
    splits: (u, _, min, max) => {
      const at = [];
      for (let p = Math.ceil(Math.log10(min) - 1e-9); p <= Math.log10(max) + 1e-9; p++) at.push(10 ** p);
      return at;
    },
    filter: (_, splits) => splits,
  };

  // A legend's marker has the pattern of its line.
  const markerStyle = (u, i) => !u.series[i].dash?.length ? "solid" : u.series[i].dash[0] > 2 ? "dashed" : "dotted";

  function base(e, height, format, more) {
    return {
      width: width(e), height, padding: [18, 16, 0, 0],
      cursor: { sync: { key: "time" }, drag: { x: true, y: false }, points: { size: 6 } },
      legend: { live: true, markers: { dash: markerStyle } }, axes: axes(format, left(), more),
    };
  }

  function rate() {
    const e = $("rate"), paths = uPlot.paths.stepped({ align: 1 });
    const toLastEdge = (values) => [...values, values.at(-1)];
    const u = new uPlot({
      ...base(e, phone() ? 170 : 210, perSecond),
      scales: { x: { time: false }, y: { range: (_, a, b) => [0, Math.max(1, b * 1.06)] } },
      series: [
        { label: language.word("time"), value: (_, v) => seconds(v) },
        line(language.word("planned"), "dim", perSecond, { paths, dash: [4, 3], width: 1 }),
        line(language.word("ok/s"), "ok", perSecond, { paths, fill: color("ok") + "22" }),
        line(language.word("unknown"), "info", perSecond, { paths, dash: [7, 2] }),
        line(language.word("fail"), "fail", perSecond, { paths, dash: [2, 2] }),
      ],
      hooks: { drawClear: [bands], setScale: [(u, key) => { if (key === "x") zoomed(u); }] },
    }, [data.edges, ...[data.due, data.ok, data.info, data.fail].map(toLastEdge)], e);
    u.shared = true;
    return u;
  }

  // A percentile that operations without a response reach is a lower bound. Its line has a gap there, and a triangle marks the bound.
  // source returns the percentile's exact values and its bounds.
  function percentile(label, name, format, source, more) {
    const bound = (i) => i == null ? null : source().atLeast[i];
    const value = (_, v, __, i) => bound(i) == null ? format(v) : "≥ " + format(bound(i));
    const alone = () => source().exact.flatMap((v, i, all) => v != null && all[i - 1] == null && all[i + 1] == null ? [i] : []);
    const points = { show: false, filter: alone, size: 3, fill: color(name) }; // a value between two gaps has no line
    return { ...line(label, name, format, more), value, points, source, colorName: name };
  }
  function triangles(u) {
    const { ctx, bbox } = u, r = 3 * devicePixelRatio;
    ctx.save();
    ctx.setLineDash([]);
    ctx.lineWidth = devicePixelRatio;
    for (const series of u.series.filter((s) => s.source && s.show)) {
      ctx.strokeStyle = color(series.colorName);
      ctx.beginPath();
      series.source().atLeast.forEach((v, i) => {
        const x = u.valToPos(u.data[0][i], "x", true);
        if (v == null || x < bbox.left - 1 || x > bbox.left + bbox.width + 1) return;
        const y = u.valToPos(v, "y", true);
        ctx.moveTo(x - r, y);
        ctx.lineTo(x + r, y);
        ctx.lineTo(x, y - 2 * r);
        ctx.closePath();
      });
      ctx.stroke();
    }
    ctx.restore();
  }
  const valuesOf = (l) => [...l.exact, ...l.atLeast].filter((v) => v != null);

  const faceData = () => [times, ...["p50", "p99", "max"].map((name) => data.faces[face][name].exact)];
  function latencies() {
    const e = $("heat");
    const top = Math.max(...["due", "send"].flatMap((f) => valuesOf(data.faces[f].max)), 0.01);
    const ceiling = 10 ** Math.ceil(Math.log10(top * 1.05));
    const u = new uPlot({
      ...base(e, phone() ? 220 : 280, duration, decades),
      scales: { x: timeScale(), y: { distr: 3, range: [low, ceiling] } },
      series: [
        { label: language.word("time"), value: (_, v) => seconds(v) },
        percentile("p50", "ok", duration, () => data.faces[face].p50),
        percentile("p99", "fg", duration, () => data.faces[face].p99, { dash: [6, 2] }),
        percentile(language.word("max"), "fail", duration, () => data.faces[face].max, { dash: [2, 2], width: 1 }),
      ],
      hooks: { drawClear: [bands, heat], draw: [triangles], setScale: [(u, key) => { if (key === "x") zoomed(u); }] },
    }, faceData(), e);
    u.shared = true;
    return u;
  }

  // What the members used: a chart for each kind, and a line for each member.
  const bytes = (v) => v == null ? "–" : v >= 1e9 ? +(v / 1e9).toPrecision(3) + " GB" : v >= 1e6 ? +(v / 1e6).toPrecision(3) + " MB" : +(v / 1e3).toPrecision(3) + " kB";
  const formats = { bytes, seconds: duration, cores: (v) => v == null ? "–" : String(+v.toFixed(3)) };
  function usage(chart) {
    const e = $("used-" + chart.title), format = (v) => v === 0 ? "0" : formats[chart.unit](v);
    const colors = ["ok", "fail", "fg"], dashes = [[], [6, 2], [2, 2]];
    const u = new uPlot({
      ...base(e, 160, format), axes: axes(format, left() + 6, { space: 28 }),
      scales: { x: timeScale(), y: { range: (_, a, b) => [0, b > 0 ? b * 1.06 : 1] } },
      series: [{ label: language.word("time"), value: (_, v) => seconds(v) },
        ...chart.nodes.map((node, i) => line(node, colors[i % 3], format, { dash: dashes[(i + Math.floor(i / 3)) % 3] }))],
      hooks: { drawClear: [bands], setScale: [(u, key) => { if (key === "x") zoomed(u); }] },
    }, [times, ...chart.lines], e);
    u.shared = true;
    return u;
  }

  // The percentile curve: the horizontal axis is 1/(1-p), so that 99.9 % is as far from 99 % as 99 % from 90 %.
  let op = data.order[0];
  const named = { due: "from the planned start", send: "from sending", quiet: "without faults", faulty: "during faults" };
  const looks = { "due quiet": ["ok", []], "send quiet": ["ok", [2, 3]], "due faulty": ["fail", []], "send faulty": ["fail", [2, 3]] };
  function curve() {
    const e = $("curve"), set = data.ops[op] || {};
    const names = Object.keys(looks).filter((n) => set[n]);
    e.textContent = names.length ? "" : "–";
    if (!names.length) return null;
    const ms = (v) => v == null ? "–" : duration(v / 1e3);
    const percent = (x) => +(100 * (1 - 1 / x)).toFixed(4) + " %";
    const count = 1 + data.axis.findLastIndex((_, i) => names.some((n) => (set[n].exact[i] ?? set[n].atLeast[i]) != null));
    const values = names.flatMap((n) => valuesOf(set[n])).filter((v) => v > 0);
    const range = values.length ? [10 ** Math.floor(Math.log10(Math.min(...values))), 10 ** Math.ceil(Math.log10(Math.max(...values) * 1.3))] : [1, 10];
    const label = (name) => name.split(" ").reverse().map((part) => language.word(named[part])).join(", ");
    const a = axes(ms, left(), decades);
    a[0].values = (_, at) => at.map((v) => v == null ? "" : percent(v));
    a[0].splits = () => [1, 10, 100, 1e3, 1e4, 1e5].filter((v) => v <= Math.max(10, data.axis[count - 1] * 1.01));
    a[0].filter = (_, splits) => splits;
    a[0].grid = { stroke: color("line"), width: 1 };
    return new uPlot({
      ...base(e, phone() ? 220 : 260, ms), axes: a, padding: [10, 30, 0, 0],
      cursor: { drag: { x: true, y: false }, points: { size: 6 } },
      scales: { x: { time: false, distr: 3, range: (_, a, b) => [a, Math.max(b, 10)] }, y: { distr: 3, range } },
      hooks: { draw: [triangles] },
      series: [{ label: "p", value: (_, v) => v == null ? "–" : percent(v) },
        ...names.map((n) => percentile(label(n), looks[n][0], ms, () => set[n], { dash: looks[n][1], spanGaps: false }))],
    }, [data.axis.slice(0, count), ...names.map((n) => set[n].exact.slice(0, count))], e);
  }

  function pressed(group, button) {
    for (const b of group.children) b.setAttribute("aria-pressed", b === button);
  }
  let percentiles = null;
  function draw() {
    for (const u of charts.splice(0)) u.destroy();
    charts.push(rate(), latencies(), ...($("usage") && data.usage || []).map(usage));
    if (percentiles) percentiles.destroy();
    percentiles = data.order.length ? curve() : null;
    lanes(0, data.length);
  }
  if ($("face")) for (const b of $("face").children) b.onclick = () => {
    face = b.dataset.face;
    pressed($("face"), b);
    charts[1].setData(faceData(), false);
    charts[1].redraw();
  };
  for (const name of data.order) {
    const b = document.createElement("button");
    b.type = "button";
    b.textContent = name;
    b.onclick = () => { op = name; pressed($("ops"), b); percentiles?.destroy(); percentiles = curve(); };
    b.setAttribute("aria-pressed", name === op);
    $("ops").append(b);
  }
  draw();
  language.changed = draw;
  dark.addEventListener("change", draw);
  // The page's width also changes without the window's: when a scroll bar appears, or when a phone lays out the page.
  const main = document.querySelector("main");
  let last = main.clientWidth;
  new ResizeObserver(() => {
    if (main.clientWidth === last) return;
    last = main.clientWidth;
    draw();
  }).observe(document.querySelector("nav")); // drawing changes the height of main
})();
