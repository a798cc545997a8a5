// Helpers that create and change elements, and format numbers.

const SVG = "http://www.w3.org/2000/svg";

function set(element, props) {
  for (const [name, value] of Object.entries(props)) {
    if (value === undefined || value === null || value === false) continue;
    if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
    else if (name === "text") element.textContent = value;
    else if (name in element && !name.includes("-") && !(element instanceof SVGElement)) element[name] = value;
    else element.setAttribute(name, value === true ? "" : value);
  }
}

/** An HTML element: h("button", { className: "quiet", onclick: f }, "text", child…). */
export function h(tag, props = {}, ...children) {
  const element = document.createElement(tag);
  set(element, props);
  element.append(...children.filter((child) => child !== null && child !== undefined));
  return element;
}

export function svg(tag, props = {}, ...children) {
  const element = document.createElementNS(SVG, tag);
  set(element, props);
  element.append(...children);
  return element;
}

/** Sets the text only if it differs, so that selection, focus and screen readers are not disturbed. */
export function text(element, value) {
  if (element.textContent !== value) element.textContent = value;
}

export function attribute(element, name, value) {
  if (element.getAttribute(name) !== String(value)) element.setAttribute(name, value);
}

/** Sets the rows of a table body. A row is an array of strings or of { text, className, title, node }. */
export function fill(body, rows) {
  const heads = body.parentElement?.tHead?.rows[0]?.cells ?? [];
  while (body.rows.length > rows.length) body.deleteRow(-1);
  rows.forEach((row, r) => {
    const tr = body.rows[r] ?? body.insertRow();
    while (tr.cells.length > row.length) tr.deleteCell(-1);
    row.forEach((value, c) => {
      const cell = typeof value === "object" && value !== null ? value : { text: value };
      const wanted = c === 0 ? "TH" : "TD";
      let td = tr.cells[c];
      if (!td || td.tagName !== wanted) {
        const made = document.createElement(wanted);
        if (c === 0) made.scope = "row";
        if (td) td.replaceWith(made);
        else tr.append(made);
        td = made;
      }
      if (cell.node) {
        if (td.firstChild !== cell.node) td.replaceChildren(cell.node);
      } else text(td, String(cell.text ?? ""));
      attribute(td, "class", cell.className ?? "");
      // Narrow screens show a row as a list, without the table's header.
      if (heads[c]?.textContent) attribute(td, "data-head", heads[c].textContent);
      attribute(td, "title", cell.title ?? "");
    });
  });
}

/** A table with more columns does not fit on a narrow screen. */
const MANY = 3;

/** An empty table. A leading ~ marks a caption as only for screen readers, and a header as that of a text column. */
export function table(caption, heads) {
  const body = h("tbody");
  const row = h("tr", {}, ...heads.map((head) => h("th", { scope: "col", className: head.startsWith("~") ? "words" : "", text: head.replace("~", "") })));
  const element = h("table", { className: heads.length > MANY ? "many" : "" }, h("caption", { className: caption.startsWith("~") ? "visually-hidden" : "", text: caption.replace("~", "") }), h("thead", {}, row), body);
  return { element, body, row };
}

const grouped = new Intl.NumberFormat("en");
// Adding 0 turns -0 into 0.
export const number = (n) => grouped.format(n + 0).replace("-", "\u2212");
export const signed = (n) => (n > 0 ? "+" : "") + number(n);
export const plural = (n, one, many = one + "s") => number(n) + "\u00a0" + (n === 1 ? one : many);

/** Describes the durability of a tap. */
export const disks = (durability) => ({ node: "one disk", "two-regions": "disks in two regions" })[durability] ?? "two disks";

/** Formats a duration: 38 ms, 1.2 s, 45 s, 2 min 2 s, 30 d 2 h. */
export function duration(ms) {
  if (ms < 1000) return Math.round(ms) + "\u00a0ms";
  if (ms < 10_000) return (ms / 1000).toFixed(1) + "\u00a0s";
  const s = ms / 1000;
  const parts = [[s / 86_400, "d"], [(s / 3600) % 24, "h"], [(s / 60) % 60, "min"], [s % 60, "s"]];
  const first = parts.findIndex(([n]) => n >= 1);
  return parts.slice(first, first + 2).flatMap(([n, unit]) => [Math.floor(n), unit]).join("\u00a0");
}

export function clock(ms) {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const minutes = Math.floor(seconds / 60);
  return String(minutes).padStart(2, "0") + ":" + String(seconds % 60).padStart(2, "0");
}

export function bytes(n) {
  if (n < 1000) return Math.round(n) + "\u00a0B";
  const [unit, size] = [["kB", 1e3], ["MB", 1e6], ["GB", 1e9], ["TB", 1e12]].findLast(([, least]) => n >= least);
  return (n / size).toFixed(1) + "\u00a0" + unit;
}

/** Joins names: "us, eu and ap". */
export const list = (names) => new Intl.ListFormat("en-GB").format(names);

export const timeOfDay = (at) => new Date(at).toLocaleTimeString("en-GB");

/** The bar at the top of a page. `links` maps titles to URLs. */
export function masthead(subtitle, links, badge = null) {
  const name = h("h1", {}, h("img", { src: "/console/icon.svg", alt: "", width: 30, height: 30 }), "Likewise ", h("span", { text: subtitle }));
  return h("header", { className: "top" }, name, badge, h("nav", {}, ...Object.entries(links).map(([title, href]) => h("a", { href, text: title }))));
}

/** Enter accepts the input, Esc restores the old value. Both leave the field, which applies the change. */
export function blurOnEnterOrEscape(input, before) {
  input.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" && event.key !== "Escape") return;
    if (event.key === "Escape" || !input.value.trim()) input.value = before();
    event.preventDefault();
    input.blur();
  });
}

/** Creates buttons that copy an action as a command. The command is computed when the button is pressed. */
export function copyButtons(curl, cli) {
  const button = (name, command) =>
    h("button", {
      type: "button",
      className: "copy",
      title: "Copy as " + name,
      text: name,
      onclick: async (event) => {
        const line = command();
        await navigator.clipboard?.writeText(line).catch(() => {});
        event.target.dispatchEvent(new CustomEvent("copied", { bubbles: true, detail: line }));
      },
    });
  return h("span", { className: "copies" }, curl ? button("curl", curl) : null, cli ? button("CLI", cli) : null);
}

/** Whether the user wants reduced motion. */
export const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
