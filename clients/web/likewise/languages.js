// Chooses and loads the catalogs for an element. A plain like button on an English page does without this module.

import { BUTTON, fill, inherited } from './display.js';

// Bundlers need literal paths.
const FILES = {
  ar: () => import('./messages-ar.js'),
  de: () => import('./messages-de.js'),
  en: () => import('./messages-en.js'),
  es: () => import('./messages-es.js'),
  fr: () => import('./messages-fr.js'),
  hi: () => import('./messages-hi.js'),
  id: () => import('./messages-id.js'),
  ja: () => import('./messages-ja.js'),
  pt: () => import('./messages-pt.js'),
  ru: () => import('./messages-ru.js'),
  zh: () => import('./messages-zh.js'),
};

const checked = new WeakSet(); // the values of the option `messages`

const catalogOf = async (language) => (await FILES[language]?.())?.default;

/** Returns the canonical form of a language tag, or `en` if it is invalid. Some sites write pt_BR for pt-BR. */
function localeOf(tag) {
  try {
    return new Intl.Locale(tag.replaceAll('_', '-')).toString();
  } catch {
    return 'en';
  }
}

function warnOfUnknownKeys(overrides, english) {
  if (!overrides || checked.has(overrides)) return;
  checked.add(overrides);
  for (const [tag, catalog] of Object.entries(overrides)) {
    const unknown = typeof catalog === 'object' ? Object.keys(catalog).filter((key) => !(key in english)) : [tag];
    if (unknown.length > 0) console.warn(`likewise: messages: unknown ${unknown.join(', ')} (expected: by language tag, the keys in messages-en.js)`);
  }
}

const isRtl = (text) => /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/.test(text);

/** Keeps a text in order within text of the other direction, where "2 comments" would become "comments 2". */
const isolate = (text, isWithinRtl) => (text === '' || isRtl(text) === isWithinRtl ? text : `\u2068${text}\u2069`);

/**
 * Resolves to the function `t(key, values)` for an element. For `lang="pt-BR"`, it takes each message from the first of
 * pt-BR, pt and en that has it. `overrides` is the option `messages`, which precedes the catalog of the same language.
 * `t.locale` is for `Intl`, and `t.isolate` prepares the result for display. Rejects if the English catalog fails to load.
 */
export async function translator(element, overrides) {
  const locale = localeOf(inherited(element, 'lang'));
  const isWithinRtl = inherited(element, 'dir').toLowerCase() === 'rtl';
  const subtags = locale.split('-');
  const [english, translated] = await Promise.all([catalogOf('en'), catalogOf(subtags[0]).catch(() => {})]);
  warnOfUnknownKeys(overrides, english);
  const own = (tag) => Object.entries(overrides ?? {}).find(([other]) => other.toLowerCase() === tag.toLowerCase())?.[1];
  const sources = [
    ...subtags.map((_, i) => [own(subtags.slice(0, subtags.length - i).join('-')), locale]),
    [translated, locale],
    [own('en'), 'en'],
    [english, 'en'],
  ];
  const t = (key, values) => {
    const [catalog, language] = sources.find(([source]) => source?.[key] !== undefined) ?? [BUTTON, 'en'];
    const message = catalog[key] ?? key;
    return isolate(fill(message, values, language, locale, (value) => isolate(value, isRtl(message.other ?? message))), isWithinRtl);
  };
  return Object.assign(t, { locale, isolate: (text) => isolate(text, isWithinRtl) });
}
