// Reads the book on a phone: its figures, console blocks, tables, search, themes and links.
/* exported readBook */
/* global frame, inside, all, button, visible, until, expectTrue, expectEqual, expectSeen, PHONE, LAPTOP */
'use strict';

/** Minimum size of a label in an enlarged figure, in pixels. */
const LEAST_LABEL = 12;

/** Minimum size of the text in a block, as a part of the size of the prose. */
const LEAST_BLOCK_TEXT = 0.85;

/** Queries, each with the page of its first result: names of a title, of the table of other names, and of both. */
const FIRST_RESULTS = {
  consensus: 'raft/paxos', Raft: 'raft/leader-crash', '2PC': 'transactions/two-phase-commit', 'vector clock': 'order/vector-clocks',
  Lamport: 'order/lamport', CAP: 'replication/cap', 'happens-before': 'order/lamport', 'split brain': 'raft/two-leaders',
  RPC: 'start/done-once', 'causal consistency': 'broadcast/causal', fencing: 'time/lease-and-pause', 'atomic broadcast': 'broadcast/total-order',
  'read repair': 'replication/quorum',
};

/** @param {string} path @param {number[]} size */
async function openChapter(path, size = PHONE) {
  Object.assign(frame.style, { width: `${size[0]}px`, height: `${size[1]}px` });
  await new Promise(resolve => Object.assign(frame, { onload: resolve, src: path }));
  frame.onload = null;
  await frame.contentDocument.fonts.ready;
}

/** @param {Element} element */
const fontSizeOf = element => parseFloat(getComputedStyle(element).fontSize);

/** @param {Element} box */
const overflows = box => box.scrollWidth > box.clientWidth + 1;

/** Returns the size of the smallest label of a picture that is drawn in this width. @param {string} address @param {number} width */
async function smallestLabel(address, width) {
  const holder = document.body.appendChild(document.createElement('div'));
  holder.innerHTML = await (await fetch(address)).text();
  holder.querySelector('svg')?.setAttribute('style', `width: ${width}px; height: auto`);
  const sizes = [...holder.querySelectorAll('text')].map(label => fontSizeOf(label) * (label.getScreenCTM()?.a ?? 0));
  holder.remove();
  expectTrue(`labels in ${address}`, sizes.length);
  // Browsers compute the scale with few digits.
  return Number(Math.min(...sizes).toFixed(2));
}

/** Enlarges and moves a figure. Returns its width. */
async function enlargeFigure() {
  await openChapter('book/raft/paxos.html');
  button('Enlarge').click();
  const [box, large] = [inside('.enlarged div'), inside('.enlarged img')];
  await large.decode();
  expectSeen(button('Close'));

  const drag = { pointerType: 'mouse', buttons: 1, movementX: -100, bubbles: true };
  large.dispatchEvent(new frame.contentWindow.PointerEvent('pointermove', drag));
  expectEqual('the distance that the figure has moved', box.scrollLeft, 100);
  for (const key of ['ArrowRight', 'Escape']) {
    const press = new frame.contentWindow.KeyboardEvent('keydown', { key, bubbles: true, cancelable: true });
    expectTrue(`mdBook to leave the key ${key} to the figure`, box.dispatchEvent(press));
  }

  const { width } = large;
  button('Close').click();
  await until('the chapter after the figure', () => !inside('.enlarged'));
  return width;
}

function readStory() {
  const story = all('code.language-console').find(code => code.textContent.includes('--variant stubborn'));
  expectTrue('a story that fits the phone', !overflows(story));

  let copied = '';
  frame.contentDocument.execCommand = () => Boolean(copied = inside('body > textarea').value);
  story.parentElement.querySelector('.clip-button').click();
  expectEqual('the copied text', copied, 'pessimist run raft/paxos --variant stubborn');
}

