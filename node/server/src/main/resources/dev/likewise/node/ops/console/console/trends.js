// Small charts of a node's write rate, write latency and replication lag, since the page was opened.
import { makeChart } from "./chart.js";
import { h, number } from "./dom.js";
import { largestLag } from "./replication.js";

const KEPT_SECONDS = 300;
/** Each point averages over this time, which smooths the charts of a node with few writes. */
const SMOOTHING_MS = 10_000;
const LIKE_ROUTES = ["/v1/posts/{post}/likes", "/v1/me/likes"];

const rounded = (value) => number(Number(value.toPrecision(value < 100 ? 2 : 3)));
const seconds = (value) => (value > 0 && value < 1 ? rounded(value * 1000) + "\u00a0ms" : rounded(value) + "\u00a0s");
const isWrite = ({ route, method }) => LIKE_ROUTES.includes(route) && ["POST", "DELETE"].includes(method);

/** The y axis reaches at least `least`, so that small fluctuations look small. */
const TRENDS = [
  {
    title: "Write rate",
    about: "Likes and unlikes on this node",
    series: [{ label: "per second", color: "chart" }],
    least: 2,
    format: rounded,
    read: (metrics) => [metrics.rate("likewise_taps_total", {}, SMOOTHING_MS)],
  },
  {
    title: "Write latency",
    about: "Likes and unlikes over HTTP",
    series: [{ label: "median", color: "chart" }, { label: "p99", color: "text" }],
    least: 0.02,
    format: seconds,
    read: (metrics) => [0.5, 0.99].map((q) => metrics.quantile("likewise_http_request_duration_seconds", isWrite, q, SMOOTHING_MS)),
  },
  {
    title: "Replication lag",
    about: "Oldest local write that a peer lacks",
    series: [{ label: "slowest peer", color: "chart" }],
    least: 1,
    format: seconds,
    // Rounded down like the durations in the table of links, so that both show the same number.
    read: (_, peers) => [largestLag(peers)].map((lag) => (lag >= 10 ? Math.floor(lag) : lag)),
  },
];

export function makeTrends() {
  const trends = TRENDS.map(({ title, about, series, least, format, read }) => {
    const chart = makeChart({ label: `Chart of the ${title.toLowerCase()}`, series, format, range: (_, max) => [0, Math.max(least, max * 1.15)] });
    const element = h("section", { className: "trend", ariaLabel: title }, h("h2", { text: title }), h("p", { className: "muted", text: about }), chart.legend, chart.element);
    return { chart, element, read, data: [[], ...series.map(() => [])] };
  });
  return {
    element: h("div", { className: "trends" }, ...trends.map(({ element }) => element)),
    /** Adds a point for the latest scrape and state of the links. */
    add(metrics, peers) {
      const now = Date.now() / 1000;
      for (const { chart, read, data } of trends) {
        [now, ...read(metrics, peers)].forEach((value, i) => data[i].push(value ?? null));
        while (data[0][0] < now - KEPT_SECONDS) data.forEach((column) => column.shift());
        chart.show(data);
      }
    },
  };
}
