/*
 * The Likewise client for browsers. It shows taps immediately, retries them until a region has accepted them, and keeps
 * counts up to date. It consists of ECMAScript modules without dependencies or a build step.
 * docs/reference/web-client.md describes its API.
 *
 * This file is the public API, and connects the modules in ./likewise/. It imports every module that a like button
 * needs, even those that it does not use itself, so that the browser fetches them all in parallel. The other
 * modules load on demand.
 */

import { defineCommentList, defineLikeButton, defineLikerList } from './likewise/elements.js';
import { LiveSocket, STABLE_MS } from './likewise/live.js';
import { backoff, resolveOptions } from './likewise/options.js';
import { Posts } from './likewise/post.js';
import { BATCH_WINDOW_MS, NEARLY_VISIBLE } from './likewise/protocol.js';
import { Reader } from './likewise/reads.js';
import { Regions } from './likewise/regions.js';
import { TapSender } from './likewise/taps.js';
import { Transport } from './likewise/transport.js';
import './likewise/visitor.js';

export { displayForm, isApproximate, showCount } from './likewise/display.js';
export { defineCommentList, defineLikeButton, defineLikerList, defineModerationQueue } from './likewise/elements.js';

/** The client for one user, or for an anonymous viewer, on this page. */
export class Likewise {
  #options;
  #posts;
  #regions;
  #transport;
  #live;
  #reader;
  #taps;
  #relations = new Map(); // by name
  #idleTimer = null;
  #closed = false;
  #pageListeners = new AbortController(); // removes the page's event listeners
  #channel = null; // to the user's other windows in this browser

