// The reactions of `<like-button reactions>`: a button for each reaction in use, and a menu with all of them.
// elements.js loads this module when such a button appears.

import { Requests } from './compose.js';
import { displayForm } from './display.js';
import { Reactions } from './reaction-counts.js';
import { arrange, fire, h, icon, sheetOf, write } from './shared.js';

const STYLE = `
:host { align-items: center; row-gap: .4em }
.chips { display: contents }
[part=reactions] { display: inline-flex; flex-wrap: wrap; gap: .35em }
[part~=reaction], [part=choose] {
  box-sizing: border-box; align-items: center; min-height: 2.1em; padding: 0 .7em; border-radius: 2em;
  border: 1px solid color-mix(in srgb, currentColor 25%, transparent); font-variant-numeric: tabular-nums }
.emoji { font-variant-emoji: emoji }
[part~=reaction] span:empty { display: none }
[part~=reaction]:hover, [part=choose]:hover { border-color: currentColor }
[part~=mine], [aria-checked=true] {
  border-color: var(--likewise-color, #e0245e); box-shadow: inset 0 0 0 1px var(--likewise-color, #e0245e); font-weight: 600;
  background: color-mix(in srgb, var(--likewise-color, #e0245e) 12%, transparent) }
[part=choose] svg { stroke-width: 1.7; stroke-linecap: round }
[part=menu] {
  position: absolute; inset: auto; margin: 0; box-sizing: border-box; width: max-content; max-width: min(22em, 100vw - 16px);
  padding: .3em; border: 1px solid color-mix(in srgb, CanvasText 25%, Canvas); border-radius: 1.4em; box-shadow: 0 4px 20px #0003 }
[part=menu]:popover-open { display: flex; flex-wrap: wrap; gap: .1em }
[part=menu] button { box-sizing: border-box; align-items: center; justify-content: center; min-width: 2.1em; min-height: 2.1em; padding: 0 .3em; border-radius: 2em; font-size: 1.25em }
[part=menu] button:hover { background: color-mix(in srgb, CanvasText 12%, Canvas) }
[part=menu] button:focus-visible { outline-offset: -2px }
@media (forced-colors: active) { [part~=mine], [aria-checked=true] { border: 3px solid Highlight } }`;

const SMILE = 'M20.8 10A9 9 0 1 1 14 3.2M8 14.5a5 5 0 0 0 8 0M9 9.5v1m6-1v1M19.5 1.5v6m-3-3h6';
const MARGIN = 8; // pixels between the menu and the window's edge

let sheet;
const namesByClient = new WeakMap();

