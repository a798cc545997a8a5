/*
 * The Likewise client for browsers. It shows taps at once, retries them until a region has them, and updates counts.
 * An ECMAScript module without dependencies; docs/clients.md says how it is used and which rules it follows.
 *
 *   Post       the state of one post, and the user's pending tap; no I/O
 *   Regions    chooses the nearest node that answers
 *   Live       the socket for the posts in focus
 *   Visitor    the identity that a node gives to a browser whose user has no account
 *   Likewise   the API: sends taps and reads counts
 *   showCount, words, defineLikeButton, defineCommentList   for the page
 *
 * A heart needs only this file, and no build step. Reactions and comments are in ./likewise/, and load when needed.
 * Platform features (fetch, WebSocket, timers, randomness) are options, so that tests can replace them.
 */

const DEFAULTS = {
  // One node or several, tried in order. No default if the code is bundled or loaded from a file.
  url: /^https?:/.test(import.meta.url) ? new URL(import.meta.url).origin : null,
  user: null, // the user under `auth none`; with a token, the name for stored data
  token: null, // text, or a function that fetches a token (again if it is refused); null if not signed in
  visitors: true, // a person without a token or a user gets an identity from the node, at the first tap
  regions: true, // ask /v1/regions for the nearest
  sockets: true, // follow the posts in focus by a socket
  on: 'count', // the socket reports each new `count`, or only each new `display` form
  keepSession: false, // keep the session in localStorage
  keepTaps: false, // the same for taps that are not delivered
  debounceMs: 300, // how long a tap waits in case the user taps again
  timeoutMs: 10_000, // how long an answer may take
  retryMinMs: 250, // the longest delay of the first retry; doubles with each retry
  retryMaxMs: 30_000, // up to this
  pollMs: 30_000, // how often a post is read that no socket follows
  livePollMs: 3_000, // the same for a post in focus
  fetch: (...args) => globalThis.fetch(...args),
  WebSocket: globalThis.WebSocket,
  BroadcastChannel: globalThis.BroadcastChannel,
  locks: globalThis.navigator?.locks,
  now: () => performance.now(), // for all waits and ages, because this clock cannot be set
  date: () => Date.now(), // only for stored data
  setTimeout: (...args) => globalThis.setTimeout(...args),
  clearTimeout: (timer) => globalThis.clearTimeout(timer),
  random: Math.random,
  storage: undefined, // localStorage, where the page may use it
};
const DAY = 86_400_000; // nodes take no older taps
const GATHER = 20; // reads within this time share a request
const GAP = 250; // between two polls, however many posts there are
const QUERY_MAX = 4_000; // characters of posts in one request
const PAGE_MAX = 200; // posts in one request
const COMMENTED_MAX = 50; // the same with their comments
const SAID_MAX = 100; // posts in one message to a socket
const FRAME_BYTES = 80; // bytes of a message without its posts
const SAID_BYTES = 1_024; // every node accepts this size; used if the node names no limit
const PROBE_MIN = 2_000; // the shortest wait before a failed region is pinged
const STEADY = 30_000; // a socket that works for this long is steady; a greeting is not enough
const LATE = 500; // a first socket that takes longer may have missed a tap on another device
const SILENT_BEATS = 3; // after so many missed heartbeats, the socket is lost
const REACTION = 300; // the time until a user sees that a heart has changed
const SOCKETLESS = 300_000; // the wait before the next attempt if sockets are blocked
const KEY_WAIT = 600_000; // how long a tap waits for a node to get the key of its token
const KEY_READS = 30; // how often the user's likes are read meanwhile; takes about as long
const CLOCK_STEP = 1_000; // a larger difference means that the clock was set, or the machine slept
const MINUTE = 60_000;
const VISITOR_KEY_WAIT = 10_000; // how long a visitor's tap waits for a node to get the key of its token
const RECENT_MAX = 16; // posts of a visitor's last taps; a session has no more
const WORK_SLICE = 8; // how long the proof of work runs before the page gets a turn
const WORK_BATCH = 64; // hashes that are asked for together
const WORK_TRIES = 3; // a challenge may expire while a slow phone works on it

/** Whether the display form leaves digits out. */
export const isApproximate = (count) => count >= 10_000;

const formats = new Map(); // by locale, because making a format is slow

function formatsOf(locale) {
  try {
    const short = { notation: 'compact', maximumSignificantDigits: 3, useGrouping: false };
    if (!formats.has(locale)) formats.set(locale, [{}, short].map((style) => new Intl.NumberFormat(locale, style)));
    return formats.get(locale);
  } catch {
    return formatsOf('en'); // a page may name its language wrongly: en_US
  }
}

/**
 * A count for people, in the language of the page: 9,999, then three digits, cut and not rounded: 12.3K, 2.34M. In
 * English this is the form that nodes write.
 */
export function displayForm(count, locale = globalThis.document?.documentElement.lang || 'en') {
  const [whole, short] = formatsOf(locale);
  if (!isApproximate(count)) return whole.format(count);
  return short.format(count - (count % 10 ** (`${count}`.length - 3)));
}

/** Exponential backoff with full jitter, so that clients that failed together do not retry together. */
const backoff = (o, attempt) => o.random() * Math.min(o.retryMaxMs, o.retryMinMs * 2 ** (attempt - 1));

/** The wait that a node asks for, or 0 if it is no number. Limited, because timers above 2^31 ms fire at once. */
const asWait = (ms) => Math.min(DAY, Math.max(0, Number(ms) || 0));

/** The limit that a node names, or the default. */
const asLimit = (value, otherwise) => (Number.isSafeInteger(value) && value > 0 ? value : otherwise);

/** Splits a list into pieces with a limited length and size. An item that is too large gets its own piece. */
function inPieces(items, sizeOf, sizeMax, itemsMax) {
  const pieces = [];
  let room = 0;
  for (const item of items) {
    const size = sizeOf(item);
    if (room < size || pieces.at(-1).length === itemsMax) {
      pieces.push([]);
      room = sizeMax;
    }
    pieces.at(-1).push(item);
    room -= size;
  }
  return pieces;
}

/** The size of a value in a message. */
const jsonBytes = (value) => new TextEncoder().encode(JSON.stringify(value)).length;

/** Runs an action, and aborts it if it takes too long. */
async function timed(o, work) {
  const abort = new AbortController();
  const timer = o.setTimeout(() => abort.abort(), o.timeoutMs);
  try {
    return await work(abort.signal);
  } finally {
    o.clearTimeout(timer);
  }
}

const isObject = (value) => typeof value === 'object' && value !== null;

/** Whether this is a count as documented. A proxy's `{}` or a message of a later version may not be. */
const isNews = (value) => isObject(value) && (value.hidden === true || Number.isSafeInteger(value.count));

/** The same with `liked`: an entry of a page, or the answer to a tap. */
const isLike = (value) => isNews(value) && typeof (value.current ?? value.liked) === 'boolean';

/** Parses a frame. Returns {} if it is no JSON object. */
function parsed(data) {
  try {
    const frame = JSON.parse(data);
    return isObject(frame) ? frame : {};
  } catch {
    return {};
  }
}

/** Why a node would refuse an id, and so the whole request; null for a valid id. */
function idFault(id) {
  if (/[\0-\x1f\x7f-\x9f]/.test(id)) return 'post: holds a control character';
  if (/\p{Surrogate}/u.test(id)) return 'post: not valid Unicode (half a character is left where a text was cut)';
  if (/^~[a-z]+:|^\u{10ffff}$/u.test(id)) return 'post: a reserved id';
  const bytes = new TextEncoder().encode(id).length;
  return bytes > 0 && bytes <= 128 ? null : `post: ${bytes} bytes of UTF-8 (expected: 1 to 128)`;
}

/** Ids that proxies and browsers change in a path, so that the request would miss the post. */
const isUnfitForPaths = (id) => /[/\\%;]|^\.\.?$/.test(id);

/** The part of a request that sends a value as JSON. */
const withJson = (value) => ({ headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(value) });

/** The parameter that asks for what these posts show beside their counts. */
function withOf(posts, separator) {
  const all = new Set(posts.flatMap((post) => [...post.with]));
  return all.size > 0 ? `${separator}with=${[...all]}` : '';
}

const isProblem = ({ body }, slug) => `${body.type}`.endsWith(`/${slug}`);

