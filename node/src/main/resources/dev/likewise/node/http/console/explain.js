// One user and one post: the register on each node, and which of them wins.
import { commands } from "./control.js";
import { copies, fill, h, leaves, signed, table, text } from "./dom.js";
import { id } from "./net.js";
import { every } from "./look.js";
import { choose, model, node, PEOPLE, placeOf, places } from "./state.js";

let input;
let registers;
let sentence;

export function makeExplain() {
  input = h("input", {
    id: "who",
    value: model.user || PEOPLE[0],
    maxLength: 128,
    autocomplete: "off",
    spellcheck: false,
    onchange: () => {
      choose({ user: input.value.trim() });
      look();
    },
  });
  leaves(input, () => model.user || PEOPLE[0]);
  input.setAttribute("list", "people");
  registers = table("~The register on each node", ["in", "~liked", "stamp", "written by", "credits"]);
  sentence = h("p", { className: "muted", role: "status" });
  every(() => 1000, () => (model.tab === "explain" ? look() : undefined));
  return h(
    "div",
    {},
    h(
      "div",
      { className: "row" },
      h("label", { htmlFor: "who", text: "User" }),
      input,
      h("datalist", { id: "people" }, ...PEOPLE.map((value) => h("option", { value }))),
      h("span", { className: "push" }),
      copies(() => commands.explain(model.post, input.value)),
    ),
    h("div", { className: "scroll below" }, registers.element),
    sentence,
  );
}

/** The URL fragment can name the user. */
export function showExplain() {
  const user = model.user || PEOPLE[0];
  if (document.activeElement === input || input.value === user) return;
  input.value = user;
  look();
}

async function look() {
  const user = input.value.trim();
  if (!user) return;
  const path = `/v1/posts/${id(model.post)}/edges/${id(user)}`;
  const answers = await Promise.allSettled(places().map((place) => node[place].get(path)));
  const edges = answers.map((answer) => (answer.status === "fulfilled" ? answer.value : null));
  const best = edges.reduce((high, edge) => (versionOf(edge) > high ? versionOf(edge) : high), "");
  fill(registers.body, edges.map((edge, i) => row(places()[i], edge, best)));
  text(sentence, why(user, edges, best));
}

const versionOf = (edge) => edge?.version ?? "";

function row(place, edge, best) {
  if (!edge) return [place, "no answer", "", "", ""];
  if (!edge.version) return [place, "never tapped", "", "", ""];
  const wins = versionOf(edge) === best;
  const chips = Object.entries(edge.credits).map(([replica, credit]) =>
    h("span", { className: "chip", title: replica, text: `${placeOf(replica)}${replica.match(/#\d+$/)?.[0] ?? ""}:${signed(credit)}` }),
  );
  const stamp = edge.at.slice(11, 23) + (edge.counter ? " +" + edge.counter : "");
  return [
    place,
    { text: edge.present ? "\u2665 yes" : "\u2661 no", className: wins ? "words wins" : "words" },
    { text: stamp, title: edge.at + "\n" + edge.version },
    { text: placeOf(edge.replica), title: edge.replica },
    { node: h("span", { className: "chips" }, ...chips) },
  ];
}

function why(user, edges, best) {
  if (!best) return `${user} has never tapped ${model.post}, according to these nodes.`;
  const writer = edges.find((edge) => versionOf(edge) === best);
  const behind = places().filter((place, i) => edges[i] && versionOf(edges[i]) !== best);
  const what = writer.present ? "like" : "unlike";
  const credits = Object.values(writer.credits).reduce((a, b) => a + b, 0);
  const sum = `Its credits add up to ${signed(credits)}, so it counts as that number.`;
  if (behind.length === 0) return `The ${what} written in ${placeOf(writer.replica)} has the latest stamp, and all nodes that answer have it. ${sum}`;
  return `The ${what} written in ${placeOf(writer.replica)} has the latest stamp and will win everywhere; ${behind.join(", ")} ${behind.length > 1 ? "have" : "has"} not received it yet, and will correct the count then. ${sum}`;
}
