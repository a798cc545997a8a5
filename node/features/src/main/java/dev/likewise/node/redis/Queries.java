package dev.likewise.node.redis;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Writes;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Relations;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import dev.likewise.node.service.Visibility.View;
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

    private record Position(Subject subject, String after) {}

    private final Visibility visibility;
    private final Writes writes;
    private final Relations relations;

    /** Scan positions by cursor, oldest first. Clients parse a cursor as a number, so it cannot contain a user id. */
    private final Map<Long, Position> cursors = new LinkedHashMap<>();

    Queries(SharedServices shared) {
        this.relations = shared.relations();
        this.writes = shared.services().writes().delegate();
        this.visibility = shared.visibility();
    }

    /** Returns the reply to a command, which may be an error. This is a read in the sense of {@link RegisterReader#run}. */
    Object reply(Command command, Handshake handshake, RegisterReader reader) {
        try {
            return switch (command.verb()) {
                case SISMEMBER -> liked(command, handshake, reader).get(0);
                case SMISMEMBER -> liked(command, handshake, reader);
                case SCARD -> count(subject(command, 1, handshake), reader).orElseThrow(Queries::hidden);
                case GET -> countText(subject(command, 1, handshake), reader);
                case MGET ->
                    prefetched(command, handshake, reader).stream()
                            .map(subject -> reader.ifAvailable(() -> count(subject, reader))
                                    .flatMap(count -> count)
                                    .map(Object::toString)
                                    .orElse(null))
                            .toList();
                case EXISTS ->
                    prefetched(command, handshake, reader).stream()
                            .filter(subject -> exists(subject, reader))
                            .count();
                case TYPE -> exists(subject(command, 1, handshake), reader) ? Replies.Status.SET : Replies.Status.NONE;
                case SMEMBERS, SINTER -> intersection(command, handshake, reader);
                case SRANDMEMBER -> randomMembers(command, handshake, reader);
                case SSCAN -> scan(command, handshake, reader);
                default -> throw new IllegalStateException("invariant broken: not a query: " + command.verb());
            };
        } catch (RedisError e) {
            return e;
        }
    }

    /** Parses a key, and checks that the caller may read what the command reveals of it. */
    Subject subject(Command command, int index, Handshake handshake) {
        Subject subject = command.subject(index, relations);
        View view = switch (command.verb()) {
            case SCARD, GET, MGET, EXISTS, TYPE -> View.USER_COUNT;
            case SISMEMBER, SMISMEMBER, SADD, SREM -> View.MEMBERSHIP;
            default -> View.LIST;
        };
        // The scope of this port is the one that writes likes, which includes learning whether a write changed one.
        if (!(command.isWrite() && subject.isLikesOfPost())) {
            visibility
                    .missingScope(handshake.caller(), subject.relation(), view)
                    .ifPresent(scope -> {
                        throw handshake.refuse(
                                handshake.caller(), command.verb(), "NOPERM the token lacks the scope " + scope);
                    });
        }
        return subject;
    }

    private List<Integer> liked(Command command, Handshake handshake, RegisterReader reader) {
        List<RegisterKey> keys = command.registerKeys(subject(command, 1, handshake));
        if (!keys.stream().allMatch(writes.range()::contains)) {
            throw RedisError.misdirected();
        }
        return keys.stream().map(key -> reader.register(key).present() ? 1 : 0).toList();
    }

    private static Optional<Long> count(Subject subject, RegisterReader reader) {
        long count = reader.counterEntries(subject).count();
        return Visibility.isHidden(reader, subject, null) ? Optional.empty() : Optional.of(count);
    }

    /** A post with a hidden count always exists, because anything else would reveal whether the count is 0. */
    private static boolean exists(Subject subject, RegisterReader reader) {
        return count(subject, reader).map(count -> count > 0).orElse(true);
    }

    /** Returns the arguments of a command whose arguments are all keys. */
    private List<Subject> subjects(Command command, Handshake handshake) {
        return IntStream.range(1, command.size())
                .mapToObj(index -> subject(command, index, handshake))
                .toList();
    }

    /** Like {@link #subjects}, but also lets a gateway fetch their counts in one batch. */
    private List<Subject> prefetched(Command command, Handshake handshake, RegisterReader reader) {
        List<Subject> subjects = subjects(command, handshake);
        reader.prefetch(subjects);
        return subjects;
    }

    /** Returns the count as a string, or {@code null} if it is hidden. */
    static String countText(Subject subject, RegisterReader reader) {
        return count(subject, reader).map(Object::toString).orElse(null);
    }

    private static RedisError hidden() {
        return new RedisError("HIDDEN the author hides the count of this post");
    }

    private List<String> likers(Position from, int max, RegisterReader reader) {
        return likerIds(from, max, reader).stream().map(Command::wordOf).toList();
    }

    private List<String> likerIds(Position from, int max, RegisterReader reader) {
        List<PresentElement> found = reader.elementsAfter(from.subject(), from.after(), max);
        // A list of likers would reveal their number.
        if (Visibility.isHidden(reader, from.subject(), null)) {
            throw hidden();
        }
        return found.stream().map(PresentElement::element).toList();
    }

    private Set<String> intersection(Command command, Handshake handshake, RegisterReader reader) {
        Set<String> common = null;
        int remaining = FULL_READ_LIKERS_MAX;
        for (Subject subject : subjects(command, handshake)) {
            Set<String> likers = allLikers(subject, remaining, reader);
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
    private Set<String> allLikers(Subject subject, int max, RegisterReader reader) {
        Set<String> all = new LinkedHashSet<>();
        String after = "";
        while (true) {
            List<String> page = likerIds(new Position(subject, after), LIKERS_MAX, reader);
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

    private Object randomMembers(Command command, Handshake handshake, RegisterReader reader) {
        if (command.size() > 3) {
            throw RedisError.syntax();
        }
        long count = command.size() == 3 ? command.integer(2) : 1;
        if (count < -LIKERS_MAX || count > LIKERS_MAX) {
            throw new RedisError("ERR value is out of range, must be between " + -LIKERS_MAX + " and " + LIKERS_MAX);
        }
        List<String> likers = likers(new Position(subject(command, 1, handshake), ""), LIKERS_MAX, reader);
        if (likers.isEmpty()) {
            return command.size() == 3 ? likers : null;
        }
        IntStream random = ThreadLocalRandom.current().ints(0, likers.size());
        // A negative count allows repeats.
        IntStream indexes = count < 0 ? random.limit(-count) : random.distinct().limit(Math.min(count, likers.size()));
        List<String> sample = indexes.mapToObj(likers::get).toList();
        return command.size() == 3 ? sample : sample.get(0);
    }

    private List<Object> scan(Command command, Handshake handshake, RegisterReader reader) {
        Position from = position(subject(command, 1, handshake), command.integer(2, INVALID_CURSOR));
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
        List<String> found = likers(from, size + 1, reader);
        long next = found.size() > size ? cursor(new Position(from.subject(), Command.userId(found.get(size - 1)))) : 0;
        return List.of(
                Long.toString(next),
                found.stream().limit(size).filter(pattern::matches).toList());
    }

    private synchronized Position position(Subject subject, long cursor) {
        Position position = cursor == 0 ? new Position(subject, "") : cursors.get(cursor);
        if (position == null || !position.subject().equals(subject)) {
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
