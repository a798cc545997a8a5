// Regions as cards on a ring, and the links between them.
import { press } from "./control.js";
import { attribute, blurOnEnterOrEscape, bytes, clock, disks, fill, h, duration, number, signed, svg, table, text } from "./dom.js";
import { faultsOf, makeFaults, showFaults } from "./faults.js";
import { partitionedNodes, partitionedRegions, links } from "./links.js";
import { choose, colorOf, setEntryNode, entryOf, hasSiblings, model, nodesOf, USERS, regionOf } from "./state.js";
import { drawDots, keepInside, makeWire, placeWires, showWire, describeLink } from "./wires.js";

const MARGIN = 2;
/** How long a card shows the response to a tap. */
const TAPPED_MS = 6000;
const ACCEPTING = "accepting writes";
const cards = new Map();
let stage;
let canvas;
let post;
let linksTable;

export function makeTopology() {
  canvas = svg("svg", { class: "wires", "aria-hidden": "true" });
  stage = h("div", { className: "ring" }, canvas, makeFaults());
  model.regions.forEach((region) => {
    const card = makeCard(region);
    cards.set(region, card);
    stage.append(card.element);
  });
  model.regions.forEach((a, i) => model.regions.slice(i + 1).forEach((b) => makeWire(a, b, canvas, stage)));
  stage.dataset.rows = model.regions.length > 4 ? 3 : model.regions.length > 2 ? 2 : 1;
  new ResizeObserver(place).observe(stage);
  requestAnimationFrame(drawDots);
  return h("section", { className: "stage", ariaLabel: "Regions" }, h("div", { className: "row" }, h("h2", { className: "push", text: "One post, counted in every region" }), makePostField()), stage);
}

function makePostField() {
  post = h("input", { id: "post", spellcheck: false, autocomplete: "off", maxLength: 128, onchange: () => post.value.trim() && choose({ post: post.value.trim() }) });
  post.setAttribute("list", "posts");
  blurOnEnterOrEscape(post, () => model.post);
  const posts = ["sunrise", "dev-sunrise", "dev-cats", "dev-release", "dev-lunch"].map((value) => h("option", { value }));
  return h("div", { className: "row" }, h("label", { htmlFor: "post", className: "muted", text: "Post" }), post, h("datalist", { id: "posts" }, ...posts));
}

export function makeLinksTable() {
  linksTable = table("Links between regions", ["Link", "Staleness", "Sent/s", "Received/s", "~State"]);
  return linksTable.element;
}

function makeCard(region) {
  const count = h("span", { className: "count" });
  const unit = h("span", { className: "unit" });
  const statusLine = h("span", { className: "status" });
  const faults = h("button", {
    type: "button",
    className: "faults quiet",
    text: "Faults",
    ariaLabel: "Faults of " + region,
    ariaHasPopup: "dialog",
    onclick: () => showFaults(region, faultsOf(region), faults),
  });
  const hearts = USERS.map((user) => {
    const button = h("button", {
      type: "button",
      className: "heart",
      onclick: () => press(region, user).catch((problem) => text(statusLine, problem.message)),
    });
    return { user, button };
  });
  const nodes = nodesOf(region).map((name) => h("button", { type: "button", className: "node", value: name, onclick: () => setEntryNode(name) }));
  const element = h(
    "article",
    { className: "card " + colorOf(region), ariaLabel: "Region " + region },
    h("header", {}, h("h3", { className: "name", text: region }), faults),
    h("p", { className: "numbers" }, count, " ", unit),
    hasSiblings() ? h("div", { className: "nodes", role: "group", ariaLabel: "Nodes of " + region }, ...nodes) : null,
    h("div", { className: "hearts" }, ...hearts.map((heart) => heart.button)),
    statusLine,
  );
  return { element, count, unit, statusLine, hearts, nodes };
}

/** Shows a node on its region's card: its name, its count, and whether it has a problem. */
function showNode(button, known, isPartitioned) {
  const name = button.value;
  const [words, bad] = isPartitioned ? ["is partitioned", true] : issueOf(known);
  text(button, known.vector ? `${name} ${bad ? "!" : "\u00b7"} ${number(known.vector.count)}` : name);
  attribute(button, "title", `${name}${words ? ": " + words : ""}. Click to tap and read at this node`);
  attribute(button, "aria-pressed", entryOf(regionOf(name)) === name);
  button.classList.toggle("bad", bad);
}

