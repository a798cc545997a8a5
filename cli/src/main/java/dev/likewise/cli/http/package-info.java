/**
 * A small blocking HTTP/1.1 client that keeps connections.
 *
 * <p>It is not the JDK's client, because a replay shares two cores with its nodes. With 64 requests in flight, the JDK's client
 * needs about eight times the processor time for each request. It also starts more slowly than a whole short command runs.
 */
package dev.likewise.cli.http;
