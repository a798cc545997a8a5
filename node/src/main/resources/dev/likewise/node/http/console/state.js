// The page's model: what each region answered, and when. All views are drawn from it.

export const PEOPLE = ["ana", "ben", "cy"];

/** Reads the view from the URL fragment. Missing parts get their defaults. */
function fragment() {
  const words = new URLSearchParams(location.hash.slice(1));
  return {
    post: words.get("post") || "dev-sunrise",
    from: words.get("from") || "all",
    tab: words.get("tab") || "",
    user: words.get("user") || "",
    table: words.get("table") === "1",
  };
}

export const model = {
  development: document.documentElement.dataset.mode === "development",
  regions: [],
  /** By region: the names of its nodes. No node has the name of a region. */
  nodes: {},
  /** By region: the node that takes this page's requests. The user chooses it, as a load balancer would. */
  entry: {},
  /** By node: its region and the URLs of its ports. */
  ports: {},
  /** post, from (a region, or "all"), tab, user, table. */
  ...fragment(),
  insecure: false,
  /**
   * By node: its latest answers. By region: those of its entry node. Values are replaced, never changed, so that the
   * history can keep old ones.
   */
  live: {},
  /** Moments, oldest first. */
  history: [],
  /** An earlier moment that the page shows instead of the present. */
  frozen: null,
  /** When a direction "us>eu" was first seen cut. */
  cuts: new Map(),
  /** What happened: { at, text }. */
  events: [],
  quickUntil: 0,
};

/** By node: its client. By region: the client of its entry node. */
export const node = {};

export const allNodes = () => model.regions.flatMap(nodesOf);
export const hasSiblings = () => allNodes().length > model.regions.length;

// A place is the name of a region or of a node.
export const nodesOf = (place) => model.nodes[place] ?? [place];
export const entryOf = (place) => model.entry[place] ?? place;
export const regionOf = (place) => model.ports[entryOf(place)].region;

/** One place for each node. A region of one node goes by the region's name. */
export const places = () => (hasSiblings() ? allNodes() : model.regions);

/** The place of a replica, from its id or from a version that it wrote. */
export const placeOf = (replica) => replica.split("@").at(-1).split("/")[hasSiblings() ? 1 : 0];

/** Makes a node the entry node of its region. */
export function enter(name) {
  const region = regionOf(name);
  model.entry[region] = name;
  node[region] = node[name];
  know(name, {});
}

const listeners = [];
let scheduled = false;

export function onChange(listener) {
  listeners.push(listener);
}

/** Redraws the page, at most once a frame. */
export function changed() {
  if (scheduled) return;
  scheduled = true;
  requestAnimationFrame(() => {
    scheduled = false;
    listeners.forEach((listener) => listener(moment()));
  });
}

/** The moment to show: the present, or the selected earlier one. */
export const moment = () => model.frozen ?? { at: Date.now(), of: model.live };

/** Changes the view, and updates the URL fragment. */
export function choose(choice) {
  if (choice.post !== undefined && choice.post !== model.post) forgetPost();
  Object.assign(model, choice);
  const words = new URLSearchParams({ post: model.post, from: model.from });
  if (model.tab) words.set("tab", model.tab);
  if (model.user) words.set("user", model.user);
  if (model.table) words.set("table", "1");
  history.replaceState(null, "", "#" + words);
  changed();
}

/** Applies the URL fragment after the user has edited it or gone back. */
export function follow() {
  const wanted = fragment();
  choose({ ...wanted, from: model.regions.includes(wanted.from) ? wanted.from : "all" });
}

function forgetPost() {
  model.history = [];
  model.events = [];
  model.frozen = null;
  for (const name of allNodes()) know(name, { vector: null, moves: [], liked: {}, members: null, audit: null, tapped: null, talk: null });
}

/** Stores a node's new answers in place of the old ones. */
export function know(place, facts) {
  const name = entryOf(place);
  const region = regionOf(place);
  model.live[name] = { ...model.live[name], ...facts };
  model.live[region] = model.live[entryOf(region)];
  changed();
}

export function note(happened) {
  model.events.push({ at: Date.now(), text: happened });
  changed();
}
