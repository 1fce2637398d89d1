// Checks that the page says only what holds for the seeds that it has run.
/* exported checkSeeds */
/* global inside, all, button, visible, film, player, live, until, expectTrue, expectEqual, openPage, reloadPage, pane, type, untilNextRun, LAPTOP */
'use strict';

/** The outcome of a lost message in a film. */
const LOST = 1;

/** Presses the button for many seeds, and returns their summary. */
async function summaryOfSeeds() {
  all('[data-tries]').findLast(it => it.getClientRects().length).click();
  return until('the summary of the seeds', () => inside('#seeds').textContent, 60);
}

async function tryOnlyPlot() {
  await openPage('#s=replication/dynamo', LAPTOP);
  button('Edit').click();
  const summary = await summaryOfSeeds();
  expectTrue(`no good verdict, found ${summary}`, /^Note:.*only what is in Plot.*The plot was missed in \d+/.test(summary));
}

async function watchFailingSeed() {
  button('Write a protocol').click();
  await until('the example', () => live().stage.shown?.branch.wish.code);
  const example = pane('#code').text;
  const withLine = (/** @type {string} */ line) =>
    example.replace('if (this.heard.has', `if (this.me === "c" && sender === "a" && this.heard.size === 0) ${line}\n    if (this.heard.has`);
  await untilNextRun(() => type('#code', withLine('null.x;')));
  await summaryOfSeeds();

  const seed = Number(inside('#seeds button').textContent);
  await untilNextRun(() => inside('#seeds button').click());
  expectEqual('the seed that plays', film().seed, seed);
  expectTrue('its error', /TypeError/.test(visible('#wrong')?.textContent));
  expectTrue(`its own verdict, found ${inside('#outcome').textContent}`, /✕.*fails/.test(inside('#outcome').textContent));
  await untilNextRun(() => button('Another seed').click());
  expectEqual('the next seed', film().seed, seed + 1);
}

/** Code that fails with the scenario's own seed gets its summary too, and its run after a reload. */
async function tryCodeThatAlwaysFails() {
  await openPage('', LAPTOP);
  button('Write a protocol').click();
  await until('the run', () => film());
  await type('#code', pane('#code').text.replace('this.done(op);', 'null.y;'));
  const summary = await summaryOfSeeds();
  expectTrue(`200 failures, found ${summary}`, summary.includes('0 as expected, 200 not'));

  await reloadPage();
  await until('the run up to its error', () => film() && /TypeError/.test(visible('#wrong')?.textContent));
}

/** Most other seeds do not send the message that was lost. */
async function loseMessage() {
  await openPage('#s=raft/happy-path', LAPTOP);
  const [event, sent, ended] = film().messages[0];
  player().goTo((sent + ended) / 2);
  player().change(event);
  const lose = await until('the button to lose the message', () => inside(`#message-${event} button`));
  await untilNextRun(() => lose.click());

  let notices = 0;
  for (let round = 0; round < 6; round++) {
    await untilNextRun(() => button('Another seed').click());
    const hasNotice = /does not fit/.test(visible('#wrong')?.textContent ?? '');
    const hasLoss = film().messages.some((/** @type {number[]} */ message) => message[6] === LOST);
    expectTrue(`either the loss or a notice with seed ${film().seed}`, hasNotice !== hasLoss);
    notices += Number(hasNotice);
  }
  expectTrue('a seed that the loss does not fit', notices);
}

async function checkSeeds() {
  localStorage.clear();
  await tryOnlyPlot();
  await watchFailingSeed();
  await tryCodeThatAlwaysFails();
  await loseMessage();
  localStorage.clear();
}
