package dev.likewise.node.http;

import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Taps;
import dev.likewise.node.http.likes.SessionToken;
import dev.likewise.replication.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** What is done to a node before it is asked. */
final class Givens {
    private static final HybridTimestamp LATER = HybridTimestamp.ofMicros(1_800_000_000_000_000L);

    /** What u1 has who has seen nothing happen. */
    static final String EMPTY_SESSION = SessionToken.encode("u1", Session.EMPTY);
    /** What u1 has who has liked p1 where this node has not heard of it. */
    static final String AHEAD =
            SessionToken.encode("u1", Session.EMPTY.after(new Session.Tap(SubjectHash.of("p1"), LATER, true)));

    private Givens() {}

    static void liked(RunningNode running) {
        running.like("p1", "u1");
    }

    static void likedByThree(RunningNode running) {
        for (String user : new String[] {"u1", "u2", "u3"}) {
            running.like("p1", user);
            running.like("p2", user);
        }
    }

    /** By a region whose clock is ahead. */
    static void likedElsewhereLater(RunningNode running) {
        running.node.hear("p1", "u1", true, LATER);
    }

    static void likedByMany(RunningNode running) {
        running.node.setColumn("p1", new PnCounter(12_345, 0));
    }

    /** The author does not show the count. */
    static void hidden(RunningNode running) {
        running.call(
                "PUT",
                running.uri("/v1/posts/p1/settings"),
                "{\"author\":\"ann\",\"hide_count\":true}",
                "Content-Type",
                "application/json");
    }

    /** u1 wants to see no counts. */
    static void unwanted(RunningNode running) {
        running.call(
                "PUT",
                running.uri("/v1/me/settings?user=u1"),
                "{\"hide_counts\":true}",
                "Content-Type",
                "application/json");
    }

    static void severalReactions(RunningNode running) {
        running.send("PUT", "/v1/posts/p1/comment-settings", "ann", "{\"several_reactions\":true}");
    }

    /** u1 has done all that a feed shows of p1. */
    static void discussed(RunningNode running) {
        running.send("PUT", "/v1/me/likes/p1", "u1", "{\"reaction\":\"❤️\"}");
        running.send("POST", "/v1/posts/p1/comments", "u1", "{\"text\":\"Nice!\"}");
        running.send("PUT", "/v1/me/shares/p1", "u1", "");
    }

    /** A reaction, a base count and a hidden comment, in the log. */
    static void everyKindOfRegister(RunningNode running) {
        Stamp stamp = new Stamp(LATER, FakeNode.SELF);
        Body text = Body.of(1, new byte[] {1});
        FakeEvents log = running.node.events;
        log.tap(0, RegisterKey.like("p1", "u1"), CountingRule.tap(Register.NEVER, 1, 2, Body.NONE, LATER, stamp));
        log.tap(0, RegisterKey.base("p1"), CountingRule.tap(Register.NEVER, 7, LATER, stamp));
        log.tap(
                0,
                new RegisterKey(Subject.comments("p1"), "c"),
                CountingRule.tap(Register.NEVER, 1, 2, text, LATER, stamp));
    }

    static void twoCells(RunningNode running) {
        List<String> urls = List.of("http://127.0.0.1:1");
        running.cell.learn(CellMap.even(Map.of("main", urls, "other", urls)));
    }

    /** No event is kept any more. */
    static void trimmed(RunningNode running) {
        running.node.events.trimAll();
    }

    static void keyUsed(RunningNode running) {
        running.like("p1", "u1", "Idempotency-Key", "k");
    }

    static void keyUsedElsewhere(RunningNode running) {
        running.like("p2", "u1", "Idempotency-Key", "k");
    }

    static void unliked(RunningNode running) {
        running.unlike("p1", "u1");
    }

    static void strictlyRefused(RunningNode running) {
        running.unlike("p1", "u1", "Idempotency-Key", "k", "Prefer", "handling=strict");
    }

    /** The same tap is not answered yet, nor will be. */
    static void keyInFlight(RunningNode running) {
        AtomicBoolean taken = new AtomicBoolean();
        running.node.deliverBy((pending, completion) -> taken.set(true));
        CompletableFuture.runAsync(() -> running.like("p1", "u1", "Idempotency-Key", "k"));
        await().untilTrue(taken);
    }

    static void overloaded(RunningNode running) {
        running.node.accepted = Taps.Accepted.OVERLOADED;
    }

    static void notWritable(RunningNode running) {
        running.node.accepted = Taps.Accepted.NOT_WRITABLE;
    }

    static void busy(RunningNode running) {
        running.node.busy = true;
    }

    static void clockWrong(RunningNode running) {
        running.node.clockWrong = true;
    }

    static void failing(RunningNode running) {
        running.node.failing = true;
    }

    static void unreadable(RunningNode running) {
        running.node.published = false;
        running.node.readFault = new StoreException("no", null);
    }

    static void bug(RunningNode running) {
        RuntimeException fault = new IllegalStateException("a test wants it so");
        fault.setStackTrace(new StackTraceElement[0]);
        running.node.published = false;
        running.node.readFault = fault;
    }
}
