// Nodes that have disabled optional features. OnlyLikesPageTest covers a whole page with real nodes.

import { defineCommentList, defineLikeButton, defineLikerList } from 'likewise';
import { equal, EU, eventually, isPoll, isRead, placed, response, sockets, US, world } from './fakes.js';

const HOUR_MS = 3_600_000;
const hello = { type: 'hello', posts_max: 500 };
const problemOf = (feature) => ({ type: '/problems/feature-disabled', status: 403, detail: `enable ${feature}`, feature });
const extrasOf = ({ search }) => new URLSearchParams(search).get('with')?.split(',') ?? [];
const addExtra = (client, extra) => client[Symbol.for('likewise.internals')].addExtra('p1', extra);
const textsOf = (element, selector) => [...element.shadowRoot?.querySelectorAll(selector) ?? []].map(({ textContent }) => textContent);

/** Runs a test against nodes that reject comments, relations and samples, and collects the console's warnings. */
async function withOnlyLikes(options, test) {
  const made = world(options);
  const rejected = [];
  made.net.counts.p1 = 7;
  made.net.rules.push((request) => {
    const feature = extrasOf(request).find((extra) => extra !== 'reactions')
      ?? (request.path.includes('/comment') ? 'comments' : request.path.includes('/relations/') && 'relations');
    if (!feature) return undefined;
    rejected.push(request);
    return response(403, problemOf(feature));
  });
  const { warn } = console;
  const warnings = [];
  console.warn = (text) => warnings.push(text);
  try {
    await test({ ...made, rejected, warnings });
  } finally {
    console.warn = warn;
    made.client.close();
  }
}

export const tests = {
  'each disabled extra costs one read, and neither a token nor a failover'() {
    let tokens = 0;
    return withOnlyLikes({ url: [US, EU], token: () => `t${tokens += 1}` }, async ({ clock, net, client, rejected, warnings }) => {
      for (const extra of ['reactions', 'comments']) addExtra(client, extra);
      client.watch('p1', () => {}, { likers: true });
      await clock.advance(1_000);
      equal([client.state('p1').count, client.state('other').disabled], [7, ['comments', 'sample']]);

      net.counts.p1 = 8;
      await clock.advance(100_000);
      equal(client.state('p1').count, 8);
      equal([isRead, isPoll].map((is) => extrasOf(net.requests.findLast(is))), [['reactions'], ['reactions']]);
      equal([rejected.length, tokens, client.region], [2, 1, US]);
      equal(warnings, ['likewise: enable comments', 'likewise: enable sample']);
    });
  },

  async 'a rejected subscription is renewed at once, whichever rejection arrives first'() {
    for (const isReadFirst of [false, true]) {
      const { opened, FakeSocket } = sockets();
      await withOnlyLikes({ sockets: true, WebSocket: FakeSocket }, async ({ clock, client, warnings }) => {
        addExtra(client, 'comments');
        client.focus('p1');
        await clock.advance(100);
        const [socket] = opened;
        socket.say(hello);
        if (isReadFirst) {
          client.watch('p1', () => {});
          await clock.advance(1_000);
        }
        socket.say({ ...problemOf('comments'), type: 'error' });
        await clock.advance(100);
        socket.say({ type: 'count', post: 'p1', count: 9 });
        equal(client.state('p1').count, 9);

        await clock.advance(60_000);
        equal(socket.sent.filter(({ type }) => type === 'subscribe').map((frame) => frame.with ?? []), [['comments'], []]);
        equal([opened.length, warnings], [1, ['likewise: enable comments']]);
      });
    }
  },

  'a subscription is renewed if another extra takes the place of the disabled one'() {
    const { opened, FakeSocket } = sockets();
    return withOnlyLikes({ sockets: true, WebSocket: FakeSocket }, async ({ clock, client }) => {
      addExtra(client, 'comments');
      client.focus('p1');
      await clock.advance(100);
      opened[0].say(hello);
      opened[0].say({ ...problemOf('comments'), type: 'error' });
      addExtra(client, 'reactions');
      await clock.advance(500);
      equal(opened[0].sent.at(-1).with, ['reactions']);
    });
  },

  'a comment list shows only a notice, and then makes no request'() {
    return withOnlyLikes({ signIn: '/login' }, async ({ clock, net, client, warnings }) => {
      const element = placed(defineCommentList, client, { post: 'p1' });
      await eventually(clock, () => textsOf(element, '*').length === 1);
      equal(textsOf(element, '[role=status]'), ['Comments are turned off on this site.']);

      net.requests.length = 0;
      await clock.advance(HOUR_MS);
      const later = placed(defineCommentList, client, { post: 'p2' });
      await eventually(clock, () => `${textsOf(later, '*')}` === 'Comments are turned off on this site.');
      await clock.advance(HOUR_MS);
      equal([net.requests, warnings], [[], ['likewise: enable comments']]);
    });
  },

  'only a button that asks for likers says that they are off'() {
    return withOnlyLikes({}, async ({ clock, client }) => {
      for (const [attributes, text] of [[{ likers: '' }, '“Liked by” is turned off.'], [{}, '']]) {
        const element = placed(defineLikeButton, client, { post: 'p1', ...attributes });
        await eventually(clock, () => client.state('p1').count === 7);
        equal(textsOf(element, '[part=liked-by]'), [text]);
      }
    });
  },

  'the liker list of a hidden count says that it has no names'() {
    return withOnlyLikes({}, async ({ clock, net, client }) => {
      net.rules.push((request) => {
        if (isRead(request)) return response(200, { posts: { p1: { hidden: true, liked: false } } });
        if (request.path === '/v1/reactions') return response(200, { reactions: ['👍'] });
        return request.path.endsWith('/likers') && response(200, { likers: [], next_cursor: null });
      });
      const element = placed(defineLikerList, client, { post: 'p1' });
      await eventually(clock, () => `${textsOf(element, '[role=status]')}` === 'Names are not shown for this post.');
    });
  },

  'a relation rejects with the feature, and is not retried'() {
    return withOnlyLikes({}, async ({ client, rejected, warnings }) => {
      const saves = await client.relation('saves');
      const results = await Promise.allSettled([saves.add('p1'), saves.get('p1')]);
      equal(results.map(({ reason }) => reason.problem.feature), ['relations', 'relations']);
      equal([rejected.length, warnings], [2, ['likewise: enable relations']]);
    });
  },
};
