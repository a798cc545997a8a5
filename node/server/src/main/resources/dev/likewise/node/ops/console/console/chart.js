// A time series chart in the page's colors, drawn by uPlot.
import { h, text, timeOfDay } from "./dom.js";

const color = (name) => getComputedStyle(document.documentElement).getPropertyValue("--" + name).trim();
const FONT = "11px system-ui, sans-serif";

/** Draws steps, moved by some pixels so that series with equal values do not hide each other. */
function steps(pixels) {
  const stepped = uPlot.paths.stepped({ align: 1 });
  return (...args) => {
    const paths = stepped(...args);
    const stroke = new Path2D();
    stroke.addPath(paths.stroke, new DOMMatrix().translate(pixels * devicePixelRatio, pixels * devicePixelRatio));
    return { ...paths, stroke };
  };
}

/** Shades spans of time, given as [from, to] in seconds, and labels those that are wide enough. */
function shade(plot, spans, label) {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.font = `600 ${12 * devicePixelRatio}px system-ui, sans-serif`;
  ctx.textAlign = "left";
  ctx.textBaseline = "top";
  const margin = 8 * devicePixelRatio;
  for (const span of spans) {
    const [left, right] = span.map((at) => plot.valToPos(at, "x", true));
    ctx.fillStyle = color("shade");
    ctx.fillRect(left, bbox.top, right - left, bbox.height);
    ctx.fillStyle = color("warn");
    if (ctx.measureText(label).width + 2 * margin < right - left) ctx.fillText(label, left + margin, bbox.top + margin);
  }
  ctx.restore();
}

/**
 * Creates a chart and its legend, which shows the values under the pointer, or else the latest ones.
 *
 * - `series`: [{ label, color, dashed, offset }]. The color names a CSS variable. With an offset, the line is stepped.
 * - `range(min, max)`: the limits of the y axis. `format(value)`: the text of a value.
 * - `shaded`: the label of shaded spans.
 *
 * `show(data, spans)` takes uPlot's columns: the times in seconds, then the values of each series.
 */
export function makeChart({ label, series, range, format, integers = false, shaded = "" }) {
  const element = h("div", { className: "plot", role: "img", ariaLabel: label });
  const values = series.map(() => h("b"));
  const keys = series.map((each, i) => h("span", { className: `key ${each.dashed ? "dashed" : each.color}` }, each.label + " ", values[i]));
  let spans = [];

  function showValues({ cursor, data }) {
    series.forEach(({ dashed }, i) => {
      const value = data[i + 1]?.at(cursor.idx ?? -1) ?? null;
      text(values[i], value === null ? "\u2013" : format(value));
      keys[i].hidden = Boolean(dashed) && value === null;
    });
  }

  const axis = { stroke: () => color("muted"), font: FONT, ticks: { show: false }, grid: { stroke: () => color("line"), width: 1 } };
  const plot = new uPlot(
    {
      width: 0,
      height: 0,
      padding: [8, 24, 0, 0],
      legend: { show: false },
      cursor: { y: false, points: { show: false }, drag: { x: false, setScale: false } },
      scales: {
        // A new chart fills from the left, instead of stretching its first seconds over the whole width.
        x: { range: ({ data: [times] }) => (times?.length ? [times[0], Math.max(times.at(-1), times[0] + 25)] : [0, 25]) },
        y: { range: (_, min, max) => range(min ?? 0, max ?? 0) },
      },
      axes: [
        { ...axis, size: 24, space: 90, grid: { show: false }, values: (_, ticks) => ticks.map((at) => timeOfDay(at * 1000)) },
        { ...axis, size: 50, space: 30, values: (_, ticks) => ticks.map(format), ...(integers && { incrs: [0, 1, 2, 3, 4, 5, 6, 7, 8].flatMap((e) => [1, 2, 5].map((n) => n * 10 ** e)) }) },
      ],
      series: [
        {},
        ...series.map((each) => ({
          stroke: () => color(each.color),
          width: 2,
          points: { show: false },
          ...(each.dashed && { dash: [5 * devicePixelRatio, 4 * devicePixelRatio] }),
          ...(each.offset !== undefined && { paths: steps(each.offset) }),
          ...(series.length === 1 && { fill: () => color(each.color) + "1f" }),
        })),
      ],
      hooks: { drawAxes: [(self) => shade(self, spans, shaded)], setCursor: [showValues], setData: [showValues] },
    },
    [[], ...series.map(() => [])],
    element,
  );
  new ResizeObserver(() => element.clientWidth && plot.setSize({ width: element.clientWidth, height: element.clientHeight })).observe(element);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => plot.redraw());
  return {
    element,
    legend: h("p", { className: "keys" }, ...keys),
    show(data, shadedSpans = []) {
      spans = shadedSpans;
      plot.setData(data);
    },
  };
}
