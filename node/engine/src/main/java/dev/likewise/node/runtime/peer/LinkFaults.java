package dev.likewise.node.runtime.peer;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.Faults.LinkFault.Direction;
import dev.likewise.node.api.Faults.LinkFault.State;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Faults that the development and chaos modes inject into this node's links. Thread-safe.
 *
 * <p>A fault acts on frames, not on sockets, and applies to existing and new connections as soon as {@link #put}
 * returns. During a partition in either direction a new connection passes nothing, because TCP cannot connect over a
 * one-way link. When the last partition heals, connections that lost frames are closed and redialed.
 *
 * <p>The node behind a configured address is unknown until first contact, so one {@code Hello} may reach it despite a
 * partition.
 */
public final class LinkFaults {
    private final Directory directory;
    private final LongSupplier ticks;
    private final Runnable changed;
    private volatile Map<String, PeerFault> active = Map.of();

    /**
     * @param directory resolves the names of peers
     * @param ticks monotonic time in milliseconds
     * @param changed runs after each change, on the thread that made the change
     */
    LinkFaults(Directory directory, LongSupplier ticks, Runnable changed) {
        this.directory = directory;
        this.ticks = ticks;
        this.changed = changed;
    }

    /**
     * Sets the fault on the link to a node, or on the links to all known nodes of a region. It replaces the previous
     * fault in that direction. A fault without any effect heals the link.
     *
     * @param peer a replica id, {@code region/node}, a node name or a region
     * @throws IllegalArgumentException if it names no peer, or peers of several regions
     */
    public void put(String peer, LinkFault fault) {
        // A partition must remain healable after the node behind it has been retired.
        active.keySet().forEach(directory::addNode);
        List<String> nodes = directory.resolve(peer);
        synchronized (this) {
            Map<String, PeerFault> next = new HashMap<>(active);
            nodes.forEach(node -> set(next, node, of(node).with(fault, ticks.getAsLong())));
            active = Map.copyOf(next);
        }
        changed.run();
    }

    /**
     * Removes all faults from a link.
     *
     * @throws IllegalArgumentException as {@link #put}
     */
    public void heal(String peer) {
        put(peer, PeerFault.OPEN);
    }

    /** Returns the active faults, sorted by {@code region/node}. */
    public NavigableMap<String, List<LinkFault>> active() {
        NavigableMap<String, List<LinkFault>> shown = new TreeMap<>();
        active.forEach((node, fault) -> shown.put(node, fault.list()));
        return shown;
    }

    /** Removes expired faults. Runs at each tick. */
    void expire() {
        if (active.isEmpty()) {
            return;
        }
        boolean any;
        synchronized (this) {
            long now = ticks.getAsLong();
            Map<String, PeerFault> next = new HashMap<>();
            active.forEach((node, fault) -> set(next, node, fault.at(now)));
            any = !next.equals(active);
            active = Map.copyOf(next);
        }
        if (any) {
            changed.run();
        }
    }

    private static void set(Map<String, PeerFault> faults, String node, PeerFault fault) {
        if (fault.isNone()) {
            faults.remove(node);
        } else {
            faults.put(node, fault);
        }
    }

    /** The faults on the link to a node. */
    PeerFault of(String node) {
        return active.getOrDefault(node, PeerFault.NONE);
    }

    /** Returns the nodes that are partitioned in either direction. */
    Set<String> partitionedNodes() {
        Map<String, PeerFault> now = active;
        return now.keySet().stream()
                .filter(node -> now.get(node).isPartitioned())
                .collect(Collectors.toUnmodifiableSet());
    }

    Directory directory() {
        return directory;
    }

    /**
     * The faults on the link to one node.
     *
     * @param in the fault on incoming frames; {@link #OPEN} if none
     * @param inUntil when that fault expires, in ticks
     * @param out the fault on outgoing frames; {@link #OPEN} if none
     * @param outUntil when that fault expires, in ticks
     */
    record PeerFault(LinkFault in, long inUntil, LinkFault out, long outUntil) {
        /** Lets everything pass. */
        static final LinkFault OPEN = new LinkFault(Direction.BOTH, State.OPEN, 0, 0, 0, 0, 0);

        static final PeerFault NONE = new PeerFault(OPEN, Long.MAX_VALUE, OPEN, Long.MAX_VALUE);

        /** A copy in which a fault replaces the previous one in its direction. */
        PeerFault with(LinkFault fault, long now) {
            long until = fault.forMillis() == 0 ? Long.MAX_VALUE : now + fault.forMillis();
            LinkFault put = passesAll(fault) ? OPEN : fault;
            boolean putIn = fault.direction() != Direction.OUT;
            boolean putOut = fault.direction() != Direction.IN;
            return new PeerFault(
                    putIn ? put : in, putIn ? until : inUntil, putOut ? put : out, putOut ? until : outUntil);
        }

        /** A copy without the expired faults. */
        PeerFault at(long now) {
            boolean inOver = now >= inUntil;
            boolean outOver = now >= outUntil;
            return new PeerFault(
                    inOver ? OPEN : in,
                    inOver ? Long.MAX_VALUE : inUntil,
                    outOver ? OPEN : out,
                    outOver ? Long.MAX_VALUE : outUntil);
        }

        boolean isNone() {
            return passesAll(in) && passesAll(out);
        }

        boolean isPartitioned() {
            return in.partitioned() || out.partitioned();
        }

        /** For display: one fault if both directions have the same, else one for each direction. */
        List<LinkFault> list() {
            if (in.equals(out)) {
                return passesAll(in) ? List.of() : List.of(in);
            }
            return Stream.of(directed(in, Direction.IN), directed(out, Direction.OUT))
                    .filter(fault -> !passesAll(fault))
                    .toList();
        }

        private static LinkFault directed(LinkFault fault, Direction direction) {
            return new LinkFault(
                    direction,
                    fault.state(),
                    fault.delayMillis(),
                    fault.jitterMillis(),
                    fault.loss(),
                    fault.bytesPerSecond(),
                    fault.forMillis());
        }

        static boolean passesAll(LinkFault fault) {
            return !fault.partitioned()
                    && fault.delayMillis() == 0
                    && fault.jitterMillis() == 0
                    && fault.loss() == 0
                    && fault.bytesPerSecond() == 0;
        }
    }

    /**
     * The known nodes and their addresses. A node's name is {@code region/node}, because a fault belongs to a link and
     * outlives an incarnation. Thread-safe.
     */
    static final class Directory {
        private final String self;
        private final Set<String> nodes = ConcurrentHashMap.newKeySet();
        private final Map<String, String> nodesByAddress = new ConcurrentHashMap<>();
        private final Map<SocketAddress, String> nodesBySocket = new ConcurrentHashMap<>();

        Directory(ReplicaId self, MemberTable members) {
            this.self = self.fullName();
            members(members);
        }

        /** Adds the nodes of active members. Removes nodes whose replicas are all retired. */
        void members(MemberTable members) {
            members.retired().forEach(replica -> nodes.remove(replica.fullName()));
            for (ReplicaId replica : members.active()) {
                addNode(replica.fullName());
                members.get(replica).gossip().forEach(address -> nodesByAddress.put(address, replica.fullName()));
            }
        }

        /** Adds a node, unless it is this node. */
        void addNode(String node) {
            if (!node.equals(self)) {
                nodes.add(node);
            }
        }

        /** Records which node responded at a dialed address. */
        void addNodeAt(String node, String address, SocketAddress socket) {
            addNode(node);
            nodesByAddress.put(address, node);
            nodesBySocket.put(socket, node);
        }

        boolean knows(String node) {
            return nodes.contains(node);
        }

        /** The node at a dialed address; {@code null} if unknown. */
        String at(String address, SocketAddress socket) {
            String node = nodesByAddress.get(address);
            return node != null ? node : nodesBySocket.get(socket);
        }

        /**
         * Resolves a name to one node, or to all peers in a region.
         *
         * @param name a replica id, {@code region/node}, a node name or a region
         * @throws IllegalArgumentException if it matches no peer, or peers in several regions
         */
        List<String> resolve(String name) {
            List<String> matches = nodes.stream()
                    .filter(node -> names(node).anyMatch(name::equals))
                    .sorted()
                    .toList();
            if (matches.stream().map(node -> node.split("/")[0]).distinct().count() == 1) {
                return matches;
            }
            String replicaOf = name.replaceFirst("^([^/]*/[^/]*)/[^/]*$", "$1");
            if (nodes.contains(replicaOf)) {
                return List.of(replicaOf);
            }
            String known = nodes.isEmpty()
                    ? "it has no known peers yet"
                    : "its peers are " + String.join(", ", new TreeSet<>(nodes));
            if (!matches.isEmpty()) {
                throw new IllegalArgumentException("'" + name + "' matches several peers of " + self
                        + ": specify one of " + String.join(", ", matches));
            }
            if (replicaOf.equals(self) || names(self).anyMatch(name::equals)) {
                throw new IllegalArgumentException("'" + name + "': that is this node itself; " + known);
            }
            throw new IllegalArgumentException("'" + name + "' is not a peer of " + self + ": " + known);
        }

        private static Stream<String> names(String node) {
            int slash = node.indexOf('/');
            return Stream.of(node, node.substring(0, slash), node.substring(slash + 1));
        }
    }
}
