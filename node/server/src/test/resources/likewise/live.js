// The socket: subscriptions to the posts in focus, reconnects, and the fallback to polling.

import { equal, EU, isPoll, isRead, isTap, ok, response, sockets, US, world } from './fakes.js';

function following(options, counts = { p: 7 }) {
  const { opened, FakeSocket } = sockets();
  const all = world({ sockets: true, WebSocket: FakeSocket, ...options });
  Object.assign(all.net.counts, counts);
  all.states = {};
  all.opened = opened;
  for (const post of Object.keys(counts)) all.client.watch(post, (state) => { all.states[post] = state; });
  return all;
}

const hello = { type: 'hello', region: 'us', node: 'us-1', user: 'u1', tick_ms: 1_000, posts_max: 500, message_bytes_max: 65_536 };

/** Like `following`, with p in focus and the `hello` frame received. */
async function greeted(options) {
  const all = following(options);
  all.client.focus('p');
  await all.clock.advance(100);
  all.opened[0].open();
  all.opened[0].say(hello);
  return all;
}

const count = (post, n, more) => ({ type: 'count', post, count: n, display: `${n}`, approx: false, ...more });

/** Returns all sequences of this many items. */
const sequences = (items, length) => (length === 0 ? [[]] : sequences(items, length - 1).flatMap((rest) => items.map((item) => [...rest, item])));

/**
 * Performs the steps on one post, and checks that a new count then appears within the documented interval.
 * `socket` is 'off', 'working', or 'full' for a node that allows no subscription.
 */
async function checkFreshness(steps, socket) {
  const { opened, FakeSocket } = sockets();
  const { clock, net, client } = world({ sockets: socket !== 'off', WebSocket: FakeSocket });
  let [shown, unwatch, isFocused, hidden] = [null, null, false, false];
  Object.defineProperty(document, 'hidden', { get: () => hidden, configurable: true });
  const pass = async (ms) => {
    for (let left = ms; left > 0; left -= 500) {
      await clock.advance(500);
      const open = opened.find(({ closed }) => !closed);
      if (open && !open.isGreeted) open.say({ ...hello, posts_max: socket === 'full' ? 0 : 500 });
      if (open) open.isGreeted = true;
      if (open?.sent.findLast(({ posts }) => posts)?.type === 'subscribe') open.say(count('p', net.counts.p));
    }
  };
  const actions = {
    watch: () => {
      unwatch?.();
      unwatch = unwatch ? null : client.watch('p', (state) => { shown = state.count; });
    },
    focus: () => client.focus('p', isFocused = !isFocused),
    hide: () => {
      hidden = !hidden;
      document.dispatchEvent(new Event('visibilitychange'));
    },
    wait: () => pass(1_500),
  };
  try {
    net.counts.p = 1;
    for (const step of steps) await actions[step]();
    if (!unwatch || hidden) return;
    net.counts.p = 2;
    await pass(isFocused ? 3_500 : 31_000);
    equal(shown, 2, `count after ${steps} with the socket ${socket}`);
  } finally {
    delete document.hidden;
    client.close();
  }
}

