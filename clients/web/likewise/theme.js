// The style sheet that the lists share.

export const STYLE = `
:host { display: block; min-width: 0; margin-block-start: 1em; --color: var(--likewise-color, #e0245e);
  --line: color-mix(in srgb, currentColor 22%, transparent); --muted: color-mix(in srgb, currentColor 72%, transparent) }
:host([hidden]), [hidden] { display: none !important }
* { box-sizing: border-box }
p, ol { margin: 0; padding: 0; list-style: none }
:focus-visible { outline: 2px solid; outline-offset: 2px }
article, [part=title] { border-radius: .3em }
button, select, textarea { font: inherit; color: inherit; background: none }
button { min-height: 2.3em; padding: 0 .55em; border: 0; border-radius: .4em; font-size: .875em; cursor: pointer }
button:hover { background: color-mix(in srgb, currentColor 10%, transparent) }
button[aria-disabled=true] { opacity: .6; cursor: default }
[part=send], [part=more] { padding: 0 1.1em; border: 1px solid var(--line); border-radius: 2em; font-weight: 600 }
[part=send] { border-color: var(--color); color: var(--color) }
[part=more] { display: block; margin: .9em auto 0 }
header, footer, .buttons { display: flex; flex-wrap: wrap; align-items: center }
.head { justify-content: space-between; gap: .5em; min-height: 2.1em; margin-bottom: .6em }
[part=title] { font-weight: 700; font-variant-numeric: tabular-nums }
select { min-height: 2.3em; padding: 0 .4em; border: 1px solid var(--line); border-radius: .4em; font-size: .875em }
option { color: CanvasText; background: Canvas }
form { display: grid; gap: .45em; grid-template-columns: minmax(0, 1fr) }
li form { margin: .4em 0 }
textarea { width: 100%; min-height: 2.7em; max-height: 16em; padding: .55em .75em; field-sizing: content; resize: vertical;
  border: 1px solid color-mix(in srgb, currentColor 50%, transparent); border-radius: .6em }
textarea:placeholder-shown { direction: inherit } /* dir=auto would make an empty field left-to-right */
textarea::placeholder { color: var(--muted) }
.buttons { justify-content: end; gap: .3em }
.buttons [part=note]:not(:empty) { flex-basis: 100% }
[part=note] { font-size: .875em; overflow-wrap: anywhere }
[part=note][data-bad] { font-weight: 600; color: var(--color) }
[part=hint] { padding: .6em 0; color: var(--muted) }
[part=hint]:empty { padding: 0 }
[part=sign-in] { min-height: 0; padding: 0; font-size: inherit; color: var(--color); text-align: start; text-decoration: underline }
[part=avatar] { display: grid; flex: none; place-items: center; width: 2.25em; height: 2.25em; overflow: hidden; border-radius: 50%;
  background: color-mix(in srgb, currentColor 12%, transparent); font-weight: 600 }
[part=avatar]:empty::before { content: attr(data-initial) }
[part=avatar] img { width: 2.25em; height: 2.25em; object-fit: cover }
[part=comment] { margin-top: .9em }
[part=comment] header, .facts { display: flex; flex-wrap: wrap; gap: 0 .5em; align-items: baseline }
[part=name] { font-weight: 650; overflow-wrap: anywhere; min-width: 0 }
[part=profile], [part=permalink] { color: inherit; text-decoration: none; outline-offset: -2px }
[part=link] { color: inherit; text-underline-offset: .15em }
[part=linked], [part=notice] { --tint: color-mix(in srgb, var(--color) 9%, transparent); background: var(--tint); border-radius: .3em }
[part=linked] { margin-bottom: .5em; box-shadow: 0 0 0 .4em var(--tint); outline-offset: .4em }
[part=notice] { margin-top: .9em; padding: .6em .75em }
@media (forced-colors: active) { [part=linked] { outline: 2px solid Highlight } }
:is([part=profile], [part=permalink]):hover { text-decoration: underline }
[part=time] { font-size: .8em; color: var(--muted) }
[part=badge] { padding: 0 .55em; border: 1px solid var(--line); border-radius: 1em; font-size: .75em }
/* Stacked accents must not paint over other comments. */
[part=text] { white-space: pre-wrap; overflow-wrap: anywhere; max-height: 24em; overflow: hidden auto }
[part=mention] { font-weight: 600; color: var(--color) }
/* A name has a line of its own, so that nothing moves when it replaces an id. */
.profiles [part=comment] header { display: grid; grid-template-columns: auto minmax(0, 1fr); align-items: center; gap: 0 .6em; margin-bottom: .2em; line-height: 1.3 }
.profiles [part=avatar] { grid-row: span 2 }
.profiles :is([part=name], [part=mention]) { display: block; width: fit-content; max-width: 100%; height: 1lh; overflow: hidden; text-overflow: ellipsis; white-space: nowrap }
[part=status] { font-size: .875em; font-style: italic; color: var(--muted) }
footer { margin-inline-start: -.5em; color: var(--muted) }
footer button { display: inline-flex; align-items: center; gap: .3em; min-width: 2.3em }
svg { width: 1.2em; height: 1.2em; fill: none; stroke: currentColor; stroke-width: 2; stroke-linejoin: round }
[aria-pressed=true] { color: var(--color) }
[aria-pressed=true] svg { fill: currentColor }
[part=replies] { margin-inline-start: .35em; padding-inline-start: 1em; border-inline-start: 2px solid var(--line) }
[part=replies] [part=comment] { margin-top: .4em }
[part=replies] > button, [part=gap] button { margin-inline-start: -.55em; font-weight: 600 }
[part=gap] { margin: .5em 0 .9em; padding: .3em 0; border-block: 1px dashed var(--muted) }
.unseen { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }`;

