package dev.likewise.node.api;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoredRegister;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Reads counters and registers, and reports changes to them. Thread-safe.
 *
 * <p>Unless stated otherwise, a method may block on the disk or, on a gateway, on the cells. Event loops therefore try
 * {@link #publishedEntries} and {@link #registersInMemory} first, and call the other methods on the read pool. A failed
 * read throws a {@code StoreException} on a node, and a {@link ServiceException} on a gateway.
 */
public interface Reads {
    /**
     * Returns the PN-counter of a subject, summed over its shards. It reflects only durable writes. The entries of
     * other replicas may be ahead of the registers, because the count lane delivers them before their deltas.
     *
     * @return {@link PnVector#EMPTY} if the subject has never been counted
     */
    PnVector counterEntries(Subject subject);

    /** Like {@link #counterEntries}, but returns {@code null} if the counter is not in memory. Never blocks. */
    PnVector publishedEntries(Subject subject);

    /**
     * Like {@link #counterEntries}, but reads the store itself, which may be ahead by one sync and lacks the count
     * lane's entries.
     */
    PnVector storedEntries(Subject subject);

    /**
     * Like {@link #storedEntries}, for all counted subjects of a relation that belong to the comments of a post. Only a
     * node's own reads support it.
     */
    default Map<Subject, PnVector> storedEntriesUnder(Relation relation, String post) {
        throw new UnsupportedOperationException("only a node can scan its counters");
    }

    /** Serves a counter that a feature computes like a stored one, to gateways and listeners too. Only a node does so. */
    default void derive(DerivedCounter counter) {}

    /** A counter of each post that is computed from other counters and registers of that post. Thread-safe. */
    interface DerivedCounter {
        /** Returns the relation of its subjects. */
        Relation relation();

        /** Returns the counter, or {@code null} if that needs the disk although the call must not block. */
        PnVector entries(Subject subject, boolean mayBlock);

        /** Returns whether a change in this relation may change the counter of its post. */
        boolean dependsOn(Relation relation);
    }

    /**
     * Hints that the subjects of these posts in these relations will be read next, so that a node can read them
     * from its disk, and a gateway from its cells, all at once. On a node, this blocks until they are in memory.
     *
     * @param relations the first is certain to be read, and the others may be
     */
    default void prefetch(List<String> posts, Relation... relations) {}

    /** Like {@link #prefetch}, for one user's registers in these subjects. */
    default void prefetchRegisters(List<String> posts, String user, Relation... relations) {}

    /** Returns whether a read on a gateway has had to do without the data of an unreachable cell. */
    default boolean isPartial() {
        return false;
    }

    /**
     * Lets this read on a gateway use parts of counts that had already expired when their cell became unreachable. The
     * response must then report {@link #freshness}.
     */
    default void allowOutdatedCounts() {}

    /**
     * Returns the freshness of the counts that a read has obtained. On a gateway, they can include old parts.
     *
     * @param before {@link ServerView#freshness} before the read
     */
    default Freshness freshness(Freshness before) {
        return before;
    }

    /**
     * Subscribes to a topic or unsubscribes from it. Subscriptions are counted, so each one must be ended separately. A
     * gateway is notified only of changes to the topics that it subscribes to, whereas a node is notified of all
     * changes. Never blocks.
     *
     * @param id see {@link Watched#idOf}; empty for {@link Watched#ALL_POSTS}
     * @param subscribe true to subscribe, and false to unsubscribe
     */
    default void follow(Watched topic, String id, boolean subscribe) {}

    /** The kinds of topic that can be subscribed to. */
    enum Watched {
        /** All counts and flags of one post, except for its named relations. */
        POST,
        /** One count of a named relation. */
        NAMED,
        /** The likes of one user, and whether that user hides all counts. */
        USER,
        /** The likes of all posts, and all counts of named relations. */
        ALL_POSTS;

        /** Returns the topic that covers the subjects of this relation, or empty if there is none. */
        public static Optional<Watched> of(Relation relation) {
            if (relation.isNamed()) {
                return Optional.of(NAMED);
            }
            if (relation.subject() == Relation.IdType.POST) {
                return Optional.of(POST);
            }
            return relation == Relation.HIDES_COUNTS ? Optional.of(USER) : Optional.empty();
        }

        /**
         * Returns the id of the topic that covers a subject: its post or its user, or the whole subject if it is
         * {@link #NAMED}.
         */
        public static String idOf(Subject subject) {
            return subject.relation().isNamed() ? subject.relation().id() + " " + subject.qualifiedId() : subject.id();
        }

        /**
         * Returns the subject of a {@link #NAMED} topic.
         *
         * @throws IllegalArgumentException if the id is not a result of {@link #idOf}
         */
        public static Subject subjectOf(String id) {
            int space = Math.max(0, id.indexOf(' '));
            return Subject.decode(Integer.parseInt(id.substring(0, space)), id.substring(space + 1));
        }
    }

    /** Sets the listener for counts that change, whether through local writes or through replication. */
    void watch(CountWatch watch);

    /**
     * Returns the registers of the keys, in the same order. They may include writes that will become durable only a few
     * milliseconds later.
     */
    List<StoredRegister> registers(List<RegisterKey> keys);

    /**
     * Returns those of the elements that are present in a subject that one cell holds. A gateway needs a single call.
     *
     * @param elements 1 to 1,001 ids
     */
    default List<PresentElement> elementsAmong(Subject subject, List<String> elements) {
        List<StoredRegister> found = registers(
                elements.stream().map(id -> new RegisterKey(subject, id)).toList());
        return IntStream.range(0, found.size())
                .filter(i -> found.get(i).register().present())
                .mapToObj(i -> new PresentElement(elements.get(i), found.get(i).register()))
                .toList();
    }

    /** Like {@link #registers}, but returns {@code null} for each register that may be only on disk. Never blocks. */
    List<StoredRegister> registersInMemory(List<RegisterKey> keys);

    /**
     * Returns those of the elements that may have a register in a subject, in the same order. It is far cheaper than
     * {@link #registers}, but may rule out none. Never blocks.
     */
    default List<String> possibleElements(Subject subject, List<String> elements) {
        return elements;
    }

    /**
     * Returns a page of a subject's present elements from all its shards, ordered by id. It may include writes that are
     * not durable yet, and may lag behind the count, which is replicated first.
     *
     * @param after the last id of the previous page, or "" for the first page
     * @param max the page size, from 1 to 1,001
     */
    List<PresentElement> elementsAfter(Subject subject, String after, int max);

    /** Like {@link #elementsAfter}, but in reverse order; "" starts at the end. */
    List<PresentElement> elementsBefore(Subject subject, String before, int max);

    /**
     * Returns a page of an element's present registers in one relation, such as the likes of a user, newest first. It
     * is as fresh as {@link #elementsAfter}.
     *
     * @param after the last row of the previous page, or empty for the first page
     * @param max the page size, from 1 to 1,001
     */
    List<ElementRow> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max);

    /** A listener for values that may have changed. It runs within a group commit, so it must not block. */
    interface CountWatch {
        /** Ignores all changes. */
        CountWatch NONE = () -> {};

        /** The count of a subject may have changed. A read after this call sees the change. */
        default void changed(Subject subject) {}

        /**
         * A register, such as a like, was added or removed, or has a new kind, such as another reaction or comment
         * status. A read after this call sees the new count. Called before {@link #changed(Subject)}.
         */
        default void changed(RegisterKey key, boolean present) {}

        /** A register was replaced in any way, and the write is about to be acknowledged. Never called on a gateway. */
        default void replaced(RegisterKey key, LwwRegister before, LwwRegister after) {}

        /** The count of any subject may have changed. */
        void changedAll();

        /** Returns a listener that notifies this one and then {@code second}. */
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
                public void replaced(RegisterKey key, LwwRegister before, LwwRegister after) {
                    first.replaced(key, before, after);
                    second.replaced(key, before, after);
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
