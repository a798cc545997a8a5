/** Calls to nodes: one method for each call, records as answers. Only this package knows paths and headers. */
package dev.likewise.cli.client;
