// The list of members, and the dialog that retires one.
import { fill, h, table, text } from "./dom.js";
import { Problem } from "./net.js";
import { hasRole } from "./token.js";

/** The replicas whose links to this node are up. */
export const linkedTo = (peers) => new Set(peers.filter((peer) => peer.state === "up").map((peer) => peer.replica));

/** Returns the same states as the command `members`. The cluster still waits for a member that is away. */
export function stateOf({ replica, retired }, self, linked) {
  if (retired) return "retired";
  if (replica === self) return "this node";
  return linked.has(replica) ? "active" : "away";
}

/** @param retire retires a replica; resolves to whether another member has stored that */
export function makeMembers(retire) {
  const mayRetire = hasRole("admin");
  const members = table("Cluster members, as seen by this node", ["Replica", "~Region", "~HTTP", "~Gossip", "~State", ...(mayRetire ? ["Action"] : [])]);
  const buttons = new Map();
  let linked = new Set();
  const button = (replica) => {
    if (!buttons.has(replica)) {
      buttons.set(replica, h("button", { type: "button", text: "Retire\u2026", onclick: () => confirmRetire(replica, linked.has(replica), retire) }));
    }
    return buttons.get(replica);
  };
  return {
    element: h("div", { className: "scroll" }, members.element),
    show(all, self, peers) {
      linked = linkedTo(peers);
      fill(
        members.body,
        all.map((member) => [
          { text: member.replica, className: "words" },
          { text: member.region, className: "words" },
          { text: member.http.join(", "), className: "words" },
          { text: member.gossip.join(", "), className: "words" },
          { text: stateOf(member, self, linked), className: "words" },
          ...(mayRetire ? [member.retired || member.replica === self ? "" : { node: button(member.replica) }] : []),
        ]),
      );
    },
  };
}

function confirmRetire(replica, alive, retire) {
  const input = h("input", { id: "retire", autocomplete: "off", spellcheck: false });
  const statusLine = h("p", { className: "bad", role: "alert" });
  const go = h("button", { className: "strong", text: "Retire it permanently", disabled: true });
  input.addEventListener("input", () => (go.disabled = input.value !== replica));
  const dialog = h(
    "dialog",
    { onclose: () => dialog.remove() },
    h("h3", { text: "Retire a replica" }),
    alive
      ? h("p", { className: "bad", text: "This replica is alive: its link to this node is up. If you retire it, it has to re-bootstrap as a new replica. Retire only replicas that will not come back." })
      : h("p", { text: "Do this only if its disk is lost and will not come back. A replica that is away may be serving behind a network partition, so check its machine first." }),
    h("p", { text: "Writes that exist only on that disk are lost. The other nodes then recompute its counter entries from their registers. This cannot be undone." }),
    h("label", { htmlFor: "retire", text: "Type its id to continue: " + replica }),
    input,
    statusLine,
    h("div", { className: "choices" }, go, h("button", { type: "button", text: "Cancel", onclick: () => dialog.close() })),
  );
  go.addEventListener("click", async () => {
    go.disabled = true;
    try {
      text(statusLine, (await retire(replica)) ? "Retired. Other members have stored it." : "Retired on this node. No other member has confirmed it yet.");
    } catch (problem) {
      text(statusLine, problem instanceof Problem ? problem.message : String(problem));
    }
  });
  document.body.append(dialog);
  dialog.showModal();
}
