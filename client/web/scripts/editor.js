// The wizard. The text area holds the job. Each click or change sends the whole form, and the server answers with the
// new text and the step. Requests go one after the other, so that each edits the result of the last. Inside a step:
//
//   data-local        on a control: a change sends nothing
//   data-enter="#id"  on a control or above it: Enter clicks that button
//   data-part="URL"   the element gets its content by a POST of the form, each time the step is shown
//   data-keep         on a part: its old content stays until the new one is there
//   data-confirm="?"  on a button: the user is asked first
//   data-reload="#id" on a control: that part is loaded again while the user types

import { ask, element, fieldsOf, load, request, showAlert, swap, waitFor } from "./ui.js";
import { paint } from "./highlight.js";

/**
 * @typedef {object} State
 * @property {string} text
 * @property {string} file
 * @property {string} suggested
 * @property {string} step
 * @property {boolean} isSaved
 * @property {boolean} failed
 * @property {string} form
 * @property {string} findings
 * @property {string} message
 */

/** @typedef {HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement} Control */

const typingMillis = 300;
const form = /** @type {HTMLFormElement} */ (element("#editor"));
const text = /** @type {HTMLTextAreaElement} */ (element("#editor-text"));
const file = /** @type {HTMLInputElement} */ (element("#editor-file"));
const step = /** @type {HTMLInputElement} */ (element('#editor > [name="step"]'));
const panel = element("#editor-step");
const refused = element("#editor-refused");
const refusals = element("#editor-refused ul");

/** The text that may be left without a question. */
let keptText = form.hasAttribute("data-carried") ? "" : text.value;
let queue = Promise.resolve(true);
let queued = 0;
let typing = 0;

/**
 * @param {unknown} target
 * @returns {target is Control}
 */
function isControl(target) {
  return target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement || target instanceof HTMLSelectElement;
}

/** Resolves when the mouse button is up. New content under a pressed button would swallow its click. */
let released = Promise.resolve();

form.addEventListener("pointerdown", ({ target }) => {
  if (!(target instanceof Element) || !target.closest("button, a, label, summary, input")) return;
  released = new Promise((resolve) => {
    for (const type of ["pointerup", "pointercancel"]) addEventListener(type, () => setTimeout(resolve), { once: true });
  });
});

/** @param {number} line from 1 */
function scrollToLine(line) {
  const [code, row] = [element("#editor-code"), element("#editor-lines").children[line - 1]];
  const top = row instanceof HTMLElement ? row.offsetTop : 0;
  if (top < code.scrollTop || top > code.scrollTop + code.clientHeight - 40) code.scrollTop = top - code.clientHeight / 3;
}

/**
 * Shows a new text at its first change.
 * @param {string} value
 */
function showText(value) {
  const old = text.value.split("\n");
  text.value = value;
  paint(element("#editor-lines"), text.value);
  scrollToLine(value.split("\n").findIndex((line, i) => line !== old[i]) + 1);
}

/** @param {HTMLElement} part */
function loadPart(part) {
  return replaceOutdated(part, part.dataset.part ?? "", fieldsOf(form));
}

/**
 * Loads the content of an element. The old content looks outdated meanwhile, and does not stay after an error.
 * @param {Element} target
 * @param {string} url
 * @param {URLSearchParams} body
 * @param {Element | null} [button]
 */
async function replaceOutdated(target, url, body, button) {
  const old = [...target.children];
  for (const child of old) child.classList.add("outdated");
  await load(target, url, { method: "POST", body }, button);
  for (const child of old) if (child.parentElement === target) child.remove();
}

function loadParts() {
  for (const part of panel.querySelectorAll("[data-part]")) if (part instanceof HTMLElement) loadPart(part);
}

/**
 * Replaces the content of an element. What the user has typed and not yet sent stays, and so do parts with data-keep.
 * @param {HTMLElement} target
 * @param {string} html
 * @param {URLSearchParams | null} used the fields that the server has used; null after a failure
 */
function refresh(target, html, used) {
  const focused = document.activeElement;
  const typed = [...target.querySelectorAll("input:not([type=radio], [type=checkbox], [type=hidden], [type=file]), textarea, select")].filter(isControl).filter((control) => {
    if (control.hasAttribute("data-local")) return !used || used.get("action") !== "locate";
    if (control instanceof HTMLSelectElement || control.value === control.defaultValue) return false;
    return !used || (control === focused && control.value !== used.get(control.name));
  });
  const parts = [...target.querySelectorAll("[data-part][data-keep]")];
  const [start, end] = focused instanceof HTMLInputElement || focused instanceof HTMLTextAreaElement ? [focused.selectionStart, focused.selectionEnd] : [];
  const hadFocus = target.contains(focused);
  swap(target, html);
  for (const part of parts) document.querySelector(`#${part.id}[data-keep]`)?.replaceChildren(...part.childNodes);
  for (const old of typed) {
    const control = document.getElementById(old.id);
    if (isControl(control)) control.value = old.value;
  }
  if (!hadFocus) return;
  if (focused instanceof HTMLElement && focused.isConnected) focused.focus({ preventScroll: true });
  const now = document.activeElement;
  if ((now instanceof HTMLInputElement || now instanceof HTMLTextAreaElement) && typeof start === "number") now.setSelectionRange(start, end ?? start);
  if (!target.contains(now)) panel.focus({ preventScroll: true });
}

