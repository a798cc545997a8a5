package dev.likewise.node.cell;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardReader.PresentMember;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads that count and list only one half of a cell that divides. Safe for all threads. */
final class CellReads implements Reads {
    private final Reads all;
    private final Supplier<RegisterCounts> half;

    /** @param half gives {@code null} while the node has only its own registers; then all reads are the plain ones */
    CellReads(Reads all, Supplier<RegisterCounts> half) {
        this.all = all;
        this.half = half;
    }

    @Override
    public PnVector columns(Subject subject) {
        return columns(subject, Reads::columns, RegisterCounts::columns);
    }

    @Override
    public PnVector publishedColumns(Subject subject) {
        return columns(subject, Reads::publishedColumns, RegisterCounts::columnsInMemory);
    }

    @Override
    public PnVector storedColumns(Subject subject) {
        return columns(subject, Reads::storedColumns, RegisterCounts::columns);
    }

    private PnVector columns(
            Subject subject,
            BiFunction<Reads, Subject, PnVector> plain,
            BiFunction<RegisterCounts, Subject, PnVector> counted) {
        RegisterCounts counts = half.get();
        if (counts != null && isShared(subject)) {
            return counted.apply(counts, subject);
        }
        return counts == null || counts.range().hasPartOf(subject) ? plain.apply(all, subject) : PnVector.EMPTY;
    }

    /** Whether each cell has some members of a subject. Any other subject is whole in one cell. */
    private static boolean isShared(Subject subject) {
        return UserRange.placed(subject) == UserRange.Placed.BY_MEMBER;
    }

    @Override
    public void watch(CountWatch watch) {
        all.watch(watch);
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        return all.registers(keys);
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        return all.registersInMemory(keys);
    }

    @Override
    public List<PresentMember> members(Subject subject, String after, int max) {
        return members(subject, after, max, from -> all.members(subject, from, max));
    }

    @Override
    public List<PresentMember> membersBefore(Subject subject, String before, int max) {
        return members(subject, before, max, from -> all.membersBefore(subject, from, max));
    }

    private List<PresentMember> members(
            Subject subject, String from, int max, Function<String, List<PresentMember>> pages) {
        RegisterCounts counts = half.get();
        if (counts != null && !counts.range().hasPartOf(subject)) {
            return List.of();
        }
        return own(
                max,
                pages.apply(from),
                last -> pages.apply(last.member()),
                one -> new RegisterKey(subject, one.member()));
    }

    @Override
    public List<MemberRow> rowsOf(String member, int relation, Optional<MemberRow> after, int max) {
        return own(
                max,
                all.rowsOf(member, relation, after, max),
                last -> all.rowsOf(member, relation, Optional.of(last), max),
                row -> new RegisterKey(row.subject(), member));
    }

    @Override
    public List<KeyedRegister> registersOf(int shard, Optional<RegisterKey> after, int max) {
        return own(
                max,
                all.registersOf(shard, after, max),
                last -> all.registersOf(shard, Optional.of(last.key()), max),
                KeyedRegister::key);
    }

    /** Reads pages until it has {@code max} own items, because a shorter list tells the caller that no more come. */
    private <T> List<T> own(int max, List<T> first, Function<T, List<T>> pageAfter, Function<T, RegisterKey> keyOf) {
        RegisterCounts counts = half.get();
        if (counts == null) {
            return first;
        }
        List<T> own = new ArrayList<>();
        List<T> page = first;
        while (true) {
            for (T item : page) {
                if (own.size() < max && counts.range().has(keyOf.apply(item))) {
                    own.add(item);
                }
            }
            if (own.size() == max || page.size() < max) {
                return own;
            }
            page = pageAfter.apply(page.get(page.size() - 1));
        }
    }
}