/** Only the button that confirms a destructive action is red. */
export const MODERATION_STYLE = `
.tabs { display: flex; flex-wrap: wrap; border-bottom: 1px solid var(--line) }
[part=tab] { min-height: 2.75em; padding: 0 .9em; margin-bottom: -1px; border-bottom: 3px solid transparent; border-radius: 0; font-size: 1em; color: var(--muted) }
[part=tab][aria-current] { border-color: currentColor; color: inherit; font-weight: 600 }
.tabs:not([hidden]) + [part=title] { margin-top: .8em }
[part=title] { overflow-wrap: anywhere }
[part=item] { margin-top: .8em; padding: 1em; border: 1px solid var(--line); border-radius: .7em }
article, fieldset, dialog[open] { display: grid; gap: .55em; grid-template-columns: minmax(0, 1fr); overflow-wrap: anywhere }
:is(article, dialog) > :empty:not(progress) { position: absolute }
[part=post] a { text-decoration: underline }
.row { display: flex; flex-wrap: wrap; align-items: center; gap: .4em .5em }
.label { font-size: .875em; color: var(--muted) }
[part~=badge] { padding: .1em .65em; border: 1px solid var(--line); border-radius: 1em; font-size: .8em }
[part~=reason] { border-color: transparent; background: color-mix(in srgb, #e8a200 28%, transparent); font-weight: 600 }
blockquote { margin: 0; white-space: pre-wrap; max-height: 24em; overflow: hidden auto }
blockquote[part=text] { padding: .6em .8em; border-radius: .4em; background: color-mix(in srgb, currentColor 7%, transparent) }
[part=quote] { width: fit-content; font-size: .875em }
[part=context] { padding-inline-start: .8em; border-inline-start: 3px solid var(--line) }
[part~=action] { min-height: 2.75em; padding: 0 1em; border: 1px solid color-mix(in srgb, currentColor 45%, transparent); font-weight: 600 }
[part~=action]:is([part~=copies], [part~=author], [part~=select]) { padding: 0 .5em; border-color: transparent; font-weight: inherit; text-decoration: underline }
[part=item]:has(> details) > article [part~=copies] { padding: 0 1em; border: 2px solid; font-weight: 600; text-decoration: none }
[part~=confirm], [part~=confirm]:hover { border-color: transparent; background: #b3261e; color: #fff; outline-color: CanvasText }
summary { width: fit-content; margin-top: .5em; padding: .4em 0; font-weight: 600; cursor: pointer }
details article { margin-top: .8em; padding-top: .8em; border-top: 1px solid var(--line) }
dialog { width: min(36em, 100vw - 1.5em); max-width: none; padding: 1.2em; border: 1px solid var(--line); border-radius: .8em }
dialog::backdrop { background: #0008 }
dialog [part=note][data-bad] { color: inherit }
dialog ol { max-height: 22vh; overflow: hidden auto; padding: .3em .6em; border: 1px solid var(--line); border-radius: .4em; font-size: .875em }
dialog li { padding: .3em 0 }
.variant { display: grid; grid-template-columns: auto minmax(0, 1fr) auto; align-items: start; gap: .5em }
.variant [part=quote] { max-height: none; font-size: 1em }
fieldset { margin: 0; padding: 0; border: 0; min-width: 0 }
label { display: flex; align-items: center; gap: .5em; min-height: 2.4em }
input { flex: none; width: 1.25em; height: 1.25em; margin: 0; font: inherit }
select { width: fit-content; min-height: 2.75em }
progress { width: 100% }`;
