// The actions of `<moderation-queue>` that need a confirmation: a deletion and a ban. copies.js has another.

import { RequestError, withoutGaps } from './compose.js';
import { h, write } from './shared.js';

const PAGE_SIZE = 50;
const BAN_DAYS = [1, 7, 30, 0];

/** Ignores the second half of a double click, which would hit whatever has taken the button's place. */
export const button = (part, text, action) => h('button', { part, type: 'button', onclick: ({ detail }) => detail > 1 || action() }, text);

export const quote = (text, part = 'quote') => h('blockquote', { part, dir: 'auto' }, withoutGaps(text));

/** Identifies a ban or a comment, whose id is unique only within its post. */
export const keyOf = ({ user, id, post }) => user ?? `${id} ${post}`;

export const isHidden = ({ status, locked }) => status === 'filtered' && locked === true;

export const statusOf = (t, comment) => t(`moderation.${isHidden(comment) ? 'hidden' : comment.status === 'filtered' ? 'pending' : comment.status}`);

export const labeled = (input, ...text) => h('label', {}, input, h('span', {}, ...text));

export function banLength(t) {
  const days = new Intl.NumberFormat(t.locale, { style: 'unit', unit: 'day', unitDisplay: 'long' });
  const options = BAN_DAYS.map((value) => h('option', { value }, value ? days.format(value) : t('moderation.untilLifted')));
  return Object.assign(h('select', { 'aria-label': t('moderation.length') }, ...options), { value: 7 });
}

/** A modal dialog that runs a task of many requests. After a failure, it continues where the task stopped. */
export class Dialog {
  #queue;
  #seen;
  #done = new Map(); // the outcomes of the steps that need not be repeated
  #kept = new Set(); // the comments with an earlier report or an appeal that the moderator has not seen
  #closing = new AbortController();
  #isRunning = false;
  #parts;

  /**
   * `item`, which shows `comment`, has opened the dialog. `task` is called on each attempt. If it resolves to a message,
   * the dialog closes and announces that. Otherwise it stays open, and shows what it has done.
   */
  constructor(queue, item, comment, { title, action, task }) {
    this.#seen = comment;
    const { t } = this.#queue = queue;
    const p = this.#parts = {
      title: h('p', { part: 'title', role: 'heading', 'aria-level': 2, id: queue.newElementId() }, title),
      fields: h('fieldset'),
      progress: h('progress', { hidden: '', 'aria-label': title }),
      status: h('p', { role: 'status' }),
      note: h('p', { part: 'note', role: 'alert', 'data-bad': '' }),
      cancel: button('action cancel', t('comments.cancel'), () => this.#close()),
      confirm: button('action confirm', '', () => this.#run(task)),
    };
    const refocus = queue.placeOf(item);
    const onclose = () => {
      this.#closing.abort();
      this.element.remove();
      if (!item.isConnected) refocus();
    };
    const buttons = h('div', { class: 'row buttons' }, p.cancel, p.confirm);
    this.element = h('dialog', { part: 'dialog', 'aria-labelledby': p.title.id, onclose }, p.title, p.fields, p.progress, p.status, p.note, buttons);
    this.action = action;
    queue.root.append(this.element);
    this.element.showModal();
    p.cancel.focus();
  }

  /** The event `close` follows later, by when another request could have left. */
  #close() {
    this.#closing.abort();
    this.element.close();
  }

  get fields() {
    return this.#parts.fields;
  }

