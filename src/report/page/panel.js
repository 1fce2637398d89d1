// The panel below the picture: a question with its answers, a student's code, a result, and the verdicts at the end.
'use strict';
/* global Pessimist, PessimistPoll */
/* exported PessimistPanel */
const PessimistPanel = (() => {
const { button, html } = Pessimist;

/** Options with more letters than this get a line each. */
const SHORT_OPTION = 14;
/** @type {Record<string, string>} */
const SIGNS = { held: '✓', shown: '✓', broken: '✕', unjudged: 'Not judged:', note: 'Note:', lesson: 'What this shows:' };

return class Panel {
  /** @param {Player} player */
  constructor(player) {
    this.player = player;
    this.asked = html('div', { class: 'asked', role: 'group', 'aria-label': 'question and answer' });
    this.ending = html('div', { class: 'ending' });
    /** A summary of the content, which tells when it must be drawn again. */
    this.shows = '';
    /** The option that a student has chosen to send back, or -1. */
    this.chosen = -1;
  }

  /** Forgets what is drawn, so that the next call of `draw` draws everything. */
  reset() {
    this.shows = '';
  }

  /**
   * Draws the panel, and returns whether it has changed.
   * @param {Stop | undefined} stop
   * @param {boolean} isOver
   */
  draw(stop, isOver) {
    const { quiz, isVoter } = this.player;
    const shows = JSON.stringify([stop, stop?.kind === 'result' && quiz.result(stop.number), isOver, isVoter, this.chosen]);
    if (shows === this.shows) return false;
    this.shows = shows;
    this.asked.className = `asked ${stop?.kind ?? ''}`;
    this.asked.replaceChildren(...!stop ? [] : [this.heading(stop.number), ...this.body(stop, isOver)]);
    this.ending.replaceChildren(...isOver ? this.verdicts() : []);
    return true;
  }

  /** Draws attention to the open question. */
  point() {
    this.asked.classList.remove('pointed');
    // Reading the size applies the removal, so that the animation starts again.
    void this.asked.offsetWidth;
    this.asked.classList.add('pointed');
    this.focus();
  }

  focus() {
    this.asked.querySelector('strong')?.focus({ preventScroll: true });
  }

  /** @param {number} number */
  heading(number) {
    return html('strong', { tabindex: -1 }, ...this.player.words(this.player.film.questions[number].text));
  }

  /**
   * @param {Stop} stop
   * @param {boolean} isOver
   */
  body({ kind, number }, isOver) {
    if (kind === 'result') return this.result(number, isOver);
    return this.player.isVoter ? this.ballot(number) : this.question(number);
  }

  /**
   * @param {string[]} options
   * @param {(label: string, option: number) => HTMLElement} draw
   */
  options(options, draw) {
    return html('div', { class: options.some(option => option.length > SHORT_OPTION) ? 'options long' : 'options' }, ...options.map(draw));
  }

  /** @param {number} number */
  question(number) {
    const { player } = this;
    const { options } = player.film.questions[number];
    const skip = button('Skip', () => player.answer(number, ''), { class: 'quiet' });
    if (!options.length) return [this.field(number), skip];
    const { counts, total } = player.quiz.votes[number].tally();
    const choices = this.options(options, (label, option) =>
      button(total ? PessimistPoll.bar(label, counts[option], total) : label, () => player.answer(number, label)));
    return [choices, skip, button('Ask the class', () => player.poll(number), { class: 'quiet' })];
  }

  /**
   * Creates the field for a question without options.
   * @param {number} number
   */
  field(number) {
    const field = html('input', { 'aria-label': 'your answer', autocapitalize: 'off', required: true });
    const onsubmit = (/** @type {Event} */ event) => {
      event.preventDefault();
      if (field.value.trim()) this.player.answer(number, field.value.trim());
    };
    return html('form', { onsubmit }, field, html('button', {}, 'Answer'));
  }

  /**
   * Creates a student's view of a question: first the options, then the code of the chosen one.
   * @param {number} number
   */
  ballot(number) {
    const { player } = this;
    const { options, codes } = player.quiz.votes[number];
    const choose = (/** @type {number} */ option) => {
      this.chosen = option;
      player.draw();
      this.focus();
      if (option >= 0) player.say(`Your code is ${[...codes[option]].join(' ')}.`);
    };
    if (this.chosen < 0) return [this.options(options, (label, option) => button(label, () => choose(option)))];
    return [
      html('p', {}, `${player.quiz.prediction(number, options[this.chosen])} Post this code in the chat of your class, or say it:`),
      html('p', { class: 'code' }, codes[this.chosen]),
      button('Change my answer', () => choose(-1), { class: 'quiet' }),
      button('Leave the vote', () => player.leaveVote(), { class: 'quiet' }),
    ];
  }

  /**
   * @param {number} number
   * @param {boolean} isOver
   */
  result(number, isOver) {
    const { player } = this;
    const { options, answer, many } = player.film.questions[number];
    const { text, because, isRight } = player.quiz.result(number);
    const { counts, total } = player.quiz.votes[number].tally();
    const bar = (/** @type {string} */ label, /** @type {number} */ option) =>
      html('div', { class: label === answer?.[0] && 'right' }, PessimistPoll.bar(label === answer?.[0] ? `✓ ${label}` : label, counts[option], total));
    const canJudge = many && !answer && player.options.judge && !player.quiz.judging.has(number);
    return [
      html('p', { class: `verdict ${isRight === undefined ? '' : isRight ? 'right' : 'wrong'}` }, text),
      because && html('p', { class: 'because' }, ...player.words(because)),
      total > 0 && this.options(options, bar),
      canJudge && button('Run the seeds', () => player.judge(number)),
      !isOver && button('Continue', () => player.play()),
      button('Ask again', () => player.reopen(number), { class: 'quiet' }),
    ].flatMap(part => part || []);
  }

  /** Creates the verdicts about the whole run. */
  verdicts() {
    const { film: { name, variant, seed, verdicts }, options } = this.player;
    const command = options.command?.() ?? this.player.film.command
      ?? ['pessimist view', name, variant ? `--variant ${variant}` : '', `--seed ${seed}`].filter(Boolean).join(' ');
    const later = options.later?.();
    const goOn = later ? [button('Let time go on', () => this.player.act(`until ${later}`, `time goes on until ${later}`), { class: 'go-on' }), ' '] : [];
    return [
      html('ul', { class: 'verdicts' }, ...verdicts.map(([how, text]) => html('li', { class: how }, `${SIGNS[how]} `, ...this.player.words(text)))),
      html('p', {}, ...goOn, 'Continue in the terminal: ', html('code', {}, command)),
    ];
  }
};
})();
