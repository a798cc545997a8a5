'use client';

// Likewise for React. Only effects use the client, so a server renders empty hearts and opens no connection.

import { createContext, createElement, useCallback, useContext, useEffect, useRef, useState } from 'react';
import { displayForm, Likewise } from './likewise.js';
import { english, isEnglish, labelOf, noteOf, translatorOf, watchLanguage } from './likewise/elements.js';

const Client = createContext(undefined); // null until the provider is mounted

/** The state of a post that has not been read yet. */
const UNKNOWN = {
  liked: false, count: null, display: '', approx: false, hidden: false, likers: [], pending: false, delayed: false, error: null,
  disabled: [],
};

/** Provides one client to all hooks below it. The props are the client's options, and a change creates a new client. */
export function LikewiseProvider({ children, ...options }) {
  if (!options.url) throw new TypeError('url: missing (expected: the address of a node)');
  const [client, setClient] = useState(null);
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
    setClient(created);
    return () => {
      isOpen = false;
      created.close();
    };
  }, [key]);
  return createElement(Client.Provider, { value: client }, children);
}

/** The provider's client. Null on a server and in the first render. */
export function useLikewise() {
  const client = useContext(Client);
  if (client === undefined) throw new Error('likewise: no provider (expected: <LikewiseProvider url="…"> above this component)');
  return client;
}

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

/** The state of a post, and the props for its button. */
export function useLike(post, { likers = false } = {}) {
  const client = useLikewise();
  const [received, setReceived] = useState(null);
  const [element, ref] = useState(null);
  useEffect(() => client?.watch(post, (state) => setReceived({ client, state }), { likers }), [client, post, likers]);
  useEffect(() => (element ? client?.observe(element, post) : undefined), [client, element, post]);
  // Until the effect has run, `received` may still refer to the previous post or user.
  const isCurrent = received?.client === client && received.state.post === `${post}`;
  const state = isCurrent ? received.state : { ...UNKNOWN, post: `${post}` };
  const t = useTranslator(client, element);
  const toggle = useCallback(async () => (client ? client.toggle(post) : { ...UNKNOWN, post: `${post}` }), [client, post]);
  const buttonProps = { ref, type: 'button', onClick: toggle, 'aria-pressed': state.liked, 'aria-label': labelOf(t, state.count) };
  return { ...state, display: state.display && displayForm(state.count, t.locale), note: noteOf(t, state), toggle, ref, buttonProps };
}

/** A user's name and avatar from the provider's `profiles`. Both are null until they arrive, or if there are none. */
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
