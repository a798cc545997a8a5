// The last two minutes: each region's count and the network partitions, as a chart and as a table.
import { makeChart } from "./chart.js";
import { duration, fill, h, number, table, timeOfDay } from "./dom.js";
import { colorOf, model, shownRegions } from "./state.js";

const ROW_MS = 10_000;

let chart;
let rows;
let drawn;

export function makeTimeline() {
  const middle = (model.regions.length - 1) / 2;
  chart = makeChart({
    label: "Chart of the count in each region. The Network tab has the same data as a table.",
    series: [
      ...model.regions.map((region, i) => ({ label: region, color: colorOf(region), offset: (i - middle) * 2.2 })),
      { label: "plain PN-counter", color: "muted", dashed: true, offset: 0 },
    ],
    range: (min, max) => [Math.max(0, min - 2), max + Math.max(2, (max - min) * 0.1)],
    format: number,
    integers: true,
    shaded: "network partition",
  });
  return h("section", { className: "timeline", ariaLabel: "Timeline" }, h("div", { className: "row" }, h("h2", { className: "push", text: "Likes over time" }), chart.legend), chart.element);
}

export function makeHistoryTable() {
  rows = table("The last two minutes", ["Time", ...model.regions, "Staleness", "~Partitioned links"]);
  return rows.element;
}

export function showTimeline() {
  const { history } = model;
  if (history.length === 0 || history.at(-1) === drawn) return;
  drawn = history.at(-1);
  const counts = model.regions.map((region) => history.map((each) => (shownRegions().includes(region) ? each.counts[region] : null)));
  chart.show([history.map(({ at }) => at / 1000), ...counts, history.map(({ plain }) => plain)], partitionSpans());
  if (model.tab === "network") showTable();
}

function partitionSpans() {
  const spans = [];
  model.history.forEach(({ at, partitions }, i) => {
    if (model.history[i - 1]?.partitions.length) spans.at(-1)[1] = at / 1000;
    else if (partitions.length) spans.push([at / 1000, at / 1000]);
  });
  return spans;
}

function showTable() {
  const slot = (sample) => Math.floor(sample?.at / ROW_MS);
  const samples = model.history.filter((sample, i) => slot(sample) !== slot(model.history[i + 1])).reverse();
  fill(
    rows.body,
    samples.map(({ at, counts, lag, partitions }) => [
      timeOfDay(at),
      ...model.regions.map((region) => (counts[region] === null ? "\u2013" : number(counts[region]))),
      duration(lag),
      { text: partitions.join(", ") || "none", className: "words" },
    ]),
  );
}
