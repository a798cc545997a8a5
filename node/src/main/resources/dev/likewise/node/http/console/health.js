// The health of the whole cluster. The node has judged and has chosen the words; this module only shows them.
import { attribute, fill, h, plural, table, text } from "./dom.js";
import { runbook } from "./runbooks.js";

const SIGNS = { right: "\u2713", warning: "!", critical: "!!", lost: "?" };
const time = (at) => new Date(at).toLocaleTimeString("en-GB");

export function makeHealth() {
  const sign = h("span", { className: "mark", ariaHidden: "true" });
  const headline = h("h2", { className: "headline" });
  const data = h("p", { className: "data" });
  const source = h("p", { className: "source muted" });
  const summary = h("section", { className: "summary" }, sign, h("div", {}, h("div", { role: "status" }, headline, data), source));
  const list = h("div", { className: "troubles" });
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

  /** A card stays the same element while its commands stay, so that focus and selection stay too. */
  function showTroubles(troubles) {
    const next = new Map();
    for (const trouble of troubles) {
      let key = JSON.stringify([trouble.runbook, trouble.nodes, trouble.steps]);
      while (next.has(key)) key += "+";
      next.set(key, cards.get(key) ?? makeCard(trouble));
      next.get(key).show(trouble);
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
    show(health) {
      say(health.level, health.headline, health.danger, health.data, `${plural(health.nodes.length, "node")}, seen from ${health.seen_by} at ${time(Date.now())}`);
      showTroubles(health.troubles);
      fill(nodes.body, health.nodes.map((each) => [nameOf(each, health.seen_by), { text: each.state, className: "words " + each.level }]));
    },
    /** The node does not answer. Nothing that it said before may look like news. */
    showLost(last, { since, why }) {
      const name = last?.seen_by ?? "This node";
      const others = last?.nodes.filter((each) => each.node !== name && each.admin) ?? [];
      say("lost", `${name} does not answer`, "", "The state of the cluster is unknown here.", `Since ${time(since)}: ${why}. This page keeps trying.`);
      showTroubles([
        {
          level: "critical",
          summary: `${name} does not answer`,
          advice: "The node is down, or your network does not reach it." + (others.length ? " Open another node in the list below: each shows the whole cluster." : ""),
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
    { className: "trouble" },
    ...Object.values(parts),
    ...steps.map(makeStep),
    h("a", { className: "runbook", href: runbook(page), target: "_blank", text: alert ? "Runbook: " + alert : "Runbook" }),
  );
  return {
    element,
    show(trouble) {
      attribute(element, "data-level", trouble.level);
      attribute(parts.data, "data-danger", trouble.danger ?? "");
      Object.entries(parts).forEach(([name, part]) => text(part, trouble[name] ?? ""));
    },
  };
}

function makeStep({ what, command }) {
  // A browser breaks lines after a hyphen, and "-" at the end of a line is easy to mistype. So words stay whole.
  const code = h("code", {}, ...command.split(" ").flatMap((word, i) => [i ? " " : "", h("span", { text: word })]));
  const button = h("button", { type: "button", text: "Copy", onclick: copy });
  async function copy() {
    getSelection().selectAllChildren(code);
    // Browsers give the clipboard only to HTTPS and to this machine, and many admin ports are neither.
    const copied = await navigator.clipboard?.writeText(command).then(() => true, () => false);
    text(button, copied || document.execCommand("copy") ? "Copied" : "Selected");
    setTimeout(text, 2000, button, "Copy");
  }
  return h("div", { className: "step" }, h("p", { className: "muted", text: what }), button, code);
}
