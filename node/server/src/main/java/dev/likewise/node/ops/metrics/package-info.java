/** The Prometheus registry of a process, and its histograms. Only the code that starts a process depends on it. */
package dev.likewise.node.ops.metrics;
