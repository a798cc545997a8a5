// Visitors: an identity that is created on the first tap, shared by all tabs, renewed, replaced and adopted.

import { response, networkError, equal, EU, isRead, isTap, ok, problem, sockets, US, world } from './fakes.js';

const { english, noteOf } = await import(new URL('likewise/display.js', import.meta.resolve('likewise')));

const HOUR = 3_600_000;
const isVisit = ({ path }) => path === '/v1/visitors';
const isAdopt = ({ path }) => path === '/v1/me/adopt';
const bearer = ({ headers }) => headers.Authorization?.slice('Bearer '.length);

/** A node that issues visitors: v1, v2 and so on. A renewed token gets a plus sign. Tests add rules with `first`. */
async function visiting(options) {
  const all = world({ user: null, ...options });
  const { net, clock, client } = all;
  all.made = 0;
  all.first = (matches, rule) => net.rules.unshift((request) => matches(request) && rule(request));
  all.once = (matches, rule) => {
    net.once(matches, rule);
    net.rules.unshift(net.rules.pop());
  };
  all.issue = (request) => {
    const token = bearer(request) ? `${bearer(request)}+` : `v${(all.made += 1)}`;
    return response(bearer(request) ? 200 : 201, { token, expires_at: new Date(clock.date() + 365 * 24 * HOUR).toISOString() });
  };
  all.first(isVisit, all.issue);
  all.first(isAdopt, () => response(200, { adopted: 1, more: false }, { 'Likewise-Session': 'of-the-account' }));
  net.counts.p = 7;
  client.watch('p', () => {});
  await clock.advance(100);
  return all;
}

/** Like `visiting`, after v1 has liked p. */
async function visited(options) {
  const all = await visiting(options);
  all.client.like('p');
  await all.clock.advance(1_000);
  all.net.requests.length = 0;
  return all;
}

/** A request whose response is held until `release` is called. */
function held(all, matches, rule) {
  const hold = {};
  all.once(matches, (request) => new Promise((resolve) => { hold.release = () => resolve(rule(request)); }));
  return hold;
}

