// Helpers for the modules that load on demand. These modules receive the client as an argument and never import
// likewise.js, because a page may have loaded that file under a different URL.

import { DAY_MS, isTransient, newIdempotencyKey } from './protocol.js';

export { write } from './display.js';

/** Returns the client's interface for these modules, which likewise.js defines. */
export const internalsOf = (client) => client[Symbol.for('likewise.internals')];

/** Creates an element. String children become text, never HTML. Attributes named `on…` become listeners. */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else element.setAttribute(name, value);
  }
  element.append(...children);
  return element;
}

/** Creates a 24 × 24 line icon that screen readers skip. */
export function icon(d) {
  const [svg, path] = ['svg', 'path'].map((tag) => document.createElementNS('http://www.w3.org/2000/svg', tag));
  svg.setAttribute('viewBox', '0 0 24 24');
  svg.setAttribute('aria-hidden', true);
  path.setAttribute('d', d);
  svg.append(path);
  return svg;
}

/** Sets the children of a parent with as few moves as possible, because a moved element loses the focus. */
export function arrange(parent, children) {
  for (const child of [...parent.children]) if (!children.includes(child)) child.remove();
  children.forEach((child, i) => {
    if (parent.children[i] !== child) parent.insertBefore(child, parent.children[i] ?? null);
  });
}

/** Avoids a `<style>` element, which the page's Content Security Policy may forbid. */
export function sheetOf(css) {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  return sheet;
}

export function fire(element, type, detail) {
  element.dispatchEvent(new CustomEvent(type, { bubbles: true, composed: true, detail }));
}

export const pause = (internals, ms) => new Promise((resolve) => internals.options().setTimeout(resolve, ms));

/**
 * A state that a user toggles at a URL of its own: the like of a comment, or a relation. Its taps follow
 * the rules in docs/how-to/integrate/other-languages.md: one at a time, each with its own idempotency key, and
 * retries carry their age.
 */
export class Toggle {
  /** The tap that is waiting for a response, or null. */
  tap = null;
  #internals;
  #post;
  #path;
  #hooks;

  /** `hooks.isValid` checks a body, `accepted` applies it, `rejected` receives a problem, and `changed` renders. */
  constructor(internals, post, path, hooks) {
    this.#internals = internals;
    this.#post = post;
    this.#path = path;
    this.#hooks = hooks;
  }

  set(liked) {
    const isSending = this.tap !== null;
    const key = newIdempotencyKey();
    this.tap = { liked, key, attempts: 0, path: this.#path, isValid: this.#hooks.isValid, ...this.#internals.timestamp() };
    this.#hooks.changed();
    if (!isSending) this.#deliver();
  }

  async #deliver() {
    const internals = this.#internals;
    while (this.tap) {
      const { tap } = this;
      const response = await internals.sendTap(this.#post, tap).catch(() => null);
      const isRetryable = !response || (isTransient(response) && !response.isFinal);
      if (response?.status < 300) this.#hooks.accepted(response.body);
      if (tap !== this.tap) {
        Object.assign(this.tap, internals.timestamp()); // otherwise the earlier tap could win
      } else if (isRetryable && internals.options().now() - tap.at < DAY_MS && !internals.isClosed()) {
        tap.attempts += 1;
        this.#hooks.changed();
        await pause(internals, internals.retryDelayMs(tap.attempts));
        if (tap !== this.tap) Object.assign(this.tap, internals.timestamp());
      } else {
        this.tap = null;
        if (!(response?.status < 300)) this.#hooks.rejected(response?.body ?? { title: 'No region accepted the tap.' });
      }
      this.#hooks.changed();
    }
  }
}
