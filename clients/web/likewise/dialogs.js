// The actions of `<moderation-queue>` that need a confirmation: a deletion, a ban, and the removal of all copies.

import { RequestError } from './compose.js';
import { h, write } from './shared.js';

const PAGE_SIZE = 50;
const BAN_DAYS = [1, 7, 30, 0];

/** Ignores the second half of a double click, which would hit whatever has taken the button's place. */
export const button = (part, text, action) => h('button', { part, type: 'button', onclick: ({ detail }) => detail > 1 || action() }, text);

export const quote = (text, part = 'quote') => h('blockquote', { part, dir: 'auto' }, text);

export const isHidden = ({ status, locked }) => status === 'filtered' && locked === true;

export const statusOf = (t, comment) => t(`moderation.${isHidden(comment) ? 'hidden' : comment.status === 'filtered' ? 'pending' : comment.status}`);

/** Hiding a hidden comment again closes its appeal and its reports. */
const needsHiding = (comment) => !isHidden(comment) || comment.appeal_reason !== undefined || comment.reports > 0;

const labeled = (input, ...text) => h('label', {}, input, h('span', {}, ...text));

function banLength(t) {
  const days = new Intl.NumberFormat(t.locale, { style: 'unit', unit: 'day', unitDisplay: 'long' });
  const options = BAN_DAYS.map((value) => h('option', { value }, value ? days.format(value) : t('moderation.untilLifted')));
  return Object.assign(h('select', { 'aria-label': t('moderation.length') }, ...options), { value: 7 });
}

/** A modal dialog that runs a task of many requests. After a failure, it continues where the task stopped. */
class Dialog {
  #queue;
  #done = new Set(); // the steps that need not be repeated
  #closing = new AbortController();
  #skipped = 0;
  #isRunning = false;
  #parts;

  /** `item` has opened the dialog. `task` is called on each attempt, and resolves to the message that reports it. */
  constructor(queue, item, { title, action, task }) {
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
      for (const comment of page.comments) comments.set(`${comment.id} ${comment.post}`, comment);
      cursor = page.next_cursor;
      missingCells ??= page.missing_cells;
    } while (cursor && this.element.open);
    this.status = '';
    return { comments: [...comments.values()], missingCells };
  }

  /** Bans users, and then gives a verdict on comments, one request at a time. Closing the dialog stops it. */
  async apply({ users = [], days, comments = [], status }) {
    const [queue, { signal }] = [this.#queue, this.#closing];
    const steps = [
      ...users.map((user) => [user, () => queue.ban(user, days, signal)]),
      ...comments.map((comment) => [`${comment.id} ${comment.post}`, () => queue.judge(comment, status, signal)]),
    ];
    for (const [i, [key, step]] of steps.entries()) {
      if (!this.element.open) return;
      if (steps.length > 1) {
        Object.assign(this.#parts.progress, { hidden: false, max: steps.length, value: i });
        this.#parts.status.ariaLive = 'off'; // a screen reader would fall behind
        this.status = queue.t('moderation.progress', { done: i, total: steps.length });
      }
      if (!this.#done.has(key) && await step() === false) this.#skipped += 1;
      this.#done.add(key);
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
      if (this.#skipped === 0 || this.#done.size === 1) {
        this.element.close();
        if (this.#skipped === 0) queue.announce(result);
        return;
      }
      p.cancel.focus();
      write(p.cancel, queue.t('moderation.close'));
      p.progress.hidden = true;
      Object.assign(this, { action: null, status: '', note: queue.t('moderation.skipped', { total: this.#skipped }) });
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
  const dialog = new Dialog(queue, item, {
    title: t(isDeleted ? 'moderation.closing' : 'comments.deleting'),
    action: t(isDeleted ? 'moderation.closeReports' : 'comments.delete'),
    task: () => dialog.apply({ comments: [comment], status: 'deleted' }).then(() => t('comments.deleted')),
  });
  dialog.fields.append(quote(comment.text, 'text'));
}

export function confirmBan(queue, item, author) {
  const { t } = queue;
  const [length, hidesAll] = [banLength(t), h('input', { type: 'checkbox' })];
  const task = async () => {
    await dialog.apply({ users: [author], days: Number(length.value) });
    if (hidesAll.checked) {
      const { comments, missingCells } = await dialog.find({ author });
      await dialog.apply({ comments: comments.filter(needsHiding), status: 'filtered' });
      if (missingCells) throw new RequestError({ missing_cells: missingCells });
    }
    return t('moderation.didBan', { name: queue.nameOf(author) });
  };
  const dialog = new Dialog(queue, item, { title: t('moderation.banning', { name: queue.nameOf(author) }), action: t('moderation.ban'), task });
  dialog.fields.append(h('p', {}, t('moderation.bansHelp')), length, labeled(hidesAll, t('moderation.hideAll')));
}

/** Lists all copies of a comment's text under all posts, and acts on those that stay selected. */
export async function confirmCopies(queue, item, comment) {
  const { t } = queue;
  const verdict = h('select', { 'aria-label': t('moderation.verdict') }, h('option', { value: 'deleted' }, t('comments.delete')), h('option', { value: 'filtered' }, t('moderation.hide')));
  const [bans, length] = [h('input', { type: 'checkbox' }), banLength(t)];
  const boxes = new Map(); // by comment
  const selected = () => [...boxes].filter(([, box]) => box.checked).map(([copy]) => copy);
  // A new ban would replace a longer one.
  const authors = () => [...new Set(selected().filter((copy) => !copy.author_banned).map(({ author }) => author))];
  const task = async () => {
    const comments = selected().filter((copy) => verdict.value === 'deleted' || needsHiding(copy));
    await dialog.apply({ users: bans.checked ? authors() : [], days: Number(length.value), comments, status: verdict.value });
    return t('comments.saved');
  };
  const dialog = new Dialog(queue, item, { title: t('moderation.copies'), action: null, task });
  let found;
  try {
    found = await dialog.find({ text_key: comment.text_key });
  } catch (rejection) {
    dialog.element.close();
    throw rejection;
  }
  if (found.missingCells) dialog.note = t('moderation.incomplete', { cells: found.missingCells });
  const rows = found.comments.map((copy) => {
    boxes.set(copy, h('input', { type: 'checkbox', checked: '', 'aria-label': t('moderation.include') }));
    const [name, status] = [queue.userLink(copy.author), h('span', { part: 'badge' }, statusOf(t, copy))];
    boxes.get(copy).setAttribute('aria-describedby', name.id);
    return h('li', {}, h('div', { class: 'row' }, boxes.get(copy), name, queue.postLink(copy), status), copy.text === comment.text ? '' : quote(copy.text));
  });
  const [summary, banLabel] = [h('p', { role: 'status' }), h('span')];
  const render = () => {
    const { length: count } = selected();
    const visible = selected().filter(({ status }) => status === 'visible').length;
    write(summary, t('moderation.affected', { total: count, visible, posts: new Set(selected().map(({ post }) => post)).size }));
    write(banLabel, t('moderation.banAuthors', { total: authors().length }));
    length.hidden = !bans.checked;
    dialog.action = count === 0 ? null : t(verdict.value === 'deleted' ? 'moderation.deleteCopies' : 'moderation.hideCopies', { count });
  };
  dialog.fields.append(quote(comment.text, 'text'), summary, h('ol', { role: 'list' }, ...rows), h('div', { class: 'row' }, verdict, labeled(bans, banLabel), length));
  dialog.fields.addEventListener('change', render);
  render();
}
