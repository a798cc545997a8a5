// The page on a node's admin port: first the health of the whole cluster, then the details of this node.
import { bytes, disks, fill, h, duration, masthead, number, plural, table, text } from "./dom.js";
import { certificateRows, makeHealth } from "./health.js";
import { makeHot } from "./hot.js";
import { Metrics } from "./metrics.js";
import { clientFor, every, id } from "./net.js";
import { makeReplication } from "./replication.js";
import { linkedTo, makeMembers, stateOf } from "./retire.js";
import { tabs } from "./tabs.js";
import { ensureAuthorized, hasRole, withSignOut } from "./token.js";
import { makeTrends } from "./trends.js";

const POLL_MS = 1000;
/** The details are polled less often than the health, because the metrics are large. */
const DETAILS_MS = 2000;
const HOT_POSTS = 20;

const node = clientFor("");
const metrics = new Metrics();
/** The node's latest responses. */
const known = { health: null, status: null, down: null };

/** Starts to show the node that served this page. */
export async function main() {
  if (!(await ensureAuthorized(node, "/v1/admin/health", "Use a token with the role operator or admin."))) return;
  const { settings } = await node.get("/v1/admin/config");
  const facts = makeFacts();
  const replication = makeReplication();
  const hot = makeHot();
  const members = makeMembers(async (replica) => (await node.post("/v1/admin/retire", { replica })).safe);
  const health = makeHealth();
  const trends = makeTrends();
  const tab = () => new URLSearchParams(location.hash.slice(1)).get("tab");
  const { elements, show: showTab } = tabs(
    {
      replication: { title: "Replication", body: replication.element },
      hot: { title: "Hot posts", body: hot.element },
      members: { title: "Members", body: members.element },
      settings: { title: "Settings", body: makeSettings(settings) },
    },
    tab(),
    (name) => history.replaceState(null, "", "#tab=" + name),
  );
  addEventListener("hashchange", () => showTab(tab()));
  const details = h("section", { className: "tools", ariaLabel: "Details" }, ...elements);
  const side = h("div", { className: "side" }, h("section", {}, health.nodes), facts.element);
  document.body.append(withSignOut(makeBar(settings)), h("main", { className: "operator" }, health.element, trends.element, side, details));
  // Two loops, so that slow details never delay the health summary.
  every(() => POLL_MS, async () => {
    await pollHealth();
    if (known.down) health.showLost(known.health, known.down);
    else health.show(known.health);
    [trends.element, facts.element, details].forEach((old) => (old.hidden = Boolean(known.down)));
  });
  every(() => DETAILS_MS, async () => {
    if (known.down) return;
    await pollDetails();
    trends.add(metrics, known.peers);
    facts.show();
    replication.show(known.status, known.peers, metrics);
    hot.show(known.trending, metrics);
    members.show(known.members, known.status.replica, known.peers);
  });
}

async function pollHealth() {
  try {
    known.health = await node.get("/v1/admin/health");
    known.down = null;
  } catch (problem) {
    // The token has changed. The page prompts for the new one after a reload.
    if (problem.needsToken) location.reload();
    known.down ??= { since: Date.now(), why: problem.message };
  }
}

async function pollDetails() {
  const [status, { peers }, { members }, trending, scrape] = await Promise.all([
    node.get("/v1/admin/status"),
    node.get("/v1/admin/peers"),
    node.get("/v1/admin/members"),
    node.get("/v1/trending?limit=" + HOT_POSTS),
    node.text("/metrics"),
  ]);
  metrics.take(scrape);
  Object.assign(known, { status, peers, members, trending });
}

function makeBar(settings) {
  const insecure = settings.insecure === "true" ? h("span", { className: "badge bad", text: "insecure" }) : null;
  return masthead("cluster " + settings.cluster, { Runbooks: "/console/runbooks" }, insecure);
}

/** Formats counts by name, without the zeros: "2 active, 1 away". */
const counts = (byName) => Object.entries(byName).filter(([, n]) => n > 0).map(([name, n]) => `${number(n)} ${name}`).join(", ") || "none";

function diskUse() {
  const [size, free, needed] = ["size", "free", "free_min"].map((name) => metrics.sum(`likewise_disk_${name}_bytes`));
  if (!size) return "unknown";
  return { text: `${Math.round(100 * (1 - free / size))}% used, ${bytes(free)} free`, className: free < needed ? "bad" : "" };
}

function lastBackup() {
  const [succeeded, failed, age, limit] = ["succeeded", "failed", "age_seconds", "age_limit_seconds"].map((name) => metrics.sum("likewise_backup_" + name));
  const when = !succeeded ? "never" : age === Infinity ? "unknown" : duration(1000 * Math.max(0, age)) + " ago";
  return { text: failed ? when + "; the last attempt failed" : when, className: failed || age > limit ? "bad" : "" };
}

function makeFacts() {
  const facts = table("This node", ["Property", "Value"]);
  facts.element.classList.add("facts");
  return {
    element: h("section", { ariaLabel: "This node" }, facts.element, hasRole("admin") ? auditRow() : null),
    show() {
      const { status, members, peers } = known;
      const linked = linkedTo(peers);
      const away = members.filter((member) => stateOf(member, status.replica, linked) === "away").length;
      fill(facts.body, [
        ["Disk", diskUse()],
        ["Last backup", lastBackup()],
        ...certificateRows(metrics),
        ["Replica", status.replica],
        ["Version", status.version],
        ["Uptime", duration(status.uptime_ms)],
        ["Write durability", `${disks(status.durability)} (acks ${status.acks})`],
        ["Has all writes up to", status.as_of ? status.as_of.slice(0, 19).replace("T", " ") + " UTC" : "unknown"],
        ["Members", counts({ active: status.members.active - away, away, retired: status.members.retired })],
        ["Delta logs", `${bytes(metrics.sum("likewise_log_bytes") ?? 0)} of ${bytes(metrics.sum("likewise_log_limit_bytes") ?? 0)}`],
        ["Tombstones", counts({ kept: status.tombstones.live, purged: status.tombstones.purged })],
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
  const statusLine = h("span", { className: "muted", role: "status" });
  const button = h("button", {
    type: "button",
    text: "Audit everything now",
    onclick: async () => {
      button.disabled = true;
      try {
        let found = await node.post("/v1/admin/audit", {});
        while (found.state === "running") {
          text(statusLine, `${found.progress.phase}: ${plural(found.progress.rows, "row")}, shard ${found.progress.shards_done} of ${found.progress.shards}`);
          await new Promise((go) => setTimeout(go, 300));
          found = await node.get("/v1/admin/audits/" + id(found.id));
        }
        text(statusLine, `${found.state}: ${plural(found.progress.rows, "row")} in ${duration(Date.parse(found.finished_at) - Date.parse(found.started_at))}, ${found.totals.drift ? plural(found.totals.drift, "difference") : "no drift"}`);
      } catch (problem) {
        text(statusLine, problem.message);
      } finally {
        button.disabled = false;
      }
    },
  });
  return h("div", { className: "row below" }, button, statusLine);
}
