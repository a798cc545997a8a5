// node run.js NODE TOKEN GUIDE: compiles the shop, renders it here, and runs it in Chromium against the node.

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import * as web from '@likewise/web';
import * as react from '@likewise/web/react';
import { buildSync } from 'esbuild';
import { createElement, version } from 'react';
import { renderToString } from 'react-dom/server';

const [node, token, guide] = process.argv.slice(2);
const packed = (file) => readFileSync(`node_modules/@likewise/web/${file}`, 'utf8');

assert.match(packed('LICENSE'), /Apache License/);
for (const file of ['likewise.js', ...readdirSync('node_modules/@likewise/web/likewise').map((name) => `likewise/${name}`)]) {
  assert.ok(packed(file) === await (await fetch(`${node}/${file}`)).text(), `the node serves a different ${file}`);
}

const component = (markdown) => /```tsx\n(.*?)```/s.exec(markdown)[1];
assert.equal(component(readFileSync(guide, 'utf8')), component(packed('README.md')), 'the guide shows a different component');
writeFileSync('Shop.tsx', component(packed('README.md')).replace('http://127.0.0.1:8080', node));
for (const name of ['Reactions', 'Discussion']) {
  const blocks = [...readFileSync(guide, 'utf8').matchAll(/```tsx\n(.*?)```/gs)].map(([, code]) => code);
  writeFileSync(`${name}.tsx`, blocks.find((code) => code.includes(`export function ${name}(`)));
}
execFileSync('node_modules/.bin/tsc', { stdio: 'inherit' });

// The types are written by hand, so check that they match the code.
const { declared } = await import('./built/types.js');
const client = new web.Likewise({ url: node });
const same = (what, names) => assert.deepEqual(Object.keys(declared[what]).sort(), names.sort(), `the types of ${what}`);
same('web', Object.keys(web));
same('react', Object.keys(react));
same('client', Object.getOwnPropertyNames(web.Likewise.prototype).filter((name) => name !== 'constructor'));
same('state', Object.keys(client.state('teapot')));
assert.throws(() => new web.Likewise({ unknown: 1 }), ({ message }) => !same('options', /expected: (.*)\)/.exec(message)[1].split(', ')));
web.defineCommentList(client);
web.defineLikeButton(client); // `client` stays open: it must not keep this process alive

const { Shop } = await import('./built/Shop.js');
const html = renderToString(createElement(Shop, { token: null }));
assert.match(html, /<button type="button" aria-pressed="false" aria-label="Like">♡/);
assert.throws(() => renderToString(createElement(() => react.useLike('teapot').display)), /LikewiseProvider/);
const { Article } = await import('./built/Article.js');
const article = renderToString(createElement(Article, { run: version, url: node, token }));
assert.match(article, /aria-pressed="true" aria-label="Like, 1,234 likes">♥/);

// The guide's read on the server survives a region that hangs, refuses connections or fails.
writeFileSync('read-posts.js', /```js\n(export function readPosts.*?)```/s.exec(readFileSync(guide, 'utf8'))[1]);
const { readPosts } = await import('./read-posts.js');
const faulty = createServer(({ url }, response) => url.startsWith('/hangs') || response.writeHead(503).end('{}')).listen(0, '127.0.0.1');
await once(faulty, 'listening');
const broken = ['http://127.0.0.1:2', ...['hangs', 'fails'].map((path) => `http://127.0.0.1:${faulty.address().port}/${path}`)];
for (const [reader, liked] of [[null, undefined], [token, false]]) {
  const posts = await readPosts([...broken, node], ['a b&c', 'd'], reader);
  assert.deepEqual([posts['a b&c'].count, posts.d.liked], [0, liked]);
}
assert.deepEqual(await readPosts(broken, ['d'], token), {});
faulty.close().closeAllConnections();

const script = buildSync({ entryPoints: ['built/page.js'], bundle: true, format: 'esm', write: false }).outputFiles[0].text;
const page = `<!doctype html><html lang=de><meta charset=utf-8><script type=module src=/page.js></script>
<body data-node="${node}" data-token="${token}"><main>${html}</main><article>${article}</article>`;
const server = createServer(async (request, response) => {
  if (request.url === '/report') server.emit('report', await text(request));
  const isScript = request.url === '/page.js';
  response.writeHead(200, { 'Content-Type': isScript ? 'text/javascript' : 'text/html' }).end(isScript ? script : page);
}).listen(0, '127.0.0.1');
await once(server, 'listening');
const flags = ['--headless=new', '--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage', '--no-first-run',
  '--disable-background-networking', '--disable-component-update', `--user-data-dir=${process.cwd()}/profile-${version}`];
const browser = spawn('chromium', [...flags, `http://127.0.0.1:${server.address().port}/`], { stdio: 'ignore' });
const ended = once(browser, 'exit');
try {
  assert.deepEqual(await once(server, 'report', { signal: AbortSignal.timeout(90_000) }), ['ok']);
} finally {
  browser.kill();
  await ended;
  server.close();
  server.closeAllConnections();
}
console.log(`With React ${version}, the package is type-checked, renders on a server, and works in a browser.`);
