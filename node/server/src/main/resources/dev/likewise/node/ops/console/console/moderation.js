// The moderation page on a node's admin port: the queue, recent comments, one user's comments, and bans.
import { h, masthead, plural, text } from "./dom.js";
import { id, clientFor } from "./net.js";
import { ensureAuthorized, hasRole, withSignOut } from "./token.js";

const PAGE = 20;
const EMPTY_POLL_MS = 5000;
const DAY_MS = 86_400_000;
const DONE = { visible: "Approved", filtered: "Hidden", deleted: "Deleted" };
const STATUS = { pending: "held", filtered: "hidden words", restricted: "restricted", blocked: "blocked by a user", deleted: "deleted after the report" };
const BAN_DAYS = { "1 day": 1, "7 days": 7, "30 days": 30, "Until lifted": 0 };
const ACTIONS = "Approve shows a comment to everybody, Hide only to its author. Delete removes it permanently.";

const VIEWS = {
  "": {
    tab: "To review",
    title: "Comments to review",
    help: "Oldest first. " + ACTIONS,
    path: "/v1/admin/comments/queue?",
    empty: ["No comments to review", "Reported, held and appealed comments appear here automatically."],
  },
  recent: {
    tab: "Recent",
    title: "Recent comments",
    help: "Newest first, under all posts. " + ACTIONS,
    path: "/v1/admin/comments?",
    empty: ["No comments yet", "New comments appear here automatically."],
  },
  bans: {
    tab: "Bans",
    title: "Banned users",
    help: "They cannot write, edit, like, report or appeal comments in any region.",
    path: "/v1/admin/bans?",
    empty: ["Nobody is banned", "To ban a user, choose Ban on one of their comments."],
  },
};

const node = clientFor("");
const tabs = h("nav", { className: "views", ariaLabel: "Lists" });
const heading = h("h2", { className: "headline", tabIndex: -1 });
const help = h("p", { className: "muted" });
const list = h("ol");
const empty = h("section", { className: "empty", hidden: true }, h("h3"), h("p", { className: "muted" }));
const errorLine = h("p", { className: "bad", role: "alert" });
const statusLine = h("p", { className: "visually-hidden", role: "status" });
const more = h("button", { type: "button", hidden: true, onclick: () => read() });

/** The list that is shown, with its cursor. Each visit creates a new object, so that a late response is recognized. */
let view;
let timer;

export async function main() {
  document.title = "Moderation \u00b7 Likewise";
  const hint = "Use a token with the role moderator, or one from your identity provider with the scope moderate.";
  if (!(await ensureAuthorized(node, "/v1/admin/comments/queue?limit=1", hint))) return;
  const bar = withSignOut(masthead("Moderation", hasRole("operator") ? { Health: "/" } : {}));
  // A click on the current tab changes no URL, but should load what is new.
  const onclick = ({ target }) => target.ariaCurrent && show();
  tabs.append(...Object.entries(VIEWS).map(([name, { tab }]) => h("a", { href: "#" + name, text: tab, onclick })));
  document.body.append(bar, h("main", { className: "queue" }, tabs, h("div", {}, heading, help), errorLine, list, empty, more, statusLine));
  addEventListener("hashchange", () => {
    show();
    heading.focus();
  });
  await show();
}

const commentsOf = (author) => `/v1/admin/comments?author=${id(author)}&`;

function show() {
  const author = new URLSearchParams(location.hash.slice(1)).get("author");
  const name = Object.keys(VIEWS).find((key) => "#" + key === location.hash) ?? "";
  view = author
    ? { title: "Comments of " + author, help: "Newest first. " + ACTIONS, path: commentsOf(author), empty: ["No comments", "Deleted comments are not listed."] }
    : { ...VIEWS[name], isQueue: name === "" };
  for (const tab of tabs.children) tab.ariaCurrent = tab.text === view.tab ? "page" : null;
  text(heading, view.title);
  text(help, view.help);
  view.empty.forEach((words, i) => text(empty.children[i], words));
  list.replaceChildren();
  empty.hidden = more.hidden = true;
  return read();
}

