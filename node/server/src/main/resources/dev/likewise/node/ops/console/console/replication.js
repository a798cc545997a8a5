// The progress of replication between a node and its peers, in the same words as `likewise status`.
import { bytes, duration, fill, h, plural, table, text } from "./dom.js";

/** A peer that has never responded is known only by its address, so its lag is unknown. */
const isIdentified = (peer) => peer.region !== "";

/** The replication lag in seconds: the age of this node's oldest write that a peer lacks. Undefined without peers. */
export const largestLag = (peers) => (peers.some(isIdentified) ? Math.max(...peers.filter(isIdentified).map((peer) => peer.lag_seconds)) : undefined);

export function makeReplication() {
  const links = table("~Links of this node", ["Peer", "~Link", "~Replication lag", "Round trip", "Traffic"]);
  const stale = h("p", { className: "note bad" });
  const notes = h("p", { className: "note muted" });
  return {
    element: h("div", { className: "scroll" }, links.element, stale, notes),
    show(status, peers, metrics) {
      fill(links.body, [...peers].sort((a, b) => (a.state === "up") - (b.state === "up")).map(linkRow));
      links.element.hidden = peers.length === 0;
      text(stale, status.behind.map((region) => `Counts on this node may lack the writes of ${region}${status.as_of ? ` from the last ${duration(status.staleness_ms[region])}` : ""}.`).join(" "));
      text(notes, notesOf(status, peers, metrics).join(" "));
    },
  };
}

function linkRow(peer) {
  const state = peer.reason.startsWith(peer.state) ? peer.reason : [peer.state, peer.reason].filter(Boolean).join(": ");
  return [
    { text: peer.replica.split("/", 2).join("/"), title: peer.replica, className: "words" },
    { text: state, className: peer.state === "up" ? "words" : "words bad" },
    { text: lagOf(peer), className: "words lag" },
    peer.round_trip_us < 0 ? "\u2013" : peer.round_trip_us < 1000 ? "<\u00a01\u00a0ms" : duration(peer.round_trip_us / 1000),
    `${bytes(peer.bytes_in)} in, ${bytes(peer.bytes_out)}\u00a0out`,
  ];
}

function lagOf(peer) {
  if (!isIdentified(peer)) return "never contacted";
  if (peer.lag_deltas === 0) return peer.state === "up" ? "caught up" : "nothing to send";
  return `behind by ${plural(peer.lag_deltas, "delta")}, ${duration(peer.lag_seconds * 1000)}`;
}

/** Returns a sentence for each unusual state, so a healthy cluster has none. */
function notesOf(status, peers, metrics) {
  const incoming = metrics.sum("likewise_replication_lag_deltas", { peer: `${status.region}/${status.node}` });
  const abandoned = metrics.sum("likewise_snapshots_total", { outcome: "abandoned" });
  return [
    peers.length === 0 && "This node has no peers.",
    status.pending_shards > 0 && `Work is pending in ${plural(status.pending_shards, "shard")} of ${status.shards}.`,
    abandoned > 0 && `${plural(abandoned, "snapshot")} abandoned since startup.`,
    incoming > 0 && `This node is waiting for ${plural(incoming, "delta")} from other nodes.`,
  ].filter(Boolean);
}
