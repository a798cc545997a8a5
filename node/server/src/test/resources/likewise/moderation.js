// `<moderation-queue>` when nodes fail or reject requests. ModerationPageTest covers the normal cases with a real node.

import { defineModerationQueue } from 'likewise';
import { response, equal, eventually, ok, placed, problem, world } from './fakes.js';

const commentOf = (id, more) => ({
  id, post: 'p', author: `by-${id}`, text: `text ${id}`, at: '2030-01-01T00:00:00Z', status: 'pending', version: 'v', author_banned: false, reports: 0, reasons: [], reported_texts: [], ...more,
});
const copiesOf = (...ids) => ids.map((id) => commentOf(id, { text_key: 'k', held_for: 'repeated_text' }));
const greetingOf = (id, text = 'Nice one!') => commentOf(id, { text, text_key: 'k', status: 'visible' });

/** Creates a queue with a node that lists the comments without a verdict. `node.first` precedes it. */
async function moderating(comments, { first, posts, ...options } = {}) {
  const made = world(options);
  const node = { first, more: {}, writes: [], bans: [] };
  const serve = ({ method, path, body }) => {
    const id = path.split('/')[4];
    if (method === 'GET' && path.endsWith('/bans')) return response(200, { bans: node.bans, next_cursor: null });
    if (method === 'GET') return response(200, id ? comments.find((each) => each.id === id) ?? { id, status: 'deleted', author_banned: false } : { comments: [...comments], next_cursor: null, ...node.more });
    const { status = 'ban' } = JSON.parse(body);
    node.writes.push(`${status} ${id}`);
    if (status !== 'ban') comments.splice(comments.findIndex((each) => each.id === id), 1);
    return response(200, { id, status });
  };
  made.net.rules.push((request) => node.first?.(request) || serve(request));
  const element = placed(defineModerationQueue, made.client, {}, { posts });
  const all = (selector) => [...element.shadowRoot?.querySelectorAll(selector) ?? []].filter((each) => each.checkVisibility());
  const texts = (selector) => all(selector).map(({ textContent }) => textContent).filter(Boolean).join('|');
  const until = (selector, expected) => eventually(made.clock, () => texts(selector) === expected).catch(() => equal(texts(selector), expected, selector));
  const click = async (selector) => {
    await eventually(made.clock, () => all(selector).length > 0, selector);
    all(selector)[0].click();
    await made.clock.advance(100);
  };
  await eventually(made.clock, () => made.net.requests.length > 0);
  await made.clock.advance(100);
  return { ...made, node, all, texts, until, click };
}

const COPIES = '[part~=action][part~=copies]';
const CONFIRM = '[part~=confirm]';
const RESULT = 'dialog > [role=status]';

