// Runs in the browser: hydrates the server's HTML, uses the shop as a person would, and reports to run.js.

import { LikewiseProvider, useProfile } from '@likewise/web/react';
import { StrictMode } from 'react';
import { hydrateRoot } from 'react-dom/client';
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

async function shopAndSignIn() {
  const onRecoverableError = (e: unknown) => report(`the server's HTML does not fit: ${e}`);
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

  // Each name tells which users were requested with it.
  const profiles = async (users: string[]) => ({ u1: { name: `Ann of ${users}` } });
  root.render(<LikewiseProvider url={node} profiles={profiles}><Name user="u1" /><Name user="u2" /></LikewiseProvider>);
  await until('one call supplies the names', () => document.querySelector('main')!.textContent === 'Ann of u1,u2;u2;');
}

shopAndSignIn().then(() => report('ok'), (e) => report(`${e}`));
