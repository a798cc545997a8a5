// `<liker-list post="…">`: the users who like a post, with their reactions and a filter. elements.js loads this module
// when such an element appears.

import { profilesOf, showAvatar, showName, signInControl } from './accounts.js';
import { Requests } from './compose.js';
import { displayForm } from './display.js';
import { Reactions } from './reaction-counts.js';
import { emojiOf, namesOf } from './reactions.js';
import { arrange, h, internalsOf, sheetOf, write } from './shared.js';
import { STYLE } from './theme.js';

const PAGE_SIZE = 20;
const REQUESTS_MAX = 10; // for one click, because the pages of a rare reaction are mostly empty
const REFRESH_MS = 1_000; // a short list is reloaded one to two times this long after its counts have changed

const LIST_STYLE = `
[role=group] { display: flex; flex-wrap: wrap; gap: .35em; margin-bottom: .4em }
[part~=filter] { display: inline-flex; align-items: center; gap: .35em; padding: 0 .8em; border: 1px solid var(--line);
  border-radius: 2em; font-variant-numeric: tabular-nums }
[part~=selected] { border-color: var(--color); box-shadow: inset 0 0 0 1px var(--color) }
[part=liker] { display: flex; align-items: center; gap: .6em; padding: .3em 0; border-radius: .3em }
[part=name] { overflow: hidden; text-overflow: ellipsis; white-space: nowrap }
[part=reaction] { margin-inline-start: auto }
.emoji { font-variant-emoji: emoji }
@media (forced-colors: active) { [part~=selected] { border: 3px solid Highlight } }`;

let sheets;

class LikerList {
  #client;
  #internals;
  #post;
  #t;
  #requests;
  #profiles;
  #reactions = null; // null until the names of the reactions are known
  #filters = new Map(); // the buttons by reaction, and by null for all
  #selected = null;
  #rows = new Map(); // by user, in the order of the list
  #cursor; // undefined before the first page, null after the last
  #isShort = false; // one request returned the whole list
  #listed = null; // the counts when the first page was requested
  #hadAccount = null; // when the last read ended
  #reads = 0; // incremented for each read; the responses to earlier ones are discarded
  #isReading = false;
  #failure = null; // the status of the read that failed, or 0 if no node responded
  #timer = null;
  #cleanups;
  #parts;

  constructor(element, post, client, options) {
    this.#client = client;
    this.#internals = internalsOf(client);
    this.#post = post;
    this.#requests = new Requests(client, post);
    this.#profiles = profilesOf(client);
    const t = this.#t = options.t;
    const signIn = signInControl(client, t('likers.signIn')) ?? t('likers.needsAccount');
    const p = this.#parts = {
      filters: h('div', { role: 'group', 'aria-label': t('likers.filter') }),
      list: h('ol', { part: 'list', role: 'list', 'aria-label': t('likers.title') }),
      signIn: h('div', { part: 'hint' }, h('slot', { name: 'sign-in' }, signIn)),
      state: h('p', { part: 'hint', role: 'status', tabindex: -1 }),
      more: h('button', { part: 'more', type: 'button', onclick: () => this.#isReading || this.#read() }),
    };
    const root = element.shadowRoot ?? element.attachShadow({ mode: 'open' });
    root.adoptedStyleSheets = sheets ??= [STYLE, LIST_STYLE].map(sheetOf);
    root.replaceChildren(...Object.values(p));
    this.#addFilter(null, t('likers.all'));

    // A list in a closed dialog costs nothing, and is read again each time that the dialog opens.
    let wasRendered = false;
    const observer = new IntersectionObserver((entries) => {
      const { isIntersecting } = entries.at(-1);
      if (isIntersecting && !wasRendered) this.#select(this.#selected);
      wasRendered = isIntersecting || (wasRendered && element.checkVisibility?.() !== false);
    });
    observer.observe(element);
    const render = () => this.#render();
    this.#cleanups = [() => observer.disconnect(), () => root.replaceChildren(), client.observe(element, post), this.#profiles.watch(render)];
    this.#cleanups.push(client.watch(post, () => this.#onPostChanged(), { lazy: true }));
    namesOf(client).then((names) => {
      if (!names || !this.#cleanups) return;
      this.#reactions = new Reactions(client, post, names);
      for (const name of names) this.#addFilter(name, emojiOf(name));
      render();
    });
  }

  stop() {
    this.#reads += 1;
    this.#internals.options().clearTimeout(this.#timer);
    for (const stop of this.#cleanups) stop();
    this.#cleanups = null;
  }

  #addFilter(name, label) {
    this.#filters.set(name, h('button', { type: 'button', onclick: () => this.#select(name) }, label, ' ', h('span')));
  }

  /** Returns the count of a reaction or of all, or null if it is hidden or unknown. */
  #count(name) {
    if (name === null) return this.#client.state(this.#post).count;
    return this.#reactions?.isKnown ? this.#reactions.count(name) : null;
  }

  /** Returns the count of each filter, or null while they are unknown or include a pending tap. */
  #counts() {
    const isKnown = this.#reactions?.isKnown && !this.#client.state(this.#post).pending;
    return isKnown ? [...this.#filters.keys()].map((name) => this.#count(name)) : null;
  }

  #select(name) {
    this.#selected = name;
    this.#rows = new Map();
    this.#cursor = undefined;
    this.#read();
  }

  #onPostChanged() {
    if (this.#hadAccount !== null && this.#hadAccount !== this.#internals.hasAccount()) this.#select(this.#selected);
    this.#render();
  }

