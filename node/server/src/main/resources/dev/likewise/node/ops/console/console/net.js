// The HTTP client for nodes: one origin, with a path prefix for each node.

const LIMIT_MS = 5000;
/** The longest poll interval for a node that does not respond. */
const WAIT_MS_MAX = 8000;
const SAFE = ["GET", "HEAD"];

/** An error response from a node, or the reason why the node did not respond. `feature` names a disabled one. */
export class Problem extends Error {
  constructor(status, detail, feature) {
    super(detail);
    this.status = status;
    this.feature = feature;
  }

  /** Whether another token could help. */
  get needsToken() {
    return [401, 403].includes(this.status) && !this.feature;
  }
}

/** The admin port's token, if it needs one. Only this tab keeps it. */
export const token = {
  get: () => sessionStorage.getItem("likewise-admin-token") ?? "",
  set: (value) => sessionStorage.setItem("likewise-admin-token", value),
};

/** The `name` and `role` of the token, once the node has accepted it. Null on a port without credentials. */
export let caller = null;

/** Some responses have no body, and a proxy's error page is not JSON. */
function json(content) {
  try {
    return JSON.parse(content);
  } catch {
    return {};
  }
}

/** Returns a client for the node under a prefix. Calls resolve to the JSON or text body, or reject with a Problem. */
export function clientFor(prefix) {
  async function send(method, path, { body, user } = {}) {
    const headers = {};
    if (!SAFE.includes(method)) headers["Content-Type"] = "application/json";
    if (user) headers["X-User-Id"] = user;
    if (token.get()) headers.Authorization = "Bearer " + token.get();
    let response;
    let content;
    try {
      response = await fetch(prefix + path, {
        method,
        headers,
        body: body === undefined ? undefined : JSON.stringify(body),
        cache: "no-store",
        signal: AbortSignal.timeout(LIMIT_MS),
      });
      // The timeout can also strike while the body is read.
      content = await response.text();
    } catch (e) {
      throw new Problem(0, ["TimeoutError", "AbortError"].includes(e.name) ? "no response within 5 s" : "cannot be reached");
    }
    const signedIn = response.headers.get("Likewise-Caller");
    if (signedIn) caller = Object.fromEntries(new URLSearchParams(signedIn));
    if (!response.ok) throw new Problem(response.status, json(content).detail ?? response.statusText, json(content).feature);
    return content;
  }
  const call = async (method, path, options) => json(await send(method, path, options));
  return {
    call,
    get: (path, options) => call("GET", path, options),
    text: (path) => send("GET", path),
    put: (path, body) => call("PUT", path, { body }),
    post: (path, body, options) => call("POST", path, { body, ...options }),
  };
}

/**
 * Repeats a task while the page is visible, less often while it fails. It runs `phase` ms after each multiple of the
 * period, so that all nodes are read at the same moment and their counts are comparable. A failed request is expected,
 * and any other error is reported as uncaught.
 */
export function every(period, task, phase = 0) {
  let failures = 0;
  const turn = async () => {
    if (document.visibilityState === "visible") {
      try {
        await task();
        failures = 0;
      } catch (problem) {
        failures++;
        if (!(problem instanceof Problem)) reportError(problem);
      }
    }
    const wait = Math.min(WAIT_MS_MAX, period() * 2 ** Math.min(failures, 4));
    setTimeout(turn, wait - ((Date.now() - phase) % wait));
  };
  turn();
}

export const id = encodeURIComponent;

/** Formats a request as a curl command, quoting arguments for the shell where needed. */
export function curl(method, url, { body, user } = {}) {
  const args = ["curl"];
  if (method !== "GET") args.push("-X", method);
  if (user) args.push("-H", quoted("X-User-Id: " + user));
  if (body !== undefined || (method !== "GET" && url.includes("/v1/admin/"))) {
    args.push("-H", quoted("Content-Type: application/json"));
  }
  if (body !== undefined) args.push("-d", quoted(JSON.stringify(body)));
  args.push(quoted(url));
  return args.join(" ");
}

export function quoted(word) {
  return /^[\w./:=@%,-]+$/.test(word) ? word : "'" + word.replaceAll("'", "'\\''") + "'";
}
