// Actions on nodes: taps and faults. Each action reports its command for the line at the bottom of the page.
import { tapLogOf } from "./taps.js";
import { curl, id, quoted } from "./net.js";
import { look } from "./look.js";
import { entryOf, know, model, node, nodesOf, placeOf, regionOf } from "./state.js";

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
  explain: (post, user) => curl("GET", `${http(model.regions[0])}/v1/posts/${id(post)}/edges/${id(user || "USER")}`),
  audit: (place, post) => ({
    curl: curl("POST", `${admin(place)}/v1/admin/audit`, { body: { posts: [post] } }),
    cli: `./likewise audit ${quoted(post)} --admin ${admin(place)}`,
  }),
  link: (place, peer, fault) => ({
    curl: nodesOf(place)
      .map((name) => curl(fault ? "PUT" : "DELETE", `${admin(name)}/v1/admin/links/${peer}`, { body: fault ?? undefined }))
      .join(" && "),
    cli: `./likewise link ${peer}${fault ? words(fault) : " --heal"}${nodesOf(place).map((name) => " --admin " + admin(name)).join("")}`,
  }),
  clock: (place, offset) => ({
    curl: curl("PUT", `${admin(place)}/v1/admin/clock`, { body: { offset_ms: offset } }),
    cli: null,
  }),
  disk: (place, fault) => ({ curl: curl("PUT", `${admin(place)}/v1/admin/disk`, { body: fault }), cli: null }),
};

function words(fault) {
  let line = "";
  if (fault.state === "cut") line += " --cut";
  if (fault.delay_ms) line += ` --delay ${fault.delay_ms}ms`;
  if (fault.loss) line += " --loss " + fault.loss;
  if (fault.direction !== "both") line += " --one-way " + fault.direction;
  if (fault.for_ms) line += ` --for ${fault.for_ms / 1000}s`;
  return line;
}

/** Sends a tap and records the answer. Rejects if the tap was not acknowledged. */
export async function tap(place, post, user, like, body) {
  const path = `/v1/posts/${id(post)}/likes`;
  try {
    const answer = await node[place].call(like ? "POST" : "DELETE", path, { user, body });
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
  const tapped = { user, home: placeOf(answer.version), durability: answer.durability, at: Date.now() };
  know(region, { liked: { ...model.live[region].liked, [user]: answer.liked }, tapped });
  await look();
}

/** Gives the post a reaction, in place of the user's other one. */
export async function react(region, user, reaction) {
  const body = { reaction };
  say({ curl: curl("POST", `${http(region)}/v1/posts/${id(model.post)}/likes`, { user, body }), cli: null });
  await tap(region, model.post, user, true, body);
  know(region, { liked: { ...model.live[region].liked, [user]: true } });
}

export const comment = (region, user, text) => onComments(region, "POST", "", { user, body: { text } });
export const uncomment = (region, user, commentId) => onComments(region, "DELETE", "/" + commentId, { user });

function onComments(region, method, rest, options) {
  const path = `/v1/posts/${id(model.post)}/comments${rest}`;
  say({ curl: curl(method, http(region) + path, options), cli: null });
  return node[region].call(method, path, options);
}

/** Puts a fault on the links from a place to some regions. Without a fault, heals both ends of these links. */
export async function setLinks(place, regions, fault) {
  const ends = endsOf(place, regions, fault);
  if (ends.length) say(...ends.map(([at, peer]) => commands.link(at, peer, fault)));
  await Promise.all(put(ends, fault));
  await look();
}

/** The ends to change, each as [place, peer]. One end is enough for a fault, but either end may have one to heal. */
function endsOf(place, regions, fault) {
  const far = (region) => (region === regionOf(place) ? nodesOf(region).filter((name) => name !== place) : [region]);
  return regions.flatMap((region) => [[place, region], ...(fault ? [] : far(region).map((other) => [other, place]))]);
}

function put(ends, fault) {
  return ends.flatMap(([place, peer]) =>
    nodesOf(place).map((name) => node[name].call(fault ? "PUT" : "DELETE", "/v1/admin/links/" + peer, { body: fault ?? undefined })),
  );
}

/** For a node these are all regions: its own region stands for its siblings. */
const othersOf = (place) => model.regions.filter((other) => other !== place);
const CUT = { direction: "both", state: "cut" };

/** Cuts a region or a node off from all others. If only one link were cut, a third node would relay the records. */
export const cut = (place, forMs) => setLinks(place, othersOf(place), forMs ? { ...CUT, for_ms: forMs } : CUT);
export const heal = (place) => setLinks(place, othersOf(place), null);

export async function setClock(place, offset) {
  say(...nodesOf(place).map((name) => commands.clock(name, offset)));
  await Promise.all(nodesOf(place).map((name) => node[name].put("/v1/admin/clock", { offset_ms: offset })));
  await look(place);
}

export async function setDisk(place, fault) {
  say(...nodesOf(place).map((name) => commands.disk(name, fault)));
  await Promise.all(nodesOf(place).map((name) => node[name].put("/v1/admin/disk", fault)));
  await look(place);
}

/** Removes all faults of a place. Reports no command, because usually no fault is left. */
export async function restore(place) {
  await Promise.allSettled([
    ...nodesOf(place).flatMap((name) => [node[name].put("/v1/admin/clock", { offset_ms: 0 }), node[name].put("/v1/admin/disk", {})]),
    ...put(endsOf(place, othersOf(place), null), null),
  ]);
  await look();
}

/** Audits one post in a place, and waits for the result. */
export async function audit(place, post) {
  say(commands.audit(place, post));
  const begun = performance.now();
  let found = await node[place].post("/v1/admin/audit", { posts: [post] });
  while (found.state === "running") {
    await new Promise((go) => setTimeout(go, 60));
    found = await node[place].get("/v1/admin/audits/" + id(found.id));
  }
  const took = found.finished_at ? Date.parse(found.finished_at) - Date.parse(found.started_at) : performance.now() - begun;
  know(place, { audit: { ...found, took, at: Date.now(), post } });
  return found;
}
