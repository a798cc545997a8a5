// The WebSocket over which a node pushes the counts of the posts in focus.

import { backoff } from './options.js';
import { sanitizeDelay, BATCH_WINDOW_MS, inBatches, isCount, isObject, MINUTE_MS } from './protocol.js';

export const STABLE_MS = 30_000; // a connection is stable once it has worked for this long; `hello` is not enough
const SYNC_GAP_MS = 500; // between changes of the subscriptions, as while scrolling
const MESSAGE_POSTS_MAX = 100;
const FRAME_BYTES = 80; // the size of a message without its posts
const MESSAGE_BYTES_MIN = 1_024; // every node accepts this size; used if the node announces no limit
const RESUBSCRIBE_MIN_MS = 2_000; // the minimum delay before a rejected subscription is retried
const SLOW_CONNECT_MS = 500; // a first connection that takes longer may have missed a tap on another device
const MISSED_HEARTBEATS_MAX = 3; // after this many, the connection counts as lost
const BLOCKED_PAUSE_MS = 300_000; // the delay before the next attempt if sockets are blocked

/** Returns the limit that a node announced, or the fallback if it is not a positive integer. */
const limitOr = (value, fallback) => (Number.isSafeInteger(value) && value > 0 ? value : fallback);

/** Returns the size of a value in a message. */
const jsonBytes = (value) => new TextEncoder().encode(JSON.stringify(value)).length;

/** Parses a frame. Returns {} if it is not a JSON object. */
function parseFrame(data) {
  try {
    const frame = JSON.parse(data);
    return isObject(frame) ? frame : {};
  } catch {
    return {};
  }
}

/**
 * A WebSocket that subscribes to the posts of `hooks.posts()`. It reconnects when the connection is lost, and pauses
 * when the node rejects it.
 */
export class LiveSocket {
  #options;
  #hooks;
  #socket = null;
  #opening = false;
  #reconnectTimer = null;
  #closed = false;
  #helloAt = null;
  #attempts = 0; // since the last stable connection
  #wasStable = false; // a connection has been stable, so sockets are not blocked
  #retryMs = 0; // the delay that the node requested in its `bye` frame
  #subscribed = new Set();
  #extras = []; // the extras that the subscriptions include
  #confirmed = new Set(); // subscribed posts whose count has arrived
  #postsMax = 0; // how many subscriptions the node allows per socket
  #bytesMax = MESSAGE_BYTES_MIN; // the size limit of a message to the node
  #silenceMaxMs = Infinity; // a healthy node sends a message at least this often
  #silenceTimer = null; // enforces that limit
  #missed = false; // a connection was lost, so updates may have been missed
  #firstAttemptAt = null; // when the client first tried to connect
  #syncTimer = null; // sends pending subscription changes
  #nextSyncAt = 0;

  constructor(options, hooks) {
    this.#options = options;
    this.#hooks = hooks;
  }

  /** Returns whether the node pushes the post's count. */
  isSubscribed(id) {
    return this.#confirmed.has(id);
  }

