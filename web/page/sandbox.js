// Runs a visitor's code, together with a simulator, in a worker from which it can reach nothing.
//
// The browser enforces that. The worker belongs to a sandboxed frame, so it has an origin of its own, without our storage or our page, and it
// inherits the frame's Content-Security-Policy, which allows no address at all. So this file passes in everything that they need:
// `sandbox-frame.js` runs in the frame; `wasm.js`, `sandbox-modules.js` and `sandbox-worker.js` run in the worker.
//
// The code can take over its worker. So the replies are only text, and the page must never use a part of them as markup or as an address.
/* global simulatorFile, downloadText */
/* exported Sandbox, PROGRAM */
'use strict';

/** The name of the visitor's file, in messages and when it is saved. */
const PROGRAM = 'mine.mjs';

const SANDBOX_POLICY = "default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval'; worker-src blob:; base-uri 'none'; form-action 'none'";

/** Maximum time for one step of the code, and for a sign of life from the frame: our choice. Ticks are counted, so sleep does not count. */
const [STEP_SECONDS, SILENT_SECONDS, TICKS_PER_SECOND] = [2, 5, 4];

/** The frame. It compiles the simulator once, and starts a worker for each version of the code. */
class Sandbox {
  /** @type {Promise<HTMLIFrameElement> | null} */
  #frame = null;

  /** Starts a worker for this code. @param {string} code @param {(message: Message) => void} receive @returns {Background} */
  start(code, receive) {
    const { port1, port2 } = new MessageChannel();
    const frame = this.#frame ??= this.#createFrame();
    const discard = () => {
      if (this.#frame === frame) this.#frame = null;
      frame.then(element => element.remove(), () => {});
    };
    const worker = new SandboxedWorker(port1, code, receive, discard);
    frame.then(element => {
      element.contentWindow?.postMessage({ name: PROGRAM, code }, '*', [port2]);
      worker.watch();
    }, error => {
      discard();
      receive({ stopped: `The sandbox for your code cannot start: ${error.message}` });
    });
    return worker;
  }

  async #createFrame() {
    const files = ['sandbox-frame.js', 'pessimist.mjs', 'wasm.js', 'sandbox-modules.js', 'sandbox-worker.js'].map(downloadText);
    const [bytes, script, library, ...worker] = await Promise.all([simulatorFile.bytes(), ...files]);
    const frame = Object.assign(document.createElement('iframe'), { hidden: true, title: 'the sandbox of your code' });
    frame.setAttribute('sandbox', 'allow-scripts');
    frame.srcdoc = `<!DOCTYPE html><meta http-equiv="Content-Security-Policy" content="${SANDBOX_POLICY}"><script>${script}</script>`;
    await new Promise(resolve => document.body.append(Object.assign(frame, { onload: resolve })));
    // A compiled module cannot be passed to another origin.
    frame.contentWindow?.postMessage({ bytes, library, source: worker.join('\n') }, '*');
    return frame;
  }
}

/** The page's end of one worker in the frame. */
class SandboxedWorker {
  #port;
  #code;
  #receive;
  #discardFrame;
  #timer = 0;
  #isEnded = false;
  /** The number of requests without a reply. */
  #open = 0;
  /** The ticks since the frame has last answered, and since the code has last begun or ended a step. */
  #silent = 0;
  #stuck = 0;
  #progress = -1;

  /** @param {MessagePort} port @param {string} code @param {(message: Message) => void} receive @param {() => void} discardFrame */
  constructor(port, code, receive, discardFrame) {
    this.#port = port;
    this.#code = code;
    this.#receive = receive;
    this.#discardFrame = discardFrame;
    port.onmessage = ({ data }) => (typeof data === 'string' ? this.#onReply(data) : this.#onProgress(data));
  }

  /** @param {object} request */
  postMessage(request) {
    this.#open += 1;
    this.#port.postMessage(request);
  }

  terminate() {
    this.#isEnded = true;
    clearInterval(this.#timer);
    this.#port.onmessage = null;
    this.#port.postMessage('end');
  }

  /** Asks the frame for the worker's progress, whenever a request is open. */
  watch() {
    if (this.#isEnded) return;
    this.#timer = setInterval(() => {
      if (this.#open === 0) return;
      this.#port.postMessage('progress');
      if (++this.#silent <= SILENT_SECONDS * TICKS_PER_SECOND) return;
      this.#discardFrame();
      this.#receive({
        stopped: `${PROGRAM} was stopped, because its sandbox does not answer. Does a loop fill the memory? Ctrl+Enter tries again.\n`
          + "If no code runs at all, this server's Content-Security-Policy must allow 'unsafe-inline', 'unsafe-eval' and blob: for scripts.",
      });
    }, 1000 / TICKS_PER_SECOND);
  }

  /** @param {{ progress: number, handler: string | null }} report */
  #onProgress({ progress, handler }) {
    this.#stuck = handler !== null && progress === this.#progress ? this.#stuck + 1 : 0;
    [this.#silent, this.#progress] = [0, progress];
    if (handler === null || this.#stuck < STEP_SECONDS * TICKS_PER_SECOND) return;
    const line = handler ? this.#code.split('\n').findIndex(text => text.trim().split(/\s*\(/)[0] === handler) + 1 : 0;
    const what = handler ? `${handler}() has not returned` : 'it has not finished loading';
    const place = line ? `\n  ${PROGRAM}:${line}  ${handler}` : '';
    this.#receive({ stopped: `${PROGRAM} was stopped: ${what} after ${STEP_SECONDS} s. Does a loop never end?${place}` });
  }

  /** @param {string} text */
  #onReply(text) {
    this.#open -= 1;
    try {
      const { number, answer, broken } = JSON.parse(text);
      // The simulator cannot unwind, so the failure of a step arrives as its panic.
      const failure = broken?.indexOf(`${PROGRAM} failed`) ?? -1;
      this.#receive(failure < 0 ? { number, answer, broken } : { stopped: broken.slice(failure) });
    } catch {
      this.#receive({ stopped: `${PROGRAM} has damaged the simulator. Does it change built-in objects, such as JSON?` });
    }
  }
}
