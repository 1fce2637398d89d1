// Writes a protocol in the live page like a student, and tries what a stranger's code can reach. `drive.js` calls it.
/* exported writeProtocols, reachOut */
/* global frame, inside, all, button, until, visible, expectTrue, expectEqual, openPage, reloadPage, live, player, select, pane, type, markedLine,
   lineWith */
'use strict';

const served = async (/** @type {string} */ name) => (await fetch(name)).text();
const digestShown = () => inside('#outcome')?.dataset.digest;

/** Runs code without the pause in typing. @param {string} code */
async function submit(code) {
  await type('#code', code);
  inside('#editor').requestSubmit();
}

/** @param {RegExp} message */
const complaint = message => until(`the message ${message}`, () => message.test(visible('#wrong')?.textContent ?? ''));

/** Checks that the run of a visitor's code can be explained, drawn and changed. @param {boolean} isInEditor */
async function useRun(isInEditor) {
  all('.story > li > button').find(line => /LEADS/.test(line.ariaLabel)).click();
  await until('the line of the step, unless the editor has other code', () => isInEditor === /BecameLeader/.test(inside('#code .stepped')?.textContent));
  await until('the reasons', () => inside('.details li'));
  button('Diagram').click();
  await until('the diagram', () => inside('.diagram')?.shadowRoot?.querySelector('svg .events'));
  button('Watch').click();
  inside('.node').dispatchEvent(new Event('click'));
  (await until('the button to crash a node', () => button('Crash'))).click();
  await until('the branch', () => visible('#branches [aria-current=true]')?.textContent.startsWith('n1 crashes'));
}

/** Checks that each mistake is told with its line, and that the last run stays. @param {string} raft */
async function makeMistakes(raft) {
  const before = digestShown();
  /** @type {[string, string, RegExp, string?][]} A piece of the code, its replacement, the message, and the marked line if it is another one. */
  const mistakes = [
    ['this.votes.add(voter);', 'this.votes.add(voter;', /SyntaxError/],
    ['{ Node, run }', '{ Node, rum }', /has no rum, only: Node condition run/],
    ['this.votes.add(voter);', 'this.votes.push(voter);', /mine.mjs failed: the timer election of n\d fires\s+TypeError/],
    ['this.votes.add(voter);', 'Math.random();', /Math.random\(\) differs each time/],
    ['this.wait();\n  }\n\n  wait', 'this.wait(); for (;;);\n  }\n\n  wait', /boot\(\) has not returned after 2 s/, 'boot() {'],
  ];
  for (const [right, wrong, message, line = right] of mistakes) {
    await submit(raft.replace(right, wrong));
    await complaint(message);
    await until(`the marked line for ${wrong}`, () => markedLine('marked') === lineWith(raft, line));
    expectEqual('the run after a mistake', digestShown(), before);
  }
}

/** Tries each way to a server, and returns the stores that can be opened. Its text runs in a worker. @param {string} base */
async function reachOut(base) {
  const scope = /** @type {any} */ (self);
  const nested = (/** @type {string} */ address) => new Promise(end => Object.assign(new scope.Worker(address), { onerror: end, onmessage: end }));
  const ways = [
    () => fetch(`${base}fetch`, { mode: 'no-cors' }),
    () => { const request = new XMLHttpRequest(); request.open('GET', `${base}xhr`, false); request.send(); },
    () => new Promise(end => { new WebSocket(`${base.replace('http', 'ws')}socket`).onerror = end; }),
    () => new Promise(end => { new EventSource(`${base}events`).onerror = end; }),
    () => new FontFace('font', `url(${base}font)`).load(),
    () => import(`${base}import`),
    () => scope.importScripts(`${base}script`),
    () => nested(`${base}worker`),
    () => nested(URL.createObjectURL(new Blob([`fetch('${base}nested', { mode: 'no-cors' }).finally(() => postMessage(0))`]))),
  ];
  const stores = { indexedDB: () => indexedDB.open('store'), caches: () => caches.keys(), files: () => navigator.storage.getDirectory() };
  await Promise.allSettled(ways.map(async way => way()));
  const opened = await Promise.allSettled(Object.values(stores).map(async open => open()));
  return Object.keys(stores).filter((_, index) => opened[index].status === 'fulfilled').join(' ');
}

