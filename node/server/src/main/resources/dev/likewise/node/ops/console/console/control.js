// Actions on nodes: taps and faults. Each action reports its command for the line at the bottom of the page.
import { tapLogOf } from "./taps.js";
import { curl, id, quoted } from "./net.js";
import { poll } from "./polling.js";
import { entryOf, updateNode, model, node, nodesOf, placeOf, regionOf } from "./state.js";

const listeners = [];
let commandList = null;

/** Calls the listener after each action, with its commands in order. Each command is { curl, cli }. */
export const onDone = (listener) => listeners.push(listener);

function report(...steps) {
  if (commandList) commandList.push(...steps);
  listeners.forEach((listener) => listener(commandList ?? steps));
}

/** Reports the commands of all following actions as one list, until the returned function is called. */
export function beginCommandList() {
  const mine = [];
  commandList = mine;
  return () => {
    if (commandList === mine) commandList = null;
  };
}

const http = (place) => model.ports[entryOf(place)]?.http ?? "";
const admin = (place) => model.ports[entryOf(place)]?.admin ?? "";

export const commands = {
  tap: (place, post, user, like) => ({
    curl: curl(like ? "POST" : "DELETE", `${http(place)}/v1/posts/${id(post)}/likes`, { user }),
    cli: `./likewise ${like ? "like" : "unlike"} ${quoted(post)} --user ${quoted(user)} --url ${http(place)}`,
  }),
  vector: (post, places) => ({
    curl: curl("GET", `${http(places[0])}/v1/posts/${id(post)}/vector`),
    cli: `./likewise vector ${quoted(post)}${places.map((place) => " --url " + http(place)).join("")}`,
  }),
  explain: (post, user) => curl("GET", `${http(model.regions[0])}/v1/posts/${id(post)}/likers/${id(user || "USER")}`),
  audit: (place, post) => ({
    curl: curl("POST", `${admin(place)}/v1/admin/audit`, { body: { posts: [post] } }),
    cli: `./likewise cluster audit ${quoted(post)} --admin ${admin(place)}`,
  }),
  link: (place, peer, fault) => ({
    curl: nodesOf(place)
      .map((name) => curl(fault ? "PUT" : "DELETE", `${admin(name)}/v1/admin/links/${peer}`, { body: fault ?? undefined }))
      .join(" && "),
    cli: `./likewise fault ${peer}${fault ? faultFlags(fault) : " --heal"}${nodesOf(place).map((name) => " --admin " + admin(name)).join("")}`,
  }),
  clock: (place, offset) => ({
    curl: curl("PUT", `${admin(place)}/v1/admin/clock`, { body: { offset_ms: offset } }),
    cli: null,
  }),
  disk: (place, fault) => ({ curl: curl("PUT", `${admin(place)}/v1/admin/disk`, { body: fault }), cli: null }),
};

function faultFlags(fault) {
  let line = "";
  if (fault.state === "partitioned") line += " --partition";
  if (fault.delay_ms) line += ` --delay ${fault.delay_ms}ms`;
  if (fault.loss) line += " --loss " + fault.loss;
  if (fault.direction !== "both") line += " --one-way " + fault.direction;
  if (fault.for_ms) line += ` --for ${fault.for_ms / 1000}s`;
  return line;
}

/** Sends a tap and logs the response. Rejects if the tap was not acknowledged. */
export async function tap(place, post, user, like, body) {
  const path = `/v1/posts/${id(post)}/likes`;
  try {
    const response = await node[place].call(like ? "POST" : "DELETE", path, { user, body });
    tapLogOf(post).acknowledged(user, like, response);
    return response;
  } catch (problem) {
    tapLogOf(post).failed(problem);
    throw problem;
  }
}

/** Handles a click on a heart. */
export async function press(region, user) {
  const like = !model.live[region].liked[user];
  report(commands.tap(region, model.post, user, like));
  const response = await tap(region, model.post, user, like);
  const tapped = { user, home: placeOf(response.version), durability: response.durability, at: Date.now() };
  updateNode(region, { liked: { ...model.live[region].liked, [user]: response.liked }, tapped });
  await poll();
}

