// The custom elements of the client. All but a plain `<like-button>` load on demand.

import { displayForm, showCount } from './display.js';
import { backoff } from './options.js';

/** languages.js loads all other messages. */
export const BUTTON = {
  'button.like': 'Like',
  'button.likeCount': { one: 'Like, {count} like', other: 'Like, {count} likes' },
  'button.likedBy': 'Liked by {names}',
  'button.likedBySeveral': 'Liked by several people',
  'button.you': 'you',
  'button.others': 'others',
  'button.othersCount': { one: '{count} other', other: '{count} others' },
  'button.likersDisabled': '“Liked by” is turned off.',
  'button.delayed': 'Not saved yet. Still trying…',
  'button.invalid': 'This cannot be liked: its id is not valid.',
  'button.signedOut': 'Not counted: you are not signed in.',
  'button.banned': 'Not counted: you are banned.',
  'button.limited': 'Not counted: too many new visitors. Try again {when}.',
  'button.failed': 'Not counted. Please try again later.',
};

/** Fills in a message in `language`. `count` selects the plural form, and a function receives the language. */
export function fill(message, values = {}, language, locale, isolate = String) {
  const { count } = values;
  // "12.3K" takes the form of a round number.
  const text = message[new Intl.PluralRules(language).select(count < 1e4 ? count : count < 1e6 ? 1e4 : 1e6)] ?? message.other ?? message;
  const format = (value) => {
    if (Array.isArray(value)) return new Intl.ListFormat(language).format(value.map(format));
    return typeof value === 'number' ? displayForm(value, locale) : isolate(value.call ? value(language) : value);
  };
  return text.replace(/{(\w+)}/g, (all, name) => format(values[name] ?? all));
}

export const inherited = (element, name) => (element?.closest
  ? element.closest(`[${name}]`)?.getAttribute(name) ?? inherited(element.getRootNode().host, name)
  : '');

const languageOf = (element) => `${inherited(element, 'lang')} ${inherited(element, 'dir')}`;

/** Calls the listener when the language changes, until the returned function is called. */
export function watchLanguage(element, listener) {
  let before = languageOf(element);
  const observer = new MutationObserver(() => before === (before = languageOf(element)) || listener());
  observer.observe(document, { subtree: true, attributeFilter: ['lang', 'dir'] });
  return () => observer.disconnect();
}

export const english = (key, values) => fill(BUTTON[key], values, 'en');

const optionsOf = (client) => client[Symbol.for('likewise.internals')].options();

export const isEnglish = (element, client) => !optionsOf(client).messages && /^(en(-\S*)?)? (ltr)?$/i.test(languageOf(element));

export const translatorOf = (element, client) => import('./languages.js').then((module) => module.translator(element, optionsOf(client).messages));

/** The accessible name of a like button. It does not depend on `liked`, which `aria-pressed` conveys. */
export const labelOf = (t, count) => t(count === null ? 'button.like' : 'button.likeCount', { count });

/** "in 5 minutes" */
export function after(seconds) {
  const [size, unit] = seconds < 60 ? [1, 'second'] : seconds < 7_200 ? [60, 'minute'] : [3_600, 'hour'];
  return (locale) => new Intl.RelativeTimeFormat(locale).format(Math.ceil(seconds / size) || 1, unit);
}

/** Reports that a tap was rolled back or has not been delivered yet. */
export function noteOf(t, { error, delayed }) {
  if (!error) return delayed ? t('button.delayed') : '';
  const reason = error.field === 'post' ? 'invalid' : /\/banned$/.test(error.type) ? 'banned' : { 401: 'signedOut', 429: 'limited' }[error.status];
  return t(`button.${reason ?? 'failed'}`, { when: after(error.retry_after) });
}

/** Names the first liker for whom `nameOf` returns a name. */
export function likedByOf(t, { count, hidden, liked, likers }, nameOf) {
  const name = likers.map(({ user }) => nameOf(user)).find(Boolean);
  if (!hidden && (!name || count === null)) return '';
  const names = [liked && t('button.you'), name].filter(Boolean);
  const others = hidden ? likers.length - (name ? 1 : 0) : count - names.length;
  if (names.length === 0) return others > 1 ? t('button.likedBySeveral') : '';
  if (others > 0) names.push(t(hidden ? 'button.others' : 'button.othersCount', { count: others }));
  return t('button.likedBy', { names });
}

