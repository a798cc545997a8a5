package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.DigestFrame;
import dev.likewise.replication.proto.DigestFrame.Phase;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.ChunkBuilder;
import dev.likewise.replication.wire.Frames;
import dev.likewise.replication.wire.Message;
import dev.likewise.replication.wire.Message.DigestScope;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Anti-entropy finds, reports and repairs differences injected into stores, and changes nothing else. */
class AntiEntropyTest implements TestCluster.Listener {
    private static final ReplicaId A = TestReplica.id("a");
    private static final ReplicaId B = TestReplica.id("b");
    private static final ReplicaId C = TestReplica.id("c");
    private static final long DIGEST_MILLIS = 10_000;
    private static final long GIVE_UP_MILLIS = 5_000;

    private record At(ReplicaId replica, StepOutcome.ReplicaFault fault) {}

    private final TestCluster cluster = new TestCluster(this);
    private final List<At> repairs = new ArrayList<>();
    private final List<At> faults = new ArrayList<>();
    private final List<TestCluster.Message> sent = new ArrayList<>();

    @Override
    public void sent(TestCluster.Message message) {
        sent.add(message);
    }

    @Override
    public void fault(ReplicaId at, StepOutcome.ReplicaFault fault) {
        (fault.kind() == StepOutcome.ReplicaFault.Kind.COUNT_REPAIRED ? repairs : faults).add(new At(at, fault));
    }

    private void start(ReplicaId... ids) {
        start(PurgeSettings.STANDARD, new Rules(), ids);
    }

    private void start(PurgeSettings purge, Rules rules, ReplicaId... ids) {
        ReplicaSettings standard = ReplicaSettings.STANDARD;
        ReplicaSettings settings = new ReplicaSettings(
                standard.maxClockDriftMicros(),
                standard.windowBytes(),
                standard.pullBytes(),
                standard.relayGraceMillis(),
                standard.resendMillis(),
                standard.deltaBytes(),
                standard.retention(),
                purge,
                new SnapshotSettings(7, 2, 2_000, GIVE_UP_MILLIS, 2),
                standard.lane(),
                DIGEST_MILLIS);
        for (ReplicaId id : ids) {
            cluster.add(new TestReplica(id, settings, rules));
        }
        for (int i = 0; i < ids.length; i++) {
            for (int j = i + 1; j < ids.length; j++) {
                cluster.link(ids[i], ids[j]);
            }
        }
    }

    /** Gives a and b a hundred likes of several posts, some of them unliked at the other replica. */
    private void twoWithLikes() {
        start(A, B);
        someLikes();
    }

    private void someLikes() {
        for (int i = 0; i < 100; i++) {
            cluster.step(i % 2 == 0 ? A : B, Steps.like("p" + i % 5, "u" + i));
        }
        cluster.deliverAll();
        for (int i = 0; i < 20; i++) {
            cluster.step(A, Steps.unlike("p" + i % 5, "u" + i));
        }
        cluster.deliverAll();
    }

    private void passAndDeliver(long millis) {
        for (long left = millis; left > 0; left -= 1_000) {
            cluster.pass(1_000);
            cluster.deliverAll();
        }
    }

    private void digest() {
        passAndDeliver(DIGEST_MILLIS);
    }

    private long sent(Frame.KindCase kind) {
        return sent.stream()
                .filter(message -> message.frame().getKindCase() == kind)
                .count();
    }

    private void plant(ReplicaId at, RegisterKey key, StoredRegister stored) {
        cluster.get(at).draft().put(key, stored).commit();
    }

    private void lose(ReplicaId at, RegisterKey key) {
        plant(at, key, StoredRegister.NONE);
    }

    private static RegisterKey key(int user) {
        return RegisterKey.like("p" + user % 5, "u" + user);
    }

    private String found(ReplicaId at) {
        List<At> here =
                faults.stream().filter(fault -> fault.replica().equals(at)).toList();
        assertThat(here).as("faults at %s of %s", at, faults).hasSize(1);
        assertThat(here.get(0).fault().kind()).isEqualTo(StepOutcome.ReplicaFault.Kind.DIGEST_DIFFERS);
        return here.get(0).fault().detail();
    }

    /** The registers that all replicas must have. A repaired tombstone may have a later log position. */
    private NavigableMap<RegisterKey, LwwRegister> compared(ReplicaId at) {
        NavigableMap<RegisterKey, LwwRegister> registers = new TreeMap<>();
        cluster.get(at).storedRegisters().forEach((key, stored) -> registers.put(key, stored.register()));
        registers.values().removeIf(register -> !new Rules().isCompared(register));
        return registers;
    }

    private void assertSame() {
        assertThat(compared(B)).isEqualTo(compared(A)).isNotEmpty();
    }