/** Whether a refused request may succeed later. A refused token is retried only if its key may still arrive. */
const isTransient = (answer) => answer.status >= 500 || [408, 425, 429].includes(answer.status) || answer.awaitsKey
  || (answer.status === 409 && isProblem(answer, 'tap-in-flight'));

/** A stored value; null if there is none, or if the page may not use the storage. */
function stored(o, name) {
  try {
    return JSON.parse((o.storage ?? localStorage).getItem(name));
  } catch {
    return null;
  }
}

/** Stores a value, or removes it if it is null. Returns false if the storage is full or forbidden. */
function store(o, name, value) {
  try {
    const storage = o.storage ?? localStorage;
    if (value === null) storage.removeItem(name);
    else storage.setItem(name, JSON.stringify(value));
    return true;
  } catch {
    return false;
  }
}

/** The last answer of a node (`acked`, `base`), and the pending tap. */
class Post {
  base = null; // the count without the tap
  hidden = false; // the count is hidden from this user
  own = false; // the count is hidden from other users
  likers = null; // some users who like it, if the count is hidden; null until they are asked for
  ahead = false; // this region's anonymous counts may lack the user's own tap
  acked = undefined; // whether the user likes it
  known = false; // whether the post was read as this user
  with = new Set(); // what the page shows beside the count: reactions, comments
  more = {}; // the latest answers, with those fields
  mine = []; // the user's reactions
  tap = null; // {liked, reaction, key, at, attempts, isHeld}
  sending = false;
  unsure = false; // an unanswered tap may have reached a node
  heard = null; // a count that came while a tap was sent
  epoch = 0; // rises with each count; earlier reads are then stale
  answers = 0; // the same for each answer to a tap
  doubts = 0; // the same when the user may have tapped elsewhere
  error = null; // why the last tap was taken back, or why the id is not valid
  timer = null; // until the tap is sent
  dueAt = 0; // the time of the next read
  misses = 0; // reads that failed in a row
  reading = false;
  listeners = new Set();
  visible = new Set(); // the observers of its elements that can be seen
  waiters = []; // called when no tap is pending
  shown = false; // the heart that listeners received last
  turnedAt = -Infinity; // when the heart changed without a tap
  #now;

  constructor(id, now) {
    this.id = id;
    this.#now = now;
    const fault = idFault(id);
    this.isId = fault === null;
    if (this.isId) return;
    this.error = { title: fault, field: 'post' };
    console.warn(`likewise: not an id, so it has no likes: ${fault}`, [id]);
  }

  get liked() {
    return this.tap ? this.tap.liked : this.acked === true;
  }

  /** The heart that the user sees. If it has only just changed, a tap was meant for its old state. */
  get seen() {
    return this.liked !== this.#now() - this.turnedAt < REACTION;
  }

  state() {
    const { id, liked, hidden, base, acked, tap, error } = this;
    // If the user likes the post, the count is at least 1, even if a cache is stale.
    const count = base === null || hidden ? null : Math.max(Number(liked), base + Number(liked) - Number(acked === true));
    const display = count === null ? '' : displayForm(count);
    const likers = (hidden && this.likers) || [];
    const [pending, delayed] = [tap !== null, tap?.attempts > 0 || tap?.isHeld === true];
    return { post: id, liked, count, display, approx: isApproximate(count), hidden, likers, pending, delayed, error };
  }

  /** A count that arrives while a tap is sent may or may not include the tap. So it waits for the answer. */
  hear(news) {
    this.epoch += 1;
    this.heard = this.sending ? news : null;
    if (this.sending) return;
    this.hidden = news.hidden === true;
    Object.assign(this.more, news);
    if (!this.hidden) this.base = news.count;
  }

  emit() {
    const state = this.state();
    if (state.liked !== this.shown) this.turnedAt = this.#now();
    this.shown = state.liked;
    for (const listener of this.listeners) {
      try {
        listener(state);
      } catch (e) {
        globalThis.reportError(e);
      }
    }
    if (!this.tap) for (const done of this.waiters.splice(0)) done(state);
  }
}

/** The nodes of the option `url`, as complete addresses without a slash at the end. */
const addressesOf = (o) => [o.url].flat()
  .map((url) => new URL(url, globalThis.location?.href ?? 'http://none.invalid').href.replace(/\/+$/, ''));

/** Chooses the nearest node that is not known to fail. Calls `moved` when the choice changes. */
class Regions {
  #o;
  #moved;
  #ranked; // the nearest first
  #down = new Map(); // {times, at, timer} of the nodes that failed
  #until = new Map(); // until when each node asked the client to wait
  #last;
  #closed = false;

  constructor(o, moved) {
    this.#o = o;
    this.#moved = moved;
    this.#ranked = addressesOf(o);
    this.#last = this.current();
  }

  /** If all nodes fail, the one that failed longest ago. */
  current() {
    const failedAt = (base) => this.#down.get(base)?.at ?? 0;
    return this.#ranked.reduce((a, b) => (failedAt(b) < failedAt(a) ? b : a));
  }

