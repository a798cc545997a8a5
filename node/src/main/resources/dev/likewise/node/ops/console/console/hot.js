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

const perSecond = (rate) => (rate === undefined ? "\u2026" : number(Math.round(rate * 10) / 10));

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
      fill(
        taps.body,
        Object.entries(OUTCOMES).map(([outcome, words]) => [
          { text: words, className: "words" },
          perSecond(metrics.rate(TAPS, { outcome, action: "like" })),
          perSecond(metrics.rate(TAPS, { outcome, action: "unlike" })),
        ]),
      );
      fill(besides.body, [
        [{ text: "unlikes, and likes after an unlike", className: "words" }, perSecond(metrics.rate("likewise_toggles_total"))],
        [{ text: "corrections of likes that two nodes had counted", className: "words" }, perSecond(metrics.rate("likewise_corrections_total"))],
      ]);
    },
  };
}
