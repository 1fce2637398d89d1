// Draws the QR code of a link. `web/qr/lib.rs` encodes it.
/* global download */
/* exported drawQrCode */
'use strict';

/** @typedef {{ memory: WebAssembly.Memory, room(length: number): number, encode(): number, squares(): number }} QrEncoder */

/** The width of the light border, in squares: ISO/IEC 18004. */
const QUIET_ZONE = 4;

/** @type {QrEncoder | null} */
let qrEncoder = null;

/** @param {string} name @param {Record<string, string>} attributes */
function svgElement(name, attributes) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  return element;
}

/** @param {string} address */
async function drawQrCode(address) {
  qrEncoder ??= /** @type {QrEncoder} */ ((await WebAssembly.instantiate(await (await download('qr.wasm')).arrayBuffer())).instance.exports);
  const bytes = new TextEncoder().encode(address);
  // Each call can move the memory, so it must come before the buffer is used.
  const room = qrEncoder.room(bytes.length);
  new Uint8Array(qrEncoder.memory.buffer, room, bytes.length).set(bytes);
  const side = qrEncoder.encode();
  if (side === 0) throw new Error('This link is too long for a QR code. Send the link itself.');
  const squares = new Uint8Array(qrEncoder.memory.buffer, qrEncoder.squares(), side * side);
  const square = (/** @type {number} */ index) => `M${index % side + QUIET_ZONE} ${Math.floor(index / side) + QUIET_ZONE}h1v1h-1z`;
  const whole = side + 2 * QUIET_ZONE;
  const svg = svgElement('svg', { viewBox: `0 0 ${whole} ${whole}`, role: 'img', 'aria-label': 'QR code of the link', 'shape-rendering': 'crispEdges' });
  // Some cameras read only dark squares on a light ground, so the colours do not follow the page's.
  svg.append(
    svgElement('path', { d: `M0 0h${whole}v${whole}H0z`, fill: '#fff' }),
    svgElement('path', { d: Array.from(squares, (isDark, index) => (isDark ? square(index) : '')).join(''), fill: '#000' }),
  );
  return svg;
}
