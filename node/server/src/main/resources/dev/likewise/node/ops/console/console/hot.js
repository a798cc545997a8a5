// The posts with the most taps on a node, and the outcomes of taps.
import { fill, h, number, table } from "./dom.js";

const OUTCOMES = {
  changed: "changed",
  unchanged: "unchanged",
  replayed: "replayed (same idempotency key)",
  superseded: "superseded by a later tap",
  rejected: "rejected",
  shed: "rejected, node overloaded",
};
const TAPS = "likewise_taps_total";

const perSecond = (rate) => (rate > 0 ? number(Number(rate.toPrecision(rate < 100 ? 2 : 3))) : "\u2013");

/** Shows the rows that have a rate, each given as [name, ...rates]. A table without any is hidden. */
function showRates({ element, body }, rows) {
  const active = rows.filter(([, ...rates]) => rates.some((rate) => rate > 0));
  fill(body, active.map(([name, ...rates]) => [{ text: name, className: "words" }, ...rates.map(perSecond)]));
  element.hidden = active.length === 0;
}

export function makeHot() {
  const posts = table("Posts tapped most on this node", ["Post", "Taps per second", "Likes per minute, all regions"]);
  const taps = table("Outcomes of taps in the last minute", ["Per second", "Likes", "Unlikes"]);
  const besides = table("Changes of counts in the last minute", ["~Change", "Per second"]);
  return {
    element: h("div", { className: "scroll" }, posts.element, taps.element, besides.element),
    show(trending, metrics) {
      fill(
        posts.body,
        trending.posts.length
          ? trending.posts.map(({ post, taps_per_second: rate, likes_per_minute: likes }) => [{ text: post, className: "words" }, perSecond(rate), number(likes)])
          : [[{ text: "no recent taps", className: "words" }, "", ""]],
      );
      showRates(taps, Object.entries(OUTCOMES).map(([outcome, words]) => [words, ...["like", "unlike"].map((action) => metrics.rate(TAPS, { outcome, action }))]));
      showRates(besides, [
        ["unlikes, and likes after an unlike", metrics.rate("likewise_toggles_total")],
        ["corrections of likes that two nodes had counted", metrics.rate("likewise_corrections_total")],
      ]);
    },
  };
}
