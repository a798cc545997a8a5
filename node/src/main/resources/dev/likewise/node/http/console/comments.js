// The reactions and the newest comments of the post, side by side for all regions.
import { comment, react, uncomment } from "./control.js";
import { attribute, h, number, plural, text } from "./dom.js";
import { every } from "./look.js";
import { id } from "./net.js";
import { know, model, node, PEOPLE } from "./state.js";

const LOOK_MS = 600;
const NEWEST = 4;

const columns = new Map();
let reactions;
let said;

/** Some fonts have emoji without colours. The style that avoids those would also turn digits into emoji. */
const pictureOf = (name) => h("span", { className: /[\d#*]/.test(name) ? "" : "emoji", text: name });

export function makeComments() {
  const options = (values) => values.map((value) => h("option", { value, text: value }));
  const who = h("select", { ariaLabel: "Person" }, ...options(PEOPLE));
  const where = h("select", { ariaLabel: "Region" }, ...options(model.regions));
  const words = h("input", { className: "push", ariaLabel: "Comment", placeholder: "Write a comment", autocomplete: "off", required: true });
  reactions = h("span", { className: "row", role: "group", ariaLabel: "React" });
  reactions.addEventListener("click", ({ target }) => {
    const name = target.closest("button")?.value;
    if (name) act(react(where.value, who.value, name));
  });
  said = h("p", { className: "bad", role: "status" });
  const onsubmit = async (event) => {
    event.preventDefault();
    if (await act(comment(where.value, who.value, words.value))) words.value = "";
  };
  model.regions.forEach((region, i) => {
    const parts = { count: h("span", { className: "muted" }), chips: h("p", { className: "chips" }), list: h("ul") };
    const head = h("h3", {}, h("span", { className: `key r${i % 6}`, text: region }), " ", parts.count);
    columns.set(region, { ...parts, element: h("div", { role: "group", ariaLabel: region }, head, parts.chips, parts.list) });
    every(() => LOOK_MS, () => (model.tab === "comments" ? look(region) : undefined));
  });
  return h(
    "div",
    { className: "talk" },
    h("div", { className: "row" }, who, "in", where, h("span", { className: "push" }), reactions),
    h("form", { className: "row", onsubmit }, words, h("button", { text: "Send" })),
    said,
    h("div", { className: "sides" }, ...[...columns.values()].map(({ element }) => element)),
    h("p", { className: "muted legend", text: "Tinted: the regions differ. Cut one off, write on both sides, and heal the cut." }),
  );
}

/** Resolves to whether the node took the change. */
async function act(change) {
  try {
    await change;
  } catch (problem) {
    text(said, problem.message);
    return false;
  }
  text(said, "");
  Promise.allSettled(model.regions.map(look));
  return true;
}

async function look(region) {
  const { post } = model;
  const [likes, page, names] = await Promise.all([
    node[region].get(`/v1/posts/${id(post)}/likes?with=reactions`),
    node[region].get(`/v1/posts/${id(post)}/comments?sort=new&limit=${NEWEST}`),
    reactions.firstChild ? null : node[region].get("/v1/reactions"),
  ]);
  if (!reactions.firstChild) reactions.append(...names.reactions.map((name) => h("button", { type: "button", value: name }, pictureOf(name))));
  if (post === model.post) know(region, { talk: { reactions: likes.reactions ?? {}, count: page.count, comments: page.comments } });
}

export function showComments(now) {
  const talks = model.regions.map((region) => now.of[region]?.talk).filter(Boolean);
  const differs = (read) => new Set(talks.map((talk) => JSON.stringify(read(talk)))).size > 1;
  const tint = (read) => (differs(read) ? "stale" : "");
  for (const [region, column] of columns) {
    const talk = now.of[region]?.talk;
    column.element.hidden = model.from !== "all" && model.from !== region;
    text(column.count, talk ? plural(talk.count, "comment") : "\u2013");
    attribute(column.count, "class", tint(({ count }) => count) || "muted");
    const chips = Object.entries(talk?.reactions ?? {}).map(([name, count]) =>
      h("span", { className: "chip " + tint((other) => other.reactions[name]) }, pictureOf(name), " " + number(count)),
    );
    replace(column.chips, chips);
    const items = (talk?.comments ?? []).map((one) => {
      // A full page ends before older comments, so it says nothing about them.
      const isLacking = ({ comments }) =>
        !comments.some((other) => other.id === one.id && other.text === one.text) && !(comments.length === NEWEST && comments.at(-1).id > one.id);
      return itemOf(region, one, talks.some(isLacking));
    });
    replace(column.list, items);
  }
}

function itemOf(region, { id: commentId, author, text: words, status }, isStale) {
  const item = h("li", { className: isStale ? "stale" : "", "data-id": commentId });
  if (isStale) item.append(h("span", { className: "unseen", text: "not in all regions: " }));
  if (status === "deleted") item.append(h("i", { className: "muted", text: "deleted" }));
  else {
    const onclick = () => act(uncomment(region, author, commentId));
    item.append(
      h("p", { title: words }, h("bdi", { text: author }), " ", h("span", { dir: "auto", text: words })),
      h("button", { type: "button", className: "quiet", text: "\u00d7", ariaLabel: `Delete the comment of ${author} in ${region}`, onclick }),
    );
  }
  return item;
}

/** Only if something differs, so that a button keeps the focus. */
function replace(parent, children) {
  const isSame = parent.children.length === children.length && children.every((child, i) => child.isEqualNode(parent.children[i]));
  if (!isSame) parent.replaceChildren(...children);
}
