// Makes a space-time diagram react to the pointer and to scrolling. `page.rs` writes its data.
/* exported markDiagram */

/** @typedef {{ events: number[], node: number, first: number, known: number[], text: string }} Dot The steps of a node in one column. */

/**
 * Returns a function that marks a time, given in microseconds, and scrolls there.
 * @param {Document | ShadowRoot | HTMLElement} root
 * @param {{ dots: Dot[], scale: [time: number, x: number][], bottom: number }} data
 */
function markDiagram(root, { dots, scale, bottom }) {
  // A page is read from nearer than a slide.
  const ZOOM = 0.72;
  const find = (/** @type {string} */ selector) => /** @type {SVGSVGElement[]} */ ([...root.querySelectorAll(selector)]);
  const [[svg], [told], [names], steps, arrows] = ['svg', '#told', '#names', '.events', '.message'].map(find);
  const scroller = root instanceof ShadowRoot ? root.host : root instanceof Document ? root.documentElement : root;
  const hint = told.textContent;
  const dotOf = new Map(dots.flatMap(dot => dot.events.map(event => [event, dot])));

  /** A step knows another one if its vector has at least that step's number. @param {Dot | undefined} one @param {Dot | undefined} other */
  const knows = (one, other) => Boolean(one && other && one.known[other.node] >= other.first);

  /** Marks the past and the future of a step, or nothing. @param {Dot} [here] */
  function point(here) {
    /** @param {Dot | undefined} first @param {Dot | undefined} last */
    const relation = (first, last) => knows(here, last) ? 'past' : knows(first, here) ? 'future' : '';
    svg.classList.toggle('chosen', Boolean(here));
    dots.forEach((dot, index) => steps[index].setAttribute('class', `events ${dot === here ? 'here' : relation(dot, dot)}`));
    for (const arrow of arrows) {
      arrow.setAttribute('class', `message ${relation(dotOf.get(Number(arrow.dataset.s)), dotOf.get(Number(arrow.dataset.r)))}`);
    }
    told.textContent = here?.text ?? hint;
  }

  /** Keeps the names and the texts around the lanes in view. */
  function follow() {
    for (const part of find('.fixed')) part.setAttribute('transform', `translate(${scroller.scrollLeft / ZOOM} 0)`);
  }

  /** @param {string} name @param {Record<string, string | number>} attributes @param {(Element | string)[]} children */
  function shape(name, attributes, ...children) {
    const made = document.createElementNS(svg.namespaceURI, name);
    for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, String(value));
    made.append(...children);
    return made;
  }

  /** @param {number} time */
  function positionOf(time) {
    const next = scale.findIndex(([begin]) => begin > time);
    if (next <= 0) return Number(scale.at(next)?.[1] ?? 0);
    const [[begin, left], [end, right]] = scale.slice(next - 1, next + 1);
    return Number(left) + (right - left) * (time - begin) / (end - begin);
  }

  svg.style.width = `${svg.viewBox.baseVal.width * ZOOM}px`;
  svg.style.height = 'auto';
  (root instanceof Document ? root : scroller).addEventListener('scroll', follow);
  steps.forEach((step, index) => {
    step.addEventListener('mouseenter', () => point(dots[index]));
    step.addEventListener('mouseleave', () => point());
  });

  return (/** @type {number} */ time, /** @type {string} */ label) => {
    const [x, width] = [positionOf(time), label.length * 10 + 14];
    const tag = shape('rect', { x: -width / 2, y: -22, width, height: 23, rx: 5 });
    find('#now, #line').forEach(old => old.remove());
    names.before(shape('path', { id: 'line', d: `M${x} 0V${Number(bottom)}` }));
    names.after(shape('g', { id: 'now', transform: `translate(${x} 0)` }, tag, shape('text', { y: -4, 'text-anchor': 'middle' }, label)));
    scroller.scrollLeft = x * ZOOM - scroller.clientWidth / 2;
    follow();
  };
}
