// The site of FeedPageTest: starts a client, records its requests, and offers what the test does in the page.

const { node, token, backEnd, moderator } = document.documentElement.dataset;
const { Likewise, defineCommentList, defineLikeButton } = await import(`${node}/likewise.js`);

const requests = [];
const rejections = []; // failed requests, and the errors of the socket

async function recordingFetch(url, init) {
  const request = { path: new URL(url).pathname, at: performance.now() };
  requests.push(request);
  const response = await fetch(url, init).catch((e) => {
    rejections.push({ url, error: `${e}` });
    throw e;
  });
  request.status = response.status;
  if (!response.ok) rejections.push({ status: response.status, retryAfter: response.headers.get('Retry-After') });
  return response;
}

class RecordingSocket extends WebSocket {
  constructor(...given) {
    super(...given);
    this.addEventListener('message', ({ data }) => JSON.parse(data).type === 'error' && rejections.push(data));
  }
}

function start() {
  const client = new Likewise({
    url: node,
    token: async () => token,
    profiles: (users) => new Map(users.map((user) => [user, { name: user.toUpperCase(), url: `/people/${user}` }])),
    pollMs: Number(document.querySelector('[data-poll-ms]')?.dataset.pollMs) || undefined,
    // A browser does not reveal why a handshake failed, so the readers in frames, who expect a 429, poll instead.
    sockets: parent === window,
    fetch: recordingFetch,
    WebSocket: RecordingSocket,
  });
  defineLikeButton(client);
  defineCommentList(client);
}

/** Sends a request as the reader, as the moderator or the back end, or through the back end as another user. */
async function call(method, path, body, user) {
  const own = user ? { moderator, 'back-end': backEnd }[user] : token;
  const identity = own ? { Authorization: `Bearer ${own}` } : { Authorization: `Bearer ${backEnd}`, 'X-User-Id': user };
  const json = body ? { 'Content-Type': 'application/json' } : {};
  const response = await fetch(node + path, { method, headers: { ...identity, ...json }, body: body && JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return response.json().catch(() => null);
}

const comment = async (user, post, text, parent) => (await call('POST', `/v1/posts/${encodeURIComponent(post)}/comments`, { text, parent }, user)).id;

const nextFrame = () => new Promise(requestAnimationFrame);
const posts = () => [...document.querySelectorAll('comment-list')].map((element) => element.getAttribute('post'));
const list = (post) => document.querySelector(`comment-list[post="${post}"]`);
const button = (post) => document.querySelector(`like-button[post="${post}"]`)?.shadowRoot;
const parts = (post, selector) => [...list(post).shadowRoot?.querySelectorAll(selector) ?? []].filter((part) => part.checkVisibility());
const focused = () => document.activeElement.shadowRoot?.activeElement;

function isInView(element) {
  const { top, bottom } = element.getBoundingClientRect();
  return bottom > 0 && top < innerHeight;
}

/** Whether a post shows its comments, its form and, if it has a button, its count. */
const isComplete = (post) => parts(post, '[part=text]').length > 0 && parts(post, 'textarea').length === 1
  && (!button(post) || /\d/.test(button(post).querySelector('[part=button]').ariaLabel));

/** The text of the highlighted comment or of the notice, if it has the focus and is in view. */
const linked = () => (focused()?.matches('[part=linked], [part=notice]') && isInView(focused())
  ? (focused().querySelector('[part=text]') ?? focused()).textContent
  : null);

/** Uses a button of a post's first comment, and submits its form. */
function act(post, action, text) {
  parts(post, `[part~=${action}]`)[0].click();
  const [form] = parts(post, 'article form');
  if (text) form.elements[0].value = text;
  form.requestSubmit();
}

async function scrollToBottom(pixelsPerSecond) {
  for (let before = await nextFrame(); scrollY + innerHeight < document.documentElement.scrollHeight - 1;) {
    const now = await nextFrame();
    scrollBy(0, (pixelsPerSecond * Math.min(50, now - before)) / 1_000);
    before = now;
  }
}

/** Starts the client, and returns the distinct looks of a like button until ten frames after the condition holds. */
async function framesOf(element, condition) {
  const look = () => {
    const shown = element.shadowRoot?.querySelector('button');
    return shown ? `${shown.ariaPressed === 'true' ? '♥' : '♡'} ${shown.textContent}` : element.textContent;
  };
  const seen = new Set([look()]);
  start();
  for (let left = 10; left > 0; left -= Number(condition())) {
    seen.add(look());
    await nextFrame();
  }
  return [...seen];
}

/** Returns the reads of comment lists that are neither the first of their list nor late enough to be a poll. */
function extraListReads() {
  const pollMinMs = 0.8 * 30_000;
  const reads = requests.filter(({ path }) => path.endsWith('/comments'));
  return reads.filter((read) => read.at < pollMinMs * reads.filter(({ path }) => path === read.path).indexOf(read));
}

if (location.search !== '?wait') start();

Object.assign(globalThis, {
  requests, rejections, start, call, comment, posts, list, button, parts, focused, isComplete, linked, act, scrollToBottom, framesOf, extraListReads,
  // A site hosts these files itself, where they do not count against the node's limits.
  preload: () => Promise.all(['comments', 'reactions', 'languages', 'messages-en'].map((name) => import(`${node}/likewise/${name}.js`))),
  incompleteInView: () => posts().filter((post) => isInView(list(post)) && !isComplete(post)),
});
