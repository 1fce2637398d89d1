// Draws one moment of a run.
'use strict';
Object.assign(Pessimist, (() => {
const { after, shape } = Pessimist;

const OUTCOMES = ['arrived', 'lost', 'refused', 'under way'];
// Each kind of message has a colour that is easy to distinguish on light and dark pages.
const COLOURS = ['#2f7de1', '#d9730d', '#2e9b62', '#a05bd6', '#d64580', '#0b96a8', '#a08412', '#7d8590'];

// The drawing: nodes in a ring, and the messages in flight between them.
class Ring {
  constructor(film, nodes, choose) {
    Object.assign(this, { film, nodes, chosen: -1 });
    this.svg = shape('svg', { role: 'group', 'aria-label': 'the nodes and the messages between them' });
    this.cuts = shape('g', { class: 'cuts' }, this.svg);
    this.ways = shape('g', { class: 'ways' }, this.svg);
    const circles = shape('g', {}, this.svg);
    this.dots = shape('g', { class: 'dots' }, this.svg);
    this.longest = film.messages.reduce((longest, message) => Math.max(longest, message[2] - message[1]), 0);
    this.drawn = film.nodes.map(([name, group], node) => {
      const whole = shape('g', { tabindex: 0, role: 'button' }, circles);
      const body = shape(group === 'client' ? 'rect' : 'circle', {}, whole);
      const label = shape('text', { class: 'name' }, whole, name);
      const role = shape('text', { class: 'role' }, whole);
      const knows = shape('text', { class: 'knows' }, whole);
      whole.addEventListener('click', () => choose(node));
      whole.addEventListener('keydown', event => {
        if (event.key === 'Enter' || event.key === ' ') { event.preventDefault(); event.stopPropagation(); choose(node); }
      });
      return { whole, body, label, role, knows };
    });
  }

  // Sets the position of each node. Clients are together at the bottom.
  resize(width, height) {
    const count = this.film.nodes.length;
    const isClient = node => this.film.nodes[node][1] === 'client';
    const order = this.film.nodes.map((_, node) => node);
    order.sort((a, b) => isClient(a) - isClient(b) || a - b);
    const clients = order.filter(isClient).length;
    const servers = count - clients;
    this.svg.setAttribute('viewBox', `0 0 ${width} ${height}`);
    const rough = Math.min(2 * Math.PI * Math.min(width, height) * 0.36 / Math.max(count, 3), width / 3.2);
    this.radius = Math.min(Math.max(rough * 0.27, 12), 34);
    [this.roomy, this.spacious] = [rough >= 85, rough >= 120];
    const below = this.roomy ? 40 : 20;
    const across = Math.min(width / 2 - Math.max(this.radius, 60) - 6, count === 2 ? 240 : Infinity);
    const down = (height - 2 * this.radius - below - 12) / 2;
    const middle = [width / 2, this.radius + 6 + down];
    // Two nodes face each other. Otherwise the clients are at the bottom, or the first node is at the top if there
    // are no clients.
    const turn = count === 2 ? Math.PI : clients ? Math.PI / 2 - 2 * Math.PI * (servers + (clients - 1) / 2) / count : -Math.PI / 2;
    [this.places, this.below] = [[], []];
    order.forEach((node, place) => {
      const angle = turn + 2 * Math.PI * place / count;
      this.places[node] = count === 1 ? middle : [middle[0] + across * Math.cos(angle), middle[1] + down * Math.sin(angle)];
    });
    // The number of letters that fit below a node, between its neighbours and the edge.
    const letters = ([x]) => Math.max(8, Math.floor(Math.min(rough * 1.25, count > 3 ? across : width / 2.2, 2 * x, 2 * (width - x)) / 7));
    this.letters = this.places.map(letters);
    this.drawn.forEach(({ whole, body, label, role, knows }, node) => {
      const r = this.radius;
      whole.setAttribute('transform', `translate(${this.places[node].map(Math.round)})`);
      const size = isClient(node) ? { x: -r, y: -r * 0.8, width: 2 * r, height: 1.6 * r, rx: r / 4 } : { r };
      for (const key in size) body.setAttribute(key, size[key]);
      // A name that is too long for its circle is drawn below it.
      const size_of_name = Math.min(17, r * 0.8 + 2);
      const fits = this.film.nodes[node][0].length * size_of_name * 0.66 < 2 * r;
      label.setAttribute('y', fits ? 5 : r + 15);
      label.classList.toggle('outside', !fits);
      label.style.fontSize = `${fits ? size_of_name : 13}px`;
      this.below[node] = r + (fits ? 16 : 30);
      role.setAttribute('y', this.below[node]);
    });
  }

  // Draws one moment. While time passes quickly, messages that ended after `since` are drawn as well.
  draw(time, since, slow) {
    this.drawn.forEach(({ whole, role, knows, label }, node) => {
      const status = this.nodes.at(node, time);
      const [name, group] = this.film.nodes[node];
      const words = this.nodes.words(status);
      const kind = [!status.up && 'down', status.paused && 'paused', status.leads && 'leads', /candidate/.test(status.role) && 'seeks'];
      whole.setAttribute('class', ['node', group === 'client' && 'client', node === this.chosen && 'chosen', ...kind].filter(Boolean).join(' '));
      whole.setAttribute('aria-label', [name, words, ...status.knows].filter(Boolean).join(', '));
      whole.setAttribute('aria-pressed', node === this.chosen);
      const telling = !status.up || status.paused || status.leads;
      const clock = status.up ? this.nodes.clock(node, time) : '';
      const all = [words === name ? '' : words, clock].filter(Boolean).join(', ');
      // If there is not enough room, a wrong clock is more important than a role, and a role more important than its
      // term.
      const short = clock && !telling ? clock : this.nodes.words({ ...status, term: null });
      const told = all.length > this.letters[node] ? short : all;
      role.textContent = this.roomy || telling || clock ? this.cut(told, node) : '';
      knows.setAttribute('y', this.below[node] + (role.textContent ? 15 : 0));
      knows.textContent = this.spacious && status.up ? this.cut(status.knows[0] ?? '', node) : '';
    });
    this.drawCuts(time);
    this.drawMessages(time, since, slow);
  }

  cut(text, node) { return text.length > this.letters[node] ? `${text.slice(0, this.letters[node] - 1)}…` : text; }

  drawCuts(time) {
    const place = after(this.film.cuts, time, cut => cut[0]);
    if (place === this.cut_place) return;
    this.cut_place = place;
    const pairs = place ? this.film.cuts[place - 1][1] : [];
    this.cuts.replaceChildren(...pairs.map(([a, b]) => {
      const [[x1, y1], [x2, y2]] = [this.places[a], this.places[b]];
      return shape('line', { x1, y1, x2, y2 });
    }));
  }

  drawMessages(time, since, slow) {
    const [ways, dots] = [[], []];
    const { messages, flight, kinds } = this.film;
    const labelled = new Set();
    const linger = flight * 0.6;
    let place = after(messages, time, message => message[1]);
    const reach = Math.max(this.longest, flight) + linger;
    for (place -= 1; place >= 0 && messages[place][1] >= since - reach; place -= 1) {
      const [, sent, ended, from, to, kind, outcome] = messages[place];
      const way = OUTCOMES[outcome];
      // A lost message disappears half way. A message whose end is unknown never arrives.
      const end = way === 'lost' ? sent + flight * 0.5 : way === 'under way' ? Infinity : Math.max(ended, sent + 1);
      const gone = way === 'lost' || way === 'refused' ? end + linger : end;
      if (gone < since || from === to) continue;
      const colour = COLOURS[kind % COLOURS.length];
      const [[ax, ay], [bx, by]] = [this.places[from], this.places[to]];
      const length = Math.hypot(bx - ax, by - ay) || 1;
      const [ux, uy] = [(bx - ax) / length, (by - ay) / length];
      const room = length - 2 * this.radius;
      let share = Math.min((time - sent) / (way === 'under way' ? flight * 2 : end - sent), way === 'under way' ? 0.5 : 1);
      if (way === 'lost') share *= 0.5;
      const reached = this.radius + room * share;
      const [x, y] = [ax + ux * reached, ay + uy * reached];
      if (!slow) {
        ways.push(shape('line', { x1: ax, y1: ay, x2: bx, y2: by, stroke: colour }));
        continue;
      }
      ways.push(shape('line', { x1: ax, y1: ay, x2: x, y2: y, stroke: colour }));
      if (time >= end && way !== 'arrived') {
        dots.push(shape('text', { x, y: y + 7, class: 'cross' }, null, '✕'));
        continue;
      }
      dots.push(shape('circle', { cx: x, cy: y, r: this.roomy ? 6.5 : 5, fill: colour }));
      const said = `${from} ${kind} ${sent}`;
      if (!labelled.has(said) && labelled.size < 6 && share > 0.08 && share < 0.92) {
        labelled.add(said);
        dots.push(shape('text', { x, y: y - 11, class: 'kind' }, null, kinds[kind]));
      }
    }
    this.ways.replaceChildren(...ways);
    this.dots.replaceChildren(...dots);
  }
}

return { Ring };
})());
