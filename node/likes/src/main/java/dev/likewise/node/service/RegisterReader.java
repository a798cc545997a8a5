package dev.likewise.node.service;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ReadRunner;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.work.UnreadableRows;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads what users see: counts, likes, likers and authors. {@link Visibility} decides who may see them.
 *
 * <p>A route expresses each read once, as a function of a reader, and passes it to {@link #run}. The {@link ReadRunner}
 * decides on which thread and how often it runs. Outside such a function, all methods except those that take one may
 * block. Thread-safe.
 */
public final class RegisterReader {
    /** The maximum number of posts in one request. */
    public static final int POSTS_MAX = 200;

    /** Far more authors than regions can assign concurrently. */
    private static final int AUTHORS_MAX = 1_000;

    private final Reads reads;
    private final Reads memory;
    private final ReadRunner runner;
    private final UnreadableRows unreadable;

    public RegisterReader(Reads reads, ReadRunner runner, UnreadableRows unreadable) {
        this.reads = reads;
        this.memory = new MemoryOnlyReads(reads);
        this.runner = runner;
        this.unreadable = unreadable;
    }

    /** Creates the reader that is passed to one run of a read. */
    private RegisterReader(RegisterReader parent, Reads reads) {
        this.reads = reads;
        this.memory = parent.memory;
        this.runner = parent.runner;
        this.unreadable = parent.unreadable;
    }

    /** Returns a reader of other values, for code that reads them directly rather than through {@link #run}. */
    public RegisterReader over(Reads values) {
        return new RegisterReader(this, values);
    }

    /**
     * Runs a read without blocking; see {@link ReadRunner#run}.
     *
     * @param read may run several times, so it must finish reading before it responds
     */
    public void run(Requester requester, Consumer<RegisterReader> read) {
        runner.run(requester, values -> read.accept(new RegisterReader(this, values)));
    }

    /** Like {@link #run}, for a read that is unlikely to be served from memory. */
    public void runCold(Requester requester, Consumer<RegisterReader> read) {
        runner.runCold(requester, values -> read.accept(new RegisterReader(this, values)));
    }

    /** Runs a read to completion on the calling thread. Blocks. */
    public <T> T runBlocking(Function<RegisterReader, T> read) {
        return runner.runBlocking(values -> read.apply(new RegisterReader(this, values)));
    }

    /** Responds with the result of {@link #runCold}. */
    public void respondCold(Responder responder, Function<RegisterReader, Response> read) {
        runCold(responder, reader -> responder.respond(read.apply(reader)));
    }

    /**
     * Like {@link #runCold}, for a read whose caller handles the errors.
     *
     * @param loop the event loop of the client's connection
     * @return empty if too many reads are waiting; the future may fail with a {@link ServiceException}
     */
    public <T> Optional<CompletableFuture<T>> offer(Client client, Executor loop, Function<RegisterReader, T> read) {
        CompletableFuture<T> result = new CompletableFuture<>();
        boolean accepted = runner.offer(
                new Background(loop, client, result),
                values -> result.complete(read.apply(new RegisterReader(this, values))));
        return accepted ? Optional.of(result) : Optional.empty();
    }

    private record Background(Executor executor, Client chargedTo, CompletableFuture<?> result) implements Requester {
        @Override
        public void reject(ServiceException problem) {
            result.completeExceptionally(problem);
        }
    }

    /** Returns the values that this reader uses, which during a read are those that the {@link ReadRunner} supplied. */
    public Reads reads() {
        return reads;
    }

    /** Returns the result of a read, or {@code null} if a value is not in memory. Never blocks. */
    public <T> T inMemory(Function<RegisterReader, T> read) {
        try {
            return read.apply(new RegisterReader(this, memory));
        } catch (MemoryOnlyReads.NotInMemory e) {
            return null;
        }
    }

    /** Returns the result of a part of a read, or empty if it needs a cell that is unreachable. */
    public <T> Optional<T> ifAvailable(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (ServiceException e) {
            throwUnlessUnavailable(e);
            return Optional.empty();
        }
    }

    static void throwUnlessUnavailable(ServiceException e) {
        if (e.code() != ErrorCode.NOT_READABLE) {
            throw e;
        }
    }

    /** See {@link Reads#prefetch}. */
    public void prefetch(List<String> posts, Relation... relations) {
        reads.prefetch(posts, relations);
    }

    /** Prefetches counts and the flags that can hide them. */
    public void prefetch(List<Subject> subjects) {
        subjects.stream()
                .collect(Collectors.groupingBy(Subject::relation, Collectors.mapping(Subject::id, Collectors.toList())))
                .forEach((relation, ids) -> prefetch(ids, relation, Relation.HIDES_COUNT));
    }

    /**
     * See {@link Reads#prefetchRegisters}.
     *
     * @param user {@code null} for an anonymous read, which has no registers
     */
    public void prefetchRegisters(List<String> posts, String user, Relation... relations) {
        if (user != null) {
            reads.prefetchRegisters(posts, user, relations);
        }
    }

    /** See {@link Reads#follow}. */
    public void follow(Reads.Watched topic, String id, boolean subscribe) {
        reads.follow(topic, id, subscribe);
    }

    /** Like {@link #follow(Reads.Watched, String, boolean)}, for a count and the flag that can hide it. */
    public void follow(Subject subject, boolean subscribe) {
        if (subject.relation().isNamed()) {
            follow(Reads.Watched.NAMED, Reads.Watched.idOf(subject), subscribe);
        }
        if (subject.relation().subject() == Relation.IdType.POST) {
            follow(Reads.Watched.POST, subject.id(), subscribe);
        }
    }

    /** See {@link Reads#counterEntries}. */
    public PnVector counterEntries(Subject post) {
        return reads.counterEntries(post);
    }

    public LwwRegister register(RegisterKey key) {
        return reads.registers(List.of(key)).get(0).register();
    }

    /** Returns whether a user likes each of the posts, including taps that so far exist only in the session. */
    public List<SessionOverlay> likes(List<String> posts, String user, Session session) {
        List<RegisterKey> keys = new ArrayList<>(posts.size());
        for (String post : posts) {
            keys.add(RegisterKey.like(post, user));
        }
        List<StoredRegister> stored = reads.registers(keys);
        List<SessionOverlay> likes = new ArrayList<>(posts.size());
        for (int i = 0; i < posts.size(); i++) {
            likes.add(SessionOverlay.of(stored.get(i), session.tapOn(posts.get(i))));
        }
        return likes;
    }

    /** See {@link Reads#elementsAfter}. */
    public List<PresentElement> elementsAfter(Subject subject, String after, int max) {
        return reads.elementsAfter(subject, after, max);
    }

    /** See {@link Reads#elementsBefore}. */
    public List<PresentElement> elementsBefore(Subject subject, String before, int max) {
        return reads.elementsBefore(subject, before, max);
    }

    /** See {@link Reads#rowsOf}. */
    public List<ElementRow> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max) {
        return reads.rowsOf(element, relation, after, max);
    }

    /**
     * Like {@link #elementsAfter}, but excludes visitors. Their ids are contiguous, so they are skipped with a single
     * seek.
     */
    public List<PresentElement> likersExcludingVisitors(Subject post, String after, int max) {
        List<PresentElement> page = elementsAfter(post, after, max);
        List<PresentElement> named = page.stream()
                .takeWhile(liker -> !Ids.isVisitor(liker.element()))
                .toList();
        if (named.size() == page.size()) {
            return page;
        }
        return Stream.concat(named.stream(), elementsAfter(post, Ids.LAST_VISITOR, max - named.size()).stream())
                .toList();
    }

    /**
     * Returns the author of a post, if it has one. If two regions assign authors concurrently, the later write wins.
     */
    public Optional<String> author(String post) {
        return authorRegisters(post).stream()
                .max(Comparator.comparing(named -> named.register().stamp()))
                .map(PresentElement::element);
    }

    /**
     * Decodes the comment in a register. Returns empty if the register is absent or malformed, and reports the latter.
     */
    public Optional<Comment> decodeComment(RegisterKey key, LwwRegister register) {
        try {
            return Comment.in(register);
        } catch (IllegalArgumentException e) {
            unreadable.addMalformed(key);
            return Optional.empty();
        }
    }

    /** Reads a count directly from the store; see {@link Reads#storedEntries}. Blocks. */
    public long storedCount(Subject subject) {
        return reads.storedEntries(subject).count();
    }

    /** Returns every user whose author register for this post is present. */
    public List<PresentElement> authorRegisters(String post) {
        return elementsAfter(new Subject(Relation.AUTHOR, post), "", AUTHORS_MAX);
    }
}
