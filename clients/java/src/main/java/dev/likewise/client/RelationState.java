package dev.likewise.client;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of one target in a relation.
 *
 * @param count the number of the target's users; empty if it is private, hidden or unavailable
 * @param display the count rounded for display, such as {@code 12.3K}
 * @param active whether the user has the target; false without a user, and if that is unavailable
 * @param unavailable what a gateway has omitted because a cell is unreachable: {@code count} or {@code active}
 */
public record RelationState(OptionalLong count, Optional<String> display, boolean active, List<String> unavailable) {
    /** Copies the list. */
    public RelationState {
        unavailable = List.copyOf(unavailable);
    }
}