async function read() {
  const reading = view;
  if (reading.busy) return;
  reading.busy = true;
  clearTimeout(timer);
  const hadFocus = document.activeElement === more;
  let fresh = [];
  let failure = "";
  try {
    // A page may be empty although the list continues.
    do {
      const page = await node.get(`${reading.path}limit=${PAGE}&cursor=${id(reading.cursor ?? "")}`);
      fresh = (page.bans?.map(banItem) ?? page.comments.map((comment) => commentItem(comment))).filter((item) => ![...list.children].some((shown) => shown.dataset.id === item.dataset.id && shown.dataset.post === item.dataset.post));
      reading.cursor = page.next_cursor;
      if (page.missing_cells) failure = `The list is incomplete, because these cells are unavailable: ${page.missing_cells.join(", ")}`;
    } while (reading.cursor && fresh.length === 0 && reading === view);
  } catch (problem) {
    // The token has changed. The page prompts for the new one after a reload.
    if (problem.needsToken) location.reload();
    if (problem.feature) return showDisabled(problem);
    failure = "The list cannot be read: " + problem.message;
  }
  reading.busy = false;
  if (reading !== view) return;
  list.append(...fresh);
  if (hadFocus && !failure) (fresh[0]?.firstChild ?? heading).focus();
  text(errorLine, failure);
  text(more, failure ? "Try again" : "Show more");
  more.hidden = !failure && !view.cursor;
  empty.hidden = failure !== "" || list.children.length > 0;
  if (list.children.length === 0) timer = setTimeout(read, EMPTY_POLL_MS);
}

function showDisabled({ message }) {
  const remedy = h("p", { className: "muted", text: `There is nothing to moderate here, because ${message}.` });
  document.querySelector("main").replaceChildren(h("section", { className: "empty", role: "status" }, h("h2", { className: "headline", text: "Comments are turned off" }), remedy));
}

// The second half of a double click would hit the next item, which has moved up.
const button = (name, action, className = "") => h("button", { type: "button", className, text: name, onclick: ({ detail }) => detail > 1 || action() });
const timeOf = (at) => h("time", { dateTime: at, text: new Date(at).toLocaleString("en", { dateStyle: "medium", timeStyle: "short" }) });
const linkTo = (author) => h("a", { href: "#author=" + id(author), title: "All comments of this user" }, h("bdi", { text: author }));
const badge = (words, className = "") => (words ? h("span", { className: "badge " + className, text: words }) : null);
const quote = (label, words) => [h("p", { className: "muted", text: label }), h("blockquote", { dir: "auto", text: words })];
const isHidden = (comment) => comment.status === "filtered" && comment.locked;
const setStatus = (comment, status) => node.put(`/v1/admin/comments/${id(comment.id)}/status?post=${id(comment.post)}`, { status, version: comment.version });

/** Returns a function that runs one change at a time, and shows its failure in a note. */
function saver(note) {
  let busy = false;
  return async (change) => {
    if (busy) return;
    busy = true;
    text(note, "");
    await change().catch((problem) => text(note, "Not saved: " + problem.message));
    busy = false;
  };
}

function banItem(ban) {
  const item = h("li", { "data-id": ban.user });
  const note = h("p", { className: "bad", role: "alert" });
  const save = saver(note);
  const lift = async () => {
    await node.del("/v1/admin/bans/" + id(ban.user));
    remove(item, `Lifted the ban of ${ban.user}.`);
  };
  const period = h("span", { className: "muted" }, " since ", timeOf(ban.at), " until ", ban.until ? timeOf(ban.until) : "lifted");
  const row = h("div", { className: "row" }, h("p", { className: "about" }, linkTo(ban.user), period), button("Lift ban", () => save(lift)));
  item.append(h("section", { tabIndex: -1, ariaLabel: "Ban of " + ban.user }, row, note));
  return item;
}

