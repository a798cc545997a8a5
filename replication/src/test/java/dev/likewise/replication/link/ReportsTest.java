package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.crdt.invariants.Seeded;
import dev.likewise.crdt.invariants.Values;
import dev.likewise.replication.link.Reports.ReportedState;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.proto.ShardReport;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.wire.Frames;
import dev.likewise.testkit.Slow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

class ReportsTest {
    private static final int SHARDS = 3;
    private static final ReplicaId B = TestNode.id("b");

    private final Reports.Writer writer = new Reports.Writer();
    private final Reports.Reader reader = new Reports.Reader(SHARDS);

    private static List<ShardView> views(VersionVector... applied) {
        List<ShardView> views = new ArrayList<>();
        for (int shard = 0; shard < SHARDS; shard++) {
            VersionVector vector = shard < applied.length ? applied[shard] : VersionVector.EMPTY;
            views.add(TestNode.view(shard, vector));
        }
        return views;
    }

    private ReportFrame write(MemberTable members, List<ShardView> views) {
        return writer.next(TestNode.at(0), new ReportedState(members, views, false, "", false))
                .build();
    }

    @Test
    void healthIsResentUntilAcknowledged() {
        ReportedState sick = new ReportedState(MemberTable.EMPTY, views(), false, "sick", false);
        writer.next(TestNode.at(0), sick);
        ReportFrame afterALostOne = writer.next(TestNode.at(1), sick).build();
        reader.apply(afterALostOne, 1);
        writer.seen(afterALostOne.getNumber());
        ReportFrame unchanged = writer.next(TestNode.at(2), sick).build();
        reader.apply(unchanged, 2);

        assertThat(unchanged.hasHealth()).isFalse();
        assertThat(reader.health()).isEqualTo("sick");
    }

    @Test
    void watermarkIsPassedOnOnceAndAgainIfItFalls() {
        assertThat(passOn(5_000)).isEqualTo(5_000);
        assertThat(passOn(9_000)).isEqualTo(5_000);
        assertThat(passOn(1_000)).isEqualTo(1_000);
    }

    /** Reports a watermark of another origin, and returns the one that the reader has afterward. */
    private long passOn(long micros) {
        ShardView view = new ShardView(
                0,
                VersionVector.EMPTY,
                VersionVector.EMPTY,
                HybridTimestamp.ZERO,
                HybridTimestamp.ZERO,
                Map.of(B, HybridTimestamp.ofMicros(micros)),
                0);
        ReportFrame report = write(MemberTable.EMPTY, List.of(view));
        reader.apply(report, 1);
        writer.seen(report.getNumber());
        return reader.view(0).receivedUntil().get(B).micros();
    }

    @Test
    void firstReportIsCompleteAndLaterOnesAreIncremental() {
        MemberTable members = MemberTable.EMPTY.with(B, ClusterMember.UNKNOWN);
        ReportFrame first = write(members, views());
        assertThat(first.getShardsList()).hasSize(SHARDS);
        assertThat(first.getMembersList()).hasSize(1);
        assertThat(write(members, views()).getShardsList()).as("not seen yet").hasSize(SHARDS);
        writer.seen(1);
        ReportFrame second = write(members, views());
        assertThat(second.getShardsList()).isEmpty();
        assertThat(second.getMembersList()).isEmpty();
    }

    @Test
    void reportSaysWhetherAShardHasYetToLearnOfARetirement() {
        reader.apply(write(MemberTable.EMPTY.with(B, ClusterMember.UNKNOWN), views()), 1);
        assertThat(reader.last().retiring()).isFalse();

        reader.apply(write(MemberTable.EMPTY.with(B, ClusterMember.UNKNOWN.asRetired()), views()), 2);

        assertThat(reader.last().retiring()).isTrue();
    }

    @Test
    void allMetIsPermanentAndAppliesToEveryShard() {
        reader.apply(write(MemberTable.EMPTY, views()), 1);
        assertThat(reader.views()).noneMatch(PeerView::allPeersContacted);
        writer.seen(1);
        ReportFrame met = writer.next(TestNode.at(2), new ReportedState(MemberTable.EMPTY, views(), true, "", false))
                .build();
        assertThat(met.getShardsList()).isEmpty();
        assertThat(reader.apply(met, 2)).containsExactly(0, 1, 2);
        reader.apply(write(MemberTable.EMPTY, views(VersionVector.EMPTY.with(B, new LogPosition(1, 1)))), 3);
        assertThat(reader.views()).allMatch(PeerView::allPeersContacted);
    }

