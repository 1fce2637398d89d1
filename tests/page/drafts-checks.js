// Checks that the editors of the live page lose no work.
/* exported checkDrafts, withFullStorage */
/* global frame, inside, all, button, visible, film, player, live, until, expectTrue, expectEqual, expectSeen, openPage, reloadPage, pane, type, edit,
   restore, LAPTOP, PHONE */
'use strict';

/** Opens the visitor's protocol in a new page, and waits for its run. */
async function openProtocol() {
  await openPage('', LAPTOP);
  button('Write a protocol').click();
  await untilRunOf(/./);
}

/** Waits for the run of some code, and pauses it. @param {RegExp} code */
async function untilRunOf(code) {
  await until(`the run of ${code}`, () => code.test(live().stage.shown?.branch.wish.code ?? '') && !live().unrun);
  player().pause();
}

/** Does some work while the storage takes no further letter. @param {() => Promise<void>} work */
async function withFullStorage(work) {
  let filling = '';
  for (let size = 2 ** 23; size >= 1; size /= 2) {
    try {
      localStorage.setItem('filling', filling + 'x'.repeat(size));
      filling += 'x'.repeat(size);
    } catch {
      // The next piece is smaller.
    }
  }
  await work().finally(() => localStorage.removeItem('filling'));
}

