// Runs a visitor's code, together with a simulator, in a worker from which it can reach nothing.
//
// The browser enforces that. The worker belongs to a sandboxed frame, so it has an origin of its own, without our storage or our page, and it
// inherits the frame's Content-Security-Policy, which allows no address at all. So this file passes in everything that they need:
// `sandbox-frame.js` runs in the frame; `wasm.js`, `sandbox-worker.js`, and `sandbox-modules.js` or `sandbox-python.js` run in the worker.
//
// The code can take over its worker. So the replies are only text, and the page must never use a part of them as markup or as an address.
/* global PackedFile, downloadText */
/* exported sandboxFor, codeOf, PROGRAM, MAIN_FILE */
'use strict';

/**
 * @typedef {{ name: string, code: string, folder?: Record<string, string> }} Code A file in JavaScript, or a folder in Python with its main file.
 * @typedef {{ port: MessagePort, frame: Promise<HTMLIFrameElement> }} Line The way to a worker.
 */

/** The name of the visitor's file in JavaScript and in Python, in messages and when it is saved. */
const [PROGRAM, MAIN_FILE] = ['mine.mjs', 'main.py'];

const SANDBOX_POLICY = "default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval'; worker-src blob: data:; base-uri 'none'; form-action 'none'";

/** Maximum time for one step of the code, and for a sign of life from the frame: our choice. Ticks are counted, so sleep does not count. */
const [STEP_SECONDS, PYTHON_STEP_SECONDS, SILENT_SECONDS, TICKS_PER_SECOND] = [2, 5, 5, 4];

/** The start of the sandbox, and that of code in Python, may take this many times as long, because a machine can be slow. Our choice. */
const [SANDBOX_START, PYTHON_START] = [12, 3];

/** The frame for one language. It compiles the simulator once, and starts a worker for each version of the code. */
class Sandbox {
  /** @type {Promise<HTMLIFrameElement> | null} */
  #frame = null;
  /** @type {Line | null} An idle worker. Python takes long to start, so its worker goes on with the next version of the code. */
  #spare = null;
  #isForPython;
  #files;

  /** @param {boolean} isForPython */
  constructor(isForPython) {
    this.#isForPython = isForPython;
    const python = isForPython ? ['python/pyodide.js', 'python/pyodide.asm.wasm', 'python/python_stdlib.zip'] : [];
    this.#files = ['programs.wasm', ...python].map(name => new PackedFile(name));
  }

  /** Starts a worker before it is needed. */
  prepare() {
    this.#spare ??= this.#connect();
  }

