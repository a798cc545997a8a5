// The elements take their messages from the catalog of their language, and from the option `messages`.

import { defineCommentList, defineLikeButton } from 'likewise';
import { response, equal, eventually, isRead, isTap, ok, placed, problem, world } from './fakes.js';

const UK = { 'comments.count': { one: '{count} коментар', few: '{count} коментарі', many: '{count} коментарів', other: '{count} коментаря' } };

/** Creates an element for a post with 4,202 likes, one of them by `liker`, and `count` comments. */
async function shown(define, attributes, { count = 2, liker = 'Ann', ...options } = {}) {
  const made = world({ pollMs: 6e6, livePollMs: 6e6, ...options });
  const comments = [{ id: 'a', text: 'hi', author: 'u2', at: new Date(made.clock.date() - 300_000).toISOString(), status: 'visible', likes: 0, replies: 0 }];
  made.net.counts.p = 4202;
  made.net.rules.push((request) => {
    if (isRead(request)) return response(200, { posts: { p: { count: 4202, liked: false, sample: [{ user: liker }] } } });
    if (request.path.endsWith('settings')) return response(200, { user: 'u1', comments: 'on' });
    return request.path.endsWith('/comments') && response(200, { count, comments, next_cursor: null, settings: { comments: 'on' } });
  });
  const element = placed(define, made.client, { post: 'p', ...attributes });
  const one = (part) => element.shadowRoot?.querySelector(`[part~=${part}]`);
  const text = (part) => one(part)?.textContent.replace(/\s/g, ' ');
  await eventually(made.clock, () => (define === defineLikeButton ? text('count') : text('time')));
  const awaitText = (part, expected) => eventually(made.clock, () => text(part) === expected).catch(() => equal(text(part), expected, part));
  return { ...made, element, one, text, awaitText };
}

/** Returns the visible characters of an element from left to right. */
function painted(element) {
  const range = document.createRange();
  return [...element.textContent].map((character, i) => {
    range.setStart(element.firstChild, i);
    range.setEnd(element.firstChild, i + 1);
    return [range.getBoundingClientRect().x, character];
  }).sort(([a], [b]) => a - b).map(([, character]) => character).join('').replace(/\p{Cf}/gu, '');
}

