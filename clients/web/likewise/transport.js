// Sends requests to the selected region with the user's identity: an account token, a visitor token or a user id.

import { backoff, readStored, userKey, withTimeout, writeStored } from './options.js';
import { isLike, isObject, isProblem, isTransient, isUnsafeInPath, jsonBody, sanitizeDelay } from './protocol.js';
import { Visitor } from './visitor.js';

const CLOCK_JUMP_MS = 1_000; // a larger difference means that the clock was set or that the machine slept
// Together with taps and socket messages, this pace stays within a node's default `rate-user`.
const REQUEST_GAP_MS = 80;
const BURST_MS = 2_000;

/** Returns the path at which a post is liked and unliked. */
function likePath(id) {
  const encoded = encodeURIComponent(id);
  return isUnsafeInPath(id) ? `/v1/me/likes?post=${encoded}` : `/v1/posts/${encoded}/likes`;
}

/**
 * Manages the token, the session and the visitor, and attaches them to requests. A request resolves to a response
 * {status, body, waitMs, awaitsKey}, and rejects on a network error, a timeout or a malformed body. `awaitsKey` means
 * that the node rejected the token because it has not received the signing key yet.
 */
export class Transport {
  #options;
  #regions;
  #hooks;
  #visitor;
  #token; // undefined until it has been fetched; null if not signed in
  #refreshing = null;
  #visitorTaps = new Set(); // the visitor's tap requests that are in flight
  #adopting = null;
  #adoptTimer = null;
  #session = null;
  #serverClock = null; // {offset, dateOffset}: how far the nodes' clock and `date` were ahead of `now`
  #isSocketAnonymous = false; // the last socket was opened without a user
  #pacedUntil = 0;
  #closed = false;

