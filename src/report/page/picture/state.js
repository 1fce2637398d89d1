// The state of a recorded run at any time: the position on the screen, and the nodes.
'use strict';
Object.assign(Pessimist, (() => {
const { after } = Pessimist;

// Converts between the run's time and the time on the screen.
class Timeline {
  constructor({ pace, samples }) {
    this.samples = samples;
    this.corners = pace.map(([time, shown, slow, messages]) => ({ time, shown, slow, messages }));
    this.first = this.corners[0];
    this.last = this.corners[this.corners.length - 1];
  }
  between(value, from, to) {
    const next = Math.min(Math.max(after(this.corners, value, corner => corner[from]), 1), this.corners.length - 1);
    const [a, b] = [this.corners[next - 1] ?? this.first, this.corners[next] ?? this.last];
    const share = b[from] > a[from] ? (value - a[from]) / (b[from] - a[from]) : 0;
    return a[to] + Math.min(Math.max(share, 0), 1) * (b[to] - a[to]);
  }
  shown(time) { return this.between(time, 'time', 'shown'); }
  run(shown) { return this.between(shown, 'shown', 'time'); }
  // Returns the nearest position at which the film knows the state of each node: any in a slow piece, some in a quiet
  // one.
  still(shown) {
    const { from, time, slow } = this.piece(shown);
    if (slow || time === from) return shown;
    const part = Math.round((this.run(shown) - from) / (time - from) * this.samples);
    return this.shown(from + Math.floor((time - from) * part / this.samples));
  }
  // Returns the piece that is played at a time on the screen.
  piece(shown) {
    const place = Math.min(Math.max(after(this.corners, shown, corner => corner.shown), 1), this.corners.length - 1);
    return { from: (this.corners[place - 1] ?? this.first).time, ...(this.corners[place] ?? this.last) };
  }
}

// The state of each node at any time.
class Nodes {
  constructor(film) {
    this.film = film;
    this.histories = film.nodes.map(() => []);
    for (const [time, node, status] of film.statuses) this.histories[node].push([time, status]);
    this.clocks = film.nodes.map((_, node) => film.clocks.filter(clock => clock[1] === node));
  }
  at(node, time) {
    const history = this.histories[node];
    const place = after(history, time, entry => entry[0]);
    const paused = this.film.pauses.some(([who, from, to]) => who === node && from <= time && time < to);
    if (place === 0) return { up: true, paused, role: '', term: null, leads: false, knows: [] };
    const status = history[place - 1][1];
    if (status === null) return { up: false, paused: false, role: '', term: null, leads: false, knows: [] };
    const [role, term, leads, knows] = status;
    return { up: true, paused, role: this.film.texts[role], term, leads, knows: knows.map(text => this.film.texts[text]) };
  }
  // Returns the error of a node's clock.
  clock(node, time) {
    const clocks = this.clocks[node];
    const off = clocks.length ? clocks[after(clocks, time, clock => clock[0]) - 1]?.[2] : '';
    return off ? `clock ${off}` : '';
  }
  // Returns the role and the term in words: `leader, term 2`. Clients have their own shape, so their role is left
  // out.
  words(status) {
    if (!status.up) return 'down';
    const term = status.term === null ? '' : `term ${status.term}`;
    return [status.paused ? 'paused' : '', status.role === 'client' ? '' : status.role, term].filter(Boolean).join(', ');
  }
}

return { Nodes, Timeline };
})());
