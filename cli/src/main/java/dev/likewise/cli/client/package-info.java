/**
 * HTTP clients for nodes. {@code NodeClient} and {@code AdminClient} have one method per route and return records.
 *
 * <p>Both use {@code HttpPool}, a small blocking HTTP/1.1 client, because the JDK's client starts more slowly and
 * needs three times as much CPU time per request. See ADR 0007.
 */
package dev.likewise.cli.client;
