// The options `profiles` and `signIn`, in the client and in the like button. comments.js and likers.js cover the lists.

import { defineLikeButton } from 'likewise';
import { equal, eventually, isTap, ok, placed, problem, world } from './fakes.js';

const NOBODY = { name: null, avatar: null, url: null };

/** Resolves to the profiles of these users, while the clock advances. */
async function profilesOf({ clock, client }, ...users) {
  let found;
  await import(new URL('likewise/accounts.js', import.meta.resolve('likewise')));
  Promise.all(users.map((user) => client.profile(user))).then((all) => { found = all; });
  await new Promise((resolve) => { setTimeout(resolve, 100); }); // imports take real time, even of a loaded module
  await eventually(clock, () => found);
  return found;
}

/** Creates a button for a person whose taps need an account, and taps it. */
async function rejectedTap(options) {
  const made = world({ user: null, visitors: false, ...options });
  made.net.rules.push((request) => (isTap(request) && !request.headers.Authorization ? problem(401, 'unauthorized') : undefined));
  const element = placed(defineLikeButton, made.client, { post: 'p1' });
  const one = (part) => element.shadowRoot.querySelector(`[part=${part}]`);
  one('button').click();
  await eventually(made.clock, () => one('sign-in'));
  return { ...made, one };
}

export const tests = {
  async 'profiles are requested in batches of 100, and only once'() {
    const calls = [];
    const profiles = async (users) => {
      calls.push(users.length);
      return new Map([['u0', { name: 'Ann', avatar: '/ann.png' }]]);
    };
    const made = world({ profiles });
    const users = Array.from({ length: 150 }, (_, i) => `u${i}`);
    equal((await profilesOf(made, ...users, 'u0')).slice(0, 2), [{ name: 'Ann', avatar: '/ann.png', url: null }, NOBODY]);
    await made.clock.advance(600_000);
    await profilesOf(made, ...users);
    equal(calls, [100, 50]);
  },

  async 'a failing function is called again later, but not at once'() {
    for (const fail of [() => { throw new Error('down'); }, () => Promise.reject(new Error('down')), () => null, () => []]) {
      let calls = 0;
      const made = world({ profiles: () => ((calls += 1) === 1 ? fail() : { u1: { name: 'Ann' } }) });
      equal([await profilesOf(made, 'u1'), await profilesOf(made, 'u1'), calls], [[NOBODY], [NOBODY], 1]);
      await made.clock.advance(30_000);
      equal(await profilesOf(made, 'u1'), [{ ...NOBODY, name: 'Ann' }]);
    }
  },

  async 'odd ids and names are harmless'() {
    const made = world({ profiles: () => ({ a: { name: 7 }, b: null, c: { name: '\u202eAnn\n' }, d: { name: '👩‍💻 שרה' } }) });
    const found = await profilesOf(made, 'constructor', 'a', 'b', 'c', 'd');
    equal(found.map(({ name }) => name), [null, null, null, 'Ann', '👩‍💻 שרה']);
  },

  async 'only a web address is accepted for a profile'() {
    const safe = ['/u/ann', 'ann', '?user=javascript:1', 'https://site.example/ann', 'HTTP://site.example/'];
    const unsafe = ['javascript:alert(1)', ' JaVa\nScript:alert(1)', '\x01javascript:1', 'data:text/html,x', 'blob:https://a.example/1',
      'vbscript:x', 'http://', new URL('javascript:1'), ['javascript:1'], { toString: () => '/u' }, 7, ''];
    const urls = [...safe, new URL('https://site.example/'), ...unsafe];
    const found = await profilesOf(world({ profiles: () => ({ ...urls.map((url) => ({ url })) }) }), ...urls.keys());
    equal(found.map(({ url }) => url), [...safe, 'https://site.example/', ...unsafe.map(() => null)]);
  },

  async 'only a web address is accepted for the sign-in'() {
    for (const signIn of ['javascript:alert(1)', ' JaVa\nScript:alert(1)', 'data:text/html,x', new URL('javascript:1')]) {
      let message;
      try {
        world({ signIn });
      } catch (e) {
        message = e.message;
      }
      equal(message, 'signIn: unsafe (expected: an HTTP or HTTPS URL, or a function)', signIn);
    }
    for (const signIn of ['/login?next=javascript:', '#login', new URL('https://id.example/')]) world({ signIn });
  },

  async 'a tap that needs an account links to the sign-in'() {
    const { one } = await rejectedTap({ signIn: '/login' });
    equal([one('note').textContent, one('sign-in').localName, one('sign-in').getAttribute('href')], ['Not counted: you are not signed in.', 'a', '/login']);
  },

  async 'the request to sign in disappears once the dialog has produced a token'() {
    let [token, next] = [null, null];
    const { clock, one } = await rejectedTap({ token: () => token, signIn: async () => { token = next; } });
    one('sign-in').click();
    await clock.advance(1_000);
    ok(one('sign-in'), 'it stays if the dialog is dismissed');
    next = 't1';
    one('sign-in').click();
    await clock.advance(1_000);
    equal([one('note').textContent, one('sign-in')], ['', null]);
  },
};
