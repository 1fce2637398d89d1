// The live page: the user selects, edits and changes runs. `worker.js` runs them, or `sandbox.js` if they have the user's own code, and
// `player.js` shows them.
'use strict';

const $ = id => document.getElementById(id);

// The faults that the user can inject into a node, by the node's state.
const HANDS = {
  up: [
    ['Crash', node => `Crash("${node}")`, 'crashes'],
    ['Pause', node => `Pause("${node}")`, 'is paused'],
    ['Cut off', node => `Isolate("${node}")`, 'is cut off'],
    ['Delay its messages', node => `Lag(Around("${node}"), "50ms")`, 'sends and receives everything 50 ms later'],
    ['Set its clock forward', node => `Clock("${node}", Step("5s"))`, 'has a clock that is 5 s ahead'],
    ['Heal all links', () => 'Heal(All)', 'and all others are connected again'],
  ],
  down: [['Restart', node => `Restart("${node}")`, 'restarts']],
  paused: [['Resume', node => `Resume("${node}")`, 'resumes'], ['Crash', node => `Crash("${node}")`, 'crashes']],
};

const builtIn = new Simulator(startBuiltIn);
const sandbox = new Sandbox();
const panes = { code: new Pane($('code')), text: new Pane($('text')) };

// The pause in typing after which a protocol runs, in milliseconds.
const TYPING_PAUSE = 300;

const FIRST = { name: 'raft/leader-crash', text: null, seed: null, variant: null, deeds: [], code: null, isAllowed: false };
// The run to show: a built-in scenario or an edited text, with a seed, a variant, and faults that the user injected. If it has code, that
// runs only if it is allowed: the code of a link is not, until the user presses the button.
let wanted = FIRST;
// The last wanted run with code, to which the user can return from a built-in scenario.
let draft = null;
// The simulator of the run that was requested last, and the timer that waits for a pause in typing.
let newest = builtIn;
let typing;
// The runs of this scenario: the first one without changes, and each other one with one more injected fault. Each remembers its simulator
// and what was wanted, so it stays usable after an edit that fails.
let branches = [];
let here = 0;
let player;

const text_of = bytes => btoa(String.fromCharCode(...new Uint8Array(bytes))).replace(/\+/g, '-').replace(/\//g, '_').replace(/=/g, '');
const bytes_of = text => Uint8Array.from(atob(text.replace(/-/g, '+').replace(/_/g, '/')), letter => letter.charCodeAt(0));
const passed = (bytes, stream) => new Response(new Blob([bytes]).stream().pipeThrough(stream));
const packed = async text => text_of(await passed(text, new CompressionStream('deflate-raw')).arrayBuffer());
const unpacked = text => text === null ? null : passed(bytes_of(text), new DecompressionStream('deflate-raw')).text();
const isShown = () => branches[here]?.wanted === wanted;

// Returns an address that contains everything that determines the run: scenario or text, code, seed, variant and
// injected faults.
async function link(time) {
  const { text, code } = wanted, { deeds } = isShown() ? branches[here] : wanted;
  const parts = new URLSearchParams({ s: wanted.name });
  if (wanted.seed !== null) parts.set('seed', wanted.seed);
  if (wanted.variant) parts.set('variant', wanted.variant);
  if (text !== null) parts.set('text', await packed(text));
  if (code !== null) parts.set('code', await packed(code));
  for (const { entry, label } of deeds) parts.append('do', JSON.stringify([entry, label]));
  if (time !== undefined) parts.set('t', (time / 1e6).toFixed(6));
  return `#${parts}`;
}

// Writes the wanted run into the address, so that a reload keeps it.
async function remember() {
  const [before, hash] = [wanted, location.hash], address = await link();
  if (before === wanted && hash === location.hash) history.replaceState(null, '', address);
}

// Returns the run that an address describes.
async function linked(parts) {
  try {
    return {
      name: parts.get('s') || FIRST.name,
      text: await unpacked(parts.get('text') || null),
      seed: parts.has('seed') ? Math.abs(Math.trunc(+parts.get('seed'))) || 0 : null,
      variant: parts.get('variant'),
      deeds: parts.getAll('do').map(JSON.parse).map(([entry, label]) => ({ entry: String(entry), label: String(label) })),
      code: await unpacked(parts.get('code')),
      isAllowed: false,
    };
  } catch {
    throw new Error('This link is damaged. Was its end cut off when it was copied?');
  }
}

// Shows the run in the address. If that fails and there is nothing else to show, shows the first run with the error.
async function follow() {
  const parts = new URLSearchParams(location.hash.slice(1));
  const time = parts.has('t') ? +parts.get('t') * 1e6 : undefined;
  try {
    load(await linked(parts));
    $('allow').onclick = async () => {
      wanted = { ...wanted, isAllowed: true };
      if (await run(time) && time === undefined) playUnasked();
    };
    if (await run(time) && parts.has('play')) player.play();
  } catch (error) {
    complain(error);
  }
  if (branches.length || wanted.code !== null) return;
  const said = $('wrong').textContent;
  await want(FIRST);
  complain(new Error(said));
}

// Replaces the wanted run. If it has code, fills the editor and hides the last run, which belongs to another protocol.
function load(other) {
  clearTimeout(typing);
  wanted = other;
  if (wanted.code === null) return;
  [panes.code.text, panes.text.text] = [wanted.code, wanted.text ?? ''];
  player?.pause();
  replaceBranches([]);
  $('player').hidden = $('branches').hidden = $('variants').hidden = true;
  $('seed').value = wanted.seed ?? '';
  $('outcome').replaceChildren();
  complain();
}

// Shows the parts of the page that the wanted run needs.
function arrange() {
  const writes = wanted.code !== null, waits = writes && !wanted.isAllowed;
  if (writes) draft = wanted;
  if (writes !== document.body.classList.contains('writes')) {
    document.body.classList.toggle('writes', writes);
    $('editor').hidden = !writes;
    $('edit').setAttribute('aria-expanded', false);
  }
  if (!waits && document.activeElement === $('allow')) $('code').focus({ preventScroll: true });
  $('consent').hidden = !waits;
  choose();
}

// Waits for an answer, and shows a message if it takes long.
async function awaited(promise, doing) {
  const timer = setTimeout(() => { $('status').textContent = doing; $('cancel').hidden = false; }, 400);
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    [$('status').textContent, $('cancel').hidden] = ['', true];
  }
}

