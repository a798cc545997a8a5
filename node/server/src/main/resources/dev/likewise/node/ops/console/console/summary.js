// The headline, which names the state of the cluster, and the sentence that explains it. The headline contains no count
// or time and ignores ordinary staleness, so that it changes only when something has happened.
import { attribute, clock, h, duration, list, number, plural, text } from "./dom.js";
import { convergence, largestLag, links, partitionedNodes, partitionedRegions } from "./links.js";
import { allNodes, hasSiblings, model, places } from "./state.js";

/** The staleness at which the bundled Prometheus rules alert. About two seconds is normal, even without writes. */
const LAG_MS_MAX = 10_000;

const headline = h("h2", { className: "sentence" });
const detail = h("p", { className: "what" });
const element = h("div", { className: "verdict" }, h("div", { role: "status" }, headline), detail);

export const makeSummary = () => element;

export function showSummary(now) {
  const [level, title, explanation] = summarize(now);
  attribute(element, "data-level", level);
  text(headline, title);
  text(detail, explanation);
}

/** Returns [level, headline, explanation], checking for the worst state first. */
function summarize(now) {
  const asked = model.from === "all" ? places() : [model.from];
  const drifted = asked.find((place) => now.of[place].audit?.totals.drift_posts > 0 && now.of[place].audit.post === model.post);
  if (drifted) return ["critical", `An audit found a wrong count in ${drifted}`, now.of[drifted].audit.drift[0]?.detail || "The counter entries do not match the likes."];
  const silent = asked.find((place) => now.of[place].down);
  if (allNodes().every((name) => now.of[name].down)) return ["critical", "The cluster is not responding", "Check that likewise dev is still running. This page shows the last known counts and keeps retrying."];
  if (silent) return ["critical", `${silent} is not responding`, `No response for ${clock(now.at - now.of[silent].down.since)}: ${now.of[silent].down.why}.`];
  if (asked.some((place) => now.of[place].invalid)) return ["warning", "This post id is not valid", "Enter up to 128 bytes without control characters. Reserved ids, \u201c.\u201d and \u201c..\u201d do not work."];
  if (asked.some((place) => !now.of[place].at)) return ["", "Connecting\u2026", "Waiting for the first response from each region."];
  const rejecting = asked.find((place) => now.of[place].status?.ready === false);
  if (rejecting) return ["critical", `${rejecting} is rejecting writes`, `Reason: ${now.of[rejecting].status.reasons[0]}.`];
  return model.from === "all" ? (summarizePartition(now) ?? summarizeConnected(now)) : summarizeRegion(now, model.from);
}

const subject = (noun, names) => (names.length > 1 ? `${noun}s ${list(names)} are` : `${noun} ${names[0]} is`);

function summarizePartition(now) {
  const { spread } = convergence(now);
  const apart = spread ? `the counts differ by ${number(spread)} until the partition heals` : "the counts can differ until the partition heals";
  const regions = partitionedRegions(now).map(({ region }) => region);
  if (regions.length) return ["warning", `${subject("Region", regions)} partitioned`, `Both sides keep accepting likes but cannot exchange them, so ${apart}.`];
  const nodes = partitionedNodes(now);
  if (nodes.length) return ["warning", `${subject("Node", nodes)} partitioned`, `A partitioned node keeps accepting likes and stores them on one disk, so ${apart}.`];
  const broken = links(now).filter((link) => link.partitioned || link.half);
  if (broken.length === 0) return null;
  const relays = [...new Set(broken.map((link) => link.relay))];
  return [
    "warning",
    broken.length > 1 ? `${broken.length} links are partitioned` : `The link ${broken[0].a}\u2013${broken[0].b} is partitioned`,
    relays.every(Boolean) ? `Likes take a detour through ${list(relays)}, so every region still receives them.` : `Every region keeps accepting likes, so ${apart}.`,
  ];
}

function summarizeConnected(now) {
  if (model.healed?.converged === false) return ["warning", "Regions are converging", "The partition has healed, and each side is sending the likes that the other one missed."];
  // The staleness that a partition caused is still reported for a moment after the counts have converged.
  const isRecovering = model.healed && now.at - model.healed.at < LAG_MS_MAX;
  const lag = largestLag(now);
  if (lag > LAG_MS_MAX && !isRecovering) return ["warning", "Replication is delayed", `Some regions are up to ${duration(lag)} behind. They keep accepting likes, and will catch up.`];
  if (model.regions.length === 1) return ["healthy", hasSiblings() ? `All ${allNodes().length} nodes are in sync` : "One region is running", "To see a partition between regions, start dev with at least two of them."];
  const regions = model.regions.length === 2 ? "Both regions" : `All ${model.regions.length} regions`;
  return ["healthy", regions + " are in sync", "Each region accepts likes on its own and replicates them to the others a moment later. What if the network between them fails?"];
}

/** Describes the state from the data of one node only. */
function summarizeRegion(now, region) {
  const { count, staleness_ms: lags } = now.of[region].vector ?? { count: 0, staleness_ms: {} };
  const stale = Object.entries(lags).filter(([, ms]) => ms > LAG_MS_MAX).map(([other, ms]) => `${other} for ${duration(ms)}`);
  const freshness = stale.length ? `has had no news from ${list(stale)}` : "its data is up to date";
  return [stale.length ? "warning" : "healthy", `As seen by ${region}`, `${region} counts ${plural(count, "like")}, and ${freshness}. Choose all regions in the Counters tab to see the others.`];
}
