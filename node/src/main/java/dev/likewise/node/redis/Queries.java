package dev.likewise.node.redis;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Writes;
import dev.likewise.node.config.AuthSettings.LikersVisibility;
import dev.likewise.node.feature.likes.LikeReader;
import dev.likewise.node.http.server.Caller;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Executes the commands that read counts and likers. Hidden counts stay hidden, as they do over HTTP. Thread-safe. */
final class Queries {
    /** The maximum number of likers in one read, and the size of the pool from which {@code SRANDMEMBER} samples. */
    private static final int LIKERS_MAX = 1_000;
    /** The maximum number of likers that {@code SMEMBERS} or {@code SINTER} reads over all its posts. */
    private static final int FULL_READ_LIKERS_MAX = 10_000;

    private static final int PAGE_DEFAULT = 10;
    /** Beyond this number the oldest cursor is evicted, and the scan that uses it fails. */
    private static final int CURSORS_MAX = 20_000;

    /** JavaScript represents integers exactly only below this bound. */
    private static final long CURSOR_BOUND = 1L << 53;

    private static final String INVALID_CURSOR = "ERR invalid cursor";

    private record Position(Subject post, String after) {}

    private final LikersVisibility visibility;
    private final Writes writes;

    /** Scan positions by cursor, oldest first. Clients parse a cursor as a number, so it cannot contain a user id. */
    private final Map<Long, Position> cursors = new LinkedHashMap<>();

    Queries(LikersVisibility visibility, Writes writes) {
        this.writes = writes;
        this.visibility = visibility;
    }

    /** Returns the reply to a command, which may be an error. This is a read in the sense of {@link LikeReader#run}. */
    Object reply(Command command, Caller caller, LikeReader reader) {
        try {
            return switch (command.verb()) {
                case SISMEMBER -> liked(command, reader).get(0);
                case SMISMEMBER -> liked(command, reader);
                case SCARD -> count(command.post(1), reader).orElseThrow(Queries::hidden);
                case GET -> countText(command.post(1), reader);
                case MGET ->
                    prefetchedPosts(command, reader).stream()
                            .map(post -> countText(post, reader))
                            .toList();
                case EXISTS ->
                    prefetchedPosts(command, reader).stream()
                            .filter(post -> exists(post, reader))
                            .count();
                case TYPE -> exists(command.post(1), reader) ? Replies.Status.SET : Replies.Status.NONE;
                case SMEMBERS, SINTER -> intersection(command, caller, reader);
                case SRANDMEMBER -> randomMembers(command, caller, reader);
                case SSCAN -> scan(command, caller, reader);
                default -> throw new IllegalStateException("invariant broken: not a query: " + command.verb());
            };
        } catch (RedisError e) {
            return e;
        }
    }

    private List<Integer> liked(Command command, LikeReader reader) {
        List<RegisterKey> keys = command.likeKeys();
        if (!keys.stream().allMatch(writes.range()::contains)) {
            throw RedisError.misdirected();
        }
        return keys.stream().map(key -> reader.register(key).present() ? 1 : 0).toList();
    }

    private static Optional<Long> count(Subject post, LikeReader reader) {
        long count = reader.counterEntries(post).count();
        return reader.isHidden(post.id(), null) ? Optional.empty() : Optional.of(count);
    }

    /** A post with a hidden count always exists, because anything else would reveal whether the count is 0. */
    private static boolean exists(Subject post, LikeReader reader) {
        return count(post, reader).map(count -> count > 0).orElse(true);
    }

    /** Returns the arguments of a command whose arguments are all posts. */
    private static List<Subject> posts(Command command) {
        return IntStream.range(1, command.size()).mapToObj(command::post).toList();
    }

    /** Like {@link #posts}, but also lets a gateway fetch their counts in one batch. */
    private static List<Subject> prefetchedPosts(Command command, LikeReader reader) {
        List<Subject> posts = posts(command);
        reader.prefetch(posts.stream().map(Subject::id).toList(), Relation.LIKE, Relation.HIDES_COUNT);
        return posts;
    }

    /** Returns the count as a string, or {@code null} if it is hidden. */
    static String countText(Subject post, LikeReader reader) {
        return count(post, reader).map(Object::toString).orElse(null);
    }

    private static RedisError hidden() {
        return new RedisError("HIDDEN the author hides the count of this post");
    }

    private List<String> likers(Position from, int max, Caller caller, LikeReader reader) {
        return likerIds(from, max, caller, reader).stream().map(Command::wordOf).toList();
    }

