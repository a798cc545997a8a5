// The page on a node's admin port: first the health of the whole cluster, then the details of this node.
import { clock, disks, fill, h, lasted, number, plural, table, text } from "./dom.js";
import { makeHealth } from "./health.js";
import { makeHot } from "./hot.js";
import { Metrics } from "./metrics.js";
import { id, Problem, reach } from "./net.js";
import { makeReplication } from "./replication.js";
import { linkedTo, makeMembers, stateOf } from "./retire.js";
import { tabs } from "./tabs.js";
import { allowed } from "./token.js";

const LOOK_MS = 1000;
const METRICS_MS = 5000;
const HOT_POSTS = 20;

const node = reach("");
const metrics = new Metrics();
/** The node's latest answers. */
const known = { health: null, status: null, down: null };

/** Starts to show the node that served this page. */
export async function begin() {
  if (!(await allowed(node))) return;
  const { settings } = await node.get("/v1/admin/config");
  const facts = makeFacts();
  const replication = makeReplication();
  const hot = makeHot();
  const members = makeMembers(async (replica) => (await node.post("/v1/admin/retire", { replica })).safe);
  const health = makeHealth();
  const tab = () => new URLSearchParams(location.hash.slice(1)).get("tab");
  const { elements, show: showTab } = tabs(
    {
      replication: { title: "Replication", body: replication.element },
      hot: { title: "Hot", body: hot.element },
      members: { title: "Members", body: members.element },
      settings: { title: "Settings", body: makeSettings(settings) },
    },
    tab(),
    (name) => history.replaceState(null, "", "#tab=" + name),
  );
  addEventListener("hashchange", () => showTab(tab()));
  const details = h("section", { className: "tools", ariaLabel: "Details" }, ...elements);
  const side = h("div", { className: "side" }, h("section", {}, health.nodes), facts.element);
  document.body.append(makeBar(settings), h("main", { className: "operator" }, health.element, side, details));
  // Two loops, so that slow details never delay the verdict.
  every(async () => {
    await askHealth();
    if (known.down) health.showLost(known.health, known.down);
    else health.show(known.health);
    [facts.element, details].forEach((old) => (old.hidden = Boolean(known.down)));
  });
  every(async () => {
    if (known.down) return;
    await Promise.all([ask(), measure()]);
    facts.show();
    replication.show(known.status, known.peers, metrics);
    hot.show(known.trending, metrics);
    members.show(known.members, known.status.replica, known.peers);
  });
}

/** Repeats a task while the page is visible. The verdict says so if the node does not answer. */
async function every(task) {
  try {
    if (document.visibilityState === "visible") await task();
  } catch (problem) {
    if (!(problem instanceof Problem)) throw problem;
  } finally {
    setTimeout(every, LOOK_MS, task);
  }
}

async function askHealth() {
  try {
    known.health = await node.get("/v1/admin/health");
    known.down = null;
  } catch (problem) {
    // The token was replaced. The page asks for the new one when it starts.
    if (problem.status === 401) location.reload();
    known.down ??= { since: Date.now(), why: problem.message };
  }
}

async function ask() {
  const [status, { peers }, { members }, trending] = await Promise.all([
    node.get("/v1/admin/status"),
    node.get("/v1/admin/peers"),
    node.get("/v1/admin/members"),
    node.get("/v1/trending?limit=" + HOT_POSTS),
  ]);
  Object.assign(known, { status, peers, members, trending });
}

let measured = 0;

/** Metrics are polled less often, because the answer is large. */
async function measure() {
  if (Date.now() - measured < METRICS_MS) return;
  metrics.take(await node.text("/metrics"));
  measured = Date.now();
}

function makeBar(settings) {
  const insecure = settings.insecure === "true" ? h("span", { className: "badge bad", text: "insecure" }) : null;
  return h("header", { className: "top" }, h("h1", { text: "Likewise" }), h("span", { className: "muted push", text: "cluster " + settings.cluster }), insecure, h("a", { href: "/moderation", text: "Moderation" }), h("a", { href: "/console/runbooks", target: "_blank", text: "Runbooks" }));
}

function makeFacts() {
  const facts = table("This node", ["", ""]);
  facts.element.classList.add("facts");
  return {
    element: h("section", { ariaLabel: "This node" }, facts.element, auditRow()),
    show() {
      const { status, members, peers } = known;
      const linked = linkedTo(peers);
      const away = members.filter((member) => stateOf(member, status.replica, linked) === "away").length;
      fill(facts.body, [
        ["Replica", status.replica],
        ["Version", status.version],
        ["Up for", clock(status.uptime_ms)],
        ["A new tap is on", `${disks(status.durability)} (acks ${status.acks})`],
        ["Has all taps up to", status.as_of.replace("T", " ").replace("Z", " UTC")],
        ["Own records that no peer has yet", number(status.unsent_records)],
        ["Shards", `${number(status.shards)}${status.pending_shards ? `, ${status.pending_shards} pending` : ""}`],
        ["Tombstones", `${number(status.tombstones.live)} kept, ${number(status.tombstones.purged)} purged`],
        ["Members", `${number(status.members.active - away)} active, ${away ? `${number(away)} away, ` : ""}${number(status.members.retired)} retired`],
      ]);
    },
  };
}

function makeSettings(settings) {
  const made = table("~Settings in effect", ["Setting", "~Value"]);
  fill(made.body, Object.entries(settings).map(([name, value]) => [name, { text: value, className: "words" }]));
  return h("div", { className: "scroll" }, made.element);
}

function auditRow() {
  const said = h("span", { className: "muted", role: "status" });
  const button = h("button", {
    type: "button",
    text: "Audit everything now",
    onclick: async () => {
      button.disabled = true;
      try {
        let found = await node.post("/v1/admin/audit", {});
        while (found.state === "running") {
          text(said, `${found.progress.phase}: ${plural(found.progress.rows, "row")}, shard ${found.progress.shards_done} of ${found.progress.shards}`);
          await new Promise((go) => setTimeout(go, 300));
          found = await node.get("/v1/admin/audits/" + id(found.id));
        }
        text(said, `${found.state}: ${plural(found.progress.rows, "row")} in ${lasted(Date.parse(found.finished_at) - Date.parse(found.started_at))}, ${found.totals.drift ? plural(found.totals.drift, "difference") : "no drift"}`);
      } catch (problem) {
        text(said, problem.message);
      } finally {
        button.disabled = false;
      }
    },
  });
  return h("div", { className: "row below" }, button, said);
}
