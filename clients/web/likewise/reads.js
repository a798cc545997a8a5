// The read path: looks up the user's likes in batches, and polls the counts that no socket pushes.

import { backoff } from './options.js';
import { inBatches, isCount, isObject, isUnsafeInPath, jsonBody } from './protocol.js';

const POLL_GAP_MS = 250; // the minimum time between two polls, however many posts there are
const LOOKUP_GAP_MS = 100;
const QUERY_CHARS_MAX = 4_000; // the total length of the post ids in one request
const BATCH_MAX = 200; // posts in one request
const SMALL_BATCH_MAX = 50; // with comments or likers
const FOLLOWS_MAX = 500;
const SIGNING_KEY_RETRIES = 30; // lookups while a node lacks the token's signing key; about as long as a tap waits

/** Returns the `with` parameter that requests the enabled extras of these posts, or '' if they have none. */
function extrasParameter(posts, separator, more = []) {
  const all = new Set(posts.flatMap((post) => [...post.extras, ...more].filter((extra) => !post.disabled.has(extra))));
  return all.size > 0 ? `${separator}with=${[...all]}` : '';
}

/** Keeps the watched posts up to date over HTTP. One timer serves all posts. */
export class Reader {
  #options;
  #posts;
  #regions;
  #transport;
  #live;
  #timer = null;
  #nextReadAt = 0; // the earliest time of the next read
  #isPrivate = false; // the nodes have `private-reads`, so anonymous polls are useless
  #closed = false;

  constructor(options, { posts, regions, transport, live }) {
    this.#options = options;
    this.#posts = posts;
    this.#regions = regions;
    this.#transport = transport;
    this.#live = live;
  }

  /** Marks these posts as due in `ms`, and resets the timer for the next read of any post. */
  schedule(posts, ms = 0) {
    for (const post of posts) post.dueAt = this.#options.now() + ms;
    this.#options.clearTimeout(this.#timer);
    const due = this.#readable().filter((post) => !post.isIdle).map(({ dueAt }) => dueAt);
    if (this.#closed || due.length === 0) return;
    const at = Math.max(Math.min(...due), this.#nextReadAt);
    this.#timer = this.#options.setTimeout(() => this.#readDue(), Math.max(0, at - this.#options.now()));
  }

  /** Schedules the next poll after a change of focus. A pushed count is current, and a failed read keeps its delay. */
  refocus(post) {
    const at = this.#options.now() + this.#interval(post);
    if (this.#isPushed(post) || (post.failedReads === 0 && at < post.dueAt)) post.dueAt = at;
    this.schedule([]);
  }

  /** Schedules a read of these posts as the user, whose likes may have changed elsewhere. */
  invalidate(posts) {
    for (const post of posts) {
      post.isLikeKnown = false;
      post.invalidations += 1;
    }
    this.schedule(posts);
  }

  /** Adds the likers to this post's lookups. They depend on the user, so polls and sockets do not carry them. */
  addLikers(post) {
    if (post.likers) return;
    post.likers = [];
    if (post.isLikeKnown || post.reading) this.invalidate([post]);
  }

  /** Likers replace the hidden count of a post in focus. */
  addLikersIfHidden(post) {
    if (post.hidden && this.#posts.focus.has(post.id)) this.addLikers(post);
  }

  close() {
    this.#closed = true;
    this.#options.clearTimeout(this.#timer);
  }

  #interval(post) {
    return this.#posts.focus.has(post.id) ? this.#options.livePollMs : this.#options.pollMs;
  }

  #isPushed(post) {
    return post.isLikeKnown && !post.isAheadOfRegion && this.#live.isSubscribed(post.id);
  }

  #readable() {
    return this.#posts.all().filter((post) => post.isValid && post.listeners.size > 0 && !post.reading && !this.#isPushed(post));
  }

  /**
   * Reads the user's likes and private counts as the user, in batches. All other counts are polled anonymously and one
   * at a time, so that caches can serve them. This is cheap while nothing changes, because with `no-cache` the browser
   * sends the ETag of its own copy and needs no preflight.
   */
  #readDue() {
    if (globalThis.document?.hidden) return; // reads resume when the page becomes visible
    const due = this.#readable().filter(({ dueAt }) => dueAt <= this.#options.now()).sort((a, b) => a.isIdle - b.isIdle || a.dueAt - b.dueAt);
    const needsLookup = (post) => !post.isLikeKnown || post.hidden || post.hiddenFromOthers || post.isAheadOfRegion
      || post.isPartial || isUnsafeInPath(post.id) || this.#isPrivate;
    const sizeOf = ({ id }) => encodeURIComponent(id).length + 1; // including a comma
    const batchMax = this.#posts.extras.has('comments') || due.some((post) => post.likers) ? SMALL_BATCH_MAX : BATCH_MAX;
    // Idle posts only fill up a batch, so that scrolling to them needs no further request.
    const batches = inBatches(due.filter(needsLookup), sizeOf, QUERY_CHARS_MAX, batchMax);
    for (const batch of batches) if (!batch[0].isIdle) this.#lookUp(batch);
    const next = due.find((post) => !post.isIdle && !needsLookup(post));
    if (next) {
      this.#nextReadAt = this.#options.now() + POLL_GAP_MS;
      this.#poll(next);
    }
    this.schedule([]);
  }

