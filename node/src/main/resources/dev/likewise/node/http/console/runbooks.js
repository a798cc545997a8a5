// Shows docs/operations.md from the node's jar as a page. Supports only the Markdown that this document uses.
// A test checks that no raw Markdown is left.
import { h } from "./dom.js";
import { reach } from "./net.js";

const DOCUMENT = "/console/operations.md";
const BLOCKS = [
  [/^(#+) (.*)$/, (found) => h("h" + found[1].length, { id: anchor(found[2]) }, ...inline(found[2]))],
  [/^!\[([^\]]*)\]/, (found) => h("p", { className: "muted", text: `(Picture: ${found[1]})` })],
];
const INLINE = /`([^`]+)`|\*\*(.+?)\*\*|\[((?:[^\][]|\[[^\]]*\])+)\]\(([^)]+)\)|\*(\w[^*]*)\*/g;

const anchor = (title) => title.toLowerCase().replaceAll(" ", "-");

/** Renders code, bold and italic text, and links. A link to a file that the node does not serve shows the file's name. */
function inline(words) {
  const made = [];
  let from = 0;
  for (const found of words.matchAll(INLINE)) {
    const [all, code, bold, name, target, italic] = found;
    made.push(words.slice(from, found.index));
    from = found.index + all.length;
    if (code) made.push(h("code", { text: code }));
    else if (bold) made.push(h("strong", {}, ...inline(bold)));
    else if (italic) made.push(h("em", { text: italic }));
    else if (target.startsWith("#")) made.push(h("a", { href: "/console/runbooks" + target }, ...inline(name)));
    else made.push(...(target.startsWith(name) ? [] : [...inline(name), ", "]), "docs/" + target);
  }
  return [...made, words.slice(from)];
}

/** Renders lines of Markdown as elements. */
function render(lines) {
  const made = [];
  for (let i = 0; i < lines.length; ) {
    const first = lines[i];
    const begun = i;
    /** Takes the lines that continue the current block. */
    const whole = (goesOn) => {
      do i++;
      while (i < lines.length && goesOn(lines[i], lines.slice(i).find((line) => line)));
      return lines.slice(begun, i);
    };
    const block = BLOCKS.map(([form, make]) => [form.exec(first), make]).find(([found]) => found);
    const item = /^(\d+\.|-) +/;
    if (!first) i++;
    else if (block) {
      made.push(block[1](block[0]));
      i++;
    } else if (first.startsWith("    ")) {
      const code = whole((line, next) => line.startsWith("    ") || (!line && next?.startsWith("    ")));
      made.push(h("pre", { tabIndex: 0, text: code.map((line) => line.slice(4)).join("\n") }));
    } else if (first.startsWith("|")) {
      const rows = whole((line) => line.startsWith("|")).map((line) => line.slice(1, -1).split(/(?<!\\)\|/).map((cell) => inline(cell.trim())));
      const row = (cells, tag) => h("tr", {}, ...cells.map((cell) => h(tag, { className: "words" }, ...cell)));
      made.push(h("table", {}, h("thead", {}, row(rows[0], "th")), h("tbody", {}, ...rows.slice(2).map((cells) => row(cells, "td")))));
    } else if (item.test(first)) {
      const items = [];
      for (const line of whole((line, next) => item.test(line) || line.startsWith("    ") || (!line && (next?.startsWith("    ") || item.test(next ?? ""))))) {
        if (item.test(line)) items.push([line.replace(item, "")]);
        else items.at(-1).push(line.slice(4));
      }
      made.push(h(first.startsWith("-") ? "ul" : "ol", {}, ...items.map((each) => h("li", {}, ...render(each)))));
    } else {
      made.push(h("p", {}, ...inline(whole((line) => line && !/^[#|]/.test(line) && !item.test(line)).join(" "))));
    }
  }
  return made;
}

/** The URL of a runbook. */
export const runbook = (page) => "/console/runbooks#" + page;

/** Shows all runbooks, and scrolls to the one that the URL names. */
export async function begin() {
  const text = await reach("").text(DOCUMENT);
  document.title = "Likewise runbooks";
  document.body.append(h("main", { className: "runbooks" }, h("article", {}, ...render(text.split("\n")))));
  // The anchor did not exist yet when the browser looked for it.
  if (location.hash) location.replace(location.href);
}
