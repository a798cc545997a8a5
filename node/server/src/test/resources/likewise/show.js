// Rendering: formatted counts and the like button.

import { defineLikeButton, displayForm, isApproximate, showCount } from 'likewise';
import { response, equal, eventually, isRead, isTap, ok, problem, world } from './fakes.js';

const { english, likedByOf } = await import(new URL('likewise/display.js', import.meta.resolve('likewise')));

const frames = (n) => new Promise((resolve) => (n === 0 ? resolve() : requestAnimationFrame(() => frames(n - 1).then(resolve))));

/** Waits until a condition holds, or until the test runner times out. */
async function until(condition) {
  while (!condition()) await frames(1);
}

/** Creates an element in the page, and records the values of its text. */
function counted() {
  const element = document.body.appendChild(document.createElement('output'));
  const texts = [];
  new MutationObserver(() => texts.push(element.textContent)).observe(element, { childList: true, characterData: true, subtree: true });
  return { element, texts };
}

const state = (count) => ({ count, display: count === null ? '' : displayForm(count) });

let defined = 0;

/** Creates a button under a new element name, because a name can be defined only once. */
async function button(counts, options = {}) {
  const all = world(options);
  Object.assign(all.net.counts, counts);
  const name = `like-button-${(defined += 1)}`;
  defineLikeButton(all.client, { name });
  all.host = document.createElement(name);
  all.host.setAttribute('post', 'p');
  document.body.append(all.host);
  all.button = all.host.shadowRoot.querySelector('button');
  await all.clock.advance(100);
  return all;
}

const label = ({ button: { ariaLabel, ariaPressed } }) => [ariaLabel, ariaPressed];

const part = ({ host }, name) => host.shadowRoot.querySelector(`[part=${name}]`).textContent;

