/**
 * The posts that gain likes fastest ({@code docs/how-to/integrate/viewers.md}). {@code TrendCounter} counts them in
 * bounded memory as writes become durable, and {@code TrendingRoute} serves them.
 */
package dev.likewise.node.feature.trending;
