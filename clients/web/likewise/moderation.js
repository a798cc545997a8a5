// `<moderation-queue>`: the comments that await review, recent comments, one user's comments, and bans. elements.js
// loads this module when such an element appears. User content reaches the page only as text nodes, and never as links.

import { Profiles, profilesOf, showName, signInControl } from './accounts.js';
import { explain, RequestError, Requests } from './compose.js';
import { keyOf } from './dialogs.js';
import { fragmentOf } from './permalinks.js';
import { DAY_MS } from './protocol.js';
import { banItem, reviewItem } from './review.js';
import { arrange, fire, h, internalsOf, pause, sheetOf, write } from './shared.js';
import { MODERATION_STYLE, STYLE } from './theme.js';

const PAGE_SIZE = 50;
const REQUESTS_MAX = 10; // for one click, because a page may be empty or have only further copies
const EMPTY_POLL_MS = 5_000;
const TABS = { queue: 'queue', recent: 'comments', bans: 'bans' }; // with their paths
const EMPTY = { queue: 'moderation.queueEmpty', bans: 'moderation.bansEmpty' };

let sheets;

const unlessGone = (rejection) => (rejection.problem?.status === 404 ? {} : Promise.reject(rejection));

/** Resolves post ids to titles and URLs, with the batches and the checks of profiles. */
function postsOf(client, posts) {
  const profiles = posts && (async (ids) => {
    const found = await posts(ids);
    return new Map(ids.map((id) => {
      const { title, url } = (found instanceof Map ? found.get(id) : found[id]) ?? {};
      return [id, { name: title, url }];
    }));
  });
  return new Profiles({ ...internalsOf(client).options(), profiles }, 'posts');
}

class ModerationQueue {
  #element;
  #internals;
  #requests;
  #profiles;
  #posts;
  #view; // {name, author, cursor, isReading, isLoaded, problem, missingCells}; a new object reveals late responses
  #entries = new Map(); // by key, in the order of the list: {data, element}
  #groups = new Map(); // by text: {element, copies, summary}
  #removed = new Set(); // the keys that were removed during the last request, whose response may still have them
  #isModerator = false; // false until a node has served a list
  #timer = null;
  #lastElementId = 0;
  #cleanups; // null when the element has stopped
  #parts;

