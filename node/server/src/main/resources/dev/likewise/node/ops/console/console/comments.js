// The reactions and the newest comments of the post, side by side for all regions.
import { comment, react, deleteComment } from "./control.js";
import { attribute, h, number, plural, text } from "./dom.js";
import { every, id } from "./net.js";
import { colorOf, updateNode, model, node, USERS } from "./state.js";

const POLL_MS = 600;
const NEWEST = 4;

const columns = new Map();
let reactions;
let statusLine;

/** Some fonts have monochrome emoji. The style that avoids them would also turn digits into emoji. */
const emojiOf = (name) => h("span", { className: /[\d#*]/.test(name) ? "" : "emoji", text: name });

export function makeComments() {
  const options = (values) => values.map((value) => h("option", { value, text: value }));
  const who = h("select", { ariaLabel: "User" }, ...options(USERS));
  const where = h("select", { ariaLabel: "Region" }, ...options(model.regions));
  const words = h("input", { className: "push", ariaLabel: "Comment", placeholder: "Write a comment", autocomplete: "off", required: true });
  reactions = h("span", { className: "row", role: "group", ariaLabel: "React" });
  reactions.addEventListener("click", ({ target }) => {
    const name = target.closest("button")?.value;
    if (name) act(react(where.value, who.value, name));
  });
  statusLine = h("p", { className: "bad", role: "status" });
  const onsubmit = async (event) => {
    event.preventDefault();
    if (await act(comment(where.value, who.value, words.value))) words.value = "";
  };
  model.regions.forEach((region) => {
    const parts = { count: h("span", { className: "muted" }), chips: h("p", { className: "chips" }), list: h("ul") };
    const head = h("h3", {}, h("span", { className: "key " + colorOf(region), text: region }), " ", parts.count);
    columns.set(region, { ...parts, element: h("div", { role: "group", ariaLabel: region }, head, parts.chips, parts.list) });
    every(() => POLL_MS, () => (model.tab === "comments" ? poll(region) : undefined));
  });
  return h(
    "div",
    { className: "talk" },
    h("div", { className: "row" }, who, "in", where, h("span", { className: "push" }), reactions),
    model.hasComments
      ? h("form", { className: "row", onsubmit }, words, h("button", { text: "Send" }))
      : h("p", { text: "Comments are turned off. To try them, add comments to the setting features." }),
    statusLine,
    h("div", { className: "sides" }, ...[...columns.values()].map(({ element }) => element)),
    h("p", { className: "muted legend", text: "Highlighted: the regions differ. Partition one, write on both sides, then heal the partition." }),
  );
}

/** Resolves to whether the node accepted the change. */
async function act(change) {
  try {
    await change;
  } catch (problem) {
    text(statusLine, problem.message);
    return false;
  }
  text(statusLine, "");
  Promise.allSettled(model.regions.map(poll));
  return true;
}

async function poll(region) {
  const { post } = model;
  const [likes, page, names] = await Promise.all([
    node[region].get(`/v1/posts/${id(post)}/likes?with=reactions`),
    model.hasComments ? node[region].get(`/v1/posts/${id(post)}/comments?sort=new&limit=${NEWEST}`) : { count: 0, comments: [] },
    reactions.firstChild ? null : node[region].get("/v1/reactions"),
  ]);
  if (!reactions.firstChild) reactions.append(...names.reactions.map((name) => h("button", { type: "button", value: name }, emojiOf(name))));
  if (post === model.post) updateNode(region, { discussion: { reactions: likes.reactions ?? {}, count: page.count, comments: page.comments } });
}

export function showComments(now) {
  const discussions = model.regions.map((region) => now.of[region]?.discussion).filter(Boolean);
  const differs = (read) => new Set(discussions.map((discussion) => JSON.stringify(read(discussion)))).size > 1;
  const tint = (read) => (differs(read) ? "stale" : "");
  for (const [region, column] of columns) {
    const discussion = now.of[region]?.discussion;
    column.element.hidden = model.from !== "all" && model.from !== region;
    text(column.count, discussion ? plural(discussion.count, "comment") : "\u2013");
    column.count.hidden = !model.hasComments;
    attribute(column.count, "class", tint(({ count }) => count) || "muted");
    const chips = Object.entries(discussion?.reactions ?? {}).map(([name, count]) =>
      h("span", { className: "chip " + tint((other) => other.reactions[name]) }, emojiOf(name), " " + number(count)),
    );
    replace(column.chips, chips);
    const items = (discussion?.comments ?? []).map((one) => {
      // A full page omits older comments, so it cannot show that they are missing.
      const isLacking = ({ comments }) =>
        !comments.some((other) => other.id === one.id && other.text === one.text) && !(comments.length === NEWEST && comments.at(-1).id > one.id);
      return itemOf(region, one, discussions.some(isLacking));
    });
    replace(column.list, items);
  }
}

function itemOf(region, { id: commentId, author, text: words, status }, isStale) {
  const item = h("li", { className: isStale ? "stale" : "", "data-id": commentId });
  if (isStale) item.append(h("span", { className: "visually-hidden", text: "not in all regions: " }));
  if (status === "deleted") item.append(h("i", { className: "muted", text: "deleted" }));
  else {
    const onclick = () => act(deleteComment(region, author, commentId));
    item.append(
      h("p", { title: words }, h("bdi", { text: author }), " ", h("span", { dir: "auto", text: words })),
      h("button", { type: "button", className: "quiet", text: "\u00d7", ariaLabel: `Delete the comment of ${author} in ${region}`, onclick }),
    );
  }
  return item;
}

/** Replaces the children only if they differ, so that a button keeps the focus. */
function replace(parent, children) {
  const isSame = parent.children.length === children.length && children.every((child, i) => child.isEqualNode(parent.children[i]));
  if (!isSame) parent.replaceChildren(...children);
}
