// Explains the words and numbers on the page to new users.
import { h } from "./dom.js";

const WORDS = [
  ["Likewise", "Counts who likes a post, in several regions at once. Each region continues when it is cut off from the others. When the connection is back, all regions show the same exact count. Tap hearts, cut links, or play a scenario to see it."],
  ["P, N", "The column of a region: how much it has added (P) and taken back (N). The count is the sum of all P minus the sum of all N."],
  ["4 hex digits", "A hash of all columns that a region has. The same digits and colour mean the same state."],
  ["changes not received yet", "How many changes of another region have not arrived here yet."],
  ["plain PN counter", "A simple counter that only adds up taps. It counts people twice who tap on both sides of a cut, for ever. Likewise keeps the last tap of each person, and corrects the count."],
  ["heard 1.2 s ago", "How old the newest information is that the two regions of a link have from each other. Up to about two seconds is normal without taps."],
];

export function makeWords() {
  const pairs = WORDS.flatMap(([word, meaning]) => [h("dt", { text: word }), h("dd", { className: "muted", text: meaning })]);
  return h("dl", { className: "meanings" }, ...pairs);
}
