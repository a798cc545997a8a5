// `<comment-list>` when nodes fail or reject requests. CommentsPageTest covers the normal cases with real nodes.

import { defineCommentList } from 'likewise';
import { response, networkError, equal, eventually, ok, placed, problem, sockets, world } from './fakes.js';

const NODES_TIME = Date.parse('2030-01-01T00:00:00Z'); // far from the page's clock
const isAdd = ({ method, path }) => method === 'POST' && path.endsWith('/comments');
const isPage = ({ method, path }) => method === 'GET' && path.endsWith('/comments');
const commentOf = (id, text, more) => ({ id, text, author: 'u1', at: '2030-01-01T00:00:00Z', status: 'visible', likes: 0, replies: 0, ...more });

/** Creates a list for p1, with a node that accepts each id once. */
async function listing({ comments = [], cursor = null, before = () => {}, ready = 'form', page = {}, me = {}, attributes = {}, ...options } = {}) {
  const made = world({ pollMs: 6e6, livePollMs: 6e6, ...options });
  const node = { losesResponse: false };
  before(made.net);
  const serve = ({ method, path, body }) => {
    const success = (json) => response(200, structuredClone(json), { Date: new Date(NODES_TIME).toUTCString() });
    if (path === '/v1/me/settings') return success({ user: 'u1', ...me });
    if (isPage({ method, path })) return success({ count: comments.reduce((sum, { replies }) => sum + 1 + replies, 0), comments, next_cursor: cursor, settings: { comments: 'on' }, ...page });
    if (method === 'PATCH') return success(Object.assign(comments.find(({ id }) => path.endsWith(id)), JSON.parse(body)));
    if (!isAdd({ method, path })) return undefined;
    const { id, text } = JSON.parse(body);
    if (!comments.some((other) => other.id === id)) comments.unshift(commentOf(id, text));
    return node.losesResponse ? networkError() : success(comments.find((other) => other.id === id));
  };
  made.net.rules.push((request) => node.first?.(request) ?? serve(request));
  const element = placed(defineCommentList, made.client, { post: 'p1', ...attributes });
  const one = (part) => element.shadowRoot?.querySelector(`[part~=${part}]`);
  const texts = () => [...element.shadowRoot.querySelectorAll('[part=text]')].map((text) => text.textContent);
  await eventually(made.clock, () => made.net.requests.some(isPage) && one(ready)?.hidden === false);
  const send = async (text) => {
    one('field').value = text;
    one('field').dispatchEvent(new Event('input'));
    one('send').click();
    await made.clock.advance(20_000);
  };
  return { ...made, node, comments, element, one, texts, send };
}

