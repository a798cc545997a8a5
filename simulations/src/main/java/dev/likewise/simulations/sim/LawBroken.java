package dev.likewise.simulations.sim;

/** A law does not hold. Ends the schedule. The message says what was found. */
final class LawBroken extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Stands for all nodes, or for all shards. */
    static final int ANY = -1;

    private final String law;
    private final int node;
    private final int shard;

    /**
     * @param law the law as a sentence
     * @param node the index of the node, or {@link #ANY}
     * @param shard the shard, or {@link #ANY}
     * @param detail what was found
     */
    LawBroken(String law, int node, int shard, String detail) {
        super(detail);
        this.law = law;
        this.node = node;
        this.shard = shard;
    }

    LawBroken(String law, SimNode node, int shard, String detail) {
        this(law, node.index, shard, detail);
    }

    /** Broken by the cluster as a whole. */
    LawBroken(String law, String detail) {
        this(law, ANY, ANY, detail);
    }

    String law() {
        return law;
    }

    int node() {
        return node;
    }

    int shard() {
        return shard;
    }
}
