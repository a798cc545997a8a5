// `client.relation(name)`: the order and retries of its writes, and the routes of its reads.

import { equal, networkError, problem, response, world } from './fakes.js';

async function following() {
  const made = world();
  const serve = ({ method }) => response(200, { active: method === 'PUT', target: 'ann', users: [], targets: [] });
  return { ...made, serve, follows: await made.client.relation('follows') };
}

export const tests = {
  async 'a write is retried with its key'() {
    const { clock, net, serve, follows } = await following();
    net.once(() => true, networkError);
    net.rules.push(serve);
    const added = follows.add('ann');
    await clock.advance(5_000);
    equal((await added).active, true);
    equal(net.requests.map(({ path }) => path), ['/v1/me/relations/follows/ann', '/v1/me/relations/follows/ann']);
    equal(net.requests[1].headers['Idempotency-Key'], net.requests[0].headers['Idempotency-Key']);
  },

  async 'overlapping writes are sent in turn and resolve to the final state'() {
    const { net, serve, follows } = await following();
    net.rules.push(serve);
    const states = await Promise.all([follows.add('ann'), follows.remove('ann')]);
    equal(states.map(({ active }) => active), [false, false]);
    equal(net.requests.map(({ method }) => method), ['PUT', 'DELETE']);
  },

  async 'an unknown relation rejects with the problem'() {
    const { net, follows } = await following();
    net.rules.push(() => problem(404, 'not-found'));
    equal(await follows.add('ann').catch((e) => e.problem.status), 404);
    equal(await follows.get('ann').catch((e) => e.problem.status), 404);
  },

  async 'a missing or malformed id is rejected without a request'() {
    const { net, serve, follows } = await following();
    net.rules.push(serve);
    const calls = [follows.add(), follows.remove({ id: 1 }), follows.get(''), follows.users(null), follows.targets('bob'), follows.countTargets()];
    equal((await Promise.allSettled(calls)).map(({ reason }) => reason?.name), calls.map(() => 'TypeError'));
    equal(net.requests, []);
    equal((await follows.add(0)).active, true);
  },

  async 'reads encode ids and pass on the cursor'() {
    const { net, serve, follows } = await following();
    net.rules.push(serve);
    await follows.users('a/b', { limit: 2, cursor: 'c' });
    await follows.targets({ cursor: null });
    await follows.targets({ user: 'bob' });
    await follows.countTargets('bob');
    await follows.removeFollower('a/b');
    equal(net.requests.map(({ path, search }) => path + search), [
      '/v1/relations/follows/a%2Fb/users?limit=2&cursor=c',
      '/v1/me/relations/follows',
      '/v1/users/bob/relations/follows',
      '/v1/users/bob/relations/follows/count',
      '/v1/me/followers/a%2Fb',
    ]);
  },
};