    private void assertQuietAfterward() {
        faults.clear();
        repairs.clear();
        sent.clear();
        digest();
        assertThat(repairs).isEmpty();
        assertThat(faults).isEmpty();
        assertThat(sent(Frame.KindCase.DIGEST)).isPositive();
        assertThat(sent(Frame.KindCase.DIGEST_ROWS)).isZero();
    }

    @Test
    void shardsThatAreEqualExchangeHashesAndNothingElse() {
        twoWithLikes();
        digest();

        assertThat(sent(Frame.KindCase.DIGEST))
                .as("two requests that cross, one acceptance, two digests and two announcements")
                .isEqualTo(7);
        assertThat(sent(Frame.KindCase.DIGEST_ROWS)).isZero();
        assertThat(faults).isEmpty();
        passAndDeliver(5 * DIGEST_MILLIS);
        assertThat(sent(Frame.KindCase.DIGEST))
                .as("one anti-entropy round per interval")
                .isEqualTo(7 * 6);
    }

    @Test
    void lostRegisterIsReportedAndRestored() {
        twoWithLikes();
        LwwRegister before = cluster.get(B).register(key(31));
        lose(B, key(31));
        digest();

        assertThat(found(B))
                .contains("1 of 64 buckets")
                .contains("1 missing or older here, repaired from the peer, of p1");
        assertThat(found(A)).contains("1 of 64 buckets").contains("nothing was missing or older here");
        assertThat(cluster.get(B).register(key(31))).isEqualTo(before);
        assertSame();
        assertQuietAfterward();
    }

    @Test
    void anEvenNumberOfLossesOnBothSidesIsFound() {
        twoWithLikes();
        List<Integer> lostAtA = List.of(40, 52);
        List<Integer> lostAtB = List.of(41, 53, 66, 78);
        lostAtA.forEach(user -> lose(A, key(user)));
        lostAtB.forEach(user -> lose(B, key(user)));
        for (int i = 0; i < 3; i++) {
            digest();
        }

        lostAtA.forEach(
                user -> assertThat(cluster.get(A).register(key(user)).present()).isTrue());
        lostAtB.forEach(
                user -> assertThat(cluster.get(B).register(key(user)).present()).isTrue());
        assertSame();
        assertQuietAfterward();
    }

    @Test
    void duplicatedRegistersAreDetected() {
        twoWithLikes();
        StoredRegister doubled = cluster.get(B).storedRegisters().get(key(30));
        RegisterKey one = RegisterKey.like("p0", "copy-1");
        RegisterKey other = RegisterKey.like("p0", "copy-2");
        plant(B, one, doubled);
        plant(B, other, doubled);
        digest();
        digest();

        assertThat(faults.stream().map(At::replica)).contains(A, B);
        assertThat(faults)
                .anySatisfy(at -> assertThat(at.fault().detail())
                        .contains("2 missing or older here, repaired from the peer, of p0"));
        assertSame();
    }

    @Test
    void anOlderRegisterIsReplacedAndTheCorrectionIsLogged() {
        start(A, B);
        cluster.step(A, Steps.like("p", "u"));
        StoredRegister likedByA = cluster.get(A).storedRegisters().get(RegisterKey.like("p", "u"));
        cluster.partition(A, B);
        cluster.step(B, Steps.like("p", "u"));
        cluster.link(A, B);
        cluster.deliverAll();
        long end = cluster.get(A).applied(A);
        plant(A, RegisterKey.like("p", "u"), likedByA);
        digest();

        assertThat(found(A)).contains("1 missing or older here, repaired from the peer, of p");
        assertThat(cluster.get(A).register(RegisterKey.like("p", "u")))
                .isEqualTo(cluster.get(B).register(RegisterKey.like("p", "u")));
        assertThat(cluster.get(A).applied(A))
                .as("a correction is written as a delta")
                .isEqualTo(end + 1);
        assertThat(cluster.get(A).counterEntry("p", A).net())
                .as("the like that had lost is not subtracted twice")
                .isZero();
    }

    @Test
    void conflictUnderTheSameStampIsRepaired() {
        twoWithLikes();
        LwwRegister right = cluster.get(B).register(key(33));
        LwwRegister flipped = new LwwRegister(right.stamp(), false, Credits.NONE);
        plant(B, key(33), StoredRegister.of(flipped, 1));
        LwwRegister credited =
                new LwwRegister(right.stamp(), true, right.credits().plus(A, 1).plus(B, -1));
        plant(A, key(33), StoredRegister.of(credited, 1));
        digest();

        assertThat(found(A)).contains("nothing was missing or older here");
        assertThat(found(B)).contains("repaired from the peer, of p3");
        assertThat(cluster.get(B).register(key(33))).isEqualTo(credited);
        assertSame();
        assertQuietAfterward();
    }

