// Checks what a visitor gets before the simulator has loaded. Below `stalled/`, the test's server never sends more than half of it.
/* exported checkStart */
/* global frame, inside, all, button, visible, player, film, until, expectTrue, expectEqual, expectSeen, openPage, select, chooseNode, hurry, PHONE */
'use strict';

/** Checks that the title, a sentence and a picture need no script. */
async function checkFirstSecond() {
  const still = Object.assign(document.createElement('iframe'), { src: 'index.html', width: PHONE[0], height: PHONE[1] });
  still.setAttribute('sandbox', 'allow-same-origin');
  await new Promise(resolve => document.body.append(Object.assign(still, { onload: resolve })));
  for (const part of ['h1', 'p', 'svg', 'progress']) {
    const box = still.contentDocument?.querySelector(`#start ${part}`)?.getBoundingClientRect();
    expectTrue(`the ${part} of the start page on the first screen`, box && box.height > 0 && box.bottom < PHONE[1]);
  }
  still.remove();
}

/** Checks that each link of the start page and each word leads to a page of the book, and to a heading there. */
async function checkLinks() {
  const links = all('#start a[href^="book/"]');
  expectTrue('a link to each part of the book', links.length > 15);
  await Promise.all(links.map(async link => expectTrue(`a page at ${link.href}`, (await fetch(link.href)).ok)));
  const words = new DOMParser().parseFromString(await (await fetch('book/words.html')).text(), 'text/html');
  const anchors = (/** @type {string[]} */ names) => names.join(' ');
  // The last section is a table of synonyms, and defines no word.
  const defined = [...words.querySelectorAll('main h2:not(#other-names)')].map(heading => heading.id);
  expectEqual('the words', anchors(all('#words dl div').map(line => line.dataset.anchor)), anchors(defined));
}

async function checkStart() {
  await checkFirstSecond();
  await openPage('', PHONE, 'stalled/index.html');
  await checkLinks();
  expectTrue('a start page that fits a phone', frame.contentDocument.documentElement.scrollWidth <= PHONE[0]);
  inside('#scenes li:nth-child(4) a').click();
  await until('a scene without the simulator', () => visible('.node'));
  hurry();
  button('Play').click();
  await until('its question', () => visible('.asked.question'));
  await until('the progress of the simulator', () => visible('#loading')?.value > 0.4);

  // A word leads to its line, and the run stays where it is.
  const [at, word] = [player().at, all('.caption a.word').find(link => link.textContent === 'term')];
  word.click();
  expectEqual('the marked word', inside('#words .marked dt').textContent, 'term');
  expectSeen(inside('#words .marked dd'));
  inside('#words button').click();
  expectEqual('the position after the word list', player().at, at);
  expectSeen(inside('.asked strong'));

  // A crash needs the simulator. The page says how far it is, and stays usable.
  chooseNode('n1');
  button('Crash').click();
  await until('the progress in words', () => /Loading the simulator: [45]\d %/.test(inside('#status').textContent));
  button('Cancel').click();
  select('#scenario', 'replication/hot-key');
  await until('another recorded run', () => film().name === 'replication/hot-key');
}
