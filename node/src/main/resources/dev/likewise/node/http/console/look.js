// Polls the nodes while the page is visible.
import { hash } from "./dom.js";
import { agreement, links } from "./links.js";
import { lookAtMembers } from "./members.js";
import { reach, id } from "./net.js";
import { allNodes, changed, enter, follow, know, model, moment, node, nodesOf, note, PEOPLE, regionOf } from "./state.js";

/** A hidden page does not poll. A node that does not answer is polled less often. */
const WAIT_MS_MAX = 8000;
const LOOK_MS = 500;
const QUICK_MS = 120;
const KEPT_MS = 120_000;

/** Repeats an action while the page is visible. */
export function every(period, task) {
  let failures = 0;
  const turn = async () => {
    if (document.visibilityState === "visible") {
      try {
        await task();
        failures = 0;
      } catch {
        failures++;
      }
    }
    setTimeout(turn, Math.min(WAIT_MS_MAX, period() * 2 ** Math.min(failures, 4)));
  };
  turn();
}

export async function start() {
  const origin = reach("");
  const { regions } = await origin.get("/_dev");
  model.regions = [...new Set(regions.map((each) => each.region))];
  for (const each of regions) {
    (model.nodes[each.region] ??= []).push(each.node);
    model.ports[each.node] = each;
    node[each.node] = reach("/_dev/" + each.node);
    model.live[each.node] = { moves: [], liked: {} };
  }
  for (const region of model.regions) enter(nodesOf(region)[0]);
  follow();
  addEventListener("hashchange", follow);
  const { settings } = await node[model.regions[0]].get("/v1/admin/config");
  model.insecure = settings.insecure === "true";
  for (const name of allNodes()) {
    every(() => (Date.now() < model.quickUntil ? QUICK_MS : LOOK_MS), () => lookAtPost(name));
    every(() => 1000, () => lookAtLinks(name));
    every(() => 2000, () => lookAtNode(name));
    every(() => 4000, () => lookAtPeople(name));
  }
  every(() => 3000, lookAtMembers);
  every(() => LOOK_MS, async () => remember());
}

async function lookAtPost(name) {
  const { post } = model;
  const before = model.live[name];
  try {
    const vector = await node[name].get(`/v1/posts/${id(post)}/vector`);
    if (post !== model.post) return;
    const at = Date.now();
    const fingerprint = fingerprintOf(vector);
    know(name, { vector, at, fingerprint, down: null, moves: moves(before, regionOf(name), vector, at) });
    if (before.fingerprint !== fingerprint) settled();
  } catch (problem) {
    know(name, { down: before.down ?? { since: Date.now(), why: problem.message } });
    throw problem;
  }
}

/** A hash of the columns only. It is equal on nodes that count the same. */
function fingerprintOf(vector) {
  const columns = Object.values(vector.regions).flatMap((region) => Object.entries(region.replicas));
  const words = columns.map(([replica, column]) => `${replica} ${column.likes} ${column.unlikes}`).sort();
  return (hash(words.join("\n")) & 0xffff).toString(16).padStart(4, "0");
}

/** How often a region's own column changed in the last half minute. */
function moves(before, region, vector, at) {
  const own = vector.regions[region] ?? { likes: 0, unlikes: 0 };
  const all = own.likes + own.unlikes;
  return [...(before.moves ?? []), { at, all }].filter((move) => at - move.at < 30_000);
}

async function lookAtLinks(name) {
  const [{ peers }, { links }] = await Promise.all([
    node[name].get("/v1/admin/peers"),
    node[name].get("/v1/admin/links"),
  ]);
  const at = Date.now();
  const before = model.live[name].peers ?? {};
  const now = {};
  for (const peer of peers) {
    const other = peer.replica.split("/")[1];
    const known = before[other];
    const seconds = known ? (at - known.at) / 1000 : 0;
    const rate = seconds > 0 ? Math.max(0, peer.bytes_out - known.bytes_out) / seconds : 0;
    now[other] = { ...peer, at, rate };
  }
  const faults = {};
  for (const [peer, list] of Object.entries(links)) faults[peer.split("/")[1]] = list;
  know(name, { peers: now, faults, linksAt: at });
  noteCuts();
}

async function lookAtNode(name) {
  const [status, clock, disk] = await Promise.all([
    node[name].get("/v1/admin/status"),
    node[name].get("/v1/admin/clock"),
    node[name].get("/v1/admin/disk"),
  ]);
  know(name, { status, clock: clock.offset_ms, disk });
}

async function lookAtPeople(name) {
  const { post } = model;
  const answers = await Promise.all(
    PEOPLE.map((user) => node[name].post("/v1/likes:lookup", { posts: [post] }, { user })),
  );
  if (post !== model.post) return;
  know(name, { liked: Object.fromEntries(PEOPLE.map((user, i) => [user, answers[i].posts[post].liked])) });
}

/** After a change: polls at once, and more often for a while. */
export function look(place) {
  model.quickUntil = Date.now() + 3000;
  const names = place ? nodesOf(place) : allNodes();
  return Promise.allSettled(names.flatMap((each) => [lookAtLinks(each), lookAtNode(each), lookAtPost(each)]));
}

function remember() {
  const at = Date.now();
  model.history.push({ at, of: { ...model.live } });
  while (model.history[0].at < at - KEPT_MS) model.history.shift();
  model.events = model.events.filter((event) => event.at >= at - KEPT_MS);
  changed();
}

let healing = null;

function noteCuts() {
  const now = { at: Date.now(), of: model.live };
  let healed = false;
  for (const { a, b, there, back } of links(now)) {
    for (const [from, to, state] of [[a, b, there], [b, a, back]]) {
      const key = from + ">" + to;
      if (state.cut && !model.cuts.has(key)) model.cuts.set(key, now.at);
      if (!state.cut && model.cuts.delete(key)) healed = true;
    }
  }
  if (healed) {
    model.quickUntil = now.at + 6000;
    healing = { since: now.at };
    settled();
  }
}

/** Reports once after a heal how long the regions took to agree. */
function settled() {
  if (!healing || model.cuts.size > 0 || !agreement(moment()).same) return;
  note("counts agreed within " + Math.max(0.1, (Date.now() - healing.since) / 1000).toFixed(1) + " s of the heal");
  healing = null;
}
