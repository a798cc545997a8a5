/**
 * Estimates how many people have seen a post ({@code docs/how-to/integrate/viewers.md}, ADR 0036).
 *
 * <p>{@link dev.likewise.node.feature.viewers.ViewersFeature} passes views to {@code ViewBuffer}, which periodically
 * has {@code StoredSketches} add them to a register. Only {@code ViewerSketch} depends on the sketch format.
 */
package dev.likewise.node.feature.viewers;