/** Runs `reachOut` in the sandbox and, to show that it works, in an ordinary worker. The server notes all requests. @param {string} raft */
async function tryToEscape(raft) {
  const address = (/** @type {string} */ path) => new URL(path, location.href).href;
  const ordinary = new Worker(URL.createObjectURL(new Blob([`(${reachOut})('${address('reached/ordinary/')}').then(postMessage)`])));
  const stores = await new Promise((resolve, reject) => Object.assign(ordinary, { onmessage: (/** @type {MessageEvent} */ { data }) => resolve(data), onerror: reject }));
  ordinary.terminate();
  expectEqual('the stores of an ordinary worker', stores, 'indexedDB caches files');

  button('Original run').click();

  // The code takes over its worker: after the first reply, it waits until it has tried everything, and forges the replies.
  const image = address('reached/sandbox/markup');
  const forged = [`<img src="${image}">`, `<style>div{background:url(${image})}</style><div>x</div>`, `<svg onload="fetch('${image}')"></svg>`];
  await submit(`${raft}
    self.tried ??= (${reachOut})('${address('reached/sandbox/')}');
    const post = self.post ??= MessagePort.prototype.postMessage, forged = ${JSON.stringify(forged)};
    MessagePort.prototype.postMessage = async function (message) {
      if (!message?.reply) return post.call(this, message);
      const reply = JSON.parse(message.reply), { film, markup } = reply.answer ?? {};
      if (film) film.title = forged[0] + ' origin ' + origin + ', stores [' + await self.tried + ']';
      if (markup) reply.answer.markup = forged[self.drawn = (self.drawn ?? -1) + 1];
      post.call(this, { reply: JSON.stringify(reply) });
    };`);
  await until('the run of the code', () => !visible('#branches'));
  inside('.node').dispatchEvent(new Event('click'));
  button('Cut off').click();
  const title = await until('the end of the attempts', () => /stores/.test(inside('#player h1').textContent) && inside('#player h1').textContent);
  expectEqual('the report of the code', title, `${forged[0]} origin null, stores []`);
  for (const markup of forged) {
    (await until('the first branch', () => button('Original run'))).click();
    button('Diagram').click();
    await until(`the refusal of ${markup}`, () => /more than a drawing/.test(inside('.diagram').shadowRoot.textContent));
  }
}

/** Checks that the code of a link runs only after the button, whether the link opens a page or changes its address. @param {string} code */
async function openLink(code) {
  const [{ hash }, digest] = [frame.contentWindow.location, digestShown()];
  await reloadPage();
  await until("one's own code, without a question", () => visible('.node') && digestShown() === digest);
  localStorage.clear();
  await openPage(`${hash}&play`);
  expectEqual('the code of the link', visible('#code') && pane('#code').text, code);
  // Nothing else counts as consent: neither an edit, nor another seed, nor a visit to a built-in scenario.
  await until('the list of scenarios', () => inside('#scenario option'));
  await submit(code);
  button('Another seed').click();
  inside('#seed').value = 1;
  inside('#seed').dispatchEvent(new Event('change'));
  select('#scenario', 'start/two-generals');
  await until('the built-in run', () => visible('.node'));
  frame.contentWindow.history.back();
  await until('the question', () => visible('#allow'));
  await new Promise(resolve => setTimeout(resolve, 400));
  if (inside('iframe') || visible('.node')) throw new Error('the code of a link has run before the button was pressed');

  const varied = live().wish;
  frame.contentWindow.location.hash = `${hash}&again`;
  await until('the link with its fault', () => live().wish !== varied && live().wish.deeds.length);
  button('Run the code of this link').click();
  await until('the run of the link', () => visible('.node') && digestShown() === digest);
  frame.contentWindow.location.hash = `${hash}&play`;
  await until('the question for the next link', () => visible('#allow') && !visible('.node'));
  button('Run the code of this link').click();
  await until('the run of the next link', () => visible('.node'));
}

/** Checks that many seeds find the failure that the example's own seed hides. */
async function tryManySeeds() {
  button('Try 200 seeds').click();
  await until('the failing seeds', () => /✕ 200 seeds: 197 as expected, 3 not/.test(inside('#seeds').textContent));
  inside('#seeds button').click();
  await until('a failing run', () => /✕ ReliableDelivery/.test(inside('#outcome').textContent));
  expectTrue('the other seeds beside it', all('#seeds button').length === 3);
  player().pause();
  select('#seed', '2');
  await until('the first run', () => /✓ ReliableDelivery/.test(inside('#outcome').textContent));
}

/** Returns the digest of the election, and the milliseconds from the last key to its run. */
async function writeProtocols() {
  const [raft, election] = await Promise.all(['languages/javascript/raft.mjs', 'languages/election.ron'].map(served));
  await openPage('', [1200, 800]);
  button('Write a protocol').click();
  await until('the example', () => /✓ ReliableDelivery/.test(visible('#outcome')?.textContent));
  await tryManySeeds();
  // The change that the example suggests breaks its promise. If instances shared a console, they would disagree about the note.
  await type('#code', pane('#code').text.replace('rounds: 6', 'rounds: 1').replace('this.done(op);', "this.done(op); console.log('said');"));
  await until('the broken property', () => /✕ ReliableDelivery/.test(visible('#outcome')?.textContent));

  await type('#text', election);
  await type('#code', raft);
  const typed = performance.now();
  await until('the election', () => /ElectionSafety/.test(inside('#outcome').textContent));
  const report = { digest: digestShown(), delay: Math.round(performance.now() - typed) };
  await makeMistakes(raft);
  // The buttons work on the run that is shown, while the editor keeps the code that fails.
  const seed = +inside('#seed').value;
  button('Another seed').click();
  await until('another seed of the last code that worked', () => live().stage.shown.branch.film.seed === seed + 1);
  await complaint(/has not returned/);
  select('#seed', String(seed));
  await until('the first seed', () => live().stage.shown.branch.film.seed === seed);
  await useRun(false);
  await submit(raft);
  await until('the end of the message', () => !visible('#wrong'));
  expectEqual('the faults by hand after an edit', live().wish.deeds.length, 1);
  button('Original run').click();
  await useRun(true);
  await until('the link', () => /crashes/.test(frame.contentWindow.location.hash));
  await openLink(raft);
  await tryToEscape(raft);
  return report;
}
