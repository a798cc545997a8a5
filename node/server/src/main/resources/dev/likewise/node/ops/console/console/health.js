// The health of the whole cluster. The node evaluates it and provides the text, which this module only displays.
import { attribute, duration, fill, h, plural, table, text, timeOfDay } from "./dom.js";

const SIGNS = { healthy: "\u2713", warning: "!", critical: "!!", lost: "?" };

/** Capitalizes a summary. A node's name must keep its case. */
export const sentence = (words) => (/^[^ ]+\//.test(words) ? "Node " + words : words[0].toUpperCase() + words.slice(1));

/** The rows that say when each certificate of a process expires. */
export function certificateRows(metrics) {
  const ports = { "tls-cert-file": "Public", "admin-tls-cert-file": "Admin", "gossip-tls-cert-file": "Gossip" };
  const rows = metrics.all("likewise_certificate_remaining_seconds").map(({ labels, value }) => [
    `${ports[labels.setting] ?? labels.setting} certificate`,
    value > 0 ? "expires in " + duration(1000 * value) : { text: `expired ${duration(-1000 * value)} ago`, className: "bad" },
  ]);
  return rows.length ? rows : [["Certificates", "none"]];
}

export function makeHealth() {
  const sign = h("span", { className: "mark", ariaHidden: "true" });
  const headline = h("h2", { className: "headline" });
  const data = h("p", { className: "data" });
  const source = h("p", { className: "source muted" });
  const summary = h("section", { className: "summary" }, sign, h("div", {}, h("div", { role: "status" }, headline, data), source));
  const list = h("div", { className: "issues" });
  const nodes = table("Nodes", ["Node", "~State"]);
  nodes.element.classList.add("regions");
  const links = new Map();
  let cards = new Map();

  function say(level, title, danger, words, by) {
    attribute(summary, "data-level", level);
    attribute(data, "data-danger", danger);
    text(sign, SIGNS[level]);
    text(headline, title);
    text(data, words);
    text(source, by);
    document.title = `${SIGNS[level]} ${title}`;
  }

  /** A card keeps its element while its commands are unchanged, which preserves focus and selection. */
  function showIssues(issues) {
    const next = new Map();
    for (const issue of issues) {
      let key = JSON.stringify([issue.runbook, issue.nodes, issue.steps]);
      while (next.has(key)) key += "+";
      next.set(key, cards.get(key) ?? makeCard(issue));
      next.get(key).show(issue);
    }
    cards.forEach((card, key) => next.has(key) || card.element.remove());
    cards = next;
    [...cards.values()].forEach(({ element }, i) => list.children[i] === element || list.insertBefore(element, list.children[i] ?? null));
  }

  function nameOf({ node, replica, admin }, self) {
    if (node === self || !/^https?:/.test(admin)) return { text: node === self ? node + " (this node)" : node, title: replica };
    if (!links.has(node + admin)) links.set(node + admin, h("a", { href: admin + "/", text: node }));
    return { node: links.get(node + admin), title: replica };
  }

  return {
    element: h("div", { className: "health" }, summary, list),
    nodes: nodes.element,
    say,
    showIssues,
    show(health) {
      say(health.level, health.headline, health.danger, health.data, `${plural(health.nodes.length, "node")}, seen from ${health.seen_by} at ${timeOfDay(Date.now())}`);
      showIssues(health.issues);
      fill(nodes.body, health.nodes.map((each) => [nameOf(each, health.seen_by), { text: each.state, className: "words " + each.level }]));
    },
    /** Shows that the node does not respond, and removes its earlier data so that it cannot be mistaken for current. */
    showLost(last, { since, why }) {
      const name = last?.seen_by ?? "This node";
      const others = last?.nodes.filter((each) => each.node !== name && each.admin) ?? [];
      say("lost", sentence(`${name} is not responding`), "", "The state of the cluster is unknown here.", `Since ${timeOfDay(since)}: ${why}. This page keeps retrying.`);
      showIssues([
        {
          level: "critical",
          summary: `${name} is not responding`,
          advice: "The node is down, or unreachable from your network." + (others.length ? " Open another node in the list below, because each one shows the whole cluster." : ""),
          steps: last ? [last.start] : [],
          runbook: "likewisenodedown",
        },
      ]);
      fill(nodes.body, others.map((each) => [nameOf(each, name), { text: "unknown", className: "words muted" }]));
    },
  };
}

function makeCard({ alert, steps, runbook: page }) {
  const parts = { summary: h("h3"), detail: h("p", { className: "detail" }), data: h("p", { className: "data" }), advice: h("p") };
  const element = h(
    "section",
    { className: "issue" },
    ...Object.values(parts),
    ...steps.map(makeStep),
    h("a", { className: "runbook", href: "/console/runbooks#" + page, target: "_blank", text: alert ? "Runbook: " + alert : "Runbook" }),
  );
  return {
    element,
    show(issue) {
      attribute(element, "data-level", issue.level);
      attribute(parts.data, "data-danger", issue.danger ?? "");
      Object.entries(parts).forEach(([name, part]) => text(part, name === "summary" ? sentence(issue.summary) : (issue[name] ?? "")));
    },
  };
}

function makeStep({ what, command }) {
  // Keep words unbroken, because a browser wraps after a hyphen, and a trailing "-" is easy to mistype.
  const code = h("code", {}, ...command.split(" ").flatMap((word, i) => [i ? " " : "", h("span", { text: word })]));
  const button = h("button", { type: "button", text: "Copy", onclick: copy });
  async function copy() {
    getSelection().selectAllChildren(code);
    // The clipboard API requires HTTPS or localhost, and many admin ports are neither.
    const copied = await navigator.clipboard?.writeText(command).then(() => true, () => false);
    text(button, copied || document.execCommand("copy") ? "Copied" : "Selected");
    setTimeout(text, 2000, button, "Copy");
  }
  return h("div", { className: "step" }, h("p", { className: "muted", text: what }), button, code);
}
