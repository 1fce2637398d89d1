// Plays a run that `web/build` recorded for a lesson of the book: `film.html#raft-leader-crash` plays
// `films/raft-leader-crash.js`. A film is a script and not JSON, so that the page also works when it is opened as a
// local file.
/* global $, create, Pessimist, WordList, drawQrCode */
'use strict';

/** @param {LiveFilm} film */
function playFilm(film) {
  const { name, variant } = film;
  const run = `index.html#${new URLSearchParams({ s: name, ...(variant ? { variant } : {}) })}`;
  const invite = (/** @type {number} */ question) => new URL(`${run}&question=${question}`, location.href).href;
  const list = new WordList(() => player.pause());
  const player = new Pessimist.Player($('player'), film, { invite, picture: drawQrCode, words: (/** @type {string} */ text) => list.linked(text) });
  const change = create('a', { className: 'change', href: run, target: '_top' }, 'Change this run: try another seed, crash a node, or edit the text');
  player.place.querySelector('header')?.append(change);
}

Object.assign(window, { film: playFilm });

const filmName = location.hash.slice(1).split('&')[0].replace(/[^\w-]/g, '');
document.head.append(create('script', {
  src: `films/${filmName}.js`,
  onerror: () => { $('player').textContent = `There is no film called ${filmName}.`; },
}));
