// Links to comments. The fragment is `#comment-ID/POST`, and a page with one list may omit the post.

import { webUrl } from './accounts.js';
import { BATCH_WINDOW_MS } from './protocol.js';

const FRAGMENT = /^#comment-([\da-f-]{36})(?:\/(.+))?$/;
const POSTS_ASKED_MAX = 3; // for a link without a post, because no route finds a comment by its id alone
const SETTLE_MS = 3_000; // how long the comment is kept in view while the content above it loads

const lists = new Set();
let followed = null; // {hash, lists, done}: the last link, the lists that could have its comment, and an AbortController
let timer;

export const fragmentOf = (post, id) => `#comment-${id}/${encodeURIComponent(post)}`;

/** Returns the URL of a comment: on the page in the list's attribute `href`, or else on this one. */
export function permalinkOf({ element, post }, id) {
  const url = new URL(webUrl(element.getAttribute('href')) ?? location.href, document.baseURI);
  url.hash = fragmentOf(post, id);
  return url.href;
}

function decode(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Returns one list for each post, in the order of the page. */
function listsOf(post) {
  const isBefore = (a, b) => a.element.compareDocumentPosition(b.element) & Node.DOCUMENT_POSITION_FOLLOWING;
  const all = [...lists].filter((list) => post === undefined || list.post === decode(post)).sort((a, b) => (isBefore(a, b) ? -1 : 1));
  return all.filter((list) => list === all.find((other) => other.post === list.post));
}

/** Resolves to a comment or reply, whose thread is added if the list lacks it, or to null if it is gone. */
async function find(list, id) {
  const get = (other) => list.requests.call('GET', `comments/${other}`, { expects: 'id' }).catch((rejection) => {
    if (![400, 404].includes(rejection.problem?.status)) throw rejection;
  });
  await list.start();
  if (list.loaded(id)) return list.loaded(id);
  const data = await get(id);
  if (!data || data.status === 'deleted') return null;
  if (!data.parent) return list.include(data);
  const top = list.loaded(data.parent)?.data ?? await get(data.parent);
  return top ? list.include(top).openAt(data) : null;
}

/** Focuses a part of a list, and keeps it in view until the page has settled or the user takes over. */
function bringIntoView(list, part, done) {
  for (let parent = list.element; (parent = parent.parentElement?.closest('details'));) parent.open = true;
  const scroll = () => part.scrollIntoView({ block: 'center', behavior: 'instant' });
  scroll();
  part.focus({ preventScroll: true });
  const observer = new ResizeObserver(scroll);
  for (const element of [document.body, ...[...lists].map((other) => other.element)]) observer.observe(element);
  done.signal.addEventListener('abort', () => observer.disconnect());
  for (const type of ['wheel', 'pointerdown', 'keydown']) addEventListener(type, () => done.abort(), { signal: done.signal });
  setTimeout(() => done.abort(), SETTLE_MS);
}

async function follow() {
  followed?.done.abort();
  for (const list of lists) list.showLinked(null);
  const [hash, id, post] = FRAGMENT.exec(location.hash) ?? [];
  const candidates = hash ? listsOf(post) : [];
  const done = new AbortController();
  followed = candidates.length > 0 ? { hash, lists: candidates, done } : null;
  if (!followed) return;
  const showing = candidates.find((list) => list.loaded(id));
  const asked = showing ? [showing] : candidates.slice(0, POSTS_ASKED_MAX);
  let message = asked.length === candidates.length ? 'comments.linkGone' : null;
  for (const list of asked) {
    const comment = await find(list, id).catch(() => { message = 'comments.linkUnread'; });
    if (done.signal.aborted) return;
    if (comment) return bringIntoView(list, list.showLinked(comment), done);
  }
  if (message) bringIntoView(asked[0], asked[0].showLinked(null, message), done);
}

/** Lets a list show the comment that the page's URL names, until the returned function is called. */
export function followLinks(list) {
  lists.add(list);
  addEventListener('hashchange', follow);
  // A link is followed once, and again if its list restarts, as after a sign-in. Lists that appear together are awaited.
  if (followed?.hash !== location.hash || followed.lists.some(({ element }) => element === list.element)) {
    clearTimeout(timer);
    timer = setTimeout(follow, BATCH_WINDOW_MS);
  }
  return () => lists.delete(list);
}
