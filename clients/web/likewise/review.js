// The items of `<moderation-queue>`: a comment with its context and its buttons, or a ban.

import { confirmCopies } from './copies.js';
import { button, confirmBan, confirmDeletion, isHidden, quote, statusOf } from './dialogs.js';
import { h, write } from './shared.js';

const HELD_FOR = { repeated_text: 'heldRepeated', filter: 'heldFilter', filter_unavailable: 'heldUnchecked', hidden_word: 'heldWord' };

const dateOf = (at) => (locale) => new Date(at).toLocaleString(locale, { dateStyle: 'medium', timeStyle: 'short' });

/** Creates an item whose buttons run one request at a time, and show its failure. */
function item(queue, name, warning = '') {
  const note = h('p', { part: 'note', role: 'alert', 'data-bad': '' }, warning);
  const element = h('article', { tabindex: -1, 'aria-labelledby': name.id });
  let isBusy = false;
  const action = (part, label, run) => {
    const created = button(`action ${part}`, queue.t(label), async () => {
      if (isBusy) return;
      isBusy = true;
      write(note, '');
      try {
        await run();
      } catch (rejection) {
        write(note, queue.explain(rejection));
      }
      isBusy = false;
    });
    created.setAttribute('aria-describedby', name.id);
    return created;
  };
  return { element, note, action };
}

export function banItem(queue, { user, at, until }) {
  const { t } = queue;
  const name = queue.userLink(user);
  const { element, note, action } = item(queue, name);
  const period = t(until ? 'moderation.bannedUntil' : 'moderation.bannedSince', { since: dateOf(at), until: dateOf(until) });
  element.append(
    h('div', { class: 'row' }, name, h('span', { part: 'time' }, period)),
    h('div', { class: 'row' }, action('lift', 'moderation.lift', () => queue.lift(user)), action('author', 'moderation.author', () => queue.show('author', user))),
    note,
  );
  return element;
}

/** Says why a comment needs attention, and who can see it. */
function badgesOf(queue, comment) {
  const { t } = queue;
  const held = HELD_FOR[comment.held_for];
  const reasons = [
    comment.reports > 0 && t('moderation.reports', { count: comment.reports }),
    comment.appeal_reason !== undefined && t('moderation.appealed'),
    held && t(`moderation.${held}`),
  ];
  const facts = [
    !held && (queue.isQueue || comment.status !== 'visible') && statusOf(t, comment),
    comment.author === comment.post_author && t('comments.author'),
    comment.author_banned && t('moderation.banned'),
  ];
  return [[reasons, 'badge reason'], [facts, 'badge']].flatMap(([texts, part]) => texts.filter(Boolean).map((text) => h('span', { part }, text)));
}

export function reviewItem(queue, comment, warning) {
  const { t } = queue;
  const { author, answers, status } = comment;
  const name = queue.userLink(author);
  const { element, note, action } = item(queue, name, warning);
  const isDeleted = status === 'deleted';
  const isAppealed = comment.appeal_reason !== undefined;
  const decide = (verdict, result) => async () => (await queue.judge(comment, verdict)) && queue.announce(t(result));
  const labeled = (part, label, ...content) => h('div', { part }, h('p', { class: 'label' }, t(`moderation.${label}`)), ...content);
  const at = comment.edited_at ?? comment.at;
  const time = h('time', { part: 'time', datetime: at }, t.isolate(dateOf(at)(t.locale)), comment.edited_at ? ` · ${t('comments.edited')}` : '');
  const row = (...children) => h('div', { class: 'row' }, ...children.filter(Boolean));
  element.append(...[
    row(...badgesOf(queue, comment)),
    h('p', { class: 'label' }, t('moderation.post'), ' ', queue.postLink(comment)),
    answers && h('div', { part: 'context' },
      h('p', { class: 'label' }, t('moderation.answers'), ' ', answers.author ? queue.userLink(answers.author) : ''),
      quote(answers.text ?? t('comments.gone'))),
    row(name, time),
    quote(comment.text, 'text'),
    ...comment.reported_texts.map((text) => labeled('context', 'earlier', quote(text))),
    comment.reasons.length > 0 && labeled('context', 'reasons', ...comment.reasons.map((reason) => quote(reason))),
    comment.appeal_reason && labeled('context', 'appeal', quote(comment.appeal_reason)),
    row(
      !isDeleted && (queue.isQueue || status !== 'visible') && action('approve', 'comments.approve', decide('visible', 'comments.approved')),
      !isDeleted && (queue.isQueue || isAppealed || !isHidden(comment))
        && action('hide', isHidden(comment) ? 'moderation.keepHidden' : 'moderation.hide', decide('filtered', 'moderation.hid')),
      action('delete', isDeleted ? 'moderation.closeReports' : 'comments.delete', () => confirmDeletion(queue, element, comment)),
      comment.author_banned
        ? action('lift', 'moderation.lift', () => queue.lift(author))
        : action('ban', 'moderation.ban', () => confirmBan(queue, element, comment)),
      comment.text_key && action('copies', 'moderation.copies', () => confirmCopies(queue, element, comment)),
      action('author', 'moderation.author', () => queue.show('author', author)),
    ),
    note,
  ].filter(Boolean));
  return element;
}