export const tests = {
  /** Uses the same cases as the node's own test. */
  async formatsCountsLikeNode() {
    const cases = await (await fetch('/display-forms')).json();
    ok(cases.length > 20, `${cases.length} cases`);
    for (const [count, form, approximate] of cases) equal([displayForm(count), isApproximate(count)], [form, approximate], count);
  },

  async formatsCountsInPageLanguage() {
    const shown = (lang, count) => {
      document.documentElement.lang = lang;
      return displayForm(count).replace(/\s/g, ' ');
    };
    try {
      equal([shown('de', 9_999), shown('de', 2_349_999), shown('ja', 12_399), shown('en_US', 1_234)], ['9.999', '2,34 Mio.', '1.23万', '1,234']);
    } finally {
      document.documentElement.lang = '';
    }
  },

  async firstCountIsNotAnimated() {
    const { element } = counted();
    showCount(element, state(12_345));
    equal(element.textContent, '12.3K');
  },

  async animatesToNewCount() {
    const { element, texts } = counted();
    showCount(element, state(100));
    showCount(element, state(200));
    await until(() => element.textContent === '200');
    const between = [...new Set(texts.map(Number))];
    ok(between.length > 2, `steps: ${between}`);
    equal(between, [...between].sort((a, b) => a - b), 'only upward');
  },

  async changeDuringAnimationContinuesFromCurrentValue() {
    const { element, texts } = counted();
    showCount(element, state(100));
    showCount(element, state(200));
    await frames(3);
    showCount(element, state(50));
    await until(() => element.textContent === '50');
    await frames(30);
    equal(element.textContent, '50', 'in the end');
    ok(!texts.includes('200'), 'the old target was abandoned');
  },

  async hiddenCountDisappearsImmediately() {
    const { element } = counted();
    showCount(element, state(100));
    showCount(element, state(200));
    showCount(element, state(null));
    equal(element.textContent, '');
    await frames(5);
    equal(element.textContent, '', 'remains empty');
  },

  async respectsReducedMotion() {
    const { element } = counted();
    const usual = globalThis.matchMedia;
    globalThis.matchMedia = (query) => ({ matches: query === '(prefers-reduced-motion: reduce)' });
    try {
      showCount(element, state(100));
      showCount(element, state(200));
      equal(element.textContent, '200');
    } finally {
      globalThis.matchMedia = usual;
    }
  },

  async buttonHasAccessibleNameAndPressedState() {
    const all = await button({ p: 1 });
    equal(label(all), ['Like, 1 like', 'false']);
    all.button.click();
    equal(label(all), ['Like, 2 likes', 'true']);
    await all.clock.advance(300);
    equal(label(all), ['Like, 2 likes', 'true']);
    equal(all.net.taps.length, 1, 'taps');
    all.host.focus();
    equal(all.host.shadowRoot.activeElement, all.button, 'focus is on the button');
  },

  async accessibleNameHasTheVisibleCountDuringAnAnimation() {
    const all = await button({ p: 100 });
    const seen = [];
    new MutationObserver(() => seen.push([all.button.textContent, label(all)[0]])).observe(all.button, { childList: true, subtree: true });
    all.net.counts.p = 200;
    all.button.click();
    await all.clock.advance(300);
    await until(() => all.button.textContent === '201');
    equal(seen.filter(([text, name]) => name !== `Like, ${text} likes`), []);
  },

  async focusedButtonSkipsTheAnimation() {
    const all = await button({ p: 100 });
    all.host.focus();
    all.net.counts.p = 200;
    all.button.click();
    await all.clock.advance(300);
    equal([all.button.textContent, label(all)[0]], ['201', 'Like, 201 likes']);
  },

  async buttonShowsNoHiddenCount() {
    const all = await button({});
    all.client.state('p');
    all.net.rules.push(({ path }) => (path === '/v1/likes:lookup' ? { status: 200, ok: true, headers: new Headers(), json: async () => ({ posts: { q: { hidden: true, liked: true } } }) } : undefined));
    all.host.setAttribute('post', 'q');
    await all.clock.advance(100);
    equal(label(all), ['Like', 'true']);
    equal(all.button.textContent, '');
  },

  async hiddenCountShowsLikers() {
    const all = await button({}, { profiles: () => ({ u8: { name: 'Ann' } }) });
    const sample = ['u7', 'u8', 'u9'].map((user) => ({ user }));
    const entry = ({ search }) => ({ hidden: true, liked: false, ...(search === '?with=sample' && { sample }) });
    all.net.rules.push((request) => isRead(request) && response(200, { posts: { q: entry(request) } }));
    all.host.setAttribute('post', 'q');
    all.client.focus('q');
    await all.clock.advance(100_000);
    await eventually(all.clock, () => part(all, 'liked-by') === 'Liked by Ann and others');
    equal(all.net.requests.filter((request) => !isRead(request)), [], 'requests besides the lookups');
  },

  async likersAttributeNamesALikerBesideTheCount() {
    const all = await button({ p: 4202 }, { profiles: () => ({ u8: { name: 'Alice' } }) });
    const p = { count: 4202, liked: false, sample: [{ user: 'u8', reaction: '👍' }] };
    all.net.rules.push(({ search }) => search === '?with=sample' && response(200, { posts: { p } }));
    equal(part(all, 'liked-by'), '');
    all.host.setAttribute('likers', '');
    await all.clock.advance(100_000);
    await eventually(all.clock, () => part(all, 'liked-by') === 'Liked by Alice and 4,201 others');
    equal(all.net.requests.filter(({ search }) => search.includes('sample')).length, 1, 'polls stay cacheable');
    all.button.click();
    equal(part(all, 'liked-by'), 'Liked by you, Alice, and 4,201 others');
  },

  async buttonWithoutTheAttributeIgnoresLikersThatOthersRequest() {
    const all = await button({ p: 2 }, { profiles: () => ({ u8: { name: 'Alice' } }) });
    all.net.rules.push(({ search }) => search === '?with=sample' && response(200, { posts: { p: { count: 2, liked: false, sample: [{ user: 'u8' }] } } }));
    const other = document.body.appendChild(all.host.cloneNode());
    other.setAttribute('likers', '');
    await eventually(all.clock, () => part({ host: other }, 'liked-by') === 'Liked by Alice and 1 other');
    equal(part(all, 'liked-by'), '');
  },

  async noteDoesNotSqueezeLikedBy() {
    const all = await button({ p: 4202 }, { profiles: () => ({ u8: { name: 'Alexandra Papadopoulos' } }) });
    all.net.rules.push(({ search }) => search === '?with=sample' && response(200, { posts: { p: { count: 4202, liked: false, sample: [{ user: 'u8' }] } } }));
    all.net.once(isTap, () => problem(403, 'banned'));
    all.host.setAttribute('likers', '');
    all.host.style.width = '420px';
    await eventually(all.clock, () => part(all, 'liked-by').includes('Papadopoulos'));
    const width = () => all.host.shadowRoot.querySelector('[part=liked-by]').offsetWidth;
    const before = width();
    all.button.click();
    await eventually(all.clock, () => part(all, 'note') === 'Not counted: you are banned.');
    equal(width(), before);
  },

  async asynchronousNameIsRequestedOnceAndShownWhenItArrives() {
    const pending = [];
    const all = await button({ p: 2 }, { profiles: () => new Promise((resolve) => { pending.push(resolve); }) });
    const p = { count: 2, liked: false, sample: [{ user: 'u8' }] };
    all.net.rules.push(({ search }) => search === '?with=sample' && response(200, { posts: { p } }));
    all.host.setAttribute('likers', '');
    await all.clock.advance(100_000);
    await eventually(all.clock, () => pending.length > 0);
    equal(part(all, 'liked-by'), 'Liked by u8 and 1 other');
    const height = all.host.offsetHeight;
    const name = 'Alice '.repeat(100).trim();
    pending[0]({ u8: { name } });
    await all.clock.advance(1);
    equal([part(all, 'liked-by'), pending.length, all.host.offsetHeight], [`Liked by ${name.slice(0, 29)}… and 1 other`, 1, height]);
  },

  async likedByIsCompleteInNarrowLayouts() {
    const all = await button({ p: 4202 }, { profiles: () => ({ u8: { name: 'Alexandra Papadopoulos' } }) });
    const p = { count: 4202, liked: true, sample: [{ user: 'u8' }] };
    all.net.rules.push(({ search }) => search === '?with=sample' && response(200, { posts: { p } }));
    all.host.setAttribute('likers', '');
    await all.clock.advance(100_000);
    await eventually(all.clock, () => part(all, 'liked-by').includes('Papadopoulos'));
    const column = document.body.appendChild(document.createElement('div'));
    column.append(all.host);
    await eventually(all.clock, () => part(all, 'liked-by').includes('Papadopoulos'));
    for (const width of [80, 160, 240, 320]) {
      column.style.width = `${width}px`;
      const text = document.createRange();
      text.selectNodeContents(all.host.shadowRoot.querySelector('[part=liked-by]'));
      ok(text.getBoundingClientRect().right <= column.getBoundingClientRect().right, `cut off at ${width} pixels`);
    }
  },

  async likersOfAPageTakeOneRequestForFiftyPosts() {
    const { client, clock, net } = world({ follows: ['ann', 7] });
    for (let i = 0; i < 60; i++) client.watch(`p${i}`, () => {}, { likers: true });
    await clock.advance(1_000);
    equal(net.requests.map(({ search, posts, body }) => [search, posts.length, JSON.parse(body).follows]),
      [['?with=sample', 50, ['ann', '7']], ['?with=sample', 10, ['ann', '7']]]);
  },

  async likedByCountsTheOthers() {
    const result = (count, liked) => likedByOf(english, { count, liked, likers: [{ user: 'Al' }] }, String);
    equal([result(1, false), result(2, false), result(2, true), result(12_346, false)],
      ['Liked by Al', 'Liked by Al and 1 other', 'Liked by you and Al', 'Liked by Al and 12.3K others']);
  },

  async likedByOmitsIdsAndUnknownNames() {
    const result = (liked, ...likers) => likedByOf(english, { hidden: true, liked, likers: likers.map((user) => ({ user })) }, () => null);
    equal([result(false), result(true), result(false, 'u7', 'u8', 'u9'), result(true, 'u7', 'u8', 'u9')],
      ['', 'Liked by you', 'Liked by several people', 'Liked by you and others']);
    equal(likedByOf(english, { hidden: false, liked: true, likers: [] }, String), '', 'beside a count');
    equal(likedByOf(english, { count: null, hidden: false, liked: true, likers: [{ user: 'Al' }] }, String), '', 'without a count');
  },

  async likedByLinksTheNameAndNotTheSameLettersElsewhere() {
    for (const [name, url, links] of [['y', '/u/y', [['Liked by ', 'y', '/u/y']]], ['Ann', 'javascript:1', []]]) {
      const all = await button({ p: 3 }, { profiles: () => ({ u8: { name, url } }) });
      all.net.rules.push(({ search }) => search === '?with=sample' && response(200, { posts: { p: { count: 3, liked: false, sample: [{ user: 'u8' }] } } }));
      all.host.setAttribute('likers', '');
      await eventually(all.clock, () => part(all, 'liked-by') === `Liked by ${name} and 2 others`);
      const found = [...all.host.shadowRoot.querySelectorAll('a')];
      equal(found.map((link) => [link.previousSibling.data, link.textContent, link.getAttribute('href')]), links);
      all.button.click();
      ok(found.every((link) => link.isConnected), 'a new text keeps the link, and thus its focus');
    }
  },

  async buttonStartsFromItsAttributes() {
    for (const [attributes, expected] of [
      ['count=3 liked', ['Like, 3 likes', 'true']],
      ['count=0 liked=false', ['Like, 0 likes', 'false']],
      ['liked=true', ['Like', 'true']],
      ['count=-1', ['Like', 'false']],
      ['count=""', ['Like', 'false']],
    ]) {
      const { clock, net, client } = world();
      const name = `like-button-${(defined += 1)}`;
      document.body.innerHTML = `<${name} post=p ${attributes}><b>♥ 3</b></${name}>`;
      const host = document.body.firstChild;
      defineLikeButton(client, { name });
      const all = { button: host.shadowRoot.querySelector('button') };
      equal([label(all), host.firstChild.checkVisibility()], [expected, false], attributes);
      net.counts.p = 1;
      await eventually(clock, () => `${label(all)}` === 'Like, 1 like,false');
    }
  },

  async labelAttributeNamesButton() {
    const all = await button({ p: 12 });
    all.host.setAttribute('label', 'Like the sunrise');
    equal(label(all)[0], 'Like the sunrise, 12');
  },

  async buttonReportsDelayedTap() {
    const all = await button({ p: 1, other: 1 });
    all.net.once(isTap, () => problem(429, 'rate-limited', { 'Retry-After': '30' }));
    all.button.click();
    equal(part(all, 'note'), '', 'at first');
    await all.clock.advance(1_000);
    equal(part(all, 'note'), 'Not saved yet. Still trying…');
    all.client.like('other');
    await all.clock.advance(1_000);
    ok(all.client.state('other').delayed, 'a tap that is held back is delayed too');
    await all.clock.advance(60_000);
    equal([part(all, 'note'), label(all)], ['', ['Like, 2 likes', 'true']]);
  },

  async importDefinesNoButton() {
    equal(customElements.get('like-button') ?? null, null);
  },

  async redefinitionRebindsButtonsToNewClient() {
    const all = await button({ p: 1 });
    const next = world();
    next.net.counts.p = 5;
    defineLikeButton(next.client, { name: all.host.localName });
    await next.clock.advance(100);
    equal(label(all), ['Like, 5 likes', 'false']);
    all.button.click();
    await next.clock.advance(300);
    await all.clock.advance(300);
    equal([next.net.taps.length, all.net.taps.length], [1, 0], 'taps');
    const later = document.createElement(all.host.localName);
    later.setAttribute('post', 'p');
    document.body.append(later);
    equal(later.shadowRoot.querySelector('button').ariaLabel, 'Like, 6 likes', 'a button that comes later');
  },

  /** Simulates server-side rendering with a worker, which also has no document, elements or storage. */
  async moduleLoadsWithoutDocument() {
    const code = `onmessage = async ({ data }) => {
      try {
        const { Likewise, defineLikeButton } = await import(data);
        const client = new Likewise({ user: 'u1', keepSession: true, keepTaps: true });
        defineLikeButton(client);
        defineLikeButton(client);
        postMessage(client.state('p').display);
      } catch (e) {
        postMessage(e.stack);
      }
    }`;
    const worker = new Worker(URL.createObjectURL(new Blob([code], { type: 'text/javascript' })), { type: 'module' });
    const result = new Promise((resolve) => { worker.onmessage = ({ data }) => resolve(data); });
    worker.postMessage(import.meta.resolve('likewise'));
    equal(await result, '');
    worker.terminate();
  },

  async buttonWithoutPostSendsNothing() {
    const all = await button({});
    all.host.removeAttribute('post');
    const rejected = new Promise((resolve) => all.host.addEventListener('likewise-rejected', resolve, { once: true }));
    all.button.click();
    ok((await rejected).detail.title.startsWith('post: '), 'the error gives the reason');
    await all.clock.advance(1_000);
    equal(all.net.taps.length, 0, 'taps');
  },

  async buttonReportsRejectedTap() {
    const all = await button({ p: 1 });
    all.net.once(isTap, () => problem(403, 'insufficient-scope'));
    const rejected = new Promise((resolve) => document.addEventListener('likewise-rejected', resolve, { once: true }));
    all.button.click();
    await all.clock.advance(300);
    equal((await rejected).detail.status, 403, 'status');
    equal(part(all, 'note'), 'Not counted. Please try again later.');
    equal(label(all), ['Like, 1 like', 'false']);
  },

  async visibleButtonIsInFocus() {
    const all = await button({ p: 1 });
    let focused = [];
    all.client.focus = (post, on = true) => focused.push([post, on]);
    all.host.setAttribute('post', 'q');
    await until(() => focused.some(([post, on]) => post === 'q' && on));
    equal(focused[0], ['p', false]);
    focused = [];
    all.host.style.cssText = 'position: absolute; top: 100000px';
    await until(() => focused.length > 0);
    equal(focused, [['q', false]]);
  },

  async removedButtonStopsReading() {
    const all = await button({ p: 1 });
    all.host.remove();
    const before = all.net.requests.length;
    await all.clock.advance(200_000);
    equal(all.net.requests.length, before, 'requests');
  },
};
