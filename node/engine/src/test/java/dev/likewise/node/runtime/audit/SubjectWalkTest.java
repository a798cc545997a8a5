package dev.likewise.node.runtime.audit;

import static dev.likewise.node.runtime.audit.FakeAuditedNode.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.audit.Pacer.Cancellation;
import dev.likewise.node.work.TimeShare;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.StoredRegister;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SubjectWalkTest {
    private final MemoryNodeStore store = MemoryNodeStore.create(1);

    /** Records the counter entries and the number of registers of each subject. */
    private static final class Seen implements SubjectWalk.Visitor {
        private final NavigableMap<Subject, String> subjects = new TreeMap<>();
        private Subject subject;
        private PnVector counterEntries;
        private int registers;

        @Override
        public void begin(Subject next, PnVector held) {
            assertThat(subject).isNull();
            subject = next;
            counterEntries = held;
            registers = 0;
        }

        @Override
        public void registers(List<KeyedRegister> some) {
            assertThat(some).allMatch(row -> row.key().subject().equals(subject));
            registers += some.size();
        }

        @Override
        public void end() {
            assertThat(subjects.isEmpty() || subjects.lastKey().compareTo(subject) < 0)
                    .isTrue();
            subjects.put(subject, counterEntries.raw() + "/" + registers);
            subject = null;
        }
    }

    private NavigableMap<Subject, String> walk() {
        Seen seen = new Seen();
        try (ShardReadSnapshot readSnapshot = store.shard(0).readSnapshot()) {
            Optional<Subject> last = Optional.empty();
            do {
                last = new SubjectWalk(readSnapshot, pacer()).range(last, 2, seen);
            } while (last.isPresent());
        }
        return seen.subjects;
    }

    private String one(Subject subject) {
        Seen seen = new Seen();
        try (ShardReadSnapshot readSnapshot = store.shard(0).readSnapshot()) {
            new SubjectWalk(readSnapshot, pacer()).one(subject, seen);
        }
        return seen.subjects.get(subject);
    }

    private static Pacer pacer() {
        return new Pacer(new TimeShare(100), System::nanoTime, new Cancellation(), rows -> {});
    }

    @Test
    void emptyShardHasNoSubjects() {
        assertThat(walk()).isEmpty();
        assertThat(one(Subject.post("p"))).isEqualTo("0/0");
    }

    @Test
    void eachSubjectIsSeenOnceWithAllItHas() {
        SplittableRandom random = new SplittableRandom(42);
        NavigableMap<Subject, String> expected = new TreeMap<>();
        for (int post = 0; post < 60; post++) {
            Subject subject = Subject.post("p" + random.nextInt(1_000));
            // Some have only counter entries, some only registers, and some more than one page of registers.
            int entries = random.nextInt(3) == 0 ? 0 : 1 + random.nextInt(50);
            int registers = random.nextInt(3) == 0 ? 0 : random.nextInt(10) == 0 ? 2_500 : random.nextInt(40);
            if (expected.containsKey(subject) || entries + registers == 0) {
                continue;
            }
            CommitBuilder draft = CommitBuilder.of(store, 0);
            for (int member = 0; member < registers; member++) {
                draft.put(new RegisterKey(subject, "u" + member), StoredRegister.NONE, CommitBuilder.liked(SELF, 1));
            }
            draft.counterEntry(subject, SELF, new CounterEntry(entries, 0)).commit();
            expected.put(subject, entries + "/" + registers);
        }
        assertThat(expected).hasSizeGreaterThan(30);
        assertThat(walk()).isEqualTo(expected);
        expected.forEach((subject, what) -> assertThat(one(subject)).isEqualTo(what));
    }

    @Test
    void moreEntriesThanAreReadAtATimeAreAllSeen() {
        CommitBuilder draft = CommitBuilder.of(store, 0);
        for (int i = 0; i < 2_345; i++) {
            draft.counterEntry(Subject.post("p" + i), SELF, new CounterEntry(1, 0));
        }
        draft.commit();
        assertThat(walk()).hasSize(2_345);
    }
}
