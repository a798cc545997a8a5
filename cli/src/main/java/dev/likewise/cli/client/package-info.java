/**
 * Calls to nodes. {@code NodeClient} and {@code AdminClient} have one method for each call and return records.
 *
 * <p>{@code HttpPool} below them is a small blocking HTTP/1.1 client. The JDK's client needs about eight times the
 * processor time for a request, and a replay shares its cores with the nodes. See ADR 0007.
 */
package dev.likewise.cli.client;