export const tests = {
  async 'an id is a UUID of version 7 by the clock of the nodes'() {
    const { comments, send } = await listing();
    await send('hello');
    const [{ id }] = comments;
    ok(/^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/.test(id), id);
    ok(Math.abs(parseInt(id.replace('-', '').slice(0, 12), 16) - NODES_TIME) < 5_000, `the time of ${id}`);
  },

  async 'a run of blank lines is shown as one'() {
    const { texts } = await listing({ comments: [commentOf('c1', `one\ntwo\n\nthree${'\n'.repeat(4_900)}four`)] });
    equal(texts(), ['one\ntwo\n\nthree\n\nfour']);
  },

  async 'a moderator is told where a held comment is approved'() {
    for (const [status, expected] of [['pending', 'Hidden until it is approved in the moderation queue.'], ['restricted', 'Awaits approval by the post’s author']]) {
      const { one } = await listing({ comments: [commentOf('c1', 'held', { author: 'u2', status })] });
      equal([one('status').textContent, one('approve')], [expected, null]);
    }
  },

  async 'an approval names the version on screen, and a rejected one shows the current comment'() {
    const waiting = commentOf('c1', 'harmless', { author: 'u2', status: 'restricted', version: 'v1' });
    const { net, node, clock, element, one, texts } = await listing({ comments: [waiting], page: { post_author: 'u1' }, ready: 'approve' });
    const reject = async (status, details, current) => {
      node.first = ({ method, path }) => {
        if (method === 'PUT') return response(status, { status, ...details });
        return path.endsWith('/c1') ? response(200, { ...waiting, ...current }) : undefined;
      };
      one('approve').click();
      await clock.advance(1_000);
    };

    await reject(409, { field: 'version' }, { text: 'edited', version: 'v2' });
    equal(texts(), ['edited']);
    equal(element.shadowRoot.querySelector('article [part=note]').textContent, 'This comment was edited. Please read it again.');
    await reject(403, { detail: 'locked' }, { text: 'edited', version: 'v2', locked: true });
    equal([one('approve'), one('status').textContent], [null, 'Hidden by a moderator.']);
    equal(net.requests.filter(({ method }) => method === 'PUT').map(({ body }) => JSON.parse(body).version), ['v1', 'v2']);
  },

  async 'a draft without a response is kept, and is one comment even if its text changes'() {
    const { net, node, comments, one, texts, send } = await listing();
    node.losesResponse = true;
    await send('helo');
    equal([one('field').value, one('note').textContent], ['helo', 'The server did not respond. Please try again.']);
    equal(net.requests.filter(isAdd).length, 4);
    node.losesResponse = false;
    await send('hello');
    equal(comments.map(({ text }) => text), ['hello']);
    equal([texts(), one('field').value, one('title').textContent], [['hello'], '', '1 comment']);
    await send('hello');
    equal(comments.length, 2, 'the next draft is another comment');
  },

  async 'each error has its own message, and keeps the draft'() {
    const { net, node, one, send } = await listing();
    for (const [rejection, words] of [
      [problem(403, 'comments-closed'), 'You cannot comment on this post.'],
      [problem(403, 'rejected-by-filter'), 'This was not accepted. Please use other words.'],
      [problem(401, 'unauthorized'), 'Please sign in, and try again.'],
      [problem(429, 'too-many-requests', { 'Retry-After': '7' }), 'That was too fast. Try again in 7 seconds.'],
    ]) {
      node.first = (request) => (isAdd(request) ? rejection : undefined);
      await send('mine');
      equal([one('field').value, one('note').textContent], ['mine', words]);
    }
    equal(net.requests.filter(isAdd).length, 4, 'a rejected request is not retried');
  },

  async 'text that is too long or empty is not sent'() {
    const { net, one, send } = await listing();
    await send(' \n');
    await send('ä'.repeat(5_010));
    equal([net.requests.filter(isAdd), one('note').textContent], [[], 'This is too long. Remove about 10 characters.']);
  },

  async 'a draft outlives a new client'() {
    const { clock, again, element, one } = await listing();
    one('field').value = 'half a thought';
    one('field').dispatchEvent(new Event('input'));
    defineCommentList(again(), { name: element.localName });
    await eventually(clock, () => one('form')?.hidden === false);
    equal(one('field').value, 'half a thought');
  },

  async 'a user who signs in on another page can write after coming back'() {
    let token = null;
    const { clock, net, comments, one, send } = await listing({ user: null, token: () => token, signIn: '/login', ready: 'hint' });
    equal([one('hint').textContent, one('sign-in').getAttribute('href'), one('form').hidden], ['Sign in to write a comment.', '/login', true]);
    token = 't1';
    document.dispatchEvent(new Event('visibilitychange'));
    await eventually(clock, () => !one('form').hidden);
    await send('hello');
    equal([comments.length, net.requests.find(isAdd).headers.Authorization, one('hint').hidden], [1, 'Bearer t1', true]);
  },

  async 'a user who signs in through a dialog continues in the field'() {
    let token = null;
    const { clock, element, one } = await listing({ user: null, token: () => token, signIn: async () => { token = 't1'; }, ready: 'hint' });
    one('sign-in').focus();
    one('sign-in').click();
    await eventually(clock, () => !one('form').hidden);
    ok(element.shadowRoot.activeElement === one('field'), 'the field has the focus');
  },

  async 'an expired sign-in is renewed in another tab, which keeps the draft'() {
    const { node, one, send } = await listing({ signIn: '/login' });
    node.first = (request) => (isAdd(request) ? problem(401, 'unauthorized') : undefined);
    await send('mine');
    const link = one('note').firstChild;
    equal([one('field').value, link.textContent, link.getAttribute('href'), link.target], ['mine', 'Please sign in, and try again.', '/login', '_blank']);
  },

  async 'a banned user is told so once, and keeps the draft and the token'() {
    let fetched = 0;
    const { clock, net, node, one, send } = await listing({ token: () => `t${fetched += 1}`, comments: [commentOf('a', 'one', { author: 'u2' })] });
    const message = 'You are banned from taking part on this site.';
    node.first = ({ method, path }) => (method !== 'GET' && path.includes('/comments') ? response(403, { type: '/problems/banned', status: 403, detail: 'for developers' }) : undefined);
    await send('mine');
    equal([one('field').value, one('note').textContent, one('form').hidden], ['mine', message, false]);
    one('like').click();
    await clock.advance(20_000);
    equal([one('comment').querySelector('[part=note]').textContent, one('like').ariaPressed], [message, 'false']);
    equal([net.requests.filter(({ method, path }) => method !== 'GET' && path.includes('/comments')).length, fetched], [2, 1]);
  },

  async 'an author appeals once, even if the response is lost'() {
    for (const isLost of [false, true]) {
      const hidden = commentOf('a', 'one', { status: 'filtered', locked: true, appeal: 'available' });
      const { clock, net, node, one } = await listing({ comments: [hidden], ready: 'appeal' });
      node.first = ({ path }) => {
        if (path.endsWith('/comments/a')) return response(200, hidden);
        if (!path.endsWith('/comments/a/appeal')) return undefined;
        if (hidden.appeal === 'pending') return problem(409, 'conflict');
        hidden.appeal = 'pending';
        return isLost ? networkError() : response(200, hidden);
      };
      equal(one('status').textContent, 'Hidden by a moderator. Only you see this.');
      one('appeal').click();
      one('comment').querySelector('textarea').value = 'It is\na quote';
      one('comment').querySelector('[part=send]').click();
      await clock.advance(5_000);
      equal([one('status').textContent, one('appeal'), one('comment').querySelector('form')], ['Only you see this. A moderator will review your appeal.', null, null]);
      const { method, body } = net.requests.find(({ path }) => path.endsWith('/appeal'));
      equal([method, body], ['POST', '{"reason":"It is a quote"}']);
    }
  },

  async 'a rejected appeal is final'() {
    const { one } = await listing({ comments: [commentOf('a', 'one', { status: 'filtered', appeal: 'rejected' })] });
    equal([one('status').textContent, one('appeal')], ['Only you see this. Your appeal was rejected.', null]);
  },

  async 'only the comments of others can be reported'() {
    const { element } = await listing({ comments: [commentOf('mine', 'one'), commentOf('other', 'two', { author: 'u2' })] });
    equal([...element.shadowRoot.querySelectorAll('[part~=report]')].map((button) => button.closest('li').dataset.id), ['other']);
  },

  async 'names and avatars replace ids without moving a comment'() {
    const calls = [];
    const profiles = (users) => new Promise((resolve) => { calls.push({ users, resolve }); });
    const at = '2029-01-01T00:00:00Z'; // shown as a date, which does not change during the test
    const comments = [commentOf('a', 'one', { author: 'u2', at, mention: 'u3', pinned: true }), commentOf('b', 'two', { author: 'u2', at })];
    const { clock, element, one } = await listing({ comments, profiles });
    const all = (selector) => [...element.shadowRoot.querySelectorAll(selector)];
    const places = () => all('li, time, footer, [part=avatar], [part=text] span').map((each) => each.getBoundingClientRect());
    await clock.advance(120_000);
    equal([calls.map(({ users }) => users), one('name').textContent, one('mention').textContent], [[['u2', 'u3']], 'u2', '@u3']);
    const before = places();
    const name = '<img src=x> '.repeat(50).trim();
    calls[0].resolve({ u2: { name, avatar: 'data:image/svg+xml,<svg xmlns="http://www.w3.org/2000/svg" width="900" height="90"/>' }, u3: { name, avatar: 'data:,' } });
    await eventually(clock, () => all('img')[0]?.complete);
    equal([one('name').textContent, one('mention').textContent, all('img').length], [name, `@${name}`, 2]);
    equal(places(), before);
  },

  async 'names and mentions link to profiles'() {
    const profiles = () => ({ u2: { name: 'Ann', url: '/u/ann' }, u3: { url: '/u/3' }, u4: { name: '<a href=/x>Eve</a>', url: 'javascript:1' } });
    const comments = [commentOf('a', 'one', { author: 'u2', mention: 'u3' }), commentOf('b', 'two', { author: 'u4', mention: 'u4' })];
    const { clock, element, one } = await listing({ comments, profiles });
    await eventually(clock, () => one('name').textContent === 'Ann');
    const links = [...element.shadowRoot.querySelectorAll(':is([part=name], [part=mention]) a')];
    equal(links.map((link) => [link.textContent, link.getAttribute('href')]), [['Ann', '/u/ann'], ['@u3', '/u/3']]);
  },

  async 'an avatar that fails to load leaves the initial'() {
    const { clock, one } = await listing({ comments: [commentOf('a', 'one')], profiles: () => ({ u1: { name: 'éva', avatar: 'data:,' } }) });
    await eventually(clock, () => one('name').textContent === 'éva' && one('avatar').children.length === 0);
    equal(getComputedStyle(one('avatar'), '::before').content, '"É"');
  },

  async 'a failed read shows an error, and is retried on a click'() {
    let isDown = true;
    const before = (net) => net.rules.push((request) => (isDown && isPage(request) ? problem(503, 'not-readable') : undefined));
    const { clock, element, texts } = await listing({ comments: [commentOf('a', 'one')], before });
    ok(element.shadowRoot.textContent.includes('The comments could not be loaded.'), 'the error is shown');
    isDown = false;
    [...element.shadowRoot.querySelectorAll('button')].find((button) => button.textContent === 'Try again').click();
    await clock.advance(100);
    equal(texts(), ['one']);
  },

  async 'a short list loads new comments automatically, a long one only offers them'() {
    for (const cursor of [null, 'next']) {
      const { opened, FakeSocket } = sockets();
      const { clock, client, comments, one, texts } = await listing({ comments: [commentOf('a', 'one')], cursor, sockets: true, WebSocket: FakeSocket });
      client.focus('p1');
      await eventually(clock, () => opened.length > 0);
      opened[0].say({ type: 'hello', posts_max: 10 });
      comments.unshift(commentOf('b', 'two'));
      opened[0].say({ type: 'count', post: 'p1', count: 0, comment_count: 2 });
      await clock.advance(3_000);
      equal([one('title').textContent, texts(), one('more').hidden], ['2 comments', cursor ? ['one'] : ['two', 'one'], !cursor]);
    }
  },

  async 'a post stays in focus while one of its elements can be seen'() {
    const { opened, FakeSocket } = sockets();
    const { clock, client, element } = await listing({ sockets: true, WebSocket: FakeSocket });
    await eventually(clock, () => opened.length > 0);
    opened[0].say({ type: 'hello', posts_max: 10 });
    client.observe(element.parentElement, 'p1')();
    await clock.advance(100);
    equal(opened[0].sent.map(({ type }) => type), ['subscribe']);
  },

  async 'a rejected like of a comment is rolled back'() {
    const { clock, node, one } = await listing({ comments: [commentOf('a', 'one', { likes: 2 })] });
    node.first = ({ path }) => (path.endsWith('/like') ? problem(404, 'not-found') : undefined);
    one('like').click();
    equal(one('like').ariaLabel, 'Like, 3 likes');
    await clock.advance(100);
    equal([one('like').ariaLabel, one('comment').querySelector('[part=note]').textContent], ['Like, 2 likes', 'This comment is no longer there.']);
  },

  async 'a rate-limited read waits as long as it is told, and is retried without a click'() {
    let rejections = 8;
    const before = (net) => net.rules.push((request) => isPage(request) && (rejections -= 1) >= 0 && problem(429, 'too-many-requests', { 'Retry-After': '2' }));
    const { net, texts } = await listing({ comments: [commentOf('a', 'one')], before, retryMaxMs: 500 });
    const times = net.requests.filter(isPage).map(({ at }) => at);
    equal([texts(), times.length, times.slice(1).filter((at, i) => at - times[i] < 2_000)], [['one'], 9, []]);
  },

  async 'a visible list recovers from an outage by itself'() {
    let isDown = true;
    const before = (net) => net.rules.push((request) => isDown && isPage(request) && networkError());
    const { clock, texts } = await listing({ comments: [commentOf('a', 'one')], before, pollMs: 30_000 });
    isDown = false;
    await clock.advance(40_000);
    equal(texts(), ['one']);
  },

  async 'the first page of the best comments is ranked with the option follows'() {
    const followsOf = async (follows, attributes) => {
      const { net } = await listing({ follows, attributes });
      return new URLSearchParams(net.requests.find(isPage).search).get('follows');
    };
    equal([await followsOf(['a&b', 7, 'c,d']), await followsOf(null), await followsOf([]), await followsOf(['a'], { sort: 'new' })], ['a&b,7', null, null, null]);
    equal((await followsOf(Array.from({ length: 500 }, (_, i) => i))).split(',').length, 100);
    ok(encodeURIComponent(await followsOf(Array.from({ length: 100 }, (_, i) => 'é'.repeat(60) + i))).length <= 4_000, 'long ids fit into a URL');
  },

  async 'a banned user sees when the ban ends, and can only like and delete until then'() {
    const until = '2030-01-01T01:00:00Z';
    const comments = [commentOf('a', 'mine'), commentOf('b', 'other', { author: 'u2' }), commentOf('c', 'hidden', { status: 'filtered', appeal: 'available' }),
      commentOf('d', 'waiting', { author: 'u2', status: 'restricted' })];
    const { clock, element, one } = await listing({ comments, me: { ban: { until } }, page: { post_author: 'u1' }, ready: 'delete' });
    const actions = () => [...new Set([...element.shadowRoot.querySelectorAll('[part~=action]')].map(({ part }) => part[1]))].sort().join(' ');
    const end = new Date(until).toLocaleString('en', { dateStyle: 'long', timeStyle: 'short' });
    ok(element.shadowRoot.textContent.includes(`You are banned from taking part on this site until ${end}.`), 'the notice');
    equal([one('form').hidden, actions()], [true, 'delete like']);
    await clock.advance(3_700_000);
    equal([one('form').hidden, actions()], [false, 'appeal approve delete edit like pin reply report']);
    ok(!element.shadowRoot.textContent.includes('banned'), 'the notice is gone');
  },

  async 'a ban that begins while the user writes replaces the form, and takes its focus'() {
    const me = {};
    const { node, element, one, send } = await listing({ me });
    me.ban = {};
    node.first = (request) => (isAdd(request) ? problem(403, 'banned') : undefined);
    one('field').focus();
    await send('mine');
    equal([one('form').hidden, element.shadowRoot.activeElement.textContent], [true, 'You are banned from taking part on this site.']);
  },

  async 'the count follows the own replies and deletions without another read'() {
    for (const [deleted, rest] of [['marker', '2 comments'], ['hide', '0 comments']]) {
      const page = { settings: { comments: 'on', deleted } };
      const { clock, net, node, element, one } = await listing({ comments: [commentOf('a', 'top', { replies: 2 })], page });
      node.first = ({ method, path, body }) => {
        if (path.endsWith('/replies')) return response(200, { comments: [], next_cursor: 'more' });
        if (method === 'DELETE') return response(204);
        return isAdd({ method, path }) ? response(201, commentOf('r', JSON.parse(body).text, { parent: 'a' })) : undefined;
      };
      const act = async (id, action) => {
        const article = element.shadowRoot.querySelector(`[data-id=${id}] article`);
        article.querySelector(`[part~=${action}]`).click();
        if (action === 'reply') article.querySelector('textarea').value = 'answer';
        article.querySelector('[part=send]').click();
        await clock.advance(5_000);
        return one('title').textContent;
      };
      equal([await act('a', 'reply'), await act('r', 'delete'), await act('a', 'delete')], ['4 comments', '3 comments', rest]);
      equal(net.requests.filter(isPage).length, 1, 'reads of the page');
    }
  },

  async 'a linked reply follows the conversation before it, or a button where that is missing'() {
    const idOf = (i) => `00000000-0000-7000-8000-${`${i}`.padStart(12, '0')}`;
    for (const [total, before] of [[25, ['22', '23']], [90, ['49', 'Show more replies']]]) {
      const replies = Array.from({ length: total }, (_, i) => commentOf(idOf(i), `${i}`, { parent: 'c1' }));
      const { clock, node, element, one } = await listing({ comments: [commentOf('c1', 'top', { replies: total })] });
      node.first = ({ path, search }) => {
        const [from, limit] = ['cursor', 'limit'].map((name) => Number(new URLSearchParams(search).get(name)));
        const page = { comments: replies.slice(from, from + limit), next_cursor: from + limit < total ? `${from + limit}` : null };
        const body = path.endsWith('/replies') ? page : replies.find(({ id }) => path.endsWith(id));
        return body && response(200, body);
      };
      const shown = () => [...one('replies').querySelectorAll('[part=text], button:not([part])')].filter((part) => part.checkVisibility());
      const texts = () => shown().map((part) => part.textContent);
      location.hash = `comment-${idOf(total - 1)}/p1`;
      await eventually(clock, () => one('linked')).finally(() => history.replaceState(null, '', location.pathname));
      equal(texts().slice(-3), [...before, `${total - 1}`]);

      one('gap')?.firstChild.focus();
      one('gap')?.firstChild.click();
      await clock.advance(1_000);
      equal(texts(), replies.map(({ text }) => text));
      equal(element.shadowRoot.activeElement.querySelector('[part=text]').textContent, total > 50 ? '50' : '24', 'focus');
    }
  },

  async 'Reply leads a reader without an account to the sign-in'() {
    let token = null;
    const before = (net) => net.rules.push(({ path, headers }) => path === '/v1/me/settings' && !headers.Authorization && problem(401, 'unauthorized'));
    const signedOut = (more) => listing({ comments: [commentOf('c1', 'top')], user: null, token: () => token, ready: 'hint', before, ...more });
    equal((await signedOut()).one('reply'), null, 'without the option');
    equal((await signedOut({ signIn: '/login', page: { settings: { comments: 'off' } }, ready: 'text' })).one('reply'), null, 'when closed');
    (await signedOut({ signIn: '#login' })).one('reply').click();
    equal(location.hash, '#login');
    history.replaceState(null, '', location.pathname);

    const { clock, element, one } = await signedOut({ signIn: async () => { token = 't1'; } });
    one('reply').focus();
    one('reply').click();
    await eventually(clock, () => !one('form').hidden);
    element.shadowRoot.activeElement.click();
    equal(element.shadowRoot.activeElement.placeholder, 'Reply to u1');
  },
};
