// Plays the run of a lesson below the heading that begins with "A run". Only `web/build` adds this script to the book.
// It also records the first command below that heading, if that is a plain run. The first pages get links to the live page.
/* global path_to_root */
'use strict';

const LIVE_PAGE = `<a href="${path_to_root}../index.html">Open the live page</a>`;
const ASSIGNMENTS = `<a href="${path_to_root}../assignment.html">do an assignment</a>`;

for (const title of ['distributed-systems-learnt-by-breaking-them', 'before-the-first-hour', 'an-assignment-in-the-browser']) {
  document.querySelector(`h1#${title}`)?.insertAdjacentHTML('afterend',
    `<p><b>${LIVE_PAGE}</b> to watch the first scenes, or ${ASSIGNMENTS}. Both need nothing but this browser.</p>`);
}

/** Gives the player the book's theme, light or dark. Without this, a browser may give it the system's. @param {HTMLIFrameElement} frame */
function passThemeOn(frame) {
  const book = document.documentElement;
  const update = () => frame.contentDocument?.documentElement?.style.setProperty('color-scheme', getComputedStyle(book).colorScheme);
  frame.addEventListener('load', update);
  new MutationObserver(update).observe(book, { attributeFilter: ['class'] });
}

(() => {
  const heading = document.querySelector('main h2[id^="a-run"]');
  const blocks = [...document.querySelectorAll('main pre code.language-console')];
  const first = blocks.find(block => heading?.compareDocumentPosition(block) & Node.DOCUMENT_POSITION_FOLLOWING);
  const command = /^\$ pessimist run ([a-z\d/-]+(?: --variant [a-z\d-]+)?)\n/.exec(first?.textContent ?? '');
  if (!command || location.pathname.endsWith('/print.html')) return;
  const frame = document.createElement('iframe');
  const film = command[1].replace(/[^a-z\d]+/g, '-');
  Object.assign(frame, { src: `${path_to_root}../film.html#${film}`, title: 'The run, to be played', loading: 'lazy', className: 'film' });
  passThemeOn(frame);
  heading.after(frame);
})();
