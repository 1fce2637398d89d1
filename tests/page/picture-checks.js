// Checks what the picture shows in recorded pages, and where their diagram opens. `checkPicture()` throws at the first thing that is wrong.
/* global frame, inside, all, button, until, expectTrue, expectEqual, LAPTOP, PHONE */
/* exported checkPicture, expectMomentInDiagram */
'use strict';

/** The sizes of the player in the book, on a laptop and on a phone. */
const BOOK_FRAMES = [[750, 620], [340, 700]];

/** Opens the recorded page of a scenario, and returns its player. @param {string} name @param {number[]} size @returns {Promise<any>} */
async function openRecorded(name, [width, height]) {
  Object.assign(frame.style, { width: `${width}px`, height: `${height}px` });
  await new Promise(resolve => {
    frame.addEventListener('load', resolve, { once: true });
    frame.src = `recorded/${name}`;
  });
  const player = frame.contentWindow.eval('player');
  player.quiz.answers.fill('');
  return player;
}

/** @param {string} selector */
const textsOf = selector => all(selector).map(element => element.textContent).join('|');

/** Checks that no two texts or cells of the picture cover each other, and that none leaves it. @param {string} what */
function expectNoOverlap(what) {
  const picture = inside('.picture').getBoundingClientRect();
  const parts = all('.picture :is(.label text, .body, .owner, .index, .logs rect, .meaning, .kind, .headline text)').filter(part => part.textContent || part.matches('rect'));
  const boxes = parts.map(part => {
    const { left, right, top, bottom, height } = part.getBoundingClientRect();
    // The box of a text is higher than its letters.
    const margin = part.matches('text') ? height / 5 : 1;
    return { left: left + 1, right: right - 1, top: top + margin, bottom: bottom - margin };
  });
  boxes.forEach((a, place) => {
    const name = `"${parts[place].textContent}" in ${what}`;
    expectTrue(`${name} within the picture`, a.left >= picture.left && a.right <= picture.right && a.top >= picture.top && a.bottom <= picture.bottom);
    const other = boxes.findIndex((b, index) => index > place && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom);
    expectTrue(`${name} beside "${parts[other]?.textContent}"`, other < 0);
  });
}

/** Opens the diagram, and checks that the player's moment is marked and in view, between the right times of the axis. @param {any} player */
async function expectMomentInDiagram(player) {
  const seconds = player.time() / 1e6;
  button('Diagram').click();
  const root = () => inside('.diagram').shadowRoot;
  await until('the moment in the diagram', () => root()?.querySelector('#now')?.textContent === `now ${player.instant(player.time())}`);
  const view = inside('.diagram').getBoundingClientRect();
  const isInView = (/** @type {DOMRect} */ box) => box.left >= view.left - 1 && box.right <= view.right;
  const mark = root().querySelector('#now').getBoundingClientRect();
  expectTrue('the moment and the names of the nodes in view', isInView(mark) && isInView(root().querySelector('#names text').getBoundingClientRect()));
  for (const tick of [...root().querySelectorAll('.axis')].filter(tick => /^[\d.]+$/.test(tick.textContent))) {
    const { left, right } = tick.getBoundingClientRect();
    const ahead = (left + right - mark.left - mark.right) / 2;
    expectTrue(`${tick.textContent} on the right side of ${seconds}`, Math.abs(ahead) < 10 || ahead > 0 === Number(tick.textContent) > seconds);
  }
  button('Watch').click();
}

async function showsTimersAndTheMoment() {
  const player = await openRecorded('raft/leader-crash', LAPTOP);
  const arcs = () => all('.node .arc').filter(arc => arc.getBoundingClientRect().width).map(arc => parseFloat(arc.getAttribute('stroke-dasharray')));
  const crash = player.film.questions[0].time;
  player.goTo(crash + 40000);
  const before = arcs();
  await expectMomentInDiagram(player);
  player.goTo(crash + 90000);
  expectEqual('timers after the crash of the leader', before.length, 4);
  expectTrue(`timers that run down from ${before}, found ${arcs()}`, arcs().every((share, node) => 0 < share && share < before[node]));
  expectTrue('a legend for the arcs', textsOf('.legend text').includes('election timer'));
  await expectMomentInDiagram(player);
  // The film lacks most heartbeats of a quiet piece.
  for (let time = 300000; time < crash; time += 7000) {
    player.ring.draw(time, time, false);
    expectTrue(`no timer near its end at ${time}, found ${arcs()}`, arcs().every(share => share > 0.4));
  }
}