/** A draft in the form of earlier releases opens, and an edit of a friend's link leaves it as it is. */
async function editLink() {
  const [example, text] = await Promise.all(['example.mjs', 'example.ron'].map(async name => (await fetch(name)).text()));
  const [mine, friends] = [`${example}// mine`, `${example}// a friend's`];
  localStorage.setItem(`pessimist ${location.pathname.replace('drive.html', '')} protocol`, JSON.stringify({ code: mine, text }));
  await openProtocol();
  expectEqual('the draft of an earlier release', pane('#code').text, mine);

  await openPage(await frame.contentWindow.eval('writeAddress')({ ...live().wish, code: friends }));
  button('Run the code of this link').click();
  await untilRunOf(/friend's$/);
  await type('#code', `${friends} `);
  await type('#code', `${friends} code`);
  await untilRunOf(/friend's code$/);
  visible('#write').click();
  await untilRunOf(/mine$/);

  expectEqual('the versions after two edits of a link', all('#restore-protocol option').length, 2);
  restore('#restore-protocol', /^Your edit of a link/);
  await untilRunOf(/friend's code$/);
  restore('#restore-protocol', /^Before going back/);
  await untilRunOf(/mine$/);
}

/** The edit of code that may not run is stored, and still may not run when it comes back. */
async function editLinkBeforeItRuns() {
  const hash = await frame.contentWindow.eval('writeAddress')({ ...live().wish, code: `${pane('#code').text} or a stranger's` });
  await openPage(hash);
  await type('#code', `${pane('#code').text}, edited`);

  await openProtocol();
  restore('#restore-protocol', /^Your edit of a link/);
  await until('the edit', () => pane('#code').text.endsWith("stranger's, edited"));
  await until('the question whether it may run', () => visible('#allow'));
  await openProtocol();
  await untilRunOf(/mine$/);
}

async function returnToExample() {
  button('Back to the example').click();
  await untilRunOf(/run\(Gossip\);\s*$/);
  restore('#restore-protocol', /^Before the example/);
  await untilRunOf(/mine$/);
}

/** An edit of a friend's link to a lesson leaves the visitor's own text of that lesson as it is. */
async function editLinkedLesson() {
  await openPage('#s=raft/happy-path', LAPTOP);
  inside('#edit').click();
  const [mine, friends] = ['mine', "a friend's"].map(whose => `${pane('#text').text}// ${whose}`);
  await edit(mine);
  await until('my run', () => live().wish.text === mine);

  await openPage(await frame.contentWindow.eval('writeAddress')({ ...live().wish, text: friends }));
  if (!visible('#editor')) inside('#edit').click();
  await type('#text', `${friends} `);
  await openPage('#s=raft/happy-path');
  inside('#edit').click();
  expectEqual('my text of the lesson', pane('#text').text, mine);
}

/** A second frame stands for another tab. */
async function writeInTwoTabs() {
  const other = Object.assign(document.createElement('iframe'), { src: `index.html${frame.contentWindow.location.hash}` });
  document.body.append(other);
  await until('the other tab', () => other.contentDocument?.documentElement?.dataset.ready);
  const otherCode = () => /** @type {typeof window} */ (other.contentWindow).eval('page.stage.shown?.branch.wish.code ?? ""');
  await type('#code', `${pane('#code').text}, and new`);
  await until('the run of the new text in the other tab', () => otherCode().endsWith('and new'));
  other.remove();

  // The pause in typing has not passed, so the address has older code.
  await type('#code', `${pane('#code').text}er`);
  await reloadPage();
  await untilRunOf(/and newer$/);
}

/** Typing makes one entry of the history, and going back loses nothing. */
async function editOlderEntry() {
  await type('#code', `${pane('#code').text}, and newest`);
  await untilRunOf(/and newest$/);
  frame.contentWindow.history.back();
  await untilRunOf(/and newer$/);
  await type('#code', `${pane('#code').text} again`);
  restore('#restore-protocol', /^Before editing/);
  await untilRunOf(/and newest$/);
}

/** A slow reload keeps an edit that changes the address meanwhile. */
async function reloadSlowly() {
  await openProtocol();
  for (const word of ['slow', 'slower']) {
    await fetch('slow-down', { cache: 'no-store' });
    await type('#code', `${pane('#code').text}, ${word}`);
    await reloadPage();
    await untilRunOf(new RegExp(`${word}$`));
    await type('#code', `${pane('#code').text}, typed`);
    await untilRunOf(/typed$/);
  }
}

async function writeWithFullStorage() {
  await type('#code', `${pane('#code').text}${' '.repeat(9999)}`);
  expectSeen(inside('#unsaved'));
}

/** A scenario that does not run survives the button Edit and a reload, and its error fits a phone. */
async function editLesson() {
  await openPage('#s=raft/split-vote', PHONE);
  inside('#edit').click();
  const [given, wrong] = [pane('#text').text, pane('#text').text.replace('heartbeat: "50ms"', 'hartbeat: "80ms"')];
  await edit(wrong);
  await until('the error', () => /hartbeat/.test(visible('#wrong')?.textContent));
  expectEqual('the width of the error', inside('#wrong').scrollWidth, inside('#wrong').clientWidth);

  inside('#edit').click();
  inside('#edit').click();
  expectEqual('the text after pressing Edit twice', pane('#text').text, wrong);
  await reloadPage();
  expectEqual('the text after a reload', pane('#text').text, wrong);
  await openPage('#s=raft/split-vote');
  inside('#edit').click();
  expectEqual('the text in a later visit', pane('#text').text, wrong);
  expectTrue('a note that it has not run', /another text/.test(visible('#besides').textContent));

  button('Undo the changes').click();
  await until('the text of the lesson', () => pane('#text').text === given);
  restore('#restore', /^Before undoing/);
  expectEqual('the text from before', pane('#text').text, wrong);
}

async function reloadVote() {
  await openPage('#s=raft/leader-crash&question=0', PHONE);
  inside('.asked .options button').click();
  live().tick();
  await reloadPage();
  expectTrue('the vote after a reload', player().isVoter && visible('.asked strong').textContent === film().questions[0].text);
}

async function checkDrafts() {
  localStorage.clear();
  await editLink();
  await editLinkBeforeItRuns();
  await returnToExample();
  await writeInTwoTabs();
  await editOlderEntry();
  await reloadSlowly();
  await withFullStorage(writeWithFullStorage);
  await editLesson();
  await editLinkedLesson();
  await reloadVote();
  localStorage.clear();
}
