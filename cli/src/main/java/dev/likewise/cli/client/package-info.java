/** Adapts the Java client to commands: certificates and proxies, and failures with a remedy and an exit status. */
package dev.likewise.cli.client;
