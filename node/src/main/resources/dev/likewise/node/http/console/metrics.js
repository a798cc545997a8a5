// Reads the Prometheus metrics of a node, and computes their recent changes.

/** Changes are computed over this time. */
export const WINDOW_MS = 60_000;
const SAMPLE = /^([\w:]+)(?:\{(.*)\})? (\S+)$/;
const LABEL = /(\w+)="((?:[^"\\]|\\.)*)"/g;

/** Samples by metric: [{ labels, value }]. */
function parse(page) {
  const samples = new Map();
  for (const line of page.split("\n")) {
    const [, name, labels, value] = SAMPLE.exec(line) ?? [];
    if (!name) continue;
    if (!samples.has(name)) samples.set(name, []);
    samples.get(name).push({
      labels: Object.fromEntries([...(labels ?? "").matchAll(LABEL)].map((label) => [label[1], label[2]])),
      value: value === "+Inf" ? Infinity : Number(value),
    });
  }
  return samples;
}

const fits = (labels, wanted) => Object.entries(wanted).every(([name, value]) => labels[name] === value);

/** Keeps the scrapes of the last minute. */
export class Metrics {
  #looks = [];

  /** Adds a scrape with the current time. */
  take(page) {
    const samples = parse(page);
    // A counter that fell was reset, so older scrapes cannot be compared with this one.
    if (this.#sum(samples, "process_start_time_seconds", {}) !== this.sum("process_start_time_seconds")) this.#looks = [];
    this.#looks.push({ at: Date.now(), samples });
    while (this.#looks.length > 2 && this.#looks[1].at <= Date.now() - WINDOW_MS) this.#looks.shift();
  }

  get #first() {
    return this.#looks[0];
  }

  get #last() {
    return this.#looks[this.#looks.length - 1];
  }

  /** All samples of a metric in the last scrape: [{ labels, value }]. */
  all(name) {
    return this.#last?.samples.get(name) ?? [];
  }

  #sum(samples, name, wanted) {
    const found = (samples?.get(name) ?? []).filter((sample) => fits(sample.labels, wanted));
    return found.length ? found.reduce((sum, sample) => sum + sample.value, 0) : undefined;
  }

  /** The sum of the samples with these labels; undefined if there are none. */
  sum(name, wanted = {}) {
    return this.#sum(this.#last?.samples, name, wanted);
  }

  /** How much a counter grew in the window; undefined if that is not known. */
  growth(name, wanted = {}) {
    const now = this.sum(name, wanted);
    if (now === undefined || this.#looks.length < 2) return undefined;
    return Math.max(0, now - (this.#sum(this.#first.samples, name, wanted) ?? 0));
  }

  /** How much a counter grew per second in the window; undefined if that is not known. */
  rate(name, wanted = {}) {
    const grown = this.growth(name, wanted);
    return grown === undefined ? undefined : (grown * 1000) / (this.#last.at - this.#first.at);
  }
}
