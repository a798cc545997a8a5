// Reads the Prometheus metrics of a node, and computes their recent changes.

/** Changes are computed over this time. */
const WINDOW_MS = 60_000;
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
  #scrapes = [];

  /** Adds a scrape with the current time. */
  take(page) {
    const samples = parse(page);
    // A restart resets the counters, so older scrapes cannot be compared with this one.
    if (this.#sum(samples, "process_start_time_seconds", {}) !== this.sum("process_start_time_seconds")) this.#scrapes = [];
    this.#scrapes.push({ at: Date.now(), samples });
    while (this.#scrapes.length > 2 && this.#scrapes[1].at <= Date.now() - WINDOW_MS) this.#scrapes.shift();
  }

  /** The scrape to compare the last one with: the newest that is at least this old, or else the oldest. */
  #first(windowMs) {
    return this.#scrapes.findLast(({ at }) => at <= this.#last.at - windowMs) ?? this.#scrapes[0];
  }

  get #last() {
    return this.#scrapes[this.#scrapes.length - 1];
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

  /** How much a counter grew per second in the window; undefined if that is not known. */
  rate(name, wanted = {}, windowMs = WINDOW_MS) {
    const now = this.sum(name, wanted);
    if (now === undefined || this.#scrapes.length < 2) return undefined;
    const first = this.#first(windowMs);
    return (Math.max(0, now - (this.#sum(first.samples, name, wanted) ?? 0)) * 1000) / (this.#last.at - first.at);
  }

  /**
   * Estimates a quantile of a histogram's observations in the window, as Prometheus' histogram_quantile does, from the
   * samples whose labels pass the test. Returns undefined if there were no observations.
   */
  quantile(name, test, q, windowMs) {
    const growth = new Map();
    for (const [scrape, sign] of [[this.#last, 1], [this.#first(windowMs), -1]]) {
      for (const { labels, value } of scrape.samples.get(name + "_bucket") ?? []) {
        const limit = labels.le === "+Inf" ? Infinity : Number(labels.le);
        if (test(labels)) growth.set(limit, (growth.get(limit) ?? 0) + sign * value);
      }
    }
    const rank = q * growth.get(Infinity);
    if (!(rank > 0)) return undefined;
    let [lower, below] = [0, 0];
    for (const [limit, count] of [...growth].sort(([a], [b]) => a - b)) {
      if (count >= rank) return limit === Infinity ? lower : lower + ((limit - lower) * (rank - below)) / (count - below);
      [lower, below] = [limit, count];
    }
  }
}
