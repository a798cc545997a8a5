// `<liker-list>` with slow, sparse and rejected pages. CommentsPageTest covers the normal cases with real nodes.

import { defineLikerList } from 'likewise';
import { response, equal, eventually, isRead, ok, placed, problem, world } from './fakes.js';

const isPage = ({ path }) => path.endsWith('/likers');
const page = (likers, cursor = null) => response(200, { likers: likers.map(([user, reaction]) => ({ user, reaction })), next_cursor: cursor });

/** Creates a list for p1, whose pages come from `serve(query, request)`. */
async function listing(serve, { entry = { count: 3, reactions: { '👍': 2, '❤️': 1 } }, ...options } = {}) {
  const made = world({ pollMs: 6e6, livePollMs: 6e6, ...options });
  made.net.rules.push((request) => {
    if (request.path === '/v1/reactions') return response(200, { reactions: ['👍', '❤️', '😂'] });
    if (isRead(request)) return response(200, { posts: { p1: { liked: false, ...entry } } });
    return isPage(request) ? serve(Object.fromEntries(new URLSearchParams(request.search)), request) : undefined;
  });
  const element = placed(defineLikerList, made.client, { post: 'p1' });
  const all = (selector) => [...element.shadowRoot.querySelectorAll(selector)].filter((each) => each.checkVisibility());
  const texts = (part) => all(`[part~=${part}]`).map((each) => each.textContent.trim()).filter(Boolean).join('|');
  const pages = () => made.net.requests.filter(isPage);
  await eventually(made.clock, () => pages().length > 0);
  await made.clock.advance(5_000);
  return { ...made, element, all, texts, pages };
}

export const tests = {
  async 'a click reads at most ten empty pages, and the next click continues'() {
    const { clock, all, texts, pages } = await listing(({ reaction, cursor = 0 }) => {
      if (!reaction) return page([['a', '👍']], 'more');
      return Number(cursor) === 12 ? page([['z', '❤️']]) : page([], `${Number(cursor) + 1}`);
    });
    const before = pages().length;
    all('[part~=filter]')[2].click();
    await clock.advance(60_000);
    equal([pages().length - before, texts('liker'), texts('hint')], [10, '', 'Nobody found so far.']);
    all('[part=more]')[0].click();
    await clock.advance(60_000);
    equal([pages().length - before, texts('liker'), texts('hint'), texts('more')], [13, 'z❤️', '', '']);
  },

  async 'a late page of the previous filter is discarded'() {
    let respond;
    const { clock, all, texts } = await listing(({ reaction }) => (reaction === '👍' ? new Promise((resolve) => { respond = resolve; }) : page([['b', '❤️']])));
    all('[part~=filter]')[1].click();
    await clock.advance(10);
    all('[part~=filter]')[2].click();
    await clock.advance(10);
    respond(page([['a', '👍']]));
    await clock.advance(10);
    equal([texts('selected'), texts('liker')], ['❤️ 1', 'b❤️']);
  },

  async 'a hidden count has no numbers and no filters'() {
    const { texts } = await listing(() => page([['a', '👍'], ['b', '❤️'], ['c', '👍']]), { entry: { hidden: true } });
    equal([texts('filter'), texts('liker'), texts('hint')], ['All', 'a👍|b❤️|c👍', 'Not everyone is listed.']);
  },

  async 'a failed page keeps the list, and is retried on a click'() {
    let isDown = true;
    const { clock, all, texts } = await listing(({ cursor }) => {
      if (!cursor) return page([['a', '👍']], 'next');
      return isDown ? problem(503, 'not-readable') : page([['b', '👍'], ['c', '❤️']]);
    });
    equal([texts('liker'), texts('hint'), texts('more')], ['a👍', 'The list could not be loaded.', 'Try again']);
    isDown = false;
    all('[part=more]')[0].click();
    await clock.advance(100);
    equal([texts('liker'), texts('hint')], ['a👍|b👍|c❤️', '']);
  },

  async 'a person without an account is led to the sign-in, and then sees the list'() {
    for (const rejection of [problem(401, 'unauthorized'), problem(403, 'insufficient-scope'), response(400, { field: 'user' })]) {
      let token = null;
      const serve = (_, { headers }) => (headers.Authorization ? page([['a', '👍']]) : rejection);
      const { clock, all, texts } = await listing(serve, { user: null, token: () => token, signIn: () => { token = 't1'; } });
      equal([texts('hint'), texts('filter'), texts('more')], ['Sign in to see who likes this.', '', '']);
      all('[part=sign-in]')[0].click();
      await clock.advance(1_000);
      equal([texts('liker'), texts('sign-in')], ['a👍', '']);
    }
  },

  async 'an account without the scope is not asked to sign in'() {
    const { texts } = await listing(() => problem(403, 'insufficient-scope'), { signIn: '/login' });
    equal([texts('hint'), texts('more')], ['This list is private.', '']);
  },

  async 'names replace ids without moving a row'() {
    let respond;
    const profiles = () => new Promise((resolve) => { respond = resolve; });
    const { clock, all, texts } = await listing(() => page([['a', '👍'], ['b', '❤️']]), { profiles });
    const places = () => all('[part=liker], [part=avatar], [part=reaction]').map((each) => each.getBoundingClientRect());
    const before = places();
    equal(texts('name'), 'a|b');
    const name = '<b>Ann</b> '.repeat(50).trim();
    respond({ a: { name, url: '/u/a' } });
    await clock.advance(10);
    equal([texts('name'), places()], [`${name}|b`, before]);
    equal(all('[part=name] a').map((link) => link.getAttribute('href')), ['/u/a']);
  },

  async 'a hidden list reads nothing until it is shown'() {
    const { clock, element, pages } = await listing(() => page([['a', '👍']]));
    const before = pages().length;
    element.hidden = true;
    element.setAttribute('post', 'p2');
    await eventually(clock, () => element.shadowRoot.children.length > 0);
    await new Promise((resolve) => { requestAnimationFrame(() => requestAnimationFrame(resolve)); });
    await clock.advance(10_000);
    equal(pages().length, before);
    element.hidden = false;
    await eventually(clock, () => pages().length > before);
    ok(pages().at(-1).path.includes('p2'), 'the new post is read');
  },
};