function showCard(region, now) {
  const card = cards.get(region);
  const viewpoint = model.from === "all" ? region : model.from;
  const aside = viewpoint !== region;
  // If one region is selected, the page shows only the data that this region has.
  const known = aside ? {} : (now.of[region] ?? {});
  const { vector, down } = known;
  text(card.count, vector ? number(vector.count) : "\u2013");
  text(card.unit, vector?.count === 1 ? "like" : "likes");
  for (const { user, button } of card.hearts) {
    const liked = Boolean(known.liked?.[user]);
    text(button, (liked ? "\u2665 " : "\u2661 ") + user);
    attribute(button, "aria-pressed", liked);
    attribute(button, "title", `${liked ? "Unlike" : "Like"} ${model.post} as ${user} in ${region}`);
  }
  const partitioned = aside ? [] : partitionedNodes(now);
  for (const button of card.nodes) showNode(button, aside ? {} : now.of[button.value], partitioned.includes(button.value));
  const [words, bad] = aside ? [`as seen by ${viewpoint}`, false] : statusOf(known, now.at);
  const isIsolated = !aside && partitionedRegions(now).some((each) => each.region === region);
  text(card.statusLine, isIsolated && words === ACCEPTING ? "still " + words : words);
  card.element.classList.toggle("isolated", isIsolated);
  attribute(card.statusLine, "title", words);
  card.statusLine.classList.toggle("bad", bad);
  card.element.classList.toggle("lost", Boolean(down));
}

/** Returns a node's status text, and whether it indicates a problem. With siblings, the text states the durability. */
function statusOf(known, at) {
  const { status, tapped } = known;
  const [words, bad] = issueOf(known);
  if (!hasSiblings() || !status) return [words, bad];
  if (tapped && at - tapped.at < TAPPED_MS) return [`${tapped.user} at ${tapped.home}: ${disks(tapped.durability)}`, tapped.durability === "node"];
  return bad ? [words, bad] : ["writes on " + disks(status.durability), status.durability === "node"];
}

/** Returns a description of a node's own state, and whether it indicates a problem. */
function issueOf({ down, status, clock: offset, disk }) {
  if (down) return [`has not responded for ${clock(Date.now() - down.since)}: ${down.why}`, true];
  if (status && !status.ready) return ["rejecting writes: " + status.reasons[0], true];
  if (disk?.fail) return ["disk failing", true];
  if (offset) return [`clock ${signed(offset / 1000)} s`, true];
  if (disk?.fsync_delay_ms) return [`each fsync + ${disk.fsync_delay_ms} ms`, true];
  return [status ? ACCEPTING : "", false];
}

/** Positions as fractions of the stage, from its center: the corners of a polygon, the first at the upper left. */
const PLACES = {
  1: [[0, 0]],
  2: [[-1, 0], [1, 0]],
  3: [[-1, -1], [1, -1], [0, 1]],
  4: [[-1, -1], [1, -1], [1, 1], [-1, 1]],
};

function shares(n) {
  const turn = (i) => (2 * Math.PI * i) / n - Math.PI / 2;
  return PLACES[n] ?? model.regions.map((_, i) => [Math.cos(turn(i)), Math.sin(turn(i))]);
}

function place() {
  const box = { width: stage.clientWidth, height: stage.clientHeight };
  const first = cards.get(model.regions[0]).element;
  if (box.width === 0 || getComputedStyle(first).position !== "absolute") return;
  const [w, t] = [first.offsetWidth, first.offsetHeight];
  canvas.setAttribute("viewBox", `0 0 ${box.width} ${box.height}`);
  const middle = {};
  shares(model.regions.length).forEach(([across, down], i) => {
    const x = box.width / 2 + across * (box.width / 2 - w / 2 - MARGIN);
    const y = box.height / 2 + down * (box.height / 2 - t / 2 - MARGIN);
    middle[model.regions[i]] = [x, y];
    const { style } = cards.get(model.regions[i]).element;
    style.left = x - w / 2 + "px";
    style.top = y - t / 2 + "px";
  });
  placeWires(middle, [w / 2 + 4, t / 2 + 4], box);
  keepInside(box.width);
}

export function showTopology(now) {
  const all = links(now);
  model.regions.forEach((region) => showCard(region, now));
  all.forEach(showWire);
  if (!stage.dataset.placed) {
    stage.dataset.placed = "yes";
    place();
  }
  keepInside(stage.clientWidth);
  if (document.activeElement !== post && post.value !== model.post) post.value = model.post;
  fill(
    linksTable.body,
    all.map((link) => [
      `${link.a} \u2194 ${link.b}`,
      duration(link.lag),
      bytes(link.there.rate),
      bytes(link.back.rate),
      { text: describeLink(link), className: "words" },
    ]),
  );
}
