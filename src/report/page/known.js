// The panel of the chosen node: what it knows, and the faults that the user can inject into it.
'use strict';
/* global Pessimist */
/* exported PessimistKnown */
const PessimistKnown = (() => {
const { button, html } = Pessimist;

return class Known {
  /** @param {Player} player */
  constructor(player) {
    this.player = player;
    this.facts = html('div');
    this.hands = html('div', { class: 'hands', role: 'group', 'aria-label': 'faults' });
    this.section = html('section', { class: 'known', tabindex: -1 }, this.facts, this.hands);
    /** Summaries of the two parts. Each part is drawn again only if it changes, so buttons keep the focus while the run plays. */
    this.shows = { facts: '', hands: '' };
  }

  /** Moves the focus to the first fault, if there is one. */
  focus() {
    this.hands.querySelector('button')?.focus({ preventScroll: true });
  }

  /**
   * @param {number} node the chosen node, or -1
   * @param {number} time
   */
  draw(node, time) {
    const { film, nodes, options } = this.player;
    if (node < 0) {
      this.drawFacts('', [`Choose a node to see what it knows${options.hands ? ', or to crash it' : ''}.`]);
      this.drawHands('', []);
      return;
    }
    const [[name], status] = [film.nodes[node], nodes.at(node, time)];
    this.drawFacts(name, [nodes.words(status), ...status.knows, nodes.clock(node, time)].filter(Boolean));
    this.drawHands(name, options.hands?.[!status.up ? 'down' : status.paused ? 'paused' : 'up'] ?? []);
  }

  /**
   * @param {string} name
   * @param {string[]} lines
   */
  drawFacts(name, lines) {
    const shows = JSON.stringify([name, lines]);
    if (shows === this.shows.facts) return;
    this.shows.facts = shows;
    if (!name) this.facts.replaceChildren(html('p', { class: 'hint' }, ...lines));
    else this.facts.replaceChildren(html('h2', {}, `What ${name} knows`), html('ul', {}, ...lines.map(line => html('li', {}, ...this.player.words(line)))));
  }

  /**
   * @param {string} name
   * @param {Hand[]} hands
   */
  drawHands(name, hands) {
    const shows = JSON.stringify([name, hands]);
    if (shows === this.shows.hands) return;
    this.shows.hands = shows;
    const hadFocus = this.hands.contains(document.activeElement);
    this.hands.replaceChildren(...hands.map(([label, fault, words]) => button(label, () => this.player.act(fault(name), `${name} ${words}`))));
    if (hadFocus) (this.hands.querySelector('button') ?? this.section).focus({ preventScroll: true });
  }
};
})();
