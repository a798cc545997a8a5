// `<comment-list post="…">`: the comments of a post, and a form for a new one. likewise.js loads this module when such
// an element appears. The words of people reach the page only as text nodes.

import { Comment, TEXT_BYTES } from './comment.js';
import { STYLE, WORDS } from './looks.js';
import { arrange, fire, h, innerOf, sheetOf, write } from './parts.js';
import { makeForm, Refusal, Requests } from './writing.js';

const SORTS = ['top', 'new', 'old'];
const REFRESH = 1_000; // a short list is read again within once or twice this time after its count has changed
const MINUTE = 60_000;

let sheet;
/** By element, then by post and form. A draft outlives a sign-in, and a move of the element. */
const draftsByElement = new WeakMap();

class CommentList {
  /** The account's id; null for a visitor, and until a node has said it. */
  user = null;
  postAuthor = null;
  #element;
  #options;
  #live; // the client's state of the post
  #settings = {};
  #hasAccount = null; // as of the last read of the user
  #sort;
  #comments = new Map(); // by id, in the order of the page
  #cursor; // undefined before the first page, null after the last
  #isShort = false; // the first page had all comments
  #reads = 0; // rises with each read; the answers of earlier ones are dropped
  #isReading = false;
  #failed = null; // repeats the read that failed
  #count = null;
  #listed = null; // the count that belongs to the comments on the page
  #heard; // the last live count
  #heardAt = 0; // the last read that had begun when that count came
  #hasHeard = false; // a live count came during the user's last change
  #changes = 0; // the user's changes that are on their way
  #touches = 0; // rises when the user changes something; a read from before may lack that change
  #names = 0;
  #promised = new Map(); // the names of users that `nameOf` gave by a promise
  #timers = {};
  #stops = []; // null when the list has stopped
  #parts;

  constructor(element, post, client, options) {
    Object.assign(this, { post, inner: innerOf(client), requests: new Requests(client, post), words: { ...WORDS, ...options.words } });
    this.#element = element;
    this.#options = options;
    this.#sort = SORTS.includes(element.getAttribute('sort')) ? element.getAttribute('sort') : SORTS[0];
    this.#build();
    this.#live = this.inner.want(post, 'comments');
    this.#stops = [client.watch(post, () => this.#hear()), client.observe(element, post)];
    this.#tick();
    this.#poll();
    this.#begin();
  }

