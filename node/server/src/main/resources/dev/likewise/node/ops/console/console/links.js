// Combines the responses of all nodes into link states, partitions and convergence.
import { allNodes, hasSiblings, model, nodesOf } from "./state.js";

/** Returns the faults from one node to another, combined from both ends of the link. */
function nodeLink(of, from, to) {
  const out = (of[from]?.faults?.[to] ?? []).filter((fault) => fault.direction !== "in");
  const into = (of[to]?.faults?.[from] ?? []).filter((fault) => fault.direction !== "out");
  const all = [...out, ...into];
  return {
    partitioned: all.some((fault) => fault.state === "partitioned"),
    delay: all.reduce((sum, fault) => sum + fault.delay_ms, 0),
    loss: 1 - all.reduce((left, fault) => left * (1 - fault.loss), 1),
    rate: of[from]?.peers?.[to]?.rate ?? 0,
    up: of[from]?.peers?.[to]?.state === "up",
  };
}

/** Combines all node links from one region to another. Data flows as long as one of them is open. */
function direction(of, from, to) {
  const nodeLinks = nodesOf(from).flatMap((a) => nodesOf(to).map((b) => nodeLink(of, a, b)));
  return {
    partitioned: nodeLinks.every((each) => each.partitioned),
    delay: Math.max(...nodeLinks.map((each) => each.delay)),
    loss: Math.max(...nodeLinks.map((each) => each.loss)),
    rate: nodeLinks.reduce((sum, each) => sum + each.rate, 0),
    age: Math.min(...nodesOf(to).map((name) => of[name]?.vector?.staleness_ms[from] ?? 0)),
    up: nodeLinks.some((each) => each.up),
    since: model.partitions.get(from + ">" + to),
  };
}

/** Returns all links between regions, each once. */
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
        partitioned: there.partitioned && back.partitioned,
        half: there.partitioned !== back.partitioned,
        down: down && Boolean(now.of[a]?.peers),
        unknown: [a, b].flatMap(nodesOf).every((name) => now.of[name]?.down),
        since: since === Infinity ? null : since,
        /** How stale the two regions' data about each other is, in ms: the larger of the two ages. */
        lag: Math.max(there.age, back.age),
        relay: null,
      });
    }
  });
  for (const link of found) link.relay = relayOf(link, found, now);
  return found;
}

/**
 * Returns how many changes to one region's counter entries another region lacks. Each node is the authority for its own
 * entry.
 */
export function missing(now, region, of) {
  const entries = (place) => now.of[place]?.vector?.regions[of]?.replicas ?? {};
  const changesOf = (entry) => (entry ? entry.likes + entry.unlikes : 0);
  const own = nodesOf(of).flatMap((name) => Object.entries(entries(name)).filter(([replica]) => replica.split("/")[1] === name));
  return own.reduce((sum, [replica, entry]) => sum + Math.max(0, changesOf(entry) - changesOf(entries(region)[replica])), 0);
}

/** A few changes are always in flight, but more than this indicates a backlog. */
const IN_FLIGHT_MAX = 5;

/** Returns the region that relays for two regions whose link has failed: a path exists, and their data keeps up. */
function relayOf(link, all, now) {
  if (!(link.partitioned || link.half || link.down)) return null;
  if (missing(now, link.a, link.b) > IN_FLIGHT_MAX || missing(now, link.b, link.a) > IN_FLIGHT_MAX) return null;
  const open = (x, y) => all.some((l) => !l.partitioned && !l.half && !l.down && [l.a, l.b].includes(x) && [l.a, l.b].includes(y));
  return model.regions.find((c) => c !== link.a && c !== link.b && open(c, link.a) && open(c, link.b)) ?? null;
}

/** Returns the regions that are partitioned in both directions, and since when. */
export function partitionedRegions(now) {
  const all = links(now);
  return model.regions.flatMap((region) => {
    const own = all.filter((link) => link.a === region || link.b === region);
    if (own.length === 0 || !own.every((link) => link.partitioned)) return [];
    return [{ region, since: Math.max(...own.map((link) => link.since ?? Date.now())) }];
  });
}

/**
 * Returns the nodes that are partitioned from all their siblings. If some of these have no link at all, returns only
 * those.
 */
export function partitionedNodes(now) {
  if (!hasSiblings()) return [];
  const isPartitioned = (name, others) => others.every((other) => other === name || nodeLink(now.of, name, other).partitioned);
  return model.regions.flatMap((region) => {
    const apart = nodesOf(region).filter((name) => isPartitioned(name, nodesOf(region)));
    const alone = apart.filter((name) => isPartitioned(name, allNodes()));
    return alone.length ? alone : apart;
  });
}

/** Returns the largest age of the data that one region has from another, in ms. */
export const largestLag = (now) => Math.max(0, ...model.regions.flatMap((region) => Object.values(now.of[region].vector?.staleness_ms ?? {})));

/** Whether a partition keeps likes from being exchanged, or has healed so recently that they are still on their way. */
export const isDivided = (now) => model.partitions.size > 0 || partitionedNodes(now).length > 0 || model.healed?.converged === false;

/** Reports whether all nodes respond and have the same counter entries, and how far their counts differ. */
export function convergence(now) {
  const responding = allNodes().filter((name) => now.of[name]?.vector && !now.of[name].down);
  const counts = responding.map((name) => now.of[name].vector.count);
  const spread = responding.length ? Math.max(...counts) - Math.min(...counts) : 0;
  const fingerprints = new Set(responding.map((name) => now.of[name].fingerprint));
  return { spread, same: responding.length === allNodes().length && fingerprints.size === 1 };
}
