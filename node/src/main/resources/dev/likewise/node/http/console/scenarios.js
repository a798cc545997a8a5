// Scenarios with a verdict. The expected result comes from this page's acknowledged taps, never from a node.
import { beginStory, cut, setClock, setDisk } from "./control.js";
import { fill, h, lasted, number, plural, signed, table, text } from "./dom.js";
import { look } from "./look.js";
import { Play, Stopped } from "./play.js";
import { choose, hasSiblings, model, nodesOf, regionOf } from "./state.js";

/** In each scenario, `first` and `last` are regions. `last` gets the faults; with `siblings` it is a node. */
const SCENARIOS = [
  {
    name: "double-tap",
    title: "Double tap across a cut",
    about: "One person taps on two phones, in two regions that are cut off from each other. The person counts twice during the cut, and once afterwards.",
    cuts: true,
    async play(s) {
      await s.step(`Three people like the post, in ${s.first}`, () => s.likes(s.first, ["p1", "p2", "p3"]));
      await s.agree();
      await s.step(`${s.last} is cut off`, () => cut(s.last));
      await s.step(`ana likes it in ${s.first}, sees nothing happen, and likes it again in ${s.last}`, async () => {
        await s.like(s.first, "ana");
        await s.like(s.last, "ana");
      });
      await s.step(`ben likes it in ${s.last} only`, () => s.like(s.last, "ben"));
      await s.watch("Each side shows the taps that it has, so the counts differ", 2500);
      await s.heal("The connection is back");
      await s.agree();
    },
  },
  {
    name: "node",
    title: "One node is cut off",
    about: "A region goes on without one of its nodes. Each answer says whether the tap is on two disks or on one. Needs dev --nodes 2.",
    siblings: true,
    async play(s) {
      const [sibling] = nodesOf(regionOf(s.last));
      await s.likeAndTell(`ana likes the post at ${s.last}`, s.last, "ana");
      await s.step(`${s.last} is cut off from all other nodes`, () => cut(s.last));
      await s.likeAndTell(`ben likes it at ${s.last}`, s.last, "ben");
      await s.likeAndTell(`ben likes it again at ${sibling}`, sibling, "ben");
      await s.watch("Both nodes have counted ben", 1500);
      await s.heal("The node is back");
      await s.agree();
    },
  },
  {
    name: "unlike-race",
    title: "Unlike race",
    about: "Both sides of a cut take back the same like. A simple counter would subtract it twice.",
    cuts: true,
    async play(s) {
      await s.step(`ana, ben and cy like the post, in ${s.first}`, () => s.likes(s.first, ["ana", "ben", "cy"]));
      await s.agree();
      await s.step(`${s.last} is cut off`, () => cut(s.last));
      await s.step(`ana takes her like back, in ${s.first} and in ${s.last}`, async () => {
        await s.unlike(s.first, "ana");
        await s.unlike(s.last, "ana");
      });
      await s.step(`ben unlikes in ${s.last}, then likes again in ${s.first}`, async () => {
        await s.unlike(s.last, "ben");
        await s.like(s.first, "ben");
      });
      await s.watch("Each side counts its own taps", 2000);
      await s.heal("The connection is back");
      await s.agree();
    },
  },
  {
    name: "load",
    title: "Cut under load",
    about: "Forty people like and unlike in all regions for eight seconds, on both sides of a cut.",
    cuts: true,
    async play(s) {
      const rain = s.rain(40, 8000);
      await s.watch("Taps in all regions", 2000);
      await s.step(`${s.last} is cut off; taps continue`, () => cut(s.last));
      await s.watch("The same people tap on both sides", 4000);
      await s.heal("The connection is back, and taps continue");
      await s.step("The last taps are answered", () => rain);
      await s.agree();
    },
  },
  {
    name: "clock",
    title: "Clock + 5 min",
    about: "The clock of one region is very wrong. Its taps win over later ones, the counts stay exact, and the other regions do not follow this clock.",
    async play(s) {
      await s.step(`${s.last}'s clock is set five minutes ahead`, () => setClock(s.last, 300_000));
      await s.step(`ana likes the post there, then takes it back in ${s.first}`, async () => {
        await s.like(s.last, "ana");
        await s.agree(true);
        await s.unlike(s.first, "ana");
      });
      await s.step(`ben likes it in ${s.first}`, () => s.like(s.first, "ben"));
      await s.agree();
      await s.step(`${s.last}'s clock is corrected`, () => setClock(s.last, 0));
      await s.step(`${s.last} takes taps again`, () => s.ready(s.last));
    },
  },
  {
    name: "disk",
    title: "Failing disk",
    about: "The disks of one region fail. The region acknowledges no taps, the others continue, and it recovers by itself.",
    async play(s) {
      await s.step(`ana likes the post in ${s.last}`, () => s.like(s.last, "ana"));
      await s.step(`${s.last}'s disk fails`, () => setDisk(s.last, { fail: true }));
      await s.step(`ben taps there, and the tap is refused`, () => s.refused(s.last, "ben"));
      await s.step(`ben tries again, in ${s.first}`, () => s.like(s.first, "ben"));
      await s.watch(`${s.last} answers reads and refuses taps`, 1500);
      await s.step("The disk works again", () => setDisk(s.last, {}));
      await s.step(`${s.last} takes taps again`, () => s.ready(s.last));
      await s.step("cy likes it there", () => s.like(s.last, "cy"));
      await s.agree();
    },
  },
];