/**
 * @param {State} state
 * @param {URLSearchParams} sent
 */
function show(state, sent) {
  const isEdit = sent.has("action") || sent.has("changed");
  const isCurrent = text.value === sent.get("text")?.replaceAll("\r\n", "\n");
  if (isEdit && isCurrent && state.text !== text.value) showText(state.text);
  if (isCurrent && state.isSaved) keptText = text.value;
  element("#editor-saved").hidden = !(isCurrent && state.isSaved);
  element("#editor-unsaved").hidden = isCurrent && state.isSaved;
  file.placeholder = state.suggested;
  if (sent.get("action") === "save" && !state.failed) element("#editor-title").textContent = file.value = state.file;
  if (isEdit || queued === 1) swap(element("#editor-message"), state.message);

  const hasMoved = state.step !== step.value;
  step.value = state.step;
  for (const button of form.querySelectorAll(".steps > button")) button.ariaCurrent = button.id === `go-${state.step}` ? "step" : null;
  const address = `/editor?${new URLSearchParams({ ...(state.file && { file: state.file }), step: state.step })}`;
  if (hasMoved && !sent.has("fromHistory")) history.pushState(null, "", address);
  else history.replaceState(null, "", address);
  if (queued > 1 && !hasMoved && !state.failed) return; // the next answer is newer

  refresh(element("#editor-findings"), state.findings, sent);
  if (!state.form.includes('id="editor-mistakes"')) document.getElementById("editor-mistakes")?.remove();
  if (sent.has("keepStep") && !hasMoved) return;
  if (hasMoved) {
    const hadFocus = panel.contains(document.activeElement);
    panel.replaceChildren();
    swap(panel, state.form);
    scrollTo(0, 0);
    if (hadFocus) panel.focus({ preventScroll: true });
  } else {
    refresh(panel, state.form, state.failed ? null : sent);
  }
  loadParts();
}

/**
 * Lists a change that has not reached the text. It stays until the user repairs or discards it.
 * @param {string} key names the field
 * @param {string} what the field and its value
 * @param {string} why
 */
export function noteRefusal(key, what, why) {
  forgetRefusal(key);
  refusals.insertAdjacentHTML("beforeend", element("#editor-refusal").innerHTML);
  const item = /** @type {HTMLElement} */ (refusals.lastElementChild);
  item.dataset.key = key;
  item.querySelector("code")?.append(what);
  item.querySelector("p")?.append(why);
  refused.hidden = false;
}

/** @param {string} key */
export function forgetRefusal(key) {
  for (const item of refusals.querySelectorAll("li")) if (item.dataset.key === key) item.remove();
  refused.hidden = refusals.childElementCount === 0;
}

/** Reports whether a refused change keeps the user from going on, and shows it. */
function isHeld() {
  if (!refused.hidden) refused.focus();
  return !refused.hidden;
}

refusals.addEventListener("click", ({ target }) => {
  if (!(target instanceof HTMLButtonElement)) return;
  forgetRefusal(target.closest("li")?.dataset.key ?? "");
  panel.focus({ preventScroll: true });
  document.dispatchEvent(new CustomEvent("weft:discard"));
});

/**
 * Sends the form as it is now, with the text and the step that the earlier requests leave.
 * @param {Record<string, string>} more
 * @param {HTMLElement | null} [button]
 * @returns {Promise<boolean>} whether it has succeeded
 */
export function send(more, button = null) {
  const fields = fieldsOf(form, button);
  for (const [name, value] of Object.entries(more)) fields.set(name, value);
  clearTimeout(typing);
  typing = 0;
  const isBehind = queued++ > 0;
  queue = queue.then(async (hasSucceeded) => {
    const hasFailed = button && isBehind && !hasSucceeded; // leaving a field has failed, and its error must stay in view
    if (hasFailed || ((fields.has("go") || fields.get("action") === "save") && isHeld())) {
      queued--;
      return false;
    }
    fields.set("text", text.value);
    fields.set("step", step.value);
    const answer = await request("/editor", { method: "POST", body: fields });
    await released;
    /** @type {State | null} */
    const state = answer && !answer.failed ? JSON.parse(answer.text) : null;
    if (state) show(state, fields);
    else if (answer) showAlert(answer.text);
    queued--;
    return state !== null && !state.failed;
  });
  return waitFor(queue, button);
}

/** Returns the fields of the form, after the edits that are under way. */
export async function currentFields() {
  await queue;
  return fieldsOf(form);
}

/** Resolves when new content cannot swallow a click. */
export function whenReleased() {
  return released;
}

/**
 * Lets a step that renders itself change the text, in turn with the other edits.
 * @param {(fields: URLSearchParams) => Promise<string>} edit returns the new text, or nothing
 */
