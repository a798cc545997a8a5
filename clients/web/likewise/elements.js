// The custom elements of the client. All but a plain `<like-button>` load on demand.

import { displayForm, english, inherited, labelOf, likedByOf, noteOf, shorten, showCount, write } from './display.js';
import { backoff } from './options.js';

const languageOf = (element) => `${inherited(element, 'lang')} ${inherited(element, 'dir')}`;

/** Calls the listener when the language changes, until the returned function is called. */
export function watchLanguage(element, listener) {
  let before = languageOf(element);
  const observer = new MutationObserver(() => before === (before = languageOf(element)) || listener());
  observer.observe(document, { subtree: true, attributeFilter: ['lang', 'dir'] });
  return () => observer.disconnect();
}

const optionsOf = (client) => client[Symbol.for('likewise.internals')].options();

export const isEnglish = (element, client) => !optionsOf(client).messages && /^(en(-\S*)?)? (ltr)?$/i.test(languageOf(element));

export const translatorOf = (element, client) => import('./languages.js').then((module) => module.translator(element, optionsOf(client).messages));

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