    @Test
    void creditsAloneMakeADifference() {
        twoWithLikes();
        LwwRegister right = cluster.get(B).register(key(35));
        LwwRegister moved =
                new LwwRegister(right.stamp(), true, right.credits().plus(A, 1).plus(B, -1));
        plant(B, key(35), StoredRegister.of(moved, 1));
        digest();

        assertThat(List.of(found(A), found(B)))
                .satisfiesOnlyOnce(detail -> assertThat(detail).contains("repaired from the peer, of p0"));
        assertSame();
    }

    @Test
    void aLostUnlikeDoesNotBringTheLikeBackToTheOthers() {
        start(A, B);
        cluster.step(A, Steps.like("p", "u"));
        cluster.deliverAll();
        StoredRegister liked = cluster.get(B).storedRegisters().get(RegisterKey.like("p", "u"));
        cluster.step(A, Steps.unlike("p", "u"));
        cluster.deliverAll();
        plant(B, RegisterKey.like("p", "u"), liked);
        cluster.step(A, Steps.like("p", "other"));
        cluster.deliverAll();
        digest();

        assertThat(found(B)).contains("1 missing or older here, repaired from the peer, of p");
        assertThat(cluster.get(A).register(RegisterKey.like("p", "u")).present())
                .isFalse();
        assertThat(cluster.get(B).register(RegisterKey.like("p", "u")).present())
                .isFalse();
    }

    @Test
    void purgedTombstonesAreNeitherADifferenceNorRestored() {
        twoWithLikes();
        cluster.step(A, Steps.unlike("p1", "nobody"));
        cluster.deliverAll();
        lose(B, RegisterKey.like("p1", "nobody"));
        digest();
        assertThat(faults).isEmpty();

        // It is transferred if another register in its bucket differs.
        RegisterKey neighbor = neighborOf(RegisterKey.like("p1", "nobody"));
        plant(A, neighbor, StoredRegister.of(register(A), 0));
        digest();
        assertThat(found(B)).contains("1 missing or older here, repaired from the peer, of p1");
        assertThat(cluster.get(B).register(RegisterKey.like("p1", "nobody")).isNever())
                .isTrue();
    }

    private static RegisterKey neighborOf(RegisterKey key) {
        for (int i = 0; ; i++) {
            RegisterKey other = RegisterKey.like("p1", "neighbor" + i);
            if (DigestScan.bucketOf(other) == DigestScan.bucketOf(key)) {
                return other;
            }
        }
    }

    private static LwwRegister register(ReplicaId by) {
        return new LwwRegister(
                new Stamp(HybridTimestamp.ofMicros(TestCluster.START_MICROS), by), true, Credits.of(by, 1));
    }

    @Test
    void faultNamesAFewPostsAndCountsAllDifferences() {
        twoWithLikes();
        RegisterKey first = RegisterKey.like("stray", "who");
        List<RegisterKey> strays = new ArrayList<>();
        for (int i = 0; strays.size() < 15; i++) {
            RegisterKey stray = RegisterKey.like("stray" + i, "who");
            if (DigestScan.bucketOf(stray) == DigestScan.bucketOf(first)) {
                strays.add(stray);
            }
        }
        strays.forEach(stray -> plant(A, stray, StoredRegister.of(register(A), 0)));
        digest();

        String found = found(B);
        assertThat(found).contains("15 missing or older here").endsWith("…");
        assertThat(strays.stream()
                        .filter(stray -> found.contains(stray.subject().id() + ",")))
                .hasSize(10);
        assertSame();
    }

    /** What is found is logged. */
    @Test
    void faultContainsNoUserIds() {
        twoWithLikes();
        plant(A, RegisterKey.like("p1", "liker-7"), StoredRegister.of(register(A), 0));
        plant(
                A,
                new RegisterKey(new Subject(Relation.HIDES_COUNTS, "shy-7"), Relation.FLAG),
                StoredRegister.of(register(A), 0));
        digest();

        assertThat(found(B))
                .contains(" missing or older here, repaired from the peer")
                .doesNotContain("liker-7", "shy-7");
        assertSame();
    }

    @Test
    void atMostFourBucketsAreExchangedPerSessionAndTheRestFollowSoon() {
        twoWithLikes();
        for (int user = 20; user < 40; user++) {
            lose(B, key(user));
        }
        passAndDeliver(2_000);
        assertThat(found(B)).contains("left for the next session");
        digest();

        assertSame();
        assertQuietAfterward();
    }

