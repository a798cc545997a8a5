// The moderation page on a node's admin port: the comments that await review, oldest first.
import { h, masthead, plural, text } from "./dom.js";
import { id, clientFor } from "./net.js";
import { ensureAuthorized, withSignOut } from "./token.js";

const PAGE = 20;
const EMPTY_POLL_MS = 5000;
const WHY = { pending: "held by the filter", filtered: "hidden words", restricted: "restricted" };
const DONE = { visible: "Approved", filtered: "Filtered", deleted: "Deleted" };

const node = clientFor("");
const heading = h("h2", { className: "headline", tabIndex: -1, text: "Comments to review" });
const list = h("ol");
const empty = h(
  "section",
  { className: "empty", hidden: true },
  h("h3", { text: "No comments to review" }),
  h("p", { className: "muted", text: "Reported comments, and those that the filter or hidden words hold back, appear here automatically." }),
);
const errorLine = h("p", { className: "bad", role: "alert" });
const statusLine = h("p", { className: "visually-hidden", role: "status" });
const more = h("button", { type: "button", hidden: true, onclick: () => read() });
/** Where the next page begins; null for the start of the queue. */
let cursor = null;
let reading = false;
let timer;

export async function main() {
  document.title = "Moderation \u00b7 Likewise";
  const hint = "Use a token with the role moderator, or one from your identity provider with the scope moderate.";
  if (!(await ensureAuthorized(node, "/v1/admin/comments/queue?limit=1", hint))) return;
  const bar = withSignOut(masthead("Moderation", { Health: "/" }));
  const help = h("p", { className: "muted", text: "Oldest first. Approve shows a comment to everybody, Filter only to its author. Delete removes it permanently." });
  document.body.append(bar, h("main", { className: "queue" }, h("div", {}, heading, help), list, empty, errorLine, more, statusLine));
  await read();
}

async function read() {
  if (reading) return;
  reading = true;
  clearTimeout(timer);
  const hadFocus = document.activeElement === more;
  try {
    let fresh;
    // A page may be empty although the queue continues.
    do {
      const page = await node.get(`/v1/admin/comments/queue?limit=${PAGE}${cursor ? "&cursor=" + id(cursor) : ""}`);
      fresh = page.comments.filter((comment) => ![...list.children].some((item) => item.dataset.id === comment.id)).map((comment) => itemOf(comment));
      cursor = page.next_cursor;
    } while (cursor && fresh.length === 0);
    list.append(...fresh);
    text(errorLine, "");
    if (hadFocus) (fresh[0]?.firstChild ?? heading).focus();
  } catch (problem) {
    // The token has changed. The page prompts for the new one after a reload.
    if (problem.status === 401 || problem.status === 403) location.reload();
    text(errorLine, "The queue cannot be read: " + problem.message);
  }
  reading = false;
  const failed = errorLine.textContent !== "";
  text(more, failed ? "Try again" : "Show more");
  more.hidden = !failed && !cursor;
  empty.hidden = failed || list.children.length > 0;
  if (list.children.length === 0) timer = setTimeout(read, EMPTY_POLL_MS);
}

function itemOf(comment, warning = "") {
  const item = h("li", { "data-id": comment.id });
  const note = h("p", { className: "bad", role: "alert", text: warning });
  // The second half of a double click would hit the next comment, which has moved up.
  const button = (name, action, className = "") => h("button", { type: "button", className, text: name, onclick: ({ detail }) => detail > 1 || action() });
  let busy = false;
  const decide = async (status) => {
    if (busy) return;
    busy = true;
    try {
      await node.put(`/v1/admin/comments/${id(comment.id)}/status`, { status, version: comment.version });
      done(item, `${DONE[status]}: the comment of ${comment.author}.`);
    } catch (problem) {
      if (problem.status === 404) deleted();
      else if (problem.status === 409) await refresh().catch((failure) => text(note, "Not saved: " + failure.message));
      else text(note, "Not saved: " + problem.message);
    }
    busy = false;
  };
  const deleted = () => done(item, `The comment of ${comment.author} was deleted in the meantime.`);
  // The focus goes to the new text and not to a button, so that a repeated key press cannot approve it unread.
  const refresh = async () => {
    const current = await node.get(`/v1/admin/comments/${id(comment.id)}`);
    if (current.status === "deleted") return deleted();
    const fresh = itemOf(current, "Not saved: the comment was edited. Read the new text, and decide again.");
    item.replaceWith(fresh);
    fresh.firstChild.focus();
  };
  // Deletion is permanent, so it needs a confirmation. The focus goes to the harmless button.
  const ask = (asking) => {
    choices.hidden = asking;
    question.hidden = !asking;
    (asking ? question : choices).lastChild.focus();
  };
  const choices = h("div", { className: "row" }, button("Approve", () => decide("visible"), "strong"), button("Filter", () => decide("filtered")), button("Delete", () => ask(true), "bad"));
  const question = h("div", { className: "row", hidden: true }, button("Delete permanently", () => decide("deleted"), "bad"), button("Keep", () => ask(false)));
  const when = h("time", { dateTime: comment.at, text: new Date(comment.at).toLocaleString("en", { dateStyle: "medium", timeStyle: "short" }) });
  const about = h("p", { className: "about" }, h("bdi", { text: comment.author }), h("span", { className: "muted" }, comment.parent ? " replied under " : " on ", h("bdi", { text: comment.post }), " \u00b7 ", when));
  const badges = [
    WHY[comment.status] ? h("span", { className: "badge", text: WHY[comment.status] }) : null,
    comment.reports ? h("span", { className: "badge bad", text: plural(comment.reports, "report") }) : null,
  ];
  const reasons = comment.reasons?.length ? h("ul", { ariaLabel: "Reasons of the reports" }, ...comment.reasons.map((reason) => h("li", { dir: "auto", text: reason }))) : null;
  const earlier = comment.reported_texts.flatMap((words) => [h("p", { className: "muted", text: "Text when it was reported:" }), h("blockquote", { dir: "auto", text: words })]);
  const card = h("section", { tabIndex: -1, ariaLabel: "Comment of " + comment.author }, h("div", { className: "row" }, about, ...badges), h("blockquote", { dir: "auto", text: comment.text }), ...earlier, reasons, choices, question, note);
  item.append(card);
  return item;
}

/** Focuses the next comment rather than its button, so that a repeated key press cannot decide on it unread. */
function done(item, words) {
  const next = item.nextElementSibling ?? item.previousElementSibling;
  if (item.contains(document.activeElement)) (next?.firstChild ?? heading).focus();
  item.remove();
  text(statusLine, words);
  if (list.children.length === 0) read();
}
