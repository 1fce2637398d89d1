// Does an assignment in the page like a student. `assignments.rs` is the other side.
/* exported doAssignment, takeCases, inPage, openAssignment, pressTests, downloadArchive */
/* global frame, inside, all, button, visible, until, expectTrue, expectEqual, expectAccessible, openPage, reloadPage, select, pane, type, markedLine,
   lineWith, restore, savedFile, reachOut, LAPTOP, PHONE */
'use strict';

/** Maximum seconds for all tests of an assignment, on a busy machine. */
const TESTS_SECONDS = 240;

/** @type {(code: string) => any} */
const inPage = code => frame.contentWindow.eval(code);

/** @param {string} name */
const openAssignment = name => openPage(`#${name}`, LAPTOP, 'assignment.html');

/** Presses the button for the tests, and returns their summary. */
async function pressTests() {
  inside('#test').click();
  return until('the end of the tests', () => /passed|cannot/.exec(inside('#summary').textContent)?.input, TESTS_SECONDS);
}

/** Presses Download, and returns the archive. */
const downloadArchive = async () => new Uint8Array(await (await savedFile('Download')).arrayBuffer());

/** @param {BlobPart} bytes */
function openArchive(bytes) {
  const chosen = new DataTransfer();
  chosen.items.add(new File([bytes], 'mine.zip'));
  inside('#zip').files = chosen.files;
  inside('#zip').dispatchEvent(new Event('change'));
}

/** Checks that the skeleton fails with a diagram, and that its run plays and marks its lines. */
async function watchFailure() {
  expectTrue('the guide', /What you hand in/.test(visible('#handout-text').textContent));
  expectTrue('the hand-out', /exactly once/.test(visible('#handout-text').textContent));
  await until('the editor', () => visible('.cm-content'));
  await expectAccessible('the hand-out');
  expectEqual('the tests of the skeleton', await pressTests(), '0 of 5 tests passed.');
  expectTrue('a diagram', /The steps around e\d+.*\n +true s +a +s +b\n/.test(visible('#results [open] pre').textContent));
  await expectAccessible('the tests');
  visible('#results [open] button').click();
  await until('the picture', () => visible('.node'));
  await until('the line of a step', () => markedLine('stepped') && inside('#step').textContent.startsWith(`main.py:${markedLine('stepped')},`));
  await expectAccessible('the run');
}

/** Checks that many seeds give no good verdict if they have tested nothing. The skeleton answers no call. */
async function tryEmptyRuns() {
  const path = 'scenarios/calm.ron', calm = inPage('work').files[path];
  for (const [expect, lack] of [['expect: [Holds(Linearizable)],', 'had nothing to judge'], ['', 'nothing was checked']]) {
    inPage('work').write({ [path]: calm.replace(/expect: \[[^]*?\],\n/, expect) });
    button('Try 200 seeds').click();
    await until(`the message "${lack}"`, () => inside('#seeds').textContent.includes(lack), 60);
    expectTrue(`no good verdict, found ${inside('#seeds').textContent}`, inside('#seeds').textContent.startsWith('Not judged'));
  }
  inPage('work').write({ [path]: calm });
}

/** Checks that a shrunk story plays, with the whole state of a node, and without faults to inject. @param {string} solution */
async function watchStory(solution) {
  await type('#code', solution.replace('if number > latest:', 'if number >= latest:'));
  expectEqual('the tests of a server that executes a repeated request again', await pressTests(), '1 of 5 tests passed.');
  button('Watch the story').click();
  await until('the story', () => visible('#scheduled') && /✕ Linearizable/.test(inside('#outcome').textContent));
  inPage('watcher.stage.shown.player').goTo(4000);
  inside('.node').dispatchEvent(new Event('click'));
  await until('the state of the server', () => /lists: .*x.*9/.test(inside('.known').textContent));
  expectTrue('no faults for a run that is prescribed', !button('Crash'));
}

/** Checks that a failed proof shows its state and a hint, and that the hand-out leads to the language. */
async function askForProof() {
  await openAssignment('invariant');
  expectTrue('the help', /VALUES OF A NODE OR A MESSAGE/.test(await (await fetch(inside('#handout a[href*=conditions]').href)).text()));
  await pressTests();
  all('#results button').findLast(found => found.textContent === 'pessimist prove --hint').click();
  await until('the hint', () => /NOT INDUCTIVE[^]*HINT/.test(inside('#results').textContent), TESTS_SECONDS);
}

