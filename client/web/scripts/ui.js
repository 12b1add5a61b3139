// What all pages do. Attributes select it:
//
//   data-target="#id"  on a form, its button or a link: the answer becomes the content of that element
//   data-auto          on such a form: it is sent while the user types
//   data-address       on such a form or link: the address bar follows
//   data-load="URL"    the element gets its content from there, once
//   data-poll="URL"    the answer replaces the element every two seconds, until it lacks this attribute
//   data-confirm="?"   on a form or its button: the user is asked first
//   data-zone          on an empty input: it gets the time zone of the browser
//   data-copy="#id"    on a button: it copies the text of that element
//
// New content causes the event "weft:swap", which bubbles.

const pollMillis = 2000;
const typingMillis = 200;

/**
 * Returns the element that a selector must find.
 * @param {string} selector
 * @returns {HTMLElement}
 */
export function element(selector) {
  const found = document.querySelector(selector);
  if (!(found instanceof HTMLElement)) throw new Error(`the page has no ${selector}`);
  return found;
}

let waits = 0;

/**
 * Shows progress until work has ended.
 * @template T
 * @param {Promise<T>} work
 * @param {Element | null} [cause] the button that started it
 * @returns {Promise<T>}
 */
export async function waitFor(work, cause) {
  waits++;
  element("#waiting").hidden = false;
  cause?.setAttribute("aria-busy", "true");
  try {
    return await work;
  } finally {
    element("#waiting").hidden = --waits === 0;
    cause?.removeAttribute("aria-busy");
  }
}

/**
 * Shows an error in the corner of the window.
 * @param {string} html from the server
 */
export function showAlert(html) {
  element("#alerts > div").innerHTML = html;
  element("#alerts").hidden = false;
}

/**
 * Asks a question in a dialog, and acts if the user agrees.
 * @param {string} question
 * @param {HTMLElement | null | undefined} button gives the answer its label and its colour
 * @param {() => void} act
 */
export function ask(question, button, act) {
  const dialog = /** @type {HTMLDialogElement} */ (element("#question"));
  const yes = element("#question-yes");
  element("#question-text").textContent = question;
  yes.textContent = button?.textContent?.trim() || (yes.dataset.label ?? "");
  yes.classList.toggle("danger", Boolean(button?.classList.contains("danger")));
  element("#question-no").onclick = () => dialog.close();
  yes.onclick = () => {
    dialog.close();
    act();
  };
  dialog.showModal();
}

/**
 * @typedef {object} Answer
 * @property {string} text the body; after a failure, the error as HTML
 * @property {boolean} failed
 * @property {string | null} [question] the text of a question, and the field that answers it with yes
 */

/**
 * Asks the server for a fragment. It returns null if the request was aborted, or the browser goes to another page.
 * @param {string} url
 * @param {RequestInit} [init]
 * @returns {Promise<Answer | null>}
 */
export async function request(url, init = {}) {
  try {
    const response = await fetch(url, { ...init, headers: { ...init.headers, "Weft-Fragment": "1" } });
    const next = response.headers.get("Weft-Location");
    if (next) {
      location.assign(next);
      return null;
    }
    const text = await response.text();
    if (document.querySelector("#alerts [data-offline]")) element("#alerts").hidden = true;
    return { text, failed: response.headers.has("Weft-Error") || !response.ok, question: response.headers.get("Weft-Question") };
  } catch {
    return init.signal?.aborted ? null : { text: element("#offline").innerHTML, failed: true };
  }
}

/**
 * Returns a selector that finds a control again in new content.
 * @param {Element} control
 */
function selectorOf(control) {
  if (control.id) return `#${CSS.escape(control.id)}`;
  const name = ["href", "formaction", "name"].find((attribute) => control.hasAttribute(attribute));
  return name ? `${control.localName}[${name}="${CSS.escape(control.getAttribute(name) ?? "")}"]` : control.localName;
}

/**
 * Puts HTML from the server into an element. The focus stays, and details with an id stay open.
 * @param {Element} target
 * @param {string} html
 * @param {boolean} [whole] replace the element itself
 */
