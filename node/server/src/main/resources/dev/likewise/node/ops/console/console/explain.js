// Shows the LWW register of one user and one post on each node, and which version wins.
import { commands } from "./control.js";
import { copyButtons, fill, h, blurOnEnterOrEscape, signed, table, text } from "./dom.js";
import { every, id } from "./net.js";
import { choose, model, node, USERS, placeOf, places } from "./state.js";

let input;
let registers;
let sentence;

export function makeExplain() {
  input = h("input", {
    id: "who",
    value: model.user || USERS[0],
    maxLength: 128,
    autocomplete: "off",
    spellcheck: false,
    onchange: () => {
      choose({ user: input.value.trim() });
      poll();
    },
  });
  blurOnEnterOrEscape(input, () => model.user || USERS[0]);
  input.setAttribute("list", "people");
  registers = table("~The register on each node", ["Stored in", "~Liked", "Timestamp", "Written in", "Credits"]);
  sentence = h("p", { className: "muted below", role: "status" });
  every(() => 1000, () => (model.tab === "explain" ? poll() : undefined));
  return h(
    "div",
    {},
    h(
      "div",
      { className: "row" },
      h("label", { htmlFor: "who", text: "User" }),
      input,
      h("datalist", { id: "people" }, ...USERS.map((value) => h("option", { value }))),
      h("span", { className: "push" }),
      copyButtons(() => commands.explain(model.post, input.value)),
    ),
    h("div", { className: "scroll below", tabIndex: 0 }, registers.element),
    sentence,
  );
}

/** The URL fragment can name the user. */
export function showExplain() {
  const user = model.user || USERS[0];
  if (document.activeElement === input || input.value === user) return;
  input.value = user;
  poll();
}

async function poll() {
  const user = input.value.trim();
  if (!user) return;
  const path = `/v1/posts/${id(model.post)}/likers/${id(user)}`;
  const responses = await Promise.allSettled(places().map((place) => node[place].get(path)));
  const registerList = responses.map((response) => (response.status === "fulfilled" ? response.value : null));
  const best = registerList.reduce((high, register) => (versionOf(register) > high ? versionOf(register) : high), "");
  fill(registers.body, registerList.map((register, i) => row(places()[i], register, best)));
  text(sentence, why(user, registerList, best));
}

const versionOf = (register) => register?.version ?? "";

function row(place, register, best) {
  if (!register) return [place, "no response", "", "", ""];
  if (!register.version) return [place, "never tapped", "", "", ""];
  const wins = versionOf(register) === best;
  const chips = Object.entries(register.credits).map(([replica, credit]) =>
    h("span", { className: "chip", title: replica, text: `${placeOf(replica)}${replica.match(/#\d+$/)?.[0] ?? ""}:${signed(credit)}` }),
  );
  const stamp = register.at.slice(11, 23) + (register.counter ? " +" + register.counter : "");
  return [
    place,
    { text: register.present ? "\u2665 yes" : "\u2661 no", className: wins ? "words wins" : "words" },
    { text: stamp, title: register.at + "\n" + register.version },
    { text: placeOf(register.replica), title: register.replica },
    { node: h("span", { className: "chips" }, ...chips) },
  ];
}

function why(user, registerList, best) {
  if (!best) return `${user} has never tapped ${model.post}, according to these nodes.`;
  const writer = registerList.find((register) => versionOf(register) === best);
  const behind = places().filter((place, i) => registerList[i] && versionOf(registerList[i]) !== best);
  const what = writer.present ? "like" : "unlike";
  const credits = Object.values(writer.credits).reduce((a, b) => a + b, 0);
  const sum = `Its credits add up to ${signed(credits)}, so it counts as that number.`;
  if (behind.length === 0) return `The ${what} written in ${placeOf(writer.replica)} has the latest timestamp, and all nodes that respond have it. ${sum}`;
  return `The ${what} written in ${placeOf(writer.replica)} has the latest timestamp and will win everywhere; ${behind.join(", ")} ${behind.length > 1 ? "have" : "has"} not received it yet, and will correct the count then. ${sum}`;
}
