// Finds, presses and checks things in the frame that holds the page.
/* exported frame, inside, all, button, visible, live, player, film, until, expectTrue, expectEqual, expectSeen, openPage, reloadPage, select, pressKey,
   chooseNode, hurry, pane, type, markedLine, lineWith, restore, savedFile, PHONE, LAPTOP, PROJECTOR */
'use strict';

const [PHONE, LAPTOP, PROJECTOR] = [[390, 800], [1200, 800], [1920, 1080]];

const frame = /** @type {HTMLIFrameElement & { contentWindow: typeof window, contentDocument: Document }} */ (document.getElementById('page'));

/** @type {(selector: string) => any} */
const inside = selector => frame.contentDocument.querySelector(selector);
/** @type {(selector: string) => any[]} */
const all = selector => [...frame.contentDocument.querySelectorAll(selector)];
/** @type {(text: string) => any} */
const button = text => all('button').find(found => found.textContent === text && !found.closest('[hidden]'));
/** @type {(selector: string) => any} */
const visible = selector => (inside(selector)?.getClientRects().length ? inside(selector) : null);

/** Returns the state of the page: see `web/page/live.js`. @type {() => any} */
const live = () => frame.contentWindow.eval('page');
const player = () => live().stage.shown?.player;
const film = () => live().stage.shown?.branch.film;

/** Waits until `found` returns a value, for at most some seconds. @template T @param {string} what @param {() => T} found */
async function until(what, found, seconds = 20) {
  for (const start = performance.now(); performance.now() - start < seconds * 1000; await new Promise(resolve => setTimeout(resolve, 15))) {
    const value = found();
    if (value) return value;
  }
  throw new Error(`timeout: ${what} did not appear`);
}

/** @param {string} what @param {unknown} isTrue */
function expectTrue(what, isTrue) {
  if (!isTrue) throw new Error(`expected ${what}`);
}

/** @param {string} what @param {unknown} found @param {unknown} expected */
function expectEqual(what, found, expected) {
  if (found !== expected) throw new Error(`${what}: expected ${expected}, found ${found}`);
}

/** Checks that an element is on the screen, and that nothing covers its middle. @param {Element} element */
function expectSeen(element) {
  const [{ x, y, width, height }] = element.getClientRects().length ? element.getClientRects() : [new DOMRect(-9, -9)];
  const top = frame.contentDocument.elementFromPoint(x + width / 2, y + height / 2);
  expectTrue(`"${element.textContent}" on a screen of ${frame.style.width}, found ${top?.tagName} there`, element.contains(top));
}

let pagesOpened = 0;

/** Opens the live page in a new document. @param {string} hash @param {number[]} [size] @param {string} [file] */
async function openPage(hash, size, file = 'index.html') {
  if (size) Object.assign(frame.style, { width: `${size[0]}px`, height: `${size[1]}px` });
  const search = `?visit=${pagesOpened += 1}`;
  frame.src = `${file}${search}${hash}`;
  await until(`the page ${hash}`, () => frame.contentWindow.location.search === search && frame.contentDocument.documentElement?.dataset.ready);
}

async function reloadPage() {
  const before = frame.contentDocument;
  frame.contentWindow.location.reload();
  await until('the page after a reload', () => frame.contentDocument !== before && frame.contentDocument.documentElement?.dataset.ready);
}

/** Changes the value of a field. @param {string} selector @param {string} value */
function select(selector, value) {
  inside(selector).value = value;
  inside(selector).dispatchEvent(new Event('change'));
}

/** @param {string} key */
function pressKey(key, shiftKey = false) {
  frame.contentDocument.body.dispatchEvent(new frame.contentWindow.KeyboardEvent('keydown', { key, shiftKey, bubbles: true }));
}

/** @param {string} name */
function chooseNode(name) {
  const node = all('.node')[film().nodes.findIndex((/** @type {string[]} */ [other]) => other === name)];
  if (!node.matches('.chosen')) node.dispatchEvent(new Event('click'));
}

/** Lets runs play so fast that a test need not wait for them. They still stop at each question and each result. */
function hurry() {
  player().speed = 400;
}

/** Returns an editor: see `web/page/pane.js`. @param {string} selector @returns {any} */
const pane = selector => frame.contentWindow.eval(`typeof panes === 'undefined' ? editor.pane : panes.${selector.slice(1)}`);

/** Returns the CodeMirror of an editor, by the link that its element has. @param {string} selector @returns {any} */
const viewOf = selector => inside(`${selector} .cm-content`)?.cmTile.root.view;

/** Replaces the text of an editor, as pasting does. @param {string} selector @param {string} text */
async function type(selector, text) {
  const view = await until(`the editor ${selector}`, () => viewOf(selector));
  view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: text } });
}

/** Chooses one of the earlier versions. @param {string} selector @param {RegExp} label */
function restore(selector, label) {
  const option = all(`${selector} option`).find(found => label.test(found.text));
  expectTrue(`the version ${label}`, option && visible(selector));
  option.selected = true;
  inside(selector).dispatchEvent(new Event('change'));
  inside(`${selector} + button`).click();
}

/** Presses a button, and returns the file that it offers as a download. @param {string} label */
function savedFile(label) {
  const { URL: addresses, HTMLAnchorElement: { prototype } } = frame.contentWindow;
  /** @type {Blob[]} */
  const saved = [];
  addresses.createObjectURL = blob => String(saved.push(/** @type {Blob} */ (blob)));
  prototype.click = () => {};
  button(label).click();
  return until(`the file of "${label}"`, () => saved[0]);
}

/** Returns the number of the line that has a mark. The editor draws only the lines on the screen. @param {string} mark */
function markedLine(mark) {
  const [line, view] = [inside(`#code .${mark}`), viewOf('#code')];
  return line ? view.state.doc.lineAt(view.posAtDOM(line)).number : 0;
}

/** @param {string} text @param {string} part */
const lineWith = (text, part) => text.split('\n').findIndex(line => line.includes(part)) + 1;
