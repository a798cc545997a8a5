package dev.likewise.node.api;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardReader.PresentMember;
import dev.likewise.replication.store.StoredRegister;
import java.util.List;
import java.util.Optional;

/**
 * Reads counts and registers, and reports changes of counts. Safe for all threads. Methods may read the disk, so event loops call
 * them on the read pool, unless {@link #publishedColumns} has the answer.
 */
public interface Reads {
    /**
     * The columns of a subject, summed over its shards. Counts cover durable taps only. Columns of other replicas may be ahead of
     * the registers, because the count lane delivers them before the taps.
     *
     * @return {@link PnVector#EMPTY} if there was never a count
     */
    PnVector columns(Subject subject);

    /** The same from memory only; {@code null} if memory does not have it. Never blocks. */
    PnVector publishedColumns(Subject subject);

    /** The same from the store only. For subjects that are read once, and must not push others out of memory. */
    PnVector storedColumns(Subject subject);

    /**
     * Says that the subjects of these posts in these relations are read next. A gateway then asks for all of them at once.
     * Never blocks.
     */
    default void expect(List<String> posts, int... relations) {}

    /**
     * Says that somebody begins or ends to watch a topic. Each beginning needs its own end. A gateway hears only of the
     * changes that it follows; a node hears of all. Never blocks.
     *
     * @param id the post or the user; empty for {@link Watched#ALL_POSTS}
     */
    default void follow(Watched topic, String id, boolean begins) {}

    /** What can be followed. */
    enum Watched {
        /** All counts and flags of one post. */
        POST,
        /** The likes of one user, and whether that user hides all counts. */
        USER,
        /** The likes of all posts. */
        ALL_POSTS
    }

    /** Sets who is told when counts change, by taps or by other replicas. */
    void watch(CountWatch watch);

    /** The registers of some keys, in the same order. They may be a few milliseconds ahead of durability. */
    List<StoredRegister> registers(List<RegisterKey> keys);

    /** The same without blocking: {@code null} stands for a register that may be on disk only. */
    List<StoredRegister> registersInMemory(List<RegisterKey> keys);

    /**
     * Members of a subject by id, over all its shards. They may be ahead of durability, and behind the counts, because counts
     * arrive first.
     *
     * @param after the last id of the page before; "" for the first page
     * @param max how many at most, from 1 to 1,001
     */
    List<PresentMember> members(Subject subject, String after, int max);

    /** As {@link #members}, in the reverse order; "" begins at the end. */
    List<PresentMember> membersBefore(Subject subject, String before, int max);

    /**
     * The present registers of a member in one relation, such as the likes of a user, newest first; as fresh as
     * {@link #members}.
     *
     * @param after the last row of the page before; empty for the first page
     * @param max how many at most, from 1 to 1,001
     */
    List<MemberRow> rowsOf(String member, int relation, Optional<MemberRow> after, int max);

    /**
     * Registers of one shard in the order of their keys, with tombstones; as fresh as {@link #members}.
     *
     * @param after the last key of the page before; empty for the first page
     * @param max how many at most; fewer come only at the end
     */
    List<KeyedRegister> registersOf(int shard, Optional<RegisterKey> after, int max);

    /** Is told that a displayed value may have changed. Runs on the sync stage, so it must not block. */
    interface CountWatch {
        /** Ignores all changes. */
        CountWatch NONE = new CountWatch() {
            @Override
            public void changed(Subject subject) {}

            @Override
            public void changed(RegisterKey key, boolean present) {}

            @Override
            public void changedAll() {}
        };

        /** The count of a subject may have changed. A read after this call sees the change. */
        void changed(Subject subject);

        /**
         * A like, or another choice of a user, was made or taken back, a like has another reaction, or a comment has a
         * new status. A read after this call sees the new count. Called before {@link #changed(Subject)}.
         */
        void changed(RegisterKey key, boolean present);

        /** The count of any subject may have changed. */
        void changedAll();

        /** A watch that tells this one, and then another one. */
        default CountWatch and(CountWatch second) {
            CountWatch first = this;
            return new CountWatch() {
                @Override
                public void changed(Subject subject) {
                    first.changed(subject);
                    second.changed(subject);
                }

                @Override
                public void changed(RegisterKey key, boolean present) {
                    first.changed(key, present);
                    second.changed(key, present);
                }

                @Override
                public void changedAll() {
                    first.changedAll();
                    second.changedAll();
                }
            };
        }
    }
}
