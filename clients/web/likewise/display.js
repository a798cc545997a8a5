// Formats counts for display, and animates their changes.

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
