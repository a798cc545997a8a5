// Combines the answers of all nodes: links, cuts, agreement.
import { allNodes, hasSiblings, model, nodesOf, regionOf } from "./state.js";

/** The faults from one node to another, combined from both ends of the link. */
function way(of, from, to) {
  const out = (of[from]?.faults?.[to] ?? []).filter((fault) => fault.direction !== "in");
  const into = (of[to]?.faults?.[from] ?? []).filter((fault) => fault.direction !== "out");
  const all = [...out, ...into];
  return {
    cut: all.some((fault) => fault.state === "cut"),
    delay: all.reduce((sum, fault) => sum + fault.delay_ms, 0),
    loss: 1 - all.reduce((left, fault) => left * (1 - fault.loss), 1),
    rate: of[from]?.peers?.[to]?.rate ?? 0,
    up: of[from]?.peers?.[to]?.state === "up",
  };
}

/** All ways from one region to another, as one. Data passes as long as one way is open. */
function direction(of, from, to) {
  const ways = nodesOf(from).flatMap((a) => nodesOf(to).map((b) => way(of, a, b)));
  return {
    cut: ways.every((each) => each.cut),
    delay: Math.max(...ways.map((each) => each.delay)),
    loss: Math.max(...ways.map((each) => each.loss)),
    rate: ways.reduce((sum, each) => sum + each.rate, 0),
    age: Math.min(...nodesOf(to).map((name) => of[name]?.vector?.lag_ms[from] ?? 0)),
    up: ways.some((each) => each.up),
    since: model.cuts.get(from + ">" + to),
  };
}

/** All links between regions, each once. */
export function links(now) {
  const found = [];
  model.regions.forEach((a, i) => {
    for (const b of model.regions.slice(i + 1)) {
      const there = direction(now.of, a, b);
      const back = direction(now.of, b, a);
      const down = !there.up && !back.up;
      const since = Math.min(there.since ?? Infinity, back.since ?? Infinity);
      found.push({
        a,
        b,
        there,
        back,
        cut: there.cut && back.cut,
        half: there.cut !== back.cut,
        down: down && Boolean(now.of[a]?.peers),
        since: since === Infinity ? null : since,
        /** The age of the data that two regions have of each other, in ms. Returns the larger age. */
        lag: Math.max(there.age, back.age),
        relay: null,
      });
    }
  });
  for (const link of found) link.relay = relayOf(link, found, now);
  return found;
}

/** How many changes of a region's columns another region has not received. Each node knows its own column best. */
export function missing(now, region, of) {
  const columns = (place) => now.of[place]?.vector?.regions[of]?.replicas ?? {};
  const moves = (column) => (column ? column.likes + column.unlikes : 0);
  const own = nodesOf(of).flatMap((name) => Object.entries(columns(name)).filter(([replica]) => replica.split("/")[1] === name));
  return own.reduce((sum, [replica, column]) => sum + Math.max(0, moves(column) - moves(columns(region)[replica])), 0);
}

/** A few changes are always on their way. More than that is not normal. */
const UNDER_WAY = 5;

/** The region that relays between two regions whose link is cut: a path exists, and their data keeps up. */
function relayOf(link, all, now) {
  if (!(link.cut || link.half || link.down)) return null;
  if (missing(now, link.a, link.b) > UNDER_WAY || missing(now, link.b, link.a) > UNDER_WAY) return null;
  const open = (x, y) => all.some((l) => !l.cut && !l.half && !l.down && [l.a, l.b].includes(x) && [l.a, l.b].includes(y));
  return model.regions.find((c) => c !== link.a && c !== link.b && open(c, link.a) && open(c, link.b)) ?? null;
}

/** The regions that are cut off in both directions, and since when. */
export function cutOff(now) {
  const all = links(now);
  return model.regions.flatMap((region) => {
    const own = all.filter((link) => link.a === region || link.b === region);
    if (own.length === 0 || !own.every((link) => link.cut)) return [];
    return [{ region, since: Math.max(...own.map((link) => link.since ?? Date.now())) }];
  });
}

/** The nodes that are cut off from all their siblings. If one of two nodes has no link at all, only that one. */
export function cutOffNodes(now) {
  if (!hasSiblings()) return [];
  const isCut = (name, others) => others.every((other) => other === name || way(now.of, name, other).cut);
  return model.regions.flatMap((region) => {
    const apart = nodesOf(region).filter((name) => isCut(name, nodesOf(region)));
    const alone = apart.filter((name) => isCut(name, allNodes()));
    return alone.length ? alone : apart;
  });
}

/** How many records of a node no other region has. A copy at a sibling does not count. */
export function waitingAt(now, name) {
  const far = Object.values(now.of[name].peers ?? {}).filter((peer) => peer.region && peer.region !== regionOf(name));
  return far.length ? Math.min(...far.map((peer) => peer.lag_records)) : 0;
}

/** Whether all nodes answer, have the same columns and show the same count. */
export function agreement(now) {
  const heard = allNodes().filter((name) => now.of[name]?.vector && !now.of[name].down);
  const counts = heard.map((name) => now.of[name].vector.count);
  const spread = heard.length ? Math.max(...counts) - Math.min(...counts) : 0;
  const prints = new Set(heard.map((name) => now.of[name].fingerprint));
  return { heard, spread, same: heard.length === allNodes().length && prints.size === 1, prints: prints.size };
}