export function swap(target, html, whole = false) {
  const focused = document.activeElement;
  const selector = focused && focused !== target && target.contains(focused) ? selectorOf(focused) : "";
  const index = selector ? [...document.querySelectorAll(selector)].findIndex((e) => e === focused) : -1;
  const details = [...target.querySelectorAll("details")].filter((d) => d.id);
  const scope = (whole && target.parentElement) || target;
  if (whole) target.outerHTML = html;
  else target.innerHTML = html;
  for (const old of details) document.getElementById(old.id)?.toggleAttribute("open", old.open);
  const again = selector && document.querySelectorAll(selector)[index];
  if (again instanceof HTMLElement) again.focus({ preventScroll: true });
  activate();
  scope.dispatchEvent(new CustomEvent("weft:swap", { bubbles: true }));
}

/** @type {WeakMap<Element, AbortController>} */
const loading = new WeakMap();

/**
 * Fetches the content of an element, and shows progress. A later call for the same element wins.
 * If a GET fails, the error becomes the content. Other errors do so only if that replaces no form.
 * If the server has a question, the user is asked, and a yes sends the request again.
 * @param {Element} target
 * @param {string} url
 * @param {RequestInit} [init]
 * @param {Element | null} [cause]
 * @returns {Promise<boolean>} whether the content has arrived
 */
export async function load(target, url, init = {}, cause = null) {
  loading.get(target)?.abort();
  const controller = new AbortController();
  loading.set(target, controller);
  const answer = await waitFor(request(url, { ...init, signal: controller.signal }), cause);
  if (!answer || controller.signal.aborted) return false;
  if (answer.question && init.body instanceof URLSearchParams) {
    const [question, body] = [new URLSearchParams(answer.question), new URLSearchParams(init.body)];
    body.set(question.get("field") ?? "", "1");
    ask(question.get("text") ?? "", cause instanceof HTMLElement ? cause : null, () => load(target, url, { ...init, body }, cause));
    return false;
  }
  if (answer.failed && init.body && target.querySelector("input, select, textarea")) showAlert(answer.text);
  else swap(target, answer.text);
  if (cause && (answer.failed || target.hasAttribute("aria-live"))) target.scrollIntoView({ block: "nearest" });
  return !answer.failed;
}

/**
 * Reports whether an element already is this HTML. Replacing it would disturb a click or a screen reader.
 * @param {Element} target
 * @param {string} html
 */
function isShown(target, html) {
  const parsed = document.createElement("template");
  parsed.innerHTML = html;
  return parsed.content.childElementCount === 1 && target.isEqualNode(parsed.content.firstElementChild);
}

/**
 * Keeps an element current. It pauses while the page is hidden, one of its buttons waits, or the user selects text in it.
 * @param {HTMLElement} target
 */
async function poll(target) {
  while (target.isConnected) {
    await new Promise((resolve) => setTimeout(resolve, pollMillis));
    const selection = getSelection();
    if (document.hidden || !target.isConnected || target.querySelector("[aria-busy]")) continue;
    if (selection?.type === "Range" && target.contains(selection.anchorNode)) continue;
    const answer = await request(target.dataset.poll ?? "");
    if (document.querySelector("#question[open]")) continue; // the form that has asked must stay
    if (answer?.failed) showAlert(answer.text);
    else if (answer && target.isConnected && !isShown(target, answer.text)) swap(target, answer.text, true);
  }
}

/** @type {WeakSet<Element>} */
const active = new WeakSet();

function activate() {
  for (const input of document.querySelectorAll("input[data-zone]")) {
    if (input instanceof HTMLInputElement) input.defaultValue ||= Intl.DateTimeFormat().resolvedOptions().timeZone;
  }
  for (const target of document.querySelectorAll("[data-load], [data-poll]")) {
    if (!(target instanceof HTMLElement) || active.has(target)) continue;
    active.add(target);
    if (target.dataset.load) load(target, target.dataset.load);
    if (target.dataset.poll) poll(target);
  }
}

