package dev.likewise.client;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of one target in a relation.
 *
 * @param count the number of the target's users; empty if it is private or hidden
 * @param display the count rounded for display, such as {@code 12.3K}
 * @param active whether the user has the target; false without a user
 */
public record RelationState(OptionalLong count, Optional<String> display, boolean active) {}
