// The page's model: the responses of each region over time. All views are rendered from it.

export const USERS = ["ana", "ben", "cy"];

/** Reads the view from the URL fragment. Missing parts get their defaults. */
function fragment() {
  const params = new URLSearchParams(location.hash.slice(1));
  return {
    post: params.get("post") || "dev-sunrise",
    from: params.get("from") || "all",
    tab: params.get("tab") || "",
    user: params.get("user") || "",
  };
}

export const model = {
  development: document.documentElement.dataset.mode === "development",
  regions: [],
  /** By region: the names of its nodes. No node has the name of a region. */
  nodes: {},
  /** By region: the node that receives this page's requests. The user chooses it, as a load balancer would. */
  entry: {},
  /** By node: its region and the URLs of its ports. */
  ports: {},
  /** post, from (a region, or "all"), tab, user. */
  ...fragment(),
  insecure: false,
  hasComments: false,
  /** By node: its latest responses. By region: those of its entry node. */
  live: {},
  /** The samples of the timeline, oldest first: { at, counts, plain, lag, partitions }. */
  history: [],
  /** By direction, such as "us>eu": when its partition began, or null if the page did not see that. */
  partitions: new Map(),
  /** The last healed partition: { at, converged }. */
  healed: null,
  quickUntil: 0,
};

/** By node: its client. By region: the client of its entry node. */
export const node = {};

export const allNodes = () => model.regions.flatMap(nodesOf);
export const hasSiblings = () => allNodes().length > model.regions.length;

/** The regions whose data the page shows. */
export const shownRegions = () => (model.from === "all" ? model.regions : [model.from]);

/** The name of the CSS variable, and of the class, that holds a region's color. */
export const colorOf = (region) => "r" + (model.regions.indexOf(region) % 6);

// A place is the name of a region or of a node.
export const nodesOf = (place) => model.nodes[place] ?? [place];
export const entryOf = (place) => model.entry[place] ?? place;
export const regionOf = (place) => model.ports[entryOf(place)].region;

/** One place for each node. A region of one node goes by the region's name. */
export const places = () => (hasSiblings() ? allNodes() : model.regions);

/** The place of a replica, from its id or from a version that it wrote. */
export const placeOf = (replica) => replica.split("@").at(-1).split("/")[hasSiblings() ? 1 : 0];

/** Makes a node the entry node of its region. */
export function setEntryNode(name) {
  const region = regionOf(name);
  model.entry[region] = name;
  node[region] = node[name];
  updateNode(name, {});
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
    listeners.forEach((listener) => listener(snapshot()));
  });
}

export const snapshot = () => ({ at: Date.now(), of: model.live });

/** Changes the view, and updates the URL fragment. */
export function choose(choice) {
  if (choice.post !== undefined && choice.post !== model.post) resetPost();
  Object.assign(model, choice);
  const params = new URLSearchParams({ post: model.post, from: model.from });
  if (model.tab) params.set("tab", model.tab);
  if (model.user) params.set("user", model.user);
  history.replaceState(null, "", "#" + params);
  changed();
}

/** Applies the URL fragment after the user has edited it or gone back. */
export function applyFragment() {
  const wanted = fragment();
  choose({ ...wanted, from: model.regions.includes(wanted.from) ? wanted.from : "all" });
}

function resetPost() {
  model.history = [];
  for (const name of allNodes()) updateNode(name, { vector: null, invalid: false, liked: {}, likers: null, audit: null, tapped: null, discussion: null });
}

/** Merges new data about a node into the model. */
export function updateNode(place, facts) {
  const name = entryOf(place);
  const region = regionOf(place);
  model.live[name] = { ...model.live[name], ...facts };
  model.live[region] = model.live[entryOf(region)];
  changed();
}
