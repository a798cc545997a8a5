// https://www.example: static files, and the routes that the website guide and the moderation guide ask of a back end.

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:https';

export const SITE = 'https://www.example';
const PROVIDER = 'https://login.example/realms/shop/protocol/openid-connect';
const CLIENT = { client_id: 'web', redirect_uri: `${SITE}/signed-in` };

/** Resolves to an access token from Keycloak. */
export async function accessToken(grant) {
  const response = await fetch(`${PROVIDER}/token`, { method: 'POST', body: new URLSearchParams({ ...CLIENT, ...grant }) });
  if (!response.ok) throw new Error(`Keycloak: ${await response.text()}`);
  return (await response.json()).access_token;
}

/** The site's name for a user, such as "Ann Example" for "id-ann". */
const nameOf = (id) => `${id[3].toUpperCase()}${id.slice(4)} Example`;

/** Returns a route that describes each id of its query. */
const byId = (describe) => (query) => [200, {}, JSON.stringify(Object.fromEntries(query.getAll('id').map((id) => [id, describe(id)])))];

/** Starts the server. `pages` maps a path to its HTML. */
export async function startSite(scratch, pages) {
  const tokens = new Map(); // by cookie
  const routes = {
    '/login': (query) => [302, { Location: `${PROVIDER}/auth?${new URLSearchParams({ ...CLIENT, response_type: 'code', state: query.get('next') })}` }],
    '/signed-in': async (query) => {
      const cookie = `session=${randomUUID()}`;
      tokens.set(cookie, await accessToken({ grant_type: 'authorization_code', code: query.get('code') }));
      return [302, { Location: query.get('state'), 'Set-Cookie': `${cookie}; Secure; HttpOnly` }];
    },
    '/likewise-token': (_, token) => [token ? 200 : 401, {}, token],
    '/profiles': byId((id) => ({ name: nameOf(id) })),
    '/posts': byId((id) => ({ title: `About ${id}`, url: `/blog/${id}` })),
    '/favicon.ico': () => [204],
  };
  const respond = async ({ pathname, searchParams }, token) => {
    if (routes[pathname]) return routes[pathname](searchParams, token);
    if (pages[pathname]) return [200, { 'Content-Type': 'text/html' }, pages[pathname]];
    return readFile(`${scratch}/site${pathname}`).then((file) => [200, { 'Content-Type': 'text/javascript' }, file], () => [404]);
  };
  const [cert, key] = ['pem', 'key'].map((type) => readFileSync(`${scratch}/public/www.example.${type}`));
  const server = createServer({ cert, key }, async (request, response) => {
    const [status, headers, body] = await respond(new URL(request.url, SITE), tokens.get(request.headers.cookie));
    response.writeHead(status, headers).end(body);
  });
  await once(server.listen(443, 'www.example'), 'listening');
  return server;
}