/** Checks all figures, blocks and tables, on the page that has the whole book. @param {number} enlargedWidth */
async function readWholeBook(enlargedWidth) {
  const page = await (await fetch('book/print.html')).text();
  // The page must not open the dialog for printing.
  await showAt('book/print.html', page.replace('window.print', '() => {}'));

  for (const address of new Set(all('main img').map(picture => picture.src))) {
    const size = await smallestLabel(address, enlargedWidth);
    expectTrue(`labels of at least ${LEAST_LABEL} pixels in ${address}, found ${size}`, size >= LEAST_LABEL);
  }

  const originals = new DOMParser().parseFromString(page, 'text/html').querySelectorAll('code.language-console');
  all('code.language-console').forEach((code, index) => expectEqual('the text of a block', code.textContent, originals[index].textContent));

  const least = LEAST_BLOCK_TEXT * fontSizeOf(inside('main p'));
  expectEqual('the blocks with small text', all('main pre > code').filter(code => fontSizeOf(code) < least).length, 0);

  const boxes = all('main .table-wrapper, main pre > code').filter(box => !box.closest('details'));
  const hasHint = (/** @type {any} */ box) => (box.closest('pre') ?? box).previousElementSibling.matches('.scrolls:not([hidden])');
  expectTrue('tables that are too wide', boxes.some(overflows));
  await until('a hint at exactly the boxes that scroll', () => boxes.every(box => hasHint(box) === overflows(box)));
}

/** Shows a page as if the server had sent it for this address. @param {string} path @param {string} html */
async function showAt(path, html) {
  // A document without scripts, whose names cannot collide with the page's.
  await openChapter('film.css');
  frame.contentWindow.history.replaceState(null, '', new URL(path, location.href));
  // The frame's own timer writes the page, because a page gets the address of the script that writes it.
  frame.contentWindow.setTimeout(`document.open(); document.write(${JSON.stringify(html)}); document.close()`);
  await until(`the page at ${path}`, () => inside('main') && frame.contentDocument.readyState === 'complete', 60);
}

async function searchTopics() {
  await openChapter('book/raft/paxos.html?search=quorum');
  await until('the first search', () => inside('#mdbook-searchresults a'));
  for (const [query, page] of Object.entries(FIRST_RESULTS)) {
    inside('#mdbook-searchbar').value = query;
    inside('#mdbook-searchbar').dispatchEvent(new Event('keyup'));
    await until(`${page} as the first result for "${query}"`, () => inside('#mdbook-searchresults a')?.href.endsWith(`/book/${page}.html`));
  }
}

async function changeTheme() {
  await openChapter('book/raft/paxos.html', LAPTOP);
  // Like a browser that does not pass the page's scheme on to a frame.
  inside('.film').style.colorScheme = 'light';
  inside('.film').scrollIntoView();
  const player = await until('the player', () => inside('.film').contentDocument?.querySelector('.pessimist'));
  const isDark = () => Number(/\d+/.exec(getComputedStyle(player).backgroundColor)) < 128;

  inside('#mdbook-theme-coal').click();
  await until('a dark player', isDark);
  inside('#mdbook-theme-light').click();
  await until('a light player', () => !isDark());
}

async function followLinks() {
  for (const page of ['before-the-first-hour', 'in-the-browser', 'index']) {
    await openChapter(`book/${page}.html`);
    expectTrue(`links to the live page in ${page}`, visible('main a[href="../index.html"]') && visible('main a[href="../assignment.html"]'));
  }
  expectTrue('a link to the first scenario', visible('main a[href="first-scenario.html"]'));

  await showAt('book/raft/missing.html', await (await fetch('book/404.html')).text());
  expectTrue('the styles of the book at a missing address', getComputedStyle(inside('html')).getPropertyValue('--bg'));
  expectTrue('a link from there to the book', (await fetch(inside('a[href="print.html"]').href)).ok);
}

async function readBook() {
  const enlargedWidth = await enlargeFigure();
  readStory();
  await readWholeBook(enlargedWidth);
  await searchTopics();
  await changeTheme();
  await followLinks();
}
