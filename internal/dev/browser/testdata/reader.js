// What a reader can see of a document. Each function takes a selector and a text, and throws if it has no answer yet.
(() => {
  const root = document.documentElement;
  const textOf = (e) => e.innerText ?? e.textContent;
  const all = (selector, text) => [...document.querySelectorAll(selector)].filter((e) => e.checkVisibility() && textOf(e).includes(text));
  const insist = (condition, problem) => {
    if (!condition) throw new Error(`${location.href}: ${problem}; the page says: ${JSON.stringify(textOf(root).slice(0, 1500))}`);
    return true;
  };
  const first = (selector, text) => {
    const [e] = all(selector, text);
    return insist(e, "no such element is visible") && e;
  };
  const painted = () => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
  const loaded = () => insist(document.readyState === "complete" && location.href !== "about:blank", "it is still loading");
  return {
    text: (selector, text) => textOf(first(selector, text)),
    count: (selector, text) => loaded() && all(selector, text).length,
    inWindow(selector, text) {
      const box = first(selector, text).getBoundingClientRect();
      return insist(box.left >= 0 && box.right <= innerWidth && box.top >= 0 && box.bottom <= innerHeight, "it is outside the window: " + JSON.stringify(box));
    },
    async aim(selector, text) {
      const e = first(selector, text);
      e.scrollIntoView({ block: "center" });
      await painted();
      const box = e.getClientRects()[0], x = box.left + box.width / 2, y = box.top + box.height / 2;
      insist(e.contains(document.elementFromPoint(x, y)), "something covers it");
      return { X: x, Y: y };
    },
    corner(selector, text) {
      const box = first(selector, text).getBoundingClientRect();
      return { X: box.left, Y: box.top };
    },
    markAsOld: () => root.toggleAttribute("data-old", true),
    isNew: () => insist(!root.hasAttribute("data-old"), "it wasn't replaced") && loaded(),
    inspect() {
      loaded();
      const flaws = [], links = [];
      if (root.scrollWidth > root.clientWidth) flaws.push(`overflow: ${location.href} is ${root.scrollWidth} px wide in a window of ${root.clientWidth}`);
      for (const a of document.querySelectorAll("a[href]")) {
        const href = a.getAttribute("href");
        if (!href.startsWith("#")) links.push(new URL(href, location).href);
        else if (!document.getElementById(decodeURIComponent(href.slice(1)))) flaws.push(`dead link: ${location.href} has no ${href}`);
      }
      return { Flaws: flaws, Links: links };
    },
  };
})()