  #lookUp(batch) {
    this.#nextReadAt = this.#options.now() + LOOKUP_GAP_MS;
    this.#awaitRead(batch, this.#requestBatch(batch), (post, { posts, retries }, before) => {
      const entry = posts[post.id];
      const lacks = (name) => Array.isArray(entry?.unavailable) && entry.unavailable.includes(name);
      if (!isCount(entry) && !lacks('count')) return false;
      post.isPartial = lacks('count') || lacks('liked');
      const hasLiked = typeof entry.liked === 'boolean';
      if (hasLiked && post.error?.status === 401) post.error = null; // the user has signed in since
      const isAfterTaps = post.tapResponses === before.tapResponses;
      if (isAfterTaps && !post.sending && !post.outcomeUnknown && !lacks('liked')) {
        post.serverLiked = hasLiked ? entry.liked : retries > 0 && post.baseLiked;
        post.ownReaction = entry.mine?.[0];
      }
      if (post.likers && Array.isArray(entry.sample)) post.likers = entry.sample.filter(isObject);
      const isLatest = post.countVersion === before.countVersion;
      const isAhead = entry.by_session === true;
      if (isCount(entry) && (isLatest || (isAfterTaps && (isAhead || post.isAheadOfRegion)))) post.applyCount(entry);
      // Pushed counts are ignored while the post is ahead, so only a response that is not stale may clear the flag.
      post.isAheadOfRegion = isAhead || (post.isAheadOfRegion && !isLatest);
      const isAnonymous = !lacks('liked') && post.failedReads >= retries;
      post.isLikeKnown = (hasLiked || isAnonymous) && post.invalidations === before.invalidations;
      const isComplete = post.isLikeKnown && !post.isPartial;
      if (!isComplete) post.emit();
      return isComplete;
    });
  }

  /**
   * Reads as the user with a POST, so that no cache can mix up users, ids may contain commas, and the browser needs
   * only one preflight. Falls back to an anonymous read if the user is not signed in or the token is rejected. The
   * field `retries` is added to the body: how often to repeat the read if the user's likes are missing from it.
   */
  async #requestBatch(batch) {
    const transport = this.#transport;
    const ids = batch.map(({ id }) => id);
    const isValid = ({ posts }) => isObject(posts);
    const sample = batch.some((post) => post.likers) ? ['sample'] : [];
    const follows = sample[0] && this.#options.follows?.slice(0, FOLLOWS_MAX).map(String);
    const init = { isValid, ...jsonBody({ posts: ids, follows }) };
    const lookUp = (asUser) => transport.request('POST', `/v1/likes:lookup${extrasParameter(batch, '?', sample)}`, { ...init, asUser });
    const withRetries = ({ status, body }, retries) => ({ status, body: { ...body, retries } });
    let retries = 0;
    if (transport.needsToken) await transport.refreshToken().catch(() => { retries = SIGNING_KEY_RETRIES; });
    if (transport.adopting) await transport.adopting;
    if (transport.isIdentified) {
      const response = await lookUp(true);
      if (response.status !== 401) return withRetries(response, 1);
      if (response.awaitsKey) retries = SIGNING_KEY_RETRIES;
    }
    if (ids.some((id) => id.includes(','))) return withRetries(await lookUp(false), retries);
    const path = `/v1/likes?posts=${ids.map(encodeURIComponent).join(',')}${extrasParameter(batch, '&', sample)}`;
    return withRetries(await transport.request('GET', path, { asUser: false, isValid }), retries);
  }

  #poll(post) {
    const init = { asUser: false, cache: 'no-cache', isValid: isCount };
    const path = `/v1/posts/${encodeURIComponent(post.id)}/likes${extrasParameter([post], '?')}`;
    const request = this.#transport.request('GET', path, init).then((response) => {
      this.#isPrivate ||= response.status === 401;
      return response;
    });
    this.#awaitRead([post], request, (_, body, before) => {
      if (body.hidden) {
        post.hiddenFromOthers = true;
        post.isLikeKnown = false;
      } else if (post.countVersion === before.countVersion) {
        post.applyCount(body);
      }
      return true;
    });
  }

  /**
   * Waits for a read of these posts, and schedules the next one. `apply` receives the post's counters from before the
   * request, because data that arrived in the meantime is newer than the response. If it returns false, the read counts
   * as failed for that post only.
   */
  async #awaitRead(posts, request, apply) {
    const before = posts.map(({ countVersion, tapResponses, invalidations }) => ({ countVersion, tapResponses, invalidations }));
    for (const post of posts) post.reading = true;
    const response = await request.catch(() => null);
    const options = this.#options;
    posts.forEach((post, i) => {
      post.reading = false;
      if (response?.status === 200 && apply(post, response.body, before[i])) {
        post.failedReads = 0;
        post.dueAt = options.now() + (post.isLikeKnown ? this.#interval(post) * (0.8 + 0.4 * options.random()) : 0);
        post.emit();
        this.addLikersIfHidden(post);
      } else {
        post.failedReads += 1;
        post.dueAt = options.now() + this.#regions.waitMs() + backoff(options, post.failedReads);
      }
    });
    this.schedule([]);
  }
}
