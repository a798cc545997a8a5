// Polls the nodes while the page is visible.
import { convergence, isDivided, largestLag, links } from "./links.js";
import { pollLikers } from "./likers.js";
import { clientFor, every, id } from "./net.js";
import { allNodes, changed, choose, setEntryNode, applyFragment, updateNode, model, snapshot, node, nodesOf, USERS } from "./state.js";
import { tapLogOf } from "./taps.js";

const POLL_MS = 500;
const QUICK_MS = 120;
const KEPT_MS = 120_000;
/** After a longer gap between polls, as in a hidden tab, the page cannot tell when a partition began. */
const GAP_MS_MAX = 10_000;

export async function start() {
  const origin = clientFor("");
  const { regions } = await origin.get("/_dev");
  model.regions = [...new Set(regions.map((each) => each.region))];
  for (const each of regions) {
    (model.nodes[each.region] ??= []).push(each.node);
    model.ports[each.node] = each;
    node[each.node] = clientFor("/_dev/" + each.node);
    model.live[each.node] = { liked: {} };
  }
  for (const region of model.regions) setEntryNode(nodesOf(region)[0]);
  // A reader who comes from the quick start expects to see the like that they have just sent.
  if (!location.hash && (await origin.get("/v1/posts/sunrise/vector").catch(() => ({}))).count) choose({ post: "sunrise" });
  applyFragment();
  addEventListener("hashchange", applyFragment);
  const { settings } = await node[model.regions[0]].get("/v1/admin/config");
  model.insecure = settings.insecure === "true";
  model.hasComments = settings.features.split(",").includes("comments");
  for (const name of allNodes()) {
    every(() => (Date.now() < model.quickUntil ? QUICK_MS : POLL_MS), () => pollPost(name));
    every(() => 1000, () => pollLinks(name));
    every(() => 2000, () => pollNode(name));
    every(() => 4000, () => pollUserLikes(name));
  }
  every(() => 3000, pollLikers);
  every(() => POLL_MS, recordSample, POLL_MS / 4);
}

async function pollPost(name) {
  const { post } = model;
  const before = model.live[name];
  try {
    const vector = await node[name].get(`/v1/posts/${id(post)}/vector`);
    if (post !== model.post) return;
    updateNode(name, { vector, at: Date.now(), fingerprint: fingerprintOf(vector), down: null, invalid: false });
    trackConvergence();
  } catch (problem) {
    // A browser removes the ids "." and ".." from the path, which results in a 404.
    if ([400, 404, 414].includes(problem.status)) return updateNode(name, { invalid: post === model.post, down: null });
    updateNode(name, { down: before.down ?? { since: Date.now(), why: problem.message } });
    throw problem;
  }
}

/** Covers only the counter entries, so the result is equal on nodes that have converged. */
function fingerprintOf(vector) {
  const entries = Object.values(vector.regions).flatMap((region) => Object.entries(region.replicas));
  return entries.map(([replica, entry]) => `${replica} ${entry.likes} ${entry.unlikes}`).sort().join("\n");
}

async function pollLinks(name) {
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
  const wasWatching = at - (model.live[name].linksAt ?? 0) < GAP_MS_MAX;
  updateNode(name, { peers: now, faults, linksAt: at });
  trackPartitions(wasWatching);
}

async function pollNode(name) {
  const [status, clock, disk] = await Promise.all([
    node[name].get("/v1/admin/status"),
    node[name].get("/v1/admin/clock"),
    node[name].get("/v1/admin/disk"),
  ]);
  updateNode(name, { status, clock: clock.offset_ms, disk });
}

async function pollUserLikes(name) {
  const { post } = model;
  const responses = await Promise.all(
    USERS.map((user) => node[name].post("/v1/likes:lookup", { posts: [post] }, { user })),
  );
  if (post !== model.post) return;
  updateNode(name, { liked: Object.fromEntries(USERS.map((user, i) => [user, responses[i].posts[post].liked])) });
}

/** Polls immediately after a change, and more often for a while. */
export function poll(place) {
  model.quickUntil = Date.now() + 3000;
  const names = place ? nodesOf(place) : allNodes();
  return Promise.allSettled(names.flatMap((each) => [pollLinks(each), pollNode(each), pollPost(each), pollUserLikes(each)]));
}

function recordSample() {
  const now = snapshot();
  const counts = Object.fromEntries(model.regions.map((region) => [region, now.of[region].down ? null : (now.of[region].vector?.count ?? null)]));
  const partitions = links(now).filter((link) => link.partitioned || link.half).map((link) => `${link.a}\u2013${link.b}`);
  // The error of a plain PN-counter appears only when the regions have exchanged their likes.
  const error = isDivided(now) ? 0 : tapLogOf(model.post).plainError();
  const count = counts[model.regions[0]];
  model.history.push({ at: now.at, counts, plain: error && count !== null ? count + error : null, lag: largestLag(now), partitions });
  while (model.history[0].at < now.at - KEPT_MS) model.history.shift();
  changed();
}

function trackPartitions(wasWatching) {
  const now = snapshot();
  let healed = false;
  for (const { a, b, there, back } of links(now)) {
    for (const [from, to, state] of [[a, b, there], [b, a, back]]) {
      const key = from + ">" + to;
      if (state.partitioned && !model.partitions.has(key)) model.partitions.set(key, wasWatching ? now.at : null);
      if (!state.partitioned && model.partitions.delete(key)) healed = true;
    }
  }
  if (healed) {
    model.quickUntil = now.at + 6000;
    model.healed = { at: now.at, converged: false };
    trackConvergence();
  }
}

/** Under load the nodes are rarely identical, so it is enough that each has all writes from before the healing. */
function trackConvergence() {
  const { healed, live } = model;
  if (!healed || healed.converged) return;
  const hasCaughtUp = ({ vector, at }) => vector && Object.values(vector.staleness_ms).every((ms) => at - ms > healed.at);
  healed.converged = convergence(snapshot()).same || allNodes().every((name) => hasCaughtUp(live[name]));
}