/** Sets the user's reaction to the post, replacing any earlier one. */
export async function react(region, user, reaction) {
  const body = { reaction };
  report({ curl: curl("POST", `${http(region)}/v1/posts/${id(model.post)}/likes`, { user, body }), cli: null });
  await tap(region, model.post, user, true, body);
  updateNode(region, { liked: { ...model.live[region].liked, [user]: true } });
}

export const comment = (region, user, text) => commentRequest(region, "POST", "", { user, body: { text } });
export const deleteComment = (region, user, commentId) => commentRequest(region, "DELETE", "/" + commentId, { user });

function commentRequest(region, method, rest, options) {
  const path = `/v1/posts/${id(model.post)}/comments${rest}`;
  report({ curl: curl(method, http(region) + path, options), cli: null });
  return node[region].call(method, path, options);
}

/** Injects a fault into the links from a place to some regions. Without a fault, heals both ends of these links. */
export async function setLinks(place, regions, fault) {
  const ends = endsOf(place, regions, fault);
  if (ends.length) report(...ends.map(([at, peer]) => commands.link(at, peer, fault)));
  await Promise.all(put(ends, fault));
  await poll();
}

/** Returns the link ends to change, as [place, peer]. A fault needs only one end, but healing must cover both. */
function endsOf(place, regions, fault) {
  const far = (region) => (region === regionOf(place) ? nodesOf(region).filter((name) => name !== place) : [region]);
  return regions.flatMap((region) => [[place, region], ...(fault ? [] : far(region).map((other) => [other, place]))]);
}

function put(ends, fault) {
  return ends.flatMap(([place, peer]) =>
    nodesOf(place).map((name) => node[name].call(fault ? "PUT" : "DELETE", "/v1/admin/links/" + peer, { body: fault ?? undefined })),
  );
}

/** For a node this is every region, because its own region stands for its siblings. */
const othersOf = (place) => model.regions.filter((other) => other !== place);
const PARTITION = { direction: "both", state: "partitioned" };

/** Partitions a region or a node from all others. If only one link failed, a third node would relay the deltas. */
export const partition = (place, forMs) => setLinks(place, othersOf(place), forMs ? { ...PARTITION, for_ms: forMs } : PARTITION);
export const heal = (place) => setLinks(place, othersOf(place), null);

export async function setClock(place, offset) {
  report(...nodesOf(place).map((name) => commands.clock(name, offset)));
  await Promise.all(nodesOf(place).map((name) => node[name].put("/v1/admin/clock", { offset_ms: offset })));
  await poll(place);
}

export async function setDisk(place, fault) {
  report(...nodesOf(place).map((name) => commands.disk(name, fault)));
  await Promise.all(nodesOf(place).map((name) => node[name].put("/v1/admin/disk", fault)));
  await poll(place);
}

/** Removes all faults of a place. Reports no command, because usually no fault is left. */
export async function restore(place) {
  await Promise.allSettled([
    ...nodesOf(place).flatMap((name) => [node[name].put("/v1/admin/clock", { offset_ms: 0 }), node[name].put("/v1/admin/disk", {})]),
    ...put(endsOf(place, othersOf(place), null), null),
  ]);
  await poll();
}

/** Audits one post in a place, and waits for the result. */
export async function audit(place, post) {
  report(commands.audit(place, post));
  const begun = performance.now();
  let found = await node[place].post("/v1/admin/audit", { posts: [post] });
  while (found.state === "running") {
    await new Promise((go) => setTimeout(go, 60));
    found = await node[place].get("/v1/admin/audits/" + id(found.id));
  }
  const took = found.finished_at ? Date.parse(found.finished_at) - Date.parse(found.started_at) : performance.now() - begun;
  updateNode(place, { audit: { ...found, took, at: Date.now(), post } });
  return found;
}
