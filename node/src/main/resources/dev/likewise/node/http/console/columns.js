// Shows the columns that each region has, their sum, and the number of likes for comparison.
import { tapLogOf } from "./taps.js";
import { attribute, copies, fill, h, lasted, number, plural, signed, table, text } from "./dom.js";
import { audit, commands } from "./control.js";
import { agreement, missing } from "./links.js";
import { witness } from "./members.js";
import { model, places } from "./state.js";

let matrix;
let sums;
let auditButton;
let auditSaid;

export function makeColumns() {
  matrix = table("The columns in each region: P \u2212 N (changes not received yet)", ["seen by"]);
  matrix.row.append(...[...model.regions, "sum", "serves"].map((head) => h("th", { scope: "col", text: head })));
  matrix.element.classList.add("matrix");
  sums = h("tbody");
  auditSaid = h("span", { className: "muted", role: "status" });
  auditButton = h("button", { type: "button", text: "Audit now", onclick: run });
  return h(
    "section",
    { className: "columns", ariaLabel: "Columns" },
    h("div", { className: "scroll" }, matrix.element),
    h("table", { className: "sums" }, h("caption", { className: "unseen", text: "Sums" }), sums),
    h(
      "div",
      { className: "row" },
      auditButton,
      copies(() => commands.audit(witness(), model.post).curl, () => commands.audit(witness(), model.post).cli),
      auditSaid,
      h("span", { className: "push" }),
      h("span", { className: "muted", text: "vector" }),
      copies(() => commands.vector(model.post, places()).curl, () => commands.vector(model.post, places()).cli),
    ),
  );
}

async function run() {
  auditButton.disabled = true;
  const asked = model.from === "all" ? places() : [model.from];
  text(auditSaid, "reading\u2026");
  try {
    for (const place of asked) await audit(place, model.post);
  } catch (problem) {
    text(auditSaid, problem.message);
  } finally {
    auditButton.disabled = false;
  }
}

function showAudits(now) {
  const found = places().map((place) => [place, now.of[place]?.audit]).filter(([, each]) => each?.post === model.post);
  if (auditButton.disabled || found.length === 0) {
    if (!auditButton.disabled) text(auditSaid, "");
    return;
  }
  const edges = Math.max(...found.map(([, each]) => each.shards.reduce((sum, shard) => sum + shard.registers, 0)));
  const took = Math.max(...found.map(([, each]) => each.took));
  const drift = found.reduce((sum, [, each]) => sum + each.totals.drift, 0);
  const flight = found.reduce((sum, [, each]) => sum + each.totals.in_flight, 0);
  const who = found.map(([place]) => place).join(", ");
  text(auditSaid, `${who}: ${plural(edges, "edge")} in ${lasted(took)}, ${drift ? plural(drift, "difference") : "no drift"}${flight ? `, ${number(flight)} in flight` : ""}`);
  attribute(auditSaid, "class", drift ? "bad" : "muted");
}

export function showColumns(now) {
  const rows = model.from === "all" ? model.regions : [model.from];
  fill(matrix.body, rows.map((region) => row(now, region)));
  fill(sums, [...additions(now), ...plain(now)]);
  showAudits(now);
}

const net = (vector, region) => vector.regions[region]?.net ?? 0;

function row(now, region) {
  const { vector } = now.of[region] ?? {};
  if (!vector) return [region, ...model.regions.map(() => "–"), "–", "–"];
  const cells = model.regions.map((owner) => {
    const column = vector.regions[owner] ?? { likes: 0, unlikes: 0, net: 0 };
    const own = now.of[owner]?.vector?.regions[owner] ?? column;
    const titleWords = `P ${number(column.likes)}, N ${number(column.unlikes)}, as ${region} knows it`;
    // One region alone cannot know which changes it is missing.
    const lacks = model.from === "all" ? missing(now, region, owner) : 0;
    if (lacks <= 0) return { text: number(column.net), title: titleWords, className: owner === region ? "self" : "" };
    return {
      text: `${number(column.net)} (${signed(-lacks)})`,
      className: "stale",
      title: `${titleWords}; ${owner} itself: P ${number(own.likes)}, N ${number(own.unlikes)}`,
    };
  });
  return [region, ...cells, number(vector.raw), { text: number(vector.count), className: "total" }];
}

function additions(now) {
  const region = witness();
  const { vector, members } = now.of[region] ?? {};
  if (!vector) return [];
  const rows = [[`Sum of all columns, in ${region}`, number(vector.raw), ""]];
  if (vector.base_count) rows.push([{ text: "Base count", title: "Imported likes whose users nobody knows" }, number(vector.base_count), ""]);
  if (!members) return [...rows, [`Live likes, in ${region}`, "not read yet", ""]];
  const [sign, kind, why] = comparison(members, vector.raw);
  rows.push([
    { text: `Live likes, as ${region} lists them`, title: "Counted from the list of members, every few seconds" },
    (members.whole ? "" : "more than ") + number(members.size),
    { text: sign, className: "sign " + kind, title: why },
  ]);
  return rows;
}

/**
 * Compares the list with the sum of the columns, if the sum did not change while the list was read. That may be seconds
 * ago.
 */
function comparison({ whole, size, before, after, base }, now) {
  if (!whole) return ["", "", "Too many to read again and again. An audit reads all of them"];
  if (before !== after) return ["\u2026", "busy", `Taps arrived while the list was read: the sum was ${number(before)}, then ${number(after)}`];
  const then = before === now ? "" : ` ${number(before)}, the sum when it was read`;
  if (base && size + base === before) return ["=" + then, "good", "The count is equal to the base count plus the number of likes"];
  if (size + base === before) return ["=" + then, "good", "The count is equal to the number of likes"];
  return ["\u2260" + then, "busy", `The sum was ${number(before)}: likes are still arriving after their counts, or a correction is on its way`];
}

/**
 * What a PN counter without corrections would show. Uses only the taps of this page: the columns mix the taps of other
 * clients with their corrections.
 */
function plain(now) {
  const tapLog = tapLogOf(model.post);
  const label = "A plain PN counter would say";
  const { vector } = now.of[witness()] ?? {};
  if (!vector) return [];
  if (tapLog.taps === 0) {
    return [[{ text: label, className: "grey" }, { text: "not known", className: "grey" }, { text: "no taps on this page yet", className: "grey words" }]];
  }
  const error = tapLog.plainError();
  const met = agreement(now).same;
  // While the columns differ, the final count is unknown. The error is known from this page's taps.
  const value = met ? `${number(vector.count + error)} (${signed(error)})` : "not known";
  const taps = `by the ${plural(tapLog.taps, "tap")} made on this page`;
  const after = met ? `${error ? "for ever" : "the same"}, ${taps}` : `while regions differ; ${error ? "off by " + signed(error) : "not off so far"}, ${taps}`;
  return [[
    { text: label, className: "grey", title: "It counts each tap in its region, without corrections" },
    { text: value, className: "grey plain" },
    { text: after, className: "grey words", title: "Taps of other clients are not included, because this page cannot know whether they changed anything" },
  ]];
}
