// The client's state of each post. This module does no I/O.

import { displayForm, isApproximate } from './display.js';
import { validatePostId } from './protocol.js';

const PERCEPTION_MS = 300; // how long a user needs to notice that a heart has changed

/** One post: what a node last reported about it, and the user's pending tap. */
class Post {
  serverCount = null; // the count without the pending tap
  serverLiked = undefined; // whether the user likes the post, without the pending tap
  initialLiked = false; // what the page's server rendered
  ownReaction;
  hidden = false; // the count is hidden from this user
  hiddenFromOthers = false;
  likers = null; // a few other users who like the post; null until they are requested
  extras = new Set(); // what the page shows besides the count: reactions, comments
  details = {}; // the merged fields of the latest responses, including those of the extras

  tap = null; // {liked, reaction, key, at, time, attempts, isHeld}
  tapTimer = null; // fires when the tap is due to be sent
  sending = false;
  outcomeUnknown = false; // a tap without a response may have reached a node
  deferredCount = null; // a count that arrived while a tap's outcome was open
  error = null; // why the last tap was rolled back, or why the id is invalid

  isPartial = false; // the last lookup lacked something, because a cell is unreachable
  isLikeKnown = false; // the post has been read as this user
  isAheadOfRegion = false; // this region's anonymous counts may not include the user's own tap yet
  reading = false;
  dueAt = 0; // the time of the next read
  failedReads = 0; // consecutive failures

  // A read compares these counters before and after its request, to detect that its response is stale.
  countVersion = 0; // incremented for each count
  tapResponses = 0; // incremented for each response to a tap
  invalidations = 0; // incremented whenever the user may have tapped elsewhere

  listeners = new Set();
  isOffScreen = false;
  visible = new Set(); // the observers of the post's elements that are currently visible
  waiters = []; // called once no tap is pending
  emittedLiked = false; // the value of `liked` that listeners received last
  flippedAt = -Infinity; // when `liked` last changed without a tap
  #now;

  constructor(id, now, disabled) {
    this.id = id;
    this.disabled = disabled;
    this.#now = now;
    const reason = validatePostId(id);
    this.isValid = reason === null;
    if (this.isValid) return;
    this.error = { title: reason, field: 'post' };
    console.warn(`likewise: invalid post id, which cannot be liked: ${reason}`, [id]);
  }

  get baseLiked() {
    return this.serverLiked ?? this.initialLiked;
  }

  get liked() {
    return this.tap?.liked ?? this.baseLiked;
  }

  get isIdle() {
    return this.isOffScreen && [...this.listeners].every(({ lazy }) => lazy);
  }

  /** Shows what the page's server knew, until a node responds. It may be stale, so it never suppresses a tap. */
  seed(initial) {
    if (this.countVersion > 0 || this.tap || this.serverLiked !== undefined) return;
    this.serverCount = initial.count ?? null;
    this.initialLiked = this.emittedLiked = Boolean(initial.liked);
    this.emit();
  }

  /** The state that the user believes the heart has. If it has only just flipped, a tap was meant for the old state. */
  get perceivedLiked() {
    const hasJustFlipped = this.#now() - this.flippedAt < PERCEPTION_MS;
    return this.liked !== hasJustFlipped;
  }

  state() {
    const { id, liked, hidden, serverCount, baseLiked, tap, error } = this;
    // If the user likes the post, the count is at least 1, even if a cache is stale.
    const count = serverCount === null || hidden
      ? null
      : Math.max(Number(liked), serverCount + Number(liked) - Number(baseLiked));
    const display = count === null ? '' : displayForm(count);
    const likers = this.likers ?? [];
    const [pending, delayed] = [tap !== null, tap?.attempts > 0 || tap?.isHeld === true];
    return { post: id, liked, count, display, approx: isApproximate(count), hidden, likers, pending, delayed, error, disabled: [...this.disabled] };
  }

  /** Applies a count. It is deferred until a tap's outcome is known, because it may or may not include the tap. */
  applyCount(update) {
    this.countVersion += 1;
    this.deferredCount = this.sending || (this.outcomeUnknown && this.serverCount !== null) ? update : null;
    if (this.deferredCount) return;
    this.hidden = update.hidden === true;
    Object.assign(this.details, update);
    if (!this.hidden) this.serverCount = update.count;
  }

  /** Notifies the listeners, and also the waiters if no tap is pending. */
  emit() {
    const state = this.state();
    if (state.liked !== this.emittedLiked) this.flippedAt = this.#now();
    this.emittedLiked = state.liked;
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

/** All posts of one client. */
export class Posts {
  focus = new Set(); // the ids of the posts in focus, oldest first
  extras = new Set(); // the union of all posts' extras
  disabled = new Set(); // the features that the nodes have disabled
  #byId = new Map();
  #now;

  constructor(now) {
    this.#now = now;
  }

  /** Returns a post, and creates it on first use. */
  get(given) {
    const id = `${given ?? ''}`; // numbers are valid ids too
    if (!this.#byId.has(id)) this.#byId.set(id, new Post(id, this.#now, this.disabled));
    return this.#byId.get(id);
  }

  /** Returns a post, or undefined if the page has not used it. */
  find(id) {
    return this.#byId.get(id);
  }

  all() {
    return [...this.#byId.values()];
  }

  inFocus() {
    return [...this.focus].map((id) => this.get(id));
  }
}