  /** Reads the next page. A quiet read replaces a short list without the user's request, and fails silently. */
  async #read({ isQuiet = false } = {}) {
    const read = this.#reads += 1;
    const isFirst = isQuiet || this.#cursor === undefined;
    const listed = isFirst ? this.#counts() : this.#listed;
    [this.#isReading, this.#isShort] = [true, false];
    this.#failure = this.#hadAccount = null;
    this.#render();
    let cursor = isFirst ? undefined : this.#cursor;
    const found = [];
    let failure = null;
    let requests = 0;
    try {
      do {
        const reaction = this.#selected;
        const query = new URLSearchParams({ limit: PAGE_SIZE - found.length, ...(reaction && { reaction }), ...(cursor && { cursor }) });
        const page = await this.#requests.call('GET', `likers?${query}`, { expects: 'likers' });
        found.push(...page.likers);
        cursor = page.next_cursor;
        requests += 1;
      } while (read === this.#reads && cursor && found.length < PAGE_SIZE && requests < REQUESTS_MAX);
    } catch ({ problem }) {
      failure = problem?.field === 'user' ? 401 : problem?.status ?? 0; // `auth none` reports a missing user with 400
    }
    if (read !== this.#reads) return;
    [this.#isReading, this.#hadAccount] = [false, this.#internals.hasAccount()];
    if (isQuiet && failure !== null) return;
    const hadFocus = this.#parts.more.matches(':focus');
    this.#rows = new Map([...(isFirst ? [] : this.#rows), ...found.map((liker) => [liker.user, this.#rowOf(liker)])]);
    [this.#cursor, this.#failure, this.#listed] = [cursor, failure, listed];
    this.#isShort = isFirst && requests === 1 && cursor === null;
    this.#render();
    if (hadFocus && (found.length > 0 || this.#parts.more.hidden)) (this.#rows.get(found[0]?.user)?.element ?? this.#parts.state).focus();
  }

  #rowOf({ user, reaction }) {
    const [avatar, name] = [h('span', { part: 'avatar', 'aria-hidden': true }), h('bdi', { part: 'name' })];
    avatar.hidden = !this.#profiles.isEnabled;
    const row = this.#rows.get(user) ?? { avatar, name, element: h('li', { part: 'liker', tabindex: -1 }, avatar, name, h('span', { part: 'reaction' })) };
    row.element.lastChild.replaceChildren(emojiOf(reaction));
    return row;
  }

  #render() {
    const [t, p] = [this.#t, this.#parts];
    const offered = [...this.#filters].filter(([name, button]) => {
      const [count, isSelected] = [this.#count(name), name === this.#selected];
      const display = count === null ? '' : displayForm(count, t.locale);
      button.setAttribute('part', isSelected ? 'filter selected' : 'filter');
      button.setAttribute('aria-pressed', isSelected);
      button.ariaLabel = count === null ? null : t('reactions.count', { reaction: name ?? t('likers.all'), count });
      write(button.lastChild, display);
      return name === null || isSelected || count > 0 || button.matches(':focus');
    });
    arrange(p.filters, offered.map(([, button]) => button));
    for (const [user, { avatar, name }] of this.#rows) {
      const profile = this.#profiles.get(user);
      showName(name, user, profile);
      showAvatar(avatar, user, profile);
    }
    arrange(p.list, [...this.#rows.values()].map(({ element }) => element));
    const isDenied = [401, 403].includes(this.#failure);
    p.filters.hidden = isDenied;
    p.signIn.hidden = !(this.#failure === 401 || (isDenied && !this.#hadAccount));
    write(p.state, p.signIn.hidden ? this.#state() : '');
    write(p.more, this.#failure === null ? t('list.more') : t('list.again'));
    p.more.hidden = isDenied || !(this.#cursor || this.#failure !== null || (this.#isReading && p.more.matches(':focus')));
    this.#refreshIfStale();
  }

  #state() {
    const t = this.#t;
    if (this.#failure !== null) return this.#failure === 403 ? t('likers.forbidden') : t('list.unread');
    if (this.#cursor !== null) return this.#isReading ? t('list.loading') : (this.#cursor && this.#rows.size === 0 && t('likers.searching')) || '';
    const { hidden, disabled } = this.#client.state(this.#post);
    // A post with a hidden count lists only its sample.
    if (hidden && this.#rows.size === 0 && disabled.includes('sample')) return t('likers.disabled');
    // Visitors and blocked users are counted but not listed.
    const count = this.#listed?.[[...this.#filters.keys()].indexOf(this.#selected)];
    if (hidden || this.#rows.size < count) return t('likers.incomplete');
    return this.#rows.size === 0 ? t('likers.empty') : '';
  }

  /** Only a short list follows the counts, so that a popular post causes no reads and moves nothing under the reader. */
  #refreshIfStale() {
    const options = this.#internals.options();
    const isStale = () => this.#isShort && this.#counts() !== null && `${this.#counts()}` !== `${this.#listed}`;
    if (this.#timer !== null || !isStale()) return;
    this.#timer = options.setTimeout(() => {
      this.#timer = null;
      if (isStale() && this.#parts.list.checkVisibility?.() !== false && !document.hidden) this.#read({ isQuiet: true });
    }, REFRESH_MS * (1 + options.random()));
  }
}

/** Shows the likers of a post in an element, until the returned function is called. */
export function attach(element, post, client, options) {
  const list = new LikerList(element, post, client, options);
  return () => list.stop();
}
