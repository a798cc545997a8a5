// The proof of work that a node may require of a new visitor. visitor.js loads this module only then.

const WORK_SLICE_MS = 8; // how long the proof of work runs before it yields to the page
const WORK_BATCH = 64; // hashes that are computed concurrently

/** Lets the page render and handle input. Avoids timers, because browsers throttle them in hidden tabs. */
const yieldToPage = () => new Promise((resolve) => {
  const { port1, port2 } = new MessageChannel();
  port1.onmessage = () => resolve(port1.close());
  port2.postMessage(null);
});

/** Finds a nonce for which the SHA-256 of `challenge:nonce` begins with `bits` zero bits (at most 32). */
export async function proveWork({ challenge, bits }) {
  const encoder = new TextEncoder();
  const hash = (nonce) => crypto.subtle.digest('SHA-256', encoder.encode(`${challenge}:${nonce}`));
  let since = performance.now();
  for (let first = 0; ; first += WORK_BATCH) {
    const hashes = await Promise.all(Array.from({ length: WORK_BATCH }, (_, i) => hash(first + i)));
    const found = hashes.findIndex((bytes) => Math.clz32(new DataView(bytes).getUint32(0)) >= bits);
    if (found >= 0) return { challenge, nonce: `${first + found}` };
    if (performance.now() - since < WORK_SLICE_MS) continue;
    await yieldToPage(); // Chromium delivers hashes without yielding to the page
    since = performance.now();
  }
}
