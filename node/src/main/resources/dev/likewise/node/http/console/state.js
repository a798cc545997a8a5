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
  /** By region: the URLs of its ports. */
  ports: {},
  /** post, from (a region, or "all"), tab, user, table. */
  ...fragment(),
  insecure: false,
  /** By region: its latest answers. Values are replaced, never changed, so that the history can keep old ones. */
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

/** By region: the client for its node. */
export const node = {};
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
  for (const region of model.regions) {
    model.live[region] = { ...model.live[region], vector: null, moves: [], liked: {}, members: null, audit: null };
  }
}

/** Stores a region's new answers in place of the old ones. */
export function know(region, facts) {
  model.live[region] = { ...model.live[region], ...facts };
  changed();
}

export function note(happened) {
  model.events.push({ at: Date.now(), text: happened });
  changed();
}