  /** Gives this code a worker. @param {Code} code @param {(message: Message) => void} receive @returns {Background} */
  start(code, receive) {
    const line = this.#spare ?? this.#connect();
    this.#spare = null;
    const release = (/** @type {boolean} */ isIdle) => {
      if (isIdle && this.#isForPython && !this.#spare && line.frame === this.#frame) this.#spare = line; else line.port.postMessage('end');
    };
    const worker = new SandboxedWorker(line.port, code, { receive, release, discardFrame: () => this.#discard(line.frame) });
    line.frame.then(() => worker.watch(), error => receive({ stopped: `The sandbox for your code cannot start: ${error.message}` }));
    return worker;
  }

  /** @returns {Line} */
  #connect() {
    const { port1, port2 } = new MessageChannel();
    const frame = this.#frame ??= this.#createFrame();
    frame.then(element => element.contentWindow?.postMessage('start', '*', [port2]), () => this.#discard(frame));
    return { port: port1, frame };
  }

  /** @param {Promise<HTMLIFrameElement>} frame */
  #discard(frame) {
    if (this.#frame === frame) [this.#frame, this.#spare] = [null, null];
    frame.then(element => element.remove(), () => {});
  }

  async #createFrame() {
    const names = ['sandbox-frame.js', 'pessimist.mjs', 'wasm.js', this.#isForPython ? 'sandbox-python.js' : 'sandbox-modules.js', 'sandbox-worker.js'];
    const [[bytes, script, wasm, stdlib], [frameScript, library, ...worker]] =
      await Promise.all([Promise.all(this.#files.map(file => file.bytes())), Promise.all(names.map(downloadText))]);
    const frame = Object.assign(document.createElement('iframe'), { hidden: true, title: 'the sandbox of your code' });
    frame.setAttribute('sandbox', 'allow-scripts');
    frame.srcdoc = `<!DOCTYPE html><meta http-equiv="Content-Security-Policy" content="${SANDBOX_POLICY}"><script>${frameScript}</script>`;
    await new Promise(resolve => document.body.append(Object.assign(frame, { onload: resolve })));
    // A compiled module cannot be passed to another origin.
    frame.contentWindow?.postMessage({ bytes, library, python: script && { script, wasm, stdlib }, source: worker.join('\n') }, '*');
    return frame;
  }
}

const sandboxes = { javascript: new Sandbox(false), python: new Sandbox(true) };

/** @param {Pick<Code, 'folder'>} code */
const sandboxFor = ({ folder }) => (folder ? sandboxes.python : sandboxes.javascript);

/** Returns the visitor's code in a wish, if it has any. @param {Pick<Wish, 'code' | 'folder'>} wish @returns {Code | null} */
const codeOf = ({ code, folder }) => (code === null ? null : { name: folder ? MAIN_FILE : PROGRAM, code, folder });

/** The page's end of one worker in the frame, while it has one version of the code. */
class SandboxedWorker {
  #port;
  #code;
  #owner;
  #timer = 0;
  #isEnded = false;
  /** Whether the worker has stopped, or its simulator has crashed. */
  #isDamaged = false;
  /** The number of requests without a reply. */
  #open = 0;
  /** The ticks since the frame has last answered, and since the code has last begun or ended a step. */
  #silent = 0;
  #stuck = 0;
  #progress = -1;

  /**
   * @param {MessagePort} port @param {Code} code
   * @param {{ receive(message: Message): void, release(isIdle: boolean): void, discardFrame(): void }} owner
   */
  constructor(port, code, owner) {
    this.#port = port;
    this.#code = code;
    this.#owner = owner;
    port.onmessage = ({ data }) => this.#isEnded || (typeof data === 'string' ? this.#onReply(data) : this.#onProgress(data));
    port.postMessage({ code });
  }

  /** @param {object} request */
  postMessage(request) {
    this.#open += 1;
    this.#port.postMessage(request);
  }

  terminate() {
    this.#isEnded = true;
    clearInterval(this.#timer);
    this.#owner.release(this.#open === 0 && !this.#isDamaged);
  }

  /** Asks the frame for the worker's progress, whenever a request is open. */
  watch() {
    if (this.#isEnded) return;
    this.#timer = setInterval(() => {
      if (this.#open === 0) return;
      this.#port.postMessage('progress');
      if (++this.#silent <= SILENT_SECONDS * TICKS_PER_SECOND * (this.#progress > 0 ? 1 : SANDBOX_START)) return;
      this.#owner.discardFrame();
      this.#owner.receive({
        stopped: `${this.#code.name} was stopped, because its sandbox does not answer. Does a loop fill the memory? Ctrl+Enter tries again.\n`
          + "If no code runs at all, this server's Content-Security-Policy must allow 'unsafe-inline', 'unsafe-eval', blob: and data: for scripts.",
      });
    }, 1000 / TICKS_PER_SECOND);
  }

  /** @param {{ progress: number, handler: string | null, counted?: [number, number] }} report */
  #onProgress({ progress, handler, counted }) {
    const { name, code, folder } = this.#code;
    const seconds = folder ? PYTHON_STEP_SECONDS * (handler === '' ? PYTHON_START : 1) : STEP_SECONDS;
    if (counted) this.#owner.receive({ counted });
    this.#stuck = handler !== null && progress === this.#progress ? this.#stuck + 1 : 0;
    [this.#silent, this.#progress] = [0, progress];
    if (handler === null || this.#stuck < seconds * TICKS_PER_SECOND) return;
    const line = handler ? code.split('\n').findIndex(text => text.trim().split(/\s*\(/)[0] === handler) + 1 : 0;
    const what = handler ? `${handler}${folder ? '' : '()'} has not returned` : 'it has not finished loading';
    const place = line ? `\n  ${name}:${line}  ${handler}` : '';
    this.#owner.receive({ stopped: `${name} was stopped: ${what} after ${seconds} s. Does a loop never end?${place}` });
  }

  /** @param {string} text */
  #onReply(text) {
    this.#open -= 1;
    try {
      const { number, answer, broken, stopped } = JSON.parse(text);
      this.#isDamaged ||= broken !== undefined || stopped !== undefined;
      this.#owner.receive({ number, answer, broken, stopped });
    } catch {
      this.#isDamaged = true;
      this.#owner.receive({ stopped: `${this.#code.name} has damaged the simulator. Does it change built-in objects, such as JSON?` });
    }
  }
}
