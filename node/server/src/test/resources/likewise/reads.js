// Reads over HTTP: the user's likes are read as the user, and all other counts are polled so that caches can serve
// them.

import { response, networkError, equal, isPoll, isRead, isTap, ok, problem, world } from './fakes.js';

const POLL = 30_000;

function watching(client, ...posts) {
  const states = {};
  for (const post of posts) client.watch(post, (state) => { states[post] = state; });
  return states;
}

export const tests = {
  async batchesPostsThatAppearTogether() {
    const { clock, net, client } = world();
    Object.assign(net.counts, { p: 7, 'a,b/c': 3 });
    net.liked.add('p');
    const states = watching(client, 'p', 'q');
    equal(states.p.display, '', 'display before');
    await clock.advance(20);
    const [read] = net.requests;
    equal(net.requests.length, 1, 'requests');
    equal([read.method, read.path, read.posts, read.headers['X-User-Id']], ['POST', '/v1/likes:lookup', ['p', 'q'], 'u1']);
    equal([states.p.liked, states.p.count, states.q.liked, states.q.count], [true, 7, false, 0]);
  },

  async unavailableCountIsNotZeroAndIsReadAgain() {
    const { clock, net, client } = world();
    Object.assign(net.counts, { p: 7, q: 3 });
    net.liked.add('p');
    const posts = { p: { unavailable: ['count'], liked: true }, q: { count: 3, liked: false } };
    net.rules.push((request) => isRead(request) && response(200, { posts }));
    const states = watching(client, 'p', 'q');
    await clock.advance(20);
    equal([states.p.liked, states.p.count, states.p.display, states.p.hidden, states.q.count], [true, null, '', false, 3]);
    net.rules.length = 0;
    await clock.advance(POLL);
    equal([states.p.liked, states.p.count], [true, 7], 'after the outage');
  },

  async unavailableLikeIsNotReplacedByAnonymousPolls() {
    const { clock, net, client } = world();
    net.counts.p = 7;
    net.liked.add('p');
    net.rules.push((request) => isRead(request) && response(200, { posts: { p: { unavailable: ['count', 'liked'] } } }));
    const states = watching(client, 'p');
    await clock.advance(3 * POLL);
    equal([states.p.count, net.requests.filter(isPoll).length], [null, 0], 'the user may hide all counts');
    net.rules.length = 0;
    await clock.advance(3 * POLL);
    equal([states.p.liked, states.p.count], [true, 7], 'after the outage');
  },

  async idWithCommaIsOnePost() {
    const { clock, net, client } = world();
    net.counts['a,b/c'] = 3;
    const states = watching(client, 'a,b/c', 'q');
    await clock.advance(20);
    equal([states['a,b/c'].count, states.q.count], [3, 0], 'counts');
    equal(net.requests.map(({ path }) => path), ['/v1/likes:lookup'], 'requests');
  },

  async splitsLongListIntoBatches() {
    const { clock, net, client } = world();
    watching(client, ...Array.from({ length: 450 }, (_, i) => `post-${i}`));
    watching(client, ...Array.from({ length: 60 }, (_, i) => `${i}-${'x'.repeat(120)}`));
    await clock.advance(20);
    const lists = net.requests.map(({ posts }) => posts);
    ok(lists.every((list) => list.join(',').length <= 4_000 && list.length <= 200), 'batches are within the limits of a node');
    equal(lists.flat().length, 510, 'posts');
  },

  async pollsWithTokenOnceAnonymousReadIsRejected() {
    const { clock, net, client } = world({ token: 't1' });
    net.rules.push((request) => (isPoll(request) || isRead(request)) && !request.headers.Authorization && problem(401, 'unauthorized'));
    const states = watching(client, 'p');
    await clock.advance(100);
    for (const count of [5, 6]) {
      net.counts.p = count;
      await clock.advance(2 * POLL);
      equal(states.p.count, count, 'count');
    }
    equal(net.requests.filter(isPoll).length, 1, 'anonymous polls');
  },

  async pollsAnonymouslyAndLetsBrowserSendEtag() {
    const { clock, net, client } = world();
    const states = watching(client, 'p');
    await clock.advance(100);
    net.counts.p = 9;
    await clock.advance(POLL * 1.2);
    const polls = net.requests.filter(isPoll);
    equal(polls.length, 1, 'polls');
    equal([polls[0].cache, polls[0].headers], ['no-cache', {}], 'nothing that prevents caching or needs a preflight');
    equal(states.p.count, 9, 'count');
  },

  async pollsAreJittered() {
    const times = [];
    for (const random of [0, 0.5, 1]) {
      const { clock, net, client } = world({ random: () => random });
      watching(client, 'p');
      await clock.advance(POLL * 1.3);
      times.push(net.requests.find(isPoll).at - net.requests.find(isRead).at);
    }
    equal(times, [POLL * 0.8, POLL, POLL * 1.2]);
  },

  async pollsOfManyPostsAreSpacedOut() {
    const { clock, net, client } = world();
    watching(client, ...Array.from({ length: 100 }, (_, i) => `p${i}`));
    await clock.advance(POLL + 100 * 250);
    const at = net.requests.filter(isPoll).map((poll) => poll.at);
    ok(at.length >= 95, `${at.length} of 100 are polled`);
    ok(at.slice(1).every((time, i) => time - at[i] >= 250), 'at least 250 ms between polls');
  },

  async pollsPostsInFocusMoreOftenWithoutSocket() {
    const { clock, net, client } = world();
    watching(client, 'p', 'q');
    client.focus('p');
    await clock.advance(POLL * 1.5);
    const polls = (post) => net.requests.filter(({ path }) => path === `/v1/posts/${post}/likes`).length;
    ok(polls('p') >= 10, `${polls('p')} polls of p`);
    equal(polls('q'), 1, 'polls of q');
    client.focus('p', false);
    const before = polls('p');
    await clock.advance(POLL);
    ok(polls('p') - before <= 2, 'as often as others when it is out of focus');
  },

  async doesNotReadUnwatchedPost() {
    const { clock, net, client } = world();
    const stop = client.watch('p', () => {});
    await clock.advance(100);
    stop();
    const before = net.requests.length;
    await clock.advance(POLL * 5);
    equal(net.requests.length, before, 'requests');
  },

  async retriesFailedRead() {
    const { clock, net, client } = world();
    net.counts.p = 5;
    net.once(isRead, networkError);
    net.once(isRead, () => problem(503, 'not-readable'));
    const states = watching(client, 'p');
    await clock.advance(2_000);
    equal(net.requests.filter(isRead).length, 3, 'reads');
    equal(states.p.count, 5, 'count');
  },

  async malformedResponseIsFailedRead() {
    for (const body of [{}, null, [], 'ok', { posts: null }, { posts: {} }, { posts: { p: null } }, { posts: { p: { count: '5', liked: true } } },
      { posts: { p: { count: 5 } } }]) {
      const { clock, net, client } = world();
      net.counts.p = 5;
      net.once(isRead, () => response(200, body));
      const states = watching(client, 'p');
      await clock.advance(2_000);
      equal([net.requests.filter(isRead).length, states.p.count], [2, 5], `reads and count after ${JSON.stringify(body)}`);
    }
  },

  async malformedPollIsIgnoredAndPollingContinues() {
    for (const body of [{}, null, { count: null }, { count: 1.5 }]) {
      const { clock, net, client } = world();
      Object.assign(net.counts, { p: 5, q: 6 });
      const states = watching(client, 'p', 'q');
      await clock.advance(100);
      net.once(isPoll, () => response(200, body));
      await clock.advance(POLL + 100);
      equal([states.p.count, states.q.count], [5, 6], `counts after ${JSON.stringify(body)}`);
      Object.assign(net.counts, { p: 7, q: 8 });
      await clock.advance(POLL * 2);
      equal([states.p.count, states.q.count], [7, 8], `counts long after ${JSON.stringify(body)}`);
    }
  },

  async postMissingFromResponseDoesNotAffectOthers() {
    const { clock, net, client } = world();
    Object.assign(net.counts, { p: 5, q: 6 });
    net.once(isRead, () => response(200, { posts: { q: { count: 6, liked: true } } }));
    const states = watching(client, 'p', 'q');
    await clock.advance(20);
    equal([states.p.count, states.q.count, states.q.liked], [null, 6, true], 'the first response');
    await clock.advance(1_000);
    equal(net.requests.filter(isRead).map(({ posts }) => posts), [['p', 'q'], ['p']], 'reads');
    equal(states.p.count, 5, 'count');
  },

  async readOlderThanTapDoesNotUndoIt() {
    const { clock, net, client } = world();
    net.counts.p = 5;
    const states = watching(client, 'p');
    await clock.advance(100);
    let reply;
    net.once(isPoll, () => new Promise((resolve) => { reply = resolve; }));
    await clock.advance(POLL * 1.2);
    client.like('p');
    await clock.advance(300);
    reply(response(200, { count: 5 }));
    await clock.advance(0);
    equal([states.p.liked, states.p.count], [true, 6]);
  },

  async delaysPollAfterTapForCaches() {
    const { clock, net, client } = world();
    watching(client, 'p');
    client.focus('p');
    await clock.advance(2_700); // 320 ms before the next poll
    client.like('p');
    await clock.advance(300);
    const [tap] = net.taps;
    net.requests.length = 0;
    await clock.advance(10_000);
    ok(net.requests.find(isPoll).at - tap.at >= 3_000, 'the first poll after the tap');
  },

  async countReadDuringTapIsNotCountedTwice() {
    const { clock, net, client } = world();
    net.counts.p = 5;
    const states = watching(client, 'p');
    client.focus('p');
    await clock.advance(100);
    let reply;
    net.once(isTap, () => new Promise((resolve) => { reply = resolve; }));
    client.like('p');
    await clock.advance(300);
    net.counts.p = 6; // the tap has arrived, but its response has not
    await clock.advance(5_000);
    equal(states.p.count, 6, 'count before the response');
    reply(response(201, { liked: true, count: 6 }));
    await clock.advance(0);
    equal(states.p.count, 6, 'count after it');
  },

  async hiddenCountIsNullAndReadAsUser() {
    const { clock, net, client } = world();
    net.rules.push((request) => (isRead(request) ? response(200, { posts: { p: { hidden: true, liked: true } } }) : undefined));
    const states = watching(client, 'p');
    await clock.advance(POLL * 3);
    equal([states.p.count, states.p.display, states.p.hidden, states.p.liked], [null, '', true, true]);
    equal(net.requests.filter(isPoll).length, 0, 'polls, which would show it');
  },

  async authorStillSeesCountHiddenFromOthers() {
    const { clock, net, client } = world();
    net.counts.p = 5;
    net.rules.push((request) => (isPoll(request) ? response(200, { post: 'p', hidden: true }) : undefined));
    const states = watching(client, 'p');
    await clock.advance(POLL * 3);
    equal([states.p.count, states.p.hidden], [5, false]);
    equal(net.requests.filter(isPoll).length, 1, 'polls, of which one is enough to know');
    ok(net.requests.filter(isRead).length >= 3, 'reads as the author');
  },

  async hiddenCountStaysHiddenAfterTap() {
    const { clock, net, client } = world();
    net.rules.push((request) => (isRead(request) ? response(200, { posts: { p: { hidden: true, liked: false } } }) : undefined));
    net.once(isTap, () => response(201, { liked: true, changed: true, hidden: true }));
    const states = watching(client, 'p');
    await clock.advance(100);
    client.like('p');
    equal([states.p.liked, states.p.count], [true, null]);
    await clock.advance(300);
    equal([states.p.liked, states.p.count, states.p.pending], [true, null, false]);
  },

  async rereadsAfterRejectedTapWithUnknownOutcome() {
    const { clock, net, client } = world();
    const states = watching(client, 'p');
    await clock.advance(100);
    // The tap arrives, its response is lost, and the retry is rejected.
    net.once(isTap, () => { net.liked.add('p'); net.counts.p = 1; return networkError(); });
    net.once(isTap, () => problem(403, 'insufficient-scope'));
    client.like('p');
    await clock.advance(2_000);
    equal(net.taps.length, 2, 'taps');
    equal([states.p.liked, states.p.count, states.p.error.status], [true, 1, 403]);
  },

  async signedOutUserSeesPublicCounts() {
    for (const who of [{ token: () => null }, { token: async () => '' }, { token: async () => undefined }, { token: '', user: null }, { user: undefined }, { user: '' }]) {
      const { clock, net, client } = world({ user: null, ...who });
      net.counts.p = 7;
      const states = watching(client, 'p');
      await clock.advance(100);
      equal([states.p.count, states.p.liked], [7, false], `count for ${JSON.stringify(who)}`);
      net.counts.p = 8;
      await clock.advance(POLL * 1.5);
      equal([states.p.count, net.requests.length], [8, 2], 'count, and requests until then');
      ok(net.requests.every(({ method, headers }) => method === 'GET' && Object.keys(headers).length === 0), 'anonymous requests, so that caches can respond');
    }
  },

  async signInLoadsOwnLikes() {
    let token = null;
    const { clock, net, client } = world({ token: () => token });
    net.liked.add('p').add('q');
    const states = watching(client, 'p', 'q');
    await clock.advance(100);
    equal([states.p.liked, states.q.liked], [false, false], 'liked before');
    token = 't1';
    client.like('p');
    await clock.advance(1_000);
    equal([net.taps.length, net.taps[0].headers.Authorization, states.q.liked], [1, 'Bearer t1', true], 'the tap, and what else the user likes');
  },

  async rejectedTokenStillShowsCounts() {
    const { clock, net, client } = world({ token: () => 'expired' });
    net.rules.push(({ headers }) => (headers.Authorization ? problem(401, 'unauthorized') : undefined));
    net.counts.p = 7;
    const states = watching(client, 'p');
    await clock.advance(100);
    equal(states.p.count, 7, 'count');
    await clock.advance(POLL * 10);
    ok(net.requests.length < 15, `${net.requests.length} requests in five minutes`);
  },

  async ownLikesAppearOnceNodeHasSigningKey() {
    const { clock, net, client } = world({ token: () => 'new' });
    let isKnown = false;
    net.rules.push(({ headers }) => (headers.Authorization && !isKnown ? problem(401, 'unauthorized', { 'Retry-After': '5' }) : undefined));
    net.counts.p = 7;
    net.liked.add('p');
    const states = watching(client, 'p');
    await clock.advance(60_000);
    equal([states.p.count, states.p.liked], [7, false], 'before');
    isKnown = true;
    await clock.advance(30_000);
    equal([states.p.count, states.p.liked], [7, true], 'after');
  },

  async invalidIdDoesNotAffectOthers() {
    const unfit = ['Great news 🎉'.slice(0, 12), 'あ'.repeat(43), 'a\nb', '\x85', '', null];
    const { clock, net, client } = world();
    const fit = ['p', 'あ'.repeat(42), 'Great news 🎉', '\xa0'];
    for (const post of fit) net.counts[post] = 5;
    const warn = console.warn;
    const warnings = [];
    console.warn = (...args) => warnings.push(args);
    let states;
    try {
      states = watching(client, ...unfit, ...fit);
    } finally {
      console.warn = warn;
    }
    for (const post of unfit) client.focus(post);
    await clock.advance(POLL * 2);
    equal(fit.map((post) => states[post].count), [5, 5, 5, 5], 'counts');
    ok(net.requests.filter(isRead).every(({ posts }) => posts.every((post) => fit.includes(post))), 'only valid ids are requested');
    for (const post of unfit) {
      ok(states[post].error.title.startsWith('post: '), `the error explains what is wrong with ${post}: ${JSON.stringify(states[post].error)}`);
      const { liked, pending, error } = await client.like(post);
      equal([liked, pending, error], [false, false, states[post].error], 'a like of it');
    }
    equal(states[unfit[1]].error.title, 'post: 129 bytes of UTF-8 (expected: 1 to 128)');
    await clock.advance(1_000);
    equal([net.taps.length, warnings.length], [0, 5], 'taps, and warnings, one for each');
  },

  async numberIsValidId() {
    const { clock, net, client } = world();
    net.counts['7'] = 5;
    const states = watching(client, 7);
    client.like(7);
    await clock.advance(1_000);
    equal([states['7'].count, client.state('7').count, net.requests.find(isRead).posts], [6, 6, ['7']]);
  },

  async toleratesCacheThatServesAnotherUsersResponse() {
    const { clock, net, client, again } = world({ user: null });
    net.counts.p = 7;
    net.liked.add('p');
    const kept = new Map();
    const fetchThroughCache = async (url, init) => {
      if (init?.method !== 'GET') return net.fetch(url, init);
      if (!kept.has(url)) kept.set(url, net.fetch(url, init)); // ignores `Vary` and never expires
      return kept.get(url);
    };
    const before = again({ fetch: fetchThroughCache });
    before.watch('p', () => {});
    await clock.advance(100);
    ok(kept.size > 0, 'the cache holds an anonymous response');
    net.requests.length = 0;
    const states = watching(again({ user: 'u1', fetch: fetchThroughCache }), 'p');
    await clock.advance(20_000);
    equal([states.p.count, states.p.liked, net.requests.length], [7, true, 1], 'count, liked, requests');
    client.close();
  },

  async responseForAnotherUserIsShownAndRetriedOnce() {
    const { clock, net, client } = world();
    net.rules.push((request) => (isRead(request) ? response(200, { posts: { p: { count: 7 } } }) : undefined));
    const states = watching(client, 'p');
    await clock.advance(20);
    equal([states.p.count, states.p.liked], [7, false], 'count at once');
    await clock.advance(20_000);
    equal(net.requests.length, 2, 'requests');
  },

  async idsUnsafeInPathsUseBatchRead() {
    for (const user of ['u1', null]) {
      const { clock, net, client } = world({ user });
      const ids = ['a/b', '..', '100%', 'a,b'];
      for (const id of ids) net.counts[id] = 5;
      const states = watching(client, ...ids);
      await clock.advance(100);
      equal(ids.map((id) => states[id].count), [5, 5, 5, 5], 'counts');
      for (const id of ids) net.counts[id] = 6;
      await clock.advance(POLL * 1.3);
      equal(ids.map((id) => states[id].count), [6, 6, 6, 6], 'counts later');
      equal(net.requests.filter(isPoll).map(({ path }) => path), ['/v1/posts/a%2Cb/likes'], 'paths');
      ok(net.requests.every(({ search }) => !search.includes('%2C')), 'commas in a query only separate ids');
    }
  },

  async countIncludesOwnLikeBeforeReplication() {
    const { clock, net, client } = world();
    // The session contains the user's like, while the region has only the seven others.
    let hasArrived = false;
    net.counts.p = 7;
    net.rules.push((request) => (isRead(request) && !hasArrived ? response(200, { posts: { p: { count: net.counts.p + 1, liked: true, by_session: true } } }) : undefined));
    const counts = new Set();
    client.watch('p', ({ count }) => counts.add(count));
    client.focus('p');
    await clock.advance(60_000);
    equal([[...counts], client.state('p').liked], [[null, 8], true], 'counts that were seen');
    equal(net.requests.filter(isPoll).length, 0, 'polls, which would show it without');
    hasArrived = true;
    net.liked.add('p');
    net.counts.p = 8;
    await clock.advance(10_000);
    equal([...counts], [null, 8], 'counts that were seen');
    ok(net.requests.some(isPoll), 'polled again');
  },

  async likedPostCountsAtLeastOneDespiteStaleCache() {
    const { clock, net, client } = world();
    const states = watching(client, 'p');
    client.focus('p');
    client.like('p');
    await clock.advance(1_000);
    net.rules.push((request) => (isPoll(request) ? response(200, { post: 'p', count: 0 }) : undefined));
    await clock.advance(10_000);
    equal([states.p.liked, states.p.count], [true, 1]);
  },

  async wallClockChangeHasNoEffect() {
    for (const step of [-3_600_000, 2 * 86_400_000]) {
      const { clock, net, client } = world();
      const states = watching(client, 'p');
      client.focus('p');
      await clock.advance(10_000);
      net.once(isTap, networkError);
      client.like('p');
      await clock.advance(300);
      clock.dateAhead += step;
      net.counts.p = 41;
      await clock.advance(10_000);
      equal([states.p.count, states.p.liked, states.p.error], [42, true, null], `state after a step of ${step}`);
      ok(net.taps[1].headers['Likewise-Tap-Age'] < 1_000, 'age');
    }
  },

  async throwingListenerDoesNotAffectOthers() {
    const { clock, net, client } = world();
    net.counts.p = 5;
    const report = globalThis.reportError;
    const reported = [];
    globalThis.reportError = (e) => reported.push(e.message);
    try {
      let first = true;
      client.watch('p', () => {
        if (!first) throw new Error('a page has a bug');
        first = false;
      });
      const states = watching(client, 'p');
      await clock.advance(100);
      equal(states.p.count, 5, 'count');
      equal(reported, ['a page has a bug']);
    } finally {
      globalThis.reportError = report;
    }
  },

  async offScreenPostsOnlyFillUpTheLookupOfAVisibleOne() {
    const { clock, net, client } = world();
    const ids = Array.from({ length: 500 }, (_, i) => `p${i}`);
    for (const id of ids) {
      client.watch(id, () => {}, { lazy: true });
      client.focus(id, false);
    }
    await clock.advance(POLL * 3);
    equal(net.requests, [], 'requests while nothing is visible');
    client.focus('p499');
    await clock.advance(POLL * 3);
    equal(net.requests.filter(isRead).map(({ posts }) => posts), [['p499', ...ids.slice(0, 199)]]);
    equal([...new Set(net.requests.filter(isPoll).map(({ path }) => path))], ['/v1/posts/p499/likes'], 'polls');
  },

  async offScreenElementDoesNotStarveAnotherListener() {
    const { clock, net, client } = world();
    net.counts.p = 5;
    client.watch('p', () => {}, { lazy: true });
    client.focus('p', false);
    await clock.advance(POLL);
    const states = watching(client, 'p');
    await clock.advance(20);
    equal(states.p.count, 5);
  },

  async postsThatAppearOneByOneShareLookups() {
    const { clock, net, client } = world();
    for (let i = 0; i < 100; i += 1) {
      watching(client, `p${i}`);
      await clock.advance(20);
    }
    await clock.advance(100);
    ok(net.requests.length <= 21, `${net.requests.length} lookups in two seconds`);
    equal(net.requests.flatMap(({ posts }) => posts).length, 100, 'posts');
  },

  async retryAfterDelaysTheReadsOfOtherPostsToo() {
    const { clock, net, client } = world();
    net.counts.q = 5;
    net.once(isRead, () => problem(429, 'too-many-requests', { 'Retry-After': '7' }));
    watching(client, 'p');
    await clock.advance(1_000);
    const states = watching(client, 'q');
    await clock.advance(6_000);
    equal(net.requests.length, 1, 'requests before the time is up');
    await clock.advance(1_000);
    equal([states.q.count, client.state('p').count], [5, 0]);
  },

  async staleInitialStateIsCorrectedByTheFirstRead() {
    for (const user of ['u1', null]) {
      const { clock, net, client } = world({ user });
      net.counts.p = 5;
      const seen = [];
      const initial = { count: 3, liked: true };
      client.watch('p', ({ liked, count }) => seen.push([liked, count]), { initial });
      await clock.advance(100);
      client.watch('p', () => {}, { initial });
      equal(seen, [[true, 3], [false, 5]]);
    }
  },

  async tapBeforeTheFirstReadDoesWhatTheUserSees() {
    for (const [liked, isLikedAtNode] of [[true, true], [true, false], [false, true], [false, false]]) {
      for (const taps of [1, 2]) {
        const { clock, net, client } = world();
        net.counts.p = 3;
        if (isLikedAtNode) net.liked.add('p');
        net.once(isRead, () => new Promise(() => {}));
        client.watch('p', () => {}, { initial: { count: 3, liked } });
        for (let i = 0; i < taps; i += 1) client.toggle('p');
        const wanted = liked === (taps === 2);
        equal([client.state('p').liked, client.state('p').count], [wanted, 3 + wanted - liked], 'at once');
        await clock.advance(1_000);
        equal([net.liked.has('p'), client.state('p').liked, client.state('p').count], [wanted, wanted, net.counts.p]);
      }
    }
  },
};