  /** `hooks` has the callbacks visitorChanged, signedIn, tokenFetched(isSocketAnonymous), regionRecovered and disabled(problem). */
  constructor(options, regions, hooks) {
    this.#options = options;
    this.#regions = regions;
    this.#hooks = hooks;
    this.#token = this.#hasTokenProvider ? undefined : options.token;
    this.#visitor = new Visitor(options, {
      request: (init) => {
        const isValid = ({ token }) => typeof token === 'string' && token !== '';
        return this.requestOnce('POST', '/v1/visitors', false, { ...init, isValid, hasOwnLimit: true });
      },
      changed: () => {
        if (this.#closed) return;
        this.#adopt();
        hooks.visitorChanged();
      },
    });
  }

  /** Starts adoption without waiting for a read, because the page after a sign-in may have no like buttons. */
  start() {
    if (this.needsToken && this.#visitor.token) this.refreshToken().catch(() => {});
    else this.#adopt();
  }

  close() {
    this.#closed = true;
    this.#options.clearTimeout(this.#adoptTimer);
  }

  // ---- Identity

  get visitor() {
    return this.#visitor;
  }

  /** Whether the token has yet to be fetched from the page. */
  get needsToken() {
    return this.#token === undefined;
  }

  /** Whether requests carry an identity of any kind. */
  get isIdentified() {
    return Boolean(this.#bearer) || this.#usesUserId;
  }

  get hasAccount() {
    return this.isIdentified && !this.#activeVisitorToken;
  }

  /** Whether the next tap has to obtain a visitor token first. */
  get isNewVisitor() {
    return this.#visitor.isEnabled && this.#token === null && !this.#visitor.token;
  }

  /** The promise of the adoption attempt in progress, or null. */
  get adopting() {
    return this.#adopting;
  }

  get #hasTokenProvider() {
    return typeof this.#options.token === 'function';
  }

  get #usesUserId() {
    return this.#options.token === null && this.#options.user !== null;
  }

  get #bearer() {
    return this.#token || this.#visitor.token;
  }

  /** The visitor's token if requests are sent with it, otherwise null. */
  get #activeVisitorToken() {
    return this.#token ? null : this.#visitor.token;
  }

  get session() {
    if (this.#activeVisitorToken) return this.#visitor.session;
    return this.#options.keepSession ? readStored(this.#options, userKey(this.#options, 'session')) : this.#session;
  }

  /** Stores the session of the account, or that of the visitor with the given token. */
  setSession(session, visitorToken = null) {
    if (visitorToken) return this.#visitor.update(visitorToken, { session });
    this.#session = session;
    if (this.#options.keepSession) writeStored(this.#options, userKey(this.#options, 'session'), session);
  }

  /** Fetches a token from the page. Concurrent callers share one call. */
  refreshToken() {
    const refresh = async () => {
      const before = this.#token;
      this.#token = (await this.#options.token()) || null;
      this.#adopt();
      if (this.#token === null) return;
      if (before === null) this.#hooks.signedIn();
      this.#hooks.tokenFetched(this.#isSocketAnonymous);
    };
    this.#refreshing ??= refresh().finally(() => { this.#refreshing = null; });
    return this.#refreshing;
  }

  /** Discards a token that a socket rejected, if the page can provide another. Returns whether there was a token. */
  expireToken() {
    const hadToken = Boolean(this.#bearer);
    if (this.#hasTokenProvider) this.#token = undefined;
    return hadToken;
  }

  /** Makes the next request fetch a token again if there was none, because the user may have signed in since. */
  recheckSignIn() {
    if (this.#hasTokenProvider) this.#token ??= undefined;
  }

  /** Resolves to null if the tap can be sent, or to an error that takes the place of the tap's response. */
  async #becomeVisitor() {
    const failure = await this.#visitor.create();
    if (failure?.status === 404) {
      if (this.#options.token === null) {
        console.warn('likewise: the node does not accept visitors; start it with `auth visitor`');
      }
      return null; // the response to the tap will state which credentials the node requires
    }
    if (failure?.status !== 429) return failure;
    // The delay can be an hour, and a heart that stays filled for so long would mislead the user.
    return { ...failure, isFinal: true, body: { status: 429, ...failure.body, retry_after: failure.waitMs / 1_000 } };
  }

  /** Transfers the visitor's likes to the account, if both exist. Taps and reads wait for an attempt in progress. */
  #adopt(attempt = 1) {
    if (!this.#token || !this.#visitor.token || this.#adopting || this.#closed) return;
    this.#options.clearTimeout(this.#adoptTimer);
    const adopt = async () => {
      await Promise.allSettled(this.#visitorTaps);
      const { token } = this.#visitor;
      if (!token) return; // another tab has completed the adoption
      const init = { ...jsonBody(this.#visitor.adoptionBody()), isValid: ({ more }) => typeof more === 'boolean' };
      let response;
      do response = await this.request('POST', '/v1/me/adopt', init).catch(() => null);
      while (response?.status === 200 && response.body.more);
      if (!response || isTransient(response)) {
        const wait = Math.max(response?.waitMs ?? 0, this.#regions.waitMs()) + backoff(this.#options, attempt);
        this.#adoptTimer = this.#options.setTimeout(() => this.#adopt(attempt + 1), wait);
      } else if (response.status === 200 || response.body.field === 'visitor_token') {
        this.#visitor.update(token, null);
      }
    };
    this.#adopting = adopt().finally(() => { this.#adopting = null; });
  }

  // ---- Requests

  /**
   * Returns the current time as {at, time}. `at` is on the monotonic clock, which stops while the machine sleeps.
   * `time` is on the nodes' clock, or null if that is unknown.
   */
  timestamp() {
    const [at, date] = [this.#options.now(), this.#options.date()];
    const isKnown = this.#serverClock && Math.abs(date - at - this.#serverClock.dateOffset) < CLOCK_JUMP_MS;
    return { at, time: isKnown ? Math.round(at + this.#serverClock.offset) : null };
  }

  /** Sends one attempt of a tap. If the user is known, it awaits nothing first, so that a closing page can send it. */
  async sendTap(postId, tap, mayRepeat = true) {
    if (this.#hasTokenProvider && !this.#token) await this.refreshToken();
    if (this.#adopting) await this.#adopting;
    if (!this.#token && this.#visitor.isEnabled && !this.#visitor.token) {
      const failure = await this.#becomeVisitor();
      if (failure) return failure;
    }
    const json = tap.reaction ? jsonBody({ reaction: tap.reaction }) : {};
    const headers = { ...json.headers, 'Idempotency-Key': tap.key };
    // A retry preserves the time at which the user tapped.
    if (tap.attempts > 0) headers['Likewise-Tap-Age'] = `${Math.max(0, Math.round(this.#options.now() - tap.at))}`;
    if (tap.time) headers['Likewise-Tap-Before'] = `${tap.time}`;
    // Only the tap of a comment or a relation has a path of its own.
    const [add, path] = tap.path ? ['PUT', tap.path] : ['POST', likePath(postId)];
    const init = { ...json, headers, keepalive: true, isValid: tap.isValid ?? isLike, isTap: true };
    const pending = this.request(tap.liked ? add : 'DELETE', path, init);
    if (this.#activeVisitorToken) {
      if (postId !== null) this.#visitor.recordTap(postId);
      this.#visitorTaps.add(pending);
    }
    const response = await pending.finally(() => this.#visitorTaps.delete(pending));
    return response.isVisitorDiscarded && mayRepeat ? this.sendTap(postId, tap, false) : response;
  }

  /** Sends a request. Retries once with a new token if the token is rejected, or without a damaged session. */
  async request(method, path, { asUser = true, ...init } = {}) {
    const canRefresh = asUser && this.#hasTokenProvider;
    const visitorToken = asUser ? this.#activeVisitorToken : null;
    if (visitorToken) this.#visitor.renewIfDue();
    const response = await this.requestOnce(method, path, asUser, init);
    if (visitorToken && this.#visitor.discardIfRejected(response, visitorToken, init.isTap)) {
      return { ...response, isVisitorDiscarded: true };
    }
    if (response.status === 401 && canRefresh && this.#token) await this.refreshToken();
    else if (isProblem(response, 'damaged-session')) this.setSession(null, visitorToken);
    else return response;
    return this.requestOnce(method, path, asUser, init);
  }

  /** Returns how long the next request must wait to keep the pace. */
  #pace() {
    const now = this.#options.now();
    this.#pacedUntil = Math.max(this.#pacedUntil, now) + REQUEST_GAP_MS;
    return this.#pacedUntil - now - BURST_MS;
  }

  /**
   * Sends a request once the pace and the last `Retry-After` allow it, without retrying.
   * `isValid` checks the body of a successful response. `hasOwnLimit` marks a route with a separate rate limit, whose
   * 429 does not delay other requests.
   */
  async requestOnce(method, path, asUser, { isValid, hasOwnLimit, isTap, ...init }) {
    if (this.#regions.starting) await this.#regions.starting;
    const pause = (ms) => new Promise((resolve) => this.#options.setTimeout(resolve, ms + backoff(this.#options, 1)));
    while (this.#regions.waitMs() > 0) await pause(this.#regions.waitMs());
    for (let ms = isTap ? 0 : this.#pace(); (ms = Math.max(ms, this.#regions.waitMs())) > 0; ms = 0) await pause(ms);
    const base = this.#regions.current();
    const visitorToken = asUser ? this.#activeVisitorToken : null;
    const headers = { ...init.headers, ...(asUser ? this.#identityHeaders() : {}) };
    const [sentAt, date] = [this.#options.now(), this.#options.date()];
    const { status, headers: received, body } = await withTimeout(this.#options, async (signal) => {
      const response = await this.#options.fetch(base + path, { ...init, method, headers, signal });
      const json = await response.json().catch(() => null);
      // A success with a truncated or unexpected body counts as a failure.
      if (response.ok && isValid && !(isObject(json) && isValid(json))) {
        throw new TypeError(`${path}: malformed response`);
      }
      return { status: response.status, headers: response.headers, body: isObject(json) ? json : {} };
    }).catch((e) => {
      this.#regions.failed(base);
      throw e;
    });
    if (received.get('Likewise-Session')) this.setSession(received.get('Likewise-Session'), visitorToken);
    const wait = sanitizeDelay(received.get('Retry-After') * 1_000);
    if (status >= 500) this.#regions.failed(base, wait);
    else if (this.#regions.succeeded(base)) this.#hooks.regionRecovered();
    if (body.feature) this.#hooks.disabled(body);
    // Rate limiting is no reason to fail over to another region.
    if (status === 429 && !hasOwnLimit) this.#regions.throttle(base, wait);
    // `Date` has whole seconds, and is stale in a cached response. Round up, so that no tap appears too old.
    const time = asUser ? Date.parse(received.get('Date')) : NaN;
    if (time) this.#serverClock = { offset: time + 1_000 - sentAt, dateOffset: date - sentAt };
    return { status, body, waitMs: wait, awaitsKey: status === 401 && wait > 0 };
  }

  #identityHeaders() {
    const { session } = this;
    const headers = session ? { 'Likewise-Session': session } : {};
    const bearer = this.#bearer;
    if (bearer) {
      headers.Authorization = `Bearer ${bearer}`;
    } else if (this.#usesUserId) {
      // A browser sends each character of a header as one byte, and a node decodes the bytes as UTF-8.
      headers['X-User-Id'] = String.fromCharCode(...new TextEncoder().encode(this.#options.user));
    }
    return headers;
  }

  /** Browser sockets cannot set headers, so a token goes into the first message and a user id into the query. */
  async socketAddress() {
    const { user } = this.#options;
    if (this.needsToken) await this.refreshToken();
    if (this.#regions.starting) await this.#regions.starting;
    const token = this.#bearer;
    const url = `${this.#regions.current().replace(/^http/, 'ws')}/v1/live`;
    this.#isSocketAnonymous = !this.isIdentified;
    if (this.#isSocketAnonymous) return { url, protocols: ['likewise.v1', 'likewise.anonymous'] };
    return { url: token ? url : `${url}?user=${encodeURIComponent(user)}`, protocols: ['likewise.v1'], token };
  }
}
