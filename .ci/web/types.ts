// What the compiler must accept and reject. run.js compares `declared` with the code.

import * as web from '@likewise/web';
import * as react from '@likewise/web/react';

export const declared = {
  web: {
    Likewise: 1, defineCommentList: 1, defineLikeButton: 1, defineLikerList: 1, displayForm: 1, isApproximate: 1,
    defineModerationQueue: 1, showCount: 1,
  } satisfies Record<keyof typeof web, 1>,
  react: { LikewiseProvider: 1, useLike: 1, useLikewise: 1, useProfile: 1 } satisfies Record<keyof typeof react, 1>,
  client: {
    region: 1, session: 1, state: 1, watch: 1, focus: 1, observe: 1, like: 1, unlike: 1, toggle: 1, relation: 1, flush: 1, close: 1,
    profile: 1,
  } satisfies Record<keyof web.Likewise, 1>,
  state: {
    post: 1, liked: 1, count: 1, display: 1, approx: 1, hidden: 1, likers: 1, pending: 1, delayed: 1, error: 1,
    disabled: 1,
  } satisfies Record<keyof web.LikeState, 1>,
  options: {
    url: 1, user: 1, token: 1, visitors: 1, regions: 1, sockets: 1, on: 1, keepSession: 1, keepTaps: 1, debounceMs: 1,
    timeoutMs: 1, retryMinMs: 1, retryMaxMs: 1, pollMs: 1, livePollMs: 1, storage: 1, fetch: 1, WebSocket: 1,
    BroadcastChannel: 1, locks: 1, now: 1, date: 1, setTimeout: 1, clearTimeout: 1, random: 1, follows: 1,
    profiles: 1, signIn: 1, messages: 1,
  } satisfies Record<keyof web.Options, 1>,
};

export function neverCalled(client: web.Likewise) {
  web.defineLikeButton(new web.Likewise({ url: ['a', 'b'], token: async () => null, fetch }), { name: 'my-like' });
  web.defineCommentList(new web.Likewise({ messages: { nl: { 'comments.reply': 'Reageer', 'comments.count': { other: '{count}' } } } }));
  web.defineLikerList(new web.Likewise({ signIn: '/login', profiles: async () => ({ u1: { name: 'Ann' } }) }));
  web.defineModerationQueue(client, { posts: async (ids) => new Map(ids.map((id) => [id, { title: id, url: `/posts/${id}` }])) });
  client.like(7, '❤️');
  // @ts-expect-error: no such text
  new web.Likewise({ messages: { de: { answer: 'Antworten' } } });
  document.addEventListener('likewise-rejected', ({ detail }) => detail.status);
  // @ts-expect-error: no such option
  new web.Likewise({ debounce: 3 });
  // @ts-expect-error: a count may be null
  client.state(7).count.toFixed();
  // @ts-expect-error: the provider needs a url
  react.LikewiseProvider({});
}
