// node likes.cjs HOST PORT: uses a node through ioredis and node-redis, with their default options.
const assert = require('node:assert/strict');
const { once } = require('node:events');
const Redis = require('ioredis');
const { createClient } = require('redis');

async function useIoredis(host, port) {
  const redis = new Redis(Number(port), host);
  const listener = redis.duplicate();
  await listener.psubscribe('likes:io*');
  const message = once(listener, 'pmessage');
  assert.equal(await redis.sadd('ioredis', 'ann', 'ann'), 1);
  assert.deepEqual(await message, ['likes:io*', 'likes:ioredis', '1']);

  assert.deepEqual(await redis.multi().sadd('ioredis', 'bob').scard('ioredis').exec(), [[null, 1], [null, 2]]);
  assert.deepEqual((await redis.sscanStream('ioredis', { count: 1 }).toArray()).flat(), ['ann', 'bob']);
  assert.deepEqual(await redis.pipeline().srem('ioredis', 'ann').get('ioredis').exec(), [[null, 1], [null, '1']]);
  await assert.rejects(redis.del('ioredis'), /not supported/);
  await Promise.all([redis.quit(), listener.quit()]);
}

async function useNodeRedis(host, port) {
  const redis = await createClient({ url: `redis://${host}:${port}` }).connect();
  assert.equal(await redis.sAdd('node-redis', ['ann', 'cid']), 2);
  assert.equal(await redis.exists(['node-redis', 'none']), 1);
  assert.equal(await redis.type('node-redis'), 'set');
  assert.deepEqual(await redis.sMembers('node-redis'), ['ann', 'cid']);
  await assert.rejects(redis.mGet(Array(12000).fill('p')), /at most 10002 arguments/);
  assert.deepEqual(await redis.multi().sRem('node-redis', 'ann').sCard('node-redis').exec(), [1, 1]);
  await redis.close();
}

const address = process.argv.slice(2);
useIoredis(...address).then(() => useNodeRedis(...address));