// Shows an error, or none, and marks its line in the scenario or in the code.
function complain(error) {
  const message = error?.message ?? '', writes = wanted.code !== null;
  $('wrong').textContent = message;
  $('wrong').hidden = !error;
  if (error && writes) $('outcome').replaceChildren(branches.length ? 'The run that you see is the last one that worked.' : '');
  const [, line = 0, column] = /--> .*:(\d+):(\d+)/.exec(message) ?? [];
  if (line && !writes && !$('editor').hidden) panes.text.goTo(+line, +column); else panes.text.mark(+line);
  // The innermost call is the last one.
  const calls = message.split(`${PROGRAM}:`).slice(1);
  panes.code.mark(line ? 0 : parseInt(calls.at(-1)) || 0);
}

const question = ({ name, text, seed, variant, code }, deeds, now) => ({
  ask: 'run', name, text: text ?? undefined, seed: seed ?? undefined, variant: variant ?? undefined, program: code === null ? undefined : PROGRAM,
  deeds: deeds.map(({ entry }) => entry), now,
});

// Ends the worker of some code, unless it is still needed.
function release(simulator) {
  if (![builtIn, newest, branches[0]?.simulator].includes(simulator)) simulator?.stop('Stopped.');
}

function replaceBranches(others) {
  const before = branches[0]?.simulator;
  branches = others;
  release(before);
}

// Runs the requested scenario and shows it, starting at `time` if it is given. After an error the last run stays.
// All code starts here.
async function run(time) {
  const [mine, before] = [wanted, newest], mayRun = mine.code === null || mine.isAllowed;
  const simulator = newest = mine.code !== null && mayRun ? new Simulator(receive => sandbox.start(mine.code, receive)) : builtIn;
  release(before);
  arrange();
  if (!mayRun) return false;
  if (mine.code !== null) remember();
  try {
    const made = await awaited(simulator.ask(question(mine, mine.deeds)), 'Running ..');
    if (mine !== wanted) return false;
    replaceBranches([{ ...made, wanted: mine, simulator, generation: simulator.generation, label: 'the run', deeds: mine.deeds, from: undefined }]);
    show(0, time);
    return true;
  } catch (error) {
    if (mine === wanted) complain(error);
    return false;
  }
}

function show(place, time) {
  here = place;
  const { film, text, variants } = branches[here];
  const options = { why, judge, act, hands: HANDS, command, diagram };
  $('player').hidden = false;
  if (player) player.load(film, time); else player = new Pessimist.Player($('player'), film, options);
  if (time !== undefined && !player.begun) player.seek(player.timeline.shown(time));
  $('seed').value = film.seed;
  $('variants').hidden = variants.length === 0;
  $('variant').replaceChildren(new Option('as written', ''), ...variants.map(name => new Option(name, name, false, name === film.variant)));
  if (wanted.code === null && document.activeElement !== $('text')) panes.text.text = text;
  if (isShown()) conclude(film);
  listBranches();
  remember();
  document.title = `${film.title}: Pessimist`;
}

