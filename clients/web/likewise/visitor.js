// The identity that a node issues to a browser whose user has no account (docs/how-to/integrate/visitors.md).

import { nodeUrls, writeStored, readStored } from './options.js';
import { DAY_MS, validatePostId, isProblem, MINUTE_MS, jsonBody } from './protocol.js';

const SIGNING_KEY_WAIT_MS = 10_000; // how long a tap waits for a node to receive the signing key of the token
const RECENT_MAX = 16; // the posts of the most recent taps; a session holds no more
const WORK_TRIES = 3; // a challenge may expire while a slow phone works on it

/**
 * The identity of a browser whose user has no account. All tabs share it through the storage, so it is read from there
 * on every use. `hooks.request` sends a POST to /v1/visitors, and `hooks.changed` is called when the token changes.
 */
export class Visitor {
  #options;
  #hooks;
  #storageKey;
  #unstored; // the value that could not be stored; undefined while the storage works
  #lastToken;
  #creating = null;
  #renewNotBefore = -Infinity;
  #keyUnknownSince = null; // since when nodes have not known the token's signing key

  constructor(options, hooks) {
    this.#options = options;
    this.#hooks = hooks;
    // A `user` without a token is an identity of its own.
    this.isEnabled = options.visitors && (options.token !== null || options.user === null);
    // Each cluster has its own visitor, so that no cluster sees the token of another. It survives an added region.
    const keys = nodeUrls(options).sort().map((url) => `likewise.visitor.${url}`);
    this.#storageKey = keys.find((key) => readStored(options, key)) ?? keys[0];
    this.#lastToken = this.token;
  }

  /** The stored {token, renewAt, session, posts}, or null. */
  get #stored() {
    if (!this.isEnabled) return null;
    const stored = this.#unstored === undefined ? readStored(this.#options, this.#storageKey) : this.#unstored;
    return typeof stored?.token === 'string' && /^[!-~]+$/.test(stored.token) ? stored : null;
  }

  get token() {
    return this.#stored?.token ?? null;
  }

  get session() {
    return this.#stored?.session ?? null;
  }

  /**
   * Records the post of a tap. A session contains no post ids, but adoption needs the ids of likes that have not
   * reached its region yet.
   */
  recordTap(post) {
    const posts = [...this.#recent().filter((id) => id !== post), post].slice(-RECENT_MAX);
    if (this.token) this.update(this.token, { posts });
  }

  #recent() {
    return [this.#stored?.posts].flat().filter((id) => typeof id === 'string' && !validatePostId(id));
  }

  /** Returns the body of the request that transfers this visitor's likes to an account. */
  adoptionBody() {
    return { visitor_token: this.token, visitor_session: this.session ?? undefined, posts: this.#recent() };
  }

  /** Updates the stored visitor, unless another tab has replaced the token in the meantime. Null deletes it. */
  update(token, changes) {
    if (token === this.token) {
      const stored = changes && { ...this.#stored, ...changes };
      this.#unstored = writeStored(this.#options, this.#storageKey, stored) ? undefined : stored;
    }
    this.detectChange();
  }

  /** Checks whether the token has changed, in this tab or another. */
  detectChange() {
    if (this.token === this.#lastToken) return;
    this.#lastToken = this.token;
    this.#keyUnknownSince = null;
    this.#hooks.changed();
  }

  /** Obtains an identity, once for all taps and tabs. Resolves to null on success, or else to the error response. */
  create() {
    const create = async () => {
      let result;
      // Locks are unavailable on plain HTTP or if storage is blocked. In that case the first token to be stored wins.
      await this.#options.locks?.request(this.#storageKey, () => (result = this.#create())).catch(() => {});
      return result ?? this.#create();
    };
    this.#creating ??= create().finally(() => { this.#creating = null; });
    return this.#creating;
  }

  async #create() {
    if (this.token) return null;
    let response = await this.#hooks.request({});
    for (let tries = 0; tries < WORK_TRIES && isProblem(response, 'work-required'); tries += 1) {
      if (!crypto.subtle) console.warn('likewise: the node requires a proof of work, which needs an HTTPS page');
      if (!crypto.subtle || !(response.body.bits <= 32)) break;
      const { proveWork } = await import('./work.js');
      response = await this.#hooks.request(jsonBody(await proveWork(response.body)));
    }
    if (response.status < 300) this.#saveToken(null, response.body);
    return this.token ? null : response;
  }

  #saveToken(before, { token, expires_at: expiresAt }) {
    const halfLife = (Date.parse(expiresAt) - this.#options.date()) / 2 || DAY_MS;
    this.update(before, { token, renewAt: this.#options.date() + Math.max(MINUTE_MS, Math.min(DAY_MS, halfLife)) });
  }

  /** Renews the token about once a day, so that its full lifetime counts from the last visit. */
  async renewIfDue() {
    const { token, renewAt } = this.#stored ?? {};
    const isEarly = renewAt > this.#options.date() && renewAt <= this.#options.date() + DAY_MS; // later still: the clock was set back
    if (!token || isEarly || this.#options.now() < this.#renewNotBefore) return;
    this.#renewNotBefore = this.#options.now() + MINUTE_MS;
    const response = await this.#hooks.request({ headers: { Authorization: `Bearer ${token}` } }).catch(() => null);
    if (response?.status === 200) this.#saveToken(token, response.body);
  }

  /**
   * Handles the response to a request that carried this token, and returns whether the token was discarded. Discarding
   * it loses all of the visitor's likes, so while the node may still receive the signing key, only a tap discards the
   * token, and only after a delay.
   */
  discardIfRejected({ status, awaitsKey }, token, isTap) {
    this.#keyUnknownSince = awaitsKey ? this.#keyUnknownSince ?? this.#options.now() : null;
    if (status !== 401 || (awaitsKey && !(isTap && this.#options.now() - this.#keyUnknownSince >= SIGNING_KEY_WAIT_MS))) return false;
    this.update(token, null);
    return true;
  }
}
