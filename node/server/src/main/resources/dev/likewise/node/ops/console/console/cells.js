// The page of `dev --cells`: each gateway's count of one post, next to each cell's partial count.
import { fill, h, masthead, number, table, text } from "./dom.js";
import { id, clientFor } from "./net.js";

const POLL_MS = 500;
const ROOT = "/_dev/";

const post = h("input", { id: "post", placeholder: "dev-sunrise" });
const statusLine = h("p", { role: "status" });
const counts = h("section", { className: "scroll" });
const nodes = table("The cells, as this gateway sees them", ["Cell", "Users", "~Node", "~Link"]);
const version = h("p", { className: "muted" });
/** The gateways and nodes of this process. The first one of each region is its gateway. */
let local;
let shown;

const likes = () => `/v1/posts/${id(post.value.trim() || post.placeholder)}/likes`;

export async function main() {
  document.title = "Cells \u00b7 Likewise";
  local = (await clientFor("").get("/_dev")).regions;
  const buttons = regions().map((region) => h("button", { type: "button", text: "Like in " + region, onclick: () => like(region) }));
  const help = "Each user belongs to one cell. A gateway sends a like to the user's cell, and aggregates the counts of all cells. It caches a count for up to a second.";
  document.body.append(
    masthead("Cells", { "Example page": "/example", "API reference": "/docs" }),
    h(
      "main",
      { className: "queue" },
      h("h2", { className: "headline", text: "One post, counted across cells" }),
      h("p", { text: help }),
      h("div", { className: "row" }, h("label", { htmlFor: "post", text: "Post" }), post, ...buttons),
      statusLine,
      counts,
      h("section", { className: "scroll" }, nodes.element, version),
      h("p", { className: "muted", text: "Each node's name links to its own page. To inject network partitions and run scenarios, run dev without --cells." }),
    ),
  );
  await poll();
}

const regions = () => [...new Set(local.map(({ region }) => region))];

async function like(region) {
  const user = "guest-" + Math.random().toString(36).slice(2, 8);
  const done = () => `${user} has liked the post, at the gateway of ${region}.`;
  text(statusLine, await clientFor(ROOT + region).post(likes(), undefined, { user }).then(done, (problem) => "The like failed: " + problem.message));
}

function count(place) {
  return clientFor(ROOT + place).get(likes()).then(
    (response) => number(response.count),
    (problem) => ({ text: "no response", title: problem.message, className: "bad" }),
  );
}

/** Reads a cell's partial count. A node that was started manually is not reachable through this port. */
function part(cell, region) {
  const link = cell.links.find((each) => each.region === region && local.some(({ node }) => node === each.node));
  return link ? count(link.node) : { text: "not in dev", className: "muted" };
}

async function poll() {
  try {
    const status = await clientFor(ROOT + regions()[0]).get("/v1/admin/status");
    const cells = status.cells.filter(({ share }) => share > 0);
    const rows = await Promise.all(regions().map((region) => Promise.all([region, count(region), ...cells.map((cell) => part(cell, region))])));
    const heads = ["Region", "Gateway", ...cells.map(({ name }) => "Cell " + name)];
    if (shown?.heads !== heads.join()) {
      shown = { heads: heads.join(), ...table("Likes of the post", heads) };
      counts.replaceChildren(shown.element);
    }
    fill(shown.body, rows);
    fill(nodes.body, status.cells.flatMap((cell) => cell.links.map((link, i) => row(cell, link, i === 0))));
    text(version, `The map has version ${status.map_version}.`);
    version.className = "muted";
  } catch (problem) {
    text(version, "These numbers are stale. The gateway is not responding: " + problem.message);
    version.className = "bad";
  }
  setTimeout(poll, POLL_MS);
}

/** Cached by URL and name, so that a link does not lose the focus. */
const anchors = {};

function row(cell, { url, node, up, issue }, first) {
  const anchor = (anchors[url + node] ??= h("a", { href: url, text: node || url }));
  const share = first ? Math.round(100 * cell.share) + "\u00a0%" : "";
  return [cell.name, share, { node: anchor, className: "words" }, { text: up ? "up" : issue, className: up ? "words" : "words bad" }];
}
