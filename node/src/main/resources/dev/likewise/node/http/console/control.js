// Actions on nodes: taps and faults. Each action reports its command for the line at the bottom of the page.
import { tapLogOf } from "./taps.js";
import { curl, id, quoted } from "./net.js";
import { look } from "./look.js";
import { changed, model, node } from "./state.js";

const told = [];
let story = null;

/** Calls the listener after each action, with its commands in order. Each command is { curl, cli }. */
export const onDone = (listener) => told.push(listener);

function say(...steps) {
  if (story) story.push(...steps);
  told.forEach((listener) => listener(story ?? steps));
}

/** Reports the commands of all following actions as one list, until the returned function is called. */
export function beginStory() {
  const mine = [];
  story = mine;
  return () => {
    if (story === mine) story = null;
  };
}

const http = (region) => model.ports[region]?.http ?? "";
const admin = (region) => model.ports[region]?.admin ?? "";

export const commands = {
  tap: (region, post, user, like) => ({
    curl: curl(like ? "POST" : "DELETE", `${http(region)}/v1/posts/${id(post)}/likes`, { user }),
    cli: `./likewise ${like ? "like" : "unlike"} ${quoted(post)} --user ${quoted(user)} --url ${http(region)}`,
  }),
  vector: (post, regions) => ({
    curl: curl("GET", `${http(regions[0])}/v1/posts/${id(post)}/vector`),
    cli: `./likewise vector ${quoted(post)}${regions.map((region) => " --url " + http(region)).join("")}`,
  }),
  explain: (post, user) => curl("GET", `${http(model.regions[0])}/v1/posts/${id(post)}/edges/${id(user || "USER")}`),
  audit: (region, post) => ({
    curl: curl("POST", `${admin(region)}/v1/admin/audit`, { body: { posts: [post] } }),
    cli: `./likewise audit ${quoted(post)} --admin ${admin(region)}`,
  }),
  link: (region, peer, fault) => ({
    curl: fault
      ? curl("PUT", `${admin(region)}/v1/admin/links/${peer}`, { body: fault })
      : curl("DELETE", `${admin(region)}/v1/admin/links/${peer}`),
    cli: `./likewise link ${peer}${fault ? words(fault) : " --heal"} --admin ${admin(region)}`,
  }),
  clock: (region, offset) => ({
    curl: curl("PUT", `${admin(region)}/v1/admin/clock`, { body: { offset_ms: offset } }),
    cli: null,
  }),
  disk: (region, fault) => ({ curl: curl("PUT", `${admin(region)}/v1/admin/disk`, { body: fault }), cli: null }),
};

function words(fault) {
  let line = "";
  if (fault.state === "cut") line += " --cut";
  if (fault.delay_ms) line += " --delay " + fault.delay_ms;
  if (fault.loss) line += " --loss " + fault.loss;
  if (fault.direction !== "both") line += " --one-way " + fault.direction;
  if (fault.for_ms) line += ` --for ${fault.for_ms / 1000}s`;
  return line;
}

/** Sends a tap and records the answer. Rejects if the tap was not acknowledged. */
export async function tap(region, post, user, like) {
  const path = `/v1/posts/${id(post)}/likes`;
  try {
    const answer = await node[region].call(like ? "POST" : "DELETE", path, { user });
    tapLogOf(post).acknowledged(user, like, answer);
    return answer;
  } catch (problem) {
    tapLogOf(post).failed(problem);
    throw problem;
  }
}

/** Handles a click on a heart. */
export async function press(region, user) {
  const like = !model.live[region].liked[user];
  say(commands.tap(region, model.post, user, like));
  const answer = await tap(region, model.post, user, like);
  model.live[region] = { ...model.live[region], liked: { ...model.live[region].liked, [user]: answer.liked } };
  changed();
  await look();
}

/** Puts a fault on the link from a region to a peer. Without a fault, heals both ends of the link. */
export async function setLink(region, peer, fault) {
  say(...linkCommands(region, [peer], fault));
  await put(region, peer, fault);
  await look();
}

function linkCommands(region, peers, fault) {
  if (fault) return peers.map((peer) => commands.link(region, peer, fault));
  return peers.flatMap((peer) => [commands.link(region, peer, null), commands.link(peer, region, null)]);
}

function put(region, peer, fault) {
  if (fault) return node[region].put(`/v1/admin/links/${peer}`, fault);
  return Promise.all([
    node[region].del(`/v1/admin/links/${peer}`),
    node[peer].del(`/v1/admin/links/${region}`),
  ]);
}

const othersOf = (region) => model.regions.filter((other) => other !== region);
const CUT = { direction: "both", state: "cut" };

/** Cuts a region off from all others. If only one link were cut, a third region would relay the records. */
export async function cutOffRegion(region, forMs) {
  const fault = forMs ? { ...CUT, for_ms: forMs } : CUT;
  const others = othersOf(region);
  if (others.length) say(...linkCommands(region, others, fault));
  await Promise.all(others.map((other) => put(region, other, fault)));
  await look();
}

export async function healRegion(region) {
  const others = othersOf(region);
  if (others.length) say(...linkCommands(region, others, null));
  await Promise.all(others.map((other) => put(region, other, null)));
  await look();
}

export async function setClock(region, offset) {
  say(commands.clock(region, offset));
  await node[region].put("/v1/admin/clock", { offset_ms: offset });
  await look(region);
}

export async function setDisk(region, fault) {
  say(commands.disk(region, fault));
  await node[region].put("/v1/admin/disk", fault);
  await look(region);
}

/** Removes all faults of a region. Reports no command, because usually no fault is left. */
export async function restore(region) {
  const heals = othersOf(region).map((other) => put(region, other, null));
  await Promise.allSettled([
    node[region].put("/v1/admin/clock", { offset_ms: 0 }),
    node[region].put("/v1/admin/disk", {}),
    ...heals,
  ]);
  await look();
}

/** Audits one post in a region, and waits for the result. */
export async function audit(region, post) {
  say(commands.audit(region, post));
  const begun = performance.now();
  let found = await node[region].post("/v1/admin/audit", { posts: [post] });
  while (found.state === "running") {
    await new Promise((go) => setTimeout(go, 60));
    found = await node[region].get("/v1/admin/audits/" + id(found.id));
  }
  const took = found.finished_at ? Date.parse(found.finished_at) - Date.parse(found.started_at) : performance.now() - begun;
  model.live[region] = { ...model.live[region], audit: { ...found, took, at: Date.now(), post } };
  changed();
  return found;
}