/** @param {number[]} size */
async function showsLogs(size) {
  const player = await openRecorded('raft/figure-8', size);
  player.reopen(0);
  const rows = all('.logs .row').map(row => [...row.querySelectorAll('.entry .bold')].map(term => term.textContent).join(''));
  expectEqual('the terms in Figure 8', rows.join(' '), '1224 1224 122 1 13');
  expectEqual('the operations', textsOf('.logs .entry text:not(.bold)'), 'x=2|x=2|x=2');
  expectEqual('the log of a node that is down', textsOf('.logs .faint .owner'), 's5');
  expectEqual('columns of cells', new Set(all('.logs .entry rect').map(cell => cell.getAttribute('x'))).size, 4);
  player.jump(Infinity);
  const dashes = (/** @type {string} */ selector) => frame.contentWindow.getComputedStyle(inside(selector)).strokeDasharray;
  expectTrue('another outline for committed entries', dashes('.logs .committed rect') !== dashes('.logs .open rect'));
}

async function showsLeasesAndStamps() {
  let player = await openRecorded('raft/lease', LAPTOP);
  player.goTo(914200);
  expectEqual('a lease on a slow clock', textsOf(':is(.lease, .own) text'), 'its lease: 300 ms left|by its clock: 150 ms left');
  player = await openRecorded('order/lamport', LAPTOP);
  const [, sent, ended] = player.film.messages[0];
  player.goTo((sent + ended) / 2);
  expectEqual('the stamp of a message', textsOf('.dots .stamp'), '2');
}

async function showsTextsAsTexts() {
  const player = await openRecorded('local-first/two-lists', PHONE);
  const { film } = player;
  const last = film.gauges.find((/** @type {any} */ gauge) => gauge.kind === 'text').readings.at(-1);
  for (const [text, lines] of [['<b>a</b>\n\nc', /^<b>a<\/b>\|\|c$/], [`a\n${'x'.repeat(5000)}z`, /^a↵x.*….*z$/]]) {
    player.load({ ...film, questions: [], texts: Object.assign([...film.texts], { [last[1]]: text }) }, film.pace.at(-1)[0]);
    const found = [...inside('.label .text').querySelectorAll('text')].map(line => line.textContent).join('|');
    expectTrue(`lines like ${lines}, found ${found}`, found.match(lines));
    expectNoOverlap('a shared text');
  }
}

async function showsRelationsCurvesAndChains() {
  /** @param {string} name @param {number} time */
  const openAt = async (name, time) => (await openRecorded(name, LAPTOP)).goTo(time);
  for (const [time, edges] of [[11000, 6], [20000, 5]]) {
    await openAt('transactions/deadlock', time);
    expectEqual(`the edges at ${time}`, all('.relations .relation').length, edges);
  }
  expectTrue('a legend for the edges', textsOf('.legend text').includes('waits for'));

  await openAt('overload/retry-storm', 6000000);
  expectTrue('the curve of the queue', inside('.queue .curve'));
  await openAt('raft/longest-chain', 3500000);
  expectTrue(`a fork, found ${textsOf('.logs .entry text')}`, textsOf('.logs .entry text').includes('ann|ben|eve|eve'));
}

/** The terminal has written the time into the spoken form of each scene. */
async function printsTimesLikeTheTerminal() {
  const player = await openRecorded('transactions/in-doubt', LAPTOP);
  const scenes = player.story.entries.filter((/** @type {any} */ { moment }) => moment.kind === 'scene');
  expectTrue('a time that rounding would change', scenes.some((/** @type {any} */ { moment }) => moment.time % 1000 >= 500));
  for (const { moment, head } of scenes) expectEqual(`the time of "${moment.text}"`, head.textContent, /\d+\.\d{3}/.exec(moment.spoken)?.[0]);

  (await openRecorded('start/no-shared-now', LAPTOP)).goTo(1000000);
  expectEqual('a clock before zero', textsOf('.timepiece.wrong text'), '−4.000|5.0 s behind');
}