    @Test
    void responderAcceptsOnlyWhenItHasTheDeltasOfTheInitiator() {
        twoWithLikes();
        cluster.step(A, Steps.like("p1", "in flight"));
        cluster.step(B, Steps.like("p1", "news"));

        assertThat(cluster.step(B, request(A)).sends()).isEmpty();
        cluster.deliverAll();
        assertThat(last(B, Phase.ACCEPT))
                .map(accept -> Frames.vector(accept.getAppliedList()))
                .contains(cluster.get(B).view().applied());
    }

    @Test
    void declinedRequestIsRetriedSoon() {
        twoWithLikes();
        long declined = asked().frame().getDigest().getSession();
        cluster.step(A, new Input.Received(B, Message.Digest.abort(declined)));
        cluster.take(B, A);
        passAndDeliver(2_000);

        assertThat(last(A, Phase.HASHES)).isPresent();
        assertThat(last(B, Phase.HASHES)).isPresent();
    }

    @Test
    void lateAbortDoesNotEndAnotherSession() {
        twoWithLikes();
        lose(A, key(31));
        TestCluster.Message request = asked();
        cluster.step(A, new Input.Received(B, Message.Digest.abort(session() - 1)));
        cluster.take(B, A);
        cluster.deliver(request);
        cluster.deliverAll();

        assertSame();
    }

    @Test
    void initiatorGivesUpInsteadOfRetainingDeltasWithoutLimit() {
        twoWithLikes();
        asked();
        int bodyBytes = 4_000;
        int writes = 0;
        while (last(A, Phase.ABORT).isEmpty() && writes < 1_000) {
            cluster.step(A, Steps.change(key(100 + writes++), CountingRule.put(0, Body.of(0, new byte[bodyBytes]))));
        }

        assertThat(writes * bodyBytes).isBetween(ShardAtCut.DELTA_BYTES_MAX * 9 / 10, ShardAtCut.DELTA_BYTES_MAX);
    }

    @Test
    void repairDoesNotUndoAnUnlikeAfterTheCut() {
        twoWithLikes();
        lose(B, key(30));
        TestCluster.Message rows = dropRows();
        cluster.step(B, Steps.unlike("p0", "u30"));
        cluster.deliver(rows);
        cluster.deliverAll();

        assertThat(found(B)).contains("nothing was missing or older here");
        assertThat(cluster.get(B).register(key(30)).isTombstone()).isTrue();
        assertSame();
    }

    private Input request(ReplicaId from) {
        return new Input.Received(
                from,
                new Message.Digest(0, Phase.REQUEST, cluster.get(from).view().applied(), List.of()));
    }

    private Optional<DigestFrame> last(ReplicaId from, Phase phase) {
        return sent.stream()
                .filter(message ->
                        message.from().equals(from) && message.frame().hasDigest())
                .map(message -> message.frame().getDigest())
                .filter(digest -> digest.getPhase() == phase)
                .reduce((earlier, later) -> later);
    }

    /** Returns the id of the last session that a has requested. */
    private long session() {
        return last(A, Phase.REQUEST).orElseThrow().getSession();
    }

    @Test
    void lostChunkEndsTheSessionAndTheNextOneRepairs() {
        twoWithLikes();
        lose(B, key(31));
        dropRows();
        passAndDeliver(GIVE_UP_MILLIS + 4_000);

        assertThat(faults)
                .filteredOn(at -> at.replica().equals(A))
                .extracting(at -> at.fault().detail().endsWith("aborted before completion"))
                .containsExactly(true, false);
        assertThat(cluster.get(B).register(key(31)).present()).isTrue();
        assertQuietAfterward();
    }

    /** Runs anti-entropy up to its first chunk, and drops that chunk. */
    private TestCluster.Message dropRows() {
        for (int i = 0; i < 1_000; i++) {
            for (ReplicaId from : List.of(A, B)) {
                ReplicaId to = from.equals(A) ? B : A;
                Optional<TestCluster.Message> next = cluster.take(from, to);
                if (next.isPresent() && next.get().frame().hasDigestRows()) {
                    return next.get();
                }
                next.ifPresent(cluster::deliver);
                cluster.step(from);
            }
            cluster.pass(i % 100 == 0 ? 1_000 : 0);
        }
        throw new AssertionError("no chunk in a thousand steps");
    }

    @Test
    void aLinkThatBreaksInTheExchangeEndsIt() {
        twoWithLikes();
        lose(B, key(31));
        dropRows();
        cluster.partition(A, B);

        assertThat(found(A)).contains("aborted before completion");
        cluster.link(A, B);
        cluster.deliverAll();
        faults.clear();
        digest();
        digest();
        assertThat(cluster.get(B).register(key(31)).present()).isTrue();
    }