    private List<String> likerIds(Position from, int max, Caller caller, LikeReader reader) {
        if (visibility == LikersVisibility.SCOPE && !caller.has(LikersVisibility.SCOPE_NAME)) {
            throw new RedisError("NOPERM the token lacks the scope " + LikersVisibility.SCOPE_NAME);
        }
        List<PresentElement> found = reader.elementsAfter(from.post(), from.after(), max);
        // A list of likers would reveal their number.
        if (reader.isHidden(from.post().id(), null)) {
            throw hidden();
        }
        return found.stream().map(PresentElement::element).toList();
    }

    private Set<String> intersection(Command command, Caller caller, LikeReader reader) {
        Set<String> common = null;
        int remaining = FULL_READ_LIKERS_MAX;
        for (Subject post : posts(command)) {
            Set<String> likers = allLikers(post, remaining, caller, reader);
            remaining -= likers.size();
            if (common != null) {
                likers.retainAll(common);
            }
            common = likers;
            if (common.isEmpty()) {
                break;
            }
        }
        return common;
    }

    /** Reads in pages, because a cell returns at most one page for each call of a gateway. */
    private Set<String> allLikers(Subject post, int max, Caller caller, LikeReader reader) {
        Set<String> all = new LinkedHashSet<>();
        String after = "";
        while (true) {
            List<String> page = likerIds(new Position(post, after), LIKERS_MAX, caller, reader);
            page.forEach(id -> all.add(Command.wordOf(id)));
            if (all.size() > max) {
                throw RedisError.tooLarge("SMEMBERS and SINTER read at most " + FULL_READ_LIKERS_MAX
                        + " likers: use SSCAN or SMISMEMBER");
            }
            if (page.size() < LIKERS_MAX) {
                return all;
            }
            after = page.get(page.size() - 1);
        }
    }

    private Object randomMembers(Command command, Caller caller, LikeReader reader) {
        if (command.size() > 3) {
            throw RedisError.syntax();
        }
        long count = command.size() == 3 ? command.integer(2) : 1;
        if (count < -LIKERS_MAX || count > LIKERS_MAX) {
            throw new RedisError("ERR value is out of range, must be between " + -LIKERS_MAX + " and " + LIKERS_MAX);
        }
        List<String> likers = likers(new Position(command.post(1), ""), LIKERS_MAX, caller, reader);
        if (likers.isEmpty()) {
            return command.size() == 3 ? likers : null;
        }
        IntStream random = ThreadLocalRandom.current().ints(0, likers.size());
        // A negative count allows repeats.
        IntStream indexes = count < 0 ? random.limit(-count) : random.distinct().limit(Math.min(count, likers.size()));
        List<String> sample = indexes.mapToObj(likers::get).toList();
        return command.size() == 3 ? sample : sample.get(0);
    }

    private List<Object> scan(Command command, Caller caller, LikeReader reader) {
        Position from = position(command.post(1), command.integer(2, INVALID_CURSOR));
        int size = PAGE_DEFAULT;
        Glob pattern = new Glob("*");
        for (int i = 3; i < command.size(); i += 2) {
            String option = i + 1 < command.size() ? command.option(i) : "";
            if (option.equals("match")) {
                pattern = new Glob(command.word(i + 1));
            } else if (option.equals("count") && command.integer(i + 1) > 0) {
                size = (int) Math.min(command.integer(i + 1), LIKERS_MAX);
            } else {
                throw RedisError.syntax();
            }
        }
        List<String> found = likers(from, size + 1, caller, reader);
        long next = found.size() > size ? cursor(new Position(from.post(), Command.userId(found.get(size - 1)))) : 0;
        return List.of(
                Long.toString(next),
                found.stream().limit(size).filter(pattern::matches).toList());
    }

    private synchronized Position position(Subject post, long cursor) {
        Position position = cursor == 0 ? new Position(post, "") : cursors.get(cursor);
        if (position == null || !position.post().equals(post)) {
            throw new RedisError(INVALID_CURSOR);
        }
        return position;
    }

    /** Allocates a cursor. It is random, so that another node rejects it instead of continuing an unrelated scan. */
    private synchronized long cursor(Position position) {
        if (cursors.size() == CURSORS_MAX) {
            cursors.remove(cursors.keySet().iterator().next());
        }
        long cursor = ThreadLocalRandom.current().nextLong(1, CURSOR_BOUND);
        cursors.put(cursor, position);
        return cursor;
    }
}
