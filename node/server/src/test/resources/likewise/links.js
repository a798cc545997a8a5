// The URLs in the text of a comment.

import { equal } from './fakes.js';

const { withLinks } = await import(new URL('likewise/links.js', import.meta.resolve('likewise')));

/** Returns the text as it is shown, with each link in «». */
const marked = (text) => withLinks(text).map((part) => (part instanceof Element ? `«${part.textContent}»` : part)).join('');

function assertMarked(...cases) {
  for (const expected of cases) equal(marked(expected.replace(/[«»]/g, '')), expected);
}

export const tests = {
  'a link passes on neither rank, window nor referrer, and keeps its direction'() {
    const [, link] = withLinks('see https://a.example/x?y=1#z');
    equal([link.href, link.rel, link.target, link.dir], ['https://a.example/x?y=1#z', 'nofollow ugc noopener noreferrer', '_blank', 'ltr']);
  },

  'the punctuation of the sentence is not part of a link'() {
    assertMarked('«https://a.example».', 'Is it «http://a.example/x?y=1»?!', '(see «https://a.example/x»), then', '"«https://a.example»"',
      '«https://a.example/Java_(island)»', '(«https://a.example/Java_(island)»).', '[a](«https://a.example»)b', '<«https://a.example»>',
      '“«https://a.example/x»”', '«https://a.example/x»…', '«https://a.example/x»🎉', '«http://[::1]:8080/»', '«https://a.example/@ann»',
      '«https://a.example»\n«https://b.example»', 'انظر «https://a.example/x»، ثم');
  },

  'a link ends where text without spaces continues'() {
    assertMarked('詳細は«https://a.example/x»を見て', '«https://a.example»。次', '「«https://a.example/東京»」です', '（«https://a.example/x»）',
      '请看«https://a.example/1»，然后«https://b.example»吧', '«https://a.example/x»에서', '«https://a.example/?q=東京»', '«https://a.example/Köln»');
  },

  'the title of a wiki page may mix scripts'() {
    assertMarked('«https://ja.wikipedia.org/wiki/JR東日本»', '«https://ja.wikipedia.org/wiki/NHKニュース»。', '«https://ja.wikipedia.org/wiki/Java»を見て',
      '«https://a.example/JR»東日本', '«https://a.example/wiki/x?id=1»然后');
  },

  'only HTTP and HTTPS become links'() {
    assertMarked('javascript:alert(1)', 'javascript://a.example/%0aalert(1)', 'data:text/html,<script>alert(1)</script>', 'ftp://a.example',
      '//a.example', 'www.a.example', 'xhttps://a.example', 'httpſ://a.example', 'https://', 'https://.', 'http://?', 'https://a.example:99999',
      '<a href="javascript:1">x</a>', '«https://a.example/»"onclick="alert(1)');
  },

  'a URL that seems to lead to another host is not a link'() {
    assertMarked('https://bank.example@evil.example', 'https://bank.example:443@evil.example/', 'https://bank.example%2F@evil.example',
      'https:///bank.example@evil.example', 'https://bank.example,.evil.example', "https://bank.example'.evil.example",
      '«https://evil.example»\\@bank.example');
  },

  'a link has no invisible or directional characters'() {
    assertMarked('«https://evil.example/»\u202eelpmaxe.knab', '\u202e«https://evil.example»', '«https://bank.example»\u200b.evil.example',
      '«https://bank.example»\u3164.evil.example', '«https://a.example/»\u2069\u202ex', '«https://bank.example»\u00ad.evil.example');
  },

  'a link shows the host that the browser would contact'() {
    equal(['https://аpple.example/a', 'https://%65vil.example', 'http://0x7f.1/', 'HTTPS://A.example/B'].map(marked),
      ['«https://xn--pple-43d.example/a»', '«https://evil.example»', '«http://127.0.0.1/»', '«https://a.example/B»']);
  },

  'a text of nothing but URLs or brackets loses no character'() {
    for (const text of ['http://a)'.repeat(1_100), `http://a/${'('.repeat(9_990)}`, `http://a/${'.'.repeat(9_990)}x`]) {
      equal(marked(text).replace(/[«»]/g, '') === text, true);
    }
  },
};