    @Test
    @Slow
    void lostDuplicatedAndReorderedReportsConverge(TestInfo info) {
        Property.of(info).check(500, random -> {
            Reports.Writer sending = new Reports.Writer();
            Reports.Reader receiving = new Reports.Reader(SHARDS);
            MemberTable members = MemberTable.EMPTY;

            List<ShardView> views = views();
            List<ReportFrame> inFlight = new ArrayList<>();
            for (int step = 0; step < 60; step++) {
                views = changed(views, random);
                members = members.with(
                                Values.REPLICA.draw(random),
                                new ClusterMember(step, List.of("host:" + step), List.of(), random.chance(10)))
                        .with(random.chance(10) ? new ClusterId(1) : ClusterId.NONE);
                inFlight.add(sending.next(TestNode.at(step), new ReportedState(members, views, false, "", false))
                        .build());
                Collections.shuffle(inFlight, new Random(random.anyLong()));
                while (random.coin() && !inFlight.isEmpty()) {
                    receiving.apply(random.coin() ? inFlight.remove(0) : inFlight.get(0), 0);
                }
                if (random.coin()) {
                    sending.seen(receiving.number());
                }
            }
            sending.seen(receiving.number());
            receiving.apply(
                    sending.next(TestNode.at(99), new ReportedState(members, views, false, "", false))
                            .build(),
                    0);
            assertThat(receiving.members()).isEqualTo(members);
            for (ShardView view : views) {
                assertThat(receiving.view(view.shard()).applied()).isEqualTo(view.applied());
                assertThat(receiving.view(view.shard()).includedUntil()).isEqualTo(view.includedUntil());
            }
        });
    }

    /** A shard's report is monotonic, because it describes durable state. */
    private static List<ShardView> changed(List<ShardView> views, Seeded random) {
        return views.stream()
                .map(view -> {
                    VersionVector grown = VersionVector.merge(view.applied(), Values.VERSION_VECTOR.draw(random));
                    return random.chance(30)
                            ? new ShardView(
                                    view.shard(),
                                    grown,
                                    VersionVector.EMPTY,
                                    HybridTimestamp.ZERO,
                                    HybridTimestamp.max(view.includedUntil(), Values.TIME.draw(random)),
                                    Map.of(),
                                    0)
                            : view;
                })
                .toList();
    }

    @Test
    void olderReportIsNotTakenAfterANewerOne() {
        VersionVector one = Values.VERSION_VECTOR.draw(new Seeded(3));
        ReportFrame older = write(MemberTable.EMPTY, views());
        ReportFrame newer = write(MemberTable.EMPTY, views(one));
        assertThat(reader.apply(newer, 0)).hasSize(SHARDS);
        assertThat(reader.apply(older, 0)).isEmpty();
        assertThat(reader.apply(newer, 0)).isEmpty();
        assertThat(reader.view(0).applied()).isEqualTo(one);
    }

    @Test
    void reportsOfUnknownShardsAreRejected() {
        for (int shard : new int[] {-1, SHARDS, Integer.MAX_VALUE}) {
            ReportFrame report = ReportFrame.newBuilder()
                    .setNumber(1)
                    .addShards(ShardReport.newBuilder().setShard(shard))
                    .build();
            assertThatThrownBy(() -> reader.apply(report, 0)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void numbersThatWereNeverSentAcknowledgeNothing() {
        write(MemberTable.EMPTY, views());
        assertThat(writer.seen(0)).isEmpty();
        assertThat(writer.seen(2)).isEmpty();
        assertThat(writer.seen(-1)).isEmpty();
        assertThat(write(MemberTable.EMPTY, views()).getShardsList()).hasSize(SHARDS);
    }

    @Test
    void unacknowledgedReportsAreBounded() {
        for (int i = 0; i < 1_000; i++) {
            write(MemberTable.EMPTY, views());
        }
        assertThat(writer.seen(900)).isEmpty();
        assertThat(writer.seen(1_000)).isPresent();
        assertThat(write(MemberTable.EMPTY, views()).getShardsList()).isEmpty();
    }

    @Test
    void logPositionsRoundTrip() {
        VersionVector vector = Values.VERSION_VECTOR.draw(new Seeded(11));
        assertThat(Frames.vector(Frames.positions(vector))).isEqualTo(vector);
    }
}
