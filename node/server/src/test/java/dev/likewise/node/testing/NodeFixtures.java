package dev.likewise.node.testing;

import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Subject;
import dev.likewise.node.TestCells;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Writes;
import dev.likewise.node.http.auth.VisitorTokens;
import dev.likewise.node.service.SessionToken;
import dev.likewise.replication.store.StoreException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Setup steps that prepare a node before a request is sent. */
public final class NodeFixtures {
    private static final HybridTimestamp LATER = HybridTimestamp.ofMicros(1_800_000_000_000_000L);

    /** A session of u1 without taps. */
    public static final String EMPTY_SESSION = SessionToken.encode("u1", Session.EMPTY);
    /** A session of u1 with a like and a share of p1 that have not been replicated to this node. */
    public static final String AHEAD = SessionToken.encode(
            "u1", Session.EMPTY.after(tapOnP1(Relation.LIKE)).after(tapOnP1(Relation.named("shares", IdType.POST))));

    private NodeFixtures() {}

    private static Session.Tap tapOnP1(Relation relation) {
        return new Session.Tap(Session.hashOf(new Subject(relation, "p1")), LATER, true);
    }

    public static void liked(RunningNode running) {
        running.like("p1", "u1");
    }

    public static void likedByThree(RunningNode running) {
        for (String user : new String[] {"u1", "u2", "u3"}) {
            running.like("p1", user);
            running.like("p2", user);
        }
    }

    /** Merges a like that another region has just accepted, which supersedes any tap with an age. */
    public static void likedElsewhereLater(RunningNode running) {
        running.node.mergeRemote("p1", "u1", true, running.node.now());
    }

    public static void likedByMany(RunningNode running) {
        running.node.setEntry("p1", new CounterEntry(12_345, 0));
    }

    /** The author hides the count. */
    public static void hidden(RunningNode running) {
        running.call(
                "PUT",
                running.uri("/v1/posts/p1/settings"),
                "{\"author\":\"ann\",\"hide_count\":true}",
                "Content-Type",
                "application/json");
    }

    /** u1 hides all counts. */
    public static void hiddenByViewer(RunningNode running) {
        running.call(
                "PUT",
                running.uri("/v1/me/settings?user=u1"),
                "{\"hide_counts\":true}",
                "Content-Type",
                "application/json");
    }

    /** u1 reacts to, comments on and shares p1, which covers everything that a feed shows. */
    public static void discussed(RunningNode running) {
        running.send("POST", "/v1/posts/p1/likes", "u1", "{\"reaction\":\"❤️\"}");
        running.send("POST", "/v1/posts/p1/comments", "u1", "{\"text\":\"Nice!\"}");
        running.send("PUT", "/v1/me/relations/shares/p1", "u1", "");
    }

    /** Stores a reaction, a follow, a base count and a hidden comment. */
    public static void everyKindOfRegister(RunningNode running) {
        running.node.put(RegisterKey.like("p1", "u1"), 1, 2, Body.NONE);
        running.node.put(
                new RegisterKey(new Subject(Relation.named("follows", IdType.USER), "u2"), "u1"), 1, 0, Body.NONE);
        running.node.put(RegisterKey.base("p1"), 7, 0, Body.NONE);
        running.node.put(new RegisterKey(Subject.comments("p1"), "c"), 1, 2, Body.of(1, new byte[] {1}));
    }

    /** Stores a reaction, a follow, a follower, a report and an adopted visitor of {@code u1}. */
    public static void everyKindOfUserRecord(RunningNode running) {
        everyKindOfRegister(running);
        Map.of(
                        new RegisterKey(new Subject(Relation.named("follows", Relation.IdType.USER), "u1"), "u3"),
                                Body.NONE,
                        new RegisterKey(Subject.reports("p", "c"), "u1"), new CommentReport("rude", 0).body(),
                        new RegisterKey(new Subject(Relation.ADOPTED_BY, "v"), VisitorTokens.adopterHash("v", "u1")),
                                Body.NONE)
                .forEach((key, body) -> running.node.put(key, 1, 0, body));
    }

    public static void twoCells(RunningNode running) {
        running.cell.mergeMap(TestCells.firstMap(MemoryNode.SELF, "main", "other"));
    }

    /** Trims all events from the log. */
    public static void trimmed(RunningNode running) {
        running.node.trimLogs();
    }

    public static void keyUsed(RunningNode running) {
        running.like("p1", "u1", "Idempotency-Key", "k");
    }

    public static void keyUsedElsewhere(RunningNode running) {
        running.like("p2", "u1", "Idempotency-Key", "k");
    }

    public static void unliked(RunningNode running) {
        running.unlike("p1", "u1");
    }

    public static void strictlyRejected(RunningNode running) {
        running.unlike("p1", "u1", "Idempotency-Key", "k", "Prefer", "handling=strict");
    }

    /** Submits the same tap and never completes it. */
    public static void keyInFlight(RunningNode running) {
        AtomicBoolean taken = new AtomicBoolean();
        running.node.deliverBy((pending, completion) -> taken.set(true));
        CompletableFuture.runAsync(() -> running.like("p1", "u1", "Idempotency-Key", "k"));
        await().untilTrue(taken);
        running.startTimers();
    }

    public static void overloaded(RunningNode running) {
        running.node.accepted = Writes.SubmitResult.OVERLOADED;
    }

    public static void notWritable(RunningNode running) {
        running.node.accepted = Writes.SubmitResult.NOT_WRITABLE;
    }

    public static void busy(RunningNode running) {
        running.node.busy = true;
    }

    public static void clockWrong(RunningNode running) {
        running.node.clockWrong = true;
    }

    public static void failing(RunningNode running) {
        running.node.failing = true;
    }

    public static void unreadable(RunningNode running) {
        running.node.published = false;
        running.node.readFault = new StoreException("no", null);
    }

    public static void bug(RunningNode running) {
        RuntimeException fault = new IllegalStateException("injected by the test");
        fault.setStackTrace(new StackTraceElement[0]);
        running.node.published = false;
        running.node.readFault = fault;
    }

    public static void joining(RunningNode running) {
        running.node.joining = true;
        running.node.members = running.node.members.with(ClusterId.foundedBy(MemoryNode.OTHER));
    }
}