export const tests = {
  async readerGetsNoIdentityAndStoresNothing() {
    const written = [];
    const { clock, net, client } = await visiting({ storage: { getItem: () => null, setItem: (name) => written.push(name) } });
    await clock.advance(HOUR / 10);
    equal([client.state('p').count, written], [7, []]);
    ok(net.requests.every(({ method, headers }) => method === 'GET' && !headers.Authorization), 'only anonymous reads');
  },

  async firstTapsCreateOneVisitorWithoutDebounce() {
    const all = await visiting();
    all.client.like('p');
    all.client.like('q');
    await all.clock.advance(0);
    equal([all.made, all.net.taps.map(bearer)], [1, ['v1', 'v1']]);
  },

  async nextPageKeepsVisitorAndSession() {
    const { clock, net, again } = await visited();
    const next = again();
    next.watch('p', () => {});
    await clock.advance(100);
    const [{ headers }] = net.requests.filter(isRead);
    equal([next.state('p').liked, headers.Authorization, headers['Likewise-Session']], [true, 'Bearer v1', 's1']);
  },

  async anotherClusterNeverSeesTheToken() {
    const { clock, net, again } = await visited();
    again({ url: EU }).watch('p', () => {});
    await clock.advance(100);
    equal(net.requests.filter(({ origin }) => origin === EU).map(bearer), [undefined]);
  },

  async visitorSurvivesAnAddedRegion() {
    const { clock, net, again } = await visited();
    again({ url: [EU, US] }).watch('p', () => {});
    await clock.advance(100);
    equal(net.requests.filter(({ origin }) => origin === EU).map(bearer), ['v1']);
  },

  async noVisitorIfUserIsSetOrVisitorsAreDisabled() {
    for (const options of [{ user: 'u1' }, { visitors: false }, { token: 'account' }]) equal((await visited(options)).made, 0, JSON.stringify(options));
  },

  async twoTabsRequestOneVisitor() {
    const all = await visiting({ locks: navigator.locks });
    const hold = held(all, isVisit, all.issue);
    all.client.like('p');
    all.again().like('q');
    while (!hold.release) await all.clock.advance(0);
    for (let i = 0; i < 20; i += 1) await navigator.locks.query(); // time for the other tab to ask, if it would
    hold.release();
    while (all.net.taps.length < 2) await all.clock.advance(0);
    equal([all.made, all.net.taps.map(bearer)], [1, ['v1', 'v1']]);
  },

  async twoTabsWithoutLocksUseTheFirstToken() {
    const all = await visiting();
    const hold = held(all, isVisit, all.issue);
    all.client.like('p');
    all.again().like('q');
    await all.clock.advance(0);
    hold.release();
    await all.clock.advance(0);
    equal([all.made, all.net.taps.map(bearer)], [2, ['v1', 'v1']]);
  },

  async withoutStorageVisitorLastsAsLongAsPage() {
    const reject = () => { throw new DOMException('blocked', 'SecurityError'); };
    const all = await visited({ storage: { getItem: reject, setItem: reject, removeItem: reject }, locks: { request: async () => reject() } });
    all.client.unlike('p');
    await all.clock.advance(1_000);
    equal([all.made, all.net.taps.map(bearer), all.client.state('p').count], [1, ['v1'], 7]);
  },

  async ignoresInvalidStoredVisitor() {
    for (const text of ['{', '7', '{"token":7}', '{"token":"a\\nb"}']) {
      const all = await visited({ storage: { getItem: () => text, setItem: (_, next) => { text = next; } } });
      equal([all.made, all.client.state('p').count], [1, 8]);
    }
  },

  async returningVisitorRenewsTokenOnceADay() {
    const { clock, net, client, again } = await visited();
    client.close();
    const visit = async (hours) => {
      await clock.advance(hours * HOUR);
      const page = again();
      page.watch('p', () => {});
      await clock.advance(1_000);
      page.close();
      return net.requests.filter(isVisit).map(bearer);
    };
    equal([await visit(23), await visit(2), await visit(2), await visit(23)], [[], ['v1'], ['v1'], ['v1', 'v1+']]);
  },

  async failedRenewalKeepsVisitor() {
    const all = await visited();
    all.first(isVisit, () => problem(429, 'rate-limited'));
    all.clock.dateAhead += 48 * HOUR;
    all.client.unlike('p');
    all.client.like('q');
    await all.clock.advance(1_000);
    equal([all.net.requests.filter(isVisit).length, all.net.taps.map(bearer)], [1, ['v1', 'v1']]);
  },

  async rejectedTokenIsReplacedAndTapCounts() {
    const all = await visited();
    all.first((request) => bearer(request) === 'v1', () => problem(401, 'unauthorized'));
    const done = all.client.like('q');
    await all.clock.advance(1_000);
    equal([all.net.taps.map(bearer), (await done).error], [['v1', 'v2'], null]);
  },

  async nodeThatRejectsAllTokensGetsNoFloodOfVisitors() {
    const all = await visiting();
    all.first(bearer, () => problem(401, 'unauthorized'));
    all.client.like('p');
    await all.clock.advance(HOUR / 10);
    const { liked, count, error } = all.client.state('p');
    equal([all.made, liked, count, error.status], [2, false, 7, 401]);
  },

  async unknownSigningKeyDiscardsTokenOnlyOnTapAfterDelay() {
    const all = await visited();
    const unknownKey = () => problem(401, 'unauthorized', { 'Retry-After': '5' });
    all.once(isTap, unknownKey);
    all.client.like('q');
    await all.clock.advance(20_000);
    equal(all.net.taps.map(bearer), ['v1', 'v1'], 'the node received the key');

    all.first((request) => bearer(request) === 'v1', unknownKey);
    all.again().watch('p', () => {});
    await all.clock.advance(HOUR / 10);
    const done = all.client.like('r');
    await all.clock.advance(1_000);
    equal(bearer(all.net.taps[2]), 'v1', 'reads have kept it');
    await all.clock.advance(30_000);
    equal([bearer(all.net.taps.at(-1)), (await done).error], ['v2', null], 'the node never received the key');
  },

  async visitorRateLimitRollsBackTapButAllowsReads() {
    const all = await visiting();
    all.once(isVisit, () => problem(429, 'rate-limited', { 'Retry-After': '290' }));
    const done = all.client.like('p');
    await all.clock.advance(100);
    const state = await done;
    equal([state.liked, state.count, noteOf(english, state)], [false, 7, 'Not counted: too many new visitors. Try again in 5 minutes.']);
    all.client.like('p');
    await all.clock.advance(100);
    equal([all.net.taps.length, all.client.state('p').error], [1, null], 'the next tap');
  },

  async retriesVisitorCreationIfNoNodeResponds() {
    const all = await visiting();
    all.once(isVisit, networkError);
    all.once(isVisit, () => problem(503, 'overloaded'));
    all.client.like('p');
    await all.clock.advance(5_000);
    equal([all.net.taps.map(bearer), all.client.state('p').pending], [['v1'], false]);
  },

  async pageStaysResponsiveDuringProofOfWork() {
    const all = await visiting();
    const challenge = 'ü-6'; // takes 58,660 hashes
    all.first((request) => isVisit(request) && !request.body, () => response(403, { type: '/problems/work-required', challenge, bits: 14 }));
    all.client.like('p');
    let turns = 0;
    const timer = setInterval(() => { turns += Number(all.net.requests.filter(isVisit).length === 1); }, 0);
    while (all.net.taps.length === 0) await all.clock.advance(0);
    clearInterval(timer);
    const solution = JSON.parse(all.net.requests.filter(isVisit)[1].body);
    const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(`${challenge}:${solution.nonce}`));
    equal([solution.challenge, typeof solution.nonce, new DataView(hash).getUint16(0) >> 2], [challenge, 'string', 0]);
    ok(turns >= 2, `timers ran ${turns} times during ${solution.nonce} hashes`);
  },

  async abandonsProofOfWorkThatIsNeverAccepted() {
    const all = await visiting();
    all.first(isVisit, () => response(403, { type: '/problems/work-required', status: 403, challenge: 'c', bits: 1 }));
    const done = all.client.like('p');
    await all.clock.advance(0);
    equal([(await done).error.status, all.net.requests.filter(isVisit).length], [403, 4]);
  },

  async visitorSocketCarriesToken() {
    const { opened, FakeSocket } = sockets();
    const { clock, client } = await visiting({ sockets: true, WebSocket: FakeSocket });
    client.focus('p');
    await clock.advance(100);
    opened[0].close(4401);
    await clock.advance(60_000);
    equal(opened.length, 1, 'sockets of a reader whom the node rejects');
    client.like('p');
    await clock.advance(100);
    equal([opened.at(-1).protocols, opened.at(-1).open()], [['likewise.v1'], 'v1']);
  },

  async accountAdoptsVisitorOnceEvenWithoutButtons() {
    for (const token of ['account', async () => 'account']) {
      const all = await visited();
      all.once(isAdopt, () => response(200, { adopted: 200, more: true }));
      const signedIn = all.again({ token });
      await all.clock.advance(100);
      all.again({ token });
      await all.clock.advance(100);
      const sent = ['account', { visitor_token: 'v1', visitor_session: 's1', posts: ['p'] }];
      equal(all.net.requests.filter(isAdopt).map((request) => [bearer(request), JSON.parse(request.body)]), [sent, sent]);
      equal(signedIn.session, 'of-the-account', 'session');
    }
  },

  async tapAfterSignInWaitsForVisitorTapsAndAdoption() {
    let token = null;
    const all = await visited({ token: () => token });
    const tap = held(all, isTap, () => response(201, { liked: true, count: 1 }));
    const adoption = held(all, isAdopt, () => response(200, { adopted: 2, more: false }));
    const order = () => all.net.requests.filter((request) => isTap(request) || isAdopt(request)).map((request) => `${request.method} ${bearer(request)}`);
    all.client.like('q');
    await all.clock.advance(300);
    token = 'account';
    all.client.unlike('p');
    await all.clock.advance(1_000);
    equal(order(), ['POST v1']);
    tap.release();
    await all.clock.advance(1_000);
    equal(order(), ['POST v1', 'POST account']);
    adoption.release();
    await all.clock.advance(1_000);
    equal(order(), ['POST v1', 'POST account', 'DELETE account']);
  },

  async failedAdoptionIsRetriedWithoutBlockingTaps() {
    const all = await visited();
    let isDown = true;
    all.first(isAdopt, () => isDown && problem(503, 'overloaded'));
    all.again({ token: 'account' }).like('q');
    await all.clock.advance(5_000);
    equal(all.net.taps.map(bearer), ['account']);
    ok(all.client.session !== null, 'the visitor is kept');
    isDown = false;
    await all.clock.advance(60_000);
    equal(all.client.session, null, 'the visitor’s session');
  },

  async onlyInvalidVisitorTokenDiscardsVisitor() {
    const rejections = [[problem(401, 'unauthorized'), 's1'], [response(400, { field: 'visitor_token' }), null]];
    for (const [rejection, session] of rejections) {
      const all = await visited();
      all.first(isAdopt, () => rejection);
      all.again({ token: () => 'account' }).watch('p', () => {});
      await all.clock.advance(HOUR / 10);
      equal(all.client.session, session, `after ${rejection.status}`);
      ok(all.net.requests.filter(isAdopt).length <= 2, 'no more attempts');
    }
  },
};