export const tests = {
  async 'the second half of a double click decides nothing'() {
    const { clock, node, all, click } = await moderating([commentOf('a'), commentOf('b')]);
    await click('[part~=approve]');
    all('[part~=approve]')[0].dispatchEvent(new MouseEvent('click', { detail: 2 }));
    await clock.advance(1_000);
    equal(node.writes, ['visible a']);
  },

  async 'a failed verdict is reported, and keeps the comment'() {
    const { node, until, click } = await moderating([commentOf('a')]);
    node.first = ({ method }) => method === 'PUT' && problem(503, 'unavailable');
    await click('[part~=hide]');
    await until('article :is([part=text], [part=note])', 'text a|The server did not respond. Please try again.');
  },

  async 'an approval that a hidden word overrules asks for another'() {
    const { node, until, click } = await moderating([commentOf('a')]);
    node.first = ({ method }) => method === 'PUT' && response(200, { id: 'a', status: 'filtered' });
    await click('[part~=approve]');
    await until('article [part=note]', 'The post’s author hides a word in this comment. Approve it again to show it anyway.');
  },

  async 'the removal of copies continues after a failure, and repeats nothing'() {
    const { clock, node, all, until, click } = await moderating(copiesOf('a', 'b', 'c'));
    await click(COPIES);
    await click('dialog label');
    node.first = ({ path }) => path.endsWith('/b/status') && problem(503, 'unavailable');
    await click(CONFIRM);
    await until(`dialog > [role], ${CONFIRM}`, 'Remove all copies|4 of 6 steps done|The server did not respond. Please try again.|Continue');
    node.first = null;
    await click(CONFIRM);
    await until(RESULT, 'Comments removed: 3. Users banned: 3.');
    await click('[part~=cancel]');
    await eventually(clock, () => all('dialog, article').length === 0);
    equal(node.writes, ['ban by-a', 'ban by-b', 'ban by-c', 'deleted a', 'deleted b', 'deleted c']);
  },

  async 'the removal of copies waits for Retry-After, and skips an edited comment'() {
    const { net, node, until, click } = await moderating(copiesOf('a', 'b', 'c'));
    await click(COPIES);
    const attempts = () => net.requests.filter(({ path }) => path.endsWith('/a/status'));
    node.first = ({ path }) => (path.endsWith('/b/status') ? problem(409, 'conflict')
      : path.endsWith('/a/status') && attempts().length === 1 && problem(429, 'rate-limited', { 'Retry-After': '3' }));
    await click(CONFIRM);
    await until('dialog [part=note], dialog button', 'Done. Comments that were skipped because they had changed: 1|Close');
    equal(node.writes, ['deleted a', 'deleted c']);
    ok(attempts()[1].at - attempts()[0].at >= 3_000, 'the retry waits');
  },

  async 'a deselected copy, a hidden copy and an existing ban are left alone'() {
    const copies = copiesOf('a', 'b', 'c');
    Object.assign(copies[1], { author_banned: true });
    Object.assign(copies[2], { status: 'filtered', locked: true });
    const { node, all, until, click } = await moderating(copies);
    await click(COPIES);
    await click('dialog li input');
    all('dialog select')[0].value = 'filtered';
    await click('dialog label');
    await click(CONFIRM);
    await until(RESULT, 'Comments removed: 1. Users banned: 1.');
    equal(node.writes, ['ban by-c', 'filtered b']);
  },

  async 'of an ordinary text only the comment itself is selected, and each variant can be added'() {
    const { clock, node, all, until, click } = await moderating([greetingOf('a', 'Nice one 1488'), greetingOf('b', 'NICE ONE'), greetingOf('c'), greetingOf('d')]);
    await click(COPIES);
    await until(`.variant > *, ${CONFIRM}`, 'Nice one 1488|1 comment|Nice one!|2 comments|NICE ONE|1 comment|Delete 1 comment');
    await click('[part~=select]');
    await until(CONFIRM, 'Delete 4 comments');
    await click('[part~=select]:last-child');
    await until(CONFIRM, '');
    await click('.variant:nth-child(2) input');
    await click('dialog label');
    await click(CONFIRM);
    await eventually(clock, () => all('fieldset').length === 0);
    equal(node.writes, ['ban by-c', 'ban by-d', 'deleted c', 'deleted d']);
  },

  async 'all copies of an advertisement are selected'() {
    for (const [text, expected] of [['See https://ad.example', '2 comments'], ['Call +1 555 010 9999', '2 comments'], ['100000 fans!', '1 comment']]) {
      const { until, click } = await moderating([greetingOf('a', text), greetingOf('b', text)]);
      await click(COPIES);
      await until(CONFIRM, `Delete ${expected}`);
      await click('[part~=cancel]');
    }
  },

  async 'recent comments are folded only if they are held as repeated text'() {
    const { until, click } = await moderating([greetingOf('a'), greetingOf('b'), ...copiesOf('c', 'd')]);
    await click('[value=recent]');
    await until('[part=text], summary', 'Nice one!|Nice one!|text c|1 more copy in this list');
  },

  async 'a commenter who has deleted the reported copy is banned with the others'() {
    const comments = copiesOf('a', 'b');
    comments[0].status = 'deleted';
    const { node, until, click } = await moderating(comments);
    node.more = { comments: [comments[1]] };
    await click(COPIES);
    await click('dialog label');
    await click(CONFIRM);
    await until(RESULT, 'Comments removed: 2. Users banned: 2.');
    equal(node.writes, ['ban by-a', 'ban by-b', 'deleted a', 'deleted b']);
  },

  async 'a ban from a stale item only extends an existing ban'() {
    for (const [until, isDeleted, expected] of [[undefined, false, []], ['2999-01-01T00:00:00Z', true, []], ['1970-01-02T00:00:00Z', false, ['ban by-a']]]) {
      const comments = [commentOf('a')];
      const { clock, node, all, click } = await moderating(comments);
      comments.splice(0, 1, ...(isDeleted ? [] : [commentOf('a', { author_banned: true })]));
      node.bans = [{ user: 'by-a', until }];
      await click('[part~=ban]');
      await click(CONFIRM);
      await eventually(clock, () => all('dialog').length === 0 && all('[part~=lift]').length === 1);
      equal(node.writes, expected, `${until}`);
    }
  },

  async 'a very tall text hides neither its words nor the buttons'() {
    const [gap, lines] = ['\n \u200b'.repeat(1_000), '.\n'.repeat(4_000)];
    const { all, until } = await moderating([commentOf('a', { text: `Nice${gap}\nabuse` }), commentOf('b', { text: lines, reported_texts: [lines] })]);
    await until('li:first-child [part=text]', 'Nice\n\nabuse');
    ok(all('article')[1].offsetHeight < 1_200, `${all('article')[1].offsetHeight} px`);
  },

  async 'closing the dialog stops the removal'() {
    const { clock, node, click } = await moderating(copiesOf('a', 'b', 'c'));
    await click(COPIES);
    node.first = ({ path }) => path.endsWith('/b/status') && problem(429, 'rate-limited', { 'Retry-After': '3' });
    await click(CONFIRM);
    await click('[part~=cancel]');
    node.first = null;
    await clock.advance(60_000);
    equal(node.writes, ['deleted a']);
  },

  async 'an unavailable cell is named, and a ban can be completed after it has returned'() {
    const comments = [commentOf('a')];
    const { node, until, click } = await moderating(comments);
    node.more = { missing_cells: ['c1', 'c2'] };
    const warning = 'The list is incomplete, because these cells are unavailable: c1 and c2';
    await click('[value=queue]');
    await until('[part=note], [part=more]', `${warning}|Try again`);
    await click('[part~=ban]');
    await click('dialog label');
    await click(CONFIRM);
    await until(`dialog [part=note], ${CONFIRM}`, `${warning}|Continue`);
    node.more = {};
    comments.push(commentOf('late', { author: 'by-a' }));
    await click(CONFIRM);
    await until(RESULT, 'Comments removed: 2. Users banned: 1.');
    equal(node.writes, ['ban by-a', 'filtered a', 'filtered late']);
  },

  async 'the title and the URL of a post cannot inject anything'() {
    const posts = () => ({ p: { title: '<b>x</b>', url: 'javascript:alert(1)' } });
    const { all, until } = await moderating([commentOf('a')], { posts });
    await until('[part=post]', '<b>x</b>');
    equal(all('a, b').length, 0);
  },

  async 'the queue appears after a sign-in with the dialog of the page'() {
    let token = null;
    const first = ({ headers }) => !headers.Authorization && problem(401, 'unauthorized');
    const { until, click } = await moderating([commentOf('a')], { first, user: null, token: () => token, signIn: () => { token = 't'; } });
    await click('[part=sign-in]');
    await until('[part=text], [part=sign-in]', 'text a');
  },

  async 'disabled comments name the setting, and are not requested again'() {
    const first = () => response(403, { type: '/problems/feature-disabled', status: 403, feature: 'comments' });
    const { clock, net, until } = await moderating([], { first });
    await until('[part=hint], button', 'Comments are turned off. To turn them on, add “comments” to the server setting “features”.');
    await clock.advance(60_000);
    equal(net.requests.length, 1);
  },
};
