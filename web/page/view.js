// Shows the state of the page in its navigation, editor and messages. `live.js` owns that state.
/* global $, field, create, CATALOG, PROGRAM, CHALLENGE, describeDeed, isChallenge, panes */
/* exported listScenarios, arrange, drawControls, drawBesides, complain, focusError, openEditor */
'use strict';

const START_TITLE = document.title;

/** The links to the scenes of the first lecture, and to the challenge that ends it. */
const LECTURE = [.../** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll('a[data-scene]'))];

function listScenarios() {
  /** @type {Map<string, HTMLOptGroupElement>} */
  const chapters = new Map();
  for (const [run, title, label] of CATALOG.scenarios) {
    const chapter = chapters.get(label) ?? create('optgroup', { label });
    chapters.set(label, chapter);
    chapter.append(new Option(title, run));
  }
  const unlisted = create('option', { hidden: true, value: '' }, 'Choose a scenario');
  $('scenario').replaceChildren(unlisted, new Option('The challenge', CHALLENGE), ...chapters.values());
}

/** @param {boolean} isOpen */
function openEditor(isOpen) {
  $('editor').hidden = !isOpen;
  $('edit').ariaExpanded = String(isOpen);
  if (isOpen) Promise.all([panes.code.load(), panes.text.load()]).catch(error => complain(error.message));
}

/** Says how the run that is shown differs from the scenario in the editor. @param {Branch | null} shown */
function drawBesides(shown) {
  if (!shown) return $('besides').replaceChildren();
  const { variant, seed, deeds } = shown.wish;
  const parts = [variant && `the variant ${variant}`, seed !== null && `the seed ${seed}`, ...deeds.map(describeDeed)].filter(Boolean);
  const besides = parts.length ? `Each run of this text also has: ${parts.join('; ')}.` : '';
  $('besides').textContent = `${panes.text.text === shown.text ? '' : 'The run that you see has another text. '}${besides}`;
}

/**
 * Shows the parts of the page that a wish needs, or the start page.
 * @param {Wish | null} wish @param {Branch | null} shown There is none before a visitor's code has run for the first time.
 */
function arrange(wish, shown) {
  const { classList } = document.body;
  const writes = Boolean(wish && wish.code !== null), waits = writes && !wish?.isAllowed;
  if (writes !== classList.contains('writes') || !wish) openEditor(writes);
  classList.toggle('writes', writes);
  classList.toggle('owns', Boolean(wish?.isOwn));
  classList.toggle('starts', !wish);
  classList.toggle('challenges', Boolean(wish && isChallenge(wish)));
  classList.remove('opens');
  if (!waits && document.activeElement === $('allow')) panes.code.focus();
  $('consent').hidden = !waits;
  $('player').hidden = !shown;
  if (!shown) $('branches').hidden = true;
  document.title = shown ? `${shown.film.title}: Pessimist` : START_TITLE;
}

/** Sets the fields of the navigation. @param {Wish | null} wish @param {Branch | null} shown */
function drawControls(wish, shown) {
  const name = wish && wish.text === null && wish.code === null ? wish.name : '';
  field('scenario').options[0].text = wish ? 'your own' : 'Choose a scenario';
  // A variant is in the list if it is a core lesson of its own.
  const listed = [...field('scenario').options].map(option => option.value);
  field('scenario').value = [`${name}.${wish?.variant}`, name].find(run => listed.includes(run)) ?? '';
  field('seed').value = String(shown?.film.seed ?? wish?.seed ?? '');
  const variants = shown?.variants ?? [];
  $('variants').hidden = variants.length === 0;
  $('variant').replaceChildren(new Option('as written', ''), ...variants.map(variant => new Option(variant, variant, false, variant === shown?.film.variant)));
  const chapter = CATALOG.chapters[name];
  Object.assign($('chapter'), { hidden: !chapter, href: `book/${chapter}.html` });
  const scene = LECTURE.findIndex(link => link.hash === `#s=${name}`);
  const next = scene < 0 ? undefined : LECTURE[scene + 1];
  $('next').hidden = !next;
  if (next) Object.assign($('next'), { href: next.hash, textContent: `Next: ${next.dataset.scene}` });
}

/** Returns the line and the column of the scenario that an error names, or zeros. @param {string} message */
const placeInScenario = message => /--> .*:(\d+):(\d+)/.exec(message)?.slice(1).map(Number) ?? [0, 0];

/** Puts the cursor where the error that is shown has its place in the scenario. */
function focusError() {
  const [line, column] = placeInScenario($('wrong').textContent);
  if (line && !$('editor').hidden) panes.text.focus(line, column);
}

/** Shows an error, or none, and marks its line in the scenario or in the code. @param {string} message */
function complain(message = '') {
  $('wrong').textContent = message;
  $('wrong').hidden = !message;
  const [line] = placeInScenario(message);
  panes.text.mark('marked', line);
  // The innermost call is the last one.
  const call = message.split(`${PROGRAM}:`).slice(1).at(-1) ?? '';
  panes.code.mark('marked', line ? 0 : parseInt(call) || 0);
}
