// The choice of jobs on the first page of a team. It lasts while the list is polled, and ends when its filter changes.

import { element } from "./ui.js";

/** @type {Set<string>} */
const chosen = new Set();
// isAll chooses the jobs of all pages. The server then finds them by the filter.
let isAll = false;
let filter = "";

function rows() {
  return [...document.querySelectorAll("input")].filter((box) => box.name === "job");
}

function show() {
  const all = document.querySelector("#choose-all");
  if (!(all instanceof HTMLInputElement) || all.value !== filter) {
    chosen.clear();
    isAll = false;
  }
  for (const box of rows()) box.checked = isAll || chosen.has(box.value);
  let count = rows().filter((box) => box.checked).length;
  if (all instanceof HTMLInputElement) {
    filter = all.value;
    all.checked = isAll;
    all.indeterminate = !isAll && count > 0;
    if (isAll) count = Number(all.dataset.count);
  }
  element("#many-count").textContent = count.toLocaleString("en");
  element("#many-bar").hidden = count === 0 && !element("#many-answer").hasChildNodes();
}

document.addEventListener("change", ({ target }) => {
  if (!(target instanceof HTMLInputElement) || target.form?.id !== "many" || target.type !== "checkbox") return;
  isAll = target.name === "found" && target.checked;
  chosen.clear();
  for (const box of rows()) if (box.checked && target.name === "job") chosen.add(box.value);
  show();
});

element("#many-close").addEventListener("click", () => {
  chosen.clear();
  isAll = false;
  element("#many-answer").replaceChildren();
  show();
});

document.addEventListener("weft:swap", show);
show();
