// Uses the page of the website guide as people do, against the two regions of the deployment guide.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { SITE, startSite } from './back-end.js';
import { api, eventually, htmlOf, launch, newPage, OUTAGES, REGIONS, signIn } from './fixtures.js';

const PAGE = htmlOf('web.md', '<!doctype');
const ELEMENTS = /<like-button.*<\/comment-list>/s;
/** Less than the client's request timeout, so a page that waits for a silent region fails. */
const PROMPT_MS = 8_000;

const pages = { '/': PAGE };
let site;
let browser;

before(async () => {
  site = await startSite(process.env.SCRATCH, pages);
  browser = await launch();
});

after(async () => {
  await browser.close();
  site.close();
});

const likeButton = (page, count, pressed) => page.getByRole('group', { name: 'Reactions' }).getByRole('button', { name: new RegExp(`, ${count}\\b`), pressed });

/** The comments that people have written under the guide's post, each with a like. */
const written = [];

async function likeAndComment(t, user) {
  const { page, problems } = await newPage(t, browser, await signIn(browser, user));
  const comments = page.locator('comment-list');
  const text = `${user} was here`;
  const start = Date.now();
  await page.goto(SITE);
  await likeButton(page, written.length, false).waitFor();
  for (const earlier of written) await comments.getByText(earlier).waitFor();
  const shownMs = Date.now() - start;

  const liked = page.waitForResponse((response) => response.url().endsWith('/post-7/likes') && response.status() === 201);
  await Promise.all([liked, likeButton(page, written.length, false).click()]);
  written.push(text);
  await comments.getByRole('textbox').fill(text);
  await comments.getByRole('textbox').press('Control+Enter');
  await comments.getByRole('listitem').filter({ hasText: text }).getByText(`${user} Example`).waitFor();
  await likeButton(page, written.length, true).waitFor();
  const doneMs = Date.now() - start;

  t.diagnostic(`counts and comments after ${shownMs} ms, liked and commented after ${doneMs} ms`);
  assert.ok(doneMs < PROMPT_MS, `${doneMs} ms`);
  return problems;
}

async function assertExactEverywhere() {
  for (const region of REGIONS) {
    await eventually(async () => {
      const { count } = await api(region, 'GET', '/v1/posts/post-7/likes');
      const page = await api(region, 'GET', '/v1/posts/post-7/comments?sort=old');
      assert.deepEqual([count, page.count, page.comments.map(({ text }) => text)], [written.length, written.length, written]);
    });
  }
}

test('a person signs in, likes and comments', async (t) => {
  assert.deepEqual(await likeAndComment(t, 'ann'), []);
  await assertExactEverywhere();
});

for (const [kind, outage] of Object.entries(OUTAGES)) {
  for (const region of REGIONS) {
    test(`a new page load likes and comments while ${region} is ${kind}`, async (t) => {
      await outage.begin(region);
      try {
        await assert.rejects(api(region, 'GET', '/v1/ping', { timeoutMs: 2_000 }), outage.error);
        const problems = await likeAndComment(t, `user${written.length}`);
        assert.deepEqual(problems.filter((problem) => !problem.endsWith(`https://${region}.likes.example/v1/regions`)), []);
      } finally {
        await outage.end(region);
        await eventually(() => api(region, 'GET', '/v1/ping'));
      }
      await assertExactEverywhere();
    });
  }
}

test('a feed of 50 posts scrolls from top to bottom without an error', async (t) => {
  const posts = Array.from({ length: 50 }, (_, i) => `feed-${i}`);
  for (const [i, post] of posts.entries()) {
    const [region, user] = [REGIONS[i % 2], `user${i % 10}`];
    await api(region, 'POST', `/v1/posts/${post}/likes`, { user });
    await api(region, 'POST', `/v1/posts/${post}/comments`, { user, body: { text: `On ${post}` } });
  }
  pages['/feed'] = PAGE.replace(ELEMENTS, (elements) => posts
    .map((post) => `<article style="min-height: 300px">${elements.replaceAll('post-7', post)}</article>`).join(''));
  const { page, problems } = await newPage(t, browser, await signIn(browser, 'bob'));
  const statuses = [];
  page.on('response', (response) => response.url().includes('/v1/') && statuses.push(response.status()));

  await page.goto(`${SITE}/feed`);
  // First as fast as a person can scroll, and then slowly enough to read every post.
  while (await page.evaluate(() => scrollY + innerHeight < document.documentElement.scrollHeight - 1)) {
    await page.mouse.wheel(0, 300);
    await page.waitForTimeout(50);
  }
  for (const [i, post] of posts.entries()) {
    const article = page.locator('article').nth(i);
    await article.evaluate((element) => element.scrollIntoView());
    await likeButton(article, 1, false).waitFor();
    await article.getByText(`On ${post}`).waitFor();
  }

  t.diagnostic(`${statuses.length} requests`);
  assert.deepEqual([statuses.filter((status) => status >= 400), problems], [[], []]);
});

