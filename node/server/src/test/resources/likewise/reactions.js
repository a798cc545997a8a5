// `<like-button reactions>`: what it shows before a node has responded, and what it sends.

import { defineLikeButton } from 'likewise';
import { response, networkError, equal, eventually, isRead, isTap, ok, placed, problem, sockets, storage, world } from './fakes.js';


/** A button for p1, which others have given 👍 twice and ❤️ once. */
async function reacting(entry = {}, options = {}) {
  const made = world({ pollMs: 6e6, livePollMs: 6e6, ...options });
  const p1 = { count: 3, liked: false, reactions: { '👍': 2, '❤️': 1 }, mine: [], ...entry };
  made.net.rules.push((request) => {
    if (request.path === '/v1/reactions') return response(200, { reactions: ['👍', '❤️', '😂'] });
    if (isRead(request)) return response(200, { posts: { p1: request.search.includes('with=reactions') ? p1 : { count: 3, liked: p1.liked } } });
    return undefined;
  });
  const element = placed(defineLikeButton, made.client, { post: 'p1', reactions: '' });
  const all = (selector) => [...element.shadowRoot.querySelectorAll(selector)];
  const shown = () => all('[part~=reaction]').map((chip) => chip.textContent + (chip.ariaPressed === 'true' ? '*' : '')).join(' ');
  await eventually(made.clock, () => all('[part=reactions]')[0] && made.net.requests.some(isRead));
  const pick = (name) => {
    all('[part=choose]')[0].click();
    all('[part=menu] button').find((item) => item.textContent === name).click();
  };
  return { ...made, element, all, shown, pick };
}

export const tests = {
  async 'a plain like button loads no on-demand module and requests no reactions'() {
    const { clock, net, client } = world();
    placed(defineLikeButton, client, { post: 'p1' });
    await clock.advance(1_000);
    equal(net.requests.map(({ path, search }) => path + search), ['/v1/likes:lookup']);
    const onDemand = /\/likewise\/(accounts|comments?|compose|likers|reactions|shared|theme|work)\.js/;
    equal(performance.getEntriesByType('resource').filter(({ name }) => onDemand.test(name)), []);
  },

  async 'the first read has the reactions, so that no wrong count appears'() {
    const { clock, net } = await reacting();
    await clock.advance(1_000);
    equal(net.requests.filter(isRead).map(({ search }) => search), ['?with=reactions']);
  },

  async 'the content of the element stays until the reactions replace it, and no heart appears in between'() {
    for (const [given, expected] of [[response(200, { reactions: ['👍'] }), ['reaction']], [problem(403, 'insufficient-scope'), ['button']]]) {
      const { clock, net, client } = world();
      let respond;
      net.once(({ path }) => path === '/v1/reactions', () => new Promise((resolve) => { respond = resolve; }));
      const element = placed(defineLikeButton, client, { post: 'p1', reactions: '' });
      const content = element.appendChild(document.createElement('span'));
      const shown = () => [...element.shadowRoot.querySelectorAll('[part=button], [part=reaction]')].filter((each) => each.checkVisibility()).map(({ part }) => `${part}`);
      await eventually(clock, () => respond);
      equal([content.checkVisibility(), shown()], [true, []]);
      respond(given);
      await clock.advance(10);
      equal([content.checkVisibility(), shown()], [false, expected]);
    }
  },

  async 'a change of the reaction shows at once, and is retried with its key'() {
    const { clock, net, shown, pick } = await reacting({ liked: true, mine: ['❤️'] });
    equal(shown(), '👍2 ❤️1*');
    net.once(isTap, networkError);
    net.once(isTap, () => response(200, { liked: true, count: 4, reactions: { '👍': 3, '😂': 1 }, mine: ['😂'] }));
    pick('😂');
    equal(shown(), '👍2 😂1*');
    await clock.advance(2_000);
    equal(net.taps.map(({ method, body }) => method + body), ['POST{"reaction":"😂"}', 'POST{"reaction":"😂"}']);
    equal(net.taps[1].headers['Idempotency-Key'], net.taps[0].headers['Idempotency-Key']);
    equal(shown(), '👍3 😂1*');
  },

  async 'a rejected reaction is rolled back and reported to the page'() {
    const { clock, net, element, all, shown, pick } = await reacting({ liked: true, mine: ['❤️'] });
    const received = [];
    element.addEventListener('likewise-rejected', ({ detail }) => received.push(detail.status));
    net.once(isTap, () => problem(403, 'rejected-by-filter'));
    pick('👍');
    equal(shown(), '👍3*');
    await clock.advance(1_000);
    equal([shown(), received], ['👍2 ❤️1*', [403]]);
    ok(all('[part=note]').some((note) => note.textContent.startsWith('Not counted')), 'a note');
  },

  async 'a tap on the own reaction removes it'() {
    const { clock, net, shown, pick } = await reacting({ liked: true, mine: ['❤️'] });
    net.once(isTap, () => response(200, { liked: false, count: 2, reactions: { '👍': 2 }, mine: [] }));
    pick('❤️');
    await clock.advance(1_000);
    equal([shown(), net.taps[0].method], ['👍2', 'DELETE']);
  },

  async 'a response without reactions means that all are plain likes'() {
    const { clock, net, shown, pick } = await reacting({ liked: true, reactions: { '👍': 3 }, mine: ['👍'] });
    net.once(isTap, () => response(200, { liked: false, count: 2 }));
    pick('👍');
    await clock.advance(1_000);
    equal(shown(), '👍2');
  },

  async 'hidden counts show only the own reaction'() {
    const { all, shown } = await reacting({ count: undefined, reactions: undefined, hidden: true, liked: true, mine: ['😂'] });
    equal(shown(), '👍 😂*');
    equal(all('[part~=mine]')[0].ariaLabel, '😂');
  },

  async 'the socket is asked for reactions, and its counts are shown'() {
    const { opened, FakeSocket } = sockets();
    const { clock, client, shown } = await reacting({}, { sockets: true, WebSocket: FakeSocket });
    client.focus('p1');
    await eventually(clock, () => opened.length > 0);
    opened[0].say({ type: 'hello', posts_max: 10 });
    equal(opened[0].sent.at(-1).with, ['reactions']);
    opened[0].say({ type: 'count', post: 'p1', count: 3, reactions: { '👍': 2, '😂': 1 } });
    equal(shown(), '👍2 😂1');
  },

  async 'a kept tap has its reaction on the next page'() {
    const { clock, net, client, again } = world({ keepTaps: true, storage: storage() });
    net.once(isTap, networkError);
    client.like('p1', '😂');
    client.close();
    await clock.advance(0);
    again();
    await clock.advance(1_000);
    equal(net.taps.map(({ body }) => body), ['{"reaction":"😂"}', '{"reaction":"😂"}']);
  },
};