export function editText(edit) {
  queue = queue.then(async () => {
    let old, changed;
    do { // the user may type in the text meanwhile
      old = text.value;
      changed = await edit(fieldsOf(form));
    } while (changed && text.value !== old);
    if (changed) {
      showText(changed);
      send({ keepStep: "1" });
    }
    return true;
  });
  return queue;
}

/**
 * Sends the form to the address of a button, after the edits that are under way.
 * @param {HTMLElement} button
 */
async function post(button) {
  const isStart = button.hasAttribute("data-start");
  if (typing) send({});
  const isReady = isStart ? (queued === 0 || (await queue)) && (await send({ action: "save", forStart: "1" })) : queued === 0 || (await queue);
  const target = document.querySelector(isStart ? "#editor-started" : (button.dataset.target ?? ""));
  if (!isReady || !target) return;
  const body = fieldsOf(form);
  if (button instanceof HTMLButtonElement && button.name) body.set(button.name, button.value);
  await replaceOutdated(target, button.getAttribute("formaction") ?? "", body, document.getElementById(button.id) ?? button);
}

document.addEventListener("weft:connection", (event) => {
  const { name, isNew } = /** @type {CustomEvent} */ (event).detail;
  send(isNew ? { action: "created", connection: name, go: "target" } : {});
});

form.addEventListener("submit", (event) => {
  event.preventDefault();
  let button = event.submitter;
  if (button?.id === "editor-default") {
    const selector = document.activeElement?.closest("[data-enter]")?.getAttribute("data-enter");
    button = selector ? element(selector) : null;
  }
  if (!button || button.hasAttribute("aria-busy")) return;
  const clicked = button;
  const act = () => (clicked.hasAttribute("formaction") ? waitFor(post(clicked), clicked) : send({}, clicked));
  if (clicked.dataset.confirm) ask(clicked.dataset.confirm, clicked, act);
  else act();
});

form.addEventListener("change", ({ target }) => {
  if (!isControl(target) || !target.isConnected || !target.name || target === text || target === file || target.hasAttribute("data-local")) return;
  send({ changed: target.name });
});

let searching = 0;

form.addEventListener("input", ({ target }) => {
  if (target === text) {
    element("#editor-fold").ariaExpanded = "true"; // a repaired text stays in view
    paint(element("#editor-lines"), text.value);
    clearTimeout(typing);
    typing = setTimeout(() => send({}), typingMillis);
  } else if (target instanceof HTMLElement && target.dataset.reload) {
    const selector = target.dataset.reload;
    clearTimeout(searching);
    searching = setTimeout(() => document.querySelector(selector) && loadPart(element(selector)), typingMillis / 2);
  }
});

form.addEventListener("click", (event) => {
  const target = event.target instanceof Element && event.target.closest("[data-line], #editor-fold");
  if (!(target instanceof HTMLElement)) return;
  event.preventDefault();
  if (!target.dataset.line) {
    target.ariaExpanded = String(target.ariaExpanded !== "true");
    return;
  }
  const line = Number(target.dataset.line);
  const lines = text.value.split("\n");
  const start = lines.slice(0, line - 1).reduce((sum, before) => sum + before.length + 1, 0);
  element("#editor-fold").ariaExpanded = "true";
  text.focus();
  text.setSelectionRange(start, start + (lines[line - 1]?.length ?? 0));
  scrollToLine(line);
});

document.addEventListener("keydown", (event) => {
  if (event.key !== "s" || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  element("#editor-save").focus(); // that sends the control that is being changed
  element("#editor-save").click();
});

// Each step is an entry in the history, so the browser's Back stays in the wizard.
addEventListener("popstate", () => {
  if (!location.hash) send({ go: new URLSearchParams(location.search).get("step") ?? "source", fromHistory: "1" });
});

addEventListener("beforeunload", (event) => {
  if (text.value !== keptText || !refused.hidden) event.preventDefault();
});

// Another language or theme loads the page again. The server carries an unsaved text over to it, and the address a typed file name.
const preferences = /** @type {HTMLFormElement} */ (element("#preferences"));

preferences.addEventListener("submit", async (event) => {
  event.preventDefault();
  const fields = fieldsOf(preferences, event.submitter);
  const current = await waitFor(currentFields());
  if (isHeld()) return;
  const back = new URL(location.href);
  if (file.value !== (back.searchParams.get("file") ?? "")) back.searchParams.set("saveAs", file.value);
  fields.set("back", back.pathname + back.search);
  const kept = keptText;
  if (text.value !== kept) for (const name of ["draft", "text"]) fields.set(name, current.get(name) ?? "");
  keptText = text.value;
  const answer = await waitFor(request("/preferences", { method: "POST", body: fields }));
  if (!answer) return waitFor(new Promise(() => {})); // the browser is leaving
  keptText = kept;
  showAlert(answer.text);
});

const opened = new URL(location.href);
file.value = opened.searchParams.get("saveAs") ?? file.value;
for (const name of ["draft", "saveAs"]) opened.searchParams.delete(name);
history.replaceState(null, "", opened);

paint(element("#editor-lines"), text.value);
loadParts();
