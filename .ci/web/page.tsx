// Runs in the browser: hydrates the server's HTML, uses the shop as a person would, and reports to run.js.

import { LikewiseProvider, useProfile } from '@likewise/web/react';
import { StrictMode, version } from 'react';
import { hydrateRoot } from 'react-dom/client';
import { Article } from './Article.js';
import { Shop } from './Shop.js';

const { node, token } = document.body.dataset as { node: string; token: string };
const report = (text: string) => fetch('/report', { method: 'POST', body: text });
const shop = (account: string | null) => <StrictMode><Shop token={account} /></StrictMode>;
const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const button = () => document.querySelector('button')!;

async function until(what: string, condition: () => boolean | Promise<boolean>) {
  const end = performance.now() + 30_000;
  while (!(await condition())) {
    if (performance.now() > end) throw new Error(`not so: ${what}; the page has ${document.body.innerHTML}`);
    await pause(50);
  }
}

const shows = (text: string) => until(text, () => button().textContent === text);

const nodeSays = (count: number, liked: boolean) => until(`the node counts ${count}, the account likes it: ${liked}`, async () => {
  const response = await fetch(`${node}/v1/likes?posts=teapot`, { headers: { Authorization: `Bearer ${token}` } });
  const said = (await response.json()).posts.teapot;
  return said.count === count && said.liked === liked;
});

const Name = ({ user }: { user: string }) => <>{useProfile(user).name ?? user};</>;

const onRecoverableError = (e: unknown) => report(`the server's HTML does not fit: ${e}`);
console.error = (...given) => report(`the console has an error: ${given}`); // as for an attribute that does not fit

const call = (method: string, path: string, body?: unknown) => fetch(`${node}/v1/posts/${path}`, {
  method,
  headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' },
  body: JSON.stringify(body),
});

/** The page is in German, whereas the server has formatted its numbers in English. */
async function hydrateAnArticle() {
  await call('POST', `talk-${version}/likes`, { reaction: '😂' });
  await call('POST', `talk-${version}/comments`, { text: 'Hello' });
  let respond = () => {};
  const responding = new Promise<void>((resolve) => { respond = resolve; });
  const slowFetch: typeof fetch = (...given) => responding.then(() => fetch(...given));
  const article = document.querySelector('article')!;
  const [heart, talk] = [article.querySelector('button')!, article.querySelector('p')!];
  const chips = () => [...talk.querySelectorAll('button')];
  const used = () => chips().map((chip) => chip.textContent + (chip.ariaPressed === 'true' ? '*' : '')).filter((text) => !text.endsWith(' 0'));
  const element = () => article.querySelector('like-button')!.shadowRoot?.querySelector('button');
  const look = () => [heart.textContent, ...used(), talk.querySelector('a')!.textContent, element()?.textContent, element()?.ariaPressed].join('|');
  const looks = (text: string) => until(text, () => look() === text);
  const hearts = new Set<string | null>();
  new MutationObserver(() => hearts.add(heart.textContent)).observe(heart, { subtree: true, childList: true, characterData: true });

  const root = hydrateRoot(article, <StrictMode><Article run={version} url={node} token={token} fetch={slowFetch} /></StrictMode>, { onRecoverableError });
  await looks('♥ 1.234|👍 2|❤️ 1*|💬 7|5|false');
  await until('the heart was never empty', () => [...hearts].every((text) => /^♥ 1.234$/.test(`${text}`)));
  heart.click();
  await looks('♡ 1.233|👍 2|❤️ 1*|💬 7|5|false');
  respond();
  await looks('♡ 0|😂 1*|💬 1|0|false');

  chips()[1]!.click();
  await call('POST', `talk-${version}/comments`, { text: 'Again' });
  await looks('♡ 0|❤️ 1*|💬 2|0|false');
  chips()[1]!.click();
  await looks('♡ 0|💬 2|0|false');
  root.unmount();
  document.documentElement.lang = 'en';
}

async function shopAndSignIn() {
  await call('DELETE', 'teapot/likes'); // from the run with another version
  const root = hydrateRoot(document.querySelector('main')!, shop(null), { onRecoverableError });
  await shows('♡ 0');
  button().click();
  await shows('♥ 1');
  await nodeSays(1, false);

  root.render(shop(token));
  await nodeSays(1, true);
  await until('the visitor is gone', () => localStorage.length === 0);
  await shows('♥ 1');

  // A like from the account's other device, which only the socket reports.
  await fetch(`${node}/v1/posts/teapot/likes`, { method: 'DELETE', headers: { Authorization: `Bearer ${token}` } });
  await shows('♡ 0');
  await pause(350); // a tap within 300 ms was meant for the heart as it was before
  button().click();
  await nodeSays(1, true);

  root.render(shop(null));
  await shows('♡ 1');
  await until('a name for screen readers', () => button().ariaLabel === 'Like, 1 like' && button().ariaPressed === 'false');

  document.documentElement.lang = 'de';
  await until('the bundle has the catalog of the new language', () => button().ariaLabel === 'Gefällt mir, 1 Like');

  // Each name tells which users were requested with it.
  const profiles = async (users: string[]) => ({ u1: { name: `Ann of ${users}` } });
  root.render(<LikewiseProvider url={node} profiles={profiles}><Name user="u1" /><Name user="u2" /></LikewiseProvider>);
  await until('one call supplies the names', () => document.querySelector('main')!.textContent === 'Ann of u1,u2;u2;');
}

hydrateAnArticle().then(shopAndSignIn).then(() => report('ok'), (e) => report(`${e}`));
