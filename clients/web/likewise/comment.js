// One comment of `<comment-list>`, with its buttons and its replies.

import { showAvatar, showName } from './accounts.js';
import { displayForm, labelOf } from './display.js';
import { withLinks } from './links.js';
import { permalinkOf } from './permalinks.js';
import { arrange, h, icon, Toggle, write } from './shared.js';
import { makeForm, RequestError, withoutGaps } from './compose.js';

export const TEXT_BYTES = 10_000;
const REASON_BYTES = 200;
const REPLIES_FIRST = 3;
const REPLIES_MORE = 20;
const REPLIES_MAX = 50; // the largest page
const HEART = 'M12 21 3.8 12.6A5.5 5.5 0 0 1 12 5.3a5.5 5.5 0 0 1 8.2 7.3Z';
const UNITS = [['day', 86_400], ['hour', 3_600], ['minute', 60]];
const WEEK = 604_800;

/** Returns "5 minutes ago", or the date after a week. */
function timeOf(t, at, now) {
  const seconds = (now - at) / 1_000;
  const [unit, size] = UNITS.find(([, least]) => seconds >= least) ?? [];
  if (!unit) return t('comments.justNow');
  if (seconds >= WEEK) return t.isolate(new Date(at).toLocaleDateString(t.locale, { dateStyle: 'medium' }));
  return t.isolate(new Intl.RelativeTimeFormat(t.locale).format(-Math.floor(seconds / size), unit));
}

const bodyOf = (reason) => (reason ? { reason: reason.replace(/\s+/g, ' ') } : {});

/** The elements last as long as the comment, so that an update disturbs neither the focus nor an open form. */
export class Comment {
  /** The comment as a node sent it. */
  data;
  element;
  #list;
  #top; // the top-level comment if this is a reply, otherwise null
  #parts;
  #buttons;
  #like;
  #form = null; // {element, opener}
  #isBusy = false;
  #isReported = false;
  #replies = new Map(); // by id
  #cursor; // for the next page of replies; undefined before the first page, null after the last
  #readUpTo = ''; // the id of the last reply in any page; a gap may precede later ones
  #isReading = false;
  #shownText = null;