/** Runs in the page: collects what the like button shows in each frame. */
function recordHearts() {
  globalThis.hearts = [];
  const record = () => {
    const element = document.querySelector('like-button');
    if (element) {
      const button = [...element.shadowRoot?.querySelectorAll('[aria-pressed]') ?? []].find((each) => each.checkVisibility());
      const shown = button ? `${button.ariaPressed === 'true' ? '♥' : '♡'} ${button.innerText.replace(/\D/g, '')}` : element.innerText;
      if (shown !== hearts.at(-1)) hearts.push(shown);
    }
    requestAnimationFrame(record);
  };
  record();
}

for (const attribute of ['', 'reactions']) {
  test(`a server-rendered heart ${attribute && 'with reactions '}does not flicker`, async (t) => {
    const post = `rendered-${attribute}`;
    for (const user of ['ann', 'bob']) await api('eu', 'POST', `/v1/posts/${post}/likes`, { user });
    await eventually(async () => assert.equal((await api('us', 'GET', `/v1/posts/${post}/likes`)).count, 2));
    const button = htmlOf('web.md', ' liked>').replace('"post-7"', `"${post}" ${attribute}`).replaceAll('42', 2);
    pages['/rendered'] = PAGE.replace(ELEMENTS, button);
    const { page, problems } = await newPage(t, browser, await signIn(browser, 'bob'));
    // Each stage of the load then lasts for several frames.
    await page.route(/\/(likewise\.js|reactions\.js|likewise-token)$/, (route) => sleep(400).then(() => route.continue()));
    await page.addInitScript(recordHearts);

    await page.goto(`${SITE}/rendered`, { waitUntil: 'networkidle' });
    assert.deepEqual(await page.evaluate('hearts'), ['♥ 2']);

    // The button is live, and no longer the server's text.
    await page.getByRole('button', { pressed: true }).click();
    await page.waitForFunction("hearts.at(-1) === '♡ 1'");
    assert.deepEqual(problems, []);
  });
}

test('a moderator judges a reply, removes an advertisement, bans its authors and lifts a ban', async (t) => {
  const comment = (user, post, body) => api('eu', 'POST', `/v1/posts/${post}/comments`, { user, body });
  const parent = await comment('ann', 'harbor', { text: 'What a view!' });
  const reply = await comment('bob', 'harbor', { text: 'You know nothing.', parent: parent.id });
  await api('eu', 'POST', `/v1/posts/harbor/comments/${reply.id}/reports`, { user: 'ann', body: { reason: 'Rude' } });
  for (let i = 0; i < 30; i += 1) await comment(`spammer${i}`, `harbor-${i % 3}`, { text: `Cheap watches for $${i} at https://watches.example/${i}` });
  const moderated = (region, list) => api(region, 'GET', `/v1/moderation/${list}?limit=50`, { user: 'mod' });
  const copiesIn = async (region) => (await moderated(region, 'comments')).comments.filter(({ text }) => text.includes('watches'));
  await eventually(async () => assert.equal((await copiesIn('us')).length, 30));

  const [client] = /new Likewise\(.*\}\);/s.exec(PAGE);
  pages['/moderation'] = `<!doctype html><meta charset="utf-8">${htmlOf('moderation.md', '<moderation-queue').replace(/new Likewise.*/, () => client)}`;
  const { page, problems } = await newPage(t, browser, await signIn(browser, 'mod', '/moderation'));
  const click = (scope, name) => scope.getByRole('button', { name }).first().click();
  await page.goto(`${SITE}/moderation`);

  const report = page.getByRole('article').filter({ hasText: 'You know nothing.' });
  for (const text of ['About harbor', 'Ann Example', 'What a view!', 'Bob Example', 'Rude']) await report.getByText(text).waitFor();
  await click(report, 'Hide');
  await report.waitFor({ state: 'detached' });

  await click(page, 'Remove all copies');
  await page.getByRole('checkbox', { name: /^Also ban .*30/ }).check();
  await click(page, 'Delete 30 comments');
  await page.getByText('Comments removed: 30. Users banned: 30.').waitFor();
  await click(page, 'Close');
  await page.getByText('No comments to review').waitFor();

  await page.locator('[value=bans]').click();
  const ban = page.getByRole('article').filter({ hasText: 'Spammer7 Example' });
  await click(ban, 'Lift ban');
  await ban.waitFor({ state: 'detached' });

  assert.deepEqual(problems, []);
  for (const region of REGIONS) {
    await eventually(async () => {
      assert.equal((await api(region, 'GET', `/v1/posts/harbor/comments/${reply.id}`, { user: 'mod' })).status, 'filtered');
      assert.deepEqual([await copiesIn(region), (await moderated(region, 'bans')).bans.length], [[], 29]);
    });
  }
  await comment('spammer7', 'harbor', { text: 'Sorry.' });
  await assert.rejects(comment('spammer8', 'harbor', { text: 'Sorry.' }), /403/);
  await assert.rejects(api('eu', 'GET', '/v1/moderation/queue', { user: 'ann' }), /403/);
});
