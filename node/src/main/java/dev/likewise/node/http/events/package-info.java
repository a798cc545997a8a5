/**
 * The change feed and the export. {@code ClusterRoutes} reads their pages at a node. {@code ChangesRoute} serves the
 * pages of a node or a gateway, singly or as server-sent events.
 */
package dev.likewise.node.http.events;
