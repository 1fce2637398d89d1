// Runs all checks of the live page and the book, and reports the result to the test in `tests/page.rs`.
/* global frame, inside, until, openPage, checkStart, visit, checkState, giveLecture, writeProtocols, checkPlayer, checkPicture, LAPTOP, PHONE */
'use strict';

/** Checks that a lesson of the book plays its run. */
async function readLesson() {
  frame.src = 'book/raft/leader-crash.html';
  const lesson = () => inside('.film')?.contentDocument;
  (await until('the film in the lesson', () => lesson()?.querySelector('.play'))).click();
  await until('the question in the lesson', () => lesson().querySelector('.asked.question .options button'));
  lesson().querySelector('.caption a.word').click();
  await until('the word list in the lesson', () => lesson().querySelector('#words[open] .marked'));
}

/** Checks that a page with a recorded run plays by itself if its address says so. */
async function watchRecorded() {
  frame.src = 'recorded.html#play';
  await until('the crash in the recorded run', () => /CRASHES/.test(inside('.caption')?.textContent));
}

/** Returns the digests of runs, as the simulator computes them in the page and as they are recorded. */
async function digests() {
  await openPage('');
  const simulator = frame.contentWindow.eval('new Simulator(startBuiltIn)');
  /** @type {Record<string, object>} */
  const found = {};
  for (const name of await (await fetch('wanted.json')).json()) {
    const text = await (await fetch(`scenarios/${name}.ron`)).text();
    const [simulated, recorded] = [await simulator.ask({ ask: 'run', name, text }), await (await fetch(`runs/${name}.json`)).json()];
    found[name] = { simulated: simulated.film.digest, recorded: recorded.film.digest };
  }
  return found;
}

/** The parts by the name of their result. `drive.html#state,lecture` runs only some. */
const PARTS = {
  start: checkStart, laptop: () => visit(LAPTOP), phone: () => visit(PHONE), state: checkState, lecture: giveLecture, written: writeProtocols,
  lesson: readLesson, recorded: watchRecorded, digests, player: checkPlayer, picture: checkPicture,
};

(async () => {
  /** @type {Record<string, any>} */
  const report = { errors: [], took: {} };
  for (const [name, check] of Object.entries(PARTS).filter(([name]) => !location.hash || location.hash.includes(name))) {
    const start = performance.now();
    try {
      report[name] = await check();
    } catch (error) {
      report.errors.push(`${name}: ${error instanceof Error ? error.stack : error}\n${inside('#wrong')?.innerText}\n${inside('#player')?.innerText}`);
    }
    report.took[name] = Math.round(performance.now() - start);
  }
  await fetch('report', { method: 'POST', body: JSON.stringify(report) });
})();