  constructor(given = {}) {
    const options = this.#options = resolveOptions(given);
    const posts = this.#posts = new Posts(options.now);
    const regions = this.#regions = new Regions(options, () => this.#onRegionChanged());
    const transport = this.#transport = new Transport(options, regions, {
      visitorChanged: () => {
        this.#live.restart();
        this.#reader.invalidate(posts.all());
      },
      signedIn: () => this.#reloadAll(),
      tokenFetched: (isSocketAnonymous) => (isSocketAnonymous ? this.#live.restart() : this.#live.update()),
      regionRecovered: () => this.#live.retry(),
      disabled: (problem) => this.#onDisabled(problem),
    });
    const live = this.#live = new LiveSocket(options, {
      posts: () => [...posts.focus],
      extras: posts.extras,
      address: () => transport.socketAddress(),
      session: () => this.session,
      count: (frame) => this.#onPushedCount(frame),
      missed: () => this.#reader.invalidate(posts.inFocus()),
      expired: () => transport.expireToken(),
      disabled: (problem) => this.#onDisabled(problem),
      unsubscribed: () => this.#reader.schedule([]),
      lost: () => this.#reader.schedule(posts.inFocus()),
    });
    const reader = this.#reader = new Reader(options, { posts, regions, transport, live });
    this.#taps = new TapSender(options, {
      posts,
      regions,
      transport,
      reader,
      onAccepted: (post) => this.#channel?.postMessage({ post: post.id, liked: post.serverLiked, session: this.session }),
    });
    this.#listenToPage();
    this.#openChannel();
    this.#taps.restore();
    transport.start();
  }

  get session() {
    return this.#transport.session;
  }

  /** The address of the node that currently receives the requests. */
  get region() {
    return this.#regions.current();
  }

  /** Returns the current state of a post. */
  state(id) {
    return this.#posts.get(id).state();
  }

  watch(id, listener, { likers, lazy, initial } = {}) {
    const post = this.#posts.get(id);
    if (initial) post.seed(initial);
    if (likers) this.#reader.addLikers(post);
    const wrapper = (state) => listener(state); // the same function may be registered twice
    wrapper.lazy = lazy;
    wrapper(post.state());
    post.listeners.add(wrapper);
    this.#reader.schedule(post.listeners.size === 1 ? [post] : [], BATCH_WINDOW_MS);
    return () => post.listeners.delete(wrapper);
  }

  /** Sets whether the user is looking at the post. A post in focus is updated sooner. */
  focus(id, on = true) {
    const post = this.#posts.get(id);
    const { focus } = this.#posts;
    focus.delete(post.id);
    post.isOffScreen = !on;
    if (on && post.isValid) focus.add(post.id);
    this.#live.update();
    this.#options.clearTimeout(this.#idleTimer);
    // Close the socket if no post returns to focus, for example because the buttons were rebound to another client.
    if (!this.#closed && focus.size === 0) {
      this.#idleTimer = this.#options.setTimeout(() => this.#live.restart(), STABLE_MS);
    }
    this.#reader.refocus(post);
    this.#reader.addLikersIfHidden(post);
  }

  /** Keeps a post in focus while an element is nearly visible, until the returned function is called. */
  observe(element, id) {
    const post = this.#posts.get(id);
    const { visible } = post;
    post.isOffScreen = false; // until the observer reports
    const setVisible = (isVisible) => {
      visible[isVisible ? 'add' : 'delete'](observer);
      this.focus(id, visible.size > 0);
    };
    const observer = new IntersectionObserver((entries) => setVisible(entries.at(-1).isIntersecting), NEARLY_VISIBLE);
    observer.observe(element);
    return () => {
      observer.disconnect();
      setVisible(false);
    };
  }

  like(id, reaction) {
    return this.#taps.tap(this.#posts.get(id), true, reaction);
  }

  unlike(id) {
    return this.#taps.tap(this.#posts.get(id), false);
  }

  toggle(id) {
    const post = this.#posts.get(id);
    return this.#taps.tap(post, !post.perceivedLiked);
  }

  /** Resolves to a named relation, such as follows or saves. */
  async relation(name) {
    const { Relation } = await import('./likewise/relations.js');
    if (!this.#relations.has(name)) this.#relations.set(name, new Relation(this, name));
    return this.#relations.get(name);
  }

  /** Resolves to a user's profile. */
  async profile(user) {
    return (await import('./likewise/accounts.js')).profilesOf(this).load(`${user}`);
  }

  /** Sends all debounced taps and scheduled retries now. */
  flush() {
    this.#taps.flush();
  }

  /** Sends the pending taps, and stops the client. */
  close() {
    this.flush();
    this.#closed = true;
    this.#pageListeners.abort();
    for (const part of [this.#taps, this.#reader, this.#transport, this.#live, this.#regions]) part.close();
    this.#closeChannel();
    this.#options.clearTimeout(this.#idleTimer);
  }

  /** For the modules that load on demand. A cache may pair them with an older copy of this file, so only add to it. */
  [Symbol.for('likewise.internals')] = {
    options: () => this.#options,
    timestamp: () => this.#transport.timestamp(),
    hasAccount: () => this.#transport.hasAccount,
    isClosed: () => this.#closed,
    reload: () => this.#reloadAll(),
    retryDelayMs: (attempt) => this.#regions.waitMs() + backoff(this.#options, attempt),
    sendTap: (id, tap) => this.#transport.sendTap(id === null ? null : this.#posts.get(id).id, tap),
    request: async (method, path, init) => {
      if (this.#transport.needsToken) await this.#transport.refreshToken();
      return this.#transport.request(method, path, init);
    },
    addExtra: (id, extra, needsRead = true) => {
      const post = this.#posts.get(id);
      if (needsRead && !post.extras.has(extra)) this.#reader.invalidate([post]);
      post.extras.add(extra);
      this.#posts.extras.add(extra);
      this.#live.update();
      return post;
    },
  };

  #onRegionChanged() {
    // Assume that the new region lacks the user's taps until a read shows otherwise.
    for (const post of this.#posts.all()) post.isAheadOfRegion = post.isLikeKnown;
    this.#live.restart();
    this.#reader.schedule(this.#posts.inFocus());
  }

  /** Stops requesting a feature that the nodes have disabled. */
  #onDisabled({ feature, detail }) {
    if (this.#posts.disabled.has(feature)) return;
    console.warn(`likewise: ${detail}`);
    this.#posts.disabled.add(feature);
    this.#posts.extras.delete(feature);
    this.#live.update();
    for (const post of this.#posts.all()) post.emit();
  }

  #onPushedCount(frame) {
    const post = this.#posts.get(frame.post);
    if (post.isAheadOfRegion) post.countVersion += 1; // ignored, because the post is read as the user instead
    else post.applyCount(frame);
    post.emit();
    if (typeof frame.liked === 'boolean') this.#onTapElsewhere(frame.post, frame.liked);
  }

  /** Reads the current state from a node after another window or device has reported a tap. */
  #onTapElsewhere(id, liked) {
    const post = this.#posts.find(id);
    const mayDiffer = post && (post.serverLiked !== liked || post.extras.has('reactions'));
    if (mayDiffer && !(post.sending && post.liked === liked)) this.#reader.invalidate([post]);
  }

  #reloadAll() {
    this.#transport.recheckSignIn();
    this.#reader.invalidate(this.#posts.all());
  }

  #listenToPage() {
    const { signal } = this.#pageListeners;
    const on = (target, type, listener) => target?.addEventListener?.(type, listener, { signal });
    on(globalThis, 'pagehide', () => {
      this.flush();
      this.#live.close(); // an open socket keeps a page out of the back/forward cache
      this.#closeChannel();
    });
    on(globalThis, 'pageshow', ({ persisted }) => {
      if (!persisted) return;
      this.#live.restart();
      this.#openChannel();
    });
    on(globalThis, 'storage', () => this.#transport.visitor.detectChange());
    on(globalThis, 'online', () => {
      if (this.#options.regions) this.#regions.rank();
      this.#live.restart();
      this.flush();
      this.#reloadAll();
    });
    // The user may have tapped on another device while the page was hidden.
    on(globalThis.document, 'visibilitychange', () => (document.hidden ? this.flush() : this.#reloadAll()));
  }

  #openChannel() {
    const { BroadcastChannel, user, token } = this.#options;
    if (!BroadcastChannel || ((user ?? token) === null && !this.#transport.visitor.isEnabled)) return;
    this.#channel = new BroadcastChannel(`likewise.${user}`);
    this.#channel.unref?.(); // on a server, an open channel would keep the process alive
    this.#channel.onmessage = ({ data }) => {
      // Without the option `user`, the other window may belong to a different user.
      if (user !== null && data.session) this.#transport.setSession(data.session);
      this.#onTapElsewhere(data.post, data.liked);
    };
  }

  #closeChannel() {
    this.#channel?.close();
    this.#channel = null;
  }
}

// Define the elements if the page loaded this file with a script tag. An import defines nothing, and neither does a
// bundle, which has a different file name.
const tag = [...globalThis.document?.scripts ?? []].find(({ src }) => src === import.meta.url);
const baseUrl = /^([^?#]*)\/likewise\.js([?#]|$)/.exec(tag?.src ?? '')?.[1];
if (baseUrl && !customElements.get('like-button')) {
  const client = new Likewise({ url: tag.dataset.url?.match(/[^\s,]+/g) ?? baseUrl });
  defineLikeButton(client);
  if (!customElements.get('comment-list')) defineCommentList(client);
  if (!customElements.get('liker-list')) defineLikerList(client);
}
