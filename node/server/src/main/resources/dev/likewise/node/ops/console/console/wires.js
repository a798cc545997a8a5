// Draws links as lines, on which dots show the traffic. A partitioned link is dashed.
import { attribute, clock, h, reducedMotion, svg, text } from "./dom.js";
import { faultsBetween, showFaults } from "./faults.js";
import { colorOf, model } from "./state.js";

/** Delays up to this are usual between continents. */
const DELAY_MS_NORMAL = 200;

const wires = new Map();

/** Makes the line and the label of the link of two regions. */
export function makeWire(a, b, canvas, stage) {
  const key = a + " " + b;
  const line = svg("line", { class: "wire-line" });
  const arc = svg("path", { class: "relay", fill: "none" });
  const dots = svg("g");
  const words = h("span");
  const label = h(
    "button",
    { type: "button", className: "wire", ariaHasPopup: "dialog", onclick: () => showFaults(key, faultsBetween(a, b), label) },
    h("span", { className: "ends", text: `${a} \u2194 ${b} ` }),
    words,
  );
  canvas.append(arc, line, dots);
  stage.append(label);
  wires.set(key, { a, b, line, arc, dots, label, words, ends: null, flights: [], sent: {} });
}

export function showWire(link) {
  const wire = wires.get(link.a + " " + link.b);
  const broken = link.partitioned || link.down;
  wire.line.classList.toggle("broken", broken);
  wire.line.classList.toggle("half", link.half);
  wire.arc.classList.toggle("shown", Boolean(link.relay));
  text(wire.words, describeLink(link));
  wire.label.classList.toggle("bad", broken || link.half);
  wire.label.classList.toggle("warn", !broken && !link.half && (Math.max(link.there.delay, link.back.delay) > DELAY_MS_NORMAL || link.there.loss + link.back.loss > 0));
  attribute(wire.label, "aria-label", `${link.a} \u2194 ${link.b} ${describeLink(link)}. Inject a fault`);
  send(wire, link);
}

export function describeLink(link) {
  if (link.unknown) return "unknown";
  const since = link.since ? " " + clock(Date.now() - link.since) : "";
  const relayed = link.relay ? ` · via ${link.relay}` : "";
  if (link.partitioned) return `partitioned${since}${relayed}`;
  if (link.half) {
    const [from, to] = link.there.partitioned ? [link.a, link.b] : [link.b, link.a];
    return `${from} \u2192 ${to} partitioned${since}${relayed}`;
  }
  if (link.down) return "down" + relayed;
  const delay = Math.max(link.there.delay, link.back.delay);
  const loss = Math.max(link.there.loss, link.back.loss);
  return "connected" + (delay ? ` · +${delay} ms` : "") + (loss ? ` · ${Math.round(loss * 100)} % lost` : "");
}

/** Adds dots in the sender's color for the traffic since the last poll. More traffic gives more dots. */
function send(wire, link) {
  // The phone layout has no lines, so nothing would move or remove the dots.
  if (!wire.ends || reducedMotion.matches || document.visibilityState !== "visible") return;
  for (const [from, way, state] of [[link.a, 1, link.there], [link.b, -1, link.back]]) {
    const at = model.live[from]?.linksAt;
    if (!at || wire.sent[from] === at) continue;
    wire.sent[from] = at;
    if (state.partitioned || link.down || state.rate <= 0) continue;
    const dots = Math.min(4, Math.ceil(Math.log10(1 + state.rate) / 2));
    for (let i = 0; i < dots; i++) {
      const dot = svg("circle", { r: 3.2, cx: -99, class: "dot " + colorOf(from) });
      wire.dots.append(dot);
      wire.flights.push({ dot, way, begins: performance.now() + (i * 1000) / dots });
    }
  }
}

/** Moves the dots, from frame to frame. */
export function drawDots(now) {
  for (const wire of wires.values()) {
    if (!wire.ends) continue;
    const [x1, y1, x2, y2] = wire.ends;
    wire.flights = wire.flights.filter(({ dot, way, begins }) => {
      const share = (now - begins) / 1100;
      if (share > 1) {
        dot.remove();
        return false;
      }
      const along = way > 0 ? share : 1 - share;
      dot.setAttribute("cx", share < 0 ? -99 : x1 + (x2 - x1) * along);
      dot.setAttribute("cy", share < 0 ? -99 : y1 + (y2 - y1) * along);
      return true;
    });
  }
  requestAnimationFrame(drawDots);
}

/** Draws all lines, given the center of each region's card and the size of a card. */
export function placeWires(middle, half, box) {
  for (const wire of wires.values()) wireEnds(wire, middle[wire.a], middle[wire.b], half, box);
}

/** The size of a label depends on its text. */
export function keepInside(width) {
  for (const wire of wires.values()) {
    if (!wire.ends || !wire.label.offsetWidth) continue;
    const half = wire.label.offsetWidth / 2 + 4;
    const left = Math.max(half, Math.min(width - half, (wire.ends[0] + wire.ends[2]) / 2)) + "px";
    if (wire.label.style.left !== left) wire.label.style.left = left;
  }
}

/** From the edge of one card to that of the other. */
function wireEnds(wire, [ax, ay], [bx, by], [hw, hh], box) {
  const [dx, dy] = [bx - ax, by - ay];
  const share = Math.min(hw / Math.abs(dx || 1e-9), hh / Math.abs(dy || 1e-9), 0.48);
  const ends = [ax + dx * share, ay + dy * share, bx - dx * share, by - dy * share];
  wire.ends = ends;
  ["x1", "y1", "x2", "y2"].forEach((name, i) => wire.line.setAttribute(name, ends[i].toFixed(1)));
  const [mx, my] = [(ends[0] + ends[2]) / 2, (ends[1] + ends[3]) / 2];
  const [cx, cy] = [box.width / 2 + (box.width / 2 - mx) * 0.35, box.height / 2 + (box.height / 2 - my) * 0.35];
  wire.arc.setAttribute("d", `M${ends[0]} ${ends[1]} Q${cx} ${cy} ${ends[2]} ${ends[3]}`);
  const { style } = wire.label;
  style.left = Math.max(wire.label.offsetWidth / 2, Math.min(box.width - wire.label.offsetWidth / 2, mx)) + "px";
  style.top = my + "px";
}
