/** The static files that a process serves: the console, the API documents and the browser client. */
package dev.likewise.node.ops.console;
