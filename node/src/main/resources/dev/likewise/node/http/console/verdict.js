// The top bar: a sentence about the current state, the post, and the selected region.
import { attribute, clock, h, lasted, leaves, number, plural, text } from "./dom.js";
import { agreement, cutOff, cutOffNodes, links, waitingAt } from "./links.js";
import { witness } from "./members.js";
import { allNodes, choose, hasSiblings, model, nodesOf, places } from "./state.js";

/** An introduction for new users. */
const WHAT = "A like counter. Regions take taps even while cut off, and agree afterwards.";

let sentence;
let sign;
let post;
let from;
let badge;
let tableButton;

export function makeVerdict() {
  sign = h("span", { className: "sign", ariaHidden: "true" });
  sentence = h("p", { className: "sentence", role: "status" });
  post = h("input", {
    id: "post",
    value: model.post,
    spellcheck: false,
    autocomplete: "off",
    maxLength: 128,
    onchange: () => post.value.trim() && choose({ post: post.value.trim() }),
  });
  post.setAttribute("list", "posts");
  leaves(post, () => model.post);
  from = h(
    "select",
    { id: "from", onchange: () => choose({ from: from.value }) },
    h("option", { value: "all", text: "all regions" }),
    ...model.regions.map((region) => h("option", { value: region, text: region + " alone" })),
  );
  badge = h("span", { className: "badge", text: model.insecure ? "development \u00b7 insecure" : "development" });
  badge.title = model.insecure
    ? "Started with --insecure: everyone who can reach these addresses can do everything"
    : "No passwords: the node believes every user name. Reachable from this machine only";
  badge.classList.toggle("bad", model.insecure);
  tableButton = h("button", {
    type: "button",
    className: "quiet",
    text: "Tables",
    title: "Show everything as tables (t)",
    onclick: () => choose({ table: !model.table }),
  });
  const posts = ["dev-sunrise", "dev-cats", "dev-release", "dev-lunch"];
  return h(
    "header",
    { className: "bar" },
    h("h1", { text: "Likewise" }),
    h("div", { className: "verdict" }, sign, h("div", {}, sentence, h("p", { className: "muted what", text: WHAT }))),
    h(
      "div",
      { className: "chooser" },
      h("label", { htmlFor: "post", text: "Post" }),
      post,
      h("datalist", { id: "posts" }, ...posts.map((value) => h("option", { value }))),
      h("label", { htmlFor: "from", text: "As seen by" }),
      from,
      tableButton,
      badge,
    ),
  );
}

export function showVerdict(now) {
  const [kind, words] = verdict(now);
  text(sentence, (model.frozen ? `${clock(Date.now() - now.at)} ago: ` : "") + words);
  text(sign, { good: "=", bad: "\u2260", busy: "\u2026", lost: "!" }[kind]);
  attribute(sign, "class", "sign " + kind);
  attribute(tableButton, "aria-pressed", model.table);
  attribute(document.body, "data-table", model.table);
  if (document.activeElement !== post && post.value !== model.post) post.value = model.post;
  if (from.value !== model.from) from.value = model.from;
}

/** Describes the state, worst case first: wrong counts, refused taps, cuts, changes on their way. */
function verdict(now) {
  const asked = model.from === "all" ? places() : [model.from];
  const drift = asked.map((place) => [place, now.of[place]?.audit]).find(([, audit]) => audit?.totals.drift_posts > 0 && audit.post === model.post);
  if (drift) return ["bad", `DRIFT on ${model.post} in ${drift[0]}: ${drift[1].drift[0]?.detail || "columns and likes do not add up"}`];
  const silent = asked.find((place) => now.of[place]?.down);
  if (silent) return ["lost", `${silent} has not answered for ${clock(Date.now() - now.of[silent].down.since)}: ${now.of[silent].down.why}`];
  if (asked.some((place) => !now.of[place]?.vector)) return ["busy", "waiting for the first answers"];
  return model.from === "all" ? together(now) : alone(now, model.from);
}

function together(now) {
  const refusing = places().find((place) => now.of[place].status?.ready === false);
  if (refusing) return ["lost", `${refusing} takes no taps: ${now.of[refusing].status.reasons[0]}`];
  const { spread, same, prints } = agreement(now);
  const away = cutOff(now);
  const parts = hasSiblings() ? "nodes" : "regions";
  const apart = spread ? `${parts} differ by ${number(spread)}` : same ? `${parts} agree so far` : `the ${parts} have different data`;
  if (away.length) {
    const waiting = away.flatMap(({ region }) => nodesOf(region)).reduce((sum, name) => sum + waitingAt(now, name), 0);
    const who = away.map(({ region }) => region).join(", ");
    return [same ? "busy" : "bad", `${who} cut off for ${clock(now.at - away[0].since)} \u00b7 serving; ${plural(waiting, "record")} waiting there \u00b7 ${apart}`];
  }
  const lonely = cutOffNodes(now);
  if (lonely.length) return [same ? "busy" : "bad", `${lonely.join(", ")} cut off \u00b7 serving on one disk \u00b7 ${apart}`];
  const cut = links(now).filter((link) => link.cut || link.half);
  const relayed = cut.length ? ` \u00b7 ${cut.map((link) => `${link.a}\u2013${link.b}`).join(", ")} cut${cut.every((l) => l.relay) ? ", relayed" : ""}` : "";
  const age = aged(Math.max(...model.regions.flatMap((region) => Object.values(now.of[region].vector.lag_ms)), 0));
  if (!same) return ["busy", `catching up: ${apart} \u00b7 ${prints} states${age}${relayed}`];
  const { count } = now.of[model.regions[0]].vector;
  const regions = model.regions.length === 1 ? "1 region" : `${model.regions.length} regions agree`;
  const who = hasSiblings() ? `${allNodes().length} nodes in ${plural(model.regions.length, "region")} agree` : regions;
  return ["good", `${who} \u00b7 ${plural(count, "like")}${listed(now, witness(), count)}${age}${relayed}`];
}

/** Regions report about once a second, even without taps. So the page mentions only larger ages. */
const FRESH_MS = 5000;
const aged = (ms) => (ms > FRESH_MS ? ` \u00b7 as of ${lasted(ms)} ago` : "");

/** Describes the state from the data of one node only. */
function alone(now, region) {
  const { vector, status } = now.of[region];
  if (status?.ready === false) return ["lost", `${region} takes no taps: ${status.reasons[0]}`];
  const others = Object.entries(vector.lag_ms);
  const silent = others.filter(([, ms]) => ms > FRESH_MS).map(([other, ms]) => `${other} as of ${lasted(ms)} ago`);
  const heard = silent.length ? silent.join(", ") : others.length ? "has recent data from " + others.map(([other]) => other).join(", ") : "no other region";
  return [silent.length ? "bad" : "good", `${region} knows of ${plural(vector.count, "like")}${listed(now, region, vector.count)} \u00b7 ${heard}`];
}

/** The number of likers that a region lists, if the list was read after the count last changed. */
function listed(now, region, count) {
  const members = now.of[region]?.members;
  if (!members?.whole || members.size + members.base !== count) return "";
  return ` = ${plural(members.size, "member")}${members.base ? ` + ${plural(members.base, "like")} without a user` : ""}`;
}
