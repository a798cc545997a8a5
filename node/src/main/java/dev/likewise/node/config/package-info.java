/**
 * The settings of a node. {@link dev.likewise.node.config.Settings} declares each one once. Reading, checks,
 * {@code --print-config} and {@code docs/configuration.md} follow from that.
 */
package dev.likewise.node.config;
