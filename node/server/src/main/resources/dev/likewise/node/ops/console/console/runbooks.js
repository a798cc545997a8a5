// Shows the runbooks in the node's jar as pages.
// A file in docs/how-to/operate is served at BASE/operate/NAME.md, and its page at BASE/operate/NAME.
import { h } from "./dom.js";
import { marked } from "./marked.esm.js";
import { clientFor } from "./net.js";

/** /console/ on the admin port, and /docs/ on the public port. */
const BASE = new URL(".", import.meta.url).pathname;
const INDEX = BASE + "runbooks";
const PAGES = BASE + "operate/";
const SOURCES = "/docs/how-to/operate/";
/** The names of the pages that the node serves, by their path in the repository. */
const SERVED = new Map(document.documentElement.dataset.pages.split(" ").map((page) => [SOURCES + page + ".md", page]));

const isIndex = location.pathname === INDEX;
const name = isIndex ? "runbooks/README" : location.pathname.replace(PAGES, "");

const anchor = (title) => title.toLowerCase().replace(/[^\w -]/g, "").replaceAll(" ", "-");

/** Points a relative link to its page. For a file that the node does not serve, shows its path in the repository. */
function resolve(link) {
  const target = link.getAttribute("href");
  const { origin, pathname, hash } = new URL(target, `${location.origin}${SOURCES}${name}.md`);
  if (target.startsWith("#") || origin !== location.origin) return;
  if (SERVED.has(pathname)) link.href = PAGES + SERVED.get(pathname) + hash;
  else link.replaceWith(...link.childNodes, ` (${pathname.slice(1)})`);
}

/** Renders Markdown from the node's jar. It is not sanitized, so it must never come from a user. */
export function render(markdown) {
  const article = h("article", {}, ...new DOMParser().parseFromString(marked.parse(markdown), "text/html").body.childNodes);
  article.querySelectorAll("h1, h2, h3, h4, h5, h6").forEach((heading) => (heading.id = anchor(heading.textContent)));
  article.querySelectorAll("a[href]").forEach(resolve);
  article.querySelectorAll("th, td").forEach((cell) => (cell.className = "words"));
  // With its final newline, a pasted command would run at once.
  article.querySelectorAll("pre code").forEach((code) => (code.textContent = code.textContent.trimEnd()));
  // Focusable, so that the keyboard can scroll them.
  article.querySelectorAll("pre, table").forEach((wide) => (wide.tabIndex = 0));
  return article;
}

/** Shows the page that the URL names, and scrolls to its anchor. */
export async function main() {
  const article = render(await clientFor("").text(`${PAGES}${name}.md`));
  // A health issue links to an anchor of the index, which forwards to the page that has it.
  const listed = isIndex && location.hash && [...article.querySelectorAll("a")].find((each) => each.hash === location.hash && each.pathname !== INDEX);
  if (listed) return location.replace(listed.href);
  document.title = article.querySelector("h1").textContent + " · Likewise";
  if (!isIndex) article.prepend(h("nav", {}, h("p", {}, h("a", { href: INDEX, text: "All runbooks" }))));
  document.body.append(h("main", { className: "runbooks" }, article));
  // The anchor did not exist yet when the browser looked for it.
  if (location.hash) location.replace(location.href);
}
