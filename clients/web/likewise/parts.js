// What reactions.js and comments.js share. These modules get the client from likewise.js, and never import that file:
// a page may have loaded it under another address.

/** What a client lets these modules use; see `INNER` in likewise.js. */
export const innerOf = (client) => client[Symbol.for('likewise.inner')];

const DAY = 86_400_000; // nodes take no older taps

/** An element. Children that are strings become text, never HTML. `on…` are listeners, all else are attributes. */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else element.setAttribute(name, value);
  }
  element.append(...children);
  return element;
}

/** An icon of lines, 24 by 24, that screen readers skip. */
export function icon(d) {
  const [svg, path] = ['svg', 'path'].map((tag) => document.createElementNS('http://www.w3.org/2000/svg', tag));
  svg.setAttribute('viewBox', '0 0 24 24');
  svg.setAttribute('aria-hidden', true);
  path.setAttribute('d', d);
  svg.append(path);
  return svg;
}

/** Writes only a text that differs. Otherwise a screen reader says it again, and a selection is lost. */
export function write(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** Makes these the children of a parent. Moves as few as it can, because an element that moves loses the focus. */
export function arrange(parent, children) {
  for (const child of [...parent.children]) if (!children.includes(child)) child.remove();
  children.forEach((child, i) => {
    if (parent.children[i] !== child) parent.insertBefore(child, parent.children[i] ?? null);
  });
}

/** Not a `<style>`, because a page's security policy may forbid that. */
export function sheetOf(css) {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  return sheet;
}

export function fire(element, type, detail) {
  element.dispatchEvent(new CustomEvent(type, { bubbles: true, composed: true, detail }));
}

export const pause = (inner, ms) => new Promise((resolve) => inner.options().setTimeout(resolve, ms));

export const hex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');

/**
 * Something that a user switches on and off at a path of its own: the like of a comment, or one of several reactions.
 * Its taps keep the rules of docs/clients.md: one at a time, each with its key, and retries with their age.
 */
export class Switch {
  /** The tap that no node has answered yet, or null. */
  tap = null;
  #inner;
  #post;
  #path;
  #hooks;

  /** `hooks.isAnswer` checks a body, `answered` takes it, `refused` takes a problem, and `changed` draws. */
  constructor(inner, post, path, hooks) {
    this.#inner = inner;
    this.#post = post;
    this.#path = path;
    this.#hooks = hooks;
  }

  set(liked) {
    const isSending = this.tap !== null;
    const key = hex(crypto.getRandomValues(new Uint8Array(16)));
    this.tap = { liked, key, attempts: 0, path: this.#path, isAnswer: this.#hooks.isAnswer, ...this.#inner.moment() };
    this.#hooks.changed();
    if (!isSending) this.#deliver();
  }

  async #deliver() {
    const inner = this.#inner;
    while (this.tap) {
      const { tap } = this;
      const answer = await inner.send(this.#post, tap).catch(() => null);
      const mayPass = !answer || (inner.isTransient(answer) && !answer.isFinal);
      if (answer?.status < 300) this.#hooks.answered(answer.body);
      if (tap !== this.tap) {
        Object.assign(this.tap, inner.moment()); // or the earlier tap could win
      } else if (mayPass && inner.options().now() - tap.at < DAY && !inner.isClosed()) {
        tap.attempts += 1;
        this.#hooks.changed();
        await pause(inner, inner.waitMs(tap.attempts));
        if (tap !== this.tap) Object.assign(this.tap, inner.moment());
      } else {
        this.tap = null;
        if (!(answer?.status < 300)) this.#hooks.refused(answer?.body ?? { title: 'No region took the tap.' });
      }
      this.#hooks.changed();
    }
  }
}
