// The custom elements `<like-button>`, `<comment-list>` and `<liker-list>`. All but a plain button loads on demand.

import { displayForm, showCount } from './display.js';

/** The strings of a button, each computed from a state. A page overrides them for other languages. */
export const words = {
  /** The accessible name. It does not depend on `liked`, which `aria-pressed` conveys. */
  label: ({ count, display }) => (count === null ? 'Like' : `Like, ${display} like${count === 1 ? '' : 's'}`),

  /** Names the first liker for whom `nameOf` returns a name. */
  likedBy({ count, hidden, liked, likers }, nameOf = () => null) {
    const name = likers.map(({ user }) => nameOf(user)).find(Boolean);
    if (!hidden && (!name || count === null)) return '';
    const names = [liked && 'you', name].filter(Boolean);
    const others = hidden ? likers.length - (name ? 1 : 0) : count - names.length;
    if (names.length === 0) return others > 1 ? 'Liked by several people' : '';
    if (others <= 0) return `Liked by ${names.join(' and ')}`;
    return `Liked by ${names.join(', ')} and ${hidden ? 'others' : `${displayForm(others)} other${others === 1 ? '' : 's'}`}`;
  },

  /** Replaces `likedBy` if the nodes have disabled the feature `sample`. */
  likersDisabled: () => '“Liked by” is turned off.',

  /** Reports that a tap was rolled back or has not been delivered yet. */
  note({ error, delayed }) {
    if (!error) return delayed ? 'Not saved yet. Still trying…' : '';
    if (error.field === 'post') return 'This cannot be liked: its id is not valid.';
    if (error.status === 401) return 'Not counted: you are not signed in.';
    if (error.status !== 429) return 'Not counted. Please try again later.';
    const minutes = Math.ceil(error.retry_after / 60) || 1;
    const [amount, unit] = minutes < 120 ? [minutes, 'minute'] : [Math.ceil(minutes / 60), 'hour'];
    return `Not counted: too many new visitors. Try again ${new Intl.RelativeTimeFormat('en').format(amount, unit)}.`;
  },
};

const STYLE = `
:host { display: inline-flex; flex-wrap: wrap; align-items: baseline; gap: 0 .4em; max-width: 100% }
:host([hidden]) { display: none }
button { all: unset; cursor: pointer; display: inline-flex; align-items: baseline; gap: .35em; padding: .2em .4em; border-radius: .3em }
button:focus-visible { outline: 2px solid; outline-offset: 2px }
svg { width: 1.15em; height: 1.15em; vertical-align: -.2em; fill: none; stroke: currentColor; stroke-width: 2; stroke-linejoin: round }
[aria-pressed=true] [part=heart] { color: var(--likewise-color, #e0245e) }
[aria-pressed=true] svg { fill: currentColor }
[part=count] { font-variant-numeric: tabular-nums }
[part=count]:empty, [part=liked-by]:empty { display: none }
[part=liked-by] { flex: 1 9em; overflow-wrap: anywhere }
[part=note], [part=sign-in] { font-size: .85em }
[part=sign-in] { color: inherit; text-decoration: underline }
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
function define(name, binding, build) {
  if (!globalThis.customElements) return; // server-side rendering; the browser runs this again
  const defined = customElements.get(name);
  if (defined?.rebind) {
    defined.rebind(...binding);
    return;
  }
  const connected = new Set();
  customElements.define(name, class extends HTMLElement {
    static observedAttributes = ['post', 'label', 'likers', 'reactions', 'sort'];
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
      if (post) this.#cleanups = this.#start(post, ...binding);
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

/** Attaches a lazily loaded module to an element once it has loaded. Returns the function that detaches it. */
function attach(loading, ...given) {
  let stop = () => { loading = null; };
  loading.then((module) => { if (loading) stop = module.attach(...given); });
  return () => stop();
}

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
    root.append(button, likedBy, note);
    button.addEventListener('click', async () => {
      const { error: detail } = await currentClient().toggle(element.getAttribute('post'));
      if (detail) element.dispatchEvent(new CustomEvent('likewise-rejected', { bubbles: true, composed: true, detail }));
    });
    return (post, client, options) => {
      let current = null;
      let knownName = () => null;
      const likers = element.hasAttribute('likers');
      // A hidden count shows likers without the attribute, on pages that do not expect to see ids.
      const nameOf = (user) => knownName(user) ?? (likers && !current.likers.some((other) => knownName(other.user)) ? user : null);
      const shortNameOf = (user) => nameOf(user)?.replace(/^(.{29}).{2,}/u, '$1…');
      const textOf = (what, state) => (options[what] ?? words[what])(state, shortNameOf);
      const show = (state) => {
        current = state;
        const ownLabel = element.getAttribute('label');
        button.setAttribute('aria-pressed', state.liked);
        // The name must contain the visible text (WCAG 2.5.3), but a screen reader announces each change while focused.
        const nameFor = (shown) => (ownLabel ? [ownLabel, shown.display].filter(Boolean).join(', ') : textOf('label', { ...state, ...shown }));
        showCount(count, state, {
          durationMs: root.activeElement === button ? 0 : undefined,
          onShow: (shown) => button.setAttribute('aria-label', nameFor(shown)),
        });
        const names = likers && state.disabled.includes('sample') ? 'likersDisabled' : 'likedBy';
        for (const [what, part] of Object.entries({ [names]: likedBy, note })) {
          const text = textOf(what, state);
          // A screen reader would announce the note again on every write.
          if (part.textContent !== text) part.textContent = text;
        }
      };
      const stops = [client.watch(post, show, { likers }), client.observe(element, post)];
      const { profiles, signIn } = client[Symbol.for('likewise.internals')].options();
      if (profiles || signIn) {
        stops.push(attach(import('./accounts.js'), element, post, client, options, (names) => {
          knownName = names;
          show(current);
        }));
      }
      if (element.hasAttribute('reactions')) {
        stops.push(attach(import('./reactions.js'), element, post, client, options));
      }
      return stops;
    };
  });
}

/** Defines `<comment-list post="…">`. Calling this again rebinds the existing lists to the new client. */
export function defineCommentList(initialClient, { name = 'comment-list', ...given } = {}) {
  define(name, [initialClient, given], (element) => (...args) => [
    attach(import('./comments.js'), element, ...args),
  ]);
}

/** Defines `<liker-list post="…">`, in the same way. */
export function defineLikerList(initialClient, { name = 'liker-list', ...given } = {}) {
  define(name, [initialClient, given], (element) => (...args) => [
    attach(import('./likers.js'), element, ...args),
  ]);
}
