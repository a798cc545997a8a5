// Explains the words and numbers on the page to new users.
import { h } from "./dom.js";

const WORDS = [
  ["Likewise", "Counts who likes a post, in several regions at once. Each region continues when it is cut off from the others. When the connection is back, all regions show the same exact count. Tap hearts, cut links, or play a scenario to see it."],
  ["P, N", "The column of a region: how much it has added (P) and taken back (N). The count is the sum of all P minus the sum of all N."],
  ["us-1, us-2", "The nodes of a region, with dev --nodes 2. Each has all the data. Click one to tap and read there. One node is the home of each person, and writes that person's taps."],
  ["two disks, one disk", "How safe a tap is when it is answered. A tap on two disks survives the loss of a node. A node that reaches no other node of its region still answers, and says one disk."],
  ["4 hex digits", "A hash of all columns that a region has. The same digits and colour mean the same state."],
  ["changes not received yet", "How many changes of another region have not arrived here yet."],
  ["plain PN counter", "A simple counter that only adds up taps. It counts people twice who tap on both sides of a cut, for ever. Likewise keeps the last tap of each person, and corrects the count."],
  ["heard 1.2 s ago", "How old the newest information is that the two regions of a link have from each other. Up to about two seconds is normal without taps."],
];

export function makeWords() {
  const pairs = WORDS.flatMap(([word, meaning]) => [h("dt", { text: word }), h("dd", { className: "muted", text: meaning })]);
  return h("dl", { className: "meanings" }, ...pairs);
}
