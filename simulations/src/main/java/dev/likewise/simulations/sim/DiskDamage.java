package dev.likewise.simulations.sim;

/**
 * Corruption in the files of one node's store. It freezes the store once it is found, but destroys no rows, because the
 * simulator covers only the decision to rebuild.
 */
final class DiskDamage {
    private static final int LATENT_MAX_MICROS = 10_000_000;
    private static final int VERIFICATION_MAX_MICROS = 500_000;

    enum Kind {
        /** Only a verification or a snapshot finds it. */
        LATENT,
        FOUND,
        /** From its next start on, the node runs on an empty stand-in. */
        UNOPENABLE,
        /** The files are intact again at the next start. */
        TRANSIENT
    }

    private final World world;
    private final SimNode node;

    /** Null while the files are intact. */
    private Kind kind;

    private long sinceMillis;
    private boolean onStandIn;
    private boolean verifying;

    /** The tick at which the last successful verification of this process began. */
    private long verifiedFrom;

    DiskDamage(World world, SimNode node) {
        this.world = world;
        this.node = node;
    }

    void inflict(Kind how) {
        if (kind == null) {
            world.counters.increment(Counters.Counter.DAMAGED);
            world.trace.log(node.index, () -> "DISASTER: " + EventTrace.words(how) + " damage");
            kind = how;
            sinceMillis = world.time.millis();
            if (node.process() != null) {
                node.process().run(this::reveal);
            }
        }
    }

    /** Notes that the node has other files. */
    void clear() {
        kind = null;
    }

    boolean isIntact() {
        return kind == null;
    }

    boolean wasIntactAt(long millis) {
        return kind == null || sinceMillis >= millis;
    }

    boolean isFoundAtStart() {
        return kind == Kind.FOUND || kind == Kind.UNOPENABLE;
    }

    boolean isOnStandIn() {
        return onStandIn;
    }

    void processStarted() {
        kind = kind == Kind.TRANSIENT ? null : kind;
        onStandIn = kind == Kind.UNOPENABLE;
        verifying = false;
        verifiedFrom = Long.MIN_VALUE;
        reveal();
    }

    private void reveal() {
        if (kind == Kind.LATENT) {
            node.process().after(node.process().random.between(LATENT_MAX_MICROS / 2, LATENT_MAX_MICROS), this::find);
        } else if (kind != null) {
            find();
        }
    }

    void find() {
        kind = kind == Kind.LATENT ? Kind.FOUND : kind;
        node.process().storeDamaged();
    }

    /** A verification misses the damage that occurs while it runs. */
    boolean isIntactSince(long ticks) {
        if (verifiedFrom < ticks && !verifying) {
            verifying = true;
            long began = node.clock.now().ticks();
            Runnable pass = () -> {
                verifying = false;
                verifiedFrom = began;
            };
            node.process().after(node.process().random.below(VERIFICATION_MAX_MICROS), isIntact() ? pass : this::find);
        }
        return verifiedFrom >= ticks;
    }
}