async function showsEachVote() {
  for (const size of [LAPTOP, PHONE, ...BOOK_FRAMES]) {
    const player = await openRecorded('raft/paxos:stubborn', size);
    player.reopen(0);
    const labels = all('.node .label').map(label => [...label.querySelectorAll('text')].map(line => line.textContent).join(' '));
    expectEqual(`the acceptors that show their vote at ${size}`, labels.filter(label => /promised 1\.1 voted for "Kim"/.test(label)).length, 3);
    expectNoOverlap(`the votes at ${size}`);
  }
}

/** The texts above the picture describe this run, need no diagram, and do not answer its question. */
async function introducesItsOwnRun() {
  const expectHeader = async (/** @type {string} */ name, /** @type {RegExp} */ wrong) => {
    (await openRecorded(name, LAPTOP)).reopen(0);
    expectTrue(`no ${wrong} above ${name}`, !wrong.test(textsOf('.screen > header')));
  };
  await expectHeader('raft/paxos:stubborn', /breaks down/);
  await expectHeader('raft/minority-partition', /two leaders/i);
  await expectHeader('order/causal-history:still', /path/);
  expectTrue("the chapter's question, with its names of events", /A\.2.*B\.1/.test(textsOf('.asked strong')));

  const { film } = await openRecorded('broadcast/virtual-synchrony:false-suspicion', LAPTOP);
  expectEqual('the look of a variant that has none', film.look, null);
}

async function overlapsNowhere() {
  for (const name of ['raft/figure-7', 'raft/figure-8', 'raft/lease', 'log/truncation', 'time/lease-and-pause']) {
    for (const size of [LAPTOP, PHONE]) {
      const player = await openRecorded(name, size);
      for (const { time } of player.film.scenes) {
        player.goTo(time);
        expectNoOverlap(`${name} at ${time} on ${size}`);
      }
    }
  }
}

/** A message that avoids the label of the upper node stays on the side of the lower one. */
async function bendsToItsOwnSide() {
  const player = await openRecorded('order/vector-clocks', [390, 720]);
  const middleOf = (/** @type {Element} */ element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return { x: x + width / 2, y: y + height / 2 };
  };

  let sides = 0;
  for (const [event, sent, ended, from, to] of player.film.messages) {
    player.goTo((sent + ended) / 2);
    const [upper, lower] = [from, to].map(node => middleOf(all('.node .body')[node])).sort((one, other) => one.y - other.y);
    if (Math.abs(upper.x - lower.x) < 20) continue;
    const { x } = middleOf(inside(`[data-message="${event}"]`));
    expectEqual(`the side of e${event}`, Math.sign(x - upper.x), Math.sign(lower.x - upper.x));
    sides += 1;
  }
  expectTrue('a message between two columns', sides);
}

async function tellsBrokenRuleOnce() {
  const player = await openRecorded('raft/paxos:stubborn', LAPTOP);
  const times = player.film.rules.filter((/** @type {any[]} */ rule) => rule[3] === 'broken').map((/** @type {any[]} */ [time]) => time);
  expectTrue('a broken rule', times.length);
  player.goTo(times[0]);
  expectEqual(`the mentions of the rule in "${inside('.caption').innerText}"`, inside('.caption').innerText.match(/Pick/g)?.length, 1);
}

async function offersItsOwnCommand() {
  const player = await openRecorded('raft/leader-crash+--nodes=7+--loss=0.1+--until=2s', LAPTOP);
  player.goTo(9e6);
  expectEqual('the command', inside('.ending code').textContent, "pessimist view raft/leader-crash --nodes 7 --loss 0.1 --seed 42 --but 'until 2s'");
}

async function checkPicture() {
  await bendsToItsOwnSide();
  await tellsBrokenRuleOnce();
  await offersItsOwnCommand();
  await showsTimersAndTheMoment();
  for (const size of [LAPTOP, PHONE]) await showsLogs(size);
  await showsLeasesAndStamps();
  await showsTextsAsTexts();
  await showsRelationsCurvesAndChains();
  await overlapsNowhere();
  await printsTimesLikeTheTerminal();
  await showsEachVote();
  await introducesItsOwnRun();
}
