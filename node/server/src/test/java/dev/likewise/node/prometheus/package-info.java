/** Helpers for the tests of metrics, alerts and dashboards: a scrape parser and a wrapper for promtool. */
package dev.likewise.node.prometheus;
