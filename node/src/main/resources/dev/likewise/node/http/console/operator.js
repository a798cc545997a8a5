// The page on a node's admin port. It shows the node, and offers only the actions that an operator needs.
import { attribute, clock, disks, fill, h, lasted, number, plural, table, text } from "./dom.js";
import { makeHealth } from "./health.js";
import { makeHot } from "./hot.js";
import { Metrics } from "./metrics.js";
import { reach, token } from "./net.js";
import { makeReplication } from "./replication.js";
import { linkedTo, makeMembers, stateOf } from "./retire.js";
import { tabs } from "./tabs.js";

const LOOK_MS = 1000;
/** A node that does not answer is polled less often. */
const LOST_MS = 4000;
const METRICS_MS = 5000;
const TOP = 20;

const node = reach("");
const metrics = new Metrics();
/** The node's latest answers. */
const known = { status: null, down: null };

/** Starts to show the node that served this page. */
export async function begin() {
  if (!(await allowed())) return;
  const { settings } = await node.get("/v1/admin/config");
  const bar = makeBar(settings);
  const facts = makeFacts();
  const replication = makeReplication();
  const hot = makeHot();
  const members = makeMembers(async (replica) => (await node.post("/v1/admin/retire", { replica })).safe);
  const health = makeHealth(node);
  const tab = () => new URLSearchParams(location.hash.slice(1)).get("tab");
  const { elements, show: showTab } = tabs(
    {
      replication: { title: "Replication", body: replication.element },
      hot: { title: "Hot", body: hot.element },
      members: { title: "Members", body: members.element },
      health: { title: "Health", body: health.element },
      settings: { title: "Settings", body: makeSettings(settings) },
    },
    tab(),
    (name) => history.replaceState(null, "", "#tab=" + name),
  );
  addEventListener("hashchange", () => showTab(tab()));
  document.body.append(
    bar.element,
    h("main", { className: "operator" }, facts.element, h("section", { className: "tools", ariaLabel: "Details" }, ...elements)),
  );
  look(() => {
    bar.show();
    if (!known.status) return;
    facts.show();
    replication.show(known.status, known.peers, metrics);
    hot.show(known.top, metrics);
    members.show(known.members, known.status.replica, known.peers);
    health.show(known.status, known.peers, metrics);
  });
}

/** Checks that the page may use the port. Asks the user for the token if the port needs one. */
async function allowed() {
  try {
    await node.get("/v1/admin/status");
    return true;
  } catch (problem) {
    if (problem.status !== 401) throw problem;
  }
  const input = h("input", { type: "password", id: "token", autocomplete: "off" });
  const form = h(
    "form",
    { className: "sorry", onsubmit: (event) => {
      event.preventDefault();
      token.set(input.value.trim());
      location.reload();
    } },
    h("label", { htmlFor: "token", text: "This admin port needs a token" }),
    input,
    h("button", { text: "Enter" }),
  );
  document.body.append(form);
  input.focus();
  return false;
}

/** Polls the node while the page is visible, and shows each answer. */
async function look(show) {
  if (document.visibilityState === "visible") {
    try {
      await Promise.all([ask(), measure()]);
      known.down = null;
    } catch (problem) {
      known.down ??= { since: Date.now(), why: problem.message };
    }
    show();
  }
  setTimeout(look, known.down ? LOST_MS : LOOK_MS, show);
}

async function ask() {
  const [status, { peers }, { members }, top] = await Promise.all([
    node.get("/v1/admin/status"),
    node.get("/v1/admin/peers"),
    node.get("/v1/admin/members"),
    node.get("/v1/admin/top?n=" + TOP),
  ]);
  Object.assign(known, { status, peers, members, top });
}

let measured = 0;

/** Metrics are polled less often, because the answer is large. */
async function measure() {
  if (Date.now() - measured < METRICS_MS) return;
  metrics.take(await node.text("/metrics"));
  measured = Date.now();
}

function makeBar(settings) {
  const sign = h("span", { className: "sign", ariaHidden: "true" });
  const sentence = h("p", { className: "sentence", role: "status" });
  const insecure = settings.insecure === "true";
  const element = h(
    "header",
    { className: "bar" },
    h("h1", { text: "Likewise" }),
    h("div", { className: "verdict" }, sign, sentence),
    h("div", { className: "chooser" }, h("span", { className: insecure ? "badge bad" : "badge", text: insecure ? "operator \u00b7 insecure" : "operator" })),
  );
  return {
    element,
    show() {
      const [kind, words] = verdict();
      text(sentence, words);
      text(sign, kind === "good" ? "=" : "!");
      attribute(sign, "class", "sign " + kind);
    },
  };
}

