// The rules of the HTTP and WebSocket API that several modules share: limits, validation and error classification.

export const MINUTE_MS = 60_000;
export const DAY_MS = 86_400_000; // nodes reject older taps
export const BATCH_WINDOW_MS = 20; // reads and subscriptions within this time share a request
export const NEARLY_VISIBLE = { rootMargin: '50%' };

/**
 * Sanitizes a delay that a node requested: 0 if it is not a number, and capped because timers above 2^31 ms fire
 * immediately.
 */
export const sanitizeDelay = (ms) => Math.min(DAY_MS, Math.max(0, Number(ms) || 0));

/** Splits a list into batches of limited size and length. An oversized item gets a batch of its own. */
export function inBatches(items, sizeOf, sizeMax, itemsMax) {
  const batches = [];
  let room = 0;
  for (const item of items) {
    const size = sizeOf(item);
    if (room < size || batches.at(-1).length === itemsMax) {
      batches.push([]);
      room = sizeMax;
    }
    batches.at(-1).push(item);
    room -= size;
  }
  return batches;
}

export const isObject = (value) => typeof value === 'object' && value !== null;

/** Returns whether a value is a valid count. A proxy's `{}` or a message from a later version may not be. */
export const isCount = (value) => isObject(value) && (value.hidden === true || Number.isSafeInteger(value.count));

/** Returns whether a value is a valid response to a tap. It has no count if a gateway cannot reach all cells. */
export const isLike = (value) => (isCount(value) || (typeof value?.changed === 'boolean' && !('count' in value)))
  && typeof (value.current ?? value.liked) === 'boolean';

/** Returns why a node would reject a post id, and with it the whole request, or null if the id is valid. */
export function validatePostId(id) {
  if (/[\0-\x1f\x7f-\x9f]/.test(id)) return 'post: contains a control character';
  if (/\p{Surrogate}/u.test(id)) return 'post: not valid Unicode (contains an unpaired surrogate)';
  if (/^~[a-z]+:|^\u{10ffff}$/u.test(id)) return 'post: a reserved id';
  const bytes = new TextEncoder().encode(id).length;
  return bytes > 0 && bytes <= 128 ? null : `post: ${bytes} bytes of UTF-8 (expected: 1 to 128)`;
}

/** Returns whether proxies or browsers would alter this id in a URL path, so that a request would miss the post. */
export const isUnsafeInPath = (id) => /[/\\%;]|^\.\.?$/.test(id);

/** Returns the request options that send a value as a JSON body. */
export const jsonBody = (value) => ({ headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(value) });

export const hex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');

export const newIdempotencyKey = () => hex(crypto.getRandomValues(new Uint8Array(16)));

export const isProblem = ({ body }, slug) => `${body.type}`.endsWith(`/${slug}`);

/**
 * Returns whether a failed request may succeed later. A rejected token is retried only if the node may still receive
 * its signing key.
 */
export const isTransient = (response) => response.status >= 500 || [408, 425, 429].includes(response.status)
  || response.awaitsKey || (response.status === 409 && isProblem(response, 'tap-in-flight'));
