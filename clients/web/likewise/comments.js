// `<comment-list post="…">`: the comments of a post, and a form for a new one. elements.js loads this module when such
// an element appears. User content reaches the page only as text nodes.

import { followsParameter, profilesOf, signInControl } from './accounts.js';
import { Comment, TEXT_BYTES } from './comment.js';
import { followLinks } from './permalinks.js';
import { isProblem, MINUTE_MS, NEARLY_VISIBLE } from './protocol.js';
import { STYLE } from './theme.js';
import { arrange, fire, h, internalsOf, sheetOf, write } from './shared.js';
import { explain, makeForm, RequestError, Requests } from './compose.js';
import { banNotice, userSettingsOf } from './user-settings.js';

const SORTS = ['top', 'new', 'old'];
const REFRESH_MS = 1_000; // a short list is reloaded one to two times this long after its count has changed
const DWELL_MS = 150; // a list that scrolls by faster is not loaded

let sheet;
/** By element, then by post and form. A draft survives a sign-in and a move of the element. */
const draftsByElement = new WeakMap();

function rootOf(element) {
  const root = element.shadowRoot ?? element.attachShadow({ mode: 'open' });
  root.adoptedStyleSheets = [sheet ??= sheetOf(STYLE)];
  return root;
}

class CommentList {
  /** The account's id; null for a visitor, and until a node has reported it. */
  user = null;
  postAuthor = null;
  element;
  #client;
  #live; // the client's state of the post
  #settings = {};
  #userSettings;
  #isNear; // whether the list is nearly visible; undefined until the browser has reported it
  #started = null; // the promise of the first load
  #linked = null; // the comment that the page's URL names
  #hasAccount = null; // as of the last read of the user
  #isSignedOut = false;
  #signIn; // the control that leads to the page's sign-in, or null
  #sort;
  #comments = new Map(); // by id, in the order of the page
  #cursor; // undefined before the first page, null after the last
  #isShort = false; // the first page had all comments
  #reads = 0; // incremented for each read; the responses to earlier ones are discarded
  #isReading = false;
  #retry = null; // retries the read that failed
  #count = null;
  #listed = null; // the count that corresponds to the comments on the page
  #liveCount; // the last live count
  #liveCountRead = 0; // the last read that had started when that count arrived
  #hasLiveCountArrived = false; // a live count arrived during the user's last change
  #changesInFlight = 0; // the number of the user's changes in flight
  #changeVersion = 0; // incremented for each change by the user, which an earlier read may not include
  #lastElementId = 0;
  #timers = {};
  #cleanups = []; // null when the list has stopped
  #parts;

