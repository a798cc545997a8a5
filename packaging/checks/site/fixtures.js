// The regions, the guides' code and the browser, for the tests of the site.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { chromium } from 'playwright-core';
import { accessToken, SITE } from './back-end.js';

export const REGIONS = ['eu', 'us'];

/** Returns the first block of HTML in a guide that contains a text. */
export function htmlOf(guide, text) {
  const markdown = readFileSync(new URL(`../../../docs/how-to/integrate/${guide}`, import.meta.url), 'utf8');
  return [...markdown.matchAll(/```html\n(.*?)```/gs)].find(([, html]) => html.includes(text))[1];
}

/** Repeats an assertion until it holds, for up to two minutes. */
export async function eventually(assertion) {
  for (const end = Date.now() + 120_000; Date.now() < end; await sleep(250)) {
    try {
      return await assertion();
    } catch {
      // The last attempt reports the failure.
    }
  }
  return assertion();
}

const run = async (program, ...args) => (await promisify(execFile)(program, args)).stdout.trim();
const machineOf = (region) => process.env[`MACHINE_${region}`];
const systemctl = (verb) => (region) => run('docker', 'exec', machineOf(region), 'systemctl', verb, 'likewise');
const dropPackets = (action) => async (region) => {
  const pid = await run('docker', 'inspect', '-f', '{{.State.Pid}}', machineOf(region));
  await run('nsenter', '-t', pid, '-n', 'iptables', action, 'INPUT', '-i', 'eth0', '-j', 'DROP');
};

/** The ways in which a region fails. `error` is what a request to it then rejects with. */
export const OUTAGES = {
  stopped: { begin: systemctl('stop'), end: systemctl('start'), error: { message: 'fetch failed' } },
  silent: { begin: dropPackets('-I'), end: dropPackets('-D'), error: { name: 'TimeoutError' } },
};

const tokens = {};

/** Calls the API of a region, as a user if one is named. Resolves to the body of a successful response. */
export async function api(region, method, path, { user, body, timeoutMs = 10_000 } = {}) {
  const headers = body ? { 'Content-Type': 'application/json' } : {};
  if (user) headers.Authorization = `Bearer ${tokens[user] ??= await accessToken({ grant_type: 'password', username: user, password: 'secret' })}`;
  const init = { method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(timeoutMs) };
  const response = await fetch(`https://${region}.likes.example${path}`, init);
  const text = await response.text();
  assert.ok(response.ok, `${method} ${path}: ${response.status} ${text}`);
  return text && JSON.parse(text);
}

export const launch = () => chromium.launch({
  executablePath: process.env.CHROMIUM,
  env: { ...process.env, HOME: `${process.env.SCRATCH}/home` },
  args: ['--no-proxy-server'],
});

/** Signs a user in through the link of an element and Keycloak's form. Resolves to the site's cookies. */
export async function signIn(browser, user, path = '/') {
  const page = await browser.newPage();
  await page.goto(SITE + path);
  await page.locator('comment-list, moderation-queue').getByRole('link', { name: 'Sign in' }).click();
  await page.locator('#username').fill(user);
  await page.locator('#password').fill('secret');
  await page.locator('#password').press('Enter');
  await page.waitForURL(SITE + path);
  const cookies = await page.context().cookies(SITE);
  await page.close();
  return cookies;
}

/**
 * Opens a page with these cookies, and with an empty cache, empty storage and no connections, until the test ends.
 * `problems` collects its errors and failed requests.
 */
export async function newPage(test, browser, cookies) {
  const page = await browser.newPage({ storageState: { cookies, origins: [] } });
  test.after(() => page.close());
  const problems = [];
  page.on('pageerror', (error) => problems.push(error.stack));
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type())) problems.push(`${message.text()} ${message.location().url}`);
  });
  return { page, problems };
}