// Replaces the last error by the verdicts, so that the author of a protocol need not wait for the end of the film.
function conclude({ verdicts, digest }) {
  complain();
  const line = ([how, text]) => Pessimist.html('span', { class: how === 'broken' && 'broken' }, `${how === 'broken' ? '✕' : '✓'} ${text}`);
  $('outcome').replaceChildren(...verdicts.map(line));
  $('outcome').dataset.digest = digest;
}

// Plays a run that the user has not started with the button, unless they prefer still pictures.
function playUnasked() {
  if (!matchMedia('(prefers-reduced-motion)').matches) player.play();
}

function choose() {
  const known = [...$('scenario').options].some(option => option.value === wanted.name && wanted.text === null && wanted.code === null);
  if (!known && !$('scenario').options.length) return;
  $('scenario').value = known ? wanted.name : '';
}

// Returns the number of the run behind a branch. If the simulator was restarted, the run is repeated first.
async function runOf(branch) {
  const { simulator } = branch;
  if (branch.generation !== simulator.generation) {
    const made = await simulator.ask(question(branch.wanted, branch.deeds));
    Object.assign(branch, { run: made.run, generation: simulator.generation });
  }
  return branch.run;
}

// Asks a question about the run that is shown.
function inquire(request, doing) {
  const branch = branches[here];
  return awaited(runOf(branch).then(run => branch.simulator.ask({ ...request, run })), doing);
}

const why = event => inquire({ ask: 'why', event }, 'Asking why ..').catch(() => []);
// Another seed can reach an error in the user's code.
const judge = number => inquire({ ask: 'judge', question: number }, 'Running many seeds ..').catch(error => (complain(error), null));
async function diagram(panel) {
  const root = panel.attachShadow({ mode: 'open' });
  try {
    const { markup, data } = await inquire({ ask: 'diagram' }, 'Drawing ..');
    root.append(readDrawing(markup));
    markDiagram(root, JSON.parse(data));
  } catch (error) {
    root.textContent = error.message;
  }
}

// Injects a fault at a time. The run continues from there as another branch.
async function act(time, fault, label) {
  const from = branches[here], { simulator } = from;
  try {
    const now = [await runOf(from), Math.round(time), fault];
    const earlier = from.deeds.filter(deed => deed.time === undefined || deed.time <= time);
    const made = await awaited(simulator.ask(question(from.wanted, earlier, now)), 'Running ..');
    if (!branches.includes(from)) return;
    const deeds = [...earlier, { entry: made.deeds.at(-1), label, time: made.done }];
    const words = `${label}, ${(made.done / 1e6).toFixed(3)} s`;
    branches.push({ ...made, wanted: from.wanted, simulator, generation: simulator.generation, label: words, deeds, from: branches.indexOf(from) });
    show(branches.length - 1, made.done);
    player.play();
  } catch (error) {
    if (branches.includes(from)) complain(error);
  }
}

function listBranches() {
  $('branches').hidden = branches.length < 2;
  const chip = ({ label }, place) => {
    const button = document.createElement('button');
    Object.assign(button, { type: 'button', textContent: place ? label : 'Original run', onclick: () => show(place, player.timeline.run(player.at)) });
    button.setAttribute('aria-current', place === here);
    return button;
  };
  $('branches').replaceChildren(...branches.map(chip));
  const { from } = branches[here];
  if (from === undefined) return;
  const compare = document.createElement('details');
  compare.append(Object.assign(document.createElement('summary'), { textContent: 'Compare' }), compared(branches[from], branches[here]));
  $('branches').append(compare);
}

// Creates a table with two stories side by side. Lines that both have in common share a row.
function compared(before, after) {
  const lines = ({ film }) => [...film.scenes, ...film.verdicts.map(([how, text]) => ({ time: Infinity, text: `${how}: ${text}` }))];
  const rows = lines(before).map(line => ({ time: line.time, left: line, right: null }));
  for (const line of lines(after)) {
    const same = rows.find(row => row.left?.text === line.text && !row.right);
    if (same) same.right = line; else rows.push({ time: line.time, left: null, right: line });
  }
  const table = document.createElement('table');
  const head = table.createTHead().insertRow();
  for (const { label, from } of [before, after]) head.append(Object.assign(document.createElement('th'), { textContent: from === undefined ? 'Original run' : label }));
  for (const { left, right } of rows.sort((a, b) => a.time - b.time)) {
    const row = table.insertRow();
    row.className = left && right ? 'same' : 'other';
    for (const line of [left, right]) row.insertCell().textContent = line ? `${Number.isFinite(line.time) ? `${(line.time / 1e6).toFixed(3)}  ` : ''}${line.text}` : '';
  }
  return table;
}