    @Test
    void rowsThatCannotBeReadEndTheExchange() {
        twoWithLikes();
        lose(B, key(31));
        dropRows();
        int bucket = DigestScan.bucketOf(key(31));
        StepOutcome garbled = cluster.step(
                B, new Input.Received(A, new Message.DigestRows(session(), bucket, true, new byte[] {1, 2, 3})));

        assertThat(garbled.faults())
                .extracting(StepOutcome.ReplicaFault::kind)
                .containsExactly(
                        StepOutcome.ReplicaFault.Kind.SNAPSHOT_UNREADABLE,
                        StepOutcome.ReplicaFault.Kind.DIGEST_DIFFERS);
    }

    @Test
    void unsolicitedRowsAreIgnored() {
        twoWithLikes();
        ChunkBuilder rows = new ChunkBuilder();
        rows.register(RegisterKey.like("p1", "forged"), register(A));
        int bucket = DigestScan.bucketOf(RegisterKey.like("p1", "forged"));
        StepOutcome outcome =
                cluster.step(B, new Input.Received(A, new Message.DigestRows(0, bucket, true, rows.build())));

        assertThat(outcome.commit()).isEmpty();
        assertThat(outcome.sends()).isEmpty();
    }

    @Test
    void rowsOfAnotherBucketAreIgnored() {
        twoWithLikes();
        lose(B, key(31));
        dropRows();
        RegisterKey forged = RegisterKey.like("p1", "forged");
        assertThat(DigestScan.bucketOf(forged)).isNotEqualTo(DigestScan.bucketOf(key(31)));
        ChunkBuilder rows = new ChunkBuilder();
        rows.register(forged, register(A));
        StepOutcome outcome = cluster.step(
                B,
                new Input.Received(
                        A, new Message.DigestRows(session(), DigestScan.bucketOf(forged), true, rows.build())));

        assertThat(outcome.sends()).isEmpty();
        assertThat(cluster.get(B).register(forged).isNever()).isTrue();
    }

    @Test
    void nothingIsComparedWhileASnapshotIsPending() {
        twoWithLikes();
        cluster.step(B, new Input.Received(A, new Message.Trimmed(C, 5)));
        assertThat(cluster.get(B).view().pending()).isTrue();
        sent.clear();
        StepOutcome response = cluster.step(B, request(A));

        assertThat(response.sends()).containsExactly(new StepOutcome.Send(A, Message.Digest.abort(0)));
    }

    @Test
    void nothingIsPurgedDuringAntiEntropy() {
        start(new PurgeSettings(0, 1, 100), new Rules(), A, B);
        cluster.step(A, Steps.like("p1", "u1"));
        cluster.deliverAll();
        RegisterKey gone = RegisterKey.like("p1", "nobody");
        assertThat(asked().frame().hasDigest()).isTrue();
        cluster.step(A, Steps.unlike("p1", "nobody"));
        cluster.step(B, Steps.deltas(A, Steps.log(cluster.get(A), A)));
        cluster.pass(4_000);
        assertThat(cluster.get(A).register(gone).isTombstone()).isTrue();
        passAndDeliver(GIVE_UP_MILLIS + 2_000);

        assertThat(cluster.get(A).register(gone).isNever()).isTrue();
    }

    /** It enters the purge queue at the session's cut, which a sweep may have passed in the meantime. */
    @Test
    void restoredTombstoneIsPurged() {
        start(new PurgeSettings(4_000 * DIGEST_MILLIS, 1, 100), new Rules(), A, B);
        RegisterKey gone = RegisterKey.like("p1", "nobody");
        cluster.step(A, Steps.like("p1", "nobody"));
        StoredRegister like = cluster.get(A).reader().register(gone);
        cluster.step(A, Steps.unlike("p1", "nobody"));
        cluster.deliverAll();
        plant(B, gone, like);
        cluster.deliver(asked());
        cluster.step(A, Steps.like("p1", "u1"));
        cluster.step(B, Steps.deltas(A, Steps.log(cluster.get(A), A)));
        cluster.pass(2_000);
        digest();
        assertThat(cluster.get(B).register(gone).isTombstone()).isTrue();
        passAndDeliver(8 * DIGEST_MILLIS);

        assertThat(cluster.get(B).register(gone).isNever()).isTrue();
    }

    /** Advances time until a sends b a digest request, and intercepts the request. */
    private TestCluster.Message asked() {
        for (int i = 0; i < 5; i++) {
            cluster.pass(1_000);
            Optional<TestCluster.Message> asked = cluster.take(A, B);
            if (asked.isPresent()) {
                return asked.get();
            }
        }
        throw new AssertionError("a has not asked");
    }