/** Some fonts have monochrome emoji. The style that avoids them would also turn digits into emoji. */
export const emojiOf = (name) => h('span', /[\d#*]/.test(name) ? {} : { class: 'emoji' }, name);

/** Resolves to the reaction names, read once per client, or to null if the request is rejected or the client closed. */
export function namesOf(client) {
  const read = () => new Requests(client, '').call('GET', '/v1/reactions', { asUser: false, expects: 'reactions', attempts: Infinity })
    .then(({ reactions }) => reactions, () => null);
  if (!namesByClient.has(client)) namesByClient.set(client, read());
  return namesByClient.get(client);
}

/** Creates a menu of all reactions, and its button. The menu is a popover, so that no ancestor clips it. */
function makeMenu(names, label, pick) {
  const items = names.map((name) => h('button', { type: 'button', role: 'menuitemradio', tabindex: -1, onclick: () => { close(); pick(name); } }, emojiOf(name)));
  const menu = h('div', { part: 'menu', role: 'menu', popover: 'auto', 'aria-label': label }, ...items);
  const opener = h('button', { part: 'choose', type: 'button', 'aria-haspopup': 'menu', 'aria-expanded': false, 'aria-label': label, title: label }, icon(SMILE));
  const isOpen = () => menu.matches(':popover-open');
  function place() {
    const [from, { width, height }] = [opener, menu].map((element) => element.getBoundingClientRect());
    const left = Math.max(MARGIN, Math.min(from.left, document.documentElement.clientWidth - width - MARGIN));
    const top = from.bottom + height + MARGIN > innerHeight ? from.top - height - MARGIN / 2 : from.bottom + MARGIN / 2;
    Object.assign(menu.style, { left: `${left + scrollX}px`, top: `${top + scrollY}px` });
  }
  function open() {
    menu.showPopover();
    place();
    (items.find((item) => item.ariaChecked === 'true') ?? items[0]).focus();
  }
  function close() {
    opener.focus();
    menu.hidePopover();
  }
  opener.popoverTargetElement = menu; // so that a click on it does not count as a click outside
  opener.addEventListener('click', (event) => {
    event.preventDefault();
    if (isOpen()) close();
    else open();
  });
  menu.addEventListener('beforetoggle', ({ newState }) => {
    opener.setAttribute('aria-expanded', newState === 'open');
    if (newState === 'open') addEventListener('resize', place);
    else removeEventListener('resize', place);
  });
  menu.addEventListener('keydown', (event) => {
    const at = items.indexOf(event.target);
    const right = getComputedStyle(menu).direction === 'rtl' ? -1 : 1;
    const next = { ArrowRight: at + right, ArrowLeft: at - right, ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
    if (next !== undefined) items.at(next % items.length).focus();
    else if (event.key === 'Escape' || event.key === 'Tab') close();
    else return;
    if (event.key !== 'Tab') event.preventDefault(); // Tab continues from the opener
  });
  return { opener, menu, items };
}

function show(element, id, client, { t }, names) {
  const root = element.shadowRoot;
  const reactions = new Reactions(client, id, names);
  const toggle = async (name) => {
    const { error } = await reactions.toggle(name);
    if (error) fire(element, 'likewise-rejected', error);
  };
  const chips = names.map((name) => h('button', { type: 'button', onclick: () => toggle(name) }, emojiOf(name), h('span')));
  const { opener, menu, items } = makeMenu(names, t('reactions.choose'), toggle);
  const row = h('span', { class: 'chips' });
  const group = h('span', { part: 'reactions', role: 'group', 'aria-label': element.getAttribute('label') ?? t('reactions.group') }, row, opener, menu);
  sheet ??= sheetOf(STYLE);
  if (!root.adoptedStyleSheets.includes(sheet)) root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
  root.querySelector('[part=button]').after(group);

  const render = () => {
    names.forEach((name, i) => {
      const [count, isMine] = [reactions.count(name), reactions.isMine(name)];
      const display = count === null ? '' : displayForm(count, t.locale);
      chips[i].setAttribute('part', isMine ? 'reaction mine' : 'reaction');
      chips[i].setAttribute('aria-pressed', isMine);
      chips[i].setAttribute('aria-label', count === null ? name : t('reactions.count', { reaction: name, count }));
      write(chips[i].lastChild, count ? display : '');
      items[i].setAttribute('aria-checked', isMine);
    });
    // The first reaction is the plain like, so it replaces the heart. A focused button is never removed.
    const isShown = (name, i) => i === 0 || reactions.count(name) > 0 || reactions.isMine(name) || chips[i] === root.activeElement;
    arrange(row, chips.filter((_, i) => isShown(names[i], i)));
  };
  // Deferred, because no element has the focus during this event.
  row.addEventListener('focusout', () => setTimeout(() => group.isConnected && render()));
  const stop = client.watch(id, render, { lazy: true });
  return () => {
    stop();
    group.remove();
  };
}

/** Adds the reactions to a like button, until the returned function is called. */
export function attach(element, post, client, options) {
  let stop = null;
  let isOn = true;
  namesOf(client).then((names) => {
    if (!isOn) return;
    element.shadowRoot.querySelector('slot').hidden = true;
    if (names?.length > 0) stop = show(element, post, client, options, names);
    else element.shadowRoot.querySelector('[part=button]').hidden = false;
  });
  return () => {
    isOn = false;
    stop?.();
  };
}