  /** Applies a change of the posts in focus. Changes are batched, because nodes rate-limit messages. */
  update(ms = BATCH_WINDOW_MS) {
    if (!this.#socket && this.#reconnectTimer === null && this.#hooks.posts().length > 0) this.#open();
    const wait = Math.max(ms, this.#nextSyncAt - this.#options.now());
    if (this.#helloAt !== null) this.#syncTimer ??= this.#options.setTimeout(() => this.#syncSubscriptions(), wait);
  }

  #syncSubscriptions() {
    this.#syncTimer = null;
    this.#nextSyncAt = this.#options.now() + SYNC_GAP_MS;
    const posts = this.#hooks.posts().filter((id) => jsonBytes(id) + FRAME_BYTES <= this.#bytesMax); // the others are polled
    const wanted = new Set(posts.slice(Math.max(0, posts.length - this.#postsMax)));
    const isSame = `${this.#extras}` === `${[...this.#hooks.extras]}`;
    this.#extras = [...this.#hooks.extras];
    const removed = [...this.#subscribed].filter((id) => !(isSame && wanted.has(id)));
    const added = [...wanted].filter((id) => !(isSame && this.#subscribed.has(id)));
    if (this.#subscribed.size === 0) this.#expectMessage(this.#silenceMaxMs);
    for (const id of removed) this.#confirmed.delete(id);
    this.#hooks.unsubscribed();
    this.#sendPosts({ type: 'unsubscribe', posts: [] }, removed);
    this.#sendPosts({ type: 'subscribe', posts: [], on: this.#options.on, ...(this.#extras[0] && { with: this.#extras }) }, added);
    this.#subscribed = wanted;
  }

  /** Uses as few messages as possible, because nodes rate-limit them and close the socket on an oversized one. */
  #sendPosts(frame, ids) {
    const room = this.#bytesMax - jsonBytes(frame);
    const sizeOf = (id) => jsonBytes(id) + 1; // and a comma
    for (const posts of inBatches(ids, sizeOf, room, MESSAGE_POSTS_MAX)) this.#send({ ...frame, posts });
  }

  #send(frame) {
    this.#socket.send(JSON.stringify(frame));
  }

  async #open() {
    if (this.#closed || this.#opening || !this.#options.sockets || !this.#options.WebSocket) return;
    this.#opening = true;
    this.#firstAttemptAt ??= this.#options.now();
    try {
      const { url, protocols, token } = await this.#hooks.address();
      if (this.#closed) return;
      const socket = new this.#options.WebSocket(url, protocols);
      // A dropped socket may still deliver events.
      socket.onopen = () => socket === this.#socket && token && this.#send({ type: 'auth', token });
      socket.onmessage = ({ data }) => {
        if (socket !== this.#socket) return;
        this.#onFrame(parseFrame(data));
        this.#expectMessage(this.#silenceMaxMs);
      };
      socket.onclose = ({ code }) => socket === this.#socket && this.#onLost(code);
      this.#socket = socket;
      this.#expectMessage(this.#options.timeoutMs);
    } catch {
      this.#onLost(0);
    } finally {
      this.#opening = false;
    }
  }

  /**
   * Restarts the silence timer, which detects a proxy that drops all data without closing the socket. Silence is normal
   * only while there are no subscriptions.
   */
  #expectMessage(ms) {
    this.#options.clearTimeout(this.#silenceTimer);
    if (ms === Infinity || !this.#socket) return;
    this.#silenceTimer = this.#options.setTimeout(() => {
      if (this.#helloAt === null) return this.#onLost(0);
      this.#helloAt += ms; // silent time does not count toward a stable connection
      if (this.#subscribed.size > 0) this.#onLost(0);
    }, ms);
  }

  #onFrame(frame) {
    if (frame.type === 'hello') {
      this.#silenceMaxMs = MISSED_HEARTBEATS_MAX * limitOr(frame.beat_ms, Infinity);
      this.#postsMax = limitOr(frame.posts_max, 0);
      this.#bytesMax = limitOr(frame.message_bytes_max, MESSAGE_BYTES_MIN);
      if (this.#helloAt !== null) return; // a node that does not require tokens sends hello before and after auth
      if (this.#missed || this.#options.now() - this.#firstAttemptAt > SLOW_CONNECT_MS) this.#hooks.missed();
      this.#missed = false;
      this.#helloAt = this.#options.now();
      const session = this.#hooks.session();
      if (session) this.#send({ type: 'session', session });
      this.#syncSubscriptions();
    } else if (frame.type === 'count' && this.#subscribed.has(frame.post) && isCount(frame)) {
      this.#confirmed.add(frame.post);
      this.#hooks.count(frame);
    } else if (frame.type === 'bye') {
      this.#retryMs = sanitizeDelay(frame.retry_ms);
    } else if (frame.type === 'error' && frame.feature) {
      this.#hooks.disabled(frame); // removes the extra, which renews all subscriptions
    } else if (frame.type === 'error') {
      // Rejected subscriptions are retried later, and their posts are polled until then.
      this.#subscribed = new Set(this.#confirmed);
      this.update(sanitizeDelay(frame.retry_after * 1_000) + RESUBSCRIBE_MIN_MS + backoff(this.#options, 1));
    }
  }

  /** Schedules a reconnect. The posts are polled until the socket is back. */
  #onLost(code) {
    const requestedDelay = this.#retryMs;
    this.#drop();
    const lacksToken = code === 4401 && !this.#hooks.expired();
    this.#attempts += 1;
    const rejected = lacksToken || code === 1008 || code === 4403;
    const pauses = rejected || this.#attempts > 3;
    if (pauses) this.#attempts = 3; // one more failure starts a long pause
    // The clients of a killed server all fail until the load balancer notices, so spread their return over a minute.
    const pause = this.#wasStable && !rejected ? MINUTE_MS * (0.5 + this.#options.random()) : BLOCKED_PAUSE_MS;
    // Wait 0.5 to 1.5 times the requested delay, because a stopping node sends `bye` to all clients at once.
    const wait = Math.max(pauses ? pause : backoff(this.#options, this.#attempts), requestedDelay * (0.5 + this.#options.random()));
    this.#reconnectTimer = this.#options.setTimeout(() => {
      this.#reconnectTimer = null;
      this.update();
    }, wait);
    this.#hooks.lost();
  }

  #drop() {
    const old = this.#socket;
    this.#options.clearTimeout(this.#reconnectTimer);
    this.#options.clearTimeout(this.#syncTimer);
    this.#socket = this.#reconnectTimer = this.#syncTimer = null;
    this.#retryMs = 0;
    this.#options.clearTimeout(this.#silenceTimer);
    if (this.#helloAt !== null && this.#options.now() - this.#helloAt >= STABLE_MS) {
      this.#attempts = 0;
      this.#wasStable = true;
    }
    this.#missed ||= this.#helloAt !== null;
    this.#helloAt = null;
    this.#subscribed = new Set();
    this.#confirmed = new Set();
    this.#hooks.unsubscribed();
    old?.close(1000);
  }

  close() {
    this.#closed = true;
    this.#drop();
  }

  /** Skips the long pause, because HTTP requests work again and a socket may work too. */
  retry() {
    if (this.#reconnectTimer === null || this.#attempts < 3) return;
    this.#attempts = 0;
    this.#onLost(0);
  }

  /** Reconnects immediately, for example because the page was restored or the region has changed. */
  restart() {
    this.#closed = false;
    this.#drop();
    this.update();
  }
}
