// Shows the counter entries that each region has, their sum, and the number of likers for comparison.
import { tapLogOf } from "./taps.js";
import { attribute, copyButtons, fill, h, duration, number, plural, signed, table, text } from "./dom.js";
import { audit, commands } from "./control.js";
import { convergence, isDivided, missing } from "./links.js";
import { viewpoint } from "./likers.js";
import { choose, model, places, shownRegions } from "./state.js";

let from;
let matrix;
let entries;
let sums;
let auditButton;
let auditStatus;

export function makeCounters() {
  matrix = table("The entries that each region has received", ["Seen by"]);
  matrix.row.append(...[...model.regions, "Sum", "Count"].map((head) => h("th", { scope: "col", text: head })));
  matrix.element.classList.add("matrix");
  entries = table("Each region\u2019s own entry", ["Region", "Increments (P)", "Decrements (N)"]);
  from = h(
    "select",
    { id: "from", onchange: () => choose({ from: from.value }) },
    h("option", { value: "all", text: "all regions" }),
    ...model.regions.map((region) => h("option", { value: region, text: region + " alone" })),
  );
  sums = h("tbody");
  auditStatus = h("span", { className: "muted", role: "status" });
  auditButton = h("button", { type: "button", text: "Audit now", onclick: run });
  return h(
    "div",
    { className: "counters" },
    h("div", { className: "row" }, h("label", { htmlFor: "from", text: "Show the page as seen by" }), from),
    h("div", { className: "scroll", tabIndex: 0 }, matrix.element),
    h("table", { className: "sums" }, h("caption", { className: "visually-hidden", text: "Sums" }), sums),
    entries.element,
    h(
      "div",
      { className: "row" },
      auditButton,
      copyButtons(() => commands.audit(viewpoint(), model.post).curl, () => commands.audit(viewpoint(), model.post).cli),
      auditStatus,
      h("span", { className: "push" }),
      h("span", { className: "row muted" }, "Read the entries with", copyButtons(() => commands.vector(model.post, places()).curl, () => commands.vector(model.post, places()).cli)),
    ),
  );
}

async function run() {
  auditButton.disabled = true;
  const asked = model.from === "all" ? places() : [model.from];
  text(auditStatus, "reading\u2026");
  try {
    for (const place of asked) await audit(place, model.post);
  } catch (problem) {
    text(auditStatus, problem.message);
  } finally {
    auditButton.disabled = false;
  }
}

function showAudits(now) {
  const found = places().map((place) => [place, now.of[place]?.audit]).filter(([, each]) => each?.post === model.post);
  if (auditButton.disabled || found.length === 0) {
    if (!auditButton.disabled) text(auditStatus, "");
    return;
  }
  const registerCount = Math.max(...found.map(([, each]) => each.shards.reduce((sum, shard) => sum + shard.registers, 0)));
  const took = Math.max(...found.map(([, each]) => each.took));
  const drift = found.reduce((sum, [, each]) => sum + each.totals.drift, 0);
  const flight = found.reduce((sum, [, each]) => sum + each.totals.in_flight, 0);
  const who = found.map(([place]) => place).join(", ");
  text(auditStatus, `${who}: ${plural(registerCount, "register")} in ${duration(took)}, ${drift ? plural(drift, "difference") : "no drift"}${flight ? `, ${number(flight)} in flight` : ""}`);
  attribute(auditStatus, "class", drift ? "bad" : "muted");
}

export function showCounters(now) {
  if (from.value !== model.from) from.value = model.from;
  fill(matrix.body, shownRegions().map((region) => row(now, region)));
  fill(
    entries.body,
    shownRegions().map((region) => {
      const { likes = 0, unlikes = 0 } = now.of[region].vector?.regions[region] ?? {};
      return [region, number(likes), number(unlikes)];
    }),
  );
  fill(sums, [...sumRows(now), ...plain(now)]);
  showAudits(now);
}

