/**
 * The HTTP server on Netty. It knows nothing of likes.
 *
 * <p>A request passes {@code HttpServer}, {@code Connection}, {@code Http1} or {@code Http2}, {@code RequestHandler} and
 * {@code Dispatcher}. A route sees only {@code Request}, {@code Responder}, {@code Response} and {@code
 * ProblemException}. ADR 0017 says which parts are Netty's, and why the others are not.
 */
package dev.likewise.node.http.server;
