// Uses the player like a student and a lecturer. `checkPlayer()` throws at the first thing that is wrong.
//
// It needs only `recorded.html`, the recorded page of `raft/leader-crash`, and gives that film its own questions. It
// passes time to the player itself, so it does not wait for the film.
'use strict';
/* exported checkPlayer */
const checkPlayer = (() => {

/** Phones in both directions, a tablet, a laptop and a projector, each below a navigation bar; then the frames of the book. */
const SCREENS = [[390, 800, 100], [800, 390, 100], [768, 1024, 100], [1366, 768, 100], [1920, 1080, 100], [750, 620, 0], [340, 700, 0]];
const LONG_QUESTION = 'The cable is in again. The shop can show ten pages a second, and nine customers come. After a second without an answer, '
  + 'the app asks once more. In three seconds, somebody opens the menu. What happens?';
const LONG_OPTIONS = [1, 2, 3, 4, 5, 6].map(number => `the customer is charged more than once ${number}`);
const LONG_REASON = 'n1 receives no heartbeats and starts an election in a higher term. n2 adopts that term, so n3 must step down. '
  + 'n1 lacks entries, so n3 wins again, until the next timeout.';

/**
 * @param {unknown} isTrue
 * @param {string} expected
 */
function expect(isTrue, expected) {
  if (!isTrue) throw new Error(`the player: expected ${expected}`);
}

/** A recorded page in a frame. */
class Visit {
  frame = Object.assign(document.createElement('iframe'), { title: 'the player' });
  /** @type {any} */
  player;
  /** @type {any} */
  original;
  /** @type {string[]} */
  errors = [];

  get window() { return /** @type {typeof window} */ (this.frame.contentWindow); }

  /** @param {string} address */
  async open(address) {
    this.frame.style.cssText = 'border:0;width:1366px;height:768px';
    this.frame.src = address;
    await new Promise(resolve => { this.frame.onload = resolve; document.body.prepend(this.frame); });
    this.window.addEventListener('error', event => this.errors.push(event.message));
    this.window.addEventListener('unhandledrejection', event => this.errors.push(String(event.reason)));
    this.player = this.window.eval('player');
    this.original = this.player.film;
    this.window.document.body.prepend(this.window.document.createElement('nav'));
    return this;
  }

  /** @param {number[]} screen */
  resize([width, height, navigation]) {
    Object.assign(this.frame.style, { width: `${width}px`, height: `${height}px` });
    this.find('nav').style.height = `${navigation}px`;
    this.window.scrollTo(0, 0);
    this.player.fit();
  }

  /**
   * Loads the film with other questions. By default each is asked at the crash, and answered by the election.
   * @param {...object} questions
   */
  load(...questions) {
    const usual = { ...this.original.questions[0], text: 'Who?', options: ['n1', 'n2', 'n3'], answer: ['n2', 'n2'], because: 'It was first.' };
    this.player.load({ ...this.original, questions: questions.map(question => ({ ...usual, ...question })) });
  }

  /** Plays until the next question or result, or to the end. */
  playOn() {
    if (!this.player.playing) this.click('Play');
    this.player.tick(1e6);
  }

  /** @param {string} selector @returns {any} */
  find(selector) { return this.window.document.querySelector(selector); }
  /** @param {string} selector */
  all(selector) { return [...this.window.document.querySelectorAll(selector)]; }
  /** @param {string} selector @returns {string} */
  text(selector) { return this.find(selector)?.innerText ?? ''; }
  get focused() { return /** @type {Element} */ (this.window.document.activeElement); }

  /** @param {string} label */
  click(label) {
    const button = /** @type {HTMLElement} */ (this.all('button').find(button => button.textContent === label && button.getClientRects().length));
    expect(button, `a button "${label}" beside: ${this.text('.told')}`);
    button.dispatchEvent(new this.window.PointerEvent('pointerdown', { bubbles: true }));
    button.focus({ preventScroll: true });
    button.click();
  }

  /**
   * Presses a key, and returns whether the page has taken it from the browser.
   * @param {string} key
   */
  press(key) {
    return !this.focused.dispatchEvent(new this.window.KeyboardEvent('keydown', { key, bubbles: true, cancelable: true }));
  }

  /**
   * Checks that the whole panel, the picture and Play are on the screen without scrolling, and that nothing covers them.
   * @param {string} what
   */
  expectSeen(what) {
    const page = this.window.document;
    for (const part of this.all('.asked :is(strong, button, p, .votes), .play, .stage')) {
      const { left, right, top, bottom } = part.getBoundingClientRect();
      const isSeen = [top + 2, bottom - 2].every(y => part.contains(page.elementFromPoint((left + right) / 2, y)));
      expect(isSeen && left >= 0 && right <= this.window.innerWidth, `to see "${part.textContent}" of ${what}`);
    }
    expect(this.window.scrollY === 0, `no scrolling for ${what}`);
    expect(this.find('.stage').clientHeight >= 140, `a picture beside ${what}`);
  }
}

/** @param {Visit} visit */
function fitsEveryScreen(visit) {
  for (const screen of SCREENS) {
    visit.resize(screen);
    visit.load({ text: LONG_QUESTION, options: LONG_OPTIONS, answer: [LONG_OPTIONS[1], LONG_OPTIONS[1]], because: LONG_REASON });
    visit.playOn();
    visit.expectSeen(`a long question at ${screen}`);
    visit.click('Play');
    visit.expectSeen(`a long question and its hint at ${screen}`);
    visit.player.quiz.votes[0].hands.fill(12);
    visit.click(LONG_OPTIONS[0]);
    visit.playOn();
    expect(visit.all('.result .votes').length === 6, 'six bars');
    visit.expectSeen(`a long result at ${screen}`);
  }
  visit.resize(SCREENS[4]);
  visit.load();
  const size = () => parseFloat(visit.window.getComputedStyle(visit.find('.caption')).fontSize);
  const usual = size();
  visit.click('Large text');
  expect(usual >= 22 && size() > 1.2 * usual, `large text on a projector, and larger with the switch; found ${usual} and ${size()} px`);
  visit.click('Large text');
  visit.resize(SCREENS[3]);
}

/** @param {Visit} visit */
function asksAndTells(visit) {
  visit.load({});
  visit.click('Play');
  visit.player.tick(visit.player.quiz.stops()[0].at - visit.player.at - 1);
  expect(visit.find('.asked strong') && visit.find('.node.down'), 'the crash in the picture, also if a frame ends just short of its question');
  expect(/CRASH.*Question: Who\?/is.test(visit.find('.aloud').textContent), 'the crash and then the question in the live region');
  expect(!/n2 LEADS/.test(visit.text('.story')) && visit.all('.marks .good:not([hidden])').length <= 1, 'no sign of the answer yet');
  visit.click('Play');
  expect(!visit.player.playing && visit.focused === visit.find('.pointed strong'), 'Play to point at the question');
  visit.click('n1');
  expect(visit.focused === visit.find('.play'), 'the focus on Play after an answer');
  visit.playOn();
  const { at } = visit.player;
  visit.player.tick(3000);
  expect(/Who\?\s+You said n1\. The answer is: n2\.\s+It was first\./.test(visit.text('.asked')) && visit.player.at === at, 'the result to stay');
  visit.player.tick(20000);
  visit.player.tick(100);
  expect(visit.player.at > at && !visit.text('.asked'), 'the run to go on after the result');

  visit.load({ options: [], answer: ['"One Bike"', '"One Bike"'], shown: null });
  visit.playOn();
  visit.find('.asked input').value = ' one  bike';
  visit.click('Answer');
  visit.playOn();
  expect(/Correct/.test(visit.text('.asked')) && visit.find('.verdicts'), 'a kind comparison, and its result at the end');
}

/** @param {Visit} visit */
function namesRules(visit) {
  const { player } = visit;
  visit.load();
  const rules = /** @type {number[][]} */ (player.film.rules);
  const [time] = rules.find(([, , text]) => /rule 4, Vote: n\d votes/.test(player.film.texts[text])) ?? [NaN];
  player.goTo(time - 1);
  player.step(1);
  expect(/rule 4, Vote: n\d votes/.test(visit.text('.caption')), `the rule of a vote, found "${visit.text('.caption')}"`);
  expect(/rule 4, Vote/.test(visit.find('.aloud').textContent), 'the rule in the live region');
  visit.click('Play');
  expect(!visit.find('.caption .rule'), 'no rule while the run plays');
}

/** @param {Visit} visit */
function namesOnlyTheChosenNodesRules(visit) {
  const { player } = visit;
  visit.load();
  player.jump(Infinity);
  visit.all('.story > li > button').find(line => /n2 LEADS/.test(line.ariaLabel ?? ''))?.dispatchEvent(new Event('click'));
  const rules = () => visit.all('.caption .rule').map(rule => rule.textContent).join('\n');
  expect(/rule 1, Append: n2/.test(rules()), `the rules after a jump to a line of the story, found "${rules()}"`);
  player.choose(1);
  expect(visit.text('.caption').match(/rule 5, Win/g)?.length === 1, `the rule Win once, found "${visit.text('.caption')}"`);
  player.choose(0);
  expect(rules() === 'n1 applies no rule at this instant.', `no rule of another node, found "${rules()}"`);
  player.unchoose();
}

/** The page of an assignment has the player in a pane that scrolls, and tells the whole state a little later. @param {Visit} visit */
async function showsTheWholeState(visit) {
  const { player, player: { place } } = visit;
  const state = ['voted_for: n4', ...Array.from({ length: 7 }, (_, number) => `field_${number}: 0`)];
  player.options.state = async () => state;
  place.style.cssText += 'width:500px;height:600px;min-height:0;overflow:auto';
  visit.load();
  player.goTo(500000);
  player.choose(0);
  await new Promise(resolve => setTimeout(resolve));
  player.fit();

  const known = visit.text('.known');
  expect(known.match(/voted.for/g)?.length === 1, `each field once, found "${known}"`);
  expect(visit.find('.known').getBoundingClientRect().bottom <= place.getBoundingClientRect().bottom + 1, 'the whole state within the pane');
  player.unchoose();
  delete player.options.state;
  place.removeAttribute('style');
}

/** @param {Visit} visit */
async function waitsForSeeds(visit) {
  /** @type {(answer: string[]) => void} */
  let finish = () => {};
  visit.player.options.judge = () => new Promise(resolve => { finish = resolve; });
  visit.load({ text: 'Always?', many: true, answer: null, shown: null, because: 'n2 often wins.' }, { time: visit.original.questions[0].time + 1000 });
  visit.playOn();
  visit.click('n1');
  visit.playOn();
  expect(/Who\?/.test(visit.text('.asked')) && !/Running/.test(visit.text('.watch')), 'the second question before the result of the first');
  visit.click('Skip');
  visit.player.tick(1e6);
  expect(/Running many seeds/.test(visit.text('.asked')), 'the player to wait for the seeds');
  finish(['n1', 'n1: in 5 of 9 seeds']);
  await new Promise(resolve => setTimeout(resolve));
  expect(/Always\?\s+You said n1\. Correct \(n1: in 5 of 9 seeds\)/.test(visit.text('.asked')), 'the result of the seeds');
}

/** @param {Visit} visit */
function obeysKeys(visit) {
  const { player } = visit;
  /** @type {number[]} */
  const rests = [];
  const crash = ['Crash', (/** @type {string} */ node) => node, 'crashes'];
  Object.assign(player.options, {
    moved: (/** @type {number} */ time) => rests.push(time),
    hands: { up: [crash], down: [], paused: [] },
    act: (/** @type {number} */ time) => player.load({ ...player.film }, time),
  });
  visit.load();
  for (const label of ['Diagram', 'Watch']) {
    visit.click(label);
    expect(visit.press(' ') && player.playing, `Space to play after a click on ${label}`);
    player.tick(200);
    expect(visit.press(' ') && !player.playing && rests.at(-1) === player.time(), 'Space to pause, and the page to learn where');
  }
  expect(rests.length === 2, `two rests, found ${rests.length}`);
  visit.press('Tab');
  visit.find('.node').focus();
  visit.press('Enter');
  const hand = /** @type {HTMLElement} */ (visit.focused);
  expect(hand.textContent === 'Crash' && !visit.press(' '), 'the focus on Crash, and Space for that button');
  player.jump(Infinity);
  hand.click();
  expect(visit.focused === hand, 'the focus to stay while the node and the film change');
  visit.press('Escape');
  expect(visit.focused === visit.find('.node'), 'Escape to return to the node');
}

/**
 * @param {Visit} lecturer
 * @param {Visit} student
 */
async function votes(lecturer, student) {
  const { options, answer: [right] } = lecturer.original.questions[0];
  lecturer.player.options.picture = async () => lecturer.window.document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  lecturer.player.load({ ...lecturer.original, questions: lecturer.original.questions.slice(0, 1) });
  lecturer.playOn();
  lecturer.click('Ask the class');
  lecturer.click('Clear');
  await new Promise(resolve => setTimeout(resolve));
  expect(lecturer.find('.qr svg')?.clientWidth >= 300, 'a large QR code');

  await student.open(lecturer.find('.link input').value);
  student.resize(SCREENS[0]);
  const codeOf = (/** @type {string} */ option) => {
    student.click(option);
    const code = student.text('.code');
    student.press(' ');
    expect(code.length === 4 && !student.player.playing && !/The answer is|Correct|Diagram|Play/.test(student.text('body')), 'a short code, and no way to the result');
    student.click('Change my answer');
    return code;
  };
  const [first, second] = [codeOf(options[0]), codeOf(options[1])];
  student.player.ask(1);
  const old = codeOf(lecturer.original.questions[1].options[0]);

  const chat = lecturer.find('.poll textarea');
  chat.value = `10:32 PM 25 Ann: ${first}\nBo: ${second.toLowerCase()}!\nCy: ${second.slice(0, 2)} ${second.slice(2)}\nDi: ${old}\nEd: X${first}`;
  chat.dispatchEvent(new Event('input'));
  lecturer.all('.poll li')[2].lastElementChild?.dispatchEvent(new Event('click'));
  expect(lecturer.text('.sum') === '4 votes. 1 code is not for this question.', `4 votes and an old code, found "${lecturer.text('.sum')}"`);
  chat.value += `\nFay:\n\tReplying to "${first}"\n\tme too\nGil: Reacted to "${first}" with 👍\nHal: Hat auf „${first}“ reagiert\n> ${first}\nIda: "${second}"`;
  chat.dispatchEvent(new Event('input'));
  expect(/^5 votes\..* 4 quoted codes do not count/.test(lecturer.text('.sum')), `no votes from replies and reactions, found "${lecturer.text('.sum')}"`);
  const known = chat.value;
  const wide = String.fromCharCode(...[...first].map(letter => letter.charCodeAt(0) + 0xFEE0));
  chat.value += `\nJo: my code is "${first}"\nKe: 答案是${first}\nLi: ${wide}\n${first} by Mo\nMo\n${first}`;
  chat.dispatchEvent(new Event('input'));
  expect(/^9 votes/.test(lecturer.text('.sum')), `one vote for each way to write a code, found "${lecturer.text('.sum')}"`);
  chat.value = known;
  chat.dispatchEvent(new Event('input'));
  lecturer.click('Done');
  lecturer.click('Skip');
  lecturer.playOn();
  const counts = lecturer.all('.result .votes b').map(count => count.textContent).join();
  expect(counts === '1,3,1,0' && lecturer.text('.result .right').includes(right), `the bars beside the result, found ${counts}`);
  expect(!lecturer.player.playing, 'the player to stop for the discussion');
}

return async () => {
  const [visit, student] = [await new Visit().open('recorded.html'), new Visit()];
  try {
    for (const check of [fitsEveryScreen, asksAndTells, namesRules, namesOnlyTheChosenNodesRules, showsTheWholeState, waitsForSeeds, obeysKeys]) {
      await check(visit);
    }
    await votes(visit, student);
    expect(visit.errors.length + student.errors.length === 0, `no errors, found ${[...visit.errors, ...student.errors]}`);
  } finally {
    visit.frame.remove();
    student.frame.remove();
  }
};
})();
