// Runs all checks of the live page and the book, and reports the result to the test in `tests/page`.
/* global frame, inside, until, openPage, checkStart, visit, checkState, giveLecture, writeProtocols, checkPlayer, checkPicture,
   checkAccess, doAssignment, takeCases, checkDrafts, checkOneRun, checkSeeds, checkFolder, readBook, LAPTOP, PHONE */
'use strict';

/** Checks that the book leads to the live page, and that a lesson plays its run. */
async function readLesson() {
  frame.src = 'book/index.html';
  (await until('the link to the live page', () => inside('main a[href="../index.html"]'))).click();
  await until('the live page', () => inside('#begin') && frame.contentDocument.documentElement.dataset.ready && frame.contentDocument.readyState === 'complete');
  frame.src = 'book/raft/leader-crash.html';
  // The film is far down the page, and loads only when a reader comes near it.
  (await until('the place of the film', () => inside('.film'))).scrollIntoView();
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

/** The parts by the name of their result. `drive.html#state,lecture` runs these two. */
const PARTS = {
  start: checkStart, laptop: () => visit(LAPTOP), phone: () => visit(PHONE), state: checkState, lecture: giveLecture, written: writeProtocols,
  lesson: readLesson, recorded: watchRecorded, digests, player: checkPlayer, picture: checkPicture, access: checkAccess,
  assignment: doAssignment, cases: takeCases, drafts: checkDrafts, saved: checkOneRun, seeds: checkSeeds, folder: checkFolder, book: readBook,
};

(async () => {
  /** @type {Record<string, any>} */
  const report = { errors: [], took: {} };
  for (const [name, check] of Object.entries(PARTS).filter(([name]) => location.hash.slice(1).split(',').includes(name))) {
    const start = performance.now();
    try {
      report[name] = await check();
    } catch (error) {
      report.errors.push(`${name}: ${error}\n${Object(error).stack}\n${['#wrong', '#tests', '#player'].map(part => inside(part)?.innerText).join('\n')}`);
    }
    report.took[name] = Math.round(performance.now() - start);
  }
  await fetch('report', { method: 'POST', body: JSON.stringify(report) });
})();
