// Uses the live page like a visitor, on a wide and on a narrow screen, and reports the result to the test in `tests/page.rs`.
'use strict';

const frame = document.getElementById('page');
const inside = selector => frame.contentDocument.querySelector(selector);
const all = selector => [...frame.contentDocument.querySelectorAll(selector)];
const button = text => all('button').find(button => button.textContent === text && !button.closest('[hidden]'));

// Waits until `found` returns a value, for at most 20 seconds.
async function until(what, found) {
  for (const start = performance.now(); performance.now() - start < 20000; await new Promise(resolve => setTimeout(resolve, 20))) {
    const value = found();
    if (value) return value;
  }
  throw new Error(`timeout: ${what} did not appear`);
}

const visible = selector => { const found = inside(selector); return found && found.getClientRects().length ? found : null; };

async function visit(width, height) {
  frame.style.width = `${width}px`;
  frame.style.height = `${height}px`;
  frame.src = `index.html?width=${width}`;
  await until('the first run', () => frame.contentWindow.location.search.endsWith(width) && frame.contentDocument?.documentElement?.dataset.ready);
  const ready = +frame.contentDocument.documentElement.dataset.ready;

  // Play until the page asks for the next leader.
  button('Play').click();
  await until('the crash', () => /CRASHES/.test(visible('.caption')?.textContent ?? ''));
  const asked = await until('the question', () => inside('.asked strong'));
  if (!/Who leads next/.test(inside('.aloud').textContent)) throw new Error('a screen reader is not told the question');
  if (asked.textContent !== 'Who leads next?') throw new Error(`expected the question "Who leads next?", found "${asked.textContent}"`);
  all('.asked button')[0].click();
  await until('the next question', () => /y=7/.test(inside('.asked strong')?.textContent));
  button('always').click();
  await until('the answer', () => /You said n1/.test(inside('.story').textContent) && /n2/.test(inside('.caption').textContent));
  button('Pause')?.click();

  // Step back with the keyboard, first by one event, whose position can round to the same millisecond, then by one moment.
  const place = () => +inside('.track input').value;
  const press = (key, shiftKey) => frame.contentDocument.body.dispatchEvent(new frame.contentWindow.KeyboardEvent('keydown', { key, shiftKey, bubbles: true }));
  const before = place();
  press('ArrowLeft', false);
  if (place() > before) throw new Error('a step back moved forwards');
  press('ArrowLeft', true);
  await until('the moment before', () => place() < before);

  // Nothing is wider than the screen.
  const page = frame.contentDocument.documentElement;
  if (page.scrollWidth > page.clientWidth) throw new Error(`the page is ${page.scrollWidth} pixels wide on a screen of ${width}`);

  // Look at the space-time diagram.
  button('Diagram').click();
  await until('the diagram', () => inside('.diagram')?.shadowRoot?.querySelector('svg .events'));
  button('Watch').click();

  // Do everything by hand that can be done to a server; the crash comes last, and its link opens the same run.
  inside('.node').dispatchEvent(new frame.contentWindow.Event('click'));
  await until('the button to crash a node', () => button('Crash'));
  const hands = all('.hands button').map(hand => hand.textContent).reverse();
  for (const [done, hand] of hands.entries()) {
    (await until(`the button "${hand}"`, () => button(hand))).click();
    await until(`the branch for "${hand}"`, () => all('#branches > button').length === done + 2);
    if (hand === 'Crash') break;
    (await until('the first branch', () => button('Original run'))).click();
    await until('the first run', () => visible('#branches [aria-current=true]')?.textContent === 'Original run');
  }
  await until('the branch', () => visible('#branches [aria-current=true]')?.textContent.startsWith('n1 crashes'));
  await until('the link', () => /crashes/.test(frame.contentWindow.location.hash));
  frame.src = `index.html?link=${width}${frame.contentWindow.location.hash}`;
  await until('the run of the link', () => frame.contentWindow.location.search.startsWith('?link') && /n1 CRASHES/.test(inside('.story')?.textContent));

  // Edit the scenario, first with an error and then correctly.
  button('Edit').click();
  const text = inside('#text');
  const right = text.value;
  text.value = right.replace('Raft(', 'Rafft(');
  inside('#editor').requestSubmit();
  await until('the error message', () => /nearest: Raft/.test(visible('#wrong')?.textContent ?? ''));
  // Cancel a long run.
  text.value = right.replace('until: "3s"', 'until: "9h"');
  inside('#editor').requestSubmit();
  (await until('the button to cancel', () => visible('#cancel'))).click();
  await until('the end of the long run', () => /Stopped/.test(visible('#wrong')?.textContent ?? ''));
  text.value = right.replace('"n5"', '"n5", "n6"').replace(/title: "[^"]*"/, 'title: "</script><b>Six</b>"');
  inside('#editor').requestSubmit();
  await until('the edited run', () => all('.node').length === 7 && inside('#player h1').textContent === '</script><b>Six</b>');
  if (visible('#wrong')) throw new Error('the error message is still visible');
  return ready;
}

// Checks that a lesson of the book plays its run.
async function read() {
  frame.src = 'book/raft/leader-crash.html';
  const film = () => inside('.film')?.contentDocument;
  await until('the film in the lesson', () => film()?.querySelector('.play'));
  film().querySelector('.play').click();
  await until('the question in the lesson', () => film().querySelector('.asked strong')?.textContent === 'Who leads next?');
}

// Checks that a page with a recorded run plays by itself if its address says so.
async function watch() {
  frame.src = 'recorded.html#play';
  await until('the crash in the recorded run', () => /CRASHES/.test(inside('.caption')?.textContent));
}

// Returns the digests of runs that the simulator computes in the page.
async function digests(names) {
  const worker = new Worker('worker.js');
  const found = {};
  for (const [number, name] of names.entries()) {
    found[name] = await new Promise((resolve, reject) => {
      worker.onmessage = ({ data }) => data.answer?.film ? resolve(data.answer.film.digest) : reject(new Error(JSON.stringify(data)));
      worker.postMessage({ number, question: { ask: 'run', name } });
    });
  }
  worker.terminate();
  return found;
}

(async () => {
  const report = { errors: [] };
  try {
    const wanted = await (await fetch('wanted.json')).json();
    report.ready = [await visit(1200, 800), await visit(390, 844)];
    const start = performance.now();
    report.written = { ...await writeProtocols(), took: Math.round(performance.now() - start) };
    await read();
    await watch();
    report.digests = await digests(wanted);
  } catch (error) {
    report.errors.push(`${error.message}\n${inside('#wrong')?.innerText}\n${inside('#player')?.innerText}`);
  }
  await fetch('report', { method: 'POST', body: JSON.stringify(report) });
})();
