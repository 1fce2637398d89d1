// The questions of a film: where the player stops for them and for their results, and what the user has answered.
'use strict';
/* global PessimistVote */
/* exported PessimistQuiz */
const PessimistQuiz = (() => {

/** Positions on the screen that differ by fewer milliseconds than this are the same place. */
const SAME_PLACE = 2;

/**
 * Returns whether a typed answer is right, whatever its case, spaces and quotes. Returns `undefined` if comparing words
 * cannot decide, for example a sum and a list. The terminal has the same rule in `is_same_answer`.
 * @param {string} said
 * @param {string} answer
 */
function isSameAnswer(said, answer) {
  const words = (/** @type {string} */ text) => text.toLowerCase().split(/[\s"'“”„‘’[\],]+/).filter(Boolean);
  const [mine, right] = [words(said), words(answer)];
  if (mine.join(' ') === right.join(' ')) return true;
  return mine.length === 1 && right.length === 1 ? false : undefined;
}

/**
 * Puts a phrase into quotation marks, so that it can stand within a sentence.
 * @param {string} answer
 */
const quoted = answer => /^[^"[].* /.test(answer) ? `“${answer}”` : answer;

return class Quiz {
  /**
   * @param {Film} film
   * @param {Timeline} timeline
   */
  constructor(film, timeline) {
    this.questions = film.questions;
    this.timeline = timeline;
    /** The prediction for each question: `null` if there is none yet, and empty if the user skipped the question. */
    this.answers = film.questions.map(() => /** @type {string | null} */ (null));
    /** The questions whose results the user has read and left. @type {Set<number>} */
    this.read = new Set();
    /** The questions for which many seeds are running. @type {Set<number>} */
    this.judging = new Set();
    /** The questions whose seeds finished after the user had gone on. Their results come at the end. @type {Set<number>} */
    this.late = new Set();
    this.votes = film.questions.map((_, number) => new PessimistVote(film, number));
  }

  /** Returns all stops in order. At one place, a result of an earlier question comes first, then questions, then their results. */
  stops() {
    const stops = this.questions.flatMap((question, number) => {
      const [asked, due] = [this.firstStill(question.time), this.due(number)];
      return /** @type {Stop[]} */ ([
        { kind: 'question', number, at: asked, rank: 1 },
        { kind: 'result', number, at: Math.max(asked, due), rank: !question.many && due > asked + SAME_PLACE ? 0 : 2 },
      ]);
    });
    return stops.sort((a, b) => Math.abs(a.at - b.at) < SAME_PLACE ? a.rank - b.rank : a.at - b.at);
  }

  /**
   * Returns the position of a question's result. The result of many seeds waits for the last question, because its
   * explanation could answer that one too.
   * @param {number} number
   */
  due(number) {
    const { many, shown } = this.questions[number];
    const isWanted = many && this.answers[number] !== null && !this.late.has(number);
    if (isWanted) return this.firstStill(Math.max(...this.questions.map(question => question.time)));
    return shown === null ? this.timeline.last.shown : this.firstStill(shown);
  }

  /**
   * Returns the first position at which the player can rest and that is not before a time of the run.
   * @param {number} time
   */
  firstStill(time) {
    const { timeline } = this;
    const exact = timeline.shown(time);
    for (let at = exact; at < timeline.last.shown; at += SAME_PLACE) {
      const still = timeline.still(at);
      if (still >= exact - 1e-6) return still;
    }
    return timeline.last.shown;
  }

  /**
   * Returns the stops between two positions, both included, that still wait for the user.
   * @param {number} from
   * @param {number} [to]
   */
  waiting(from, to = from + SAME_PLACE) {
    const waits = (/** @type {Stop} */ { kind, number }) => kind === 'question' ? this.answers[number] === null : !this.read.has(number);
    return this.stops().filter(stop => stop.at > from - SAME_PLACE && stop.at <= to && waits(stop));
  }

  /**
   * Returns the first open question at or after a position.
   * @param {number} at
   */
  nextOpen(at) {
    return this.waiting(at, Infinity).find(stop => stop.kind === 'question');
  }

  /**
   * Returns the questions whose results may be shown at a position.
   * @param {number} at
   */
  revealed(at) {
    const reached = this.stops().filter(stop => stop.at <= at + SAME_PLACE);
    const open = reached.findIndex(stop => stop.kind === 'question' && this.answers[stop.number] === null && stop.at > at - SAME_PLACE);
    return (open < 0 ? reached : reached.slice(0, open)).filter(stop => stop.kind === 'result').map(stop => stop.number);
  }

  /**
   * Returns the user's prediction as a sentence; empty if there is none.
   * @param {number} number
   */
  prediction(number, said = this.answers[number]) {
    return said ? `You said ${quoted(said)}.` : '';
  }

  /**
   * Compares the prediction with the answer. `isRight` is `undefined` if nothing can be compared.
   * @param {number} number
   * @returns {{ text: string, because: string, isRight?: boolean }}
   */
  result(number) {
    const { answer, options, many, because } = this.questions[number];
    const said = this.answers[number];
    const yours = said ? `${this.prediction(number)} ` : '';
    if (!answer && !many) return { text: yours.trim(), because };
    if (!answer) return { text: yours + (this.judging.has(number) ? 'Running many seeds ..' : 'Only many seeds can answer this.'), because: '' };
    const [option, whole] = answer;
    const isRight = !said ? undefined : options.length ? said === option : isSameAnswer(said, option);
    const verdict = !isRight ? `The answer is: ${whole.replace(': in ', ', in ')}.` : whole === option ? 'Correct.' : `Correct (${whole}).`;
    return { text: yours + verdict, because, isRight };
  }
};
})();
