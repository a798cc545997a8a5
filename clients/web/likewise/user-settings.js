// What a node knows about the signed-in user: the id, and a ban. All lists of a client share one read.

import { Requests } from './compose.js';
import { internalsOf } from './shared.js';

class UserSettings {
  #internals;
  #requests;
  #settings = {};
  #loading = null;
  #listeners = new Set();

  constructor(client) {
    this.#internals = internalsOf(client);
    this.#requests = new Requests(client, '');
  }

  /** The account's id; null for a visitor, and until a node has reported it. */
  get user() {
    return this.#settings.user ?? null;
  }

  /** `{until?}` while the user is banned, otherwise null. */
  get ban() {
    const { ban = null } = this.#settings;
    return Date.parse(ban?.until) <= this.#requests.now() ? null : ban;
  }

  /** Resolves once the settings are known, or rejects with a RequestError, after which the next call reads again. */
  async load() {
    if (this.#internals.hasAccount()) await (this.#loading ??= this.#read());
    else [this.#settings, this.#loading] = [{}, null];
  }

  /** Reads the settings again, because a node has rejected a write with `banned`. */
  reload() {
    this.#loading = null;
    this.load().catch(() => {}); // the user already sees the rejection
  }

  /** Calls the listener after each read, until the returned function is called. */
  watch(listener) {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async #read() {
    try {
      this.#settings = await this.#requests.call('GET', '/v1/me/settings', { expects: 'user' });
    } catch (rejection) {
      this.#loading = null;
      if (rejection.problem?.status !== 401) throw rejection;
      this.#settings = {};
    }
    for (const listener of this.#listeners) listener();
  }
}

const settingsByClient = new WeakMap();

export function userSettingsOf(client) {
  if (!settingsByClient.has(client)) settingsByClient.set(client, new UserSettings(client));
  return settingsByClient.get(client);
}

/** Tells a banned user so, and when the ban ends. */
export function banNotice(t, { until }) {
  const when = (locale) => new Date(until).toLocaleString(locale, { dateStyle: 'long', timeStyle: 'short' });
  return t(until ? 'comments.bannedUntil' : 'problem.banned', { when });
}
