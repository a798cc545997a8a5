'use client';

// Likewise for React. Only effects use the client, so a server renders the initial state and opens no connection.

import { createContext, createElement, useCallback, useContext, useEffect, useRef, useState, useSyncExternalStore } from 'react';
import { displayForm, isApproximate, Likewise } from './likewise.js';
import { BUTTON, english, fill, labelOf, noteOf } from './likewise/display.js';
import { isEnglish, translatorOf, watchLanguage, whenLoaded } from './likewise/elements.js';
import { Reactions } from './likewise/reaction-counts.js';
import { internalsOf } from './likewise/shared.js';

const Store = createContext(null);

/** Holds the client. As a context value, its arrival would abort the hydration of a part that is still being streamed. */
function createStore() {
  const listeners = new Set();
  let client = null;
  return {
    get: () => client,
    set(next) {
      client = next;
      for (const listener of listeners) listener();
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

/** Provides one client to all hooks below it. The props are the client's options, and a change creates a new client. */
export function LikewiseProvider({ children, ...options }) {
  if (!options.url) throw new TypeError('url: missing (expected: the address of a node)');
  const [store] = useState(createStore);
  const latest = useRef(options);
  useEffect(() => { latest.current = options; });
  // Every render creates new functions and arrays, which must not cause a new client.
  const key = JSON.stringify(options, (_, value) => (typeof value === 'function' ? 'function' : value));
  useEffect(() => {
    const given = latest.current;
    let isOpen = true;
    // After the client is closed, the latest function may belong to the next person.
    const current = (name) => (...args) => (isOpen && typeof latest.current[name] === 'function' ? latest.current : given)[name](...args);
    const functions = ['token', 'profiles', 'signIn'].filter((name) => typeof given[name] === 'function');
    const created = new Likewise({ ...given, ...Object.fromEntries(functions.map((name) => [name, current(name)])) });
    store.set(created);
    return () => {
      isOpen = false;
      created.close();
    };
  }, [key]);
  return createElement(Store.Provider, { value: store }, children);
}

/** The provider's client. Null on a server and in the first render. */
export function useLikewise() {
  const store = useContext(Store);
  if (!store) throw new Error('likewise: no provider (expected: <LikewiseProvider url="…"> above this component)');
  return useSyncExternalStore(store.subscribe, store.get, () => null);
}

const serverEnglish = (key, values) => fill(BUTTON[key], values, 'en', 'en');

/** The translator for an element, or for the page. It is English on a server and in the first render, which must agree. */
function useTranslator(client, element) {
  const [t, setTranslator] = useState(() => english);
  useEffect(() => {
    if (!client) return undefined;
    const target = element ?? document.documentElement;
    let latest;
    const update = async () => {
      const loading = latest = isEnglish(target, client) ? english : translatorOf(target, client).catch(() => english);
      const loaded = await loading;
      if (loading === latest) setTranslator(() => loaded);
    };
    update();
    const stop = watchLanguage(target, update);
    return () => {
      latest = null;
      stop();
    };
  }, [client, element]);
  return t;
}

/** The state of a post that the client has not taken over yet. */
function initialState(post, initial) {
  const count = initial?.count ?? null;
  return {
    post: `${post}`, liked: Boolean(initial?.liked), count, display: '', approx: isApproximate(count), hidden: Boolean(initial?.hidden),
    likers: [], pending: false, delayed: false, error: null, disabled: [],
    commentCount: initial?.comment_count ?? null,
    reactions: Object.entries(initial?.reactions ?? {}).map(([name, total]) => ({ name, count: total, mine: initial.mine?.[0] === name })),
  };
}

/** Calls the listener with a post's state and the requested extras. Returns {stop, react}. */
function subscribe(client, post, { likers, comments, reactions, initial, lazy }, listener) {
  const details = comments ? internalsOf(client).addExtra(post, 'comments').details : {};
  let names = Object.keys(initial?.reactions ?? {});
  let counts = reactions && new Reactions(client, post, names, initial);
  const update = (state) => listener({
    ...state,
    commentCount: details.comment_count ?? initial?.comment_count ?? null,
    reactions: counts?.isKnown ? names.map((name) => ({ name, count: counts.count(name), mine: counts.isMine(name) })) : [],
  });
  const unwatch = client.watch(post, update, { likers, initial, lazy });
  const load = () => import('./likewise/reactions.js').then(({ namesOf }) => namesOf(client));
  const cancel = reactions ? whenLoaded(client, load, (all) => {
    if (!all) return;
    [names, counts] = [all, new Reactions(client, post, all)];
    update(client.state(post));
  }) : null;
  return {
    react: (name) => (counts ? counts.toggle(name) : client.like(post, name)),
    stop() {
      cancel?.();
      unwatch();
    },
  };
}

/** The state of a post, and the props for its button. */
export function useLike(post, { likers = false, comments = false, reactions = false, initial } = {}) {
  const client = useLikewise();
  const [received, setReceived] = useState(null);
  const [element, ref] = useState(null);
  const subscription = useRef(null);
  // A later `initial` is ignored, because the client knows better by then.
  useEffect(() => {
    if (!client) return undefined;
    const options = { likers, comments, reactions, initial, lazy: element !== null };
    subscription.current = subscribe(client, post, options, (state) => setReceived({ client, state }));
    return subscription.current.stop;
  }, [client, post, likers, comments, reactions, element]);
  useEffect(() => (element ? client?.observe(element, post) : undefined), [client, element, post]);
  // Until the effect has run, `received` may still refer to the previous post or user.
  const isCurrent = received?.client === client && received.state.post === `${post}`;
  const state = isCurrent ? received.state : initialState(post, initial);
  const t = useTranslator(client, element);
  // A server does not know the page's language, and the first render must agree with it.
  const format = (count) => (count === null ? '' : displayForm(count, client ? t.locale : 'en'));
  const toggle = useCallback(async () => client?.toggle(post) ?? initialState(post), [client, post]);
  const react = useCallback(async (name) => subscription.current?.react(name) ?? initialState(post), [post]);
  const label = labelOf(client ? t : serverEnglish, state.count);
  return {
    ...state,
    display: format(state.count),
    commentDisplay: format(state.commentCount),
    reactions: state.reactions.map((reaction) => ({ ...reaction, display: format(reaction.count) })),
    reaction: state.reactions.find(({ mine }) => mine)?.name ?? null,
    note: noteOf(t, state),
    toggle,
    react,
    ref,
    buttonProps: { ref, type: 'button', onClick: toggle, 'aria-pressed': state.liked, 'aria-label': label },
  };
}

/** A user's name, avatar and URL from the provider's `profiles`. Each is null until it arrives, or if there is none. */
export function useProfile(user) {
  const client = useLikewise();
  const [received, setReceived] = useState(null);
  useEffect(() => {
    let isCurrent = user !== null && user !== undefined;
    if (isCurrent) client?.profile(user).then((profile) => isCurrent && setReceived({ client, user, profile }));
    return () => { isCurrent = false; };
  }, [client, user]);
  return received?.client === client && received.user === user ? received.profile : { name: null, avatar: null, url: null };
}
