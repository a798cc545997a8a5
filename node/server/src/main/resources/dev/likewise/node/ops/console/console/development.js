// The page for development: all nodes of one process.
import { h, masthead, text } from "./dom.js";
import { onDone } from "./control.js";
import { start } from "./polling.js";
import { changed, choose, model, nodesOf, onChange } from "./state.js";
import { makeExplain, showExplain } from "./explain.js";
import { makeCounters, showCounters } from "./counters.js";
import { makeComments, showComments } from "./comments.js";
import { makeLoad, showLoad } from "./load.js";
import { makePlayer, showPlayer } from "./player.js";
import { makeLinksTable, makeTopology, showTopology } from "./topology.js";
import { tabs } from "./tabs.js";
import { makeHistoryTable, makeTimeline, showTimeline } from "./timeline.js";
import { makeSummary, showSummary } from "./summary.js";
import { makeOverview } from "./overview.js";

function makeMasthead() {
  const badge = model.insecure ? h("span", { className: "badge bad", text: "insecure", title: "Started with --insecure: everyone who can reach these addresses can do everything" }) : null;
  const { admin } = model.ports[nodesOf(model.regions[0])[0]];
  // The node knows only the address that it is bound to, which may differ from the one that the browser uses.
  const operator = Object.assign(new URL(admin), { hostname: location.hostname }).href;
  return masthead("Console", { "Example page": "/example", "Operator page": operator, "API reference": "/docs" }, badge);
}

/** Shows the last action as commands for a terminal. */
function makeFooter() {
  const hint = h("span", { className: "muted" });
  const line = h("code", { className: "command", tabIndex: 0 });
  const footer = h("footer", { className: "foot", hidden: true }, hint, line);
  const show = (what, commands) => {
    footer.hidden = false;
    text(hint, what);
    text(line, commands);
  };
  onDone((steps) => show("The same from a terminal", steps.map(({ curl, cli }) => cli ?? curl).join(" &&\n")));
  addEventListener("copied", (event) => show("Copied", event.detail));
  return footer;
}

export async function main() {
  await start();
  const intro = (words, ...body) => h("div", {}, h("p", { className: "intro", text: words }), ...body);
  const { elements, show } = tabs(
    {
      overview: { title: "How it works", body: makeOverview() },
      counters: { title: "Counters", body: intro("The count is the sum of one counter entry per region, which holds that region\u2019s increments (P) and decrements (N). A region changes only its own entry and receives the others.", makeCounters()) },
      network: { title: "Network", body: intro("A region has all writes of another that are older than the staleness. About two seconds is normal, even without writes. To inject a fault, click a link between two regions.", makeLinksTable(), makeHistoryTable()) },
      explain: { title: "Explain", body: intro("Each region stores one user\u2019s last like or unlike, and the latest timestamp wins. Credits record which regions have counted it.", makeExplain()) },
      load: { title: "Load", body: intro("Let simulated users like and unlike the post in all regions. A tap is one like or unlike.", makeLoad()) },
      comments: { title: "Comments", body: intro("Comments and reactions replicate in the same way as likes.", makeComments()) },
    },
    model.tab,
    (tab) => choose({ tab }),
  );
  const { controls, story } = makePlayer();
  document.body.append(
    makeMasthead(),
    h(
      "main",
      { className: "console" },
      h("div", { className: "hero" }, makeSummary(), controls),
      h("div", { className: "watch" }, makeTopology(), makeTimeline()),
      story,
      h("section", { className: "tools", ariaLabel: "Details" }, ...elements, makeFooter()),
    ),
  );
  onChange((now) => {
    show(model.tab);
    showSummary(now);
    showPlayer(now);
    showTopology(now);
    showTimeline();
    showCounters(now);
    showExplain();
    showLoad();
    showComments(now);
  });
  // Times on the page must advance even if no response arrives.
  setInterval(changed, 1000);
}
