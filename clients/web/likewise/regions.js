// Region discovery and failover.

import { nodeUrls, backoff, withTimeout } from './options.js';

const PROBE_MIN_MS = 2_000; // the minimum delay before a failed node is pinged
const RECHECK_MS = 3_000; // how often a node that holds requests is pinged, and those requests look for another
const RANK_MS = 120_000; // the minimum time between two rankings
// The selected node's ping time is reduced by these, so that jitter does not move the client.
const STAY_FACTOR = 0.8;
const STAY_MS = 20;

/** Resolves to the URLs in a response of /v1/regions. */
const advertised = (response) => response.json()
  .then(({ regions }) => regions.flatMap((region) => region?.http ?? []).filter((url) => /^https?:\/\/./.test(url)))
  .then((url) => nodeUrls({ url }))
  .catch(() => []);

/** Selects the nearest node that is not known to be failing, and calls `onChange` when the selection changes. */
export class Regions {
  /** A promise until the first of several nodes has responded. Requests wait for it, because the others may be silent. */
  starting = null;
  #started;
  #rankedAt;
  #options;
  #onChange;
  #ranked; // base URLs, nearest first
  #failing = new Map(); // {times, at, timer} for each failing node
  #throttledUntil = new Map(); // for each node, the time until which it asked the client to wait
  #recheckTimer;
  #selected;
  #closed = false;

  constructor(options, onChange) {
    this.#options = options;
    this.#onChange = onChange;
    this.#ranked = nodeUrls(options);
    this.#selected = this.current();
    // Server-side rendering does not need the nearest region.
    if (!options.regions || !globalThis.location) return;
    if (this.#ranked[1]) this.starting = new Promise((resolve) => { this.#started = () => resolve(this.starting = null); });
    this.rank().then(this.#started);
  }

  /** Returns the selected node. If all nodes are failing, that is the one that failed longest ago. */
  current() {
    const failedAt = (base) => this.#failing.get(base)?.at ?? 0;
    return this.#ranked.reduce((a, b) => (failedAt(b) < failedAt(a) ? b : a));
  }

  /** Returns 0 if a request may be sent, or else how long to wait before asking again. */
  waitMs() {
    return Math.min(this.#heldMs(this.current()), this.#ranked[1] ? RECHECK_MS : Infinity);
  }

  #heldMs(base) {
    return Math.max(0, (this.#throttledUntil.get(base) ?? 0) - this.#options.now());
  }

  /** Holds the requests to a node. Meanwhile, only a ping can reveal that it has failed. */
  throttle(base, ms) {
    this.#throttledUntil.set(base, this.#options.now() + ms);
    this.#options.clearTimeout(this.#recheckTimer);
    const recheck = async () => (await this.#get(base, 'ping') ? this.throttle(base, this.#heldMs(base)) : this.failed(base));
    if (ms > RECHECK_MS && this.#ranked[1] && !this.#closed) this.#recheckTimer = this.#options.setTimeout(recheck, RECHECK_MS);
  }

  /** Marks a node as reachable. Returns whether it had been failing. */
  succeeded(base) {
    this.#options.clearTimeout(this.#failing.get(base)?.timer);
    const wasFailing = this.#failing.delete(base);
    this.#notifyIfChanged();
    if (this.#options.now() - this.#rankedAt > RANK_MS && !this.#closed) this.rank();
    return wasFailing;
  }

  /** Avoids a node until it responds to a ping, so that no tap has to probe it. */
  failed(base, waitMs = 0) {
    const times = (this.#failing.get(base)?.times ?? 0) + 1;
    this.#options.clearTimeout(this.#failing.get(base)?.timer);
    this.#throttledUntil.set(base, this.#options.now() + waitMs);
    const probe = async () => ((await this.#ping(base)) < Infinity ? this.succeeded(base) : this.failed(base));
    const skipProbe = this.#closed || this.#ranked.length < 2;
    const timer = skipProbe ? null : this.#options.setTimeout(probe, Math.max(waitMs, PROBE_MIN_MS) + backoff(this.#options, times));
    this.#failing.set(base, { times, at: this.#options.now(), timer });
    this.#notifyIfChanged();
  }

  /** Asks all known nodes for the others, and ranks the nodes as their pings return, so that a silent one delays nothing. */
  rank() {
    const times = new Map();
    const cost = (base) => (base === this.#selected ? (times.get(base) ?? 0) * STAY_FACTOR - STAY_MS : times.get(base) ?? Infinity);
    const measure = async (base) => {
      // A page that was loaded over TLS cannot use plain HTTP.
      if (times.has(base) || (globalThis.location?.protocol === 'https:' && !base.startsWith('https:'))) return;
      times.set(base, null);
      const others = await this.#get(base, 'regions', advertised);
      if (others && this.starting) {
        this.#ranked = [...new Set([base, ...this.#ranked])];
        this.#notifyIfChanged();
        this.#started();
      }
      others?.forEach(measure);
      times.set(base, others && times.size > 1 ? await this.#ping(base) : Infinity);
      // A discovered node is used only once it has responded.
      if (times.get(base) < Infinity) this.#ranked = [...new Set([...this.#ranked, base])];
      this.#ranked.sort((a, b) => cost(a) - cost(b));
      this.#notifyIfChanged();
    };
    this.#rankedAt = this.#options.now();
    return Promise.all(this.#ranked.map(measure));
  }

  /** Returns the faster of two pings, because one may include the connection setup. */
  async #ping(base) {
    let best = Infinity;
    for (let i = 0; i < 2; i += 1) {
      const start = this.#options.now();
      if (!await this.#get(base, 'ping')) return Infinity;
      best = Math.min(best, this.#options.now() - start);
    }
    return best;
  }

  /** Resolves to null if the node does not work. One that enforces a rate limit does. */
  #get(base, path, read = Boolean) {
    return withTimeout(this.#options, async (signal) => {
      const response = await this.#options.fetch(`${base}/v1/${path}`, { signal, cache: 'no-store' });
      return response.ok || response.status === 429 ? read(response) : null;
    }).catch(() => null);
  }

  #notifyIfChanged() {
    const now = this.current();
    if (now === this.#selected || this.#closed) return;
    this.#selected = now;
    this.#onChange();
  }

  close() {
    this.#closed = true;
    this.#options.clearTimeout(this.#recheckTimer);
    for (const { timer } of this.#failing.values()) this.#options.clearTimeout(timer);
  }
}