    @Test
    void threeReplicasFindWhatOneOfThemHasLost() {
        start(A, B, C);
        for (int i = 0; i < 60; i++) {
            cluster.step(List.of(A, B, C).get(i % 3), Steps.like("p" + i % 5, "u" + i));
        }
        cluster.deliverAll();
        lose(C, key(31));
        for (int i = 0; i < 4; i++) {
            digest();
        }

        assertThat(cluster.get(C).register(key(31)).present()).isTrue();
        assertThat(faults)
                .isNotEmpty()
                .allSatisfy(
                        at -> assertThat(at.fault().kind()).isEqualTo(StepOutcome.ReplicaFault.Kind.DIGEST_DIFFERS));
        faults.clear();
        passAndDeliver(3 * DIGEST_MILLIS);
        assertThat(faults).isEmpty();
    }

    @Test
    void sessionCompletesOnItsReadSnapshotWhileTapsContinue() {
        twoWithLikes();
        cluster.pass(1_000);
        cluster.pass(1_000);
        for (int i = 0; i < 50; i++) {
            cluster.step(i % 2 == 0 ? A : B, Steps.like("p1", "news" + i));
        }
        cluster.deliverAll();

        assertThat(faults).isEmpty();
        assertThat(sent(Frame.KindCase.DIGEST)).isGreaterThanOrEqualTo(2);
    }

    @Test
    void pacedPeerKeepsTheSessionAlive() {
        twoWithLikes();
        TestReplica b = cluster.get(B);
        DigestScope scope = new DigestScope(DigestFrame.Purpose.PASS, Optional.empty(), Optional.empty(), 0);
        b.step(
                Steps.at(1_000),
                new Input.Received(
                        A, new Message.Digest(7, Phase.REQUEST, b.view().applied(), List.of(), scope)),
                new Input.Proceed());
        Message.Digest busy = b.step(Steps.at(1_000 + GIVE_UP_MILLIS / 2), new Input.Tick()).sends().stream()
                .map(StepOutcome.Send::message)
                .filter(Message.Digest.class::isInstance)
                .map(Message.Digest.class::cast)
                .findFirst()
                .orElseThrow();
        assertThat(busy.phase()).isEqualTo(Phase.BUSY);
        cluster.freeze(B);
        asked();

        for (int i = 0; i < 5; i++) {
            cluster.step(
                    A, new Input.Received(B, new Message.Digest(session(), Phase.BUSY, busy.applied(), List.of())));
            cluster.pass(GIVE_UP_MILLIS / 2);
        }

        assertThat(last(A, Phase.HASHES)).isPresent();
        assertThat(last(A, Phase.ABORT)).isEmpty();
    }

    @Test
    void signOfLifeNamesNoCutThatIsNotAppliedYet() {
        twoWithLikes();
        asked();
        TestReplica a = cluster.get(A);
        TestReplica b = cluster.get(B);
        long now = DIGEST_MILLIS;
        Message first = b.step(Steps.at(now), Steps.like("p1", "arrives"))
                .sends()
                .get(0)
                .message();
        b.step(Steps.at(now), Steps.like("p1", "in flight"));
        Message accept = new Message.Digest(session(), Phase.ACCEPT, b.view().applied(), List.of());
        a.step(Steps.at(now), new Input.Received(B, accept), new Input.Received(B, first));

        assertThat(a.step(Steps.at(now + GIVE_UP_MILLIS / 2), new Input.Tick()).sends())
                .noneMatch(send -> send.message() instanceof Message.Digest);
    }

    @Test
    void peerThatIsBusyWithAnEndedSessionIsToldToStop() {
        twoWithLikes();

        cluster.step(
                A,
                new Input.Received(
                        B,
                        new Message.Digest(7, Phase.BUSY, cluster.get(B).view().applied(), List.of())));

        assertThat(last(A, Phase.ABORT)).map(DigestFrame::getSession).contains(7L);
    }

    // ---- counts ----

    @Test
    void restoredRegisterIsNotCountedTwice() {
        twoWithLikes();
        lose(B, key(31));

        digest();

        assertCounts(16, A, B);
    }

    private void assertCounts(long expected, ReplicaId... replicas) {
        for (ReplicaId id : replicas) {
            assertThat(cluster.get(id).counterEntries("p1").count())
                    .as("at %s", id)
                    .isEqualTo(expected);
            cluster.get(id).audit();
        }
    }

    private void damageEntry(ReplicaId at, ReplicaId owner, CounterEntry entry) {
        // The store lets an entry shrink only by purging it.
        for (CounterEntry next : List.of(new CounterEntry(99, 99), CounterEntry.ZERO, entry)) {
            cluster.get(at)
                    .draft()
                    .counterEntry(Subject.post("p1"), owner, next)
                    .commit();
        }
    }

