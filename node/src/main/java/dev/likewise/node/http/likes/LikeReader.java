package dev.likewise.node.http.likes;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.http.auth.VisitorTokens;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.HttpCounters.CacheCounters;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.work.UnreadableRows;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardReader.PresentMember;
import dev.likewise.replication.store.StoredRegister;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads what users are shown: counts, likes, first likers, authors, and whether a count is hidden.
 *
 * <p>A route writes each read once, as a function of a reader. {@link #run} first calls the function on the event loop,
 * with a reader that sees memory only. If memory lacks a value, the function runs again on a read thread. All methods
 * but {@link #run} and {@link #inMemory} may block outside such a function. Safe for all threads.
 */
public final class LikeReader {
    /** How many likers are shown beside a count. */
    static final int SAMPLE_SIZE = 3;

    private static final int SAMPLES_MAX = 10_000;

    /** A sample expires even if the columns do not change, because likers may arrive after their counts. */
    private static final Duration SAMPLE_AGE_MAX = Duration.ofSeconds(1);

    /** Far more than regions can name at the same time. */
    private static final int AUTHORS_MAX = 1_000;

    private final Reads reads;
    private final ReadPool pool;
    private final UnreadableRows unreadable;
    private final CacheCounters sampleCounters;
    private final Cache<Subject, Sample> samples;
    private final boolean mayBlock;
    private final LikeReader memory;
    private final NotInMemory notInMemory = new NotInMemory();

    /** The first likers of a post, valid while the post has these columns. */
    private record Sample(PnVector columns, List<String> likers) {}

    /** Ends the try on the event loop. It has no stack trace, so one instance serves all threads. */
    private static final class NotInMemory extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotInMemory() {
            super(null, null, false, false);
        }
    }

    LikeReader(Reads reads, ReadPool pool, CacheCounters sampleCounters, UnreadableRows unreadable) {
        this(
                reads,
                pool,
                sampleCounters,
                unreadable,
                Caffeine.newBuilder()
                        .maximumSize(SAMPLES_MAX)
                        .expireAfterWrite(SAMPLE_AGE_MAX)
                        .executor(Runnable::run)
                        .build(),
                true);
    }

    private LikeReader(
            Reads reads,
            ReadPool pool,
            CacheCounters sampleCounters,
            UnreadableRows unreadable,
            Cache<Subject, Sample> samples,
            boolean mayBlock) {
        this.reads = reads;
        this.pool = pool;
        this.sampleCounters = sampleCounters;
        this.unreadable = unreadable;
        this.samples = samples;
        this.mayBlock = mayBlock;
        this.memory = mayBlock ? new LikeReader(reads, pool, sampleCounters, unreadable, samples, false) : this;
    }

    /**
     * Runs a read on this thread if memory has all its values, else on a read thread. Never blocks.
     *
     * @param read may run twice, so it must read everything before it answers
     * @throws ProblemException 503 if too many reads wait for a thread
     */
    public void run(Awaiting asker, Consumer<LikeReader> read) {
        try {
            read.accept(memory);
        } catch (NotInMemory e) {
            pool.run(asker, () -> read.accept(this));
        }
    }

    /** The result of a read, or {@code null} if memory lacks a value. Never blocks. */
    public <T> T inMemory(Function<LikeReader, T> read) {
        try {
            return read.apply(memory);
        } catch (NotInMemory e) {
            return null;
        }
    }

    /** See {@link Reads#expect}. */
    public void expect(List<String> posts, int... relations) {
        reads.expect(posts, relations);
    }

    /** See {@link Reads#follow}. */
    public void follow(Reads.Watched topic, String id, boolean begins) {
        reads.follow(topic, id, begins);
    }

    /** See {@link Reads#columns}. */
    public PnVector columns(Subject post) {
        PnVector columns = mayBlock ? reads.columns(post) : reads.publishedColumns(post);
        if (columns == null) {
            throw notInMemory;
        }
        return columns;
    }

    private List<StoredRegister> registers(List<RegisterKey> keys) {
        if (mayBlock) {
            return reads.registers(keys);
        }
        List<StoredRegister> found = reads.registersInMemory(keys);
        if (found.contains(null)) {
            throw notInMemory;
        }
        return found;
    }

    public Register register(RegisterKey key) {
        return registers(List.of(key)).get(0).register();
    }

    /** Whether a user likes each of the posts, with the taps that only the user's session knows yet. */
    List<SessionOverlay> likes(List<String> posts, String user, Session session) {
        List<StoredRegister> stored = registers(
                posts.stream().map(post -> RegisterKey.like(post, user)).toList());
        List<SessionOverlay> likes = new ArrayList<>(posts.size());
        for (int i = 0; i < posts.size(); i++) {
            likes.add(SessionOverlay.of(stored.get(i), session.tapOn(posts.get(i))));
        }
        return likes;
    }

    /** See {@link Reads#members}. */
    public List<PresentMember> members(Subject subject, String after, int max) {
        return disk().members(subject, after, max);
    }

    /** See {@link Reads#membersBefore}. */
    public List<PresentMember> membersBefore(Subject subject, String before, int max) {
        return disk().membersBefore(subject, before, max);
    }

    /** See {@link Reads#rowsOf}. */
    public List<MemberRow> rowsOf(String member, int relation, Optional<MemberRow> after, int max) {
        return disk().rowsOf(member, relation, after, max);
    }

    /** The key of a top comment, which names its post; empty if the comment has not arrived here. */
    public Optional<RegisterKey> keyOfTopComment(String id) {
        return rowsOf(id, Relation.COMMENT, Optional.empty(), 1).stream()
                .findFirst()
                .map(MemberRow::key);
    }

    /** As {@link #members}, without visitors. It jumps over all visitors at once, however many there are. */
    List<PresentMember> namedLikers(Subject post, String after, int max) {
        List<PresentMember> page = members(post, after, max);
        List<PresentMember> named = page.stream()
                .takeWhile(liker -> !VisitorTokens.isVisitor(liker.member()))
                .toList();
        if (named.size() == page.size()) {
            return page;
        }
        return Stream.concat(named.stream(), members(post, VisitorTokens.LAST_ID, max - named.size()).stream())
                .toList();
    }

    /** The likes of a user, see {@link Reads#rowsOf}. */
    List<MemberRow> likesOf(String user, Optional<MemberRow> after, int max) {
        return rowsOf(user, Relation.LIKE, after, max);
    }

    /** For scans, which memory can never answer. */
    private Reads disk() {
        if (!mayBlock) {
            throw notInMemory;
        }
        return reads;
    }

    /** The first likers of a post. They are cached, so that the count of a popular post needs no scan. */
    List<String> sample(Subject post, PnVector columns) {
        if (columns.isEmpty()) {
            return List.of();
        }
        Sample cached = samples.getIfPresent(post);
        if (cached != null && cached.columns().equals(columns)) {
            sampleCounters.count(true);
            return cached.likers();
        }
        // The caller read the columns first, so the cached likers are never older than their columns.
        List<String> likers = namedLikers(post, "", SAMPLE_SIZE).stream()
                .map(PresentMember::member)
                .toList();
        sampleCounters.count(false);
        samples.put(post, new Sample(columns, likers));
        return likers;
    }

    /** The author of a post; empty if it has none. If two regions name authors at the same time, the later one wins. */
    public Optional<String> author(String post) {
        return namedAuthors(post).stream()
                .max(Comparator.comparing(named -> named.register().stamp()))
                .map(PresentMember::member);
    }

    /** The comment in a register; empty if the register is absent, or if it is malformed, which is reported. */
    public Optional<Comment> commentIn(RegisterKey key, Register register) {
        try {
            return Comment.in(register);
        } catch (IllegalArgumentException e) {
            unreadable.addMalformed(key);
            return Optional.empty();
        }
    }

    /** A count from the store only, for a subject that must not push others out of memory. Blocks. */
    public long storedCount(Subject subject) {
        return reads.storedColumns(subject).count();
    }

    /** All users whose author register of this post is present. */
    List<PresentMember> namedAuthors(String post) {
        return members(new Subject(Relation.AUTHOR, post), "", AUTHORS_MAX);
    }

    /**
     * Whether a viewer must not see a post's count. Call this after {@link #columns}: a count that is shown is then
     * from before the moment when it was hidden.
     *
     * @param viewer {@code null} for an anonymous read
     */
    public boolean isHidden(String post, String viewer) {
        return areHidden(List.of(post), viewer)[0];
    }

    /** As {@link #isHidden}, for many posts. */
    public boolean[] areHidden(List<String> posts, String viewer) {
        List<RegisterKey> keys = new ArrayList<>(posts.size() + 1);
        for (int i = 0; i < posts.size(); i++) {
            keys.add(RegisterKey.hideCount(posts.get(i)));
        }
        if (viewer != null) {
            keys.add(RegisterKey.hideAllCounts(viewer));
        }
        List<StoredRegister> flags = registers(keys);
        boolean hidesAll = viewer != null && flags.get(posts.size()).register().present();
        boolean[] hidden = new boolean[posts.size()];
        for (int i = 0; i < hidden.length; i++) {
            // Authors see their own hidden counts. Finding the author takes a scan, but few counts are hidden.
            hidden[i] = hidesAll || (flags.get(i).register().present() && !isAuthor(posts.get(i), viewer));
        }
        return hidden;
    }

    /** As {@link #isHidden}, for a viewer who is known not to hide all counts. */
    boolean isHiddenByAuthor(String post, String viewer) {
        return register(RegisterKey.hideCount(post)).present() && !isAuthor(post, viewer);
    }

    /** Whether a viewer wants to see no counts; false for {@code null}, an anonymous read. */
    public boolean hidesAllCounts(String viewer) {
        return viewer != null && register(RegisterKey.hideAllCounts(viewer)).present();
    }

    private boolean isAuthor(String post, String viewer) {
        return viewer != null && author(post).equals(Optional.of(viewer));
    }
}