export const tests = {
  async watchedPostStaysFreshAfterAnyOrderOfChanges() {
    for (const socket of ['off', 'working', 'full']) {
      for (const steps of sequences(['watch', 'focus', 'hide', 'wait'], 5)) await checkFreshness(steps, socket);
    }
  },

  async scrollingPastAPostCausesNoPoll() {
    const { clock, net, client, opened } = await greeted();
    opened[0].say(count('p', 7));
    await clock.advance(60_000);
    net.requests.length = 0;
    client.focus('p', false);
    await clock.advance(10_000);
    client.focus('p');
    await clock.advance(500);
    opened[0].say(count('p', 7));
    await clock.advance(60_000);
    equal(net.requests.length, 0, 'requests');
  },

  async subscribesToPostInFocus() {
    const { opened, states } = await greeted();
    equal([opened[0].url, opened[0].protocols], ['ws://us.test/v1/live?user=u1', ['likewise.v1']]);
    equal(opened[0].sent, [{ type: 'subscribe', posts: ['p'], on: 'count' }]);
    opened[0].say(count('p', 8));
    equal(states.p.count, 8, 'count');
    equal(states.p.liked, false, 'liked');
  },

  async sendsNothingBeforeHello() {
    const { clock, opened, client } = following();
    equal(opened.length, 0, 'sockets without a post in focus');
    client.focus('p');
    await clock.advance(100);
    equal(opened[0].sent, []);
  },

  async tokenIsSentInTheFirstFrameAndNotInTheHandshake() {
    const { opened } = await greeted({ token: 'a.b.c' });
    equal([opened[0].url, opened[0].protocols], ['ws://us.test/v1/live', ['likewise.v1']]);
    equal(opened[0].sent, [{ type: 'auth', token: 'a.b.c' }, { type: 'subscribe', posts: ['p'], on: 'count' }]);
  },

  async secondHelloCausesNoFurtherRead() {
    const { clock, net, opened } = await greeted({ token: 'a.b.c' });
    opened[0].say(count('p', 7));
    await clock.advance(10_000);
    net.requests.length = 0;
    opened[0].say(hello);
    await clock.advance(1_000);
    equal(net.requests.length, 0, 'requests');
  },

  async unsubscribesWhenPostLeavesFocus() {
    const { clock, client, opened } = await greeted();
    client.focus('q');
    client.focus('p', false);
    await clock.advance(500);
    equal(opened[0].sent.slice(1), [{ type: 'unsubscribe', posts: ['p'] }, { type: 'subscribe', posts: ['q'], on: 'count' }]);
    opened[0].say(count('p', 99));
    ok(client.state('p').count !== 99, 'late updates for it are not shown');
  },

  async scrollingSendsAtMostFourMessagesPerSecond() {
    const { clock, client, opened } = await greeted();
    for (let i = 1; i <= 100; i += 1) {
      client.focus(`p${i - 1}`, false);
      client.focus(`p${i}`);
      await clock.advance(20);
    }
    await clock.advance(500);
    ok(opened[0].sent.length <= 10, `${opened[0].sent.length} messages`);
    equal(opened[0].sent.at(-1).posts, ['p100']);
  },

  async respectsSubscriptionLimit() {
    const { clock, client, opened } = await greeted();
    for (let i = 0; i < 600; i += 1) client.focus(`p${i}`);
    await clock.advance(500);
    equal(opened[0].sent.length, 7, 'messages, which nodes count and limit in size');
    const followed = new Set();
    for (const { type, posts } of opened[0].sent) for (const post of posts) followed[type === 'subscribe' ? 'add' : 'delete'](post);
    equal(followed.size, 500, 'posts');
    ok(followed.has('p599') && !followed.has('p0'), 'the most recent posts are followed');
  },

  async respectsMessageSizeLimit() {
    for (const [message_bytes_max, bound] of [[2_000, 2_000], [undefined, 1_024], [0, 1_024], ['many', 1_024]]) {
      const { clock, client, opened } = following();
      const ids = Array.from({ length: 300 }, (_, i) => `${'é"'.repeat(i % 40)}${i}`);
      for (const id of ids) client.focus(id);
      await clock.advance(100);
      const [socket] = opened;
      const sizes = [];
      const send = socket.send.bind(socket);
      socket.send = (text) => {
        sizes.push(new TextEncoder().encode(text).length);
        send(text);
      };
      socket.say({ ...hello, message_bytes_max });
      equal(socket.sent.flatMap(({ posts }) => posts), ids, 'posts');
      for (const id of ids) client.focus(id, false);
      await clock.advance(500);
      equal(socket.sent.flatMap(({ type, posts }) => (type === 'unsubscribe' ? posts : [])), ids, 'unsubscribed posts');
      ok(Math.max(...sizes) <= bound, `${Math.max(...sizes)} bytes where ${message_bytes_max} is the limit`);
      ok(Math.max(...sizes) > bound - 200, `${Math.max(...sizes)} bytes: messages are filled up to the limit`);
    }
  },

  async pollsPostThatFitsInNoMessage() {
    const long = '"'.repeat(120); // each takes two bytes in JSON
    const { clock, net, client, opened, states } = following({}, { p: 7, [long]: 3 });
    client.focus(long);
    client.focus('p');
    await clock.advance(100);
    opened[0].say({ ...hello, message_bytes_max: 200 });
    equal(opened[0].sent.map(({ posts }) => posts), [['p']]);
    net.counts[long] = 4;
    await clock.advance(10_000);
    equal(states[long].count, 4, 'count');
  },

  async pollsAllPostsIfNodeAllowsNoSubscriptions() {
    for (const posts_max of [0, -1, 1.5, '500', null, undefined]) {
      const { clock, net, client, opened, states } = following();
      client.focus('p');
      await clock.advance(100);
      opened[0].say({ ...hello, posts_max });
      net.counts.p = 9;
      await clock.advance(10_000);
      equal([opened[0].sent, states.p.count], [[], 9], `messages and count where posts_max is ${posts_max}`);
    }
  },

  async retriesRejectedSubscription() {
    const { clock, opened, client } = await greeted();
    opened[0].say(count('p', 8));
    client.focus('q');
    await clock.advance(500);
    opened[0].say({ type: 'error', problem: '/problems/too-many-requests', title: 'Too many requests', status: 429, retry_after: 3 });
    await clock.advance(4_999);
    equal(opened[0].sent.length, 2, 'messages before the timeout');
    await clock.advance(1_000);
    equal(opened[0].sent.slice(2), [{ type: 'subscribe', posts: ['q'], on: 'count' }], 'only unconfirmed posts are subscribed again');
  },

  async retriesRejectedSubscriptionDespiteInvalidRetryAfter() {
    for (const [retry_after, wait] of [[1e12, 86_402_125], [null, 2_125], ['soon', 2_125], [-9, 2_125]]) {
      const { clock, opened } = await greeted();
      opened[0].say({ type: 'error', problem: '/problems/overloaded', title: 'Too much to do', status: 503, retry_after });
      await clock.advance(wait - 1);
      equal(opened[0].sent.length, 1, `messages before ${wait}`);
      await clock.advance(1);
      equal(opened[0].sent.length, 2, `messages after ${wait}`);
    }
  },

  async doesNotPollSubscribedPost() {
    const { clock, net, opened } = await greeted();
    opened[0].say(count('p', 8));
    const before = net.requests.length;
    await clock.advance(120_000);
    equal(net.requests.length, before, 'requests');
  },

  async pollsPostUntilSocketReportsIt() {
    const { clock, net } = await greeted();
    await clock.advance(10_000);
    ok(net.requests.some(isPoll), 'polled');
  },

  async pollsImmediatelyWhenSocketIsLost() {
    const { clock, net, opened } = await greeted();
    opened[0].say(count('p', 8));
    await clock.advance(600_000);
    net.requests.length = 0;
    opened[0].say({ type: 'bye', retry_ms: 60_000 });
    opened[0].close(1001);
    await clock.advance(100);
    equal(net.requests.filter(isPoll).length, 1, 'polls');
  },

  async reconnectsAndResubscribesAfterBye() {
    const { clock, net, client, opened } = await greeted();
    opened[0].say(count('p', 8));
    client.like('p');
    await clock.advance(300);
    opened[0].say({ type: 'bye', retry_ms: 4_000 });
    opened[0].close(1001);
    await clock.advance(3_999);
    equal(opened.length, 1, 'sockets before the backoff ends');
    ok(net.requests.some(isPoll), 'polled meanwhile');
    await clock.advance(1);
    equal(opened.length, 2, 'sockets');
    opened[1].say(hello);
    equal(opened[1].sent, [{ type: 'session', session: 's1' }, { type: 'subscribe', posts: ['p'], on: 'count' }]);
  },

  async reconnectAfterByeIsJittered() {
    for (const [random, wait] of [[0, 2_000], [0.999, 5_996]]) {
      const { clock, opened } = await greeted({ random: () => random });
      opened[0].say({ type: 'bye', retry_ms: 4_000 });
      opened[0].close(1001);
      await clock.advance(wait - 1);
      equal(opened.length, 1, `sockets before ${wait}`);
      await clock.advance(1);
      equal(opened.length, 2, `sockets after ${wait}`);
    }
  },

  async requestedDelayIsValidatedAndCappedAtOneDay() {
    for (const [asked, wait] of [[2 ** 31, 86_400_000], [1e300, 86_400_000], [0, 125], [-5, 125], ['soon', 125], [null, 125], [undefined, 125]]) {
      const { clock, opened } = await greeted();
      opened[0].say({ type: 'bye', retry_ms: asked });
      opened[0].close(1001);
      await clock.advance(wait - 1);
      equal(opened.length, 1, `sockets before ${wait} where ${asked} was asked for`);
      await clock.advance(1);
      equal(opened.length, 2, `sockets after ${wait} where ${asked} was asked for`);
    }
  },

  async reconnectsWithBackoff() {
    const { clock, opened } = await greeted({ random: () => 1, retryMinMs: 100 });
    opened[0].close(1006);
    await clock.advance(100);
    equal(opened.length, 2, 'sockets');
    opened[1].close(1006);
    await clock.advance(199);
    equal(opened.length, 2, 'sockets before the doubled backoff ends');
    await clock.advance(1);
    equal(opened.length, 3, 'sockets');
  },

  async backsOffIfSocketIsLostSoonAfterHello() {
    const { clock, opened } = await greeted({ random: () => 1, retryMinMs: 100 });
    for (const [i, wait] of [100, 200, 400, 300_000].entries()) {
      await clock.advance(1_000);
      opened[i].close(1011);
      await clock.advance(wait - 1);
      equal(opened.length, i + 1, `sockets before ${wait}`);
      await clock.advance(1);
      equal(opened.length, i + 2, `sockets after ${wait}`);
      opened[i + 1].say(hello);
    }
  },

  async reconnectsQuicklyAfterStableConnection() {
    const { clock, opened } = await greeted({ random: () => 1, retryMinMs: 100 });
    for (let i = 0; i < 6; i += 1) {
      await clock.advance(30_000);
      opened[i].close(1006);
      await clock.advance(100);
      equal(opened.length, i + 2, 'sockets');
      opened[i + 1].say(hello);
    }
  },

  async reconnectsAfterServerCrashAreSpreadOverTwoMinutes() {
    for (const [random, wait] of [[0, 30_000], [1, 90_000]]) {
      const { clock, opened } = await greeted({ random: () => random, retryMinMs: 100 });
      await clock.advance(30_000);
      for (let i = 0; i < 3; i += 1) {
        opened[i].close(1006);
        await clock.advance(400);
      }
      opened[3].close(1006);
      await clock.advance(wait - 1);
      equal(opened.length, 4, `sockets before ${wait}`);
      await clock.advance(1);
      equal(opened.length, 5, `sockets after ${wait}`);
    }
  },

  async pollsIfSocketsAreRejected() {
    for (const closeAll of [async (all) => { all.opened[0].close(4403); }, async (all) => { all.opened[0].close(1008); }, async (all) => {
      for (let i = 0; i < 4; i += 1) {
        all.opened.at(-1).close(1006);
        await all.clock.advance(3_000);
      }
    }]) {
      const all = following();
      all.client.focus('p');
      await all.clock.advance(100);
      await closeAll(all);
      const before = all.opened.length;
      all.net.counts.p = 55;
      await all.clock.advance(60_000);
      equal(all.opened.length, before, 'sockets: no constant retries through a proxy that blocks them');
      equal(all.states.p.count, 55, 'count');
      await all.clock.advance(300_000);
      equal(all.opened.length, before + 1, 'sockets: an occasional retry');
    }
  },

  async reconnectsWhenProxyRecovers() {
    const { clock, net, opened } = await greeted();
    net.dead.add(US);
    opened[0].close(1006);
    for (let i = 0; i < 5; i += 1) {
      await clock.advance(3_000);
      if (!opened.at(-1).closed) opened.at(-1).close(1006);
    }
    equal(opened.length, 4, 'sockets while no node responds');
    await clock.advance(60_000);
    equal(opened.length, 4, 'sockets');
    net.dead.delete(US);
    for (let i = 0; i < 40 && opened.length === 4; i += 1) await clock.advance(1_000);
    equal(opened.length, 5, 'sockets once the node responds, long before the next scheduled retry');
  },

  async countPushedDuringTapIsNotCountedTwice() {
    const { clock, net, client, opened, states } = await greeted();
    opened[0].say(count('p', 7));
    let reply;
    net.once(isTap, () => new Promise((resolve) => { reply = resolve; }));
    client.like('p');
    await clock.advance(300);
    opened[0].say(count('p', 8));
    equal(states.p.count, 8, 'count, including the like');
    reply(response(201, { liked: true, count: 8 }));
    await clock.advance(0);
    equal(states.p.count, 8, 'count');
    opened[0].say(count('p', 9));
    equal(states.p.count, 9, 'count');
  },

  async countPushedAfterUnknownOutcomeIsNotCountedTwice() {
    const { clock, net, client, opened, states } = await greeted();
    opened[0].say(count('p', 7));
    let reply;
    net.once(isTap, () => new Promise((resolve) => { reply = resolve; }));
    client.like('p');
    await clock.advance(300);
    opened[0].say(count('p', 8));
    reply(response(503, { type: '/problems/outcome-unknown' }));
    await clock.advance(0);
    equal(states.p.count, 8, 'count after the failure');
    opened[0].say(count('p', 8));
    equal(states.p.count, 8, 'count before the retry');
    equal(states.p.delayed, true, 'delayed');
  },

  async countDisappearsWhenPushedAsHidden() {
    const { opened, states } = await greeted();
    opened[0].say(count('p', 8));
    opened[0].say({ type: 'count', post: 'p', hidden: true });
    equal([states.p.count, states.p.display, states.p.hidden], [null, '', true]);
    opened[0].say(count('p', 9));
    equal([states.p.count, states.p.hidden], [9, false]);
  },

  async pushedCountIncludesOwnLikeBeforeReplication() {
    const { clock, net, client, opened } = following();
    let hasArrived = false;
    net.rules.push((request) => (isRead(request) && !hasArrived ? response(200, { posts: { p: { count: net.counts.p + 1, liked: true, by_session: true } } }) : undefined));
    client.focus('p');
    await clock.advance(0);
    opened[0].say(hello);
    await clock.advance(100);
    const counts = new Set();
    client.watch('p', ({ count: shown }) => counts.add(shown));
    opened[0].say(count('p', 7));
    equal(client.state('p').count, 8, 'count');
    net.counts.p = 9;
    opened[0].say(count('p', 9));
    await clock.advance(5_000);
    equal([...counts], [8, 10], 'counts that were seen');
    hasArrived = true;
    net.liked.add('p');
    net.counts.p = 10;
    opened[0].say(count('p', 10));
    await clock.advance(10_000);
    net.requests.length = 0;
    opened[0].say(count('p', 11));
    await clock.advance(60_000);
    equal([[...counts], net.requests.length], [[8, 10, 11], 0], 'counts that were seen, and requests while it is followed');
  },

  async countsFromNewRegionWaitUntilOwnLikeIsChecked() {
    const { clock, net, client, opened, states } = await greeted({ url: [US, EU] });
    client.like('p');
    await clock.advance(300);
    equal(states.p.count, 8, 'count');
    const isInEu = ({ origin }) => origin === EU;
    net.rules.push((request) => (isRead(request) && isInEu(request) ? response(200, { posts: { p: { count: 8, liked: true, by_session: true } } }) : undefined));
    net.dead.add(US);
    client.like('q');
    await clock.advance(1_000);
    opened.at(-1).say(hello);
    opened.at(-1).say(count('p', 7));
    equal(states.p.count, 8, 'count while eu has not received the like');
    await clock.advance(10_000);
    equal(states.p.count, 8, 'count');
  },

  async countPushedWhileOwnLikeReplicatesIsNotLost() {
    const { clock, net, client, opened, states } = following();
    net.once(isRead, () => response(200, { posts: { p: { count: 8, liked: true, by_session: true } } }));
    client.focus('p');
    await clock.advance(100);
    opened[0].say(hello);
    opened[0].say(count('p', 7));
    let reply;
    net.once(isRead, () => new Promise((resolve) => { reply = resolve; }));
    await clock.advance(4_000);
    net.counts.p = 9;
    net.liked.add('p');
    opened[0].say(count('p', 9));
    reply(response(200, { posts: { p: { count: 8, liked: true } } }));
    await clock.advance(5_000);
    equal(states.p.count, 9, 'count');
  },

  async supersededTapDoesNotStopCountUpdates() {
    const { clock, net, client, opened, states } = await greeted();
    opened[0].say(count('p', 7));
    await clock.advance(10_000);
    net.once(isTap, () => response(200, { liked: false, changed: false, superseded: true, count: 7 }));
    client.like('p');
    await clock.advance(300);
    net.counts.p = 9;
    opened[0].say(count('p', 9));
    await clock.advance(5_000);
    equal([states.p.liked, states.p.count], [false, 9]);
    opened[0].say(count('p', 10));
    equal(states.p.count, 10, 'count that is pushed');
  },

  async closesSocketWhenNoPostIsInFocus() {
    const { clock, client, opened } = await greeted();
    client.focus('p', false);
    await clock.advance(29_000);
    ok(!opened[0].closed, 'kept open in case the user scrolls back');
    await clock.advance(1_000);
    equal([opened[0].closed, opened.length], [true, 1], 'closed, and sockets');
    client.focus('p');
    await clock.advance(100);
    equal(opened.length, 2, 'sockets when a post is watched again');
  },

  async socketIsAnonymousUntilSignIn() {
    let token = null;
    const { clock, client, opened } = following({ token: () => token });
    client.focus('p');
    await clock.advance(1_000);
    equal(opened.map(({ protocols }) => protocols[1]), ['likewise.anonymous']);
    token = 't1';
    client.like('p');
    await clock.advance(1_000);
    equal([opened[0].closed, opened.at(-1).open()], [true, 't1']);
  },

  async reconnectsAfterSignInOnAnotherPage() {
    let token = null;
    const { clock, client, opened } = following({ token: () => token });
    client.focus('p');
    await clock.advance(1_000);
    token = 't1';
    document.dispatchEvent(new Event('visibilitychange'));
    await clock.advance(1_000);
    equal(opened.map(({ protocols }) => protocols.at(-1)), ['likewise.anonymous', 'likewise.v1']);
    equal(opened.map((socket) => socket.open() ?? null), [null, 't1']);
  },

  async reconnectsWhenRegionChanges() {
    const { clock, net, client, opened } = await greeted({ url: [US, EU] });
    net.dead.add(US);
    client.like('p');
    await clock.advance(1_000);
    equal(opened.map(({ url }) => new URL(url).host), ['us.test', 'eu.test']);
    ok(opened[0].closed, 'the old one is closed');
    opened[1].say(hello);
    equal(opened[1].sent.at(-1), { type: 'subscribe', posts: ['p'], on: 'count' });
  },

  async refreshesTokenThatSocketRejects() {
    let fetched = 0;
    const { clock, opened } = await greeted({ token: async () => `t${(fetched += 1)}` });
    opened[0].close(4401);
    await clock.advance(1_000);
    equal(opened.length, 2, 'sockets');
    equal([opened[0].sent[0].token, opened[1].open()], ['t1', 't2']);
  },

  async pushedOwnLikeIsVerifiedByRead() {
    const { clock, net, client, opened, states } = await greeted();
    opened[0].say(count('p', 7));
    net.liked.add('p');
    net.counts.p = 8;
    net.requests.length = 0;
    opened[0].say(count('p', 8, { liked: true }));
    await clock.advance(100);
    equal([states.p.liked, states.p.count, net.requests.filter(isRead).length], [true, 8, 1], 'liked by another device');
    client.unlike('p');
    await clock.advance(300);
    opened[0].say(count('p', 7, { liked: false }));
    await clock.advance(1_000);
    equal([states.p.liked, states.p.count, net.requests.filter(isRead).length], [false, 7, 1], 'the client’s own tap causes no read');
  },

  async readsTapsMissedWhileDisconnected() {
    const { clock, net, opened, states } = await greeted();
    opened[0].say(count('p', 7));
    opened[0].close(1006);
    await clock.advance(1_000);
    net.liked.add('p');
    opened[1].say(hello);
    await clock.advance(100);
    equal(states.p.liked, true, 'liked');
  },

  async readsTapsMissedBeforeSlowFirstConnection() {
    const { clock, net, client, opened, states } = following();
    client.focus('p');
    await clock.advance(1_000);
    net.liked.add('p');
    opened[0].say(hello);
    await clock.advance(100);
    equal(states.p.liked, true, 'liked');
  },

  async detectsSilentSocket() {
    const { clock, net, opened, states } = await greeted({ random: () => 1, retryMinMs: 100 });
    opened[0].say({ ...hello, beat_ms: 15_000 });
    for (let i = 0; i < 10; i += 1) {
      opened[0].say(count('p', 7));
      await clock.advance(15_000);
    }
    equal(opened.length, 1, 'sockets while heartbeats arrive');
    net.counts.p = 9;
    await clock.advance(29_999);
    equal([opened.length, states.p.count], [1, 7], 'sockets and count before three heartbeats are missed');
    await clock.advance(1);
    ok(opened[0].closed, 'closed by the client');
    await clock.advance(99);
    equal([opened.length, states.p.count], [1, 9], 'sockets and count: it is polled');
    await clock.advance(1);
    equal(opened.length, 2, 'sockets');
  },

  async fallsBackToPollingIfSocketsStaySilent() {
    const { clock, opened } = await greeted({ random: () => 1, retryMinMs: 100 });
    for (const wait of [100, 200, 400, 300_000]) {
      opened.at(-1).say({ ...hello, beat_ms: 15_000 });
      const before = opened.length;
      await clock.advance(45_000 + wait - 1);
      equal(opened.length, before, `sockets before ${wait}`);
      await clock.advance(1);
      equal(opened.length, before + 1, `sockets after ${wait}`);
    }
  },

  async timesOutWaitingForHello() {
    const { clock, client, opened } = following({ retryMinMs: 100 });
    client.focus('p');
    await clock.advance(9_900);
    equal(opened.length, 1, 'sockets');
    await clock.advance(300);
    ok(opened[0].closed, 'closed by the client');
    equal(opened.length, 2, 'sockets');
  },

  async toleratesSilenceWithoutSubscriptions() {
    const { clock, client, opened } = await greeted();
    opened[0].say({ ...hello, beat_ms: 15_000 });
    opened[0].say(count('p', 7));
    client.focus('p', false);
    await clock.advance(29_000);
    client.focus('p');
    await clock.advance(44_000);
    equal(opened.length, 1, 'sockets');
    await clock.advance(5_000);
    equal(opened.length, 2, 'sockets when a renewed subscription is not confirmed');
  },

  async ignoresUnknownFrameTypes() {
    const { opened, states } = await greeted();
    opened[0].say({ type: 'something new' });
    opened[0].say(count('p', 8));
    equal(states.p.count, 8, 'count');
  },

  async ignoresMalformedFrames() {
    const { clock, opened, states } = await greeted();
    for (const data of ['', 'no JSON', 'null', '7', '[]', '{}', {}, '{"type":"count"}', '{"type":"count","post":"p"}', '{"type":"count","post":"p","count":"9"}',
      '{"type":"bye"}']) opened[0].onmessage({ data });
    equal(states.p.count, 7, 'count');
    opened[0].say(count('p', 8));
    equal(states.p.count, 8, 'count');
    await clock.advance(10_000);
    equal(opened.length, 1, 'sockets');
  },

  async ignoresEventsOfDroppedSocket() {
    const { clock, client, opened, states } = await greeted();
    globalThis.dispatchEvent(new Event('pagehide'));
    opened[0].say(hello);
    opened[0].say(count('p', 99));
    equal([opened[0].sent.length, states.p.count], [1, 7], 'messages, and the count');
    client.close();
    await clock.advance(0);
  },

  async closesSocketOnPageHideAndReconnectsOnPageShow() {
    const { clock, opened } = await greeted();
    globalThis.dispatchEvent(new Event('pagehide'));
    ok(opened[0].closed, 'closed');
    await clock.advance(10_000);
    equal(opened.length, 1, 'sockets while it is away');
    globalThis.dispatchEvent(Object.assign(new Event('pageshow'), { persisted: true }));
    await clock.advance(0);
    equal(opened.length, 2, 'sockets');
  },
};
