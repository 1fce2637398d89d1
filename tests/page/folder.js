// Checks that the page for assignments keeps a student's text, and acts on the current files. `assignments.rs` is the other side.
/* exported checkFolder */
/* global frame, inside, all, button, visible, until, expectTrue, expectEqual, reloadPage, select, pane, type, markedLine, lineWith, inPage,
   openAssignment, pressTests, downloadArchive, withFullStorage, restore */
'use strict';

/** Only Python 3.14 and later can read this. */
const NEW_SYNTAX = '\ntry:\n    pass\nexcept KeyError, ValueError:\n    pass\n';

/** Leaves only one of the given tests, to save time. @param {RegExp} test */
function keepOneTest(test) {
  const lines = inPage('work').files['tests.txt'].split('\n');
  inPage('work').write({ 'tests.txt': lines.filter((/** @type {string} */ line) => test.test(line) || !/^ +\d+ +scenarios/.test(line)).join('\n') });
}

/** The error of an endless loop has its line even inside `try`, and leaves the student in another file. @param {string} solution */
async function typeDuringEndlessLoop(solution) {
  const loop = ['try:', '    while True: self.sent += 0', 'except:', '    pass', ''].join('\n        ');
  await type('#code', solution.replace('self.done(op)', `${loop}self.done(op)`));
  button('Run').click();
  button('Run it').click();
  select('#file', 'MEMO.md');
  await until('the error', () => /this step does not end/.test(visible('#wrong')?.textContent), 60);
  expectEqual('the open file', pane('#code').name, 'MEMO.md');

  all('#wrong button').at(-1).click();
  await until('the line of the loop', () => markedLine('marked') === lineWith(pane('#code').text, 'while True'));
}

/** @param {string} solution */
async function watchKeyError(solution) {
  await type('#code', solution.replace('self.send(sender, "Heard", count=count)', '{}[sender]'));
  await pressTests();
  button('Watch the whole run').click();
  await until('the run', () => visible('.node'), 60);
  inPage('watcher.stage.shown.player').goTo(6e6);
  const shown = inside('#player').textContent;
  expectTrue('the error at the end', /ends with an error[^]*KeyError/.test(inside('.ending').textContent));
  expectTrue(`no verdict about the end, found ${shown}`, !/[✓✕] ReliableDelivery|nothing more can happen/i.test(shown));
}

/** @param {string} solution */
async function addCopy(solution) {
  await type('#code', solution);
  frame.contentWindow.prompt = () => 'scenarios/mine.ron';
  button('New file').click();
  await pressTests();
  expectTrue('the note on a copy', /mine.ron contains most of scenarios\/calm.ron/.test(inside('#notes').textContent));

  select('#file', 'main.py');
  await type('#code', solution.replace('"100ms"', '"90ms"'));
  button('Accept the snapshot').click();
  expectTrue('a refusal of the old snapshot', /Nothing was accepted/.test(visible('#wrong')?.textContent));
}

async function weakenGivenScenario() {
  const path = 'scenarios/calm.ron', calm = inPage('work').files[path];
  inPage('work').write({ [path]: calm.replace(/expect: \[[^]*?\],\n/, 'expect: [AtLeast(Sent, 1)],\n') });
  await pressTests();
  expectTrue('the note on a changed scenario', /calm.ron differs.*Grading uses the original/.test(inside('#notes').textContent));
  inPage('work').write({ [path]: calm });
}

/** A version stays however many follow it, and changes only its own file. @param {string} solution */
async function resetManyTimes(solution) {
  const editAndReset = async (/** @type {string} */ path, /** @type {string} */ text) => {
    select('#file', path);
    await type('#code', text);
    button('Reset this file').click();
  };
  await editAndReset('main.py', solution);
  for (let round = 1; round <= 15; round++) await editAndReset('MEMO.md', `memo ${round}`);
  restore('#restore', /^Before resetting main.py/);
  expectEqual('the solution after 15 further versions', inPage('work').files['main.py'], solution);

  inside('#restore').selectedIndex = 1;
  inside('#restore').dispatchEvent(new Event('change'));
  expectTrue('no change before the button is pressed', !inPage('work').files['MEMO.md'].startsWith('memo'));
  restore('#restore', /^Before resetting MEMO.md.*\(MEMO.md: memo 7\)/);
  expectEqual('the memo of that version', inPage('work').files['MEMO.md'], 'memo 7');
  expectEqual('the code beside it', inPage('work').files['main.py'], solution);
  select('#file', 'main.py');
}

async function resetWithFullStorage() {
  const code = pane('#code').text;
  button('Reset this file').click();
  expectTrue('a warning', visible('#unsaved'));
  await reloadPage();
  expectEqual('the code after a reset that was not stored', pane('#code').text, code);
}

async function repeatScript() {
  const script = 'scenarios/three.py::stable_leader';
  const shownCode = () => inPage('watcher.stage.shown?.branch.wish.code');
  await openAssignment('multi-paxos');
  keepOneTest(/stable_leader/);
  await pressTests();
  button('Watch the story').click();
  await until('the story', shownCode, 60);
  await type('#code', `${pane('#code').text}# edited`);
  button('Run it').click();
  await until('the story of the edited code', () => shownCode()?.endsWith('# edited'), 60);
  expectEqual('the test that has run', inside('#scenario').value, script);
}

/** Returns the archive of a solution that needs the page's Python. */
async function checkFolder() {
  const { solution } = await (await fetch('wanted.json')).json();
  localStorage.clear();
  await openAssignment('gossip');
  keepOneTest(/calm.ron +once/);
  await typeDuringEndlessLoop(solution);
  await watchKeyError(solution);
  await addCopy(solution);
  await weakenGivenScenario();

  await type('#code', solution + NEW_SYNTAX);
  await pressTests();
  await withFullStorage(resetWithFullStorage);
  const archive = await downloadArchive();
  await resetManyTimes(solution);
  await repeatScript();
  return { archive: [...archive], newSyntax: NEW_SYNTAX };
}
