// How `<comment-list>` talks to nodes: requests with retries, the ids of comments, and the form for a draft.

import { h, hex, innerOf, pause, write } from './parts.js';

const ATTEMPTS = 4; // of one request; then the user decides
const DATE_ERROR = 2_000; // how far ahead the client's estimate of the nodes' clock may be

/** A request that failed. `problem` is as in RFC 9457, or empty if no node answered. */
export class Refusal extends Error {
  constructor(problem) {
    super(problem.detail ?? 'no answer');
    this.problem = problem;
  }
}

let lastTime = 0;

/** The requests about one post. Each is safe to repeat. */
export class Requests {
  #inner;
  #base;

  constructor(client, post) {
    this.#inner = innerOf(client);
    this.#base = `/v1/posts/${encodeURIComponent(post)}`;
  }

  /** The nodes' time in ms, as far as it is known. A clock that agrees with them is more exact than their `Date`. */
  now() {
    const [{ time }, date] = [this.#inner.moment(), this.#inner.options().date()];
    return time === null || (date <= time && date > time - DATE_ERROR) ? date : time - 1_000;
  }

  /** A UUID of version 7. Nodes refuse one whose time is far from theirs. */
  newId() {
    const now = Math.round(this.now());
    lastTime = now <= lastTime && now > lastTime - DATE_ERROR ? lastTime + 1 : now; // own comments keep their order
    const random = crypto.getRandomValues(new Uint8Array(10));
    random[0] = 0x70 | (random[0] & 0x0f);
    random[2] = 0x80 | (random[2] & 0x3f);
    return (lastTime.toString(16).padStart(12, '0') + hex(random)).replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  }

  /**
   * Resolves to the answer's body, or rejects with a Refusal. A path without a slash at its start is below the post.
   * `expects` names a member of a proper answer. `delayed` is called before each retry.
   */
  async call(method, path, { body, expects, delayed, asUser = true } = {}) {
    const init = { asUser, cache: 'no-cache', hasOwnLimit: true, isAnswer: expects && ((answer) => expects in answer) };
    if (body) Object.assign(init, { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
    const whole = path.startsWith('/') ? path : `${this.#base}/${path}`;
    for (let attempt = 1; ; attempt += 1) {
      const answer = await this.#inner.ask(method, whole, init).catch(() => null);
      if (answer?.status < 300) return answer.body;
      // A user whose token is refused may still read.
      if (answer?.status === 401 && method === 'GET' && asUser) return this.call(method, path, { expects, asUser: false });
      const mayPass = !answer || (answer.status !== 429 && this.#inner.isTransient(answer));
      if (!mayPass || attempt === ATTEMPTS || this.#inner.isClosed()) {
        throw new Refusal(answer ? { ...answer.body, status: answer.status, retry_after: answer.waitMs / 1_000 } : {});
      }
      delayed?.();
      await pause(this.#inner, this.#inner.waitMs(attempt + 1));
    }
  }

  /**
   * Sends a draft as a new comment. The draft keeps its id until a node has taken it, because an attempt without an
   * answer may have arrived. So no retry makes a second comment, even if the user has changed the text meanwhile.
   */
  async add(draft, text, parent, delayed) {
    const isRetry = Boolean(draft.id);
    draft.id ??= this.newId();
    let comment;
    try {
      comment = await this.call('POST', 'comments', { body: { id: draft.id, text, parent }, expects: 'id', delayed });
    } catch (refusal) {
      // The id has become too old, or another user has sent the draft before.
      if (!(refusal.problem?.field === 'id' || refusal.problem?.status === 409)) throw refusal;
      comment = await this.call('GET', `comments/${draft.id}`, { expects: 'id' }).catch((other) => {
        if (other.problem?.status !== 404) throw other;
      });
      if (!comment || comment.author !== draft.user) {
        draft.id = null;
        if (!isRetry) throw refusal;
        return this.add(draft, text, parent, delayed);
      }
    }
    if (comment.status === 'deleted' || comment.text === text) return comment;
    return this.call('PATCH', `comments/${comment.id}`, { body: { text }, expects: 'id', delayed });
  }
}

/** A tab or a line break is the only control character that a node takes. Pasted text may have others. */
const cleaned = (text) => text.replace(/[\0-\x08\x0b-\x1f\x7f-\x9f]|\p{Surrogate}/gu, '').trim();

/**
 * A form with one text field, or with a question only. `draft.text` follows the field. Only a success empties it.
 *
 * `submit(text, delayed)` does the work, and may reject with a Refusal. `cancel` is optional.
 */
export function makeForm(list, { label, question, action, draft = {}, bytesMax, isOptional, submit, cancel }) {
  const { words } = list;
  const note = h('p', { part: 'note', role: 'status', id: list.newName() });
  const field = question
    ? h('p', { id: list.newName() }, question)
    : h('textarea', { part: 'field', rows: 1, dir: 'auto', 'aria-label': label, placeholder: label, 'aria-describedby': note.id });
  const send = h('button', { part: 'send', ...(question && { 'aria-describedby': field.id }) }, action);
  const buttons = h('div', { class: 'buttons' }, note, send);
  const form = h('form', { part: 'form' }, field, buttons);
  let isBusy = false;
  const say = (text, isBad = false) => {
    write(note, text);
    note.toggleAttribute('data-bad', isBad);
  };
  // Not `disabled`, because that takes the focus away.
  const setBusy = (now) => {
    field.readOnly = isBusy = now;
    send.setAttribute('aria-disabled', now);
  };
  const leave = () => isBusy || cancel?.();
  if (cancel) send.before(h('button', { type: 'button', onclick: leave }, words.cancel));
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
    const text = cleaned(field.value);
    const { length } = new TextEncoder().encode(text);
    if (!question && ((length === 0 && !isOptional) || length > bytesMax)) {
      say(length === 0 ? '' : words.tooLong(Math.ceil(((length - bytesMax) * [...text].length) / length)), true);
      field.focus();
      return;
    }
    setBusy(true);
    say('');
    try {
      await submit(text, () => say(words.delayed));
      Object.assign(draft, { text: undefined, id: null });
      field.value = '';
      say('');
    } catch (refusal) {
      say(list.refused(refusal), true);
    } finally {
      setBusy(false);
    }
  });
  return { element: form, focus: () => (question ? send : field).focus() };
}
