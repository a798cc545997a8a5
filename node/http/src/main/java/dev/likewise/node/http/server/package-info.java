/**
 * The HTTP server, built on Netty. It is independent of the application's features.
 *
 * <p>A request passes through {@code HttpServer}, {@code Connection}, {@code Http1} or {@code Http2},
 * {@code RequestHandler} and {@code Dispatcher}. A route sees only {@code Request}, {@code Responder}, {@code Response}
 * and {@code ServiceException}. ADR 0017 explains which parts come from Netty and why the others do not.
 */
package dev.likewise.node.http.server;
