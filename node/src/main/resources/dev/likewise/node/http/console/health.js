// The health of a node. Each row has the name of the alert that checks the same thing. The limits are those of
// docker/prometheus/rules/likewise.yml, without the waiting times. Stale views are the exception: the node reports a
// region as behind after 5 s, and the alert's limit is 10 s.
import { bytes, fill, h, lasted, number, plural, signed, table, text } from "./dom.js";
import { id } from "./net.js";
import { advice, runbook } from "./runbooks.js";

const CLOCK_MS_MAX = 250;
const SHEDS_MAX = 1;
const LOG_SHARE_MAX = 0.9;
const LOG_LAG_SECONDS = 300;
const DISK_SHARE_MIN = 0.1;
const DAY_SECONDS = 86400;
const SHARD_TIMES_MAX = 3;
const SHARD_TAPS_MIN = 10;
const ONE_DISK_SHARE_MAX = 0.01;
const FAILED_FORWARDS_SHARE_MAX = 0.01;

/** @param node the node that runs audits */
export function makeHealth(node) {
  const checks = table("~Health", ["Alert", "~Now", "", "~What to do"]);
  checks.element.classList.add("checks");
  return {
    element: h("div", {}, h("div", { className: "scroll" }, checks.element), auditRow(node)),
    show(status, peers, metrics) {
      const all = [...warnings(status), ...ofStatus(status, peers), ...ofMetrics(metrics)];
      fill(checks.body, all.sort((a, b) => badness(b) - badness(a)).map(cells));
    },
  };
}

/** Failed checks come first, then checks without a result. */
const badness = ({ bad }) => (bad ? 2 : bad === undefined ? 1 : 0);

/** For each runbook: its link and its advice. The elements are created once, so that they keep the focus. */
const links = new Map();
const advices = new Map();
const once = (made, key, make) => made.get(key) ?? made.set(key, make()).get(key);

function cells({ alert, now, bad, page = alert.toLowerCase() }) {
  return [
    page ? { node: once(links, alert, () => h("a", { href: runbook(page), target: "_blank", title: "Open the runbook", text: alert })) } : alert,
    { text: now, className: "words" },
    bad === undefined
      ? { text: "\u2026", className: "sign busy", title: "not known yet" }
      : { text: bad ? "\u2260" : "=", className: "sign " + (bad ? "bad" : "good"), title: bad ? "needs attention" : "in order" },
    bad && page ? { node: once(advices, page, () => advice(page)), className: "words" } : "",
  ];
}

/** The node's warnings. Each one says what to do. */
function warnings(status) {
  return status.warnings.map((warning) => ({ alert: "Warning", now: warning, bad: true, page: "" }));
}

function ofStatus(status, peers) {
  const { audit, tombstones } = status;
  const offset = peers.reduce((worst, peer) => (Math.abs(peer.clock_offset_us) > Math.abs(worst) ? peer.clock_offset_us : worst), 0) / 1000;
  return [
    { alert: "LikewiseNotWritable", now: status.ready ? "takes taps" : status.reasons.join("; "), bad: !status.ready },
    { alert: "LikewiseLinkDown", now: `${status.peers.up} up, ${status.peers.down} down, ${status.peers.refused} refused`, bad: status.peers.down + status.peers.refused > 0 },
    { alert: "LikewiseViewStale", now: lasted(Math.max(0, ...Object.values(status.lag_ms))), bad: status.behind.length > 0 },
    { alert: "LikewiseClockOffset", now: signed(Math.round(offset * 10) / 10) + " ms to the farthest peer", bad: Math.abs(offset) > CLOCK_MS_MAX },
    { alert: "LikewiseCountDrift", now: plural(audit.drift_posts, "post"), bad: audit.drift_posts > 0 },
    {
      alert: "LikewiseAuditOverdue",
      now: audit.checked_at ? "all checked by " + audit.checked_at.replace("T", " ").replace("Z", " UTC") : "not everything was checked since the start",
      bad: audit.checked_at ? false : undefined,
    },
    { alert: "Tombstones", now: `${number(tombstones.live)} kept, ${number(tombstones.credited)} of them with credits, ${number(tombstones.purged)} purged`, bad: false, page: "purging-is-held-up" },
  ];
}