    /** The entry of a is (10, 4). The like at the end shows that no peer is left with a copy that hides it. */
    @ParameterizedTest
    @CsvSource({"a,0,0", "a,99,4", "a,10,99", "a,6,0", "b,0,0", "b,99,4", "b,10,99", "c,16,10", "c,11,0"})
    void wrongEntryOrCopyIsRepairedOnce(String at, long positive, long negative) {
        start(A, B, C);
        someLikes();
        damageEntry(TestReplica.id(at), A, new CounterEntry(positive, negative));

        passAndDeliver(2 * DIGEST_MILLIS);

        assertCounts(16, A, B, C);
        assertThat(faults).isEmpty();
        assertThat(repairs).extracting(At::replica).isNotEmpty().doesNotHaveDuplicates();
        cluster.step(A, Steps.like("p1", "next"));
        cluster.deliverAll();
        assertCounts(17, A, B, C);
        assertQuietAfterward();
    }

    @Test
    void writeToALostEntryIsRepairedBeforeTheNextPass() {
        twoWithLikes();
        passAndDeliver(2_000);
        damageEntry(A, A, CounterEntry.ZERO);
        cluster.step(A, Steps.like("p1", "next"));

        passAndDeliver(3_000);

        assertCounts(17, A, B);
    }

    /** The two sides reach the limit of the range in different subjects. */
    @Test
    void recheckRestoresASubjectThatHasLostAllRegistersAndReadsNoOther() {
        twoWithLikes();
        RegisterKey only = RegisterKey.like("p1a", "u");
        cluster.step(B, Steps.like("p1a", "u"));
        passAndDeliver(3_000);
        lose(B, only);
        lose(B, key(32));

        cluster.step(B, new Input.Recheck(only.subject()));
        passAndDeliver(2_000);

        assertThat(found(B)).contains("1 of 64 buckets").endsWith("of p1a");
        assertThat(cluster.get(B).counterEntries("p1a").count()).isOne();
        assertThat(cluster.get(B).counterEntries("p2").count()).isEqualTo(16);
    }

    // ---- branches hidden by a snapshot ----

    /** As if a snapshot had advanced a's applied vector past a position in c's log. */
    private void leaveBehind() {
        start(A, B, C);
        someLikes();
        cluster.step(C, Steps.like("p1", "c"));
        cluster.deliverAll();
        cluster.get(A)
                .draft()
                .state(state -> state.withForks(ForkTips.NONE, ForkTips.NONE.with(C, new LogPosition(1, 7))))
                .commit();
        cluster.restart(A, () -> cluster.get(A).restart());
        cluster.link(A, B);
        cluster.link(A, C);
        cluster.deliverAll();
    }

    private ForkTips unproven() {
        return cluster.get(A).reader().state().unproven();
    }

    @Test
    void matchingAllMembersDisprovesAFork() {
        leaveBehind();
        assertThat(unproven()).isNotEqualTo(ForkTips.NONE);
        passAndDeliver(DIGEST_MILLIS / 2);

        assertThat(unproven()).isEqualTo(ForkTips.NONE);
        assertThat(faults).isEmpty();
    }

    /** A third member whose ticks come first could otherwise keep one of the two busy at every tick. */
    @Test
    void proofContinuesWithTheNextMemberWithoutWaitingForATick() {
        leaveBehind();
        sent.clear();
        cluster.step(A, new Input.Tick());
        cluster.deliverAll();

        assertThat(sent)
                .filteredOn(
                        message -> message.from().equals(A) && message.frame().hasDigest())
                .extracting(TestCluster.Message::to)
                .contains(B, C);
    }

    @Test
    void differenceWithOneMemberIndicatesAFork() {
        leaveBehind();
        plant(A, RegisterKey.like("p1", "branch"), StoredRegister.of(register(C), 0));
        passAndDeliver(DIGEST_MILLIS / 2);

        assertThat(faults)
                .anySatisfy(at -> assertThat(at.fault().kind()).isEqualTo(StepOutcome.ReplicaFault.Kind.FORKED))
                .filteredOn(at -> at.fault().kind() == StepOutcome.ReplicaFault.Kind.FORKED)
                .allSatisfy(at -> assertThat(at.fault().origin()).isEqualTo(C));
        assertThat(unproven()).as("until c is retired").isNotEqualTo(ForkTips.NONE);
    }

