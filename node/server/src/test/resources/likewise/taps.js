// Taps are shown immediately, retried until they get a response, and rolled back only if they are rejected.

import { response, networkError, equal, isRead, isTap, ok, problem, silence, storage, US, windows, world } from './fakes.js';

const DEBOUNCE = 300;

/** Creates a world in which the post p is watched and has been read. */
async function reading(options, counts = { p: 7 }) {
  const all = world(options);
  Object.assign(all.net.counts, counts);
  all.states = [];
  all.client.watch('p', (state) => all.states.push(state));
  await all.clock.advance(100);
  return all;
}

export const tests = {
  async tapIsShownImmediatelyAndSentAfterDebounce() {
    const { clock, net, client } = await reading();
    client.like('p');
    const { liked, count, pending } = client.state('p');
    equal([liked, count, pending], [true, 8, true]);
    await clock.advance(DEBOUNCE - 1);
    equal(net.taps.length, 0, 'taps before the debounce is over');
    await clock.advance(1);
    equal(net.taps.map(({ method, path, search }) => `${method} ${path}${search}`), ['POST /v1/posts/p/likes']);
    equal(client.state('p').pending, false, 'pending');
    equal(client.state('p').count, 8, 'count');
  },

  async jitterOnlyLengthensTheDebounceAndKeepsTheOrderOfPosts() {
    for (const [first, wait] of [[0, 300], [1, 420]]) {
      let draws = 0;
      const { clock, net, client } = world({ debounceMs: undefined, random: () => (draws++ % 2 === 0 ? first : 1 - first) });
      const start = clock.now();
      for (const post of ['a', 'b', 'c']) {
        client.like(post);
        await clock.advance(1);
      }
      await clock.advance(1_000);
      equal(net.taps.map(({ path, at }) => [path.split('/')[3], at - start]), [['a', wait], ['b', wait + 1], ['c', wait + 2]]);
    }
  },

  async likeThenUnlikeSendsNothing() {
    const { clock, net, client } = await reading();
    client.toggle('p');
    await clock.advance(DEBOUNCE - 1);
    client.toggle('p');
    equal(client.state('p').count, 7, 'count');
    await clock.advance(10_000);
    equal(net.taps.length, 0, 'taps');
    equal(client.state('p').pending, false, 'pending');
  },

  async malformedResponseCountsAsNoResponse() {
    for (const body of [{}, null, { count: 8 }, { liked: true }, { liked: 'yes', count: 8 }]) {
      const { clock, net, client } = await reading();
      net.once(isTap, () => response(200, body));
      client.like('p');
      await clock.advance(2_000);
      const { liked, count, pending, error } = client.state('p');
      equal([liked, count, pending, error], [true, 8, false, null], `state after ${JSON.stringify(body)}`);
      equal(net.taps.length, 2, 'taps');
      equal(net.taps[1].headers['Idempotency-Key'], net.taps[0].headers['Idempotency-Key'], 'key');
    }
  },

  async responseWithoutCountKeepsTheCountShown() {
    const { clock, net, client } = await reading();
    net.once(isTap, () => response(201, { liked: true, changed: true }));
    client.like('p');
    await clock.advance(DEBOUNCE);
    const { liked, count, hidden, pending } = client.state('p');
    equal([liked, count, hidden, pending], [true, 8, false, false]);
    equal(net.taps.length, 1, 'taps');
  },

  async errorWithoutProblemBodyIsStillRejection() {
    const { clock, net, client } = await reading();
    net.once(isTap, () => response(404, null));
    client.like('p');
    await clock.advance(60_000);
    const { liked, count, pending } = client.state('p');
    equal([liked, count, pending, net.taps.length], [false, 7, false, 1]);
  },

  async onlyLastTapIsSent() {
    const { clock, net, client } = await reading();
    for (let i = 0; i < 5; i += 1) {
      client.toggle('p');
      await clock.advance(DEBOUNCE - 1);
    }
    await clock.advance(1);
    equal(net.taps.map(({ method }) => method), ['POST']);
    equal(client.state('p').liked, true, 'liked');
  },

  async tapThatChangesNothingIsNotSent() {
    const { clock, net, client } = await reading();
    net.liked.add('p');
    client.unlike('p');
    await clock.advance(DEBOUNCE);
    equal(net.taps.length, 0, 'taps');
  },

  async eachTapHasOwnIdempotencyKey() {
    const { clock, net, client } = await reading();
    for (const tap of ['like', 'unlike', 'like']) {
      client[tap]('p');
      await clock.advance(DEBOUNCE);
    }
    const keys = net.taps.map(({ headers }) => headers['Idempotency-Key']);
    equal(new Set(keys).size, 3, 'keys');
    ok(keys.every((key) => /^[0-9a-f]{32}$/.test(key)), 'keys are nonces');
  },

  async rejectedTapIsRolledBack() {
    for (const [status, slug] of [[400, 'bad-request'], [403, 'insufficient-scope'], [404, 'not-found'], [422, 'idempotency-key-reused'], [409, 'not-liked']]) {
      const { clock, net, client } = await reading();
      net.once(isTap, () => problem(status, slug));
      const done = client.like('p');
      await clock.advance(60_000);
      const { liked, count, pending, error } = client.state('p');
      equal([liked, count, pending, error.status], [false, 7, false, status]);
      equal(net.taps.length, 1, `taps after ${status}`);
      equal((await done).error.title, slug, 'the error that the promise resolves with');
    }
  },

  async transientErrorIsRetriedWithoutRollback() {
    for (const fault of [
      () => problem(500, 'internal-error'),
      () => problem(503, 'overloaded'),
      () => problem(429, 'too-many-requests'),
      () => problem(408, 'request-timeout'),
      () => problem(409, 'tap-in-flight'),
      () => response(502, undefined),
      () => response(201, undefined), // a truncated body
      networkError,
    ]) {
      const { clock, net, client, states } = await reading();
      net.once(isTap, fault);
      client.like('p');
      await clock.advance(DEBOUNCE);
      equal(client.state('p').pending, true, `pending after ${fault}`);
      await clock.advance(5_000);
      equal(net.taps.length, 2, `taps after ${fault}`);
      equal(client.state('p').pending, false, 'pending at the end');
      ok(states.slice(2).every(({ liked, count }) => liked && count === 8), `never rolled back after ${fault}`);
    }
  },

  async retryKeepsKeyAndReportsAge() {
    const { clock, net, client } = await reading();
    const tapped = clock.time;
    net.rules.push((request) => (isTap(request) && net.taps.length < 5 ? networkError() : undefined));
    client.like('p');
    await clock.advance(60_000);
    equal(net.taps.length, 5, 'taps');
    equal(new Set(net.taps.map(({ headers }) => headers['Idempotency-Key'])).size, 1, 'keys');
    equal(net.taps[0].headers['Likewise-Tap-Age'], undefined, 'age of the first');
    for (const { at, headers } of net.taps.slice(1)) equal(headers['Likewise-Tap-Age'], `${at - tapped}`, 'age');
  },

  async retriesBackOffExponentially() {
    const { clock, net, client } = await reading({ retryMinMs: 100, retryMaxMs: 1_000, random: () => 1 });
    net.rules.push((request) => (isTap(request) ? networkError() : undefined));
    client.like('p');
    await clock.advance(5_000);
    const gaps = net.taps.slice(1).map(({ at }, i) => at - net.taps[i].at);
    equal(gaps.slice(0, 6), [100, 200, 400, 800, 1_000, 1_000], 'gaps');
  },

  async retriesUseFullJitter() {
    const { clock, net, client } = await reading({ retryMinMs: 1_000, random: () => 0 });
    net.once(isTap, networkError);
    client.like('p');
    await clock.advance(DEBOUNCE);
    equal(net.taps.length, 2, 'taps');
  },

  async respectsRetryAfter() {
    for (const [status, slug] of [[503, 'overloaded'], [429, 'too-many-requests']]) {
      const { clock, net, client } = await reading({ url: status === 429 ? [US, 'http://other.test'] : US });
      net.once(isTap, () => problem(status, slug, { 'Retry-After': '7' }));
      client.like('p');
      await clock.advance(DEBOUNCE + 6_999);
      equal(net.taps.length, 1, `taps before the delay after ${status} ends`);
      client.unlike('p');
      client.like('p');
      client.flush();
      await clock.advance(0);
      equal(net.taps.length, 1, `no early retry after ${status}`);
      await clock.advance(1_000);
      equal(net.taps.map(({ origin }) => origin), [US, US], `taps after ${status}`);
    }
  },

  async retriesTapAfterTimeout() {
    const { clock, net, client } = await reading({ timeoutMs: 2_000 });
    net.once(isTap, silence);
    client.like('p');
    await clock.advance(DEBOUNCE + 1_999);
    equal(net.taps.length, 1, 'taps');
    await clock.advance(1_000);
    equal(net.taps.length, 2, 'taps');
    equal(client.state('p').pending, false, 'pending');
  },

  async newerTapIsSentAfterResponse() {
    const { clock, net, client } = await reading();
    let reply;
    net.once(isTap, () => new Promise((resolve) => { reply = resolve; }));
    client.like('p');
    await clock.advance(DEBOUNCE);
    client.unlike('p');
    equal(client.state('p').count, 7, 'count');
    await clock.advance(5_000);
    equal(net.taps.length, 1, 'taps at once');
    reply(response(201, { liked: true, changed: true, count: 8 }));
    await clock.advance(0);
    equal(net.taps.map(({ method }) => method), ['POST', 'DELETE']);
    equal(client.state('p').liked, false, 'liked');
  },

  async likeThenUnlikeIsSentIfOutcomeIsUnknown() {
    const { clock, net, client } = await reading();
    net.once(isTap, networkError);
    client.like('p');
    await clock.advance(DEBOUNCE);
    client.unlike('p');
    await clock.advance(DEBOUNCE);
    equal(net.taps.map(({ method }) => method), ['POST', 'DELETE']);
  },

  async queuedTapIsNotOlderThanPrecedingResponse() {
    const { clock, net, client } = await reading();
    let reply;
    net.once(isTap, () => new Promise((resolve) => { reply = resolve; }));
    net.once(isTap, networkError);
    client.like('p');
    await clock.advance(DEBOUNCE);
    client.unlike('p');
    await clock.advance(2_000);
    const respondedAt = clock.time;
    reply(response(201, { liked: true, changed: true, count: 8 }));
    await clock.advance(5_000);
    const [, , retry] = net.taps;
    equal(retry.headers['Likewise-Tap-Age'], `${retry.at - respondedAt}`, 'age, without which the like would supersede the unlike');
  },

  async showsStateThatSupersedesTap() {
    const { clock, net, client } = await reading();
    net.once(isTap, () => response(200, { liked: false, changed: false, superseded: true, count: 41 }));
    client.like('p');
    await clock.advance(DEBOUNCE);
    const { liked, count, error } = client.state('p');
    equal([liked, count, error], [false, 41, null]);
  },

  async outdatedReplayShowsCurrentState() {
    const { clock, net, client } = await reading();
    net.once(isTap, () => response(201, { liked: true, changed: true, count: 41, current: false }));
    client.like('p');
    await clock.advance(DEBOUNCE);
    equal(client.state('p').liked, false, 'liked');
  },

  async sessionIsSentBack() {
    const { clock, net, client } = await reading();
    client.like('p');
    await clock.advance(DEBOUNCE);
    client.like('q');
    await clock.advance(DEBOUNCE);
    equal(net.taps.map(({ headers }) => headers['Likewise-Session']), [undefined, 's1']);
    equal(client.session, 's2', 'session');
  },

  async damagedSessionIsDroppedAndTapResent() {
    const { clock, net, client } = await reading();
    client.like('p');
    await clock.advance(DEBOUNCE);
    net.once(isTap, () => problem(400, 'damaged-session'));
    client.unlike('p');
    await clock.advance(DEBOUNCE);
    equal(net.taps.map(({ headers }) => headers['Likewise-Session']), [undefined, 's1', undefined]);
    equal(client.state('p').error, null, 'error');
  },

  async keptSessionSurvivesPage() {
    const shelf = storage();
    const { clock, net, client, again } = await reading({ keepSession: true, storage: shelf });
    client.like('p');
    await clock.advance(DEBOUNCE);
    equal(again().session, 's1', 'session of the same user');
    equal(again({ user: 'u2' }).session, null, 'session of another');
    equal(again({ keepSession: false }).session, null, 'session that is not kept');
    equal(net.taps.length, 1, 'taps');
  },

  async rejectedTokenIsRefreshedOnce() {
    let fetched = 0;
    const { clock, net, client } = await reading({ token: async () => `t${(fetched += 1)}` });
    net.once(isTap, () => problem(401, 'unauthorized'));
    client.like('p');
    await clock.advance(DEBOUNCE);
    equal(net.taps.map(({ headers }) => headers.Authorization), ['Bearer t1', 'Bearer t2']);
    equal(net.taps[1].headers['Idempotency-Key'], net.taps[0].headers['Idempotency-Key'], 'key');
    ok(net.taps.every(({ headers }) => !('X-User-Id' in headers)), 'only the token identifies the user');
    equal(client.state('p').liked, true, 'liked');
  },

  async tokenRejectedTwiceRollsBackTap() {
    const { clock, net, client } = await reading({ token: async () => 'bad' });
    net.rules.push((request) => (isTap(request) ? problem(401, 'unauthorized') : undefined));
    client.like('p');
    await clock.advance(60_000);
    equal(net.taps.length, 2, 'taps');
    equal([client.state('p').liked, client.state('p').error.status], [false, 401]);
  },

  async tapWaitsForSigningKey() {
    const { clock, net, client, states } = await reading({ token: async () => 'new' });
    const started = states.length;
    net.rules.push((request) => (isTap(request) && clock.time < until ? problem(401, 'unauthorized', { 'Retry-After': '5' }) : undefined));
    const until = clock.time + 120_000;
    client.like('p');
    await clock.advance(160_000);
    equal([client.state('p').pending, client.state('p').error, net.liked.has('p')], [false, null, true]);
    ok(states.slice(started).every(({ liked }) => liked), 'never rolled back');
    equal(new Set(net.taps.map(({ headers }) => headers['Idempotency-Key'])).size, 1, 'keys');
  },

  async tapIsRolledBackIfSigningKeyNeverArrives() {
    const { clock, net, client } = await reading({ token: async () => 'forged' });
    net.rules.push((request) => (isTap(request) ? problem(401, 'unauthorized', { 'Retry-After': '5' }) : undefined));
    client.like('p');
    await clock.advance(590_000);
    equal(client.state('p').pending, true, 'pending after ten minutes');
    await clock.advance(60_000);
    equal([client.state('p').liked, client.state('p').error.status], [false, 401]);
  },

  async tapOfSignedOutUserIsRolledBack() {
    const { clock, net, client } = await reading({ token: async () => null });
    net.rules.push((request) => (isTap(request) && !request.headers.Authorization ? problem(401, 'unauthorized') : undefined));
    client.like('p');
    await clock.advance(10_000);
    equal([client.state('p').liked, client.state('p').error.status, net.taps.length], [false, 401, 1]);
  },

  async tapCarriesTimeOnServerClock() {
    const { clock, net, client } = world();
    // The node's clock differs from the local one, and is reported in whole seconds.
    const nodes = () => clock.time + 1_600_000_000_000;
    const date = () => ({ Date: new Date(nodes()).toUTCString() });
    net.rules.push((request) => (isRead(request) ? response(200, { posts: { p: { count: 7, liked: false } } }, date()) : undefined));
    client.watch('p', () => {});
    client.like('q');
    await clock.advance(DEBOUNCE);
    equal(net.taps[0].headers['Likewise-Tap-Before'], undefined, 'tap time before a node has reported its clock');
    net.once(isTap, networkError);
    const touched = nodes();
    client.like('p');
    // The machine sleeps for an hour, during which its monotonic clock stops but the nodes' clock does not.
    clock.dateAhead += 3_600_000;
    await clock.advance(5_000);
    const times = net.taps.slice(1).map(({ headers }) => Number(headers['Likewise-Tap-Before']));
    equal([times.length, times[1]], [2, times[0]], 'the same on the retry');
    ok(times[0] >= touched && times[0] <= touched + 1_100, `${times[0] - touched} ms after the touch: never before it, or a newer tap would look older`);
    client.unlike('p');
    await clock.advance(DEBOUNCE);
    equal(net.taps[3].headers['Likewise-Tap-Before'], undefined, 'tap time once the clock offset is unknown');
  },

  async postIsInThePathUnlessAProxyMayAlterIt() {
    const { clock, net, client } = await reading();
    for (const id of ['a.b, é?', 'a/b', '..']) client.like(id);
    await clock.advance(DEBOUNCE);
    equal(net.taps.map(({ method, path, search }) => `${method} ${path}${search}`), [
      'POST /v1/posts/a.b%2C%20%C3%A9%3F/likes',
      'POST /v1/me/likes?post=a%2Fb',
      'POST /v1/me/likes?post=..',
    ]);
  },

  async userIdIsSentAsUtf8() {
    const { clock, net, client } = await reading({ user: 'zoë' });
    client.like('p');
    await clock.advance(DEBOUNCE);
    const [{ headers }] = net.taps;
    equal([...headers['X-User-Id']].map((char) => char.charCodeAt(0)), [...new TextEncoder().encode('zoë')], 'bytes of the header');
  },

  async pendingTapsAreSentOnPageHide() {
    const { clock, net, client } = await reading();
    client.like('p');
    globalThis.dispatchEvent(new Event('pagehide'));
    // Nothing is awaited, because a closing page runs no later tasks.
    equal(net.taps.map(({ keepalive }) => keepalive), [true]);
    await clock.advance(DEBOUNCE);
    equal(net.taps.length, 1, 'taps');
  },

  async undeliveredTapIsSentByNextPage() {
    const shelf = storage();
    const { clock, net, client, again } = await reading({ keepTaps: true, storage: shelf });
    net.dead.add(US);
    const tapped = clock.time;
    client.like('p');
    await clock.advance(3_600_000);
    client.close();
    await clock.advance(0);
    const [{ headers }] = net.taps;
    net.requests.length = 0;
    net.dead.clear();
    const later = again();
    equal(later.state('p').liked, true, 'liked, at once');
    await clock.advance(1_000);
    const [retry] = net.taps;
    equal(retry.headers['Idempotency-Key'], headers['Idempotency-Key'], 'key');
    equal(retry.headers['Likewise-Tap-Age'], `${retry.at - tapped}`, 'age');
    equal([...shelf.kept], [], 'stored taps after delivery');
  },

  async likeIsMirroredInOtherWindowOfSameUser() {
    const BroadcastChannel = windows();
    const { clock, net, client, again } = await reading({ BroadcastChannel });
    const [other, otherUser] = [again(), again({ user: 'u2' })];
    const [states, otherUserStates] = [[], []];
    other.watch('p', (state) => states.push(state));
    otherUser.watch('p', (state) => otherUserStates.push(state));
    await clock.advance(1_000);
    const reads = net.requests.filter(isRead).length;
    client.like('p');
    await clock.advance(DEBOUNCE + 100);
    equal([states.at(-1).liked, other.session], [true, 's1'], 'liked, and the session with which it was read');
    equal([net.requests.filter(isRead).length - reads, otherUserStates.at(-1).liked], [1, false], 'reads, and the liked state of another user');
    client.unlike('p');
    await clock.advance(DEBOUNCE + 100);
    equal(states.at(-1).liked, false, 'liked');
    await clock.advance(1_000);
    other.toggle('p');
    await clock.advance(DEBOUNCE + 100);
    equal([net.taps.at(-1).method, client.state('p').liked], ['POST', true], 'a tap on an empty heart is a like, in all windows');
  },

  async readBeforeTapInAnotherWindowIsStale() {
    const BroadcastChannel = windows();
    const { clock, net, client, again } = await reading({ BroadcastChannel });
    let reply;
    net.once(isRead, () => new Promise((resolve) => { reply = resolve; }));
    const other = again();
    other.watch('p', () => {});
    await clock.advance(100);
    client.like('p');
    await clock.advance(DEBOUNCE);
    reply(response(200, { posts: { p: { count: 7, liked: false } } }));
    await clock.advance(1_000);
    equal(other.state('p').liked, true, 'liked');
  },

  async pendingTapIsNotConfusedWithTapInAnotherWindow() {
    const BroadcastChannel = windows();
    const { clock, net, client, again } = await reading({ BroadcastChannel });
    const other = again();
    other.watch('p', () => {});
    await clock.advance(1_000);
    client.like('p');
    await clock.advance(DEBOUNCE + 100);
    // Two taps cancel out within the debounce time, while the first window removes the like.
    client.unlike('p');
    await clock.advance(DEBOUNCE - 100);
    other.unlike('p');
    other.like('p');
    await clock.advance(1_000);
    equal([net.liked.has('p'), other.state('p').liked, client.state('p').liked], [true, true, true], 'the last tap wins everywhere');
  },

  async tapJustAfterRemoteChangeAppliesToOldState() {
    const { clock, net, client } = await reading();
    client.like('p');
    await clock.advance(DEBOUNCE);
    await clock.advance(5_000);
    // Another device removes the like, and the heart flips when that is read.
    net.liked.delete('p');
    globalThis.document.dispatchEvent(new Event('visibilitychange'));
    await clock.advance(100);
    equal(client.state('p').liked, false, 'liked');
    const before = net.taps.length;
    client.toggle('p');
    await clock.advance(1_000);
    equal([client.state('p').liked, net.taps.length], [false, before], 'a tap on a full heart is an unlike');
    client.toggle('p');
    await clock.advance(1_000);
    equal([client.state('p').liked, net.liked.has('p')], [true, true], 'a tap on an empty heart is a like');
  },

  async twoQuickTapsBothCount() {
    const { clock, net, client } = await reading();
    client.toggle('p');
    await clock.advance(100);
    client.toggle('p');
    await clock.advance(100);
    client.toggle('p');
    await clock.advance(1_000);
    equal([net.taps.length, client.state('p').liked], [1, true]);
  },

  async tapOlderThanOneDayIsAbandoned() {
    const { clock, net, client } = await reading({ keepTaps: true, storage: storage(), retryMaxMs: 600_000 });
    net.dead.add(US);
    client.like('p');
    await clock.advance(86_400_000 + 1_200_000);
    ok(client.state('p').error.title.includes('day'), 'the error gives the reason');
    equal(client.state('p').liked, false, 'liked');
    ok(net.taps.every(({ headers }) => !(headers['Likewise-Tap-Age'] > 86_400_000)), 'no age above a day');
  },

  async unknownOptionsAreReported() {
    for (const [options, name] of [[{ debounce: 3 }, 'debounce'], [{ user: null, keepTaps: true }, 'user']]) {
      let message = '';
      try {
        world(options);
      } catch (e) {
        message = e.message;
      }
      ok(message.startsWith(`${name}: `), `${name} is named: ${message}`);
    }
  },
};
