// Gives the first lecture of the teacher's guide on a projector, click by click, and then answers its questions on a phone.
// Further checks are about what the live page shows at the end of a lesson.
/* exported giveLecture */
/* global frame, inside, all, button, visible, live, player, film, until, expectTrue, expectEqual, expectSeen, openPage, select, chooseNode, hurry,
   PHONE, PROJECTOR */
'use strict';

/** Maximum height of the page above the player on a phone, in pixels. */
const MOST_NAVIGATION = 100;

/** The smallest window in which a lecture is usually given. */
const SMALL_PROJECTOR = [1280, 720];

/** The labels that the lecturer has used. */
const usedLabels = new Set();

/** @type {{ address: string, text: string, code: string }[]} The questions of the lecture, each with the code of its first option. */
const invitations = [];

/** Clicks what has this label, which must be on the screen. @param {string} label */
function click(label) {
  const found = all('a, button').find(element => element.textContent === label && element.getClientRects().length);
  expectTrue(`a button "${label}"`, found);
  expectSeen(found);
  usedLabels.add(label);
  found.click();
}

/** @param {string} label @param {string} name */
async function goToScene(label, name) {
  click(label);
  await until(name, () => film()?.name === name);
  hurry();
}

/** @param {string} variant */
async function chooseVariant(variant) {
  expectSeen(inside('#variant'));
  usedLabels.add('Variant').add(variant);
  select('#variant', variant);
  await until(`the variant ${variant}`, () => film().variant === variant);
}

/** Lets the class vote on the open question, and chooses the first option. */
async function vote() {
  const text = inside('.asked strong').textContent;
  all('.asked strong, .asked button').forEach(expectSeen);
  click('Ask the class');
  expectSeen(await until('the QR code', () => inside('.poll .qr svg')));
  const [code] = player().quiz.votes[player().stop().number].codes;
  invitations.push({ address: inside('.poll .link input').value, text, code });
  inside('.poll textarea').value = `Ann: ${code}\nBo: ${code}`;
  inside('.poll textarea').dispatchEvent(new Event('input'));
  click('Done');
  (await until('the votes at the options', () => inside('.asked .options button b')?.textContent === '2' && inside('.asked .options button'))).click();
}

/** Plays to the end. Returns the number of results. @param {() => unknown} answer */
async function playThrough(answer) {
  for (let results = 0; ;) {
    await until('a stop', () => player().stop() || player().isOver());
    if (player().stop()?.kind === 'question') {
      await answer();
      continue;
    }
    if (player().stop()) {
      results += 1;
      await until('the result', () => !/Running/.test(inside('.asked .verdict').textContent));
      expectSeen(inside('.asked .verdict'));
    }
    if (player().isOver()) return results;
    click('Continue');
  }
}

/** @param {number} questions The number that the guide announces. */
async function playWithVotes(questions) {
  click('Play');
  expectEqual(`the results of ${film().name}`, await playThrough(vote), questions);
}

/** Clicks a line of the story. @param {RegExp} text */
function clickLine(text) {
  const line = all('.story > li:not([hidden]) > button').find(other => text.test(other.ariaLabel));
  expectTrue(`the line ${text} in the story`, line);
  line.click();
}

/** @param {string} node */
async function crash(node) {
  const before = film();
  chooseNode(node);
  click('Crash');
  await until(`the crash of ${node}`, () => film() !== before);
}

/** Crashes two more servers, so that none has a majority until the first one returns. */
async function loseMajority() {
  all('.story a.word').findLast(word => word.textContent === 'term').click();
  expectSeen(inside('#words .marked'));
  usedLabels.add('term');
  click('Close');
  clickLine(/n4.* CRASHES/);
  await crash('n1');
  await crash('n2');
  await playThrough(() => expectTrue('no question of the unchanged run', false));
  const time = (/** @type {RegExp} */ text) => film().scenes.findLast((/** @type {any} */ scene) => text.test(scene.text)).time;
  const leaders = film().scenes.filter((/** @type {any} */ scene) => /LEADS/.test(scene.text) && scene.time > time(/CRASHES/));
  expectTrue('a leader only after the restart', leaders.length > 0 && leaders[0].time > time(/n4 restarts/));
}

/** Fails once, and then solves the challenge. Returns the link for a friend. */
async function takeChallenge() {
  const attempt = async (/** @type {string} */ node, /** @type {string} */ state) => {
    click('Play');
    await playThrough(() => {});
    clickLine(/bank/);
    await crash(node);
    await until(`the result "${state}"`, () => inside('#challenge').dataset.state === state);
  };
  click('Copy link');
  expectSeen(await until('the QR code', () => inside('#link-picture svg')));
  click('Close');
  await attempt('p2', 'lost');
  expectTrue('nothing to send after a failure', !visible('#send'));
  // A second crash is a new attempt, with or without the button.
  clickLine(/bank/);
  await crash('p2');
  expectEqual('the faults of the second attempt', live().wish.deeds.length, 1);
  await until('the second failure', () => inside('#challenge').dataset.state === 'lost');
  click('Try again');
  await attempt('p1', 'won');
  click('Send to a friend');
  return new URL(inside('#link').value).hash;
}