function commentItem(comment, warning = "") {
  const { author } = comment;
  const isDeleted = comment.status === "deleted";
  const item = h("li", { "data-id": comment.id, "data-post": comment.post, "data-author": author });
  const note = h("p", { className: "bad", role: "alert", text: warning });
  const save = saver(note);

  const decide = async (status) => {
    try {
      const saved = await setStatus(comment, status);
      if (status === "visible" && saved.status === "filtered") return refresh(item, "The post's author hides a word in this comment. Approve it again to show it anyway.");
    } catch (problem) {
      if (problem.status !== 404 && problem.status !== 409) throw problem;
      return refresh(item, "Not saved: the comment was edited or deleted. Read it again, and decide again.");
    }
    const result = `${isDeleted ? "Closed the reports" : DONE[status]}: the comment of ${author}.`;
    if (view.isQueue || status === "deleted") return remove(item, result);
    text(statusLine, result);
    await refresh(item);
  };
  const refreshAuthor = async (result) => {
    text(statusLine, result);
    for (const other of [...list.children].filter(({ dataset }) => dataset.author === author)) await refresh(other);
  };
  const ban = async () => {
    const days = BAN_DAYS[length.value];
    await node.put("/v1/admin/bans/" + id(author), days ? { until: new Date(Date.now() + days * DAY_MS) } : {});
    if (hidesAll.checked) await hideAll(author, note);
    await refreshAuthor(`Banned ${author}.`);
  };
  const lift = async () => {
    await node.del("/v1/admin/bans/" + id(author));
    await refreshAuthor(`Lifted the ban of ${author}.`);
  };

  // Deletions and bans need a confirmation. The focus goes to the harmless button.
  const ask = (row) => {
    for (const each of [choices, deletion, banning]) each.hidden = each !== row;
    (row === choices ? item.firstChild : row.lastChild).focus();
  };
  const isAppealed = comment.appeal_reason !== undefined;
  const choices = h(
    "div",
    { className: "row" },
    !isDeleted && (view.isQueue || comment.status !== "visible") ? button("Approve", () => save(() => decide("visible")), view.isQueue ? "strong" : "") : null,
    !isDeleted && (view.isQueue || isAppealed || !isHidden(comment)) ? button(isHidden(comment) ? "Keep hidden" : "Hide", () => save(() => decide("filtered"))) : null,
    button(isDeleted ? "Close reports" : "Delete", () => ask(deletion), "bad"),
    comment.author_banned ? button("Lift ban", () => save(lift)) : button("Ban", () => ask(banning), "bad"),
  );
  const deletion = h("div", { className: "row", hidden: true }, button(isDeleted ? "Discard the text" : "Delete permanently", () => save(() => decide("deleted")), "bad"), button("Keep", () => ask(choices)));
  const length = h("select", { ariaLabel: "Length of the ban" }, ...Object.keys(BAN_DAYS).map((name) => h("option", { text: name, selected: name === "7 days" })));
  const hidesAll = h("input", { type: "checkbox" });
  const banning = h("div", { className: "row", hidden: true }, length, h("label", {}, hidesAll, "Hide all their comments"), button("Ban user", () => save(ban), "bad"), button("Cancel", () => ask(choices)));

  const about = h("p", { className: "about" }, linkTo(author), h("span", { className: "muted" }, comment.parent ? " replied under " : " on ", h("bdi", { text: comment.post }), " \u00b7 ", timeOf(comment.edited_at ?? comment.at), comment.edited_at ? " (edited)" : ""));
  const badges = [badge(isHidden(comment) ? "hidden" : STATUS[comment.status]), badge(isAppealed && "appealed"), badge(comment.reports && plural(comment.reports, "report"), "bad"), badge(comment.author_banned && "author banned", "bad")];
  const reasons = comment.reasons.length ? h("ul", { ariaLabel: "Reasons of the reports" }, ...comment.reasons.map((reason) => h("li", { dir: "auto", text: reason }))) : null;
  const earlier = comment.reported_texts.flatMap((words) => quote("Text when it was reported:", words));
  const appeal = comment.appeal_reason ? quote("The author's appeal:", comment.appeal_reason) : [];
  item.append(h("section", { tabIndex: -1, ariaLabel: "Comment of " + author }, h("div", { className: "row" }, about, ...badges), h("blockquote", { dir: "auto", text: comment.text }), ...earlier, reasons, ...appeal, choices, deletion, banning, note));
  return item;
}

/** Hides a user's comments one by one, and shows the progress in a note. It can be repeated after a failure. */
async function hideAll(author, note) {
  let hidden = 0;
  let cursor = "";
  try {
    do {
      const page = await node.get(`${commentsOf(author)}limit=${PAGE}&cursor=${id(cursor)}`);
      for (const comment of page.comments.filter((each) => !isHidden(each) || each.appeal_reason !== undefined)) {
        await setStatus(comment, "filtered");
        text(note, `Hidden so far: ${plural(++hidden, "comment")}`);
        if (view.isQueue) list.querySelectorAll(`[data-id="${comment.id}"][data-post="${CSS.escape(comment.post)}"]`).forEach((item) => remove(item, ""));
      }
      if (page.missing_cells) throw new Error(`cell ${page.missing_cells[0]} is unavailable`);
      cursor = page.next_cursor;
    } while (cursor);
  } catch (problem) {
    text(errorLine, `${author} is banned, but only ${plural(hidden, "comment")} could be hidden: ${problem.message}. To hide the rest, lift the ban and repeat it.`);
    throw problem;
  }
}

/** Shows a comment's current state. The focus goes to its text, so that a repeated key press cannot decide on it unread. */
async function refresh(item, warning) {
  const current = await node.get(`/v1/admin/comments/${id(item.dataset.id)}?post=${id(item.dataset.post)}`).catch((problem) => (problem.status === 404 ? { status: "deleted" } : Promise.reject(problem)));
  // A deleted comment keeps its author only while its reports are open.
  if (!current.author) return remove(item, `The comment of ${item.dataset.author} was deleted in the meantime.`);
  const hadFocus = item.contains(document.activeElement);
  const fresh = commentItem(current, warning);
  item.replaceWith(fresh);
  if (hadFocus || warning) fresh.firstChild.focus();
}

/** Focuses the next item rather than its button, for the same reason. */
function remove(item, words) {
  const next = item.nextElementSibling ?? item.previousElementSibling;
  if (item.contains(document.activeElement)) (next?.firstChild ?? heading).focus();
  item.remove();
  text(statusLine, words);
  if (list.children.length === 0) read();
}