    /** All registers of the branch have since been replaced, but its counter entry remains. */
    @Test
    void mismatchedCounterEntryIndicatesAFork() {
        leaveBehind();
        CounterEntry right = cluster.get(A).counterEntry("p1", C);
        cluster.get(A)
                .draft()
                .counterEntry(Subject.post("p1"), C, new CounterEntry(right.positive(), right.negative() + 1))
                .commit();
        passAndDeliver(DIGEST_MILLIS / 2);

        assertThat(faults)
                .isNotEmpty()
                .allSatisfy(at -> assertThat(at.fault().kind()).isEqualTo(StepOutcome.ReplicaFault.Kind.FORKED))
                .allSatisfy(at -> assertThat(at.fault().origin()).isEqualTo(C));
    }

    @Test
    void counterEntryWithoutRegistersIndicatesAFork() {
        leaveBehind();
        cluster.get(A)
                .draft()
                .counterEntry(Subject.post("gone"), C, new CounterEntry(1, 0))
                .commit();
        passAndDeliver(DIGEST_MILLIS / 2);

        assertThat(faults)
                .anySatisfy(at -> assertThat(at.fault().kind()).isEqualTo(StepOutcome.ReplicaFault.Kind.FORKED));
    }

    @Test
    void nothingIsProvenWhileAMemberIsUnreachable() {
        leaveBehind();
        cluster.partition(A, C);
        passAndDeliver(DIGEST_MILLIS);
        assertThat(unproven()).isNotEqualTo(ForkTips.NONE);
        cluster.link(A, C);
        passAndDeliver(DIGEST_MILLIS);
        assertThat(unproven()).isEqualTo(ForkTips.NONE);
    }

    // ---- choice of partner ----

    private static boolean rejects(StepOutcome outcome, ReplicaId peer) {
        return outcome.sends().stream()
                .anyMatch(send -> send.to().equals(peer)
                        && send.message() instanceof Message.Digest digest
                        && digest.phase() == Phase.ABORT);
    }

    /** Each waits for the next. */
    @Test
    void cycleOfRequestsIsEventuallyBroken() {
        start(A, B, C);
        someLikes();
        int rejected = 0;
        for (int round = 0; round < 40; round++) {
            sent.clear();
            for (int second = 0; second < 60 && last(B, Phase.REQUEST).isEmpty(); second++) {
                cluster.pass(1_000);
            }
            ReplicaId partner = sent.stream()
                    .filter(message -> message.from().equals(B))
                    .reduce((earlier, later) -> later)
                    .orElseThrow()
                    .to();
            ReplicaId third = partner.equals(A) ? C : A;
            StepOutcome atB = cluster.step(B, request(third));
            assertThat(rejects(atB, third)).isNotEqualTo(rejects(atB, partner));
            rejected += rejects(atB, third) ? 1 : 0;
        }

        assertThat(rejected).isBetween(8, 32);
    }

    @Test
    void aLostDeletionIsFoundAndWinsOverTheLaterStamp() {
        start(A, B);
        RegisterKey key = new RegisterKey(new Subject(Relation.COMMENT, "p"), "c");
        cluster.step(
                A,
                Steps.change(key, new Comment(CommentStatus.VISIBLE, "ann", "first").add(HybridTimestamp.ofMicros(1))));
        cluster.deliverAll();
        cluster.step(A, Steps.change(key, Comment.delete()));
        cluster.step(B, Steps.change(key, new Comment(CommentStatus.VISIBLE, "ann", "second").edit()));
        LwwRegister edited = cluster.get(B).register(key);
        cluster.deliverAll();
        plant(B, key, StoredRegister.of(edited, 0));

        digest();

        assertThat(found(B)).contains("1 missing or older here");
        cluster.assertAgreement();
        assertThat(Comment.in(cluster.get(B).register(key))).contains(Comment.DELETED);
    }

    @Test
    void aBodyThatDiffersUnderTheSameStampIsRepaired() {
        start(A, B);
        cluster.step(A, Steps.change(key(1), CountingRule.put(0, Body.of(0, new byte[] {1}))));
        cluster.deliverAll();
        LwwRegister held = cluster.get(B).register(key(1));
        plant(
                B,
                key(1),
                StoredRegister.of(
                        new LwwRegister(held.stamp(), true, held.credits(), held.since(), Body.of(0, new byte[] {2})),
                        0));

        digest();

        assertThat(found(A)).contains("repaired from the peer, of p1");
        assertSame();
    }

    @Test
    void aDateThatDiffersUnderTheSameStampIsRepaired() {
        twoWithLikes();
        LwwRegister held = cluster.get(B).register(key(33));
        HybridTimestamp earlier = HybridTimestamp.ofMicros(held.since().micros() - 1);
        plant(B, key(33), StoredRegister.of(new LwwRegister(held.stamp(), true, held.credits(), earlier), 0));

        digest();

        assertThat(faults).extracting(At::replica).containsExactlyInAnyOrder(A, B);
        assertThat(found(A)).contains("repaired from the peer, of p3");
        assertSame();
    }
}