/** Checks that the lecturer has used each label in the column "do this" of the guide. */
async function compareWithGuide() {
  const guide = new DOMParser().parseFromString(await (await fetch('book/teachers-guide.html')).text(), 'text/html');
  const tables = [...guide.querySelectorAll('table')].filter(table => table.rows[0].cells[1].textContent === 'do this');
  const labels = tables.flatMap(table => [...table.querySelectorAll('td:nth-child(2) code')].map(code => code.textContent));
  expectTrue('the clicks of the lecture in the guide', labels.length > 20);
  expectEqual('the labels of the guide that the test has not used', labels.filter(label => !usedLabels.has(label)).join(', '), '');
}

function expectRoomForPlayer() {
  const top = inside('#player').getBoundingClientRect().top + frame.contentWindow.scrollY;
  expectTrue(`at most ${MOST_NAVIGATION} pixels above the player, found ${top}`, top <= MOST_NAVIGATION);
}

/** Opens each invitation while the simulator cannot load. */
async function answerOnPhone() {
  await openPage(new URL(invitations[0].address).hash, PHONE, 'stalled/index.html');
  for (const { address, text, code } of invitations) {
    const before = film();
    if (address !== invitations[0].address) frame.contentWindow.location.hash = new URL(address).hash;
    await until(`the question "${text}"`, () => (film() !== before || address === invitations[0].address) && visible('.asked strong')?.textContent === text);
    expectRoomForPlayer();
    all('.asked strong, .asked button').forEach(expectSeen);
    inside('.asked .options button').click();
    expectEqual('the code on the phone', visible('.asked .code').textContent, code);
  }
  expectTrue('no download of the simulator for a vote', !visible('#loading'));
}

/** The link replays the solution. A link that only claims one does not count. @param {string} link */
async function replayOnPhone(link) {
  await openPage(link, PHONE);
  expectEqual('the result before the replay', inside('#challenge').dataset.state, 'open');
  hurry();
  frame.contentWindow.scrollTo(0, 200);
  await until('the solution', () => inside('#challenge').dataset.state === 'won');
  expectRoomForPlayer();
  expectSeen(button('Send to a friend'));
  frame.contentWindow.location.hash = link.replace('do%3A+Crash', 'do%3A+Isolate');
  await until('the refusal of another fault', () => /does not count/.test(inside('#result').textContent));
}

/** Opens a lesson at its end, with all questions skipped. @param {string} name */
async function openEnd(name) {
  await openPage(`#s=${name}`, SMALL_PROJECTOR);
  await until(name, () => film()?.name === name);
  player().quiz.answers.fill('');
  player().jump(Infinity);
}

async function showsLessonAtEnd() {
  await openEnd('start/two-generals');
  const bottom = (/** @type {string} */ selector) => inside(selector).getBoundingClientRect().bottom;
  expectTrue('the whole lesson above the controls', bottom('.verdicts .lesson') <= bottom('.told') + 1);
  expectSeen(inside('.verdicts .lesson'));
  expectSeen(button('Diagram'));
}

/** A word with several meanings leads to the one of its lesson, or nowhere. */
async function linksWordsToTheirMeaning() {
  await openEnd('transactions/in-doubt');
  all('#player a.word').find(word => word.textContent === 'voted').click();
  expectTrue('the meaning of a vote in two-phase commit', /two-phase commit/.test(inside('#words .marked').textContent));
  await openEnd('shards/chord');
  const links = live().stage.words.linked('Which pointer leads to n26? A probe follows these edges.').filter((/** @type {any} */ piece) => piece.href);
  expectEqual('the links for "leads" and "follows"', links.length, 0);
}

async function showsPauseAtEnd() {
  await openEnd('raft/leader-crash');
  player().goTo(500000);
  const before = film();
  chooseNode('n1');
  inside('.hands button:nth-child(2)').click();
  await until('the pause of n1', () => film() !== before);
  player().jump(Infinity);
  expectEqual('the node that is paused at the last instant', inside('.node.paused .name')?.textContent, 'n1');
}

async function giveLecture() {
  await openPage('', PROJECTOR);
  await goToScene('Watch the first scene', 'start/no-shared-now');
  await playWithVotes(1);
  await chooseVariant('right');
  await playWithVotes(1);
  await goToScene('Next: silence', 'start/silence-means-unknown');
  await playWithVotes(2);
  await chooseVariant('retry');
  await playWithVotes(1);
  await goToScene('Next: generals', 'start/two-generals');
  await playWithVotes(1);
  await chooseVariant('four');
  await playWithVotes(1);
  await goToScene('Next: election', 'raft/leader-crash');
  await playWithVotes(2);
  await loseMajority();
  await goToScene('Next: partition', 'raft/minority-partition');
  await playWithVotes(2);
  await goToScene('Next: challenge', 'challenge');
  const link = await takeChallenge();
  await compareWithGuide();
  await answerOnPhone();
  await replayOnPhone(link);
  await showsLessonAtEnd();
  await linksWordsToTheirMeaning();
  await showsPauseAtEnd();
}
