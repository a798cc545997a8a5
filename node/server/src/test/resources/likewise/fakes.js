// A fake clock, nodes and sockets for the tests of likewise.js. They act only when a test drives them.

import { Likewise } from 'likewise';

/** `settle` runs all pending promise callbacks. It uses a message, because consecutive timers would be slower. */
const { port1, port2 } = new MessageChannel();
const settling = [];
port1.onmessage = () => settling.shift()();
const settle = () => new Promise((resolve) => {
  settling.push(resolve);
  port2.postMessage(null);
});

/** A clock that moves only through `advance`. */
export class Clock {
  time = 2_000_000_000;
  dateAhead = 1_700_000_000_000; // the offset of the wall clock
  #timers = new Map();
  #next = 1;

  now = () => this.time;

  date = () => this.time + this.dateAhead;

  setTimeout = (task, ms) => {
    this.#timers.set(this.#next, { task, at: this.time + ms });
    return this.#next++;
  };

  clearTimeout = (timer) => {
    this.#timers.delete(timer);
  };

  /** Advances the clock, and runs the timers that become due in order. */
  async advance(ms) {
    const end = this.time + ms;
    await settle();
    for (;;) {
      const due = [...this.#timers].filter(([, { at }]) => at <= end).sort(([, a], [, b]) => a.at - b.at)[0];
      if (!due) break;
      this.#timers.delete(due[0]);
      this.time = Math.max(this.time, due[1].at);
      due[1].task();
      await settle();
    }
    this.time = end;
    await settle();
  }
}

/** Creates the parts of a `Response` that the client uses. */
export function response(status, body, headers = {}) {
  return { status, ok: status < 300, headers: new Headers(headers), json: async () => {
    if (body === undefined) throw new SyntaxError('no JSON');
    return body;
  } };
}

export const problem = (status, slug, headers) => response(status, { type: `/problems/${slug}`, title: slug, status }, headers);

/** Never responds, and rejects when the request is aborted. */
export const silence = ({ signal }) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(new DOMException('aborted', 'AbortError'))));

export const networkError = () => Promise.reject(new TypeError('Failed to fetch'));

/** Fake nodes. Each request first goes to the functions in `rules`, in order, until one returns a response. */
export class Net {
  requests = [];
  rules = [];
  regions = [];
  dead = new Set();
  counts = {}; // by post
  liked = new Set();
  session = 0;

  constructor(clock) {
    this.clock = clock;
  }

  fetch = async (url, { method = 'GET', headers = {}, ...init } = {}) => {
    const { origin, pathname, search } = new URL(url);
    const request = { method, origin, path: pathname, search, headers, at: this.clock.now(), ...init };
    if (isRead(request)) request.posts = init.body ? JSON.parse(init.body).posts : search.slice('?posts='.length).split(',').map(decodeURIComponent);
    this.requests.push(request);
    for (const rule of this.rules) {
      const given = rule(request);
      if (given) return given;
    }
    if (this.dead.has(origin)) return networkError();
    return this.#serve(request);
  };

  /** Applies a rule to the next matching request only. */
  once(matches, rule) {
    const one = (request) => {
      if (!matches(request)) return undefined;
      this.rules.splice(this.rules.indexOf(one), 1);
      return rule(request);
    };
    this.rules.push(one);
  }

