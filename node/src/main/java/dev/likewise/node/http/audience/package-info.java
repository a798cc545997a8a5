/**
 * How many people see a post, and which posts get likes fast ({@code docs/viewers.md}, ADR 0036).
 *
 * <p>A view goes from {@link dev.likewise.node.http.audience.AudienceApi} into the memory of {@code WaitingViews}. At
 * an interval, {@code StoredSketches} adds it to a register. Only {@code ViewerSketch} knows the sketch's format.
 */
package dev.likewise.node.http.audience;