  set status(text) {
    write(this.#parts.status, text);
  }

  set note(text) {
    write(this.#parts.note, text);
  }

  /** Names the confirming button, or hides it while there is nothing to confirm. */
  set action(text) {
    write(this.#parts.confirm, text ?? '');
    this.#parts.confirm.hidden = !text;
  }

  /** Resolves to all comments that match a query, and to the cells that were unavailable. */
  async find(query) {
    const comments = new Map();
    let cursor;
    let missingCells;
    do {
      this.status = this.#queue.t('list.loading');
      const search = new URLSearchParams({ ...query, limit: PAGE_SIZE, ...(cursor && { cursor }) });
      const page = await this.#queue.call('GET', `comments?${search}`, { expects: 'comments' });
      for (const comment of page.comments) comments.set(keyOf(comment), comment);
      cursor = page.next_cursor;
      missingCells ??= page.missing_cells;
    } while (cursor && this.element.open);
    this.status = '';
    return { comments: [...comments.values()], missingCells };
  }

  /** Returns the step that removes a comment, or none. It closes no earlier report or appeal that the item did not show. */
  #removal(comment, status) {
    const isSeen = ['id', 'post', 'version', 'appeal_reason'].every((field) => comment[field] === this.#seen[field]);
    const isAppealed = comment.appeal_reason !== undefined;
    const keepsReports = !isSeen && (isAppealed || comment.reported_texts.length > 0);
    if (keepsReports) this.#kept.add(keyOf(comment));
    // An appealed comment is hidden already, and any verdict would close its appeal.
    if (isAppealed && !isSeen) return [];
    // Hiding a hidden comment again only closes its appeal and its reports.
    const isOpen = isSeen && (isAppealed || comment.reports > 0);
    if (status === 'filtered' && (comment.status === 'deleted' || (isHidden(comment) && !isOpen))) return [];
    const judge = () => this.#queue.judge(comment, status, { signal: this.#closing.signal, keepsReports });
    return [[keyOf(comment), async () => ((await judge()) ? 'removed' : 'skipped')]];
  }

  /** Bans the authors of `bans`, and then removes `comments`, one request at a time. Closing the dialog stops it. */
  async apply({ bans = [], days, comments = [], status }) {
    const queue = this.#queue;
    const steps = [
      ...bans.map((comment) => [comment.author, () => queue.ban(comment, days, this.#closing.signal).then(() => 'banned')]),
      ...comments.flatMap((comment) => this.#removal(comment, status)),
    ];
    for (const [i, [key, step]] of steps.entries()) {
      if (!this.element.open) return;
      if (steps.length > 1) {
        Object.assign(this.#parts.progress, { hidden: false, max: steps.length, value: i });
        this.#parts.status.ariaLive = 'off'; // a screen reader would fall behind
        this.status = queue.t('moderation.progress', { done: i, total: steps.length });
      }
      if (!this.#done.has(key)) this.#done.set(key, await step());
    }
  }

  async #run(task) {
    const [queue, p] = [this.#queue, this.#parts];
    if (this.#isRunning) return;
    this.#isRunning = p.fields.disabled = true;
    p.confirm.ariaDisabled = true;
    this.note = '';
    try {
      const result = await task();
      if (!this.element.open) return;
      const [total, users, skipped] = ['removed', 'banned', 'skipped'].map((outcome) => [...this.#done.values()].filter((each) => each === outcome).length);
      if (result) {
        this.element.close();
        if (skipped === 0) queue.announce(result);
        return;
      }
      p.cancel.focus();
      write(p.cancel, queue.t('moderation.close'));
      p.progress.hidden = p.fields.hidden = true;
      p.status.ariaLive = null;
      const kept = this.#kept.size > 0 ? ` ${queue.t('moderation.kept', { total: this.#kept.size })}` : '';
      this.status = queue.t('moderation.result', { total, users }) + kept;
      Object.assign(this, { action: null, note: skipped > 0 ? queue.t('moderation.skipped', { total: skipped }) : '' });
    } catch (rejection) {
      if (!this.element.open) return;
      const cells = rejection.problem?.missing_cells;
      this.note = cells ? queue.t('moderation.incomplete', { cells }) : queue.explain(rejection);
      this.action = queue.t(this.#done.size > 0 ? 'moderation.resume' : 'list.again');
    } finally {
      this.#isRunning = false;
      p.confirm.ariaDisabled = null;
    }
  }
}

export function confirmDeletion(queue, item, comment) {
  const { t } = queue;
  const isDeleted = comment.status === 'deleted';
  const dialog = new Dialog(queue, item, comment, {
    title: t(isDeleted ? 'moderation.closing' : 'comments.deleting'),
    action: t(isDeleted ? 'moderation.closeReports' : 'comments.delete'),
    task: () => dialog.apply({ comments: [comment], status: 'deleted' }).then(() => t('comments.deleted')),
  });
  dialog.fields.append(quote(comment.text, 'text'));
}

export function confirmBan(queue, item, comment) {
  const { t } = queue;
  const { author } = comment;
  const [length, hidesAll] = [banLength(t), h('input', { type: 'checkbox' })];
  const task = async () => {
    await dialog.apply({ bans: [comment], days: Number(length.value) });
    if (!hidesAll.checked) return t('moderation.didBan', { name: queue.nameOf(author) });
    const { comments, missingCells } = await dialog.find({ author });
    await dialog.apply({ comments, status: 'filtered' });
    if (missingCells) throw new RequestError({ missing_cells: missingCells });
    return undefined;
  };
  const dialog = new Dialog(queue, item, comment, { title: t('moderation.banning', { name: queue.nameOf(author) }), action: t('moderation.ban'), task });
  dialog.fields.append(h('p', {}, t('moderation.bansHelp')), length, labeled(hidesAll, t('moderation.hideAll')));
}