/**
 * Returns the fields of a form as the browser would send them.
 * @param {HTMLFormElement} form
 * @param {HTMLElement | null} [button]
 */
export function fieldsOf(form, button) {
  const fields = new URLSearchParams();
  for (const [name, value] of new FormData(form, button)) fields.append(name, String(value));
  return fields;
}

let isConfirmed = false;

/**
 * @param {HTMLFormElement} form
 * @param {HTMLElement | null} button
 */
function submitConfirmed(form, button) {
  isConfirmed = true;
  try {
    form.requestSubmit(button);
  } finally {
    isConfirmed = false;
  }
}

document.addEventListener("submit", (event) => {
  const { target: form, submitter: button } = event;
  if (!(form instanceof HTMLFormElement) || event.defaultPrevented) return;
  const question = button?.dataset.confirm ?? form.dataset.confirm;
  if (button?.hasAttribute("aria-busy")) return event.preventDefault();
  if (question && !isConfirmed) {
    event.preventDefault();
    return ask(question, button, () => submitConfirmed(form, button));
  }
  const back = form.id === "preferences" && form.elements.namedItem("back");
  if (back instanceof HTMLInputElement) back.value = location.pathname + location.search;
  const selector = button?.dataset.target ?? form.dataset.target;
  if (!selector) {
    if (!form.hasAttribute("data-download") && !button?.hasAttribute("data-download")) waitFor(leaving(), button);
    return;
  }
  event.preventDefault();
  const url = new URL(button?.getAttribute("formaction") ?? form.getAttribute("action") ?? "", location.href);
  const method = button?.getAttribute("formmethod") ?? form.getAttribute("method") ?? "get";
  const fields = fieldsOf(form, button);
  if (method.toLowerCase() === "post") {
    load(element(selector), url.href, { method: "POST", body: fields }, button);
    return;
  }
  url.search = fields.toString();
  if (form.hasAttribute("data-address")) history.replaceState(null, "", url);
  load(element(selector), url.href, {}, button);
});

/** Resolves when the user comes back to this page, or has stayed on it. */
function leaving() {
  return new Promise((resolve) => {
    addEventListener("pageshow", resolve, { once: true });
    addEventListener("focus", resolve, { once: true });
  });
}

let typing = 0;

document.addEventListener("input", ({ target }) => {
  const form = target instanceof Element && target.closest("form[data-auto]");
  if (!(form instanceof HTMLFormElement)) return;
  clearTimeout(typing);
  typing = setTimeout(() => form.isConnected && form.requestSubmit(), typingMillis);
});

/** @param {HTMLElement} button */
async function copy(button) {
  const source = element(button.dataset.copy ?? "");
  try {
    await navigator.clipboard.writeText(source instanceof HTMLTextAreaElement ? source.value : (source.textContent ?? ""));
  } catch {
    getSelection()?.selectAllChildren(source); // the browser forbids it, so the user copies
    return;
  }
  const [label, done] = [button.innerHTML, element("#copied").innerHTML];
  if (label === done) return;
  button.innerHTML = done;
  setTimeout(() => (button.innerHTML = label), pollMillis);
}

document.addEventListener("click", (event) => {
  const control = event.target instanceof Element && event.target.closest("a[href], button");
  if (!(control instanceof HTMLElement) || event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey) return;
  if (control.dataset.copy) copy(control);
  if (control.matches("#alerts > button")) element("#alerts").hidden = true;
  if (!(control instanceof HTMLAnchorElement)) return;
  if (control.dataset.target) {
    event.preventDefault();
    if (control.hasAttribute("data-address")) history.replaceState(null, "", control.href);
    load(element(control.dataset.target), control.href, {}, control);
  } else if (!control.hash && !control.target && !control.hasAttribute("download")) {
    waitFor(leaving());
  }
});

document.addEventListener("keydown", ({ key }) => {
  if (key === "Escape") element("#alerts").hidden = true;
});

activate();