  constructor(list, data, top = null) {
    this.#list = list;
    this.#top = top;
    this.data = data;
    const part = (tag, name, more) => h(tag, { part: name, ...more });
    const p = this.#parts = {
      avatar: part('span', 'avatar', { 'aria-hidden': true }),
      name: part('bdi', 'name', { id: list.newElementId() }),
      author: part('span', 'badge'),
      pinned: part('span', 'badge'),
      time: part('time', 'time'),
      permalink: part('a', 'permalink'),
      mention: part('bdi', 'mention'),
      body: h('span'),
      text: part('p', 'text', { dir: 'auto', id: list.newElementId() }),
      status: part('p', 'status', { id: list.newElementId() }),
      note: part('p', 'note', { role: 'status' }),
      footer: h('footer'),
      replies: h('ol', { role: 'list' }),
      more: h('button', { type: 'button', onclick: () => this.#readReplies(true, p.gap.parentNode ? REPLIES_MAX : undefined) }),
      gap: part('li', 'gap'),
    };
    p.text.append(p.mention, p.body);
    p.header = h('header', {}, p.avatar, p.name, h('span', { class: 'facts' }, p.author, p.pinned, p.permalink));
    p.permalink.append(p.time);
    p.avatar.hidden = !list.profiles.isEnabled;
    const names = { 'aria-labelledby': p.name.id, 'aria-describedby': `${p.text.id} ${p.status.id}` };
    p.article = h('article', { tabindex: -1, ...names }, p.header, p.text, p.status, p.footer, p.note);
    p.thread = h('div', { part: 'replies' }, p.replies, p.more);
    this.element = h('li', { part: 'comment', 'data-id': data.id }, p.article, p.thread);
    // Lets a screen reader announce whose comment a button belongs to.
    const button = (action, onclick) => h('button', { type: 'button', part: `action ${action}`, 'aria-describedby': p.name.id, onclick });
    this.#buttons = {
      like: button('like', () => this.#like.set(!this.#isLiked())),
      reply: button('reply', () => (list.maySignIn ? list.signIn() : this.#reply())),
      approve: button('approve', () => this.#act(() => this.#approve())),
      pin: button('pin', () => this.#act(() => this.#pin())),
      edit: button('edit', () => this.#edit()),
      delete: button('delete', () => this.#delete()),
      report: button('report', () => this.#report()),
      appeal: button('appeal', () => this.#appeal()),
    };
    this.#buttons.like.append(icon(HEART), h('span'));
    this.#like = new Toggle(list.internals, list.post, `/v1/posts/${encodeURIComponent(list.post)}/${this.#path}/like`, {
      accepted: ({ current, liked, count }) => Object.assign(this.data, { liked: current ?? liked, likes: count }),
      rejected: (problem) => list.showRejection(p.note, new RequestError(problem)),
      changed: () => {
        if (this.#like.tap?.attempts > 0) this.#showNote(list.t('button.delayed'));
        else if (this.#like.tap || p.note.textContent === list.t('button.delayed')) this.#showNote('');
        list.markChanged();
        this.render();
      },
    });
    this.render();
  }

  get #path() {
    return `comments/${this.data.id}`;
  }

  #isLiked() {
    return this.#like.tap?.liked ?? this.data.liked === true;
  }

  /** Whether this comment or one of its replies has an open form. */
  get isInUse() {
    return this.#form !== null || [...this.#replies.values()].some((reply) => reply.isInUse);
  }

  focus() {
    this.#parts.article.focus();
  }

  /** Marks this as the comment that the page's URL names. Returns its focusable element. */
  highlight(isOn) {
    const { article } = this.#parts;
    article.part.toggle('linked', isOn);
    return article;
  }

  reply(id) {
    return this.#replies.get(id);
  }

  /** Shows a reply, wherever it is in the thread, and as much of the conversation as one request returns. Resolves to it. */
  async openAt(data) {
    if (this.#cursor !== null) await this.#readReplies(false, REPLIES_MAX);
    const reply = this.#addReply(data);
    this.render();
    return reply;
  }

  /** Applies newer data from a node. */
  update(data) {
    if (data.replies !== this.data.replies && this.#cursor === null) {
      this.#cursor = undefined;
      this.#readReplies(false);
    }
    // While a like is in flight, a read may or may not include it.
    this.data = this.#like.tap ? { ...data, liked: this.data.liked, likes: this.data.likes } : data;
    this.render();
  }

  render() {
    const { data } = this;
    const { t, user, mayAct, postAuthor, profiles } = this.#list;
    const p = this.#parts;
    const isDeleted = data.status === 'deleted';
    const [isVisible, isOwn, isPostAuthor] = [data.status === 'visible', user !== null && data.author === user, user !== null && postAuthor === user];
    const show = (element, content) => {
      write(element, content || '');
      element.hidden = !content;
    };
    p.header.hidden = isDeleted;
    if (isDeleted) p.name.replaceChildren();
    else showName(p.name, data.author, profiles.get(data.author));
    if (!isDeleted) showAvatar(p.avatar, data.author, profiles.get(data.author));
    show(p.author, data.author === postAuthor && t('comments.author'));
    show(p.pinned, data.pinned && t('comments.pinned'));
    write(p.time, timeOf(t, Date.parse(data.at), this.#list.requests.now()) + (data.edited_at ? ` · ${t('comments.edited')}` : ''));
    p.time.dateTime = data.at;
    p.permalink.href = permalinkOf(this.#list, data.id);
    p.mention.hidden = !data.mention;
    if (data.mention) showName(p.mention, data.mention, profiles.get(data.mention), '@');
    else p.mention.replaceChildren();
    const text = (data.mention && !profiles.isEnabled ? ' ' : '') + withoutGaps(data.text ?? '');
    if (text !== this.#shownText) p.body.replaceChildren(...withLinks(this.#shownText = text));
    p.text.hidden = isDeleted || this.#form?.opener === this.#buttons.edit;
    const appeal = { available: t('comments.appealAvailable'), pending: t('comments.appealPending'), rejected: t('comments.appealRejected') }[data.appeal];
    const mayApprove = mayAct && isPostAuthor && data.status === 'restricted' && !data.locked;
    const hiddenFor = mayApprove ? 'comments.toApprove' : { restricted: 'moderation.restricted', blocked: 'moderation.blocked' }[data.status] ?? 'comments.held';
    show(p.status, isDeleted ? t('comments.gone') : !isVisible && (isOwn ? appeal ?? t('comments.onlyYou') : data.locked ? t('comments.locked') : t(hiddenFor)));

    const isLiked = this.#isLiked();
    const likes = data.likes === undefined ? null : Math.max(0, data.likes + Number(isLiked) - Number(data.liked === true));
    const display = likes === null ? '' : displayForm(likes, t.locale);
    const { like, ...others } = this.#buttons;
    like.setAttribute('aria-pressed', isLiked);
    like.setAttribute('aria-label', labelOf(t, likes));
    show(like.lastChild, likes > 0 && display);
    for (const [name, button] of Object.entries(others)) write(button, t(`comments.${name === 'pin' && data.pinned ? 'unpin' : name}`));
    const offered = {
      like: isVisible,
      reply: isVisible && (this.#list.mayWrite || this.#list.maySignIn),
      approve: mayApprove,
      pin: mayAct && isPostAuthor && isVisible && !this.#top,
      edit: mayAct && isOwn && isVisible,
      appeal: mayAct && data.appeal === 'available',
      delete: (isOwn || isPostAuthor) && !isDeleted,
      report: mayAct && !isOwn && isVisible && !this.#isReported,
    };
    arrange(p.footer, Object.keys(offered).filter((name) => offered[name]).map((name) => this.#buttons[name]));

    const replies = [...this.#replies.values()].sort((a, b) => (a.data.id < b.data.id ? -1 : 1));
    for (const reply of replies) reply.render();
    const unread = (data.replies ?? 0) - replies.filter((reply) => reply.data.status === 'visible').length;
    const hasMore = this.#cursor === undefined ? unread > 0 : this.#cursor !== null;
    // A linked or own reply can lie beyond the pages read so far. The button then marks where replies are missing.
    const rows = replies.map(({ element }) => element);
    const gapAt = hasMore && unread > 0 ? replies.findIndex((reply) => reply.data.id > this.#readUpTo) : -1;
    if (gapAt >= 0) rows.splice(gapAt, 0, p.gap);
    arrange(p.replies, rows);
    const holder = gapAt >= 0 ? p.gap : p.thread;
    if (p.more.parentNode !== holder) holder.append(p.more);
    show(p.more, hasMore && (replies.length > 0 ? t('comments.moreReplies') : t('comments.replies', { count: unread })));
    p.thread.hidden = !hasMore && replies.length === 0;
  }

  #showNote(text) {
    write(this.#parts.note, text);
    this.#parts.note.removeAttribute('data-bad');
  }

  #call(method, path, options) {
    return this.#list.trackChange(() => this.#list.requests.call(method, this.#path + path, options));
  }

  /** Runs a button's action, and reports a failure next to the comment. */
  async #act(action) {
    if (this.#isBusy) return;
    this.#isBusy = true;
    this.#showNote('');
    await action().catch((rejection) => this.#list.showRejection(this.#parts.note, rejection));
    this.#isBusy = false;
  }

  /** Opens a form below the comment. It replaces any open form, whose draft is kept until it is reopened. */
  #open(name, options) {
    const opener = this.#buttons[name];
    this.#form?.element.remove();
    this.#showNote('');
    const close = () => {
      const hadFocus = form.element.matches(':focus-within');
      form.element.remove();
      if (this.#form?.element === form.element) this.#form = null;
      this.render();
      if (hadFocus) (opener.isConnected ? opener : this.#parts.article).focus();
    };
    const draft = this.#list.draft(`${name} ${this.data.id}`);
    draft.text ??= options.text;
    const submit = async (text, delayed) => {
      await options.submit(text, delayed, draft);
      close();
    };
    const form = makeForm(this.#list, { bytesMax: TEXT_BYTES, ...options, draft, submit, cancel: close });
    this.#form = { element: form.element, opener };
    this.#parts.footer[name === 'edit' ? 'before' : 'after'](form.element);
    this.render();
    form.focus();
  }

  #reply() {
    const { t, requests } = this.#list;
    const top = this.#top ?? this;
    if (top.#cursor === undefined && top.#replies.size === 0) top.#readReplies(false);
    const submit = async (text, delayed, draft) => {
      const reply = await this.#list.trackChange(() => requests.add(draft, text, this.data.id, delayed));
      if (reply.status === 'visible' && !top.#replies.has(reply.id)) top.#countReplies(1);
      this.#list.show(top.#addReply(reply), () => top.render(), this.#form?.element);
    };
    this.#open('reply', { label: t('comments.replyTo', { name: this.#list.nameOf(this.data.author) }), action: t('comments.reply'), submit });
  }

  #addReply(data) {
    if (this.#replies.has(data.id)) this.#replies.get(data.id).update(data);
    else this.#replies.set(data.id, new Comment(this.#list, data, this));
    return this.#replies.get(data.id);
  }

  async #readReplies(movesFocus, limit = this.#replies.size === 0 ? REPLIES_FIRST : REPLIES_MORE) {
    if (this.#isReading) return;
    this.#isReading = true;
    const query = new URLSearchParams({ limit });
    if (this.#cursor) query.set('cursor', this.#cursor);
    const before = this.#cursor ? [] : [...this.#replies];
    try {
      const page = await this.#list.requests.call('GET', `${this.#path}/replies?${query}`, { expects: 'comments' });
      const first = page.comments.find(({ id }) => !this.#replies.has(id));
      const hadFocus = movesFocus && this.#parts.more.matches(':focus');
      for (const reply of page.comments) {
        this.#addReply(reply);
        if (reply.id > this.#readUpTo) this.#readUpTo = reply.id;
      }
      // A page that contains the whole thread also reveals which replies were removed.
      for (const [id, reply] of page.next_cursor === null ? before : []) {
        if (!reply.isInUse && !page.comments.some((other) => other.id === id)) this.#replies.delete(id);
      }
      this.#cursor = page.next_cursor;
      this.#showNote('');
      this.render();
      if (hadFocus) (this.#replies.get(first?.id) ?? this).focus();
    } catch (rejection) {
      this.#list.showRejection(this.#parts.note, rejection);
    }
    this.#isReading = false;
  }

  /** Whether the replies to this comment are shown, and are therefore part of the list's count. */
  get #hasOpenThread() {
    return this.data.status === 'visible' || (this.data.status === 'deleted' && this.#list.keepsMarkers);
  }

  #countReplies(step) {
    this.data.replies += step;
    if (this.#hasOpenThread) this.#list.adjustCount(step);
    this.render();
  }

  /** Applies the result of the user's own change, and adjusts the counts to the new status. */
  #changed(data) {
    const share = () => Number(this.data.status === 'visible') + (this.#hasOpenThread ? this.data.replies ?? 0 : 0);
    const before = share();
    this.update({ ...data, pinned: this.data.pinned && data.status === 'visible' });
    if (this.#top) this.#top.#countReplies(share() - before);
    else this.#list.adjustCount(share() - before);
  }

  #edit() {
    const { t } = this.#list;
    const submit = async (text, delayed) => {
      if (text !== this.data.text) this.#changed(await this.#call('PATCH', '', { body: { text }, expects: 'id', delayed }));
      this.#list.announce(this.data.status === 'visible' ? t('comments.saved') : t('comments.onlyYou'));
    };
    this.#open('edit', { label: t('comments.editing'), action: t('comments.save'), text: this.data.text, isEdit: true, submit });
  }

  #delete() {
    const { t } = this.#list;
    const submit = async (_, delayed) => {
      await this.#call('DELETE', '', { delayed });
      const { id, at, replies } = this.data;
      this.#changed({ id, at, replies, status: 'deleted' });
      this.#list.announce(t('comments.deleted'));
      if (replies > 0 && this.#list.keepsMarkers) return;
      if (!this.#top) return this.#list.remove(this);
      if (this.element.matches(':focus-within')) this.#top.focus();
      this.#top.#replies.delete(id);
      this.#top.render();
    };
    this.#open('delete', { question: t('comments.deleting'), action: t('comments.delete'), submit });
  }

  #report() {
    const { t } = this.#list;
    const submit = async (reason, delayed) => {
      await this.#call('POST', '/reports', { body: bodyOf(reason), delayed });
      this.#isReported = true;
      this.#showNote(t('comments.reported'));
    };
    this.#open('report', { label: t('comments.reporting'), action: t('comments.report'), bytesMax: REASON_BYTES, isOptional: true, submit });
  }

  #appeal() {
    const { t } = this.#list;
    const submit = async (reason, delayed) => {
      this.#changed(await this.#call('POST', '/appeal', { body: bodyOf(reason), expects: 'id', delayed }).catch((rejection) => {
        // An attempt without a response, or another window, has already appealed.
        if (rejection.problem?.status !== 409) throw rejection;
        return this.#call('GET', '', { expects: 'id' });
      }));
      this.#list.announce(this.#parts.status.textContent);
    };
    this.#open('appeal', { label: t('comments.appealing'), action: t('comments.appeal'), bytesMax: REASON_BYTES, isOptional: true, submit });
  }

  /** The comment keeps its place until the next read, so that it does not jump away from the user. */
  async #pin() {
    const pinned = !this.data.pinned;
    await this.#call(pinned ? 'PUT' : 'DELETE', '/pin');
    this.update({ ...this.data, pinned });
    this.#list.announce(pinned ? this.#list.t('comments.pinned') : this.#list.t('comments.saved'));
  }

  async #approve() {
    const body = { status: 'visible', version: this.data.version };
    const data = await this.#call('PUT', '/status', { body, expects: 'id' }).catch(async (rejection) => {
      // The text was edited or a moderator has intervened, so show the current state of the comment.
      if ([403, 409].includes(rejection.problem?.status)) this.update(await this.#call('GET', '', { expects: 'id' }));
      throw rejection;
    });
    if (this.#buttons.approve.matches(':focus')) this.focus();
    this.#changed(data);
    this.#list.announce(this.#list.t('comments.approved'));
  }
}
