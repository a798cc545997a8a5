// Formats counts and messages for display, and animates the changes of a count.

/** Returns whether the display form of a count omits digits. */
export const isApproximate = (count) => count >= 10_000;

const formats = new Map(); // cached by locale, because creating a format is slow

function formatsOf(locale) {
  try {
    const short = { notation: 'compact', maximumSignificantDigits: 3, useGrouping: false };
    if (!formats.has(locale)) formats.set(locale, [{}, short].map((style) => new Intl.NumberFormat(locale, style)));
    return formats.get(locale);
  } catch {
    return formatsOf('en'); // the page may declare an invalid language tag, such as en_US
  }
}

/**
 * Formats a count in the language of the page: in full up to 9,999, then truncated (not rounded) to three digits, as in
 * 12.3K or 2.34M. The English form is identical to the one that nodes produce.
 */
export function displayForm(count, locale = globalThis.document?.documentElement.lang || 'en') {
  const [full, short] = formatsOf(locale);
  if (!isApproximate(count)) return full.format(count);
  return short.format(count - (count % 10 ** (`${count}`.length - 3)));
}

const animations = new WeakMap(); // by element: {target, locale, count, frame, onShow}

/**
 * Writes a state's count into an element. Animates a jump, unless the user prefers reduced motion. Calls `onShow` with
 * the visible count, at once and in each frame.
 */
export function showCount(element, { count, display }, { durationMs = 400, locale, onShow } = {}) {
  const before = animations.get(element);
  if (before?.target === count && before.locale === locale) {
    before.onShow = onShow;
    onShow?.({ count: before.count, display: element.textContent });
    return;
  }
  cancelAnimationFrame(before?.frame);
  const from = before?.count ?? count;
  const animation = { target: count, locale, count, frame: 0, onShow };
  animations.set(element, animation);
  const start = performance.now();
  const step = (time) => {
    const remaining = 1 - Math.min(1, Math.max(0, time - start) / durationMs);
    animation.count = remaining > 0 ? Math.round(count + (from - count) * remaining ** 3) : count;
    element.textContent = remaining > 0 ? displayForm(animation.count, locale) : display;
    animation.onShow?.({ count: animation.count, display: element.textContent });
    if (remaining > 0) animation.frame = requestAnimationFrame(step);
  };
  const jumps = count !== null && Math.abs(count - from) > 1 && displayForm(from, locale) !== display;
  const mayMove = durationMs > 0 && !document.hidden && !matchMedia('(prefers-reduced-motion: reduce)').matches;
  step(jumps && mayMove ? start : Infinity);
}

/** languages.js loads all other messages. */
export const BUTTON = {
  'button.like': 'Like',
  'button.likeCount': { one: 'Like, {count} like', other: 'Like, {count} likes' },
  'button.likedBy': 'Liked by {names}',
  'button.likedBySeveral': 'Liked by several people',
  'button.you': 'you',
  'button.others': 'others',
  'button.othersCount': { one: '{count} other', other: '{count} others' },
  'button.likersDisabled': '“Liked by” is turned off.',
  'button.delayed': 'Not saved yet. Still trying…',
  'button.invalid': 'This cannot be liked: its id is not valid.',
  'button.signedOut': 'Not counted: you are not signed in.',
  'button.banned': 'Not counted: you are banned.',
  'button.limited': 'Not counted: too many new visitors. Try again {when}.',
  'button.failed': 'Not counted. Please try again later.',
};

/** Fills in a message in `language`. `count` selects the plural form, and a function receives the language. */
export function fill(message, values = {}, language, locale, isolate = String) {
  const { count } = values;
  // "12.3K" takes the form of a round number.
  const text = message[new Intl.PluralRules(language).select(count < 1e4 ? count : count < 1e6 ? 1e4 : 1e6)] ?? message.other ?? message;
  const format = (value) => {
    if (Array.isArray(value)) return new Intl.ListFormat(language).format(value.map(format));
    return typeof value === 'number' ? displayForm(value, locale) : isolate(value.call ? value(language) : value);
  };
  return text.replace(/{(\w+)}/g, (all, name) => format(values[name] ?? all));
}

export const inherited = (element, name) => (element?.closest
  ? element.closest(`[${name}]`)?.getAttribute(name) ?? inherited(element.getRootNode().host, name)
  : '');

export const english = (key, values) => fill(BUTTON[key], values, 'en');

/** The accessible name of a like button. It does not depend on `liked`, which `aria-pressed` conveys. */
export const labelOf = (t, count) => t(count === null ? 'button.like' : 'button.likeCount', { count });

/** "in 5 minutes" */
export function after(seconds) {
  const [size, unit] = seconds < 60 ? [1, 'second'] : seconds < 7_200 ? [60, 'minute'] : [3_600, 'hour'];
  return (locale) => new Intl.RelativeTimeFormat(locale).format(Math.ceil(seconds / size) || 1, unit);
}

/** Reports that a tap was rolled back or has not been delivered yet. */
export function noteOf(t, { error, delayed }) {
  if (!error) return delayed ? t('button.delayed') : '';
  const reason = error.field === 'post' ? 'invalid' : /\/banned$/.test(error.type) ? 'banned' : { 401: 'signedOut', 429: 'limited' }[error.status];
  return t(`button.${reason ?? 'failed'}`, { when: after(error.retry_after) });
}

/** Names the first liker for whom `nameOf` returns a name. */
export function likedByOf(t, { count, hidden, liked, likers }, nameOf) {
  const name = likers.map(({ user }) => nameOf(user)).find(Boolean);
  if (!hidden && (!name || count === null)) return '';
  const names = [liked && t('button.you'), name].filter(Boolean);
  const others = hidden ? likers.length - (name ? 1 : 0) : count - names.length;
  if (names.length === 0) return others > 1 ? t('button.likedBySeveral') : '';
  if (others > 0) names.push(t(hidden ? 'button.others' : 'button.othersCount', { count: others }));
  return t('button.likedBy', { names });
}

/** A write clears the selection, and screen readers announce it. */
export function write(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

export const shorten = (name) => name?.replace(/^(.{29}).{2,}/u, '$1…');
