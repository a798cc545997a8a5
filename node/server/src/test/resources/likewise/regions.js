// Region selection: requests go to the nearest region that responds, and fail over together with the session.

import { response, AP, networkError, equal, EU, isRead, isTap, ok, problem, silence, sockets, US, world } from './fakes.js';

/** Delays the pings of the given regions, in milliseconds. */
function far(net, clock, times) {
  net.rules.push(({ origin, path }) => (path !== '/v1/ping' || net.dead.has(origin) ? undefined : new Promise((resolve) => clock.setTimeout(() => resolve(response(204)), times[origin]))));
}

const three = [['us', US], ['eu', EU], ['ap', AP]].map(([region, url]) => ({ region, http: [url], state: 'up' }));

/** Creates a client with discovery for the regions us and eu, whose ping times the test can change. */
async function discovering(times) {
  const { clock, net, again } = world();
  far(net, clock, times);
  net.regions = three.slice(0, 2);
  const client = again({ regions: true, url: [US, EU] });
  await clock.advance(1_000);
  return { clock, net, client };
}

/** Taps once a minute, and returns the regions that received the taps. */
async function regionsOfTaps({ clock, net, client }, minutes, before = () => {}) {
  const earlier = net.taps.length;
  for (let minute = 0; minute < minutes; minute += 1) {
    before(minute);
    await tapped(client, clock);
    await clock.advance(60_000);
  }
  return net.taps.slice(earlier).map(({ origin }) => origin);
}

const isProbe = ({ path }) => path === '/v1/ping' || path === '/v1/regions';

async function tapped(client, clock, post = 'p') {
  client.toggle(post);
  await clock.advance(300);
}

