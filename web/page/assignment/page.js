// The page for assignments: opens the one that the address names, and connects the files, the tests and the runs.
/* global $, field, create, FIXED_FILES, HANDOUT_FILES, TESTED_WITH, FileEditor, Tests, Watcher, Work, filesInFolder, filesInZip, followOtherTabs,
   forgetSeeds, formatsLibrary, listAssignments, messageOf, notify, sandboxFor, saveFile, studentFolder, withHelpLinks, zipOf */
/* exported complain */
'use strict';

const LIST_TITLE = document.title;

/** @type {Work | null} */
let work = null;

const currentFiles = () => work?.files ?? {};
const editor = new FileEditor({ changed: onChange, complain });
const watcher = new Watcher(editor, currentFiles, name => tests.repeat(name));
const tests = new Tests(editor, {
  files: currentFiles,
  given: () => work?.given ?? {},
  write(files) {
    work?.write(files);
    editor.show();
    onChange();
  },
  record: text => work?.record.write({ [TESTED_WITH]: text }),
  watch(failure) {
    showTab('watch');
    watcher.watch(failure);
  },
});

/** Shows an error, or none, and marks its line. @param {string} message */
function complain(message = '') {
  $('wrong').replaceChildren(...editor.linked(String(message)));
  $('wrong').hidden = !message;
  editor.markError(String(message));
}

function onChange() {
  tests.noteChange();
  watcher.list();
  watcher.noteState();
}

/** @param {string} id */
function showTab(id) {
  for (const tab of $('tabs').children) {
    const panel = $(tab.getAttribute('aria-controls') ?? '');
    panel.hidden = panel.id !== id;
    tab.ariaExpanded = String(panel.id === id);
  }
  if (id !== 'watch') watcher.stage.shown?.player.pause();
}

function runTests() {
  complain();
  watcher.stop();
  showTab('tests');
  return tests.runAll();
}

/** @param {Assignment[]} assignments */
function showList(assignments) {
  const link = (/** @type {Assignment} */ it) => create('a', { href: `#${it.name}` }, create('b', {}, it.name + (new Work(it).isBegun ? ' (begun)' : '')), it.title);
  $('assignments').replaceChildren(...assignments.map(assignment => create('li', {}, link(assignment))));
  for (const card of $('assignments').querySelectorAll('a')) card.dataset.scene = '';
}

/** Shows an assignment, or their list. @param {Work | null} next */
function showWork(next) {
  work = next;
  watcher.stop();
  tests.clear();
  forgetSeeds();
  document.body.classList.toggle('chooses', !work);
  document.title = work ? `${work.title}: Pessimist` : LIST_TITLE;
  if (!work) return;
  editor.open(work);
  watcher.list('');
  field('seed').value = '';
  const { given } = work;
  $('handout-text').innerHTML = formatsLibrary.markdownToHtml(HANDOUT_FILES.map(path => given[path] ?? '').join('\n'));
  for (const link of $('handout-text').querySelectorAll('a')) link.target = '_blank';
  for (const code of $('handout-text').querySelectorAll('code')) code.replaceChildren(...withHelpLinks(code.textContent));
  showTab('handout');
  $('handout').scrollTop = 0;
  // Python loads while the student reads.
  sandboxFor({ folder: work.given }).prepare();
}

/** Returns the work on an assignment of this site. @param {string} name */
async function workOn(name) {
  if (name === work?.name) return work;
  const assignment = (await listAssignments()).find(it => it.name === name);
  if (!assignment) throw new Error(`This site has no assignment "${name}". Ask your teacher for the link, or choose one of the list.`);
  return Work.open(assignment);
}

/** Shows what the address names. */
async function follow() {
  const { hash } = location;
  const name = [...new URLSearchParams(hash.slice(1)).keys()][0];
  let [next, failure] = [/** @type {Work | null} */ (null), ''];
  try {
    showList(await listAssignments());
    if (name) next = await workOn(name);
  } catch (error) {
    failure = messageOf(error);
  }
  if (hash !== location.hash || (next && next === work)) return;
  showWork(next);
  complain(failure);
}

/** Replaces the draft of an assignment with a folder. @param {Promise<Found[]> | Found[]} found */
async function openFolder(found) {
  try {
    const { name, files: { [TESTED_WITH]: record, ...files }, others } = await studentFolder(await found);
    const next = await workOn(name);
    // The site has its own hand-out, library and list of tests.
    next.replace({ ...files, ...Object.fromEntries([...HANDOUT_FILES, ...FIXED_FILES].map(path => [path, next.given[path] ?? ''])) }, 'opening the folder');
    if (record) next.record.write({ [TESTED_WITH]: record });
    showWork(next);
    location.hash = name;
    complain(others.length ? `The page keeps only code and texts. Download will not contain ${others.slice(0, 5).join(', ')}${others.length > 5 ? ' and more' : ''}.` : '');
    notify(`Opened your folder for ${name}.`);
  } catch (error) {
    complain(messageOf(error));
  }
}

/** Connects a button to the choice of files. @param {string} id @param {(files: File[]) => Promise<Found[]> | Found[]} find */
function connectChoice(id, find) {
  $(`open-${id}`).onclick = () => $(id).click();
  $(id).onchange = () => {
    const files = [...field(id).files ?? []];
    field(id).value = '';
    if (files.length) openFolder(find(files));
  };
}

connectChoice('zip', ([file]) => filesInZip(file));
connectChoice('folder', filesInFolder);
for (const tab of $('tabs').children) tab.addEventListener('click', () => showTab(tab.getAttribute('aria-controls') ?? ''));
$('test').onclick = runTests;
$('download').onclick = () => work && saveFile(`${work.name}.zip`, zipOf(work.name, work.folder));
addEventListener('keydown', event => {
  if (work && event.key === 'Enter' && (event.ctrlKey || event.metaKey)) runTests();
});
followOtherTabs(() => {
  editor.show();
  onChange();
});
addEventListener('hashchange', follow);
follow().then(() => { document.documentElement.dataset.ready = String(Math.round(performance.now())); });