  constructor(element, client, { t, posts }) {
    this.t = t;
    this.#element = element;
    this.#internals = internalsOf(client);
    this.#requests = new Requests(client, '');
    this.#profiles = profilesOf(client);
    this.#posts = postsOf(client, posts);
    const retryIfDenied = () => this.#denial && !document.hidden && this.#read();
    const signIn = signInControl(client, t('moderation.signIn'), { onClosed: retryIfDenied }) ?? t('moderation.signIn');
    const tab = (name) => h('button', { part: 'tab', type: 'button', value: name, onclick: () => this.show(name) }, t(`moderation.${name}`));
    const p = this.#parts = {
      tabs: h('div', { class: 'tabs' }, ...Object.keys(TABS).map(tab)),
      title: h('p', { part: 'title', role: 'heading', 'aria-level': 2, tabindex: -1 }),
      help: h('p', { part: 'hint' }),
      warning: h('p', { part: 'note', role: 'alert', 'data-bad': '' }),
      list: h('ol', { part: 'list', role: 'list' }),
      signIn: h('div', { part: 'hint' }, h('slot', { name: 'sign-in' }, signIn)),
      state: h('p', { part: 'hint', role: 'status' }),
      more: h('button', { part: 'more', type: 'button', onclick: () => this.#read() }),
      announcer: h('p', { class: 'unseen', role: 'status' }),
    };
    this.root = element.shadowRoot ?? element.attachShadow({ mode: 'open' });
    this.root.adoptedStyleSheets = sheets ??= [STYLE, MODERATION_STYLE].map(sheetOf);
    this.root.replaceChildren(...Object.values(p));
    const showNames = () => this.root.querySelectorAll('bdi[data-user], bdi[data-post]').forEach((name) => this.#fill(name));
    document.addEventListener('visibilitychange', retryIfDenied);
    this.#cleanups = [this.#profiles.watch(showNames), this.#posts.watch(showNames), () => document.removeEventListener('visibilitychange', retryIfDenied)];
    this.show('queue');
  }

  stop() {
    for (const stop of this.#cleanups) stop();
    this.#cleanups = null;
    this.#view = {};
    this.#internals.options().clearTimeout(this.#timer);
    this.root.replaceChildren();
  }

  // ---- For items and dialogs

  get isQueue() {
    return this.#view.name === 'queue';
  }

  newElementId() {
    return `e${this.#lastElementId += 1}`;
  }

  nameOf(user) {
    return this.#profiles.get(user).name ?? user;
  }

  /** Creates a user's name, which links to the profile. */
  userLink(user) {
    return this.#fill(h('bdi', { part: 'name', 'data-user': user, id: this.newElementId() }));
  }

  /** Creates the title of a comment's post, which links to the comment. */
  postLink({ post, id }) {
    return this.#fill(h('bdi', { part: 'post', 'data-post': post, 'data-comment': id }));
  }

  #fill(element) {
    const { user, post, comment } = element.dataset;
    const { name, url } = user ? this.#profiles.get(user) : this.#posts.get(post);
    showName(element, user ?? post, { name, url: url && post ? url.split('#')[0] + fragmentOf(post, comment) : url });
    element.firstElementChild?.setAttribute('target', '_blank'); // keeps the moderator's place in the list
    return element;
  }

  announce(text) {
    this.#parts.announcer.replaceChildren(h('span', {}, text));
  }

  /** Reports a failed request to the page, and returns its explanation. */
  explain(rejection) {
    if (!(rejection instanceof RequestError)) globalThis.reportError(rejection);
    fire(this.#element, 'likewise-rejected', rejection.problem ?? {});
    return explain(this.t, rejection.problem ?? {});
  }

  /** Sends a request, by default to a moderation route, and waits out the rate limit unless `signal` aborts. */
  async call(method, path, { signal, base = '/v1/moderation', ...options } = {}) {
    for (;;) {
      if (!this.#cleanups || signal?.aborted) throw new RequestError({});
      try {
        return await this.#requests.call(method, `${base}/${path}`, options);
      } catch (rejection) {
        if (rejection.problem?.status !== 429) throw rejection;
        await pause(this.#internals, (rejection.problem.retry_after || 1) * 1_000);
      }
    }
  }

  /**
   * Gives a verdict on the version that was read. Resolves to false, and shows why, if it did not take effect. With
   * `keepsReports`, the reports of earlier texts stay open.
   */
  async judge(comment, status, { signal, keepsReports } = {}) {
    const post = encodeURIComponent(comment.post);
    // The version of a review covers the reported texts, and that of the comment itself only its current text.
    const { version, text } = keepsReports
      ? await this.call('GET', `comments/${comment.id}`, { base: `/v1/posts/${post}`, expects: 'id', signal }).catch(unlessGone)
      : comment;
    const saved = text === comment.text && await this.call('PUT', `comments/${comment.id}/status?post=${post}`, { body: { status, version }, expects: 'id', signal })
      .catch((rejection) => ([404, 409].includes(rejection.problem?.status) ? null : Promise.reject(rejection)));
    const warning = saved ? status === 'visible' && saved.status === 'filtered' && 'approveAgain' : 'changed';
    if (!warning && !keepsReports && (this.isQueue || status === 'deleted')) this.#put(keyOf(comment), null);
    else await this.#refresh(comment, warning ? this.t(`moderation.${warning}`) : '');
    return !warning;
  }

  /** Bans a comment's author for some days, or with 0 until the ban is lifted. A longer ban stays as it is. */
  async ban(comment, days, signal) {
    const body = days ? { until: new Date(this.#requests.now() + days * DAY_MS) } : {};
    const current = days > 0 && await this.#banOf(comment, signal);
    if (!current || (current.until && new Date(current.until) < body.until)) await this.call('PUT', `bans/${encodeURIComponent(comment.author)}`, { body, signal });
    this.#showBan(comment.author, true);
  }

  async lift(user) {
    await this.call('DELETE', `bans/${encodeURIComponent(user)}`);
    this.announce(this.t('moderation.lifted', { name: this.nameOf(user) }));
    this.#showBan(user, false);
  }

  /**
   * Returns a function that focuses the item that is then in an item's place. It never focuses a button, so that a
   * repeated key press cannot decide on a comment unread.
   */
  placeOf(item) {
    const shown = () => [...this.#parts.list.querySelectorAll('article')].filter((each) => !each.closest('details:not([open])'));
    const at = shown().indexOf(item);
    return () => (shown()[at] ?? shown().at(-1) ?? this.#parts.title).focus();
  }

  /** Shows a tab, or the comments of an author. */
  show(name, author) {
    const hadFocus = this.#parts.list.matches(':focus-within');
    this.#view = { name, author };
    this.#entries = new Map();
    this.#read();
    if (hadFocus) this.#parts.title.focus();
  }

  // ---- The list

  #showBan(user, isBanned) {
    for (const [key, { data }] of this.#entries) {
      if (data.user === user) this.#put(key, null);
      else if (data.author === user) this.#put(key, { ...data, author_banned: isBanned });
    }
  }

  /** Resolves to a comment's current review, which is empty if the comment is gone. */
  #reread({ id, post }, signal) {
    return this.call('GET', `comments/${id}?post=${encodeURIComponent(post)}`, { expects: 'id', signal }).catch(unlessGone);
  }

  /** Resolves to the ban of a comment's author, if any. Only the list of bans has its end. */
  async #banOf(comment, signal) {
    const current = await this.#reread(comment, signal);
    if (current.author && current.author_banned === false) return undefined;
    let cursor;
    do {
      const page = await this.call('GET', `bans?${new URLSearchParams({ limit: PAGE_SIZE, ...(cursor && { cursor }) })}`, { expects: 'bans', signal });
      const ban = page.bans.find(({ user }) => user === comment.author);
      if (ban) return ban;
      if (page.missing_cells) throw new RequestError({ missing_cells: page.missing_cells });
      cursor = page.next_cursor;
    } while (cursor);
    return undefined;
  }

  async #refresh(comment, warning) {
    if (!this.#entries.has(keyOf(comment))) return;
    const current = await this.#reread(comment);
    // A deleted comment keeps its author only while its reports are open.
    if (!current.author) this.announce(this.t('problem.gone'));
    this.#put(keyOf(comment), current.author ? current : null, warning);
  }

  #entryOf(data, warning) {
    return { data, element: data.user ? banItem(this, data) : reviewItem(this, data, warning) };
  }

  /** Replaces an entry, or removes it if `data` is null. */
  #put(key, data, warning) {
    if (!data) this.#removed.add(key);
    const item = this.#entries.get(key)?.element;
    if (!item) return;
    const refocus = item.matches(':focus-within') && this.placeOf(item);
    if (data) this.#entries.set(key, this.#entryOf(data, warning));
    else this.#entries.delete(key);
    this.#render();
    if (refocus && data) this.#entries.get(key).element.focus();
    else if (refocus) refocus();
    if (this.#entries.size === 0) this.#read();
  }

  /** Reads the next page, or the first if there is none. */
  async #read() {
    const view = this.#view;
    if (view.isReading) return;
    const { clearTimeout, setTimeout } = this.#internals.options();
    clearTimeout(this.#timer);
    view.isReading = true;
    this.#render();
    const before = new Set(this.#groups.values());
    const firstNew = () => [...this.#groups.values()].find((group) => !before.has(group));
    const hadFocus = this.#parts.more.matches(':focus');
    let requests = 0;
    try {
      do {
        const query = new URLSearchParams({ limit: PAGE_SIZE, ...(view.author && { author: view.author }), ...(view.cursor && { cursor: view.cursor }) });
        const list = view.name === 'bans' ? 'bans' : 'comments';
        this.#removed.clear();
        const page = await this.call('GET', `${TABS[view.name] ?? list}?${query}`, { expects: list });
        if (view !== this.#view) return;
        for (const data of page[list]) {
          const key = keyOf(data);
          if (!this.#entries.has(key) && !this.#removed.has(key)) this.#entries.set(key, this.#entryOf(data));
        }
        // An earlier page that lacked a cell leaves a gap, until the list is read from its start again.
        view.missingCells = page.missing_cells ?? (view.cursor && view.missingCells);
        Object.assign(view, { cursor: page.next_cursor, problem: null, isLoaded: true });
        this.#render();
      } while (view.cursor && !firstNew() && (requests += 1) < REQUESTS_MAX);
    } catch (rejection) {
      if (view !== this.#view) return;
      if (!(rejection instanceof RequestError)) globalThis.reportError(rejection);
      view.problem = rejection.problem ?? {};
    }
    view.isReading = false;
    this.#render();
    if (hadFocus && (firstNew() || this.#parts.more.hidden)) (firstNew()?.element.firstChild ?? this.#parts.title).focus();
    if (this.#entries.size > 0 || this.#denial) return;
    const poll = () => { this.#timer = setTimeout(() => (document.hidden ? poll() : this.#read()), EMPTY_POLL_MS); };
    poll();
  }

  /** Why the user cannot moderate, or null. */
  get #denial() {
    const { status, feature } = this.#view.problem ?? {};
    if (feature) return 'disabled';
    if (status === 403 && this.#internals.hasAccount()) return 'forbidden';
    return status === 401 || status === 403 ? 'signIn' : null;
  }

  /** Shows the copies of a text as one item, with all but the first collapsed. Outside the queue, most are harmless. */
  #renderGroups() {
    const texts = new Map();
    for (const [key, { data, element }] of this.#entries) {
      const text = ((this.isQueue || data.held_for === 'repeated_text') && data.text_key) || key;
      if (!texts.has(text)) texts.set(text, []);
      texts.get(text).push(element);
    }
    this.#groups = new Map([...texts].map(([text, [first, ...others]]) => {
      const group = this.#groups.get(text) ?? { element: h('li', { part: 'item' }), copies: h('details', { part: 'copies' }), summary: h('summary') };
      write(group.summary, this.t('moderation.moreCopies', { count: others.length }));
      arrange(group.copies, [group.summary, ...others]);
      arrange(group.element, others.length > 0 ? [first, group.copies] : [first]);
      return [text, group];
    }));
    arrange(this.#parts.list, [...this.#groups.values()].map(({ element }) => element));
  }

  #render() {
    const [{ t }, p, denial] = [this, this.#parts, this.#denial];
    const { name, author, cursor, problem, missingCells, isLoaded } = this.#view;
    this.#renderGroups();
    for (const tab of p.tabs.children) tab.ariaCurrent = tab.value === name ? 'true' : null;
    this.#isModerator = !denial && (isLoaded || this.#isModerator);
    p.tabs.hidden = p.help.hidden = p.list.hidden = !this.#isModerator;
    write(p.title, p.tabs.hidden ? t('moderation.title') : author ? t('moderation.commentsOf', { name: this.nameOf(author) }) : t(`moderation.${name}`));
    p.title.classList.toggle('unseen', !p.tabs.hidden && !author); // the tab says the same
    write(p.help, t(name === 'bans' ? 'moderation.bansHelp' : 'moderation.help'));
    const failure = problem ? `${t('list.unread')} ${explain(t, problem)}` : missingCells && t('moderation.incomplete', { cells: missingCells });
    write(p.warning, (!denial && failure) || '');
    p.signIn.hidden = denial !== 'signIn';
    const isEmpty = this.#entries.size === 0 && !cursor && !failure;
    const state = denial ? p.signIn.hidden && `moderation.${denial}` : isEmpty && (isLoaded ? EMPTY[name] ?? 'comments.empty' : 'list.loading');
    write(p.state, state ? t(state) : '');
    write(p.more, t(problem || !cursor ? 'list.again' : 'list.more'));
    p.more.hidden = denial !== null || !(failure || cursor);
  }
}

/** Shows the moderation queue in an element, until the returned function is called. */
export function attach(element, _post, client, options) {
  const queue = new ModerationQueue(element, client, options);
  return () => queue.stop();
}