function row(now, region) {
  const { vector } = now.of[region] ?? {};
  if (!vector) return [region, ...model.regions.map(() => "–"), "–", "–"];
  const cells = model.regions.map((owner) => {
    const entry = vector.regions[owner] ?? { likes: 0, unlikes: 0, net: 0 };
    const own = now.of[owner]?.vector?.regions[owner] ?? entry;
    const titleWords = `P ${number(entry.likes)}, N ${number(entry.unlikes)}, as seen by ${region}`;
    // A single region cannot know which changes it is missing.
    const lacks = model.from === "all" ? missing(now, region, owner) : 0;
    if (lacks <= 0) return { text: number(entry.net), title: titleWords, className: owner === region ? "self" : "" };
    return {
      text: `${number(entry.net)} (${number(lacks)}\u00a0behind)`,
      className: "stale",
      title: `${titleWords}; ${owner} itself: P ${number(own.likes)}, N ${number(own.unlikes)}`,
    };
  });
  return [region, ...cells, number(vector.raw), { text: number(vector.count), className: "total" }];
}

function sumRows(now) {
  const region = viewpoint();
  const { vector, likers } = now.of[region] ?? {};
  if (!vector) return [];
  const rows = [[`Sum of counter entries, in ${region}`, number(vector.raw), ""]];
  if (vector.base_count) rows.push([{ text: "Base count", title: "Imported likes whose users are unknown" }, number(vector.base_count), ""]);
  if (!likers) return [...rows, [`Users who like it, in ${region}`, "not read yet", ""]];
  const [sign, kind, why] = comparison(likers, vector.raw);
  rows.push([
    { text: `Users who like it, in ${region}`, title: "Counted from the list of likers, every few seconds" },
    (likers.whole ? "" : "more than ") + number(likers.size),
    { text: sign, className: "sign " + kind, title: why },
  ]);
  return rows;
}

/**
 * Compares the list of likers with the sum of the counter entries, provided that the sum did not change while the list
 * was read, which may have been seconds ago.
 */
function comparison({ whole, size, before, after, base }, now) {
  if (!whole) return ["", "", "Too many to poll. An audit reads all of them"];
  if (before !== after) return ["\u2026", "busy", `Taps arrived while the list was read: the sum was ${number(before)}, then ${number(after)}`];
  const then = before === now ? "" : ` ${number(before)}, the sum when it was read`;
  if (base && size + base === before) return ["=" + then, "good", "The count is equal to the base count plus the number of likes"];
  if (size + base === before) return ["=" + then, "good", "The count is equal to the number of likes"];
  return ["\u2260" + then, "busy", `The sum was ${number(before)}: likes are still arriving after their counts, or a correction is in flight`];
}

/**
 * Shows what a PN-counter without corrections would report. Uses only this page's taps, because the counter entries mix
 * the taps of other clients with their corrections.
 */
function plain(now) {
  const tapLog = tapLogOf(model.post);
  const label = "A plain PN-counter would report";
  const { vector } = now.of[viewpoint()] ?? {};
  if (!vector) return [];
  if (tapLog.taps === 0) {
    return [[{ text: label, className: "gray" }, { text: "not known", className: "gray" }, { text: "no taps on this page yet", className: "gray words" }]];
  }
  const error = tapLog.plainError();
  const hasConverged = convergence(now).same || !isDivided(now);
  // While the counter entries differ, the final count is unknown, but the error follows from this page's taps.
  const value = hasConverged ? number(vector.count + error) : "not known yet";
  const taps = `in this page\u2019s ${plural(tapLog.taps, "tap")}`;
  const after = error ? `an error of ${signed(error)} ${taps}` : `no error ${taps}`;
  return [[
    { text: label, className: "gray", title: "It counts each tap in its region, without corrections" },
    { text: value, className: "gray plain" },
    { text: after, className: "gray words", title: "Taps of other clients are not included, because this page cannot know whether they changed anything" },
  ]];
}