const STYLE = `
:host { display: inline-flex; flex-wrap: wrap; align-items: baseline; gap: 0 .4em; max-width: 100% }
:host([hidden]), [hidden] { display: none }
button { all: unset; cursor: pointer; display: inline-flex; align-items: baseline; gap: .35em; padding: .2em .4em; border-radius: .3em }
button:focus-visible { outline: 2px solid; outline-offset: 2px }
svg { width: 1.15em; height: 1.15em; vertical-align: -.2em; fill: none; stroke: currentColor; stroke-width: 2; stroke-linejoin: round }
[aria-pressed=true] [part=heart] { color: var(--likewise-color, #e0245e) }
[aria-pressed=true] svg { fill: currentColor }
[part=count] { font-variant-numeric: tabular-nums }
[part=count]:empty, [part=liked-by]:empty { display: none }
[part=liked-by] { flex: 1 9em; overflow-wrap: anywhere }
[part=note], [part=sign-in] { font-size: .85em }
a, [part=sign-in] { color: inherit; text-decoration: underline }
[part=liked-by]:not(:empty) + [part=note] { flex: 100% }
[part=note]:empty { position: absolute }
@media (prefers-reduced-motion: no-preference) {
  svg { transition: scale .15s }
  button:hover svg { scale: 1.12 }
  button:active svg { scale: .85 }
}`;

/** Builds the icon without parsing HTML, which the page's Content Security Policy may forbid. */
function heartIcon() {
  const [svg, path] = ['svg', 'path'].map((tag) => document.createElementNS('http://www.w3.org/2000/svg', tag));
  svg.setAttribute('viewBox', '0 0 24 24');
  svg.setAttribute('aria-hidden', true);
  path.setAttribute('d', 'M12 21 3.8 12.6A5.5 5.5 0 0 1 12 5.3a5.5 5.5 0 0 1 8.2 7.3Z');
  svg.append(path);
  return svg;
}

/**
 * Defines a custom element for a post, or rebinds its instances to a new client. `binding` is [client, options].
 * `build` is called with each new instance and returns a function of post, client and options, which starts rendering
 * the post and returns the cleanup functions.
 */
