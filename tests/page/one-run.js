// Checks that each button keeps the parts of a run that it does not change: its text, variant, seed and faults by hand.
/* exported checkOneRun, untilNextRun */
/* global frame, inside, all, button, visible, film, player, live, until, expectTrue, expectEqual, openPage, select, chooseNode, pane, type, edit,
   copiedLink, savedFile, LAPTOP */
'use strict';

/** Does something, and waits for another run. @param {() => unknown} action */
async function untilNextRun(action) {
  const before = film();
  await action();
  await until(`the run after ${action}`, () => film() && film() !== before);
  player().pause();
}

/** @param {string} hand @param {string} node @param {number} time */
function injectAt(hand, node, time) {
  player().goTo(time);
  chooseNode(node);
  return untilNextRun(() => button(hand).click());
}

/** Returns the time at which the story tells of an event, in milliseconds. @param {RegExp} text */
const toldAt = text => Math.floor(film().scenes.find((/** @type {any} */ scene) => text.test(scene.text))?.time / 1000);

/** Checks whether the text is edited, the seed, and the number of faults by hand. @param {string} when @param {string} expected */
function expectRun(when, expected) {
  const { text, deeds } = live().wish;
  expectEqual(`the run ${when}`, `${text === null ? 'given' : 'edited'}, seed ${film().seed}, faults ${deeds.length}`, expected);
}

/** Saves the scenario. Returns it with the command that the player offers and the run's digest, for `live.rs`. */
async function saveRun() {
  const text = await (await savedFile('Save as a file')).text();
  return { text, command: player().options.command(), digest: film().digest };
}

async function trySolvedChallenge() {
  await openPage('#s=challenge', LAPTOP);
  await injectAt('Crash', 'p1', film().scenes.find((/** @type {any} */ scene) => /bank charges/i.test(scene.text)).time);
  player().goTo(800e3);
  await until('the solution', () => inside('#challenge').dataset.state === 'won');
  expectTrue('no advice to wait for a charge that is made', !/more time/.test(JSON.stringify(film().verdicts)));
  button('Edit').click();
  all('[data-tries]').at(-1).click();
  const [, failures] = await until('the failing seeds', () => /✕ 200 seeds.* (\d+) not/.exec(inside('#seeds').textContent));
  const saved = await saveRun();

  await untilNextRun(() => inside('#seeds button').click());
  expectTrue('a failing seed that fails', film().broken.length);
  return { ...saved, failures: Number(failures) };
}

async function editVariant() {
  await openPage('#s=raft/paxos');
  await untilNextRun(() => select('#variant', 'stubborn'));
  await untilNextRun(() => select('#seed', '9'));
  button('Edit').click();
  await untilNextRun(() => edit(pane('#text').text.replace('delay: "2ms"', 'delay: "3ms"')));
  expectEqual('the variant after an edit', film().variant, 'stubborn');
  expectRun('after an edit', 'edited, seed 9, faults 0');
  const saved = await saveRun();

  await untilNextRun(() => edit(pane('#text').text.replace('seed: 1', 'seed: 4')));
  expectRun('after an edit of the seed', 'edited, seed 4, faults 0');
  return saved;
}

async function editAfterCrash() {
  const back = () => untilNextRun(() => frame.contentWindow.history.back());
  const undo = () => untilNextRun(() => button('Undo the changes').click());
  await openPage('#s=raft/split-vote&seed=7');
  button('Edit').click();
  const given = pane('#text').text;
  await injectAt('Crash', 'n1', 1e6);
  expectTrue('the list of variants after a crash', visible('#variant'));
  const time = toldAt(/n1.* CRASHES/);
  await untilNextRun(() => edit(given.replace('heartbeat: "50ms"', 'heartbeat: "80ms"')));
  expectEqual('the time of the crash after an edit', toldAt(/n1.* CRASHES/), time);
  const saved = await saveRun();
  expectTrue('the crash and the edit in the file', saved.text.includes('Crash("n1")') && saved.text.includes('80ms'));

  await undo();
  expectRun('after Undo', 'given, seed 7, faults 1');
  await undo();
  expectRun('after a second Undo', 'given, seed 7, faults 0');
  for (const expected of ['given, seed 7, faults 1', 'edited, seed 7, faults 1', 'given, seed 7, faults 1']) {
    await back();
    expectRun('after Back', expected);
    expectEqual('the text in the editor', pane('#text').text, live().wish.text ?? given);
  }
  await back();
  expectRun('before the crash', 'given, seed 7, faults 0');

  await untilNextRun(() => frame.contentWindow.history.forward());
  await untilNextRun(() => edit(given.replaceAll('"n1"', '"n0"')));
  expectRun('without the crashed node', 'edited, seed 7, faults 0');
  expectTrue('the reason', /without the faults by hand.*n1/.test(visible('#wrong').textContent));
  return saved;
}

/** No event happens between 2.89 s and these times. */
async function injectBetweenEvents() {
  await openPage('#s=start/no-shared-now');
  await injectAt('Crash', 'ben', 3.1e6);
  await injectAt('Restart', 'ben', 3.9e6);
  const [crash, restart] = [toldAt(/Ben.* CRASHES/), toldAt(/Ben restarts/)];
  // A paused player moves to the nearest moment that its film knows.
  expectTrue(`faults at 3100 and 3900 ms, found ${crash} and ${restart}`, Math.abs(crash - 3100) < 50 && Math.abs(restart - 3900) < 50);
}

/** The fault of such a link follows an event, which another seed does not have. */
async function varyEarlierLink() {
  const entry = '(after: (event: 1, expect: "n2 boot"), do: Crash("n2"))';
  await openPage(`#s=raft/split-vote&do=${encodeURIComponent(JSON.stringify([entry, 'n2 crashes', 0]))}`);
  await untilNextRun(() => button('Another seed').click());
  expectRun('of an earlier link', 'given, seed 3, faults 1');
  expectTrue('a fault with a time', live().wish.deeds[0].entry.startsWith('(at:'));
}

async function linkBrokenCode() {
  button('Write a protocol').click();
  await until('the example', () => live().stage.shown?.branch.wish.code);
  const broken = pane('#code').text.replace('  on_Rumour(', '  async on_Rumour(');
  await type('#code', broken);
  await until('the error and its line', () => /on_Rumour .* cannot be async\s+mine.mjs:\d+/.test(visible('#wrong')?.textContent));
  await untilNextRun(() => select('#seed', '5'));
  await openPage(await copiedLink());
  expectEqual('the code of the link', pane('#code').text, broken);
  expectEqual('the seed of the link', live().wish.seed, 5);
}

/** Returns the saved files. */
async function checkOneRun() {
  localStorage.clear();
  const saved = [await trySolvedChallenge(), await editVariant(), await editAfterCrash()];
  await injectBetweenEvents();
  await varyEarlierLink();
  await linkBrokenCode();
  localStorage.clear();
  return saved;
}
