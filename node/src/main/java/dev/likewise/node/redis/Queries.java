package dev.likewise.node.redis;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Taps;
import dev.likewise.node.http.auth.AuthSettings.LikersVisibility;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.server.Caller;
import dev.likewise.replication.store.ShardReader.PresentMember;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** The commands that read counts and likers. A hidden count stays hidden, as by HTTP. Safe for all threads. */
final class Queries {
    /** The most likers in one read. {@code SRANDMEMBER} draws from this many. */
    private static final int LIKERS_MAX = 1_000;
    /** The most likers that {@code SMEMBERS} or {@code SINTER} reads, over all its posts. */
    private static final int WHOLE_SETS_MAX = 10_000;

    private static final int PAGE_DEFAULT = 10;
    /** Beyond this number the node forgets the oldest cursor, and its scan gets an error. */
    private static final int CURSORS_MAX = 20_000;

    /** JavaScript's numbers are exact below this. */
    private static final long CURSOR_BOUND = 1L << 53;

    private static final String INVALID_CURSOR = "ERR invalid cursor";

    private record Position(Subject post, String after) {}

    private final LikersVisibility visibility;
    private final Taps taps;

    /** Clients read a cursor as a number, which cannot hold a user's id. The oldest cursor comes first. */
    private final Map<Long, Position> cursors = new LinkedHashMap<>();

    Queries(LikersVisibility visibility, Taps taps) {
        this.taps = taps;
        this.visibility = visibility;
    }

    /** The reply to a command, which may be an error. This is a read in the sense of {@link LikeReader#run}. */
    Object reply(Command command, Caller caller, LikeReader reader) {
        try {
            return switch (command.verb()) {
                case SISMEMBER -> liked(command, reader).get(0);
                case SMISMEMBER -> liked(command, reader);
                case SCARD -> count(command.post(1), reader).orElseThrow(Queries::hidden);
                case GET -> countText(command.post(1), reader);
                case MGET ->
                    countedPosts(command, reader).stream()
                            .map(post -> countText(post, reader))
                            .toList();
                case EXISTS ->
                    countedPosts(command, reader).stream()
                            .filter(post -> exists(post, reader))
                            .count();
                case TYPE -> exists(command.post(1), reader) ? Replies.Status.SET : Replies.Status.NONE;
                case SMEMBERS, SINTER -> intersection(command, caller, reader);
                case SRANDMEMBER -> draw(command, caller, reader);
                case SSCAN -> scan(command, caller, reader);
                default -> throw new IllegalStateException("invariant broken: no query: " + command.verb());
            };
        } catch (RedisError e) {
            return e;
        }
    }

    private List<Integer> liked(Command command, LikeReader reader) {
        List<RegisterKey> keys = command.likes();
        if (!keys.stream().allMatch(taps.range()::has)) {
            throw RedisError.misdirected();
        }
        return keys.stream().map(key -> reader.register(key).present() ? 1 : 0).toList();
    }

    private static Optional<Long> count(Subject post, LikeReader reader) {
        long count = reader.columns(post).count();
        return reader.isHidden(post.id(), null) ? Optional.empty() : Optional.of(count);
    }

    /** A post with a hidden count always exists, because anything else would reveal whether the count is 0. */
    private static boolean exists(Subject post, LikeReader reader) {
        return count(post, reader).map(count -> count > 0).orElse(true);
    }

    /** The arguments of a command that names only posts. */
    private static List<Subject> posts(Command command) {
        return IntStream.range(1, command.size()).mapToObj(command::post).toList();
    }

    /** As {@link #posts}, and lets a gateway fetch their counts together. */
    private static List<Subject> countedPosts(Command command, LikeReader reader) {
        List<Subject> posts = posts(command);
        reader.expect(posts.stream().map(Subject::id).toList(), Relation.LIKE, Relation.HIDES_COUNT);
        return posts;
    }

    /** {@code null} if the count is hidden. */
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
        List<PresentMember> found = reader.members(from.post(), from.after(), max);
        // A list of likers would reveal their number.
        if (reader.isHidden(from.post().id(), null)) {
            throw hidden();
        }
        return found.stream().map(PresentMember::member).toList();
    }

    private Set<String> intersection(Command command, Caller caller, LikeReader reader) {
        Set<String> common = null;
        int left = WHOLE_SETS_MAX;
        for (Subject post : posts(command)) {
            Set<String> likers = allLikers(post, left, caller, reader);
            left -= likers.size();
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
                throw RedisError.tooLarge(
                        "SMEMBERS and SINTER read at most " + WHOLE_SETS_MAX + " likers: use SSCAN or SMISMEMBER");
            }
            if (page.size() < LIKERS_MAX) {
                return all;
            }
            after = page.get(page.size() - 1);
        }
    }

    private Object draw(Command command, Caller caller, LikeReader reader) {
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
        IntStream places = count < 0 ? random.limit(-count) : random.distinct().limit(Math.min(count, likers.size()));
        List<String> drawn = places.mapToObj(likers::get).toList();
        return command.size() == 3 ? drawn : drawn.get(0);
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

    /** The number is random, so that another node refuses the cursor and does not continue a wrong scan. */
    private synchronized long cursor(Position position) {
        if (cursors.size() == CURSORS_MAX) {
            cursors.remove(cursors.keySet().iterator().next());
        }
        long cursor = ThreadLocalRandom.current().nextLong(1, CURSOR_BOUND);
        cursors.put(cursor, position);
        return cursor;
    }
}