function define(name, binding, build, needsPost = true) {
  if (!globalThis.customElements) return; // server-side rendering; the browser runs this again
  const defined = customElements.get(name);
  if (defined?.rebind) {
    defined.rebind(...binding);
    return;
  }
  const connected = new Set();
  customElements.define(name, class extends HTMLElement {
    static observedAttributes = ['post', 'label', 'likers', 'reactions', 'sort', 'count', 'liked'];
    #cleanups = [];
    #start = build(this, () => binding[0]);

    static rebind(...next) {
      binding = next;
      for (const element of [...connected]) element.connectedCallback();
    }

    connectedCallback() {
      this.disconnectedCallback(); // attributeChangedCallback runs first when an existing element is upgraded
      connected.add(this);
      const post = this.getAttribute('post');
      if (post || !needsPost) this.#cleanups = [...this.#start(post, ...binding), watchLanguage(this, () => this.connectedCallback())];
    }

    disconnectedCallback() {
      connected.delete(this);
      for (const stop of this.#cleanups.splice(0)) stop();
    }

    attributeChangedCallback() {
      if (this.isConnected) this.connectedCallback();
    }
  });
}

/** Retries `load` until it resolves, and passes the result to `start`. Returns a function that cancels or stops it. */
export function whenLoaded(client, load, start) {
  let stop = () => { load = null; };
  const attempt = (count) => load?.().then((loaded) => {
    if (load) stop = start(loaded);
  }, (e) => {
    console.warn('likewise:', e);
    optionsOf(client).setTimeout(() => attempt(count + 1), backoff(optionsOf(client), count));
  });
  attempt(1);
  return () => stop?.();
}

/** Attaches a lazily loaded module to an element once it has loaded. Returns the function that detaches it. */
const attach = (load, element, post, client, options, ...more) => whenLoaded(
  client,
  () => Promise.all([load(), translatorOf(element, client)]),
  ([module, t]) => module.attach(element, post, client, { ...options, t }, ...more),
);

/** A write clears the selection, and screen readers announce it. */
export function write(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

export const shorten = (name) => name?.replace(/^(.{29}).{2,}/u, '$1…');

let sheet;

/** Defines `<like-button post="…">`. Calling this again rebinds the existing buttons to the new client. */
export function defineLikeButton(initialClient, { name = 'like-button', ...given } = {}) {
  define(name, [initialClient, given], (element, currentClient) => {
    if (!sheet) (sheet = new CSSStyleSheet()).replaceSync(STYLE);
    const root = element.attachShadow({ mode: 'open', delegatesFocus: true });
    root.adoptedStyleSheets = [sheet];
    const [button, heart, count, likedBy, note] = ['button', 'heart', 'count', 'liked-by', 'note']
      .map((part) => Object.assign(document.createElement(part === 'button' ? part : 'span'), { part }));
    button.type = 'button';
    note.setAttribute('role', 'status');
    heart.append(heartIcon());
    button.append(heart, count);
    const slot = document.createElement('slot');
    root.append(slot, button, likedBy, note);
    // Templates and React 18 write false as a string.
    const has = (flag) => ![null, 'false'].includes(element.getAttribute(flag));
    button.addEventListener('click', async () => {
      const { error: detail } = await currentClient().toggle(element.getAttribute('post'));
      if (detail) element.dispatchEvent(new CustomEvent('likewise-rejected', { bubbles: true, composed: true, detail }));
    });
    return (post, client, options) => {
      const locale = inherited(element, 'lang') || 'en';
      let t = english;
      let isLoading = !isEnglish(element, client);
      let current = null;
      let knownName = () => null;
      let writeNames = write;
      const likers = has('likers');
      const initialCount = /^\d+$/.exec(element.getAttribute('count'));
      const initial = (initialCount || has('liked')) && { count: initialCount && Number(initialCount), liked: has('liked') };
      // The element's own content stays until the reactions replace it.
      button.hidden = has('reactions');
      slot.hidden = !button.hidden;
      const internals = client[Symbol.for('likewise.internals')];
      if (button.hidden) internals.addExtra(post, 'reactions');
      // A hidden count shows likers without the attribute, on pages that do not expect to see ids.
      const nameOf = (user) => knownName(user) ?? (likers && !current.likers.some((other) => knownName(other.user)) ? user : null);
      const show = (state) => {
        current = state;
        const ownLabel = element.getAttribute('label');
        button.setAttribute('aria-pressed', state.liked);
        // The name must contain the visible text (WCAG 2.5.3), but a screen reader announces each change while focused.
        const nameFor = (shown) => (ownLabel ? [ownLabel, shown.display].filter(Boolean).join(', ') : labelOf(t, shown.count));
        showCount(count, { ...state, display: state.display && displayForm(state.count, locale) }, {
          locale,
          durationMs: root.activeElement === button ? 0 : undefined,
          onShow: (shown) => button.setAttribute('aria-label', nameFor(shown)),
        });
        const names = likers && state.disabled.includes('sample') ? t('button.likersDisabled') : likedByOf(t, state, (user) => shorten(nameOf(user)));
        writeNames(likedBy, !isLoading && (likers || state.hidden) ? names : '', state);
        write(note, noteOf(t, state));
      };
      const stops = [client.watch(post, show, { likers, initial, lazy: true }), client.observe(element, post), () => { current = null; }];
      if (isLoading) {
        translatorOf(element, client).catch(() => english).then((loaded) => {
          [t, isLoading] = [loaded, false];
          if (current) show(current);
        });
      }
      const { profiles, signIn } = internals.options();
      if (profiles || signIn) {
        stops.push(attach(() => import('./accounts.js'), element, post, client, options, (...given) => {
          [knownName, writeNames] = given;
          show(current);
        }));
      }
      if (button.hidden) {
        stops.push(attach(() => import('./reactions.js'), element, post, client, options));
      }
      return stops;
    };
  });
}

/** Defines `<comment-list post="…">`. Calling this again rebinds the existing lists to the new client. */
export function defineCommentList(initialClient, { name = 'comment-list', ...given } = {}) {
  define(name, [initialClient, given], (element) => (...args) => [
    attach(() => import('./comments.js'), element, ...args),
  ]);
}

/** Defines `<liker-list post="…">`, in the same way. */
export function defineLikerList(initialClient, { name = 'liker-list', ...given } = {}) {
  define(name, [initialClient, given], (element) => (...args) => [
    attach(() => import('./likers.js'), element, ...args),
  ]);
}

/** Defines `<moderation-queue>`, in the same way. */
export function defineModerationQueue(initialClient, { name = 'moderation-queue', ...given } = {}) {
  define(name, [initialClient, given], (element) => (...args) => [
    attach(() => import('./moderation.js'), element, ...args),
  ], false);
}
