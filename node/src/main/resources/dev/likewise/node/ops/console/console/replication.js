// The progress of replication between a node and its peers.
import { bytes, fill, h, duration, number, plural, table } from "./dom.js";

const LAG_METRIC = "likewise_replication_lag_";

export function makeReplication() {
  const links = table("Links of this node", ["Peer", "~State", "Lag, deltas", "Lag", "Round trip", "In", "Out", "~Reason"]);
  const backlog = table("Deltas not yet replicated", ["Origin", "~Missing on", "Deltas", "Oldest"]);
  const regions = table("Data freshness by region", ["Region", "Writes included up to", "~Recent data"]);
  const kept = table("Logs and snapshots", ["Item", "~Now"]);
  return {
    element: h("div", { className: "scroll" }, links.element, backlog.element, regions.element, kept.element),
    show(status, peers, metrics) {
      fill(links.body, first(peers, (peer) => peer.state !== "up").map(linkRow));
      fill(backlog.body, backlogRows(metrics));
      fill(
        regions.body,
        first(Object.entries(status.lag_ms), ([region]) => status.behind.includes(region)).map(([region, ms]) => [
          region,
          duration(ms) + " ago",
          { text: status.behind.includes(region) ? "none from some nodes for over 5 s" : "yes", className: status.behind.includes(region) ? "words bad" : "words" },
        ]),
      );
      fill(kept.body, keptRows(status, metrics).map(([what, now]) => [what, { text: now, className: "words" }]));
    },
  };
}

/** Links with a problem come first. */
const first = (all, isBad) => [...all].sort((a, b) => isBad(b) - isBad(a));

function linkRow(peer) {
  return [
    { text: peer.replica.split("/", 2).join("/"), title: peer.replica, className: "words" },
    { text: peer.state, className: peer.state === "up" ? "words" : "words bad" },
    number(peer.lag_deltas),
    duration(peer.lag_seconds * 1000),
    peer.round_trip_us < 0 ? "–" : duration(peer.round_trip_us / 1000),
    bytes(peer.bytes_in),
    bytes(peer.bytes_out),
    { text: peer.reason, className: "words" },
  ];
}

function backlogRows(metrics) {
  return first(metrics.all(LAG_METRIC + "deltas"), ({ value }) => value > 0).map(({ labels: { origin, peer }, value }) => [
    origin,
    { text: peer, className: "words" },
    number(value),
    value ? duration((metrics.sum(LAG_METRIC + "seconds", { origin, peer }) ?? 0) * 1000) : "\u2013",
  ]);
}

function keptRows(status, metrics) {
  const log = metrics.sum("likewise_log_bytes");
  const limit = metrics.sum("likewise_log_limit_bytes");
  const snapshots = (role) => {
    const count = (outcome) => metrics.sum("likewise_snapshots_total", { role, outcome }) ?? 0;
    return `${number(count("done"))} done, ${number(count("abandoned"))} abandoned, since startup`;
  };
  return [
    ["Delta logs", log === undefined ? "\u2026" : `${bytes(log)} of ${bytes(limit)} (above that, deltas are trimmed even if a peer needs them)`],
    ["Local deltas not yet replicated", number(status.unsent_deltas)],
    ["Shards waiting for a snapshot", `${number(status.pending_shards)} of ${plural(status.shards, "shard")}`],
    ["Snapshots received from peers", snapshots("sink")],
    ["Snapshots sent to peers", snapshots("source")],
  ];
}