function ofMetrics(metrics) {
  return [siblings(metrics), durability(metrics), forwards(metrics), shedding(metrics), logs(metrics), disk(metrics), digests(metrics), shards(metrics), sync(metrics), certificates(metrics), files(metrics), backup(metrics)];
}

function siblings(metrics) {
  const nodes = metrics.sum("likewise_region_nodes");
  const inSync = metrics.sum("likewise_siblings_in_sync");
  return {
    alert: "LikewiseSiblingMissing",
    now: nodes === undefined ? "\u2026" : nodes > 1 ? `${inSync} of ${plural(nodes - 1, "sibling")} in sync` : "this is the only node of its region",
    bad: nodes === undefined ? undefined : inSync < nodes - 1,
  };
}

/** One disk is normal for the only node of a region, and with `acks node`. */
function durability(metrics) {
  const all = metrics.growth("likewise_taps_durable_total");
  const alone = metrics.growth("likewise_taps_durable_total", { durability: "node" }) ?? 0;
  const waits = metrics.sum("likewise_region_nodes") > 1 && metrics.sum("likewise_acks_region") === 1;
  return {
    alert: "LikewiseTapsOnOneDisk",
    now: waits ? `${number(alone)} of ${plural(all ?? 0, "tap")} in the last minute` : "this node waits for no sibling",
    bad: all === undefined ? undefined : waits && alone > ONE_DISK_SHARE_MAX * all,
  };
}

function forwards(metrics) {
  const all = metrics.growth("likewise_forwards_total");
  const grown = (outcome) => metrics.growth("likewise_forwards_total", { outcome }) ?? 0;
  const failed = grown("timeout") + grown("full");
  return {
    alert: "LikewiseForwardsFail",
    now: `${number(failed)} of ${plural(all ?? 0, "forward")} in the last minute`,
    bad: all === undefined ? undefined : failed > FAILED_FORWARDS_SHARE_MAX * all,
  };
}

/** Ignores rate limits: a client that calls too often is no problem of the node. */
function shedding(metrics) {
  const reasons = metrics
    .all("likewise_shed_total")
    .filter(({ labels }) => labels.reason !== "rate")
    .map(({ labels }) => [labels.reason, metrics.rate("likewise_shed_total", labels)]);
  const some = reasons.filter(([, rate]) => rate > 0);
  return {
    alert: "LikewiseShedding",
    now: some.length ? some.map(([reason, rate]) => `${reason} ${rate.toFixed(1)} a second`).join(", ") : "nothing turned away in the last minute",
    bad: reasons.some(([, rate]) => rate === undefined) || !reasons.length ? undefined : some.some(([, rate]) => rate > SHEDS_MAX),
  };
}

function logs(metrics) {
  const kept = metrics.sum("likewise_log_bytes");
  const limit = metrics.sum("likewise_log_limit_bytes");
  const lag = Math.max(0, ...metrics.all("likewise_replication_lag_seconds").map(({ value }) => value));
  return {
    alert: "LikewiseLogNearLimit",
    now: kept === undefined ? "\u2026" : `${bytes(kept)} of ${bytes(limit)}`,
    bad: kept === undefined ? undefined : kept > LOG_SHARE_MAX * limit && lag > LOG_LAG_SECONDS,
  };
}

function disk(metrics) {
  const free = metrics.sum("likewise_disk_free_bytes");
  const size = metrics.sum("likewise_disk_size_bytes");
  return {
    alert: "LikewiseDiskNearFull",
    now: free === undefined ? "\u2026" : `${bytes(free)} of ${bytes(size)} free`,
    bad: free === undefined ? undefined : free < DISK_SHARE_MIN * size,
  };
}

