package dev.likewise.cli.consumer;

import dev.likewise.client.Change;
import dev.likewise.client.ChangeFeed.FeedPage;
import dev.likewise.crdt.RegisterChange;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A line of the change feed or of an export.
 *
 * @param json as the node wrote it, so that an archive also keeps the fields that this version does not know
 */
public record FeedLine(String json, RegisterChange change) {
    /** @throws IllegalArgumentException if the line does not describe a register */
    public static FeedLine parse(String json) {
        return new FeedLine(json, Change.parse(json).toRegister());
    }

    /** @throws IllegalArgumentException if a line does not describe a register */
    public static List<FeedLine> of(FeedPage page) {
        return IntStream.range(0, page.lines().size())
                .mapToObj(i ->
                        new FeedLine(page.lines().get(i), page.changes().get(i).toRegister()))
                .toList();
    }
}
