// The dialog of `<moderation-queue>` that removes the copies of a text, and bans the commenters.

import { banLength, button, Dialog, keyOf, labeled, quote, statusOf } from './dialogs.js';
import { h, write } from './shared.js';

const LINK_OR_PHONE_NUMBER = /https?:\/\/|\p{Nd}(?:[ -]?\p{Nd}){8}/iu;

/** Honest users also write the same text, such as a greeting, so copies alone are no sign of spam. */
const isSpam = (comment, copies) => LINK_OR_PHONE_NUMBER.test(comment.text) || copies.some((copy) => copy.held_for === 'repeated_text');

/** Groups copies by their exact text. The given text comes first, and then the most frequent. */
function variantsOf(copies, first) {
  const variants = new Map();
  for (const copy of copies) {
    if (!variants.has(copy.text)) variants.set(copy.text, []);
    variants.get(copy.text).push(copy);
  }
  return [...variants].sort(([a, ofA], [b, ofB]) => Number(b === first) - Number(a === first) || ofB.length - ofA.length);
}

/** Lists all copies of a comment's text under all posts, and acts on those that are selected. */
export async function confirmCopies(queue, item, comment) {
  const { t } = queue;
  const verdict = h('select', { 'aria-label': t('moderation.verdict') }, h('option', { value: 'deleted' }, t('comments.delete')), h('option', { value: 'filtered' }, t('moderation.hide')));
  const [bans, length] = [h('input', { type: 'checkbox' }), banLength(t)];
  const chosen = new Set();
  const selected = () => copies.filter((copy) => chosen.has(copy));
  const onePerAuthor = () => [...new Map(selected().filter((copy) => !copy.author_banned).map((copy) => [copy.author, copy])).values()];
  const task = () => dialog.apply({ bans: bans.checked ? onePerAuthor() : [], days: Number(length.value), comments: selected(), status: verdict.value });
  const dialog = new Dialog(queue, item, comment, { title: t('moderation.copies'), action: null, task });
  let found;
  try {
    found = await dialog.find({ text_key: comment.text_key });
  } catch (rejection) {
    dialog.element.close();
    throw rejection;
  }
  if (found.missingCells) dialog.note = t('moderation.incomplete', { cells: found.missingCells });
  // The list lacks the comment itself if it has been deleted or edited.
  const own = found.comments.find((copy) => keyOf(copy) === keyOf(comment)) ?? comment;
  const copies = [own, ...found.comments.filter((copy) => copy !== own)];

  const boxes = new Map(); // the copies that each checkbox stands for
  const [summary, banLabel] = [h('p', { role: 'status' }), h('span')];
  const render = () => {
    for (const [box, members] of boxes) {
      box.checked = members.every((copy) => chosen.has(copy));
      box.indeterminate = !box.checked && members.some((copy) => chosen.has(copy));
    }
    const { size: count } = chosen;
    const visible = copies.filter(({ status }) => status === 'visible').length;
    write(summary, t('moderation.affected', { total: copies.length, visible, posts: new Set(copies.map(({ post }) => post)).size }));
    write(banLabel, t('moderation.banAuthors', { total: onePerAuthor().length }));
    length.hidden = !bans.checked;
    dialog.action = count === 0 ? null : t(verdict.value === 'deleted' ? 'moderation.deleteCopies' : 'moderation.hideCopies', { count });
  };
  const choose = (members, isOn) => {
    for (const copy of members) chosen[isOn ? 'add' : 'delete'](copy);
    render();
  };
  const checkbox = (members, names) => {
    const box = h('input', { type: 'checkbox', ...names, onchange: () => choose(members, box.checked) });
    boxes.set(box, members);
    return box;
  };
  const variants = variantsOf(copies, own.text).map(([text, members]) => {
    const [shown, count] = [quote(text), h('span', { part: 'badge' }, t('comments.count', { count: members.length }))];
    const ids = [shown, count].map((element) => (element.id = queue.newElementId()));
    return h('li', { class: 'variant' }, checkbox(members, { 'aria-labelledby': ids.join(' ') }), shown, count);
  });
  const rows = copies.map((copy) => {
    const [name, status] = [queue.userLink(copy.author), h('span', { part: 'badge' }, statusOf(t, copy))];
    const box = checkbox([copy], { 'aria-label': t('moderation.include'), 'aria-describedby': name.id });
    return h('li', {}, h('div', { class: 'row' }, box, name, queue.postLink(copy), status), variants.length > 1 ? quote(copy.text) : '');
  });
  const selectors = [['selectAll', true], ['selectNone', false]].map(([key, isOn]) => button('action select', t(`moderation.${key}`), () => choose(copies, isOn)));
  dialog.fields.append(
    h('div', { class: 'row' }, h('p', {}, t('moderation.variants', { total: variants.length })), ...selectors),
    h('ol', { role: 'list' }, ...variants),
    summary,
    h('ol', { role: 'list' }, ...rows),
    h('div', { class: 'row' }, verdict, labeled(bans, banLabel), length),
  );
  dialog.fields.addEventListener('change', render);
  choose(isSpam(own, copies) ? copies : [own], true);
}
