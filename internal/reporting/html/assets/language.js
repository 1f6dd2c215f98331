"use strict";
// The page is in English from the start. Elements with data-zh have their Chinese text there, and those with data-zh-NAME that of an
// attribute. What scripts write, they look up with language.word.
const language = (() => {
  const root = document.documentElement, button = document.getElementById("language"), table = document.getElementById("language-words");
  const words = table ? JSON.parse(table.textContent) : {};
  const attributes = ["aria-label", "placeholder", "title", "alt", "src"];
  const frames = () => document.querySelectorAll("iframe");
  const chinese = () => root.lang !== "en";
  const self = { word: (text) => chinese() && words[text] || text, changed: () => {} };
  // A machine that isn't set up for Chinese may have no font for it, and would show two empty boxes.
  const chineseName = navigator.languages.some((name) => /^zh/i.test(name)) ? "中文" : "Chinese";

  function speak(zh) {
    root.lang = zh ? "zh-Hans" : "en";
    for (const e of document.querySelectorAll("[data-zh]")) {
      e.dataset.en ??= e.textContent;
      e.textContent = zh ? e.dataset.zh : e.dataset.en;
    }
    for (const name of attributes) for (const e of document.querySelectorAll(`[data-zh-${name}]`)) {
      if (!e.hasAttribute("data-en-" + name)) e.setAttribute("data-en-" + name, e.getAttribute(name));
      e.setAttribute(name, e.getAttribute((zh ? "data-zh-" : "data-en-") + name));
    }
    button.textContent = zh ? "English" : chineseName;
    frames().forEach(tell);
    self.changed();
  }
  // A report within a page of "whitewater serve" follows that page, and needs no button.
  const tell = (frame) => frame.contentWindow.postMessage({ whitewaterLanguage: root.lang }, "*");
  for (const frame of frames()) frame.addEventListener("load", () => tell(frame));
  addEventListener("message", (e) => {
    if (e.source !== window.parent || window.parent === window || !e.data?.whitewaterLanguage) return;
    button.hidden = true;
    if (e.data.whitewaterLanguage !== root.lang) speak(e.data.whitewaterLanguage !== "en");
  });

  button.textContent = chineseName;
  button.hidden = false;
  button.onclick = () => {
    speak(!chinese());
    try { localStorage.setItem("whitewater-language", chinese() ? "zh" : "en"); } catch { /* a page from file:// may not */ }
  };
  let kept = null;
  try { kept = localStorage.getItem("whitewater-language"); } catch { /* likewise */ }
  if (kept === "zh" || !kept && /^zh/i.test(navigator.language)) speak(true);
  return self;
})();
