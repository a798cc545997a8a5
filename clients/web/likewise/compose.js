// Composing comments in `<comment-list>`: requests with retries, comment ids, and the form for a draft.

import { after } from './display.js';
import { hex, isTransient, jsonBody } from './protocol.js';
import { h, internalsOf, pause, write } from './shared.js';

const ATTEMPTS = 4; // per request; after that the user decides whether to retry
const LIMITED_READ_ATTEMPTS = 12; // a read that is rate-limited needs only patience
const CLOCK_ERROR_MS = 2_000; // how far ahead the client's estimate of the nodes' clock may be

/** A failed request. `problem` follows RFC 9457, or is empty if no node responded. */
export class RequestError extends Error {
  constructor(problem) {
    super(problem.detail ?? 'no response');
    this.problem = problem;
  }
}

const PROBLEM_TYPES = { banned: 'banned', 'comments-closed': 'closed', 'rejected-by-filter': 'filtered' };
const PROBLEM_STATUSES = { 401: 'signedOut', 403: 'forbidden', 404: 'gone', 413: 'tooLong', 429: 'limited' };

/** Explains why a request failed. A problem's `detail` is for developers, and always in English. */
export function explain(t, { status, type = '', field, retry_after: seconds }, { isEdit } = {}) {
  const slug = type.split('/').at(-1);
  const reason = PROBLEM_TYPES[slug] ?? (isEdit && slug === 'not-allowed' ? 'tooLate' : PROBLEM_STATUSES[status])
    ?? (status === 409 && field === 'version' ? 'edited' : status < 500 ? 'rejected' : 'unavailable');
  return t(`problem.${reason}`, { when: after(seconds || 1) });
}

let lastTime = 0;

/** The requests for one post, all of which are safe to retry. */
export class Requests {
  #internals;
  #base;

  constructor(client, post) {
    this.#internals = internalsOf(client);
    this.#base = `/v1/posts/${encodeURIComponent(post)}`;
  }

