// The users who like a post, as one region lists them.
import { id } from "./net.js";
import { updateNode, model, node } from "./state.js";

/** Longer lists are too expensive to poll. */
const LISTED_MAX = 5000;
/** The user id for nodes that show likers only to users. */
const VISITOR = "console-visitor";

/** Returns the region whose list of likers is shown: the selected one, or else the first. */
export const viewpoint = () => (model.from === "all" ? model.regions[0] : model.from);

export async function pollLikers() {
  const region = viewpoint();
  const { post } = model;
  const vector = () => node[region].get(`/v1/posts/${id(post)}/vector`);
  const before = (await vector()).raw;
  const { users, whole } = await likersOf(region, post, LISTED_MAX);
  const { raw: after, base_count: base = 0 } = await vector();
  if (post === model.post) updateNode(region, { likers: { size: users.length, whole, before, after, base } });
}

/** Reads the likers of a post from a region. */
export async function likersOf(region, post, max) {
  const users = [];
  let cursor = "";
  do {
    const page = await node[region].get(`/v1/posts/${id(post)}/likers?limit=1000${cursor}`, { user: VISITOR });
    users.push(...page.likers.map((liker) => liker.user));
    cursor = page.next_cursor ? "&cursor=" + id(page.next_cursor) : "";
  } while (cursor && users.length < max);
  return { users, whole: !cursor };
}