  constructor(element, post, client, options) {
    Object.assign(this, { post, internals: internalsOf(client), requests: new Requests(client, post), t: options.t });
    this.element = element;
    this.#client = client;
    this.profiles = profilesOf(client);
    this.#userSettings = userSettingsOf(client);
    this.#sort = SORTS.includes(element.getAttribute('sort')) ? element.getAttribute('sort') : SORTS[0];
    this.#build();
    this.#live = this.internals.addExtra(post, 'comments', false); // the first page has the count
    const observer = new IntersectionObserver((entries) => this.#onScrolled(entries.at(-1).isIntersecting), NEARLY_VISIBLE);
    observer.observe(element);
    this.#cleanups = [
      () => observer.disconnect(),
      client.watch(post, () => this.#onPostChanged(), { lazy: true }),
      client.observe(element, post),
      followLinks(this),
      ...[this.profiles, this.#userSettings].map((source) => source.watch(() => this.#renderAll())),
    ];
    this.#tick();
    this.#poll();
  }

  #build() {
    const { t } = this;
    const submit = async (text, delayed) => {
      const data = await this.trackChange(() => this.requests.add(this.draft('new'), text, undefined, delayed));
      if (data.status === 'visible' && !this.#comments.has(data.id)) this.adjustCount(1);
      // Show it first regardless of the sort order, because that is where the user is looking.
      const comment = this.#commentOf(data);
      this.#comments = new Map([[data.id, comment], ...this.#comments]);
      this.show(comment, () => this.#render());
    };
    const sort = h('select', { part: 'sort', 'aria-label': t('comments.sort') }, ...SORTS.map((value) => h('option', { value }, t(`comments.${value}`))));
    sort.value = this.#sort;
    sort.addEventListener('change', () => {
      this.#sort = sort.value;
      this.#read();
    });
    const button = (onclick, text = '') => h('button', { part: 'more', type: 'button', onclick }, text);
    this.#signIn = signInControl(this.#client, t('comments.signIn'));
    const p = this.#parts = {
      title: h('span', { part: 'title', role: 'heading', 'aria-level': 2, tabindex: -1, id: this.newElementId() }),
      sort,
      form: makeForm(this, { label: t('comments.write'), action: t('comments.send'), draft: this.draft('new'), bytesMax: TEXT_BYTES, submit }).element,
      signIn: h('div', { part: 'hint' }, h('slot', { name: 'sign-in' }, this.#signIn ?? t('comments.needsAccount'))),
      banned: h('p', { part: 'hint', role: 'status', tabindex: -1 }),
      linkNotice: h('p', { part: 'notice', tabindex: -1, hidden: '' }),
      closed: h('p', { part: 'hint' }, t('comments.closed')),
      fresh: button(() => this.#read({ from: p.fresh }), t('comments.fresh')),
      list: h('ol', { part: 'list', role: 'list' }),
      state: h('p', { part: 'hint', role: 'status' }),
      more: button(() => {
        if (this.#isReading) return;
        if (this.#retry) this.#retry();
        else this.#read({ isMore: true, from: p.more });
      }),
      announcer: h('p', { class: 'unseen', role: 'status' }),
    };
    const root = rootOf(this.element);
    const head = h('header', { class: 'head' }, p.title, p.sort);
    root.replaceChildren(h('div', { role: 'group', 'aria-labelledby': p.title.id, class: this.profiles.isEnabled ? 'profiles' : '' }, head, p.form, p.signIn, p.banned, p.closed, p.linkNotice, p.fresh, p.list, p.state, p.more, p.announcer));
  }

  stop() {
    this.#reads += 1;
    for (const stop of this.#cleanups) stop();
    for (const timer of Object.values(this.#timers)) this.internals.options().clearTimeout(timer);
    this.#cleanups = null;
    this.element.shadowRoot.replaceChildren();
  }

  // ---- For comments and forms

  get mayWrite() {
    return this.mayAct && this.#settings.comments !== 'off';
  }

  /** Whether the reader has no account here, and could write after `signIn()`. */
  get maySignIn() {
    return this.#isSignedOut && this.#signIn !== null && this.#settings.comments !== 'off';
  }

  signIn() {
    this.#signIn.click();
  }

  /** Whether the user has an account and is not banned. */
  get mayAct() {
    return this.user !== null && !this.#userSettings.ban;
  }

  get keepsMarkers() {
    return this.#settings.deleted !== 'hide';
  }

  /** Returns a user's name, or the id until the page has supplied one. */
  nameOf(user) {
    return this.profiles.get(user).name ?? user;
  }

  /** Returns a unique id for an element. */
  newElementId() {
    return `e${this.#lastElementId += 1}`;
  }

  draft(form) {
    if (!draftsByElement.has(this.element)) draftsByElement.set(this.element, new Map());
    const [drafts, key] = [draftsByElement.get(this.element), `${form} ${this.post}`];
    if (!drafts.has(key)) drafts.set(key, {});
    return Object.assign(drafts.get(key), { user: this.user });
  }

  /** Announces a message to screen readers. Uses a new DOM node, so that a repeated message is announced again. */
  announce(text) {
    this.#parts.announcer.replaceChildren(h('span', {}, text));
  }

  /** Reports a failed request to the page, and to the user in the element `note`. */
  showRejection(note, rejection, context) {
    if (!(rejection instanceof RequestError)) globalThis.reportError(rejection);
    const { problem = {} } = rejection;
    fire(this.element, 'likewise-rejected', problem);
    if (isProblem({ body: problem }, 'banned')) this.#userSettings.reload();
    const message = explain(this.t, problem, context);
    note.replaceChildren((problem.status === 401 && signInControl(this.#client, message, { keepsPage: true })) || message);
    note.toggleAttribute('data-bad', true);
  }

  markChanged() {
    this.#changeVersion += 1;
  }

  /** Runs a request that changes a comment. */
  async trackChange(request) {
    this.#changesInFlight += 1;
    this.#hasLiveCountArrived = false;
    try {
      return await request();
    } finally {
      this.#changesInFlight -= 1;
      this.markChanged();
      this.#schedule('draw', 0, () => this.#render());
    }
  }

  /** Adjusts the count for the user's own change, unless a live count arrived before the response. */
  adjustCount(step) {
    if (this.#count === null) return;
    this.#listed += step;
    if (!this.#hasLiveCountArrived) this.#count = Math.max(0, this.#count + step);
    this.#render();
  }

  /** Shows the user's new comment. It takes the focus from `form`, which is about to close. */
  show(comment, render, form) {
    render();
    if (form?.matches(':focus-within')) comment.focus();
    this.announce(comment.data.status === 'visible' ? this.t('comments.sent') : `${this.t('comments.sent')} ${this.t('comments.onlyYou')}`);
  }

  remove(comment) {
    const all = [...this.#comments.values()];
    const at = all.indexOf(comment);
    if (comment.element.matches(':focus-within')) (all[at + 1] ?? all[at - 1] ?? this.#parts.title).focus();
    this.#comments.delete(comment.data.id);
    this.#render();
  }

  // ---- For links to comments

  /** Returns the comment or reply with this id if the list shows it. */
  loaded(id) {
    return this.#comments.get(id) ?? [...this.#comments.values()].map((comment) => comment.reply(id)).find(Boolean);
  }

  /** Shows a top-level comment first, unless the list already has it, and returns it. */
  include(data) {
    if (!this.#comments.has(data.id)) this.#comments = new Map([[data.id, this.#commentOf(data)], ...this.#comments]);
    this.#render();
    return this.#comments.get(data.id);
  }

  /** Highlights a comment, or shows the message with this key, or neither. Returns the element to look at. */
  showLinked(comment, message) {
    const { linkNotice } = this.#parts;
    this.#linked?.highlight(false);
    this.#linked = comment;
    linkNotice.hidden = !message;
    write(linkNotice, message ? this.t(message) : '');
    return comment?.highlight(true) ?? linkNotice;
  }

  // ---- Reads

  #onScrolled(isNear) {
    const dwellMs = this.#isNear === undefined ? 0 : DWELL_MS;
    this.#isNear = isNear;
    if (isNear && this.#started) this.#render();
    else if (isNear) this.#schedule('start', dwellMs, () => this.#isNear && this.start());
  }

  /** Loads the list, once. */
  start() {
    return this.#started ??= this.#load();
  }

  /** Reads the first page, and the user's identity unless another list has done so. */
  async #load() {
    this.#hasAccount = null;
    await this.#read(); // by then the client has fetched a token from the page
    if (!this.#cleanups) return;
    const hasAccount = this.internals.hasAccount();
    const hasFailed = await this.#userSettings.load().catch(() => true);
    if (!this.#cleanups) return;
    if (this.#retry || hasFailed) this.#retry = () => this.#load();
    this.user = this.#userSettings.user;
    this.#hasAccount = hasAccount;
    this.#isSignedOut = this.user === null && !hasFailed;
    const wasSigningIn = this.#parts.signIn.matches(':focus-within');
    this.#tick();
    if (wasSigningIn && this.mayWrite) this.#parts.form.elements[0].focus();
  }

  /**
   * Reads the first or the next page, and moves the focus from the button `from` to the first new comment. A quiet read
   * is one that the user did not request. It preserves the order and fails silently.
   */
  async #read({ isMore = false, from = null, isQuiet = false } = {}) {
    const [read, changeVersion] = [this.#reads += 1, this.#changeVersion];
    const query = new URLSearchParams({ sort: this.#sort, ...(isMore ? { cursor: this.#cursor } : this.#sort === 'top' && followsParameter(this.internals.options())) });
    this.#isReading = true;
    this.#render();
    const page = await this.requests.call('GET', `comments?${query}`, { expects: 'comments' }).catch(() => null);
    if (read !== this.#reads) return;
    this.#isReading = false;
    if (page && !isMore && changeVersion !== this.#changeVersion) return this.#read({ from, isQuiet });
    if (!page && isQuiet) {
      this.#isShort = false; // offer the button instead, so that the list does not keep retrying
      return this.#render();
    }
    this.#retry = page ? null : () => this.#read({ isMore, from: this.#parts.more });
    if (!page) return this.#render();
    const hadFocus = from?.matches(':focus');
    const first = page.comments.find(({ id }) => !this.#comments.has(id));
    // Keep a comment that has an open form, because its draft would disappear with it.
    const kept = [...this.#comments].filter(([, comment]) => isMore || comment.isInUse);
    const fresh = page.comments.map((data) => [data.id, this.#commentOf(data)]);
    if (isQuiet) {
      const ids = [...this.#comments.keys()];
      const placeOf = ([id]) => (ids.includes(id) || this.#sort !== 'old' ? ids.indexOf(id) : ids.length);
      fresh.sort((a, b) => placeOf(a) - placeOf(b));
    }
    this.#comments = new Map(isMore ? [...kept, ...fresh] : [...fresh, ...kept]);
    this.#cursor = page.next_cursor;
    this.#settings = page.settings ?? {};
    this.postAuthor = page.post_author ?? null;
    if (!isMore) {
      this.#isShort = page.next_cursor === null;
      // A live count that arrived during the read may be newer than the page, in which case the page is read again.
      this.#listed = page.count;
      this.#count = this.#liveCountRead === read ? this.#liveCount : page.count;
    }
    this.#renderAll();
    if (hadFocus) (this.#comments.get(first?.id) ?? this.#parts.title).focus();
  }

  #commentOf(data) {
    this.#comments.get(data.id)?.update(data);
    return this.#comments.get(data.id) ?? new Comment(this, data);
  }

  #onPostChanged() {
    if (this.#hasAccount !== null && this.#hasAccount !== this.internals.hasAccount()) this.#load();
    const count = this.#live.details.comment_count;
    if (count === this.#liveCount || !Number.isSafeInteger(count)) return;
    this.#count = this.#liveCount = count;
    this.#liveCountRead = this.#reads;
    this.#hasLiveCountArrived = true;
    this.#render();
  }

  #schedule(name, ms, task) {
    const options = this.internals.options();
    if (!this.#cleanups) return;
    this.#timers[name] ??= options.setTimeout(() => {
      delete this.#timers[name];
      task();
    }, ms);
  }

  /** Keeps relative times such as "5 minutes ago" up to date. */
  #tick() {
    this.#renderAll();
    this.#schedule('tick', MINUTE_MS, () => this.#tick());
  }

  #renderAll() {
    for (const comment of this.#comments.values()) comment.render();
    this.#render();
  }

  /** Comments must not move while the user is reading them. */
  #mayReadQuietly() {
    const { list, fresh } = this.#parts;
    return this.#isShort && !this.#retry && !list.matches(':hover, :focus-within') && !fresh.matches(':focus');
  }

  /** Edits and likes do not change the live count, so a short list is polled while it is visible. So is one that failed. */
  #poll() {
    const options = this.internals.options();
    this.#schedule('poll', options.pollMs * (0.8 + 0.4 * options.random()), () => {
      if (this.#isNear && !document.hidden && !this.#isReading && this.#changesInFlight === 0) {
        if (this.#retry) this.#retry();
        else if (this.#mayReadQuietly()) this.#read({ isQuiet: true });
      }
      this.#poll();
    });
  }

  #render() {
    const { t } = this;
    const p = this.#parts;
    const isLoaded = this.#cursor !== undefined;
    write(p.title, t(this.#count === null ? 'comments.title' : 'comments.count', { count: this.#count }));
    p.sort.hidden = this.#comments.size < 2 && !p.sort.matches(':focus');
    p.closed.hidden = this.#settings.comments !== 'off';
    p.title.tabIndex = this.#started ? -1 : 0; // the Tab key must not skip a list that has not loaded yet
    const ban = this.user !== null && this.#userSettings.ban;
    p.banned.hidden = !ban;
    write(p.banned, ban ? banNotice(t, ban) : '');
    if (ban && p.form.matches(':focus-within')) p.banned.focus();
    p.form.hidden = !this.mayWrite;
    p.signIn.hidden = this.user !== null || this.#hasAccount === null || !p.closed.hidden || this.#retry !== null;
    arrange(p.list, [...this.#comments.values()].map(({ element }) => element));
    const isEmpty = this.#comments.size === 0 && this.#cursor === null;
    write(p.state, this.#retry ? t('comments.unread') : (isLoaded ? isEmpty && t('comments.empty') : t('list.loading')) || '');
    write(p.more, this.#retry ? t('list.again') : t('comments.more'));
    p.more.hidden = !this.#retry && !this.#cursor;

    // Others have added or deleted comments. A list that is long or in use only offers a button to reload it.
    const isStale = () => isLoaded && this.#count !== this.#listed && this.#changesInFlight === 0 && !this.#retry;
    p.fresh.hidden = !isStale() || this.#mayReadQuietly();
    if (!isStale() || !p.fresh.hidden || this.#isReading || !this.#isNear) return;
    this.#schedule('refresh', REFRESH_MS * (1 + this.internals.options().random()), () => {
      if (isStale() && this.#mayReadQuietly() && !this.#isReading) this.#read({ isQuiet: true });
      else this.#render();
    });
  }
}

/** Says that the nodes have disabled comments, until the returned function is called. */
function showDisabled(element, { t }) {
  rootOf(element).replaceChildren(h('p', { part: 'hint', role: 'status' }, t('comments.disabled')));
  return () => element.shadowRoot.replaceChildren();
}

/** Shows the comments of a post in an element, until the returned function is called. */
export function attach(element, post, client, options) {
  const isDisabled = ({ disabled }) => disabled.includes('comments');
  if (isDisabled(client.state(post))) return showDisabled(element, options);
  const list = new CommentList(element, post, client, options);
  const unwatch = client.watch(post, (state) => {
    if (!isDisabled(state)) return;
    stop();
    stop = showDisabled(element, options);
  }, { lazy: true });
  let stop = () => {
    unwatch();
    list.stop();
  };
  return () => stop();
}
