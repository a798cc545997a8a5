/**
 * The change feed and exports. {@code ChangesFeature} reads their pages on a node, and {@code GatewayChanges} combines
 * the pages of all cells. {@code ChangesRoute} serves either kind, one at a time or as server-sent events.
 */
package dev.likewise.node.feature.changes;
