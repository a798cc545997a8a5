// The write path: applies a tap optimistically, debounces it, and retries it until a node accepts or rejects it.

import { backoff, readStored, userKey, writeStored } from './options.js';
import { DAY_MS, isCount, isTransient, newIdempotencyKey } from './protocol.js';

const SIGNING_KEY_WAIT_MS = 600_000; // how long a tap waits for a node to receive the signing key of its token

/** Delivers the user's taps, with at most one request in flight for each post. */
export class TapSender {
  #options;
  #posts;
  #regions;
  #transport;
  #reader;
  #onAccepted;
  #debounceMs;
  #closed = false;

  /** `onAccepted` is called with the post whenever a node has accepted a tap. */
  constructor(options, { posts, regions, transport, reader, onAccepted }) {
    this.#options = options;
    this.#posts = posts;
    this.#regions = regions;
    this.#transport = transport;
    this.#reader = reader;
    this.#onAccepted = onAccepted;
    // Jitter spreads the taps of a crowd. It is drawn once, so that one user's taps on different posts stay in order.
    this.#debounceMs = options.debounceMs * (1 + 0.4 * options.random());
  }

  /** Shows a tap immediately and schedules its delivery. Resolves to the post's state once no tap is pending. */
  tap(post, liked, reaction) {
    if (!post.isValid) return Promise.resolve(post.state());
    const done = new Promise((resolve) => post.waiters.push(resolve));
    post.emittedLiked = liked; // the user expects this change
    post.flippedAt = -Infinity;
    const current = post.tap ? post.tap.liked : post.serverLiked;
    if (reaction || liked !== current || (post.outcomeUnknown && !post.tap)) {
      // Each tap has its own key. A key derived from post and action would reduce "like, unlike, like" to two taps.
      post.tap = { liked, reaction, key: newIdempotencyKey(), attempts: 0, ...this.#transport.timestamp() };
      post.error = null;
      this.#persist(post);
      // A new visitor needs two requests, but a closing page can send only one, so its tap is not debounced.
      this.#schedule(post, this.#transport.isNewVisitor ? 0 : this.#debounceMs);
    }
    post.emit();
    return done;
  }

  /** Sends all debounced taps and scheduled retries now. */
  flush() {
    for (const post of this.#posts.all()) if (post.tapTimer !== null) this.#deliver(post);
  }

  /** Resumes the undelivered taps that an earlier page stored under the option `keepTaps`. */
  restore() {
    for (const [id, stored] of Object.entries((this.#options.keepTaps && this.#stored()) || {})) {
      const post = this.#posts.get(id);
      post.tap = { ...stored, attempts: 1, at: this.#options.now() - Math.max(0, this.#options.date() - stored.at) };
      post.outcomeUnknown = true; // it may have arrived while that page was closing
      post.emittedLiked = post.liked;
      this.#schedule(post, backoff(this.#options, 1));
    }
  }

  close() {
    this.#closed = true;
  }

  #schedule(post, ms) {
    this.#options.clearTimeout(post.tapTimer);
    post.tapTimer = this.#closed ? null : this.#options.setTimeout(() => this.#deliver(post), ms);
  }

  async #deliver(post) {
    this.#options.clearTimeout(post.tapTimer);
    post.tapTimer = null;
    const { tap } = post;
    if (!tap || post.sending) return; // the latest tap is sent after the response
    const cancelsOut = tap.liked === post.serverLiked && !tap.reaction && !post.outcomeUnknown;
    if (cancelsOut) return this.#finish(post, null);
    if (this.#options.now() - tap.at > DAY_MS) {
      return this.#finish(post, { title: 'No region accepted the tap within a day.' });
    }
    const wait = this.#regions.waitMs();
    if (wait > 0) {
      this.#schedule(post, wait + backoff(this.#options, tap.attempts + 1));
      tap.isHeld = true;
      return post.emit();
    }
    post.sending = true;
    const response = await this.#transport.sendTap(post.id, tap).catch(() => null);
    post.sending = false;
    if (post.deferredCount && response?.status < 500) post.applyCount(post.deferredCount);
    const isLatest = tap === post.tap;
    if (response?.awaitsKey) tap.keyUnknownSince ??= this.#options.now();
    const hasKeyWaitExpired = this.#options.now() - tap.keyUnknownSince > SIGNING_KEY_WAIT_MS;
    if (!response || (isTransient(response) && !response.isFinal && !hasKeyWaitExpired)) {
      post.outcomeUnknown ||= ![401, 429].includes(response?.status); // these two guarantee that nothing was written
      tap.attempts += 1;
      if (isLatest) this.#schedule(post, this.#regions.waitMs() + backoff(this.#options, tap.attempts));
      if (tap.attempts === 1) post.emit(); // the state is now `delayed`
    } else if (response.status < 300) {
      this.#applyResponse(post, response.body);
      this.#onAccepted(post);
      if (isLatest) this.#finish(post, null);
      this.#reader.schedule([]); // a subscribed post may need a read now
    } else if (isLatest) {
      this.#finish(post, response.body);
    }
    if (isLatest) return;
    // A newer tap was made during the request, and supersedes the outcome of this one.
    Object.assign(post.tap, this.#transport.timestamp());
    if (post.tapTimer === null) this.#deliver(post);
    post.emit();
  }

  #applyResponse(post, body) {
    post.outcomeUnknown = false;
    post.tapResponses += 1;
    const wasLiked = post.baseLiked;
    post.serverLiked = body.current ?? body.liked; // the result of this tap, or of a later one
    post.ownReaction = body.mine?.[0];
    post.isAheadOfRegion = body.superseded === true; // this region may not have the newer tap yet
    if (isCount(body)) post.applyCount(body);
    else if (post.serverCount !== null) post.serverCount += Number(post.serverLiked) - Number(wasLiked);
    // Delay the next poll, because caches may not include the tap yet.
    post.dueAt = Math.max(post.dueAt, this.#options.now() + this.#options.livePollMs);
  }

  /** Clears the pending tap. If there is an error, this rolls the tap back. */
  #finish(post, error) {
    post.tap = null;
    post.error = error;
    this.#persist(post);
    if (error && post.outcomeUnknown) {
      // An earlier attempt may have succeeded, so read the actual state.
      post.outcomeUnknown = post.isLikeKnown = false;
      this.#reader.schedule([post]);
    }
    post.emit();
  }

  #persist({ id, tap }) {
    if (!this.#options.keepTaps) return;
    const { [id]: _, ...taps } = this.#stored() ?? {};
    if (tap) {
      const { liked, reaction, key, time } = tap;
      taps[id] = { liked, reaction, key, time, at: this.#options.date() - this.#options.now() + tap.at };
    }
    writeStored(this.#options, userKey(this.#options, 'taps'), Object.keys(taps).length > 0 ? taps : null);
  }

  #stored() {
    return readStored(this.#options, userKey(this.#options, 'taps'));
  }
}
