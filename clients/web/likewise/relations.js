// Named relations, such as follows and saves. likewise.js loads this module on the first call of `relation`.

import { RequestError, Requests } from './compose.js';
import { internalsOf, Toggle } from './shared.js';

/** Encodes an id for a path. Any other value would silently become an id such as "undefined". */
function encode(id) {
  if (id !== '' && ['string', 'number', 'bigint'].includes(typeof id)) return encodeURIComponent(id);
  throw new TypeError('likewise: expected an id, which is a non-empty string or a number');
}

/** One relation, as the client's user sees it. Each method resolves to a response body or rejects with a RequestError. */
export class Relation {
  #internals;
  #requests;
  #name;
  #writes = new Map(); // by target, while a write is pending: {toggle, settled}

  constructor(client, name) {
    this.#internals = internalsOf(client);
    this.#requests = new Requests(client, '');
    this.#name = encode(name);
  }

  async add(target) {
    return this.#write(encode(target), true);
  }

  async remove(target) {
    return this.#write(encode(target), false);
  }

  async get(target) {
    return this.#read(`/v1/relations/${this.#name}/${encode(target)}`, 'target');
  }

  async users(target, page) {
    return this.#read(`/v1/relations/${this.#name}/${encode(target)}/users`, 'users', page);
  }

  async targets(options = {}) {
    if (typeof options !== 'object') throw new TypeError('likewise: expected options, as in targets({ user })');
    const { user, ...page } = options;
    return this.#read(`/v1/${user === undefined ? 'me' : `users/${encode(user)}`}/relations/${this.#name}`, 'targets', page);
  }

  async countTargets(user) {
    return this.#read(`/v1/users/${encode(user)}/relations/${this.#name}/count`);
  }

  async removeFollower(user) {
    await this.#requests.call('DELETE', `/v1/me/followers/${encode(user)}`);
  }

  #read(path, expects, { limit, cursor } = {}) {
    const query = String(new URLSearchParams({ ...(limit && { limit }), ...(cursor && { cursor }) }));
    return this.#requests.call('GET', query ? `${path}?${query}` : path, { expects });
  }

  /** Overlapping writes to an encoded target are sent in turn, and all settle with the outcome of the last one. */
  #write(target, isActive) {
    if (!this.#writes.has(target)) {
      const write = {};
      write.settled = new Promise((resolve, reject) => {
        let settle;
        write.toggle = new Toggle(this.#internals, null, `/v1/me/relations/${this.#name}/${target}`, {
          isValid: ({ active }) => typeof active === 'boolean',
          accepted: (body) => { settle = () => resolve(body); },
          rejected: (problem) => { settle = () => reject(new RequestError(problem)); },
          changed: () => {
            if (write.toggle.tap) return;
            this.#writes.delete(target);
            settle();
          },
        });
      });
      this.#writes.set(target, write);
    }
    const { toggle, settled } = this.#writes.get(target);
    toggle.set(isActive);
    return settled;
  }
}
