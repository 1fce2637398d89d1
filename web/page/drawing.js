// Reads the markup of a space-time diagram. A visitor's code can forge it, so it may contain nothing that runs, loads or links to anything.
/* exported readDrawing */
'use strict';

const DRAWN_ELEMENTS = new Set('style div svg g rect path circle text desc'.split(' '));
const DRAWN_ATTRIBUTES = new Set([
  ...'xmlns id class width height viewBox x y cx cy r rx d transform data-s data-r'.split(' '),
  ...'fill opacity stroke stroke-width stroke-dasharray font-family font-size font-weight text-anchor'.split(' '),
]);

/** Returns whether a piece of CSS can name no address: it has no escapes, and only known functions and rules. @param {string} css */
function isPlainStyle(css) {
  const functions = [...css.matchAll(/([\w-]*)\(/g)].map(found => found[1]);
  return !/\\|@(?!media )/.test(css) && functions.every(name => ['', 'translate', 'scale', 'invert', 'hue-rotate'].includes(name));
}

/** Returns the elements of a diagram. Throws if there is anything else among them. @param {string} markup */
function readDrawing(markup) {
  // The content of a template is inert.
  const { content } = Object.assign(document.createElement('template'), { innerHTML: markup });
  for (const element of content.querySelectorAll('*')) {
    const isPlain = DRAWN_ELEMENTS.has(element.localName)
      && [...element.attributes].every(({ name, value }) => DRAWN_ATTRIBUTES.has(name) && isPlainStyle(value))
      && (element.localName !== 'style' || (element.childElementCount === 0 && isPlainStyle(element.textContent)));
    if (!isPlain) throw new Error(`The diagram is not shown: its element "${element.localName}" is more than a drawing.`);
  }
  return content;
}
