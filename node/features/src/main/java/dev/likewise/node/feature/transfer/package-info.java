/**
 * Imports, and the line format shared by imports and exports ({@code docs/reference/formats.md}, ADR 0027). The CLI
 * converts the registers that {@code feature.changes} exports into these lines.
 */
package dev.likewise.node.feature.transfer;
