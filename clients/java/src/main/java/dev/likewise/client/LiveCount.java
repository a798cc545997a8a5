package dev.likewise.client;

import com.fasterxml.jackson.annotation.JsonAlias;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A count that a {@link Subscription} reports. It can fall without an unlike, after a correction or a failover.
 *
 * @param id the post, or the target of a relation
 * @param count empty if it is hidden
 * @param display the count rounded for display, such as {@code 12.3K}
 */
public record LiveCount(@JsonAlias({"post", "target"}) String id, OptionalLong count, Optional<String> display) {}