/** Checks that each error is told with its line, and that the next version of the code starts clean. @param {string} solution */
async function makeErrors(solution) {
  const right = 'self.sync()';
  /** @type {[string, RegExp, boolean?][]} The replacement of a line, the message, and whether it names no line. */
  const errors = [
    ['self.sync(', /SyntaxError/],
    ['self.synk()', /AttributeError/],
    ['import random; random.random()', /random.random\(\) differs each time/],
    // This needs Pyodide's interrupt buffer to work without shared memory.
    ['[it for it in iter(int, 1) if it]', /this step does not end/],
    ['sum(iter(int, 1))', /was stopped: a handler has not returned/, true],
    ['import os; os._exit(1)', /has ended its interpreter/, true],
  ];
  for (const [wrong, message, hasNoLine] of errors) {
    await type('#code', solution.replace(right, wrong));
    inside('#test').click();
    await until(`the message ${message}`, () => message.test(inside('#results').textContent), 60);
    if (!hasNoLine) await until(`the marked line for ${wrong}`, () => markedLine('marked') === lineWith(solution, right));
  }
  await type('#code', solution.replace(right, `self.write(order=hash("ann")); ${right}`));
  inside('#test').click();
  await until('the difference between the two interpreters', () => /not deterministic|different/.test(inside('#results').textContent), 60);

  await type('#code', solution);
  inside('#test').click();
  (await until('the button to stop', () => /Test [3-5]/.test(inside('#summary').textContent) && visible('#cancel'), 60)).click();
  await until('the end of the tests', () => /^Stopped.* did not run/.test(inside('#summary').textContent));
}

/** Tries from Python what `write.js` tries from JavaScript. The server notes all requests. */
async function tryToEscapeFromPython() {
  const attempts = `(${reachOut})('${new URL('reached/sandbox/', location.href)}').then(stores => { self.found = origin + ' [' + stores + ']'; })`;
  await type('#code', `import js\njs.eval(${JSON.stringify(`self.tried ??= ${attempts}`)})\nraise Exception(getattr(js, "found", "not yet"))`);
  for (let round = 0; round < 20 && !/Exception: \S+ \[/.test(inside('#results').textContent); round++) await pressTests();
  expectTrue('no origin and no stores', /Exception: null \[\]/.test(inside('#results').textContent));
}

/** Checks that a scenario of one's own is a test with a snapshot, in a teacher's own assignment. */
async function addScenario() {
  await openPage('', PHONE, 'assignment.html');
  await expectAccessible('the list');
  inside('#assignments a').click();
  await until("the teacher's assignment", () => visible('.cm-content') && frame.contentWindow.location.hash === '#own');
  expectTrue('a page that fits a phone', frame.contentDocument.documentElement.scrollWidth <= PHONE[0]);
  frame.contentWindow.prompt = () => 'scenarios/mine.ron';
  button('New file').click();
  await type('#code', pane('#code').text.replace(/expect: \[[^]*?\],\n/, 'expect: [AtLeast(Sent, 1)],\n'));
  await pressTests();
  button('Accept the snapshot').click();
  await until('the accepted snapshot', () => all('#file option').some(option => option.value === 'snapshots/mine.txt'));
}

/** Returns the archive with the solution, and the digest of one of its runs. */
async function doAssignment() {
  const { solution } = await (await fetch('wanted.json')).json();
  await openAssignment('delivery');
  const skeleton = pane('#code').text;
  await watchFailure();
  await tryEmptyRuns();
  await watchStory(solution);
  await makeErrors(solution);
  await tryToEscapeFromPython();

  await type('#code', solution);
  expectEqual('the tests of the solution, without a prediction', await pressTests(), '4 of 5 tests passed.');
  await reloadPage();
  expectEqual('the code after a reload', pane('#code').text, solution);
  const archive = await downloadArchive();
  button('Run').click();
  select('#scenario', 'scenarios/lossy.ron');
  const digest = await until('the run', () => inside('#outcome').dataset.digest, 60);
  button('Try 200 seeds').click();
  await until('the seeds', () => /✓ 200 seeds: 200 as expected/.test(inside('#seeds').textContent), TESTS_SECONDS);

  button('Reset this file').click();
  expectEqual('the code after a reset', pane('#code').text, skeleton);
  expectTrue('a note that the run is of other files', visible('#older'));
  restore('#restore', /^Before resetting/);
  expectEqual('the code from before the reset', pane('#code').text, solution);
  localStorage.clear();
  await openPage('', LAPTOP, 'assignment.html');
  openArchive('no archive');
  await until('the refusal', () => /mine.zip is no zip archive/.test(visible('#wrong')?.textContent));
  openArchive(archive);
  await until('the code of the archive', () => visible('.cm-content') && pane('#code').text === solution && frame.contentWindow.location.hash === '#delivery');
  await addScenario();
  await askForProof();
  return { archive: [...archive], digest };
}

/** Runs the tests for each assignment and its files in the input. Returns their results. */
async function takeCases() {
  const reports = [];
  await openAssignment('');
  for (const [name, files] of await (await fetch('wanted.json')).json()) {
    frame.contentWindow.location.hash = name;
    await until(`the assignment ${name}`, () => inPage('work?.name') === name);
    inPage('work').replace(files, 'the next case');
    reports.push({ results: await inPage('runTests()'), summary: inside('#tests').innerText });
  }
  return reports;
}