  waitMs() {
    return Math.max(0, (this.#until.get(this.current()) ?? 0) - this.#o.now());
  }

  leaveAlone(base, ms) {
    this.#until.set(base, this.#o.now() + ms);
  }

  /** Returns whether the node had failed before. */
  answered(base) {
    this.#o.clearTimeout(this.#down.get(base)?.timer);
    const isBack = this.#down.delete(base);
    this.#tell();
    return isBack;
  }

  /** Avoids the node until it answers a ping, so that no tap has to test it. */
  failed(base, waitMs = 0) {
    const times = (this.#down.get(base)?.times ?? 0) + 1;
    this.answered(base);
    this.leaveAlone(base, waitMs);
    const probe = async () => ((await this.#ping(base)) < Infinity ? this.answered(base) : this.failed(base));
    const alone = this.#closed || this.#ranked.length < 2;
    const timer = alone ? null : this.#o.setTimeout(probe, Math.max(waitMs, PROBE_MIN) + backoff(this.#o, times));
    this.#down.set(base, { times, at: this.#o.now(), timer });
    this.#tell();
  }

  /** Finds the other nodes, and ranks all nodes by ping time. */
  async rank() {
    const found = await timed(this.#o, async (signal) => {
      const answer = await this.#o.fetch(`${this.current()}/v1/regions`, { signal });
      const urls = (await answer.json()).regions.flatMap((region) => region?.http ?? []);
      return urls.filter((url) => /^https?:\/\/./.test(url)).map((url) => url.replace(/\/+$/, ''));
    }).catch(() => []);
    // A page that was loaded over TLS cannot use plain HTTP.
    const secure = globalThis.location?.protocol === 'https:';
    const all = [...new Set([...this.#ranked, ...found])].filter((base) => !secure || base.startsWith('https:'));
    if (all.length < 2) return;
    const times = new Map(await Promise.all(all.map(async (base) => [base, await this.#ping(base)])));
    // Configured nodes stay even if they do not answer. Discovered nodes must be reachable.
    this.#ranked = all.filter((base) => times.get(base) < Infinity || this.#ranked.includes(base))
      .sort((a, b) => (times.get(a) === times.get(b) ? 0 : times.get(a) - times.get(b)));
    this.#tell();
  }

  /** The faster of two pings, because the first one opens the connection. */
  async #ping(base) {
    let best = Infinity;
    for (let i = 0; i < 2; i += 1) {
      const start = this.#o.now();
      const ask = (signal) => this.#o.fetch(`${base}/v1/ping`, { signal, cache: 'no-store' });
      const answer = await timed(this.#o, ask).catch(() => null);
      if (!answer?.ok) return Infinity;
      best = Math.min(best, this.#o.now() - start);
    }
    return best;
  }

  #tell() {
    const now = this.current();
    if (now === this.#last) return;
    this.#last = now;
    this.#moved();
  }

  close() {
    this.#closed = true;
    for (const { timer } of this.#down.values()) this.#o.clearTimeout(timer);
  }
}

/** A socket that follows the posts of `hooks.posts()`. Reconnects when it is lost, and pauses when it is refused. */
class Live {
  #o;
  #hooks;
  #socket = null;
  #opening = false;
  #timer = null;
  #closed = false;
  #greetedAt = null;
  #attempts = 0; // since the last socket that was steady
  #worked = false; // a socket was steady, so sockets are not blocked
  #retryMs = 0; // the wait that the node's goodbye asked for
  #asked = new Set();
  #with = []; // what was asked for beside the counts
  #fresh = new Set(); // followed posts whose count has arrived
  #max = 0; // how many posts the node lets a socket follow
  #bytesMax = SAID_BYTES; // the size limit of a message to the node
  #silentMs = Infinity; // a working node sends a message within this time
  #silence = null; // the timer for that limit
  #missed = false; // there was a time without a socket
  #wantedAt = null; // since when the client has tried to get a socket
  #saying = null; // the timer that sends a changed focus to the node

  constructor(o, hooks) {
    this.#o = o;
    this.#hooks = hooks;
  }

  /** Whether the node pushes the post's count. */
  follows(id) {
    return this.#fresh.has(id);
  }

  /** The posts in focus have changed. Changes are sent together, because nodes count messages. */
  update(ms = GATHER) {
    if (!this.#socket && this.#timer === null && this.#hooks.posts().length > 0) this.#open();
    if (this.#greetedAt !== null) this.#saying ??= this.#o.setTimeout(() => this.#say(), ms);
  }

  #say() {
    this.#saying = null;
    const posts = this.#hooks.posts().filter((id) => jsonBytes(id) + FRAME_BYTES <= this.#bytesMax); // others are polled
    const wanted = new Set(posts.slice(Math.max(0, posts.length - this.#max)));
    const isSame = this.#with.length === this.#hooks.with.size;
    this.#with = [...this.#hooks.with];
    const gone = [...this.#asked].filter((id) => !(isSame && wanted.has(id)));
    const added = [...wanted].filter((id) => !(isSame && this.#asked.has(id)));
    if (this.#asked.size === 0) this.#listen(this.#silentMs);
    for (const id of gone) this.#fresh.delete(id);
    this.#sendPosts({ type: 'unsubscribe', posts: [] }, gone);
    this.#sendPosts({ type: 'subscribe', posts: [], on: this.#o.on, ...(this.#with[0] && { with: this.#with }) }, added);
    this.#asked = wanted;
  }

  /** Sends as few messages as possible, because nodes count them. A message that is too large ends the socket. */
  #sendPosts(frame, ids) {
    const room = this.#bytesMax - jsonBytes(frame);
    const sizeOf = (id) => jsonBytes(id) + 1; // and a comma
    for (const posts of inPieces(ids, sizeOf, room, SAID_MAX)) this.#send({ ...frame, posts });
  }

  #send(frame) {
    this.#socket.send(JSON.stringify(frame));
  }

  async #open() {
    if (this.#closed || this.#opening || !this.#o.sockets || !this.#o.WebSocket) return;
    this.#opening = true;
    this.#wantedAt ??= this.#o.now();
    try {
      const { url, protocols, token } = await this.#hooks.address();
      if (this.#closed) return;
      const socket = new this.#o.WebSocket(url, protocols);
      // A dropped socket may still deliver events.
      socket.onopen = () => socket === this.#socket && token && this.#send({ type: 'auth', token });
      socket.onmessage = ({ data }) => {
        if (socket !== this.#socket) return;
        this.#take(parsed(data));
        this.#listen(this.#silentMs);
      };
      socket.onclose = ({ code }) => socket === this.#socket && this.#lost(code);
      this.#socket = socket;
      this.#listen(this.#o.timeoutMs);
    } catch {
      this.#lost(0);
    } finally {
      this.#opening = false;
    }
  }

  /** A proxy may drop all data and never close the socket. Silence is normal only if no post is followed. */
  #listen(ms) {
    this.#o.clearTimeout(this.#silence);
    if (ms === Infinity || !this.#socket) return;
    this.#silence = this.#o.setTimeout(() => {
      if (this.#greetedAt === null) return this.#lost(0);
      this.#greetedAt += ms; // silent time does not make the socket steady
      if (this.#asked.size > 0) this.#lost(0);
    }, ms);
  }

  #take(frame) {
    if (frame.type === 'hello') {
      this.#silentMs = SILENT_BEATS * asLimit(frame.beat_ms, Infinity);
      this.#max = asLimit(frame.posts_max, 0);
      this.#bytesMax = asLimit(frame.message_bytes_max, SAID_BYTES);
      if (this.#greetedAt !== null) return; // a node that does not require tokens sends hello before and after auth
      if (this.#missed || this.#o.now() - this.#wantedAt > LATE) this.#hooks.missed();
      this.#missed = false;
      this.#greetedAt = this.#o.now();
      const session = this.#hooks.session();
      if (session) this.#send({ type: 'session', session });
      this.#say();
    } else if (frame.type === 'count' && this.#asked.has(frame.post) && isNews(frame)) {
      this.#fresh.add(frame.post);
      this.#hooks.count(frame);
    } else if (frame.type === 'bye') {
      this.#retryMs = asWait(frame.retry_ms);
    } else if (frame.type === 'error') {
      // Refused posts are requested again later, and polled until then.
      this.#asked = new Set(this.#fresh);
      this.update(asWait(frame.retry_after * 1_000) + PROBE_MIN + backoff(this.#o, 1));
    }
  }

  /** The posts are polled until the socket is back. */
  #lost(code) {
    const goodbye = this.#retryMs;
    this.#drop();
    const isHopeless = code === 4401 && !this.#hooks.expired();
    this.#attempts += 1;
    const refused = isHopeless || code === 1008 || code === 4403;
    const pauses = refused || this.#attempts > 3;
    if (pauses) this.#attempts = 3; // one more failure starts a long pause
    // The clients of a killed server fail together, until the balancer notices. They come back spread over a minute.
    const pause = this.#worked && !refused ? MINUTE * (0.5 + this.#o.random()) : SOCKETLESS;
    // Wait 0.5 to 1.5 times as long as asked, because a node that stops says goodbye to all clients at once.
    const wait = Math.max(pauses ? pause : backoff(this.#o, this.#attempts), goodbye * (0.5 + this.#o.random()));
    this.#timer = this.#o.setTimeout(() => {
      this.#timer = null;
      this.update();
    }, wait);
    this.#hooks.lost();
  }

  #drop() {
    const old = this.#socket;
    this.#o.clearTimeout(this.#timer);
    this.#o.clearTimeout(this.#saying);
    this.#socket = this.#timer = this.#saying = null;
    this.#retryMs = 0;
    this.#o.clearTimeout(this.#silence);
    if (this.#greetedAt !== null && this.#o.now() - this.#greetedAt >= STEADY) {
      this.#attempts = 0;
      this.#worked = true;
    }
    this.#missed ||= this.#greetedAt !== null;
    this.#greetedAt = null;
    this.#asked = new Set();
    this.#fresh = new Set();
    old?.close(1000);
  }

  close() {
    this.#closed = true;
    this.#drop();
  }

  /** Requests work again, so a socket may work too. Try it without the long pause. */
  retry() {
    if (this.#timer === null || this.#attempts < 3) return;
    this.#attempts = 0;
    this.#lost(0);
  }

  /** Reconnects at once, because the page is back or the region has changed. */
  restart() {
    this.#closed = false;
    this.#drop();
    this.update();
  }
}

/** Lets the page draw and take input. Not by a timer, because browsers slow down the timers of hidden tabs. */
const letThePageRun = () => new Promise((resolve) => {
  const { port1, port2 } = new MessageChannel();
  port1.onmessage = () => resolve(port1.close());
  port2.postMessage(null);
});

/** Finds a nonce, so that SHA-256 of `challenge:nonce` begins with `bits` zero bits (at most 32). */
async function proveWork({ challenge, bits }) {
  const encoder = new TextEncoder();
  const hash = (nonce) => crypto.subtle.digest('SHA-256', encoder.encode(`${challenge}:${nonce}`));
  let since = performance.now();
  for (let first = 0; ; first += WORK_BATCH) {
    const hashes = await Promise.all(Array.from({ length: WORK_BATCH }, (_, i) => hash(first + i)));
    const found = hashes.findIndex((bytes) => Math.clz32(new DataView(bytes).getUint32(0)) >= bits);
    if (found >= 0) return { challenge, nonce: `${first + found}` };
    if (performance.now() - since < WORK_SLICE) continue;
    await letThePageRun(); // Chromium delivers hashes without giving the page a turn
    since = performance.now();
  }
}

/**
 * The identity of a browser whose user has no account. All tabs share it through the storage, so it is read from there
 * at each use. `hooks.ask` sends a POST to /v1/visitors. `hooks.changed` is called when the token is another one.
 */
class Visitor {
  #o;
  #hooks;
  #name;
  #unstored; // what the storage did not take; undefined while the storage works
  #noticed;
  #making = null;
  #renewNotBefore = -Infinity;
  #doubtedAt = null; // since when nodes do not know the key of the token

  constructor(o, hooks) {
    this.#o = o;
    this.#hooks = hooks;
    // A `user` without a token is an identity of its own.
    this.isOn = o.visitors && (o.token !== null || o.user === null);
    // One visitor for each cluster, so that no cluster sees the token of another.
    this.#name = `likewise.visitor.${addressesOf(o).sort()[0]}`;
    this.#noticed = this.token;
  }

  /** {token, renewAt, session, posts}, or null. */
  get #kept() {
    if (!this.isOn) return null;
    const kept = this.#unstored === undefined ? stored(this.#o, this.#name) : this.#unstored;
    return typeof kept?.token === 'string' && /^[!-~]+$/.test(kept.token) ? kept : null;
  }

  get token() {
    return this.#kept?.token ?? null;
  }

  get session() {
    return this.#kept?.session ?? null;
  }

  /** Notes a tap. A session names no posts, and adoption needs the names of likes that have not reached its region. */
  tapped(post) {
    const posts = [...this.#recent().filter((id) => id !== post), post].slice(-RECENT_MAX);
    if (this.token) this.change(this.token, { posts });
  }

  #recent() {
    return [this.#kept?.posts].flat().filter((id) => typeof id === 'string' && !idFault(id));
  }

  /** The body of the request that gives this visitor's likes to an account. */
  adoption() {
    return { visitor_token: this.token, visitor_session: this.session ?? undefined, posts: this.#recent() };
  }

  /** Changes what is kept, unless another tab has replaced the token meanwhile. Null drops the visitor. */
  change(token, changes) {
    if (token === this.token) {
      const kept = changes && { ...this.#kept, ...changes };
      this.#unstored = store(this.#o, this.#name, kept) ? undefined : kept;
    }
    this.notice();
  }

  /** Looks whether the token has changed, here or in another tab. */
  notice() {
    if (this.token === this.#noticed) return;
    this.#noticed = this.token;
    this.#doubtedAt = null;
    this.#hooks.changed();
  }

  /** Gets an identity, once for all taps and tabs. Resolves to null, or to the answer that refused it. */
  make() {
    const make = async () => {
      let made;
      // Browsers have no locks on plain HTTP, and refuse them if storage is blocked. Then the first token stays.
      await this.#o.locks?.request(this.#name, () => (made = this.#make())).catch(() => {});
      return made ?? this.#make();
    };
    this.#making ??= make().finally(() => { this.#making = null; });
    return this.#making;
  }

  async #make() {
    if (this.token) return null;
    let answer = await this.#hooks.ask({});
    for (let tries = 0; tries < WORK_TRIES && isProblem(answer, 'work-required'); tries += 1) {
      if (!crypto.subtle) console.warn('likewise: the node asks for a proof of work, which needs a page on HTTPS');
      if (!crypto.subtle || !(answer.body.bits <= 32)) break;
      answer = await this.#hooks.ask(withJson(await proveWork(answer.body)));
    }
    if (answer.status < 300) this.#take(null, answer.body);
    return this.token ? null : answer;
  }

  #take(before, { token, expires_at: end }) {
    const halfLife = (Date.parse(end) - this.#o.date()) / 2 || DAY;
    this.change(before, { token, renewAt: this.#o.date() + Math.max(MINUTE, Math.min(DAY, halfLife)) });
  }

  /** Renews the token about once a day, so that its whole life counts from the last visit. */
  async keepFresh() {
    const { token, renewAt } = this.#kept ?? {};
    const isEarly = renewAt > this.#o.date() && renewAt <= this.#o.date() + DAY; // further ahead: the clock was set
    if (!token || isEarly || this.#o.now() < this.#renewNotBefore) return;
    this.#renewNotBefore = this.#o.now() + MINUTE;
    const answer = await this.#hooks.ask({ headers: { Authorization: `Bearer ${token}` } }).catch(() => null);
    if (answer?.status === 200) this.#take(token, answer.body);
  }

  /**
   * Takes a node's answer to a request with this token. Returns whether the token is gone. A dropped visitor loses
   * all hearts. So if the node may still get the key, only a tap drops the token, and only after a wait.
   */
  isRefusedBy({ status, awaitsKey }, token, isTap) {
    this.#doubtedAt = awaitsKey ? this.#doubtedAt ?? this.#o.now() : null;
    if (status !== 401 || (awaitsKey && !(isTap && this.#o.now() - this.#doubtedAt >= VISITOR_KEY_WAIT))) return false;
    this.change(token, null);
    return true;
  }
}

const INNER = Symbol.for('likewise.inner');

/** The client for one user, or for an anonymous viewer, on this page. */
export class Likewise {
  #o;
  #regions;
  #live;
  #posts = new Map();
  #focus = new Set(); // oldest first
  #with = new Set(); // of all posts; only grows
  #token; // undefined until it is fetched; null if not signed in
  #renewing = null;
  #watchesAnonymously = false; // the last socket was opened without a user
  #visitor;
  #visitorTaps = new Set(); // the requests of the visitor's taps that have no answer yet
  #adopting = null;
  #adoptTimer = null;
  #session = null;
  #nodes = null; // the nodes' clock: how far it is ahead of `now`, and how far `date` was then
  #readTimer = null;
  #idleTimer = null;
  #pollAt = 0; // the earliest time of the next poll
  #closed = false;
  #page = new AbortController(); // removes the page's event listeners
  #windows = null; // the user's other windows of this browser

  constructor(options = {}) {
    for (const name of Object.keys(options)) {
      if (!(name in DEFAULTS)) throw new TypeError(`${name}: unknown (expected: ${Object.keys(DEFAULTS).join(', ')})`);
    }
    const o = { ...DEFAULTS, ...Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) };
    o.user = `${o.user ?? ''}` || null;
    o.token ||= null;
    if (o.url === null && globalThis.document) throw new TypeError('url: missing (expected: the address of a node)');
    if ((o.keepSession || o.keepTaps) && o.user === null) {
      throw new TypeError('user: missing (expected: whose things keepSession and keepTaps keep)');
    }
    this.#o = o;
    this.#token = typeof o.token === 'function' ? undefined : o.token;
    this.#regions = new Regions(o, () => {
      for (const post of this.#posts.values()) post.ahead = post.known; // until this region says otherwise
      this.#live.restart();
      this.#readSoon(this.#inFocus());
    });
    this.#live = new Live(o, {
      posts: () => [...this.#focus],
      with: this.#with,
      address: () => this.#socketAddress(),
      session: () => this.session,
      count: (frame) => {
        const post = this.#post(frame.post);
        if (post.ahead) post.epoch += 1; // read as the user instead
        else post.hear(frame);
        post.emit();
        if (typeof frame.liked === 'boolean') this.#tappedElsewhere(frame.post, frame.liked);
      },
      missed: () => this.#readAsUserSoon(this.#inFocus()),
      // Returns whether the socket had a token. Without one, the next socket would be refused too.
      expired: () => {
        const had = Boolean(this.#token || this.#visitor.token);
        if (typeof o.token === 'function') this.#token = undefined;
        return had;
      },
      lost: () => this.#readSoon(this.#inFocus()),
    });
    this.#visitor = new Visitor(o, {
      ask: (init) => {
        const isAnswer = ({ token }) => typeof token === 'string' && token !== '';
        return this.#fetch('POST', '/v1/visitors', false, { ...init, isAnswer, hasOwnLimit: true });
      },
      changed: () => {
        if (this.#closed) return;
        this.#adopt();
        this.#live.restart();
        this.#readAsUserSoon([...this.#posts.values()]);
      },
    });
    // Code that renders a page on a server needs no nearest region.
    if (o.regions && globalThis.location) this.#regions.rank();
    this.#listenToThePage();
    this.#listenToOtherWindows();
    this.#takeUpKeptTaps();
    // The page after a sign-in may have no hearts, so adoption does not wait for a read.
    if (this.#token === undefined && this.#visitor.token) this.#renew().catch(() => {});
    else this.#adopt();
  }

  #listenToThePage() {
    const on = (target, type, task) => target?.addEventListener?.(type, task, { signal: this.#page.signal });
    on(globalThis, 'pagehide', () => {
      this.flush();
      this.#live.close(); // an open socket keeps a page out of the back/forward cache
      this.#leaveOtherWindows();
    });
    on(globalThis, 'pageshow', ({ persisted }) => {
      if (!persisted) return;
      this.#live.restart();
      this.#listenToOtherWindows();
    });
    on(globalThis, 'storage', () => this.#visitor.notice());
    on(globalThis, 'online', () => {
      if (this.#o.regions) this.#regions.rank();
      this.#live.restart();
      this.flush();
      this.#readAllAgain();
    });
    // Another device may have tapped while the page was hidden.
    on(globalThis.document, 'visibilitychange', () => (document.hidden ? this.flush() : this.#readAllAgain()));
  }

  #listenToOtherWindows() {
    const { BroadcastChannel, user, token } = this.#o;
    if (!BroadcastChannel || ((user ?? token) === null && !this.#visitor.isOn)) return;
    this.#windows = new BroadcastChannel(`likewise.${user}`);
    this.#windows.unref?.(); // on a server, an open channel would keep the process alive
    this.#windows.onmessage = ({ data }) => {
      // Without a name the other window may be another user's.
      if (user !== null && data.session) this.#setSession(data.session);
      this.#tappedElsewhere(data.post, data.liked);
    };
  }

  #leaveOtherWindows() {
    this.#windows?.close();
    this.#windows = null;
  }

  /** Another window or device reports a tap. A node is asked for the current state. */
  #tappedElsewhere(id, liked) {
    const post = this.#posts.get(id);
    const mayDiffer = post && (post.acked !== liked || post.with.has('reactions'));
    if (mayDiffer && !(post.sending && post.liked === liked)) this.#readAsUserSoon([post]);
  }

  /** The user's last taps, for the next request to any node. Code that taps by other means may share it. */
  get session() {
    if (this.#visiting()) return this.#visitor.session;
    return this.#o.keepSession ? this.#kept('session') : this.#session;
  }

  /** `visitor` is the token of the visitor whose session this is. */
  #setSession(session, visitor = null) {
    if (visitor) return this.#visitor.change(visitor, { session });
    this.#session = session;
    if (this.#o.keepSession) this.#keep('session', session);
  }

  /** The visitor's token, if requests are sent with it. */
  #visiting() {
    return this.#token ? null : this.#visitor.token;
  }

  /** The address of the node that is asked now. */
  get region() {
    return this.#regions.current();
  }

  /** The current state of a post. */
  state(id) {
    return this.#post(id).state();
  }

  /** Calls the listener with the post's state, now and after each change, until the returned function is called. */
  watch(id, listener) {
    const post = this.#post(id);
    const mine = (state) => listener(state); // the same function may be given twice
    mine(post.state());
    post.listeners.add(mine);
    if (post.listeners.size === 1) this.#readSoon([post], GATHER);
    return () => post.listeners.delete(mine);
  }

  /** Sets whether the user looks at the post. A post in focus is updated sooner. */
  focus(id, on = true) {
    const post = this.#post(id);
    this.#focus.delete(post.id);
    if (on && post.isId) this.#focus.add(post.id);
    this.#live.update();
    this.#o.clearTimeout(this.#idleTimer);
    // No post is in focus, perhaps because the buttons moved to another client. Leave no socket open.
    if (!this.#closed && this.#focus.size === 0) this.#idleTimer = this.#o.setTimeout(() => this.#live.restart(), STEADY);
    this.#readSoon([]);
    this.#readLikers(post);
  }

  #inFocus() {
    return [...this.#focus].map((id) => this.#post(id));
  }

  /** Keeps a post in focus while an element is visible, until the returned function is called. */
  observe(element, id) {
    const { visible } = this.#post(id);
    const see = (isVisible) => {
      visible[isVisible ? 'add' : 'delete'](observer);
      this.focus(id, visible.size > 0);
    };
    const observer = new IntersectionObserver((seen) => see(seen.at(-1).isIntersecting));
    observer.observe(element);
    return () => {
      observer.disconnect();
      see(false);
    };
  }

  /** Taps resolve to the post's state when no tap is pending. `error` says if the tap was taken back. */
  like(id, reaction) {
    return this.#tap(this.#post(id), true, reaction);
  }

  unlike(id) {
    return this.#tap(this.#post(id), false);
  }

  toggle(id) {
    return this.#tap(this.#post(id), !this.#post(id).seen);
  }

  /** Sends all waiting taps and retries now. */
  flush() {
    for (const post of this.#posts.values()) if (post.timer !== null) this.#deliver(post);
  }

  /** Sends the pending taps, and stops. */
  close() {
    this.flush();
    this.#closed = true;
    this.#page.abort();
    this.#live.close();
    this.#leaveOtherWindows();
    this.#regions.close();
    this.#o.clearTimeout(this.#readTimer);
    this.#o.clearTimeout(this.#idleTimer);
    this.#o.clearTimeout(this.#adoptTimer);
  }

  /** For the modules in ./likewise/. A cache may pair them with an older copy of this file, so only add to it. */
  [INNER] = {
    options: () => this.#o,
    moment: () => this.#moment(),
    hasAccount: () => this.#isSomebody() && !this.#visiting(),
    isClosed: () => this.#closed,
    isTransient,
    displayForm,
    waitMs: (attempt) => this.#regions.waitMs() + backoff(this.#o, attempt),
    send: (id, tap) => this.#send(this.#post(id), tap),
    ask: async (method, path, init) => {
      if (this.#token === undefined) await this.#renew();
      return this.#ask(method, path, init);
    },
    want: (id, word) => {
      const post = this.#post(id);
      post.with.add(word);
      this.#with.add(word);
      this.#live.update();
      this.#readAsUserSoon([post]);
      return post;
    },
  };

  #post(given) {
    const id = `${given ?? ''}`; // a number is an id too
    if (!this.#posts.has(id)) this.#posts.set(id, new Post(id, this.#o.now));
    return this.#posts.get(id);
  }

  // ---- Taps

  #tap(post, liked, reaction) {
    if (!post.isId) return Promise.resolve(post.state());
    const done = new Promise((resolve) => post.waiters.push(resolve));
    post.shown = liked; // the user expects this change
    post.turnedAt = -Infinity;
    if (reaction || liked !== (post.tap ?? { liked: post.acked }).liked || (post.unsure && !post.tap)) {
      // Each tap has its own key. With a key for post and action, "like, unlike, like" would be only two taps.
      const nonce = crypto.getRandomValues(new Uint8Array(16));
      const key = Array.from(nonce, (byte) => byte.toString(16).padStart(2, '0')).join('');
      post.tap = { liked, reaction, key, attempts: 0, ...this.#moment() };
      post.error = null;
      this.#keepTap(post);
      // A new visitor needs two requests, and a page that is being closed can send only one.
      const isNewVisitor = this.#visitor.isOn && this.#token === null && !this.#visitor.token;
      this.#arm(post, isNewVisitor ? 0 : this.#o.debounceMs);
    }
    post.emit();
    return done;
  }

  #arm(post, ms) {
    this.#o.clearTimeout(post.timer);
    post.timer = this.#closed ? null : this.#o.setTimeout(() => this.#deliver(post), ms);
  }

  async #deliver(post) {
    this.#o.clearTimeout(post.timer);
    post.timer = null;
    const { tap } = post;
    if (!tap || post.sending) return; // the latest tap is sent after the answer
    if (tap.liked === post.acked && !tap.reaction && !post.unsure) return this.#settle(post, null); // the taps cancel out
    if (this.#o.now() - tap.at > DAY) return this.#settle(post, { title: 'No region took the tap within a day.' });
    const wait = this.#regions.waitMs();
    if (wait > 0) {
      this.#arm(post, wait + backoff(this.#o, tap.attempts + 1));
      tap.isHeld = true;
      return post.emit();
    }
    post.sending = true;
    const answer = await this.#send(post, tap).catch(() => null);
    post.sending = false;
    if (post.heard) post.hear(post.heard);
    const latest = tap === post.tap;
    if (answer?.awaitsKey) tap.keylessAt ??= this.#o.now();
    if (!answer || (isTransient(answer) && !answer.isFinal && !(this.#o.now() - tap.keylessAt > KEY_WAIT))) {
      post.unsure ||= ![401, 429].includes(answer?.status); // these two mean that nothing happened
      tap.attempts += 1;
      if (latest) this.#arm(post, this.#regions.waitMs() + backoff(this.#o, tap.attempts));
      if (tap.attempts === 1) post.emit(); // the tap is delayed now
    } else if (answer.status < 300) {
      post.unsure = false;
      post.answers += 1;
      post.acked = answer.body.current ?? answer.body.liked; // the result of this tap, or of a later one
      // Several reactions are apart from the like, so its answer does not speak for them.
      if (post.more.several_reactions) delete answer.body.reactions;
      else post.mine = answer.body.mine ?? [];
      post.ahead = answer.body.superseded === true; // this region may not have the newer tap yet
      post.hear(answer.body);
      post.dueAt = Math.max(post.dueAt, this.#o.now() + this.#o.livePollMs); // caches may not know of it yet
      this.#windows?.postMessage({ post: post.id, liked: post.acked, session: this.session });
      if (latest) this.#settle(post, null);
      this.#readSoon([]); // a post that is followed may have to be read now
    } else if (latest) {
      this.#settle(post, answer.body);
    }
    if (latest) return;
    // A tap that came meanwhile replaces the outcome of this one.
    Object.assign(post.tap, this.#moment());
    if (post.timer === null) this.#deliver(post);
    post.emit();
  }

  /** Awaits nothing before the request if the user is known. Otherwise a closing page would not send it. */
  async #send(post, tap, mayRepeat = true) {
    if (typeof this.#o.token === 'function' && !this.#token) await this.#renew();
    if (this.#adopting) await this.#adopting;
    if (!this.#token && this.#visitor.isOn && !this.#visitor.token) {
      const refusal = await this.#becomeVisitor();
      if (refusal) return refusal;
    }
    const headers = { 'Idempotency-Key': tap.key };
    // A retry keeps the time at which the user tapped.
    if (tap.attempts > 0) headers['Likewise-Tap-Age'] = `${Math.max(0, Math.round(this.#o.now() - tap.at))}`;
    if (tap.time) headers['Likewise-Tap-Time'] = `${tap.time}`;
    // Not in the path: a proxy may decode a slash there.
    const path = tap.path ?? `/v1/me/likes?post=${encodeURIComponent(post.id)}`;
    const init = tap.reaction ? withJson({ reaction: tap.reaction }) : {};
    Object.assign(init, { headers: { ...init.headers, ...headers }, keepalive: true, isAnswer: tap.isAnswer ?? isLike, isTap: true });
    const asked = this.#ask(tap.liked ? 'PUT' : 'DELETE', path, init);
    if (this.#visiting()) {
      this.#visitor.tapped(post.id);
      this.#visitorTaps.add(asked);
    }
    const answer = await asked.finally(() => this.#visitorTaps.delete(asked));
    return answer.isVisitorGone && mayRepeat ? this.#send(post, tap, false) : answer;
  }

  /** Resolves to null if the tap can be sent, or to the answer that stands for the tap's answer. */
  async #becomeVisitor() {
    const refusal = await this.#visitor.make();
    if (refusal?.status === 404) {
      if (this.#o.token === null) console.warn('likewise: the node takes no visitors; start it with `auth visitor`');
      return null; // the node will say what it needs instead
    }
    if (refusal?.status !== 429) return refusal;
    // This wait may be an hour. A heart that stays full meanwhile would be a lie.
    return { ...refusal, isFinal: true, body: { status: 429, ...refusal.body, retry_after: refusal.waitMs / 1_000 } };
  }

  /** Gives the visitor's likes to the account, if there are both. Taps and reads wait for the first attempt. */
  #adopt(attempt = 1) {
    if (!this.#token || !this.#visitor.token || this.#adopting || this.#closed) return;
    this.#o.clearTimeout(this.#adoptTimer);
    const adopt = async () => {
      await Promise.allSettled(this.#visitorTaps);
      const { token } = this.#visitor;
      if (!token) return; // another tab was faster
      const init = { ...withJson(this.#visitor.adoption()), isAnswer: ({ more }) => typeof more === 'boolean' };
      let answer;
      do answer = await this.#ask('POST', '/v1/me/adopt', init).catch(() => null);
      while (answer?.status === 200 && answer.body.more);
      if (!answer || isTransient(answer)) {
        const wait = Math.max(answer?.waitMs ?? 0, this.#regions.waitMs()) + backoff(this.#o, attempt);
        this.#adoptTimer = this.#o.setTimeout(() => this.#adopt(attempt + 1), wait);
      } else if (answer.status === 200 || answer.body.field === 'visitor_token') {
        this.#visitor.change(token, null);
      }
    };
    this.#adopting = adopt().finally(() => { this.#adopting = null; });
  }

  /** The time by the clock for ages, and by the nodes' clock if known. The first stops while the machine sleeps. */
  #moment() {
    const [at, date] = [this.#o.now(), this.#o.date()];
    const isKnown = this.#nodes && Math.abs(date - at - this.#nodes.date) < CLOCK_STEP;
    return { at, time: isKnown ? Math.round(at + this.#nodes.ahead) : null };
  }

  #settle(post, error) {
    post.tap = null;
    post.error = error;
    this.#keepTap(post);
    if (error && post.unsure) {
      // An earlier attempt may have succeeded, so ask a node.
      post.unsure = post.known = false;
      this.#readSoon([post]);
    }
    post.emit();
  }

  #keepTap({ id, tap }) {
    if (!this.#o.keepTaps) return;
    const { [id]: _, ...taps } = this.#kept('taps') ?? {};
    if (tap) taps[id] = { liked: tap.liked, reaction: tap.reaction, key: tap.key, time: tap.time, at: this.#o.date() - this.#o.now() + tap.at };
    this.#keep('taps', Object.keys(taps).length > 0 ? taps : null);
  }

  #takeUpKeptTaps() {
    for (const [id, kept] of Object.entries((this.#o.keepTaps && this.#kept('taps')) || {})) {
      const post = this.#post(id);
      post.tap = { ...kept, attempts: 1, at: this.#o.now() - Math.max(0, this.#o.date() - kept.at) };
      post.unsure = true; // it may have arrived when the page went away
      post.shown = post.liked;
      this.#arm(post, backoff(this.#o, 1));
    }
  }

  #kept(what) {
    return stored(this.#o, `likewise.${what}.${this.#o.user}`);
  }

  #keep(what, value) {
    store(this.#o, `likewise.${what}.${this.#o.user}`, value);
  }

  // ---- Reads

  #readable() {
    const follows = ({ known, ahead, id }) => known && !ahead && this.#live.follows(id);
    const isReadable = (post) => post.isId && post.listeners.size > 0 && !post.reading && !follows(post);
    return [...this.#posts.values()].filter(isReadable);
  }

  /** Marks these posts as due, and sets the timer for the next read. */
  #readSoon(posts, ms = 0) {
    for (const post of posts) post.dueAt = this.#o.now() + ms;
    this.#o.clearTimeout(this.#readTimer);
    const due = this.#readable().map(({ dueAt }) => dueAt);
    if (this.#closed || due.length === 0) return;
    const at = Math.max(Math.min(...due), this.#pollAt);
    this.#readTimer = this.#o.setTimeout(() => this.#read(), Math.max(0, at - this.#o.now()));
  }

  #readAsUserSoon(posts) {
    for (const post of posts) {
      post.known = false;
      post.doubts += 1;
    }
    this.#readSoon(posts);
  }

  #readAllAgain() {
    if (typeof this.#o.token === 'function') this.#token ??= undefined; // the user may have signed in
    this.#readAsUserSoon([...this.#posts.values()]);
  }

  /**
   * Reads the user's likes and private counts as the user, many in one request. Polls all other counts anonymously, one
   * by one, so that caches can answer. That is cheap while nothing changes: with `no-cache` the browser sends the ETag
   * of its own copy, without a preflight.
   */
  #read() {
    if (globalThis.document?.hidden) return; // until the page is visible
    const due = this.#readable().filter(({ dueAt }) => dueAt <= this.#o.now()).sort((a, b) => a.dueAt - b.dueAt);
    const asUser = ({ id, known, hidden, own, ahead }) => !known || hidden || own || ahead || isUnfitForPaths(id);
    const sizeOf = ({ id }) => encodeURIComponent(id).length + 1; // and a comma
    const pageMax = this.#with.has('comments') ? COMMENTED_MAX : PAGE_MAX;
    for (const page of inPieces(due.filter(asUser), sizeOf, QUERY_MAX, pageMax)) this.#readAsUser(page);
    const next = due.find((post) => !asUser(post));
    if (next) {
      this.#pollAt = this.#o.now() + GAP;
      this.#poll(next);
    }
    this.#readSoon([]);
  }

  #readAsUser(page) {
    this.#reading(page, this.#askPage(page), (post, { posts, tries }, before) => {
      const news = posts[post.id];
      if (!isNews(news)) return false;
      const isSure = typeof news.liked === 'boolean';
      const isAfterTaps = post.answers === before.answers;
      if (isAfterTaps && !post.sending && !post.unsure) {
        post.acked = isSure ? news.liked : tries > 0 && post.acked === true;
        post.mine = news.mine ?? [];
      }
      post.more.several_reactions = news.several_reactions;
      const isLatest = post.epoch === before.epoch;
      const isAhead = news.by_session === true;
      if (isLatest || (isAfterTaps && (isAhead || post.ahead))) post.hear(news);
      // Counts from the socket were ignored meanwhile. So only an answer that is not stale ends that.
      post.ahead = isAhead || (post.ahead && !isLatest);
      post.known = (isSure || post.misses >= tries) && post.doubts === before.doubts;
      if (!post.known) post.emit();
      return post.known;
    });
  }

  /**
   * Reads as the user by POST: no cache mixes up users, ids may contain commas, and the browser needs only one
   * preflight. Reads anonymously if the user is not signed in or the token is refused. `tries` then says how often to
   * ask again for the user's likes.
   */
  async #askPage(page) {
    const ids = page.map(({ id }) => id);
    const isAnswer = ({ posts }) => isObject(posts);
    const lookup = { isAnswer, ...withJson({ posts: ids }) };
    const ask = (asUser) => this.#ask('POST', `/v1/likes:lookup${withOf(page, '?')}`, { ...lookup, asUser });
    const triedFor = ({ status, body }, tries) => ({ status, body: { ...body, tries } });
    let tries = 0;
    if (this.#token === undefined) await this.#renew().catch(() => { tries = KEY_READS; });
    if (this.#adopting) await this.#adopting;
    if (this.#isSomebody()) {
      const answer = await ask(true);
      if (answer.status !== 401) return triedFor(answer, 1);
      if (answer.awaitsKey) tries = KEY_READS;
    }
    if (ids.some((id) => id.includes(','))) return triedFor(await ask(false), tries);
    const path = `/v1/likes?posts=${ids.map(encodeURIComponent).join(',')}${withOf(page, '&')}`;
    return triedFor(await this.#ask('GET', path, { asUser: false, isAnswer }), tries);
  }

  /** A hidden count is shown as "Liked by …". Asks once, and only for a post that the user looks at. */
  async #readLikers(post) {
    if (!post.hidden || post.likers || !this.#focus.has(post.id) || this.#closed) return;
    post.likers = [];
    const path = `/v1/posts/${encodeURIComponent(post.id)}/likers?limit=3`;
    const init = { isAnswer: ({ likers }) => Array.isArray(likers) };
    const answer = await this.#fetch('GET', path, this.#isSomebody(), init).catch(() => null);
    if (answer?.status !== 200) return; // the node may keep likers to itself
    post.likers = answer.body.likers.map((liker) => liker?.user).filter((user) => typeof user === 'string');
    post.emit();
  }

  #poll(post) {
    const init = { asUser: false, cache: 'no-cache', isAnswer: isNews };
    const path = `/v1/posts/${encodeURIComponent(post.id)}/likes${withOf([post], '?')}`;
    this.#reading([post], this.#ask('GET', path, init), (_, news, before) => {
      if (news.hidden) post.own = !(post.known = false);
      else if (post.epoch === before.epoch) post.hear(news);
      return true;
    });
  }

  /**
   * Waits for a read of these posts. Data that arrives meanwhile is newer than its answer. `take` returns whether the
   * answer had the post. A missing post counts as a failed read, and does not affect the others.
   */
  async #reading(posts, asked, take) {
    const before = posts.map(({ epoch, answers, doubts }) => ({ epoch, answers, doubts }));
    for (const post of posts) post.reading = true;
    const answer = await asked.catch(() => null);
    posts.forEach((post, i) => {
      post.reading = false;
      if (answer?.status === 200 && take(post, answer.body, before[i])) {
        post.misses = 0;
        const every = this.#focus.has(post.id) ? this.#o.livePollMs : this.#o.pollMs;
        post.dueAt = this.#o.now() + (post.known ? every * (0.8 + 0.4 * this.#o.random()) : 0);
        post.emit();
        this.#readLikers(post);
      } else {
        post.misses += 1;
        post.dueAt = this.#o.now() + this.#regions.waitMs() + backoff(this.#o, post.misses);
      }
    });
    this.#readSoon([]);
  }

  // ---- Requests

  /** Asks the current region. Retries with a new token if the token is refused, or without a damaged session. */
  async #ask(method, path, { asUser = true, isTap = false, ...init } = {}) {
    const isRenewed = asUser && typeof this.#o.token === 'function';
    const visitor = asUser ? this.#visiting() : null;
    if (visitor) this.#visitor.keepFresh();
    const answer = await this.#fetch(method, path, asUser, init);
    if (visitor && this.#visitor.isRefusedBy(answer, visitor, isTap)) return { ...answer, isVisitorGone: true };
    if (answer.status === 401 && isRenewed && this.#token) await this.#renew();
    else if (isProblem(answer, 'damaged-session')) this.#setSession(null, visitor);
    else return answer;
    return this.#fetch(method, path, asUser, init);
  }

  /** Asks the page for a token, once for all waiting requests. */
  #renew() {
    const renew = async () => {
      const before = this.#token;
      this.#token = (await this.#o.token()) || null;
      this.#adopt();
      if (this.#token === null) return;
      if (before === null) this.#readAllAgain(); // the user has signed in
      if (this.#watchesAnonymously) this.#live.restart();
      else this.#live.update();
    };
    this.#renewing ??= renew().finally(() => { this.#renewing = null; });
    return this.#renewing;
  }

  async #fetch(method, path, asUser, { isAnswer, hasOwnLimit, ...init }) {
    const base = this.#regions.current();
    const visitor = asUser ? this.#visiting() : null;
    const headers = { ...init.headers, ...(asUser ? this.#identity() : {}) };
    const [sentAt, date] = [this.#o.now(), this.#o.date()];
    const { status, headers: said, body } = await timed(this.#o, async (signal) => {
      const answer = await this.#o.fetch(base + path, { ...init, method, headers, signal });
      const json = await answer.json().catch(() => null);
      // A success with a truncated or unexpected body is a failure.
      if (answer.ok && isAnswer && !(isObject(json) && isAnswer(json))) throw new TypeError(`${path}: not an answer as documented`);
      return { status: answer.status, headers: answer.headers, body: isObject(json) ? json : {} };
    }).catch((e) => {
      this.#regions.failed(base);
      throw e;
    });
    if (said.get('Likewise-Session')) this.#setSession(said.get('Likewise-Session'), visitor);
    const wait = asWait(said.get('Retry-After') * 1_000);
    if (status >= 500) this.#regions.failed(base, wait);
    else if (this.#regions.answered(base)) this.#live.retry();
    // That is no reason to move to another region.
    if (status === 429 && !hasOwnLimit) this.#regions.leaveAlone(base, wait);
    // `Date` has whole seconds, and is old in a cached answer. Round up, so that no tap looks too old.
    const time = asUser ? Date.parse(said.get('Date')) : NaN;
    if (time) this.#nodes = { ahead: time + 1_000 - sentAt, date: date - sentAt };
    return { status, body, waitMs: wait, awaitsKey: status === 401 && wait > 0 };
  }

  #isSomebody() {
    return Boolean(this.#token || this.#visitor.token) || (this.#o.token === null && this.#o.user !== null);
  }

  #identity() {
    const { session } = this;
    const headers = session ? { 'Likewise-Session': session } : {};
    const bearer = this.#token || this.#visitor.token;
    if (bearer) headers.Authorization = `Bearer ${bearer}`;
    // A browser sends headers as bytes, and a node reads them as UTF-8.
    else if (this.#o.token === null && this.#o.user !== null) headers['X-User-Id'] = String.fromCharCode(...new TextEncoder().encode(this.#o.user));
    return headers;
  }

  /** Sockets have no headers in a browser: a token goes into the first message, a user into the query. */
  async #socketAddress() {
    const { user } = this.#o;
    if (this.#token === undefined) await this.#renew();
    const token = this.#token || this.#visitor.token;
    const url = `${this.region.replace(/^http/, 'ws')}/v1/live`;
    this.#watchesAnonymously = !this.#isSomebody();
    if (this.#watchesAnonymously) return { url, protocols: ['likewise.v1', 'likewise.anonymous'] };
    return { url: token ? url : `${url}?user=${encodeURIComponent(user)}`, protocols: ['likewise.v1'], token };
  }
}

const shown = new WeakMap(); // by element: {target, count, frame}

/** Writes a state's count into an element. Animates a change, unless the viewer wants reduced motion. */
export function showCount(element, { count, display }, { durationMs = 400 } = {}) {
  const before = shown.get(element);
  if (before?.target === count) return;
  cancelAnimationFrame(before?.frame);
  const from = before?.count ?? null;
  const now = { target: count, count, frame: 0 };
  shown.set(element, now);
  element.textContent = from === null || count === null ? display : displayForm(from);
  const start = performance.now();
  const step = (time) => {
    const left = 1 - Math.min(1, Math.max(0, time - start) / durationMs);
    now.count = Math.round(count + (from - count) * left ** 3);
    element.textContent = left > 0 ? displayForm(now.count) : display;
    if (left > 0) now.frame = requestAnimationFrame(step);
  };
  if (element.textContent === display) return;
  if (document.hidden || matchMedia('(prefers-reduced-motion: reduce)').matches) step(Infinity);
  else now.frame = requestAnimationFrame(step);
}

/** The texts of a button, each made from a state. A page replaces them for other languages. */
export const words = {
  /** The name for screen readers. It does not change with the heart, because `aria-pressed` says that. */
  label: ({ count, display }) => (count === null ? 'Like' : `Like, ${display} like${count === 1 ? '' : 's'}`),

  /** Stands in place of a hidden count. Ids are seldom names, so it names only those for whom `nameOf` has a name. */
  likedBy({ hidden, liked, likers }, nameOf = () => null) {
    if (!hidden) return '';
    const first = liked ? 'you' : likers.map((user) => nameOf(user)).find(Boolean);
    if (likers.length < 2) return first ? `Liked by ${first}` : '';
    return first ? `Liked by ${first} and others` : 'Liked by several people';
  },

  /** Says that a tap was taken back, or has not arrived yet. */
  note({ error, delayed }) {
    if (!error) return delayed ? 'Not saved yet. Still trying…' : '';
    if (error.field === 'post') return 'This cannot be liked: its id is not valid.';
    if (error.status === 401) return 'Not counted. Please sign in.';
    if (error.status !== 429) return 'Not counted. Please try again later.';
    const minutes = Math.ceil(error.retry_after / 60) || 1;
    const [amount, unit] = minutes < 120 ? [minutes, 'minute'] : [Math.ceil(minutes / 60), 'hour'];
    return `Not counted: too many new visitors. Try again ${new Intl.RelativeTimeFormat('en').format(amount, unit)}.`;
  },
};

const STYLE = `
:host { display: inline-flex; flex-wrap: wrap; align-items: baseline; gap: 0 .4em }
:host([hidden]) { display: none }
button { all: unset; cursor: pointer; display: inline-flex; align-items: baseline; gap: .35em; padding: .2em .4em; border-radius: .3em }
button:focus-visible { outline: 2px solid; outline-offset: 2px }
svg { width: 1.15em; height: 1.15em; vertical-align: -.2em; fill: none; stroke: currentColor; stroke-width: 2; stroke-linejoin: round }
[aria-pressed=true] [part=heart] { color: var(--likewise-color, #e0245e) }
[aria-pressed=true] svg { fill: currentColor }
[part=count] { font-variant-numeric: tabular-nums }
[part=count]:empty, [part=liked-by]:empty { display: none }
[part=note] { font-size: .85em }
[part=note]:empty { position: absolute }
@media (prefers-reduced-motion: no-preference) {
  svg { transition: scale .15s }
  button:hover svg { scale: 1.12 }
  button:active svg { scale: .85 }
}`;

/** Not from HTML text, because a page's security policy may forbid that. */
function heartShape() {
  const [svg, path] = ['svg', 'path'].map((tag) => document.createElementNS('http://www.w3.org/2000/svg', tag));
  svg.setAttribute('viewBox', '0 0 24 24');
  svg.setAttribute('aria-hidden', true);
  path.setAttribute('d', 'M12 21 3.8 12.6A5.5 5.5 0 0 1 12 5.3a5.5 5.5 0 0 1 8.2 7.3Z');
  svg.append(path);
  return svg;
}

/**
 * Defines an element for a post, or moves its instances to a new client. `build` gets each new instance, and returns a
 * function of post, client and options. That function starts to show the post, and returns the functions that stop it.
 */
function define(name, served, build) {
  if (!globalThis.customElements) return; // the page is rendered on a server, and runs this again in a browser
  const defined = customElements.get(name);
  if (defined?.serveWith) {
    defined.serveWith(...served);
    return;
  }
  const inPage = new Set();
  customElements.define(name, class extends HTMLElement {
    static observedAttributes = ['post', 'label', 'reactions', 'sort'];
    #stop = [];
    #start = build(this, () => served[0]);

    static serveWith(...next) {
      served = next;
      for (const element of [...inPage]) element.connectedCallback();
    }

    connectedCallback() {
      this.disconnectedCallback(); // the attribute comes first if the element existed before this module
      inPage.add(this);
      const post = this.getAttribute('post');
      if (post) this.#stop = this.#start(post, ...served);
    }

    disconnectedCallback() {
      inPage.delete(this);
      for (const stop of this.#stop.splice(0)) stop();
    }

    attributeChangedCallback() {
      if (this.isConnected) this.connectedCallback();
    }
  });
}

/** Gives an element to a module when that has loaded. Returns the function that stops it. */
function attach(loading, ...given) {
  let stop = () => { loading = null; };
  loading.then((module) => { if (loading) stop = module.attach(...given); });
  return () => stop();
}

let sheet;

/**
 * Defines `<like-button post="…">`: a toggle button with the count in its name. The attribute `label` replaces the word
 * "Like" in that name. If a tap is taken back, it says so, and fires `likewise-refused` with the problem. Another call
 * moves the existing buttons to the new client. `options` may replace each of `words`.
 */
export function defineLikeButton(first, { name = 'like-button', ...given } = {}) {
  define(name, [first, given], (element, clientNow) => {
    if (!sheet) (sheet = new CSSStyleSheet()).replaceSync(STYLE);
    const root = element.attachShadow({ mode: 'open', delegatesFocus: true });
    root.adoptedStyleSheets = [sheet];
    const [button, heart, count, likedBy, note] = ['button', 'heart', 'count', 'liked-by', 'note']
      .map((part) => Object.assign(document.createElement(part === 'button' ? part : 'span'), { part }));
    button.type = 'button';
    note.setAttribute('role', 'status');
    heart.append(heartShape());
    button.append(heart, count);
    root.append(button, likedBy, note);
    button.addEventListener('click', async () => {
      const { error: detail } = await clientNow().toggle(element.getAttribute('post'));
      if (detail) element.dispatchEvent(new CustomEvent('likewise-refused', { bubbles: true, composed: true, detail }));
    });
    return (post, client, options) => {
      const say = (what, state) => (options[what] ?? words[what])(state, options.nameOf);
      const show = (state) => {
        const own = element.getAttribute('label');
        button.setAttribute('aria-pressed', state.liked);
        button.setAttribute('aria-label', own ? [own, state.display].filter(Boolean).join(', ') : say('label', state));
        showCount(count, state);
        for (const [what, part] of Object.entries({ likedBy, note })) {
          const text = say(what, state);
          // A screen reader would say the note again at each write.
          if (part.textContent !== text) part.textContent = text;
        }
      };
      const stops = [client.watch(post, show), client.observe(element, post)];
      if (element.hasAttribute('reactions')) stops.push(attach(import('./likewise/reactions.js'), element, post, client, options, say));
      return stops;
    };
  });
}

/** Defines `<comment-list post="…">`, in the same way. */
export function defineCommentList(first, { name = 'comment-list', ...given } = {}) {
  define(name, [first, given], (element) => (...served) => [attach(import('./likewise/comments.js'), element, ...served)]);
}

// A page that loads this file by a script tag gets the elements at once. An import defines nothing, and so does a
// bundle, which has another name.
const tag = [...globalThis.document?.scripts ?? []].find(({ src }) => src === import.meta.url);
const home = /^([^?#]*)\/likewise\.js([?#]|$)/.exec(tag?.src ?? '')?.[1];
if (home && !customElements.get('like-button')) {
  const client = new Likewise({ url: tag.dataset.url ?? home });
  defineLikeButton(client);
  if (!customElements.get('comment-list')) defineCommentList(client);
}
