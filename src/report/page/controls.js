// The slider, the buttons and the keys that move through a run.
'use strict';
/* global Pessimist */
/* exported PessimistControls */
const PessimistControls = (() => {
const { button, html, sign } = Pessimist;

const SPEEDS = [['0.5', '½×'], ['1', '1×'], ['2', '2×'], ['4', '4×']];
/** The elements in which the user types text. */
const TEXT = 'textarea, [contenteditable], input:not([type=range], [type=number], [type=checkbox], [type=radio], [type=button])';
/** The elements that have their own use for Space. */
const PRESSABLE = 'button, select, summary, [role=button], [type=checkbox], [type=radio], [type=button]';

return class Controls {
  /** @param {Player} player */
  constructor(player) {
    this.player = player;
    /** Whether the user moves the focus with the keyboard. Only then does Space press the button that has the focus. */
    this.isTabbing = false;
    this.isDragging = false;
    /** Whether the player has taken the last press of Space. */
    this.tookSpace = false;
    this.slider = html('input', {
      type: 'range', min: 0, step: 1, 'aria-label': 'position in the run',
      oninput: () => {
        const at = +this.slider.value;
        this.isDragging = true;
        player.jump(at >= +this.slider.max ? Infinity : at);
      },
      onchange: () => { this.isDragging = false; player.draw(); },
    });
    const named = (/** @type {string} */ title) => ({ title, 'aria-label': title });
    this.toggle = button('Play', () => player.toggle(), { class: 'play', title: 'play or pause (Space)' });
    this.left = html('span', { class: 'left' });
    const enlarge = () => { player.screen.toggleLarge(); player.fit(); };
    this.large = button(html('span', {}, 'Large text'), enlarge, { class: 'large', ...named('Large text') });
    this.track = html('div', { class: 'track' }, this.slider);
    const speed = html('select', { 'aria-label': 'speed', onchange: () => { player.speed = +speed.value; player.draw(); } },
      ...SPEEDS.map(([value, label]) => html('option', { value, selected: value === '1' }, label)));
    this.bar = html('div', { class: 'bar' }, this.track, html('div', { class: 'controls' },
      button(sign('first'), () => player.leap(-1), named('previous moment (Shift + left arrow)')),
      button(sign('back'), () => player.step(-1), named('step back (left arrow)')),
      this.toggle,
      button(sign('on'), () => player.step(1), named('step forward (right arrow)')),
      button(sign('next'), () => player.leap(1), named('next moment (Shift + right arrow)')),
      speed, this.large, this.left));
    document.addEventListener('pointerdown', () => { this.isTabbing = false; }, true);
    document.addEventListener('keydown', event => this.key(event), true);
    // Firefox presses a button when Space is released.
    document.addEventListener('keyup', event => { if (event.key === ' ' && this.tookSpace) event.preventDefault(); }, true);
  }

  /**
   * Prepares the slider for another film.
   * @param {HTMLElement} marks
   */
  load(marks) {
    this.slider.max = String(Math.round(this.player.timeline.last.shown));
    this.track.querySelector('.marks')?.remove();
    this.track.prepend(marks);
  }

  /** @param {boolean} isOver */
  draw(isOver) {
    const { at, playing, speed, timeline } = this.player;
    const left = Math.ceil((timeline.last.shown - at) / 1000 / speed);
    const label = playing ? 'Pause' : isOver ? 'Again' : 'Play';
    this.large.setAttribute('aria-pressed', String(this.player.screen.isLarge));
    this.slider.value = String(Math.round(at));
    this.left.textContent = `${Math.floor(left / 60)}:${String(left % 60).padStart(2, '0')} left`;
    if (this.toggle.textContent !== label) this.toggle.textContent = label;
  }

  /**
   * Returns whether a key belongs to the element that has the focus.
   * @param {KeyboardEvent} event
   */
  isForTarget(event) {
    const target = event.composedPath()[0];
    if (!(target instanceof Element)) return false;
    if (target.closest('dialog') || target.matches(TEXT)) return true;
    if (event.key === ' ') return this.isTabbing && target.matches(PRESSABLE);
    return target.matches('[type=number]') || (this.isTabbing && target.matches('select'));
  }

  /** @param {KeyboardEvent} event */
  key(event) {
    const { player } = this;
    if (event.key === 'Tab') this.isTabbing = true;
    this.tookSpace = false;
    if (event.ctrlKey || event.altKey || event.metaKey || !player.takesKey(event.key) || this.isForTarget(event)) return;
    /** @type {Record<string, (() => void) | undefined>} */
    const actions = {
      ' ': () => { if (!event.repeat) player.toggle(); },
      ArrowRight: () => event.shiftKey ? player.leap(1) : player.step(1),
      ArrowLeft: () => event.shiftKey ? player.leap(-1) : player.step(-1),
      Home: () => player.jump(0),
      End: () => player.jump(Infinity),
    };
    if (event.key === 'Escape') player.unchoose();
    const action = actions[event.key];
    if (!action) return;
    event.preventDefault();
    event.stopPropagation();
    this.tookSpace = event.key === ' ';
    action();
  }
};
})();
