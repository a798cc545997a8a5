// The page on a gateway's admin port: whether it can serve all users, and its links to the cells.
import { duration, fill, h, masthead, plural, table, timeOfDay } from "./dom.js";
import { certificateRows, makeHealth, sentence } from "./health.js";
import { Metrics } from "./metrics.js";
import { clientFor, every } from "./net.js";
import { ensureAuthorized, withSignOut } from "./token.js";

const POLL_MS = 2000;

const gateway = clientFor("");
const metrics = new Metrics();

/** Starts to show the gateway that served this page. */
export async function main() {
  if (!(await ensureAuthorized(gateway, "/v1/admin/config", "Use a token with the role operator or admin."))) return;
  const health = makeHealth();
  const links = table("Links to the cells", ["Cell", "Users", "~Node", "~Link"]);
  const facts = table("This gateway", ["Property", "Value"]);
  facts.element.classList.add("facts");
  const details = [h("section", {}, links.element), h("div", { className: "side" }, h("section", {}, facts.element))];
  document.body.append(withSignOut(masthead("gateway", { Runbooks: "/console/runbooks" })), h("main", { className: "operator" }, health.element, ...details));
  every(() => POLL_MS, async () => {
    try {
      const [status, scrape] = await Promise.all([gateway.get("/v1/admin/status"), gateway.text("/metrics")]);
      metrics.take(scrape);
      const issues = issuesOf(status);
      const source = `${plural(status.cells.length, "cell")}, seen from ${status.region}/${status.gateway} at ${timeOfDay(Date.now())}`;
      health.showIssues(issues);
      health.say(issues[0]?.level ?? "healthy", sentence(issues[0]?.summary ?? "healthy"), "", "A gateway stores no data. Each node's page covers its cell.", source);
      fill(links.body, status.cells.flatMap((cell) => cell.links.map((link) => linkRow(cell, link))));
      fill(facts.body, [
        ["Version", metrics.all("likewise_gateway_build_info")[0].labels.version],
        ["Uptime", duration(1000 * metrics.sum("process_uptime_seconds"))],
        ["Cell map", status.map_version ? "version " + status.map_version : "none yet"],
        ...certificateRows(metrics),
      ]);
      details.forEach((each) => (each.hidden = false));
    } catch (problem) {
      if (problem.needsToken) location.reload();
      health.showIssues([issue("critical", "this gateway is not responding", "Restart it, or check your network.", "likewisegatewaydown")]);
      health.say("lost", "This gateway is not responding", "", "The state of its cells is unknown here.", problem.message + ". This page keeps retrying.");
      details.forEach((each) => (each.hidden = true));
    }
  });
}

const issue = (level, summary, advice, runbook) => ({ level, summary, advice, runbook, steps: [] });

/** The most severe issue comes first. */
function issuesOf(status) {
  const expired = metrics.all("likewise_certificate_remaining_seconds").filter(({ value }) => value <= 0);
  const down = status.cells.filter(({ name }) => !status.cells_not_reached.includes(name)).flatMap(({ links }) => links.filter(({ up }) => !up));
  return [
    ...status.cells_not_reached.map((cell) => issue("critical", `no node of cell ${cell} can be reached`, "Writes by its users fail, and so do the discussions of its posts and authors. The table shows why each link is down.", "likewisecellunreachable")),
    ...status.read_only_cells.map((cell) => issue("critical", `no node of cell ${cell} accepts writes`, "Open the page of one of its nodes.", "likewisenotwritable")),
    ...status.reasons.map((reason) => issue("critical", "this gateway is not ready", sentence(reason), "likewisecellunreachable")),
    ...expired.map(({ labels }) => issue("critical", `the certificate in ${labels.setting} has expired`, "Replace it and its key.", "likewisecertificateexpiring")),
    ...status.worker_failures.map((failure) => issue("warning", "a worker has failed", failure, "likewiseworkerfailing")),
    ...status.setting_mismatches.map((mismatch) => issue("warning", "a node does not match this gateway", mismatch, "a-setting-differs-between-nodes")),
    ...status.budget_warnings.map((warning) => issue("warning", "this gateway is rejecting clients", warning, "likewisebudgetexhausted")),
    ...down.map(({ url }) => issue("warning", `the link to ${url} is down`, "Other nodes serve its cell.", "likewisenodedown")),
  ];
}

/** Cached by URL and name, so that a link does not lose the focus. */
const anchors = {};

function linkRow(cell, { url, region, node, up, issue: reason }) {
  const anchor = (anchors[url + node] ??= h("a", { href: url, text: node ? `${region}/${node}` : url }));
  return [cell.name, Math.round(100 * cell.share) + "%", { node: anchor, className: "words" }, { text: reason || "up", className: up ? "words" : "words bad" }];
}