  #serve({ method, path, search, headers, posts }) {
    if (path === '/v1/ping') return response(204);
    if (path === '/v1/visitors') return problem(404, 'not-found');
    if (path === '/v1/regions') return response(200, { self: 'us', regions: this.regions });
    if (posts) {
      const isSomebody = 'X-User-Id' in headers || 'Authorization' in headers;
      const liked = (id) => (isSomebody ? { liked: this.liked.has(id) } : {});
      return response(200, { posts: Object.fromEntries(posts.map((id) => [id, { ...this.#count(id), ...liked(id) }])) });
    }
    const id = path === '/v1/me/likes' ? new URLSearchParams(search).get('post') : decodeURIComponent(path.split('/')[3]);
    if (method === 'GET') return response(200, { post: id, ...this.#count(id) }, { ETag: 'W/"1"' });
    const liked = method === 'POST';
    const changed = this.liked.has(id) !== liked;
    if (changed) this.counts[id] = (this.counts[id] ?? 0) + (liked ? 1 : -1);
    if (liked) this.liked.add(id);
    else this.liked.delete(id);
    this.session += 1;
    return response(changed && liked ? 201 : 200, { post: id, liked, changed, ...this.#count(id) }, { 'Likewise-Session': `s${this.session}` });
  }

  #count(id) {
    return { count: this.counts[id] ?? 0 };
  }

  get taps() {
    return this.requests.filter(isTap);
  }
}

const isLikesOfPost = (path) => /^\/v1\/posts\/[^/]+\/likes$/.test(path);
export const isTap = ({ method, path }) => method !== 'GET' && (isLikesOfPost(path) || path === '/v1/me/likes');
export const isPoll = ({ method, path }) => method === 'GET' && isLikesOfPost(path);
export const isRead = ({ path }) => path === '/v1/likes' || path === '/v1/likes:lookup';

/** Returns a fake WebSocket class, and the list of its instances in order of creation. */
export function sockets() {
  const opened = [];
  class FakeSocket {
    sent = [];

    constructor(url, protocols) {
      Object.assign(this, { url, protocols });
      opened.push(this);
    }

    send(text) {
      this.sent.push(JSON.parse(text));
    }

    /** Completes the handshake, and returns the token that the client sent in response, if any. */
    open() {
      this.onopen();
      return this.sent.find(({ type }) => type === 'auth')?.token;
    }

    say(frame) {
      this.onmessage({ data: JSON.stringify(frame) });
    }

    close(code) {
      this.closed = true;
      this.onclose?.({ code });
    }
  }
  return { opened, FakeSocket };
}

/** Returns a fake BroadcastChannel class that delivers messages synchronously. */
export function windows() {
  const open = new Set();
  return class FakeChannel {
    constructor(name) {
      this.name = name;
      open.add(this);
    }

    postMessage(data) {
      for (const other of open) if (other !== this && other.name === this.name) other.onmessage({ data: structuredClone(data) });
    }

    close() {
      open.delete(this);
    }
  };
}

/** Returns a fake `localStorage`. */
export function storage() {
  const kept = new Map();
  return {
    kept,
    getItem: (name) => kept.get(name) ?? null,
    setItem: (name, value) => kept.set(name, value),
    removeItem: (name) => kept.delete(name),
  };
}

export const US = 'http://us.test';
export const EU = 'http://eu.test';
export const AP = 'http://ap.test';

/**
 * Creates a client with its own fakes. By default it has one region, no sockets, and 0.5 as every random number, with
 * which a tap waits for 300 ms.
 */
export function world(options = {}) {
  const clock = new Clock();
  const net = new Net(clock);
  const { now, date, setTimeout, clearTimeout } = clock;
  const given = { url: US, user: 'u1', regions: false, sockets: false, BroadcastChannel: null, locks: null, storage: storage(), random: () => 0.5, debounceMs: 250, fetch: net.fetch, now, date, setTimeout, clearTimeout, ...options };
  const client = new Likewise(given);
  return { clock, net, client, again: (more) => new Likewise({ ...given, ...more }) };
}

export function equal(actual, expected, what = 'value') {
  const [is, should] = [JSON.stringify(actual), JSON.stringify(expected)];
  if (is !== should) throw new Error(`${what}: ${is} (expected: ${should})`);
}

export function ok(condition, what) {
  if (!condition) throw new Error(`condition failed: ${what}`);
}

/** Advances the clock until a condition holds, while modules load in real time. */
export async function eventually(clock, condition, what = `${condition}`) {
  const end = performance.now() + 20_000;
  while (!condition()) {
    ok(performance.now() < end, what);
    await clock.advance(10);
    await new Promise((resolve) => setTimeout(resolve));
  }
}

let elements = 0;

/** Defines an element under a new name, and puts one into the page in place of all others. */
export function placed(define, client, attributes, options = {}) {
  const name = `placed-${elements += 1}`;
  define(client, { name, ...options });
  const element = document.createElement(name);
  for (const [attribute, value] of Object.entries(attributes)) element.setAttribute(attribute, value);
  document.body.replaceChildren(element);
  return element;
}
