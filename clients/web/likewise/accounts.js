// What the page knows about its accounts and the nodes do not: the options `profiles`, `follows` and `signIn`.

import { likedByOf, shorten } from './display.js';
import { BATCH_WINDOW_MS, inBatches } from './protocol.js';
import { h, internalsOf, write } from './shared.js';

const BATCH_MAX = 100; // users in one call of the page's function
const RETRY_MS = 30_000; // how long after a failed call its users are not requested again
const FOLLOWS_MAX = 100;
const FOLLOWS_CHARS_MAX = 4_000;
const UNKNOWN = Object.freeze({ name: null, avatar: null, url: null });

/** Removes the characters that would break a line, or reverse the text after a name. */
const plain = (name) => name.replace(/[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu, '').trim();

/** Returns a relative, HTTP or HTTPS URL as a string, or null for any other value, such as a `javascript:` URL. */
export function webUrl(url) {
  if (!url || !(typeof url === 'string' || url instanceof URL)) return null;
  try {
    return /^https?:$/.test(new URL(url, 'http://none.invalid').protocol) ? `${url}` : null;
  } catch {
    return null;
  }
}

function profileIn(found, user) {
  const { name, avatar, url } = (found instanceof Map ? found.get(user) : Object.hasOwn(found, user) && found[user]) || {};
  return { name: (typeof name === 'string' && plain(name)) || null, avatar: avatar ? `${avatar}` : null, url: webUrl(url) };
}

/** The names, avatars and profile links of users, which are requested in batches and kept as long as the client. */
export class Profiles {
  #options;
  #optionName;
  #entries = new Map(); // by user: {profile, settled, retryAt}
  #batch = null; // {users, settled}, while it still accepts users
  #listeners = new Set();

  constructor(options, optionName = 'profiles') {
    this.#optionName = optionName;
    this.#options = options;
  }

  /** Whether the page supplies profiles. If so, elements reserve room for them, so that nothing moves when they arrive. */
  get isEnabled() {
    return Boolean(this.#options.profiles);
  }

  /** Returns what is known about a user now, and requests the profile if necessary. */
  get(user) {
    return this.#entryOf(user).profile;
  }

  /** Resolves to a user's profile once the page has responded or failed. */
  async load(user) {
    const entry = this.#entryOf(user);
    await entry.settled;
    return entry.profile;
  }

  /** Calls the listener whenever profiles have arrived, until the returned function is called. */
  watch(listener) {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #entryOf(user) {
    if (!this.isEnabled) return { profile: UNKNOWN };
    if (this.#entries.get(user)?.retryAt > this.#options.now()) return this.#entries.get(user);
    if (!this.#batch || this.#batch.users.length === BATCH_MAX) {
      const users = [];
      const due = new Promise((resolve) => this.#options.setTimeout(resolve, BATCH_WINDOW_MS));
      this.#batch = { users, settled: due.then(() => this.#request(users)) };
    }
    this.#batch.users.push(user);
    this.#entries.set(user, { profile: UNKNOWN, settled: this.#batch.settled, retryAt: Infinity });
    return this.#entries.get(user);
  }

  async #request(users) {
    if (this.#batch?.users === users) this.#batch = null;
    try {
      const found = await this.#options.profiles([...users]);
      if (Array.isArray(found) || typeof found !== 'object') throw new TypeError('expected an object or a Map by user id');
      for (const user of users) this.#entries.get(user).profile = profileIn(found, user);
    } catch (e) {
      console.warn(`likewise: the option \`${this.#optionName}\` failed, so ids are shown instead of names`, e);
      for (const user of users) this.#entries.get(user).retryAt = this.#options.now() + RETRY_MS;
      return;
    }
    for (const listener of this.#listeners) queueMicrotask(listener); // one that throws does not stop the others
  }
}

const profilesByClient = new WeakMap();

/** Returns the profiles that all elements of a client share. */
export function profilesOf(client) {
  if (!profilesByClient.has(client)) profilesByClient.set(client, new Profiles(internalsOf(client).options()));
  return profilesByClient.get(client);
}

/** Returns as many of the option `follows` as fit into a query, in which a comma separates ids. */
export function followsParameter({ follows }) {
  const ids = (follows ?? []).map(String).filter((id) => id !== '' && !id.includes(','));
  const [first] = inBatches(ids, (id) => String(new URLSearchParams({ id })).length, FOLLOWS_CHARS_MAX, FOLLOWS_MAX);
  return first && { follows: first.join(',') };
}

/** Fills an element with a user's name, or with the id if there is none. It is a link if the profile has a URL. */
export function showName(element, user, { name, url }, prefix = '') {
  if ((element.firstElementChild?.getAttribute('href') ?? null) !== url) {
    element.replaceChildren(url ? h('a', { part: 'profile', href: url }) : '');
  }
  write(element.firstElementChild ?? element, prefix + (name ?? user));
}

/** Fills an element of fixed size with a user's image, or with an initial if there is none or it fails to load. */
export function showAvatar(element, user, { name, avatar }) {
  element.dataset.initial = [...name ?? user][0].toUpperCase();
  if (!avatar || element.dataset.src === avatar) return;
  element.dataset.src = avatar;
  element.replaceChildren(h('img', { alt: '', loading: 'lazy', src: avatar, onerror: ({ target }) => target.remove() }));
}

/**
 * Creates the link or the button that leads to the page's sign-in, or returns null if there is none. With `keepsPage`,
 * a link opens a new tab, because leaving the page would lose a draft. `onClosed` follows the page's dialog.
 */
export function signInControl(client, text, { keepsPage = false, onClosed } = {}) {
  const internals = internalsOf(client);
  const { signIn } = internals.options();
  if (!signIn) return null;
  if (typeof signIn !== 'function') return h('a', { part: 'sign-in', href: signIn, ...(keepsPage && { target: '_blank' }) }, text);
  const onclick = async () => {
    await signIn();
    internals.reload();
    onClosed?.();
  };
  return h('button', { part: 'sign-in', type: 'button', onclick }, text);
}

/** Writes "Liked by Ann and 2 others", with a link on the name. The link is kept, because it may have the focus. */
function writeLikedBy(part, text, state, t, profiles) {
  const { name, url } = state.likers.map(({ user }) => profiles.get(user)).find((profile) => profile.name) ?? UNKNOWN;
  // A name can also occur in the words around it, so a marker finds its place, give or take a directional character.
  const marker = likedByOf(t, state, () => '\0').indexOf('\0');
  const shown = shorten(name);
  const at = [0, 1, -1, 2, -2].map((shift) => marker + shift).find((index) => url && text.startsWith(shown, index));
  if (at === undefined) {
    part.firstElementChild?.remove();
    return write(part, text);
  }
  if (!part.firstElementChild) part.replaceChildren('', h('a', { part: 'profile' }), '');
  part.firstElementChild.href = url;
  [text.slice(0, at), shown, text.slice(at + shown.length)].forEach((piece, i) => write(part.childNodes[i], piece));
}

/** Gives a like button its names and its way to the sign-in, until the returned function is called. */
export function attach(element, post, client, options, setNames) {
  const profiles = profilesOf(client);
  const showNames = () => setNames((user) => profiles.get(user).name, (...given) => writeLikedBy(...given, options.t, profiles));
  showNames();
  const control = signInControl(client, options.t('button.signIn'));
  const offer = ({ error }) => {
    if (error?.status !== 401) control?.remove();
    else if (control && !control.parentNode) element.shadowRoot.append(control);
  };
  const stops = [profiles.watch(showNames), client.watch(post, offer, { lazy: true }), () => control?.remove()];
  return () => stops.forEach((stop) => stop());
}
