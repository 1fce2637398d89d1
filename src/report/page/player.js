// Plays a recorded run: the nodes in a ring, the messages between them, and the story as it happens.
//
// `new Pessimist.Player(place, film)` fills an element of a page. `film.rs` writes the film; its times are
// microseconds of the run. The player's position `this.at` is in milliseconds on the screen. `Timeline` converts
// between the two, and slows down around turning points.
'use strict';
Object.assign(Pessimist, (() => {
const { Nodes, Ring, Timeline, after, clock, html, sign, span } = Pessimist;

const SPEEDS = [['0.5', '½×'], ['1', '1×'], ['2', '2×'], ['4', '4×']];

class Player {
  // `options.judge(number)` answers a question about many runs. `options.why(event)` explains why an event happened.
  // `options.diagram(panel)` draws the space-time diagram. `options.hands` lists the faults that the user can inject,
  // and `options.act(time, fault, words)` injects one. `options.moved(time)` is called when the player comes to rest at
  // a new time of the run. `options.words(text)` returns the nodes that show a text. `options.invite(number)` returns
  // the address at which a student sees a question.
  constructor(place, film, options = {}) {
    this.place = place;
    this.options = options;
    this.playing = false;
    this.speed = 1;
    this.load(film);
  }

  // Shows another film. `time` is the initial position in the run; the default is shortly before the first problem.
  load(film, time) {
    this.pause();
    this.film = film;
    this.timeline = new Timeline(film);
    this.nodes = new Nodes(film);
    const chosen = this.ring?.chosen ?? -1;
    this.ring = new Ring(film, this.nodes, node => this.choose(node));
    if (time !== undefined) this.ring.chosen = chosen;
    this.answers = film.questions.map(() => null);
    this.moments = this.listed();
    this.build();
    const trouble = this.moments.find(moment => moment.kind === 'question' || moment.mark === '!');
    const begin = trouble ? this.timeline.shown(trouble.time) - 2600 : 0;
    this.at = this.timeline.still(time === undefined ? Math.max(0, begin) : this.timeline.shown(time));
    this.begun = time !== undefined;
    this.drawnAt = this.at;
    this.draw();
  }

  // Returns the story: events, questions and broken promises, in order.
  listed() {
    const scenes = this.film.scenes.map(scene => ({ ...scene, kind: 'scene' }));
    const questions = this.film.questions.map((question, number) => ({ ...question, kind: 'question', number }));
    const broken = this.film.broken.map(violation => ({
      ...violation, kind: 'broken', mark: '!', text: `BROKEN: ${violation.name}`, more: [],
      spoken: `The promise ${violation.name} is broken: ${violation.headline}.`,
    }));
    const rank = { scene: 0, question: 1, broken: 2 };
    return [...scenes, ...questions, ...broken].sort((a, b) => a.time - b.time || rank[a.kind] - rank[b.kind]);
  }

  build() {
    const button = (label, title, does, kind) => html('button', { type: 'button', title, 'aria-label': title, class: kind, onclick: does }, label);
    this.caption = html('p', { class: 'caption' });
    this.clock = html('span', { class: 'clock' });
    this.asked = html('div', { class: 'asked' });
    this.aloud = html('p', { class: 'aloud', 'aria-live': 'polite' });
    this.known = html('section', { class: 'known' });
    this.story = html('ol', { class: 'story' });
    this.marks = html('div', { class: 'marks' });
    this.slider = html('input', {
      type: 'range', min: 0, max: Math.round(this.timeline.last.shown), step: 1, 'aria-label': 'position in the run',
      oninput: () => { this.pause(); this.seek(+this.slider.value); },
    });
    this.toggle = button('Play', 'play or pause (Space)', () => this.playing ? this.pause() : this.play(), 'play');
    this.left = html('span', { class: 'left' });
    const speed = html('select', { 'aria-label': 'speed', onchange: event => { this.speed = +event.target.value; } },
      ...SPEEDS.map(([value, label]) => html('option', { value, selected: +value === this.speed }, label)));
    const controls = html('div', { class: 'controls' },
      button(sign('first'), 'previous moment (Shift + left arrow)', () => this.leap(-1)), button(sign('back'), 'step back (left arrow)', () => this.step(-1)), this.toggle,
      button(sign('on'), 'step forward (right arrow)', () => this.step(1)), button(sign('next'), 'next moment (Shift + right arrow)', () => this.leap(1)), speed, this.left);
    this.watch = html('div', { class: 'watch' },
      html('div', { class: 'stage' }, this.ring.svg),
      html('div', { class: 'told' }, this.clock, this.caption, this.asked),
      html('div', { class: 'bar' }, html('div', { class: 'track' }, this.marks, this.slider), controls),
      html('div', { class: 'side' }, this.known, this.story));
    const { title, look, name } = this.film;
    this.place.classList.add('pessimist');
    this.place.replaceChildren(html('header', {}, html('h1', {}, title || name), look ? html('p', {}, look) : null), this.watch, this.aloud);
    if (this.options.diagram) this.addDiagram(this.options.diagram);
    this.entries = this.moments.map(moment => this.entry(moment));
    this.story.append(...this.entries.flatMap(entry => entry.heading ? [entry.heading, entry.item] : [entry.item]));
    for (const moment of this.moments.filter(moment => moment.kind === 'question' || '!*'.includes(moment.mark))) {
      const left = `${100 * this.timeline.shown(moment.time) / (this.timeline.last.shown || 1)}%`;
      const kind = moment.kind === 'question' ? 'asks' : moment.mark === '!' ? 'bad' : 'good';
      this.marks.append(html('i', { class: kind, style: `left:${left}` }));
    }
    if (!this.listens) {
      this.listens = true;
      document.addEventListener('keydown', event => this.key(event));
      new ResizeObserver(() => this.fit()).observe(this.place);
    }
    this.fit();
  }

  // Adds the space-time diagram of the same run on its own tab.
  addDiagram(diagram) {
    const tab = (label, shown) => html('button', { type: 'button', role: 'tab', 'aria-selected': shown, onclick: () => show(label) }, label);
    const panel = html('div', { class: 'diagram', hidden: true });
    const tabs = [tab('Watch', true), tab('Diagram', false)];
    const show = label => {
      this.pause();
      tabs.forEach(tab => tab.setAttribute('aria-selected', tab.textContent === label));
      this.watch.hidden = label !== 'Watch';
      panel.hidden = label === 'Watch';
      if (!panel.hidden && !panel.shadowRoot) diagram(panel);
      if (panel.hidden) this.fit();
    };
    this.watch.before(html('div', { class: 'tabs', role: 'tablist' }, ...tabs));
    this.watch.after(panel);
  }

  // Creates an entry of the story. It becomes visible when the run reaches it.
  entry(moment) {
    const entry = { moment };
    const before = this.part;
    if (moment.part && moment.part !== before) {
      this.part = moment.part;
      entry.heading = html('li', { class: 'part', hidden: true }, moment.part.toLowerCase());
    }
    const details = html('div', { class: 'details', hidden: true });
    const head = html('button', {
      type: 'button', 'aria-expanded': false,
      onclick: () => {
        this.pause();
        const opens = details.hidden;
        this.story.querySelectorAll('.details').forEach(other => { other.hidden = true; });
        this.story.querySelectorAll('[aria-expanded]').forEach(other => other.setAttribute('aria-expanded', false));
        details.hidden = !opens;
        head.setAttribute('aria-expanded', opens);
        if (opens && !details.childElementCount) this.explain(details, moment);
        this.seek(this.timeline.shown(moment.time));
      },
    }, html('time', {}, this.instant(moment.time)), html('span', {}, ...this.words(moment.text)));
    entry.text = head.lastChild;
    entry.item = html('li', { class: moment.kind === 'scene' ? { '!': 'bad', '*': 'good' }[moment.mark] ?? '' : moment.kind, hidden: true }, head, details);
    return entry;
  }

  // Fills in the details of an entry: additional facts, and the reasons why it happened.
  async explain(place, moment) {
    const lines = texts => texts.map(text => html('p', {}, text));
    place.append(...lines(moment.more ?? []));
    if (moment.kind === 'broken') {
      place.append(...lines([`In short: ${moment.headline}`, `Promised: ${moment.promised}`, ...moment.seen]));
      if (moment.picture.length) place.append(html('pre', {}, moment.picture.join('\n')));
      if (moment.insight) place.append(html('p', {}, moment.insight));
    }
    const why = moment.why?.length ? moment.why : this.options.why && moment.event !== undefined ? await this.options.why(moment.event) : [];
    if (why.length < 2) return;
    const step = ([, time, words, note]) => html('li', {},
      html('button', { type: 'button', onclick: () => { this.pause(); this.seek(this.timeline.shown(time)); } }, html('time', {}, this.instant(time)), html('span', {}, words)),
      note ? html('small', {}, note) : null);
    place.append(html('h3', {}, 'Why?'), html('ol', {}, ...why.map(step)));
  }

  // Returns the nodes that show a text of the story, the caption or a question.
  words(text) {
    return this.options.words?.(text) ?? [text];
  }

  // Returns the address at which a student sees a question of this run.
  async invite(number) {
    if (this.options.invite) return this.options.invite(number);
    return new URL(`#question=${number}`, location.href).href;
  }

  // Goes to a question. Questions are numbered from 0, as in the film.
  ask(number) {
    const question = this.film.questions[number];
    if (!question) return false;
    this.pause();
    this.answers[number] = null;
    this.seek(this.timeline.shown(question.time));
    return true;
  }

  // Formats an instant of this run.
  instant(time) {
    return clock(time, this.timeline.last.time);
  }

  fit() {
    const box = this.ring.svg.parentElement.getBoundingClientRect();
    if (box.width < 10) return;
    this.ring.cut_place = undefined;
    this.ring.resize(Math.round(box.width), Math.round(box.height));
    if (this.at !== undefined) this.draw();
  }

  // --- time

  play() {
    if (this.at >= this.timeline.last.shown) this.at = 0;
    if (this.question()) return this.draw();
    [this.playing, this.begun] = [true, true];
    this.ticked = performance.now();
    this.tickSoon();
    this.draw();
  }

  // Continues at the next frame. The timer keeps the run moving if the browser draws only a few frames, for example
  // on a slow or remote machine.
  tickSoon() {
    const tick = () => {
      cancelAnimationFrame(frame);
      clearTimeout(timer);
      this.tick(performance.now());
    };
    const [frame, timer] = [requestAnimationFrame(tick), setTimeout(tick, 100)];
  }

  pause() {
    if (!this.playing) return;
    [this.playing, this.at] = [false, this.timeline.still(this.at)];
    this.draw();
  }

  tick(now) {
    if (!this.playing) return;
    const before = this.at;
    this.at = Math.min(this.at + Math.max(now - this.ticked, 0) * this.speed, this.timeline.last.shown);
    this.ticked = now;
    const asked = this.moments.find(moment => moment.kind === 'question' && this.isOpen(moment)
      && this.timeline.shown(moment.time) > before - 1 && this.timeline.shown(moment.time) <= this.at);
    if (asked) {
      this.at = this.timeline.shown(asked.time);
      this.pause();
    }
    if (this.at >= this.timeline.last.shown) this.pause();
    this.draw();
    if (this.playing) this.tickSoon();
  }

  seek(shown) {
    this.at = this.timeline.still(Math.min(Math.max(shown, 0), this.timeline.last.shown));
    [this.begun, this.drawnAt] = [true, this.at];
    this.draw();
  }

  // Moves one event forward or back: a message leaves or ends, or something changes.
  step(way) {
    this.pause();
    if (!this.steps || this.steps.of !== this.film) {
      const times = [...this.film.messages.flatMap(message => [message[1], message[2]]), ...this.film.statuses.map(change => change[0]), ...this.moments.map(moment => moment.time)];
      const { timeline } = this;
      this.steps = [...new Set(times.map(time => Math.round(timeline.run(timeline.still(timeline.shown(time))))))].sort((a, b) => a - b);
      this.steps.of = this.film;
    }
    const here = this.timeline.run(this.at);
    const next = after(this.steps, here + 0.5, time => time);
    const time = way > 0 ? this.steps[next] : this.steps[after(this.steps, here - 0.5, time => time) - 1];
    if (time !== undefined) this.seek(this.timeline.shown(time));
  }

  // Moves to the next or the previous moment of the story.
  leap(way) {
    this.pause();
    const places = [0, ...this.moments.map(moment => this.timeline.shown(moment.time)), this.timeline.last.shown];
    const next = way > 0 ? places.find(place => place > this.at + 1) : places.findLast(place => place < this.at - 1);
    if (next !== undefined) this.seek(next);
  }

  key(event) {
    const typed = event.target;
    if (event.ctrlKey || event.altKey || event.metaKey || this.watch.hidden || /^(SELECT|TEXTAREA)$/.test(typed.tagName)) return;
    const isField = typed.tagName === 'INPUT' && typed.type !== 'range';
    const isButton = typed.tagName === 'BUTTON' || typed.getAttribute?.('role') === 'button';
    if (isField || (event.key === ' ' && isButton)) return;
    const does = {
      ' ': () => this.playing ? this.pause() : this.play(),
      ArrowRight: () => event.shiftKey ? this.leap(1) : this.step(1),
      ArrowLeft: () => event.shiftKey ? this.leap(-1) : this.step(-1),
      Home: () => { this.pause(); this.seek(0); },
      End: () => { this.pause(); this.seek(this.timeline.last.shown); },
      Escape: () => this.choose(this.ring.chosen),
    }[event.key];
    if (does) { event.preventDefault(); does(); }
  }

  choose(node) {
    this.ring.chosen = this.ring.chosen === node ? -1 : node;
    this.draw();
  }

  // --- questions

  // Returns whether a question is still open: it has no prediction yet, and the run has not shown the answer.
  isOpen(question) {
    return this.answers[question.number] === null && (question.shown ?? Infinity) > this.timeline.run(this.at);
  }

  // Returns the open question at this position. A question that the user has passed remains open in the story.
  question() {
    const isHere = question => Math.abs(this.timeline.shown(question.time) - this.at) < 2;
    return this.moments.find(moment => moment.kind === 'question' && isHere(moment) && this.isOpen(moment));
  }

  // Returns the number of moments that may be shown: up to this position, but none after an open question.
  reach() {
    const time = this.timeline.run(this.at);
    const reached = this.moments.filter(moment => moment.time <= time + 1).length;
    const asked = this.playing ? undefined : this.question();
    return asked ? Math.min(reached, this.moments.indexOf(asked) + 1) : reached;
  }

  answer(question, said) {
    this.answers[question.number] = said;
    if (question.many && !question.answer && this.options.judge) {
      Promise.resolve(this.options.judge(question.number)).then(answer => { question.answer = answer; this.draw(); });
    }
    if (this.at >= this.timeline.last.shown) this.draw(); else this.play();
  }

  // Returns the prediction and the answer; empty while the question is open.
  revealed(question) {
    const said = this.answers[question.number];
    const isShown = question.many ? said !== null : this.timeline.run(this.at) >= (question.shown ?? this.timeline.last.time) - 1;
    if (!isShown || !question.answer) return said ? `You said ${said}.` : '';
    const [option, whole] = question.answer;
    const correct = `You said ${said}. Correct${question.many ? ` (${whole})` : ''}`;
    const verdict = !said ? `It was ${whole}` : said === option ? correct : `You said ${said}. It was ${whole}`;
    return `${verdict}. ${question.because}`.trim();
  }

  // --- drawing

  draw() {
    const time = this.timeline.run(this.at);
    const piece = this.timeline.piece(this.at);
    const slow = piece.slow || !this.playing;
    const since = this.playing ? this.timeline.run(Math.max(0, Math.min(this.drawnAt, this.at) - (slow ? 0 : 120))) : time;
    if (this.ring.places) this.ring.draw(time, slow ? time : since, slow);
    this.drawnAt = this.at;
    this.slider.value = Math.round(this.at);
    const left = Math.ceil((this.timeline.last.shown - this.at) / 1000 / this.speed);
    this.left.textContent = `${Math.floor(left / 60)}:${String(left % 60).padStart(2, '0')} left`;
    this.toggle.textContent = this.playing ? 'Pause' : this.at >= this.timeline.last.shown ? 'Again' : 'Play';
    this.drawStory();
    this.drawCaption(time, piece);
    this.drawKnown(time);
    if (this.playing || !this.begun || time === this.rested) return;
    this.rested = time;
    this.options.moved?.(time);
  }

  drawStory() {
    const reached = this.reach();
    const isAtEnd = this.at >= this.timeline.last.shown;
    if (reached !== this.reached || isAtEnd || this.entries.some(entry => entry.moment.kind === 'question')) {
      this.entries.forEach(({ heading, item, text, moment }, place) => {
        item.hidden = place >= reached;
        item.classList.toggle('here', place === reached - 1);
        if (heading) heading.hidden = item.hidden;
        if (moment.kind === 'question') text.textContent = `${moment.text} ${this.revealed(moment)}`.trim();
      });
    }
    if (reached !== this.reached) {
      if (this.playing) {
        this.aloud.textContent = this.moments.slice(this.reached, reached).map(moment => moment.spoken ?? moment.text).join(' ');
        const side = this.story.parentElement;
        if (side.scrollHeight > side.clientHeight) side.scrollTop = side.scrollHeight;
      }
      this.reached = reached;
    }
  }

  // Shows the caption for this position: the last event, a question, or the length of a quiet stretch.
  drawCaption(time, piece) {
    const { moments, film } = this;
    const now = this.instant(time);
    this.clock.textContent = now.includes(':') ? now : `${now} s`;
    const last = moments.slice(0, this.reach()).findLast(moment => moment.kind !== 'question');
    const isFresh = last && (last.time >= piece.from || time - last.time < 3 * film.flight);
    let said = last ? [last.text, ...(last.more ?? []).slice(0, 2)].join('. ').replace(/([.!?])\.( |$)/g, '$1$2') : '';
    if (last?.kind === 'broken') said += `: ${last.headline}`;
    if (!this.begun) said = this.opening(time) || said;
    else if (piece.slow && !isFresh) said = this.opening(time) || said;
    else if (!isFresh) said = this.at >= this.timeline.last.shown ? 'The run ends here.' : `${span(piece.time - piece.from)} without news${piece.messages ? `: ${piece.messages.toLocaleString('en')} messages` : ''}`;
    const asked = this.playing ? undefined : this.question();
    const told = asked ? undefined : moments.find(moment => moment.kind === 'question' && this.answers[moment.number] !== null
      && (moment.shown ?? -Infinity) <= time + 1 && time - moment.shown < 4 * film.flight);
    if (told) said = this.revealed(told);
    if (said !== this.said || !this.caption.firstChild) this.caption.replaceChildren(...this.words(said));
    this.said = said;
    this.caption.classList.toggle('bad', Boolean(isFresh && last.mark === '!' && !told && this.begun));
    this.drawAsked(asked);
  }

  // Returns the caption for a stretch in which nothing new has happened for some time.
  opening(time) {
    const leaders = this.film.nodes.map(([name], node) => ({ name, status: this.nodes.at(node, time) })).filter(({ status }) => status.leads && status.role === 'leader');
    return leaders.length === 1 ? `${leaders[0].name} leads. The others follow, as long as they hear from it.` : '';
  }

  drawAsked(asked) {
    const isOver = this.at >= this.timeline.last.shown && !this.playing;
    const key = asked ? `asks ${asked.number}` : isOver ? `over ${this.answers}` : '';
    if (this.asked.dataset.shows === key && this.asked.dataset.film === this.film.digest) return;
    [this.asked.dataset.shows, this.asked.dataset.film] = [key, this.film.digest];
    this.asked.replaceChildren();
    if (asked) {
      const option = text => html('button', { type: 'button', onclick: () => this.answer(asked, text) }, text);
      const field = html('input', { 'aria-label': 'your answer' });
      const free = html('form', { onsubmit: event => { event.preventDefault(); if (field.value.trim()) this.answer(asked, field.value.trim()); } }, field, html('button', {}, 'Answer'));
      this.asked.append(html('strong', {}, ...this.words(asked.text)), ...(asked.options.length ? asked.options.map(option) : [free]),
        html('button', { type: 'button', class: 'skip', onclick: () => this.answer(asked, '') }, 'Skip'));
      this.aloud.textContent = `Question: ${asked.text}`;
    } else if (isOver) this.conclude();
  }

  // Shows the verdicts about the whole run.
  conclude() {
    const signs = { held: '✓', shown: '✓', broken: '✕' };
    this.asked.append(html('ul', { class: 'verdicts' }, ...this.film.verdicts.map(([how, text]) => html('li', { class: how }, `${signs[how]} ${text}`))));
    const { name, variant, seed } = this.film;
    const command = this.options.command?.() ?? ['pessimist view', name, variant ? `--variant ${variant}` : '', `--seed ${seed}`].filter(Boolean).join(' ');
    this.asked.append(html('p', {}, 'Continue in the terminal: ', html('code', {}, command)));
  }

  drawKnown(time) {
    const node = this.ring.chosen;
    if (node < 0) {
      if (this.known.dataset.node !== '') this.known.replaceChildren(html('p', { class: 'hint' }, this.options.hands ? 'Choose a node to see what it knows, or to crash it.' : 'Choose a node to see what it knows.'));
      this.known.dataset.node = '';
      return;
    }
    const status = this.nodes.at(node, time);
    const lines = [this.nodes.words(status), ...status.knows, this.nodes.clock(node, time)].filter(Boolean);
    const key = `${node} ${lines.join('|')}`;
    if (this.known.dataset.node === key) return;
    this.known.dataset.node = key;
    const name = this.film.nodes[node][0];
    this.known.replaceChildren(html('h2', {}, `What ${name} knows`), html('ul', {}, ...lines.map(line => html('li', {}, line))));
    const hands = this.options.hands?.[!status.up ? 'down' : status.paused ? 'paused' : 'up'] ?? [];
    const hand = ([label, fault, words]) => html('button', {
      type: 'button', onclick: () => this.options.act(this.timeline.run(this.at), fault(name), `${name} ${words}`),
    }, label);
    if (hands.length) this.known.append(html('div', { class: 'hands' }, ...hands.map(hand)));
  }
}

return { Player };
})());
