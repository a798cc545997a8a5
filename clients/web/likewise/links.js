// Makes the URLs in a comment clickable, in such a way that a link always shows the host to which it leads.

import { h } from './shared.js';

// A URL ends at a space, at an invisible or directional character, at an emoji, or at punctuation outside ASCII.
const CANDIDATE = /(?<![a-z\d])https?:\/\/(?:(?![<>"`\\\p{DI}\p{ExtPict}])[!-~\p{L}\p{M}\p{N}]){1,2048}/giu;
// Chinese, Japanese and Thai have no spaces, and Korean attaches particles, so such text directly follows a URL.
// The exception is the title of a wiki page, as in /wiki/JR東日本. Japanese particles are in Hiragana.
const FOLLOWING_TEXT = /(?<=[a-z\d])(?![\p{sc=Han}\p{sc=Kana}](?<=\/wiki\/[^/?#]*))[,!?)]?[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Hang}\p{sc=Thai}]/iu;
const OPENERS = { ')': '(', ']': '[', '}': '{' };
const TRAILING = '.,:;!?\'*([{';

/** Cuts off what belongs to the sentence around a URL. */
function trim(candidate) {
  const text = candidate.slice(0, FOLLOWING_TEXT.exec(candidate)?.index);
  const open = [];
  let end = 0;
  for (; end < text.length; end += 1) {
    if ('([{'.includes(text[end])) open.push(text[end]);
    else if (OPENERS[text[end]] && open.pop() !== OPENERS[text[end]]) break;
  }
  while (TRAILING.includes(text[end - 1])) end -= 1;
  return text.slice(0, end);
}

/** Returns a link, or the text itself if it is not a valid URL or has a user name, as in https://bank.example@evil.example. */
function linkOf(text) {
  const [, authority, rest] = /^[^/]*\/*([^/?#]*)(.*)/.exec(text);
  let url;
  try {
    url = new URL(text);
  } catch {
    return text;
  }
  // The origin is in ASCII, which exposes look-alike letters as xn--. Punctuation would suggest that it ends earlier.
  const { href, origin, hostname } = url;
  if (authority.includes('@') || !/^([\w.-]+|\[.*])$/.test(hostname)) return text;
  return h('a', { part: 'link', href, rel: 'nofollow ugc noopener noreferrer', target: '_blank', dir: 'ltr' }, origin + rest);
}

/** Splits a text into strings and links. */
export function withLinks(text) {
  const parts = [];
  const pattern = new RegExp(CANDIDATE);
  let at = 0;
  for (let match; (match = pattern.exec(text));) {
    const url = trim(match[0]);
    parts.push(text.slice(at, match.index), linkOf(url));
    at = pattern.lastIndex = match.index + url.length;
  }
  return [...parts, text.slice(at)];
}