  /** Estimates the nodes' time in ms. Prefers the local clock if it agrees, because `Date` has only whole seconds. */
  now() {
    const [{ time }, date] = [this.#internals.timestamp(), this.#internals.options().date()];
    return time === null || (date <= time && date > time - CLOCK_ERROR_MS) ? date : time - 1_000;
  }

  /** Returns a version 7 UUID. Nodes replace or reject a time that is far from their own. */
  newId() {
    const now = Math.round(this.now());
    lastTime = now <= lastTime && now > lastTime - CLOCK_ERROR_MS ? lastTime + 1 : now; // keeps own comments in order
    const random = crypto.getRandomValues(new Uint8Array(10));
    random[0] = 0x70 | (random[0] & 0x0f);
    random[2] = 0x80 | (random[2] & 0x3f);
    return (lastTime.toString(16).padStart(12, '0') + hex(random)).replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  }

  /**
   * Resolves to the response body, or rejects with a RequestError. A path without a leading slash is relative to the
   * post. `expects` names a field that a valid body must have. `delayed` is called before each retry. A write
   * that is rate-limited is not retried, because its limit can last for a minute, which the user should be told.
   */
  async call(method, path, { body, expects, delayed, asUser = true, attempts = ATTEMPTS } = {}) {
    const isRead = method === 'GET';
    const init = { asUser, hasOwnLimit: !isRead, isValid: expects && ((response) => expects in response) };
    if (body) Object.assign(init, jsonBody(body));
    const fullPath = path.startsWith('/') ? path : `${this.#base}/${path}`;
    for (let attempt = 1; ; attempt += 1) {
      const response = await this.#internals.request(method, fullPath, init).catch(() => null);
      if (response?.status < 300) return response.body;
      // A user whose token is rejected can still read anonymously.
      if (response?.status === 401 && isRead && asUser) return this.call(method, path, { expects, asUser: false });
      const limit = response?.status !== 429 ? attempts : isRead ? Math.max(attempts, LIMITED_READ_ATTEMPTS) : 1;
      if ((response && !isTransient(response)) || attempt >= limit || this.#internals.isClosed()) {
        throw new RequestError(response ? { ...response.body, status: response.status, retry_after: response.waitMs / 1_000 } : {});
      }
      delayed?.();
      await pause(this.#internals, this.#internals.retryDelayMs(attempt + 1));
    }
  }

  /**
   * Sends a draft as a new comment. The draft keeps its id until a node has accepted it, because an attempt without a
   * response may have succeeded. A retry therefore never creates a second comment, even if the text has changed.
   */
  async add(draft, text, parent, delayed) {
    const isRetry = Boolean(draft.id);
    draft.id ??= this.newId();
    let comment;
    try {
      comment = await this.call('POST', 'comments', { body: { id: draft.id, text, parent }, expects: 'id', delayed });
    } catch (rejection) {
      // The id has become too old, or another user has already sent the draft.
      if (!(rejection.problem?.field === 'id' || rejection.problem?.status === 409)) throw rejection;
      comment = await this.call('GET', `comments/${draft.id}`, { expects: 'id' }).catch((other) => {
        if (other.problem?.status !== 404) throw other;
      });
      if (!comment || comment.author !== draft.user) {
        draft.id = null;
        if (!isRetry) throw rejection;
        return this.add(draft, text, parent, delayed);
      }
    }
    if (comment.status === 'deleted' || comment.text === text) return comment;
    return this.call('PATCH', `comments/${comment.id}`, { body: { text }, expects: 'id', delayed });
  }
}

/** Removes control characters other than tab and newline, which pasted text may contain and nodes reject. */
const sanitize = (text) => text.replace(/[\0-\x08\x0b-\x1f\x7f-\x9f]|\p{Surrogate}/gu, '').trim();

/**
 * Creates a form with one text field, or with only a question. `draft.text` mirrors the field and is cleared only on
 * success. `submit(text, delayed)` may reject with a RequestError. `cancel` is optional.
 */
export function makeForm(list, { label, question, action, draft = {}, bytesMax, isOptional, isEdit, submit, cancel }) {
  const { t } = list;
  const note = h('p', { part: 'note', role: 'status', id: list.newElementId() });
  const field = question
    ? h('p', { id: list.newElementId() }, question)
    : h('textarea', { part: 'field', rows: 1, dir: 'auto', 'aria-label': label, placeholder: label, 'aria-describedby': note.id });
  const send = h('button', { part: 'send', ...(question && { 'aria-describedby': field.id }) }, action);
  const buttons = h('div', { class: 'buttons' }, note, send);
  const form = h('form', { part: 'form' }, field, buttons);
  let isBusy = false;
  const showNote = (text, isError = false) => {
    write(note, text);
    note.toggleAttribute('data-bad', isError);
  };
  // Avoids `disabled`, which would remove the focus.
  const setBusy = (now) => {
    field.readOnly = isBusy = now;
    send.setAttribute('aria-disabled', now);
  };
  const leave = () => isBusy || cancel?.();
  if (cancel) send.before(h('button', { type: 'button', onclick: leave }, t('comments.cancel')));
  field.value = draft.text ?? '';
  field.addEventListener('input', () => { draft.text = field.value; });
  form.addEventListener('keydown', (event) => {
    if (event.isComposing) return; // the key belongs to the input method
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) form.requestSubmit();
    else if (event.key === 'Escape' && cancel) leave();
    else return;
    event.preventDefault();
  });
  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    if (isBusy) return;
    const text = sanitize(field.value);
    const { length } = new TextEncoder().encode(text);
    if (!question && ((length === 0 && !isOptional) || length > bytesMax)) {
      showNote(length === 0 ? '' : t('comments.tooLong', { count: Math.ceil(((length - bytesMax) * [...text].length) / length) }), true);
      field.focus();
      return;
    }
    setBusy(true);
    showNote('');
    try {
      await submit(text, () => showNote(t('button.delayed')));
      Object.assign(draft, { text: undefined, id: null });
      field.value = '';
      showNote('');
    } catch (rejection) {
      list.showRejection(note, rejection, { isEdit });
    } finally {
      setBusy(false);
    }
  });
  return { element: form, focus: () => (question ? send : field).focus() };
}

/** Shortens each run of blank lines to one, so that it cannot push the rest of a text out of sight. */
export const withoutGaps = (text) => text.replace(/\n[\s\p{DI}\u2800]*\n/gu, '\n\n');
