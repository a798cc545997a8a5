// node likes.cjs HOST PORT: uses a node through ioredis with its default options.
const assert = require('node:assert/strict');
const { once } = require('node:events');
const Redis = require('ioredis');

async function main(host, port) {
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

main(...process.argv.slice(2));