export const tests = {
  /** Must come first, because the other tests load the module. */
  async 'a button on an English page loads no catalog'() {
    for (const attributes of [{}, { lang: 'en-GB', dir: 'ltr' }]) {
      const { awaitText } = await shown(defineLikeButton, { likers: '', ...attributes });
      await awaitText('liked-by', 'Liked by Ann and 4,201 others');
    }
    equal(performance.getEntriesByType('resource').filter(({ name }) => /likewise\/(languages|messages)/.test(name)), []);
  },

  async 'every catalog is used, and has every key, placeholder and plural category'() {
    const languages = (await (await fetch('/client-files')).text()).match(/(?<=messages-)\w+/g);
    ok(languages.length > 10, `${languages}`);
    const catalogOf = async (language) => (await import(new URL(`likewise/messages-${language}.js`, import.meta.resolve('likewise')))).default;
    const placeholders = (text) => [...text.match(/{\w+}/g) ?? []].sort();
    const english = await catalogOf('en');
    for (const language of languages) {
      const catalog = await catalogOf(language);
      equal(Object.keys(catalog).sort(), Object.keys(english).sort(), language);
      const categories = new Intl.PluralRules(language).resolvedOptions().pluralCategories.sort();
      for (const [key, message] of Object.entries(catalog)) {
        const what = `${language} ${key}`;
        if (message.other) equal(Object.keys(message).sort(), categories, what);
        const expected = placeholders(english[key].other ?? english[key]);
        for (const [category, text] of Object.entries(message.other ? message : { other: message })) {
          // Arabic has words for none, one and two.
          const isSpelledOut = language === 'ar' && ['zero', 'one', 'two'].includes(category) && !text.includes('{count}');
          equal(placeholders(isSpelledOut ? `${text}{count}` : text), expected, what);
        }
      }
      const { text } = await shown(defineCommentList, { lang: `${language}-CH` });
      equal(text('send').replace(/\p{Cf}/gu, ''), catalog['comments.send'], language);
    }
  },

  async 'an override precedes the catalog of its own language only'() {
    const messages = { de: { 'comments.send': 'Senden' }, en: { 'comments.reply': 'Respond' } };
    const { text, awaitText } = await shown(defineCommentList, { lang: 'de' }, { messages });
    await awaitText('reply', 'Antworten');
    equal(['send', 'title', 'time'].map(text), ['Senden', '2 Kommentare', 'vor 5 Minuten']);
  },

  async 'a message comes from the most specific language that has it'() {
    const messages = {
      'nl-BE': { 'comments.send': 'Plaats' },
      nl: { 'comments.send': 'Reageer', 'comments.reply': 'Antwoord' },
      en: { 'comments.reply': 'Respond', 'comments.report': 'Flag' },
    };
    for (const lang of ['nl-BE', 'NL_be', 'nl-BE-x-own']) {
      const { text, awaitText } = await shown(defineCommentList, { lang }, { messages });
      await awaitText('report', 'Flag');
      equal(['send', 'reply', 'title', 'time'].map(text), ['Plaats', 'Antwoord', '2 comments', '5 minuten geleden'], lang);
    }
  },

  async 'an invalid language is English'() {
    for (const lang of ['', '?', 'x', 'constructor', '__proto__', 'en-']) {
      const { text } = await shown(defineCommentList, { lang });
      equal([text('title'), text('time')], ['2 comments', '5 minutes ago'], lang);
    }
  },

  async 'the plural form follows the language of the message'() {
    const titleOf = async (count, messages) => (await shown(defineCommentList, { lang: 'uk' }, { count, messages })).text('title');
    const titles = [];
    for (const count of [21, 22, 25, 12_341]) titles.push(await titleOf(count, { uk: UK }));
    equal(titles, ['21 коментар', '22 коментарі', '25 коментарів', '12,3 тис. коментарів']);
    equal(await titleOf(21), '21 comments');
  },

  async 'a button follows a change of the language, and never shows English first'() {
    const messages = { nl: { 'button.likedBy': '{names} vinden dit leuk', 'button.othersCount': '{count} anderen' } };
    const { one, text, awaitText } = await shown(defineLikeButton, { likers: '' }, { messages });
    await awaitText('liked-by', 'Liked by Ann and 4,201 others');
    const texts = new Set();
    new MutationObserver(() => texts.add(text('liked-by'))).observe(one('liked-by'), { childList: true });
    document.body.lang = 'nl';
    try {
      await awaitText('liked-by', 'Ann en 4.201 anderen vinden dit leuk');
      equal([text('count'), [...texts].filter((each) => each.includes('Liked'))], ['4.202', []]);
    } finally {
      document.body.removeAttribute('lang');
    }
  },

  async 'an element in a shadow tree has the language of the host'() {
    const { element, awaitText } = await shown(defineCommentList, {}, { messages: { uk: UK } });
    const host = Object.assign(document.createElement('div'), { lang: 'uk' });
    document.body.appendChild(host).attachShadow({ mode: 'open' }).append(element);
    await awaitText('title', '2 коментарі');
  },

  async 'English stays in order on a right-to-left page'() {
    const { one } = await shown(defineCommentList, { lang: 'dv', dir: 'rtl' });
    equal([painted(one('title')), painted(one('time'))], ['2 comments', '5 minutes ago']);
  },

  async 'a right-to-left name does not reorder the sentence around it'() {
    const { clock, one, text } = await shown(defineLikeButton, { likers: '' }, { liker: 'אב', messages: { en: { 'button.likedBy': '{names}: 5' } } });
    await eventually(clock, () => text('liked-by'));
    equal(painted(one('liked-by')), 'בא and 4,201 others: 5');
    ok(text('liked-by').includes('\u2068אב\u2069'), 'the name is isolated');
  },

  async 'a problem is explained by its type, and not by its detail'() {
    const { net, one, awaitText } = await shown(defineLikeButton, { lang: 'nl' }, { messages: { nl: { 'button.banned': 'Verbannen' } } });
    net.once(isTap, () => problem(403, 'banned'));
    one('button').click();
    await awaitText('note', 'Verbannen');
  },

  async 'an unknown key is reported'() {
    const [usual, warnings] = [console.warn, []];
    console.warn = (text) => warnings.push(text);
    await shown(defineCommentList, {}, { messages: { en: { 'comments.sned': 'Post' } } }).finally(() => { console.warn = usual; });
    equal(warnings, ['likewise: messages: unknown comments.sned (expected: by language tag, the keys in messages-en.js)']);
  },
};
