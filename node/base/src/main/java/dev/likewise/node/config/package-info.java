/**
 * The settings of nodes and gateways. Each is declared once, as an annotated component of the record that its consumer
 * uses. Parsing, validation, {@code --print-config} and {@code docs/reference/configuration.md} are derived from these
 * declarations. Start at {@link dev.likewise.node.config.Settings}.
 */
package dev.likewise.node.config;