// Returns the command that shows the same run in the terminal.
function command() {
  const { film: { name, seed, variant }, wanted: { text, code }, deeds } = branches[here];
  // A stranger's code can forge the film, and the user may paste this command into a shell.
  const word = value => String(value).replace(/[^\w.-]/g, '_');
  const options = `${variant ? `--variant ${word(variant)} ` : ''}--seed ${word(seed)}`;
  if (code !== null) return `pessimist view mine.ron --program ${PROGRAM} ${deeds.length ? '' : options}`.trim();
  return text !== null || deeds.length > 0 ? 'pessimist view mine.ron' : `pessimist view ${name} ${options}`;
}

function want(change) {
  wanted = { ...wanted, deeds: [], ...change };
  return run();
}

// Runs the texts in the editor for a protocol. A change of the code keeps the seed and the variant, so that the same case is tried again.
async function runEdited() {
  clearTimeout(typing);
  const [code, text] = [panes.code.text, panes.text.text];
  const variant = text.includes(`"${wanted.variant}"`) ? wanted.variant : null;
  if (await want({ code, text, variant, seed: text === wanted.text ? wanted.seed : null })) playUnasked();
}

function save(name, text) {
  const anchor = Object.assign(document.createElement('a'), { href: URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' })), download: name });
  anchor.click();
  URL.revokeObjectURL(anchor.href);
}

$('scenario').onchange = () => { load({ ...FIRST, name: $('scenario').value }); run(); };
$('variant').onchange = () => want({ variant: $('variant').value || null });
$('seed').onchange = () => want({ seed: Math.abs(Math.trunc(+$('seed').value)) || 0 });
$('another').onclick = () => want({ seed: (wanted.seed ?? +$('seed').value) + 1 }).then(done => done && player.play());
$('cancel').onclick = () => [newest, branches[0]?.simulator].forEach(simulator => simulator?.stop('Stopped.'));
$('share').onclick = async () => {
  const address = new URL(await link(isShown() ? player.timeline.run(player.at) : undefined), location.href).href;
  await navigator.clipboard?.writeText(address).catch(() => {});
  history.replaceState(null, '', address);
  $('status').textContent = 'The link is in the address and the clipboard.';
  setTimeout(() => { $('status').textContent = ''; }, 4000);
};
$('edit').onclick = () => {
  $('editor').hidden = !$('editor').hidden;
  $('edit').setAttribute('aria-expanded', !$('editor').hidden);
  if (!$('editor').hidden) { panes.text.text = branches[here]?.deeds.length ? branches[here].written : branches[here]?.text ?? ''; $('text').focus(); }
  player?.fit();
};
$('write').onclick = async () => {
  try {
    const example = async () => ({ ...FIRST, name: 'mine.ron', code: await downloadText('example.mjs'), text: await downloadText('example.ron'), isAllowed: true });
    load(draft ?? await example());
    const running = run();
    $('code').setSelectionRange(0, 0);
    $('code').focus();
    if (await running) playUnasked();
  } catch (error) {
    complain(error);
  }
};
$('editor').oninput = () => {
  clearTimeout(typing);
  if (wanted.code !== null) typing = setTimeout(runEdited, TYPING_PAUSE);
};
$('editor').onsubmit = event => {
  event.preventDefault();
  if (wanted.code !== null) runEdited();
  else want({ text: panes.text.text, name: wanted.text === null ? `${wanted.name}, edited` : wanted.name, seed: null, variant: null });
};
$('editor').onkeydown = event => { if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) $('editor').requestSubmit(); };
$('undo').onclick = () => want({ text: null, name: wanted.name.replace(', edited', ''), seed: null, variant: null });
$('save').onclick = () => save('mine.ron', panes.text.text);
$('save-scenario').onclick = () => save('mine.ron', isShown() && branches[here].deeds.length ? branches[here].written : panes.text.text);
$('save-code').onclick = () => save(PROGRAM, panes.code.text);
window.onhashchange = follow;

(async () => {
  await follow();
  document.documentElement.dataset.ready = Math.round(performance.now());
  const chapters = new Map();
  for (const { name, title } of await builtIn.ask({ ask: 'scenarios' })) {
    const chapter = name.split('/')[0];
    if (!chapters.has(chapter)) chapters.set(chapter, Object.assign(document.createElement('optgroup'), { label: chapter }));
    chapters.get(chapter).append(new Option(title, name));
  }
  $('scenario').replaceChildren(Object.assign(new Option('your own', ''), { hidden: true }), ...chapters.values());
  choose();
})();