export const tests = {
  async selectsNearestRegion() {
    const { clock, net, client } = world({ regions: false });
    far(net, clock, { [US]: 90, [EU]: 20, [AP]: 200 });
    net.regions = three;
    const { client: nearest } = world({ regions: true, fetch: net.fetch, now: clock.now, setTimeout: clock.setTimeout, clearTimeout: clock.clearTimeout });
    equal(nearest.region, US, 'region before the pings');
    await clock.advance(1_000);
    equal(nearest.region, EU, 'region');
    await tapped(nearest, clock);
    equal(net.taps.map(({ origin }) => origin), [EU]);
    equal(client.region, US, 'region of a client without discovery');
  },

  async startsAtOnceWhenAnAddressIsDeadOrSilent() {
    for (const failure of [networkError, silence, () => problem(502, 'bad-gateway')]) {
      for (const [down, up] of [[US, EU], [EU, US]]) {
        const { clock, net, again } = world();
        const { opened, FakeSocket } = sockets();
        net.rules.push((request) => (request.origin === down ? failure(request) : undefined));
        // Discovery ends after the first read is due.
        net.once(isProbe, () => new Promise((resolve) => clock.setTimeout(() => resolve(response(200, { regions: [] })), 100)));
        net.counts.p = 7;
        const client = again({ regions: true, url: [US, EU], sockets: true, WebSocket: FakeSocket });
        client.watch('p', () => {});
        client.focus('p');
        await clock.advance(150);
        equal(client.state('p').count, 7, 'count');
        await tapped(client, clock);
        equal(opened.map(({ url }) => new URL(url).host), [new URL(up).host], 'sockets');
        await clock.advance(15_000);
        equal([client.region, client.state('p').pending], [up, false], 'region and pending');
        equal(net.requests.filter(({ origin }) => origin === down).map(({ path }) => path), ['/v1/regions'], 'requests to the failed region');
      }
    }
  },

  async startsLaterWhenAllAddressesAreDown() {
    const { clock, net, again } = world();
    net.dead.add(US).add(EU);
    const client = again({ regions: true, url: [US, EU] });
    await tapped(client, clock);
    net.dead.delete(EU);
    await clock.advance(5_000);
    equal([client.region, client.state('p').pending], [EU, false], 'region and pending');
  },

  async singleAddressIsReadWithoutWaitingForDiscovery() {
    const { clock, net, again } = world();
    net.rules.push((request) => (isProbe(request) ? silence(request) : undefined));
    again({ regions: true }).watch('p', () => {});
    await clock.advance(50);
    ok(net.requests.some(isRead), 'the post is read');
  },

  async silentRegionDoesNotDelayTheRanking() {
    const { clock, net, again } = world();
    net.rules.push((request) => (request.origin === AP ? silence(request) : undefined));
    far(net, clock, { [US]: 90, [EU]: 20 });
    net.regions = three;
    const client = again({ regions: true });
    await clock.advance(500);
    equal(client.region, EU, 'region');
  },

  async defaultPortDoesNotMakeAnotherNode() {
    const { clock, net, again } = world();
    net.regions = [{ http: [`${US}:80/`] }];
    again({ regions: true });
    await clock.advance(1_000);
    equal(net.requests.map(({ path }) => path), ['/v1/regions']);
  },

  async movesToARegionThatHasBecomeNearer() {
    const times = { [US]: 20, [EU]: 90 };
    const site = await discovering(times);
    equal(site.client.region, US, 'first region');
    times[US] = 200;
    equal(await regionsOfTaps(site, 5), [US, US, US, EU, EU]);
  },

  async returnsToARegionThatWasDownAtTheStart() {
    const { clock, net, again } = world();
    far(net, clock, { [US]: 20, [EU]: 90 });
    net.dead.add(US);
    const client = again({ regions: true, url: [US, EU] });
    await clock.advance(1_000);
    net.dead.clear();
    equal(await regionsOfTaps({ clock, net, client }, 4), [EU, EU, EU, US]);
  },

  async staysDespiteJitterSlowdownsAndRateLimits() {
    const times = { [US]: 100, [EU]: 100 };
    const site = await discovering(times);
    const rounds = [[110, 80], [15, 1], [20, 90], [400, 470], [400, 330]];
    const regions = await regionsOfTaps(site, 12, (minute) => { [times[US], times[EU]] = rounds[Math.floor(minute / 2) % rounds.length]; });
    site.net.rules.unshift((request) => (isProbe(request) && request.origin === US ? problem(429, 'rate-limited') : undefined));
    equal([...new Set([...regions, ...await regionsOfTaps(site, 4)])], [US]);
  },

  async ranksRarelyAndOnlyWhileInUse() {
    const site = await discovering({ [US]: 20, [EU]: 90 });
    const probes = () => site.net.requests.filter(isProbe).length;
    await site.clock.advance(3_600_000);
    equal(probes(), 6, 'probes of an idle client');
    await regionsOfTaps(site, 10);
    equal(probes(), 6 + 5 * 6, 'probes after ten busy minutes');
  },

  async ignoresInvalidRegions() {
    const nonsense = [null, {}, { http: ['eu', 7, '', 'javascript:0'] }];
    for (const [regions, nearest] of [[null, US], ['none', US], [nonsense, US], [[...nonsense, three[1]], EU]]) {
      const { clock, net, again } = world();
      far(net, clock, { [US]: 90, [EU]: 20 });
      net.regions = regions;
      const asked = [];
      const client = again({ regions: true, fetch: (url, init) => {
        asked.push(url);
        return net.fetch(url, init);
      } });
      await clock.advance(1_000);
      await tapped(client, clock);
      equal([client.region, client.state('p').pending], [nearest, false], `region after ${JSON.stringify(regions)}`);
      ok(asked.every((url) => url.startsWith(US) || url.startsWith(EU)), `only nodes are contacted: ${asked}`);
    }
  },

  async failsOverOnMalformedResponse() {
    const { clock, net, client } = world({ url: [US, EU] });
    net.rules.push((request) => (isTap(request) && request.origin === US ? response(200, {}) : undefined));
    await tapped(client, clock);
    await clock.advance(1_000);
    equal(net.taps.map(({ origin }) => origin), [US, EU]);
    equal(client.state('p').pending, false, 'pending');
  },

  async ignoresSlowFirstPing() {
    const pings = {};
    const { clock, net, client } = world();
    net.regions = three.slice(0, 2);
    // The first ping opens the connection, so eu is nearer although its first ping takes longer.
    const times = { [US]: [50, 50], [EU]: [150, 10] };
    net.rules.push(({ origin, path }) => {
      if (path !== '/v1/ping') return undefined;
      pings[origin] = (pings[origin] ?? -1) + 1;
      return new Promise((resolve) => clock.setTimeout(() => resolve(response(204)), times[origin][pings[origin]]));
    });
    const { client: nearest } = world({ regions: true, fetch: net.fetch, now: clock.now, setTimeout: clock.setTimeout, clearTimeout: clock.clearTimeout });
    await clock.advance(1_000);
    equal(nearest.region, EU, 'region');
    client.close();
  },

  async failsOverWithSessionWhenRegionIsUnreachable() {
    const { clock, net, client } = world({ url: [US, EU] });
    await tapped(client, clock);
    net.dead.add(US);
    await tapped(client, clock, 'q');
    await clock.advance(1_000);
    equal(net.taps.map(({ origin, headers }) => [origin, headers['Likewise-Session'] ?? null]), [[US, null], [US, 's1'], [EU, 's1']]);
    equal(net.taps[2].headers['Idempotency-Key'], net.taps[1].headers['Idempotency-Key'], 'key');
    equal(client.state('q').pending, false, 'pending');
    await tapped(client, clock);
    equal(net.taps[3].origin, EU, 'region of the next tap');
  },

  async failsOverOnTimeout() {
    const { clock, net, client } = world({ url: [US, EU], timeoutMs: 2_000 });
    net.rules.push((request) => (request.origin === US ? silence(request) : undefined));
    await tapped(client, clock);
    await clock.advance(2_000 + 250);
    equal(net.taps.map(({ origin }) => origin), [US, EU]);
  },

  async failsOverOnServerError() {
    const { clock, net, client } = world({ url: [US, EU] });
    net.once(isTap, () => problem(503, 'not-writable', { 'Retry-After': '30' }));
    await tapped(client, clock);
    await clock.advance(250);
    equal(net.taps.map(({ origin }) => origin), [US, EU], 'regions tried, without waiting for us');
  },

  async returnsToRecoveredRegion() {
    const { clock, net, client } = world({ url: [US, EU] });
    net.dead.add(US);
    await tapped(client, clock);
    await clock.advance(500);
    equal(client.region, EU, 'region while us is dead');
    net.dead.clear();
    const pings = () => net.requests.filter(({ path }) => path === '/v1/ping').length;
    const before = pings();
    await clock.advance(60_000);
    ok(pings() > before, 'a ping detects the recovery before a tap has to');
    equal(client.region, US, 'region');
  },

  async failedPingsDoNotRestartTheSocket() {
    const { opened, FakeSocket } = sockets();
    const { clock, net, client } = world({ url: [US, EU], sockets: true, WebSocket: FakeSocket });
    net.dead.add(US);
    await tapped(client, clock);
    client.focus('p');
    await clock.advance(9_000);
    ok(net.requests.some(isProbe), 'us is pinged');
    equal(opened.length, 1, 'sockets');
  },

  async respectsRetryAfterBeforePinging() {
    const { clock, net, client } = world({ url: [US, EU] });
    net.once(isTap, () => problem(503, 'overloaded', { 'Retry-After': '20' }));
    await tapped(client, clock);
    await clock.advance(19_000);
    equal(net.requests.filter(({ path }) => path === '/v1/ping').length, 0, 'pings');
    await clock.advance(5_000);
    equal(client.region, US, 'region');
  },

  async triesAllRegionsInTurnWhenAllFail() {
    const { clock, net, client } = world({ url: [US, EU], retryMaxMs: 500 });
    net.dead.add(US).add(EU);
    await tapped(client, clock);
    await clock.advance(3_000);
    ok(net.taps.length >= 6, 'retried repeatedly');
    equal([...new Set(net.taps.slice(-2).map(({ origin }) => origin))].sort(), [EU, US], 'the last two');
    net.dead.clear();
    await clock.advance(1_000);
    equal(client.state('p').pending, false, 'pending');
  },

  async discoveredRegionIsUnusedUntilItResponds() {
    const { clock, net } = world();
    net.regions = three;
    net.dead.add(EU);
    const { client: nearest } = world({ regions: true, fetch: net.fetch, now: clock.now, setTimeout: clock.setTimeout, clearTimeout: clock.clearTimeout });
    await clock.advance(100);
    net.rules.push((request) => (isTap(request) ? networkError() : undefined));
    await tapped(nearest, clock);
    await clock.advance(20_000);
    equal([...new Set(net.taps.map(({ origin }) => origin))].sort(), [AP, US], 'regions that were contacted');
  },

  async retryAfterHoldsRequestsOnlyWhileItsRegionWorks() {
    for (const dies of [false, true]) {
      const { clock, net, client } = world({ url: [US, EU] });
      net.once(isTap, () => problem(429, 'too-many-requests', { 'Retry-After': '60' }));
      await tapped(client, clock);
      client.watch('q', () => {});
      const sent = () => [isTap, isRead].map((matches) => net.requests.slice(1).find(matches)?.origin);
      await clock.advance(10_000);
      if (dies) net.dead.add(US);
      await clock.advance(8_000);
      equal(sent(), dies ? [EU, EU] : [null, null]);
      await clock.advance(40_000);
      equal(sent(), dies ? [EU, EU] : [null, null]);
      await clock.advance(5_000);
      equal(sent(), dies ? [EU, EU] : [US, US]);
    }
  },
};
