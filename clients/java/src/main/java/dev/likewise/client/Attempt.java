package dev.likewise.client;

import java.net.URI;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * One completed HTTP request of a call; see {@link Likewise.Builder#listener}.
 *
 * @param route the method and the path without ids, such as {@code POST /v1/posts/{post}/likes}
 * @param node the base URL that was called
 * @param number 1 for the first attempt of a call
 * @param status the HTTP status, or empty if no response arrived
 */
public record Attempt(String route, URI node, int number, OptionalInt status, Duration duration) {}
