package dev.likewise.node.http;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardReader.PresentMember;
import dev.likewise.replication.store.StoredRegister;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * One of two cells over a {@link FakeNode}. It takes and shows only the registers of its own users. So a gateway that
 * asks the wrong cell, or leaves one out, gives a wrong answer.
 */
final class FakeHalf implements Taps, Reads {
    private final FakeNode node;
    private final UserRange range;

    FakeHalf(FakeNode node, UserRange range) {
        this.node = node;
        this.range = range;
    }

    @Override
    public Accepted submit(PendingTap tap) {
        return range.has(tap.key()) ? node.submit(tap, range) : Accepted.MISDIRECTED;
    }

    @Override
    public UserRange range() {
        return range;
    }

    @Override
    public boolean isBusy() {
        return node.isBusy();
    }

    @Override
    public boolean knowsAge(TapRequest.Age age) {
        return node.knowsAge(age);
    }

    @Override
    public Optional<String> refusal() {
        return node.refusal();
    }

    @Override
    public PnVector columns(Subject subject) {
        return node.columns(subject, range);
    }

    @Override
    public PnVector publishedColumns(Subject subject) {
        return node.publishedColumns(subject, range);
    }

    @Override
    public PnVector storedColumns(Subject subject) {
        return columns(subject);
    }

    @Override
    public void watch(CountWatch watch) {
        node.watch(watch, range);
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        return own(keys, node.registers(keys));
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        return own(keys, node.registersInMemory(keys));
    }

    private List<StoredRegister> own(List<RegisterKey> keys, List<StoredRegister> found) {
        return IntStream.range(0, keys.size())
                .mapToObj(i -> range.has(keys.get(i)) ? found.get(i) : StoredRegister.of(Register.NEVER, 1))
                .toList();
    }

    @Override
    public List<PresentMember> members(Subject subject, String after, int max) {
        return own(subject, node.members(subject, after, Integer.MAX_VALUE), max);
    }

    @Override
    public List<PresentMember> membersBefore(Subject subject, String before, int max) {
        return own(subject, node.membersBefore(subject, before, Integer.MAX_VALUE), max);
    }

    private List<PresentMember> own(Subject subject, List<PresentMember> all, int max) {
        return all.stream()
                .filter(one -> range.has(new RegisterKey(subject, one.member())))
                .limit(max)
                .toList();
    }

    @Override
    public List<MemberRow> rowsOf(String member, int relation, Optional<MemberRow> after, int max) {
        return node.rowsOf(member, relation, after, Integer.MAX_VALUE).stream()
                .filter(row -> range.has(new RegisterKey(row.subject(), member)))
                .limit(max)
                .toList();
    }

    @Override
    public List<KeyedRegister> registersOf(int shard, Optional<RegisterKey> after, int max) {
        return node.registersOf(shard, after, Integer.MAX_VALUE).stream()
                .filter(row -> range.has(row.key()))
                .limit(max)
                .toList();
    }
}
