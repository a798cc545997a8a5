// The introduction for new users, and the terms that the page uses.
import { h } from "./dom.js";

const POINTS = [
  ["Every region accepts writes.", "By default, a like is stored in the user\u2019s own region, without a leader and without waiting for another continent."],
  ["Changes merge in any order.", "Regions send each other small updates in the background, and catch up after an outage."],
  ["Each user counts once.", "If two regions have counted the same user, one of them retracts its count, so the total converges to the exact number."],
];

const TERMS = [
  ["Network partition", "A failure that keeps some regions from reaching others. It heals when they reconnect."],
  ["Converge", "To arrive at the same state. Regions converge once they have received each other\u2019s changes."],
  ["Tap", "One like or unlike by a user."],
  ["Plain PN-counter", "The textbook replicated counter, which only adds up increments and decrements. It counts a user twice, permanently, if two regions accept the same like."],
  ["Node", "One server with a full copy of the data. With dev --nodes 2, each region has two; click one to send requests there."],
  ["Two disks, one disk", "Where a like is stored when it is acknowledged. On two disks, it survives the loss of a node."],
];

export function makeOverview() {
  return h(
    "div",
    {},
    h("ul", { className: "points" }, ...POINTS.map(([claim, reason]) => h("li", {}, h("h3", { text: claim }), h("p", { className: "muted", text: reason })))),
    h("details", {}, h("summary", { text: "Terms on this page" }), h("dl", { className: "glossary" }, ...TERMS.flatMap(([term, meaning]) => [h("dt", { text: term }), h("dd", { className: "muted", text: meaning })]))),
  );
}
