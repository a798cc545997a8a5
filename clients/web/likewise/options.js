// The client's options, and the helpers that depend on nothing else. Platform features (fetch, WebSocket, timers,
// randomness, storage) are options so that tests can replace them.

/** likewise.d.ts documents the options. */
const DEFAULTS = {
  // There is no default if the code is bundled or loaded from a file.
  url: /^https?:/.test(import.meta.url) ? new URL(import.meta.url).origin : null,
  user: null,
  token: null,
  follows: null,
  profiles: null,
  signIn: null,
  messages: null,
  visitors: true,
  regions: true,
  sockets: true,
  on: 'count',
  keepSession: false,
  keepTaps: false,
  debounceMs: 300,
  timeoutMs: 10_000,
  retryMinMs: 250,
  retryMaxMs: 30_000,
  pollMs: 30_000,
  livePollMs: 3_000,
  fetch: (...args) => globalThis.fetch(...args),
  WebSocket: globalThis.WebSocket,
  BroadcastChannel: globalThis.BroadcastChannel,
  locks: globalThis.navigator?.locks,
  now: () => performance.now(), // for all delays and ages, because this clock is monotonic
  date: () => Date.now(), // only for stored data
  setTimeout: (...args) => globalThis.setTimeout(...args),
  clearTimeout: (timer) => globalThis.clearTimeout(timer),
  random: Math.random,
  storage: undefined, // localStorage, if the page has access to it
};

/** Validates the given options and fills in the defaults. */
export function resolveOptions(given) {
  for (const name of Object.keys(given)) {
    if (!(name in DEFAULTS)) throw new TypeError(`${name}: unknown (expected: ${Object.keys(DEFAULTS).join(', ')})`);
  }
  const defined = Object.entries(given).filter(([, value]) => value !== undefined);
  const options = { ...DEFAULTS, ...Object.fromEntries(defined) };
  options.user = `${options.user ?? ''}` || null;
  options.token ||= null;
  if (options.url === null && globalThis.document) {
    throw new TypeError('url: missing (expected: the address of a node)');
  }
  if ((options.keepSession || options.keepTaps) && options.user === null) {
    throw new TypeError('user: missing (expected: the user whose data keepSession and keepTaps store)');
  }
  if (options.signIn && typeof options.signIn !== 'function') {
    options.signIn = `${options.signIn}`;
    if (!/^https?:$/.test(new URL(options.signIn, 'http://none.invalid').protocol)) {
      throw new TypeError('signIn: unsafe (expected: an HTTP or HTTPS URL, or a function)');
    }
  }
  return options;
}

/** Returns the nodes in the option `url` as absolute URLs without a trailing slash. */
export const nodeUrls = (options) => [options.url].flat()
  .map((url) => new URL(url, globalThis.location?.href ?? 'http://none.invalid').href.replace(/\/+$/, ''));

/** Returns a retry delay: exponential backoff with full jitter, so that clients do not retry in lockstep. */
export const backoff = (options, attempt) => options.random() * Math.min(options.retryMaxMs, options.retryMinMs * 2 ** (attempt - 1));

/** Runs `work` with an abort signal that fires after the request timeout. */
export async function withTimeout(options, work) {
  const abort = new AbortController();
  const timer = options.setTimeout(() => abort.abort(), options.timeoutMs);
  try {
    return await work(abort.signal);
  } finally {
    options.clearTimeout(timer);
  }
}

/** Returns a stored value, or null if there is none or the page has no access to the storage. */
export function readStored(options, name) {
  try {
    return JSON.parse((options.storage ?? localStorage).getItem(name));
  } catch {
    return null;
  }
}

/** Stores a value, or removes it if it is null. Returns false if the storage is full or inaccessible. */
export function writeStored(options, name, value) {
  try {
    const storage = options.storage ?? localStorage;
    if (value === null) storage.removeItem(name);
    else storage.setItem(name, JSON.stringify(value));
    return true;
  } catch {
    return false;
  }
}

/** Returns the storage key of the user's `session` or `taps`. */
export const userKey = (options, what) => `likewise.${what}.${options.user}`;