function verdict() {
  const { status, down } = known;
  if (down) return ["lost", `has not answered for ${clock(Date.now() - down.since)}: ${down.why}`];
  const name = `${status.region}/${status.node}`;
  if (!status.ready) return ["lost", `${name} takes no taps: ${status.reasons[0]}`];
  if (status.audit.drift_posts > 0) return ["bad", `DRIFT on ${plural(status.audit.drift_posts, "post")}: run an audit with repair`];
  const up = status.peers.up;
  const all = up + status.peers.down + status.peers.refused;
  const behind = Math.max(0, ...Object.values(status.lag_ms));
  const links = all ? `${up} of ${plural(all, "link")} up` : "no links";
  const siblings = known.members.some((member) => !member.retired && member.region === status.region && member.node !== status.node);
  const takes = `${name} takes taps${siblings ? " on " + disks(status.durability) : ""} \u00b7 ${links}`;
  const silent = status.behind.map((region) => (known.peers.some((peer) => peer.region === region && peer.state === "up") ? "a node of " + region : region));
  if (silent.length) return ["bad", `${takes} \u00b7 no data from ${silent.join(", ")} for ${lasted(behind)}`];
  return [up < all || (siblings && status.durability !== status.acks) ? "bad" : "good", takes];
}

/** A member's state, and whether it is a problem. A node knows more of its siblings than of other regions. */
function standingOf({ replica }, status, linked) {
  if (replica === status.replica) return ["this node", !status.ready];
  const sibling = status.siblings.find((each) => each.replica === replica);
  if (!sibling) return linked.has(replica) ? ["linked", false] : ["away", true];
  return [`${sibling.serving ? "serving" : "not serving"}, ${sibling.in_sync ? "in sync" : "not in sync"}`, !(sibling.serving && sibling.in_sync)];
}

/** A row for each active member, the own region first. */
function nodeRows(status, members, linked) {
  const active = members.filter((member) => !member.retired).sort((a, b) => (b.region === status.region) - (a.region === status.region));
  return active.map((member, i) => {
    const [words, bad] = standingOf(member, status, linked);
    return [
      member.region === active[i - 1]?.region ? "" : member.region,
      { text: member.node, title: member.replica, className: "words" },
      { text: words, className: bad ? "words bad" : "words" },
    ];
  });
}

function makeFacts() {
  const facts = table("This node", ["", ""]);
  facts.element.classList.add("facts");
  const nodes = table("Regions and their nodes", ["Region", "~Node", "~State"]);
  nodes.element.classList.add("regions");
  return {
    element: h("section", { className: "stage flat", ariaLabel: "Node" }, facts.element, nodes.element),
    show() {
      const { status, down, members, peers } = known;
      const linked = linkedTo(peers);
      const away = members.filter((member) => stateOf(member, status.replica, linked) === "away").length;
      fill(facts.body, [
        ["Replica", status.replica],
        ["Cluster", status.cluster],
        ["Version", status.version],
        ["Up for", clock(status.uptime_ms)],
        ["A new tap is on", `${disks(status.durability)} (acks ${status.acks})`],
        ["Has all taps up to", status.as_of.replace("T", " ").replace("Z", " UTC")],
        ["Own records that no peer has yet", number(status.unsent_records)],
        ["Shards", `${number(status.shards)}${status.pending_shards ? `, ${status.pending_shards} pending` : ""}`],
        ["Members", `${number(status.members.active - away)} active, ${away ? `${number(away)} away, ` : ""}${number(status.members.retired)} retired`],
      ]);
      fill(nodes.body, nodeRows(status, members, linked));
      facts.element.classList.toggle("lost", Boolean(down));
    },
  };
}

function makeSettings(settings) {
  const made = table("~Settings in effect", ["Setting", "~Value"]);
  fill(made.body, Object.entries(settings).map(([name, value]) => [name, { text: value, className: "words" }]));
  return h("div", { className: "scroll" }, made.element);
}