function certificates(metrics) {
  const left = metrics.all("likewise_certificate_remaining_seconds").map(({ labels, value }) => {
    const lifetime = metrics.sum("likewise_certificate_lifetime_seconds", labels);
    return { name: labels.setting, days: Math.floor(value / DAY_SECONDS), bad: value < Math.min(21 * DAY_SECONDS, 0.2 * lifetime) };
  });
  return {
    alert: "LikewiseCertificateEnds",
    now: left.length ? left.map(({ name, days }) => `${name}: ${plural(days, "day")} left`).join(", ") : "no certificates in use",
    bad: left.some(({ bad }) => bad),
  };
}

function files(metrics) {
  const unusable = metrics.sum("likewise_unusable_files");
  return {
    alert: "LikewiseFilesUnusable",
    now: unusable ? "files with keys or certificates were changed and cannot be used" : "the current files with keys and certificates are in use",
    bad: unusable === undefined ? undefined : unusable > 0,
  };
}

function backup(metrics) {
  const age = metrics.sum("likewise_backup_age_seconds");
  return {
    alert: "LikewiseBackupOld",
    now: age === undefined ? "this node has never made a backup" : `the newest is ${plural(Math.floor(age / 3600), "hour")} old`,
    bad: age === undefined ? false : age > 2 * DAY_SECONDS,
  };
}

function digests(metrics) {
  const grown = metrics.growth("likewise_digest_mismatches_total");
  return {
    alert: "LikewiseDigestMismatch",
    now: `${number(metrics.sum("likewise_digest_mismatches_total") ?? 0)} since the start, ${number(grown ?? 0)} in the last minute`,
    bad: grown === undefined ? undefined : grown > 0,
  };
}

/** Shards of an idle node differ by chance alone. */
function shards(metrics) {
  const rates = metrics.all("likewise_shard_taps_total").map(({ labels }) => metrics.rate("likewise_shard_taps_total", labels));
  if (!rates.length || rates.includes(undefined)) return { alert: "LikewiseShardImbalance", now: "\u2026" };
  rates.sort((a, b) => a - b);
  const [most, median] = [rates.at(-1), rates[rates.length >> 1]];
  const all = rates.reduce((sum, rate) => sum + rate, 0);
  return {
    alert: "LikewiseShardImbalance",
    now: `${most.toFixed(1)} taps a second in the busiest shard, ${median.toFixed(1)} in the median shard`,
    bad: all > SHARD_TAPS_MIN && most > SHARD_TIMES_MAX * median,
  };
}

/** No alert checks the sync time, but the error budget of taps depends on it. */
function sync(metrics) {
  const p99 = metrics.quantile("likewise_sync_duration_seconds", 0.99);
  return {
    alert: "Syncs to disk",
    now: p99 === undefined ? "none in the last minute" : `99 % ${p99 === Infinity ? "longer than measured" : "within " + lasted(p99 * 1000)} in the last minute`,
    bad: p99 === undefined ? undefined : p99 > 0.1,
    page: "likewiseerrorbudgetfast",
  };
}

function auditRow(node) {
  const said = h("span", { className: "muted", role: "status" });
  const button = h("button", {
    type: "button",
    text: "Audit everything now",
    onclick: async () => {
      button.disabled = true;
      try {
        let found = await node.post("/v1/admin/audit", {});
        while (found.state === "running") {
          text(said, `${found.progress.phase}: ${plural(found.progress.rows, "row")}, shard ${found.progress.shards_done} of ${found.progress.shards}`);
          await new Promise((go) => setTimeout(go, 300));
          found = await node.get("/v1/admin/audits/" + id(found.id));
        }
        text(said, `${found.state}: ${plural(found.progress.rows, "row")} in ${lasted(Date.parse(found.finished_at) - Date.parse(found.started_at))}, ${found.totals.drift ? plural(found.totals.drift, "difference") : "no drift"}`);
      } catch (problem) {
        text(said, problem.message);
      } finally {
        button.disabled = false;
      }
    },
  });
  return h("div", { className: "row" }, button, said);
}
