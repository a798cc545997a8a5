package dev.likewise.replication.link;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.PeerView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the former lives of a node that began with an empty disk: the members with its region and name that do not
 * answer. A member that answers is another node that got the same name by mistake, and it stays.
 *
 * <p>A node decides once for each empty disk. A living node that it retires by mistake starts over and loses nothing.
 * Starting over gives no new decision, so two nodes cannot retire each other for ever. See ADR 0022.
 */
final class FormerLives {
    private final ReplicaId self;
    private final Links links;
    private final long waitMillis;
    private final Runnable whenDone;
    private final Set<ReplicaId> answered = new TreeSet<>();

    /** Since when this node knows each silent namesake and is linked to a peer with data, in ticks. */
    private final Map<ReplicaId, Long> silentSince = new TreeMap<>();

    /** The decision; {@code null} before it. */
    private List<ReplicaId> former;

    private boolean done;

    /** @param waitMillis how long a namesake has to answer */
    FormerLives(ReplicaId self, Links links, long waitMillis, Runnable whenDone) {
        this.self = self;
        this.links = links;
        this.waitMillis = waitMillis;
        this.whenDone = whenDone;
    }

    /** Returns the replicas to retire now. */
    List<ReplicaId> tick(long ticks, MemberTable members) {
        if (former == null) {
            return decide(ticks, members);
        }
        if (!done && anyLink(link -> link.heard.view(0).retired().containsAll(former))) {
            done = true;
            whenDone.run();
        }
        return List.of();
    }

    private List<ReplicaId> decide(long ticks, MemberTable members) {
        answered.addAll(links.peers());
        // An empty peer may not know the former lives. And a silent namesake may have the only copy of the data.
        if (!anyLink(link -> link.heard.views().stream().noneMatch(PeerView::takesNothing))) {
            silentSince.clear();
            return List.of();
        }
        List<ReplicaId> silent = members.namesakes(self).stream()
                .filter(namesake -> !answered.contains(namesake))
                .toList();
        silent.forEach(namesake -> silentSince.putIfAbsent(namesake, ticks));
        if (silent.stream().anyMatch(namesake -> ticks - silentSince.get(namesake) < waitMillis)) {
            return List.of();
        }
        former = silent;
        return former;
    }

    private boolean anyLink(Predicate<Links.Link> test) {
        return links.open().stream().filter(links::isUp).anyMatch(test);
    }
}