  #build() {
    const { words } = this;
    const submit = async (text, delayed) => {
      const data = await this.changing(() => this.requests.add(this.draft('new'), text, undefined, delayed));
      if (data.status === 'visible' && !this.#comments.has(data.id)) this.counted(1);
      // On top in each order, because that is where the user looks.
      const comment = this.#commentOf(data);
      this.#comments = new Map([[data.id, comment], ...this.#comments]);
      this.show(comment, () => this.#draw());
    };
    const sort = h('select', { part: 'sort', 'aria-label': words.sort }, ...SORTS.map((value) => h('option', { value }, words[value])));
    sort.value = this.#sort;
    sort.addEventListener('change', () => {
      this.#sort = sort.value;
      this.#read();
    });
    const button = (onclick, text = '') => h('button', { part: 'more', type: 'button', onclick }, text);
    const p = this.#parts = {
      title: h('span', { part: 'title', role: 'heading', 'aria-level': 2, tabindex: -1, id: this.newName() }),
      sort,
      form: makeForm(this, { label: words.write, action: words.send, draft: this.draft('new'), bytesMax: TEXT_BYTES, submit }).element,
      signIn: h('div', { part: 'hint' }, h('slot', { name: 'sign-in' }, words.signIn)),
      closed: h('p', { part: 'hint' }, words.closed),
      fresh: button(() => this.#read({ from: p.fresh }), words.fresh),
      list: h('ol', { part: 'list', role: 'list' }),
      state: h('p', { part: 'hint', role: 'status' }),
      more: button(() => {
        if (this.#isReading) return;
        if (this.#failed) this.#failed();
        else this.#read({ isMore: true, from: p.more });
      }),
      said: h('p', { class: 'unseen', role: 'status' }),
    };
    const root = this.#element.shadowRoot ?? this.#element.attachShadow({ mode: 'open' });
    root.adoptedStyleSheets = [sheet ??= sheetOf(STYLE)];
    const head = h('header', { class: 'head' }, p.title, p.sort);
    root.replaceChildren(h('div', { role: 'group', 'aria-labelledby': p.title.id }, head, p.form, p.signIn, p.closed, p.fresh, p.list, p.state, p.more, p.said));
  }

  stop() {
    this.#reads += 1;
    for (const stop of this.#stops) stop();
    for (const timer of Object.values(this.#timers)) this.inner.options().clearTimeout(timer);
    this.#stops = null;
    this.#element.shadowRoot.replaceChildren();
  }

  // ---- For comments and forms

  get mayWrite() {
    return this.user !== null && this.#settings.comments !== 'off';
  }

  get keepsMarkers() {
    return this.#settings.deleted !== 'hide';
  }

  /** A name that comes by a promise is asked for once. Until it comes, the id stands for it. */
  nameOf(user) {
    const name = this.#promised.has(user) ? this.#promised.get(user) : this.#options.nameOf?.(user);
    if (!name?.then) return name || user;
    this.#promised.set(user, null);
    name.then((found) => {
      this.#promised.set(user, found);
      this.#later('draw', 0, () => this.#draw());
    }, () => {});
    return user;
  }

  /** An id for an element. */
  newName() {
    return `e${this.#names += 1}`;
  }

  draft(form) {
    if (!draftsByElement.has(this.#element)) draftsByElement.set(this.#element, new Map());
    const [drafts, key] = [draftsByElement.get(this.#element), `${form} ${this.post}`];
    if (!drafts.has(key)) drafts.set(key, {});
    return Object.assign(drafts.get(key), { user: this.user });
  }

  /** Tells screen readers. A new node, so that they say the same text again. */
  announce(text) {
    this.#parts.said.replaceChildren(h('span', {}, text));
  }

  /** Tells the page of a refusal, and returns its text for the user. */
  refused(refusal) {
    if (!(refusal instanceof Refusal)) globalThis.reportError(refusal);
    const { problem = {} } = refusal;
    fire(this.#element, 'likewise-refused', problem);
    return this.words.refusal(problem);
  }

  touched() {
    this.#touches += 1;
  }

  /** Runs a request that changes a comment. */
  async changing(request) {
    this.#changes += 1;
    this.#hasHeard = false;
    try {
      return await request();
    } finally {
      this.#changes -= 1;
      this.touched();
      this.#later('draw', 0, () => this.#draw());
    }
  }

  /** The user's change has moved the count. The live count may have been faster than the answer. */
  counted(step) {
    if (this.#count === null) return;
    this.#listed += step;
    if (!this.#hasHeard) this.#count = Math.max(0, this.#count + step);
    this.#draw();
  }

  /** Shows the user's new comment. It takes the focus from `form`, which is about to close. */
  show(comment, draw, form) {
    draw();
    if (form?.matches(':focus-within')) comment.focus();
    this.announce(comment.data.status === 'visible' ? this.words.sent : `${this.words.sent} ${this.words.onlyYou}`);
  }

  remove(comment) {
    const all = [...this.#comments.values()];
    const at = all.indexOf(comment);
    if (comment.element.matches(':focus-within')) (all[at + 1] ?? all[at - 1] ?? this.#parts.title).focus();
    this.#comments.delete(comment.data.id);
    this.#draw();
  }

  // ---- Reads

  /** Reads the first page, who the user is, and what the post allows. */
  async #begin() {
    const settings = (path, expects) => this.requests.call('GET', path, { expects });
    const ofPost = Promise.all([settings('settings'), settings('comment-settings', 'comments')].map((read) => read.catch(() => ({}))));
    this.#hasAccount = null;
    await this.#read(); // the client has asked the page for a token by then
    const hasAccount = this.inner.hasAccount();
    const me = hasAccount ? await settings('/v1/me/settings', 'user').catch((refusal) => refusal) : {};
    const [{ author }, allowed] = await ofPost;
    if (!this.#stops) return;
    if (this.#failed || (me instanceof Refusal && me.problem.status !== 401)) this.#failed = () => this.#begin();
    this.user = me.user ?? null;
    this.postAuthor = author ?? null;
    this.#settings = allowed;
    this.#hasAccount = hasAccount;
    this.#tick();
  }

  /**
   * Reads the first page or the next one. The focus goes from the button `from` to the first comment that is new. A
   * quiet read is one that the user has not asked for. It keeps the order, and says nothing if it fails.
   */
  async #read({ isMore = false, from = null, isQuiet = false } = {}) {
    const [read, touches] = [this.#reads += 1, this.#touches];
    const query = new URLSearchParams({ sort: this.#sort, ...(isMore && { cursor: this.#cursor }) });
    this.#isReading = true;
    this.#draw();
    const page = await this.requests.call('GET', `comments?${query}`, { expects: 'comments' }).catch(() => null);
    if (read !== this.#reads) return;
    this.#isReading = false;
    if (page && !isMore && touches !== this.#touches) return this.#read({ from, isQuiet });
    if (!page && isQuiet) {
      this.#isShort = false; // so the user gets the button, and the list does not ask again and again
      return this.#draw();
    }
    this.#failed = page ? null : () => this.#read({ isMore, from: this.#parts.more });
    if (!page) return this.#draw();
    const hadFocus = from?.matches(':focus');
    const first = page.comments.find(({ id }) => !this.#comments.has(id));
    // A comment with an open form stays, or the draft would go with it.
    const kept = [...this.#comments].filter(([, comment]) => isMore || comment.isInUse);
    const fresh = page.comments.map((data) => [data.id, this.#commentOf(data)]);
    if (isQuiet) {
      const ids = [...this.#comments.keys()];
      const placeOf = ([id]) => (ids.includes(id) || this.#sort !== 'old' ? ids.indexOf(id) : ids.length);
      fresh.sort((a, b) => placeOf(a) - placeOf(b));
    }
    this.#comments = new Map(isMore ? [...kept, ...fresh] : [...fresh, ...kept]);
    this.#cursor = page.next_cursor;
    if (!isMore) {
      this.#isShort = page.next_cursor === null;
      // A live count that came meanwhile may be newer than the page. Then the page is read once more.
      this.#listed = page.count;
      this.#count = this.#heardAt === read ? this.#heard : page.count;
    }
    this.#draw();
    if (hadFocus) (this.#comments.get(first?.id) ?? this.#parts.title).focus();
  }

  #commentOf(data) {
    this.#comments.get(data.id)?.take(data);
    return this.#comments.get(data.id) ?? new Comment(this, data);
  }

  #hear() {
    if (this.#hasAccount !== null && this.#hasAccount !== this.inner.hasAccount()) this.#begin();
    const count = this.#live.more.comment_count;
    if (count === this.#heard || !Number.isSafeInteger(count)) return;
    this.#count = this.#heard = count;
    this.#heardAt = this.#reads;
    this.#hasHeard = true;
    this.#draw();
  }

  #later(name, ms, task) {
    const o = this.inner.options();
    if (!this.#stops) return;
    this.#timers[name] ??= o.setTimeout(() => {
      delete this.#timers[name];
      task();
    }, ms);
  }

  /** Keeps "5 minutes ago" true. */
  #tick() {
    for (const comment of this.#comments.values()) comment.draw();
    this.#draw();
    this.#later('tick', MINUTE, () => this.#tick());
  }

  /** Comments must not move under a reader. */
  #mayReadQuietly() {
    const { list, fresh } = this.#parts;
    return this.#isShort && !this.#failed && !list.matches(':hover, :focus-within') && !fresh.matches(':focus');
  }

  /** Replies, edits and likes change no live count. So a short list that can be seen is read from time to time. */
  #poll() {
    const o = this.inner.options();
    this.#later('poll', o.pollMs * (0.8 + 0.4 * o.random()), () => {
      const isSeen = this.#live.visible.size > 0 && !document.hidden;
      if (isSeen && this.#mayReadQuietly() && !this.#isReading && this.#changes === 0) this.#read({ isQuiet: true });
      this.#poll();
    });
  }

  #draw() {
    const { words } = this;
    const p = this.#parts;
    const isLoaded = this.#cursor !== undefined;
    write(p.title, words.title(this.#count, this.#count === null ? '' : this.inner.displayForm(this.#count)));
    p.sort.hidden = this.#comments.size < 2 && !p.sort.matches(':focus');
    p.closed.hidden = this.#settings.comments !== 'off';
    p.form.hidden = !this.mayWrite;
    p.signIn.hidden = this.user !== null || this.#hasAccount === null || !p.closed.hidden || this.#failed !== null;
    arrange(p.list, [...this.#comments.values()].map(({ element }) => element));
    const isEmpty = this.#comments.size === 0 && this.#cursor === null;
    write(p.state, this.#failed ? words.unread : (isLoaded ? isEmpty && words.empty : words.loading) || '');
    write(p.more, this.#failed ? words.again : words.more);
    p.more.hidden = !this.#failed && !this.#cursor;

    // Others have written or deleted. A long list, or one in use, only offers the news.
    const isStale = () => isLoaded && this.#count !== this.#listed && this.#changes === 0 && !this.#failed;
    p.fresh.hidden = !isStale() || this.#mayReadQuietly();
    if (!isStale() || !p.fresh.hidden || this.#isReading) return;
    this.#later('refresh', REFRESH * (1 + this.inner.options().random()), () => {
      if (isStale() && this.#mayReadQuietly() && !this.#isReading) this.#read({ isQuiet: true });
      else this.#draw();
    });
  }
}

/** Shows the comments of a post in an element, until the returned function is called. */
export function attach(element, post, client, options) {
  const list = new CommentList(element, post, client, options);
  return () => list.stop();
}
