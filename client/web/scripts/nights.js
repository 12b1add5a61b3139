// The choice of jobs on the first page of a team. It lasts while the list is polled, and ends when its filter changes.
// It is a list of names, so it never gets a job that the filter finds only later.

import { element } from "./ui.js";

/** @type {Set<string>} */
let chosen = new Set();
let filter = "";

/**
 * Returns the jobs that the filter finds now, on all pages.
 * @returns {string[]}
 */
function found() {
  return JSON.parse(document.getElementById("choose-all")?.dataset.jobs ?? "[]");
}

function show() {
  const all = document.querySelector("#choose-all");
  const jobs = found();
  chosen = new Set(all instanceof HTMLInputElement && all.value === filter ? jobs.filter((job) => chosen.has(job)) : []);
  if (all instanceof HTMLInputElement) {
    filter = all.value;
    all.checked = chosen.size === jobs.length;
    all.indeterminate = !all.checked && chosen.size > 0;
  }
  const others = new Set(chosen);
  for (const box of document.querySelectorAll("input")) {
    if (box.name === "job") box.checked = others.delete(box.value);
  }
  element("#many-others").setAttribute("value", JSON.stringify([...others]));
  const count = chosen.size.toLocaleString("en");
  const question = element("#run-again").dataset;
  question.confirm = chosen.size === 1 ? question.one : question.many?.replace("#", count);
  element("#many-count").textContent = count;
  element("#many-bar").hidden = chosen.size === 0 && !element("#many-answer").hasChildNodes();
}

document.addEventListener("change", ({ target }) => {
  if (!(target instanceof HTMLInputElement) || target.form?.id !== "many" || target.type !== "checkbox") return;
  if (target.id === "choose-all") chosen = new Set(target.checked ? found() : []);
  else if (target.checked) chosen.add(target.value);
  else chosen.delete(target.value);
  show();
});

element("#many-close").addEventListener("click", () => {
  chosen.clear();
  element("#many-answer").replaceChildren();
  show();
});

document.addEventListener("weft:swap", show);
show();
