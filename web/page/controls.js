// Connects the buttons and fields of the page to its state in `live.js`, and opens the page.
/* global $, field, Bench, CATALOG, PROGRAM, SCENARIO_FILE, complain, downloadText, drawBesides, drawQrCode, lessonOf, listScenarios, messageOf,
   openEditor, ownProtocol, page, panes, saveFile, trySeeds, typedSeed, variantIn, wishFor */
'use strict';

/** The time between two addresses of a run that plays, in milliseconds. */
const PLAYING_PAUSE = 1000;

/** Returns the run of the texts in the editors, or `null` if they have a mistake. */
async function runOfEdit() {
  if (!page.showsEdit) await page.runEdited({ plays: true, showsFailure: true });
  return page.showsEdit ? page.stage.shown : null;
}

/** Tries the texts in the editors with many seeds. */
async function tryEdited() {
  const shown = await runOfEdit();
  if (shown) await trySeeds(shown, seed => page.vary({ seed }, { plays: true }));
}

/** Saves the scenario for the command that the player offers. Only the simulator can write the faults by hand into it. */
async function saveScenario() {
  const branch = (await runOfEdit())?.branch;
  saveFile(SCENARIO_FILE, branch?.wish.deeds.length ? branch.written : panes.text.text);
}

/** Goes one step back towards the lesson as it is built in: first its text, then its faults, and then its variant and seed. */
async function undoChanges() {
  const branch = page.stage.shown?.branch;
  if (!branch) return;
  const { wish } = branch;
  const name = lessonOf(wish);
  // The scenario of a link need not come from a lesson.
  const isBuiltIn = CATALOG.texts.includes(name);
  if (page.showsEdit && (wish.text === null || !isBuiltIn)) return page.vary(wish.deeds.length ? { deeds: [] } : { seed: null, variant: null });

  const text = isBuiltIn && wish.text !== null ? await downloadText(`scenarios/${name}.ron`) : branch.text;
  if (branch !== page.stage.shown?.branch) return;
  page.bench.draft?.replace({}, 'undoing the changes');
  page.bench.show({ code: null, text });
  drawBesides(branch);
  await page.vary(isBuiltIn ? { name, text: null, variant: variantIn(text, wish.variant) } : {});
}

const downloadExample = async () => ({ code: await downloadText('example.mjs'), text: await downloadText('example.ron') });

/** Puts the example into the editors. The visitor's protocol stays among the earlier versions. */
async function showExample() {
  const { code, text } = await downloadExample();
  ownProtocol.replace({ [PROGRAM]: code, [SCENARIO_FILE]: text }, 'the example');
  await writeProtocol();
}

async function writeProtocol() {
  const texts = Bench.textsOf(ownProtocol) ?? await downloadExample();
  page.openCode({ ...wishFor(SCENARIO_FILE), ...texts, isAllowed: true, isOwn: true }, { plays: true }, 'push');
  panes.code.focus(1);
}

/** @param {unknown} error */
const complainOf = error => complain(messageOf(error));

/** Copies the link that is shown. Browsers allow that only on some pages. */
async function copyLink() {
  field('link').select();
  const isCopied = await navigator.clipboard?.writeText(field('link').value).then(() => true, () => false);
  $('copied').textContent = isCopied ? 'The link is in the clipboard.' : 'The browser did not copy the link. Copy it from the field.';
}

/** Copies a link, and shows it as text and as a QR code. @param {string} hash */
async function shareLink(hash) {
  const address = field('link').value = new URL(hash, location.href).href;
  for (const id of ['link-picture', 'copied']) $(id).replaceChildren();
  page.stage.shown?.player.pause();
  /** @type {HTMLDialogElement} */ ($('sharing')).showModal();
  copyLink();
  $('link-picture').replaceChildren(await drawQrCode(address).catch(messageOf));
}

/** Opens or closes the menu of a narrow screen. @param {boolean} isOpen */
function openMenu(isOpen) {
  $('more').ariaExpanded = String(isOpen);
}

function connectNavigation() {
  $('scenario').onchange = () => {
    const [name, variant = null] = field('scenario').value.split('.');
    page.stopTyping();
    page.want({ ...wishFor(name), variant });
  };
  $('variant').onchange = () => page.vary({ variant: field('variant').value || null });
  $('seed').onchange = () => page.vary({ seed: typedSeed() });
  $('another').onclick = () => page.vary({ seed: (page.stage.shown?.branch.film.seed ?? page.wish?.seed ?? 0) + 1 }, { plays: true });
  $('share').onclick = async () => shareLink(await page.link());
  $('more').onclick = () => openMenu($('more').ariaExpanded !== 'true');
  $('variant').addEventListener('change', () => openMenu(false));
  document.addEventListener('click', ({ target }) => {
    const element = /** @type {Element} */ (target);
    if (!element.closest('#more, #tools label')) openMenu(false);
    if (element.closest('[data-opens=words]')) page.stage.words.open();
    if (element.closest('[data-opens=protocol]')) writeProtocol().catch(complainOf);
    // After a link has failed to open, the address is still the same, so the browser reports no change.
    if (location.hash && /** @type {HTMLAnchorElement | null} */ (element.closest('#start a'))?.hash === location.hash) page.follow();
  });
  // The history gets the position of a run before a link leaves it.
  for (const id of ['home', 'next']) $(id).onclick = () => page.remember();
}

function connectChallenge() {
  $('again').onclick = () => {
    const { shown } = page.stage;
    if (shown) page.stage.showBranch(shown.runs.branches[0]);
  };
  // The friend sees the run from its beginning, so the link has no position.
  $('send').onclick = () => shareLink(`${page.stage.shown?.branch.address}&play`);
}

function connectEditor() {
  $('edit').onclick = () => {
    openEditor(Boolean($('editor').hidden));
    if ($('editor').hidden) complain(); else panes.text.focus();
  };
  $('allow').onclick = () => page.allow();
  for (const button of document.querySelectorAll('[data-tries]')) button.addEventListener('click', tryEdited);
  $('editor').onsubmit = event => {
    event.preventDefault();
    page.runEdited();
  };
  $('editor').onkeydown = event => { if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) page.runEdited(); };
  $('example').onclick = () => showExample().catch(complainOf);
  $('undo').onclick = () => undoChanges().catch(complainOf);
  $('save').onclick = $('save-scenario').onclick = saveScenario;
  $('save-code').onclick = () => saveFile(PROGRAM, panes.code.text);
}

/**
 * Makes a reload open the last address of the page.
 *
 * While a reload waits for the server, the page goes on running and can change its address. The browser then opens the older address, and
 * drops `history.state`. Without that state, the page would take the visitor's own code for the code of a stranger's link.
 */
function keepAddressOverReload() {
  const key = 'pessimist last address';
  try {
    const last = JSON.parse(sessionStorage.getItem(key) ?? 'null');
    const [arrival] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
    if (last && arrival.type === 'reload') history.replaceState(last.state, '', last.address);

    addEventListener('pagehide', () => sessionStorage.setItem(key, JSON.stringify({ address: location.href, state: history.state })));
    addEventListener('pageshow', () => sessionStorage.removeItem(key));
  } catch {
    // A browser that allows no storage keeps no draft either.
  }
}

keepAddressOverReload();
listScenarios();
connectNavigation();
connectChallenge();
connectEditor();
addEventListener('hashchange', () => page.follow());
setInterval(() => page.stage.shown?.player.playing && page.tick(), PLAYING_PAUSE);
page.follow().then(() => { document.documentElement.dataset.ready = String(Math.round(performance.now())); });