let list;
let menu;
let title;
let verdict;
let running;
let stop;
let playing = null;

export function makeScenarios() {
  list = h("ol", { className: "steps" });
  verdict = h("div", { className: "outcome", role: "status", hidden: true });
  menu = h("div", { className: "menu" }, ...SCENARIOS.map(entry));
  title = h("h3");
  stop = h("button", { type: "button", text: "Stop", onclick: leave });
  running = h("div", { hidden: true }, h("div", { className: "row stuck" }, title, h("span", { className: "push" }), stop), list, verdict);
  const about = `Each scenario uses its own post. At the end, the counts are compared with this page's own list of taps. ${model.regions.at(-1)} is the region that gets the faults.`;
  menu.prepend(h("p", { className: "muted", text: about }));
  return h("div", { className: "scenarios" }, menu, running);
}

function entry(scenario) {
  const button = h("button", { type: "button", text: scenario.title, onclick: () => run(scenario) });
  button.dataset.scenario = scenario.name;
  button.disabled = scenario.siblings ? !hasSiblings() : Boolean(scenario.cuts) && model.regions.length < 2;
  return h("div", { className: "scenario" }, button, h("p", { className: "muted", text: scenario.about }));
}

/** Stops the running scenario. If it has ended, returns to the list of scenarios. */
function leave() {
  if (playing) {
    playing.stopped = true;
    return;
  }
  running.hidden = true;
  menu.hidden = false;
}

async function run(scenario) {
  if (playing) return;
  list.replaceChildren();
  verdict.hidden = true;
  menu.hidden = true;
  running.hidden = false;
  const play = new Play(scenario, list);
  playing = play;
  text(title, scenario.title);
  text(stop, "Stop");
  choose({ post: play.post });
  await look();
  const endStory = beginStory();
  try {
    await scenario.play(play);
    show(play, await play.judge());
  } catch (problem) {
    if (!(problem instanceof Stopped)) complain(problem);
  } finally {
    endStory();
    await play.tidy();
    text(stop, "All scenarios");
    playing = null;
  }
}

function complain(problem) {
  verdict.hidden = false;
  verdict.className = "outcome bad";
  verdict.replaceChildren(h("p", { text: "No verdict: " + problem.message }));
}

function show(play, { right, expected, rows, plain, corrections }) {
  const { element, body } = table("~The verdict", ["Who", "likes", "wrong", "~"]);
  const off = (count) => (count === expected ? "right" : "wrong by " + signed(count - expected));
  fill(body, [
    [{ text: `this page's list of ${plural(play.tapLog.taps, "tap")}`, title: "Only the last tap of each person counts" }, number(expected), "", { text: "people who like it", className: "words" }],
    ...rows.map((row) => [`${row.place} serves`, number(row.count), { text: number(row.wrong), title: "People who are missing in its list, or wrongly in it" }, { text: off(row.count), className: "words" }]),
    [{ text: "a plain PN counter would say", className: "grey" }, { text: number(plain), className: "grey" }, "", { text: off(plain) + (plain === expected ? "" : ", for ever"), className: "grey words" }],
  ]);
  const words = right
    ? `Right: every region counts exactly the people who like it; ${plural(corrections, "correction")}${play.met ? `, all agreed ${lasted(play.met)} after the heal` : ""}.`
    : "Wrong: a count or a list of people differs from this page's list of taps.";
  verdict.hidden = false;
  verdict.className = "outcome " + (right ? "good" : "bad");
  verdict.replaceChildren(h("p", { className: "judgement", text: words }), element);
  verdict.scrollIntoView({ block: "nearest" });
}
