// Creates instances of a student's Python code, in the sandboxed worker. `sandbox_python.py` is the other side.
//
// As in the terminal, two interpreters with different orders of sets take part: one carries out the steps, and one repeats them.
// A third one runs the tests that are scripts.
//
// They are reset between two versions of the code, because starting one takes a second or more, and Pyodide's snapshots are private.
// Two uses of Pyodide are undocumented. It loads its files through a `fetch` of ours, because the sandbox has no network. And its interrupt buffer is
// an object that reads the clock, because shared memory needs headers that a static site cannot set. `tests/page/assignment.js` tests both.
/* exported startPython */
'use strict';

/** @typedef {{ script: ArrayBuffer, wasm: ArrayBuffer, stdlib: ArrayBuffer }} PythonFiles */

/** The milliseconds after which a step is interrupted, so that the error has its line. The terminal has the same limit. */
const INTERRUPT_AFTER = 3000;

/** The number of SIGINT, and the number of Python's looks at the signal for each of our looks at the clock. */
const [INTERRUPT, POLLS] = [2, 64];

/** Returns the function that starts an interpreter. The sandbox has no network, so Pyodide gets a `fetch` of its own. @param {PythonFiles} files */
function pyodideFrom({ script, wasm, stdlib }) {
  const fetch = async (/** @type {URL} */ { pathname }) =>
    (pathname.endsWith('.wasm') ? new Response(wasm, { headers: { 'Content-Type': 'application/wasm' } }) : new Response(stdlib));
  const { loadPyodide, createPyodideModule } = new Function('fetch', `${new TextDecoder().decode(script)}; return pyodideLibrary;`)(fetch);
  return (/** @type {string} */ PYTHONHASHSEED) => loadPyodide({
    createPyodideModule,
    indexURL: 'file:///',
    lockFileContents: { info: { abi_version: '2026_0' }, packages: {} },
    env: { PYTHONHASHSEED, PYTHONUTF8: '1', PYTHONDONTWRITEBYTECODE: '1', PESSIMIST_STARTED: '1' },
    stdout() {},
    stderr() {},
  });
}

/**
 * Starts the interpreters. `load` loads a folder into one of them, in place of the last folder. `scriptHost` starts the third one if necessary.
 * @param {PythonFiles} files
 * @returns {Promise<{ version: string, load(folder: Record<string, string>, repeatsSteps: boolean): Instance, scriptHost(): Promise<ScriptHost> }>}
 */
async function startPython(files) {
  let [deadline, polls] = [Infinity, 0];
  // Pyodide expects shared memory here, for which a static site cannot set the headers. It only reads and writes the first item.
  const signal = {
    get 0() {
      if (++polls % POLLS || performance.now() < deadline) return 0;
      deadline = Infinity;
      return INTERRUPT;
    },
    set 0(_) {},
  };
  /** @type {<T>(work: () => T, milliseconds?: number) => T} */
  const limited = (work, milliseconds = INTERRUPT_AFTER) => {
    deadline = performance.now() + milliseconds;
    return work();
  };
  const start = pyodideFrom(files);
  const interpreters = await Promise.all(['0', '1'].map(start));
  const loaders = interpreters.map(python => {
    // The time for the modules that the library needs does not count for the student's code.
    python.runPython('import ast, collections, contextlib, dataclasses, enum, json, pickle, random, re, typing');
    const load = python.runPython('import functools, pyodide.ffi, sandbox_python\nfunctools.partial(sandbox_python.load, convert=pyodide.ffi.to_js)');
    python.setInterruptBuffer(signal);
    return load;
  });
  /** @returns {Promise<ScriptHost>} */
  const startHost = async () => {
    const python = await start('0');
    const take = python.runPython('import pessimist_test\npessimist_test._take');
    python.setInterruptBuffer(signal);
    return (job, exchange) => limited(() => take(job, (/** @type {string} */ line) => {
      const reply = exchange(line);
      // The time of the simulator does not count for the script.
      return limited(() => reply);
    }));
  };
  /** @type {Promise<ScriptHost> | undefined} */
  let host;
  return {
    version: interpreters[0].runPython('import sys\nsys.version.split()[0]'),
    load(folder, repeatsSteps) {
      const answer = limited(() => loaders[Number(repeatsSteps)](JSON.stringify(folder)), 3 * INTERRUPT_AFTER);
      return (question, isFrame) => limited(() => answer(question, isFrame));
    },
    scriptHost: () => host ??= startHost(),
  };
}
