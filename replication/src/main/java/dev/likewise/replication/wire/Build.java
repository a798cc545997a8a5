package dev.likewise.replication.wire;

import java.util.OptionalInt;

/**
 * The software on one side of a link, and the protocol versions that it speaks. One number covers the links between
 * nodes and those from gateways (ADR 0070).
 *
 * @param version the release, for operators only
 * @param minProtocol the oldest protocol version
 * @param maxProtocol the newest protocol version, inclusive
 */
public record Build(String version, int minProtocol, int maxProtocol) {
    /** Returns this code under the given release name. */
    public static Build current(String version) {
        return new Build(version, 2, 2);
    }

    public boolean speaks(int protocol) {
        return minProtocol <= protocol && protocol <= maxProtocol;
    }

    /** Returns the highest version that both sides speak, or empty if there is none. */
    public OptionalInt negotiate(Build peer) {
        int highest = Math.min(maxProtocol, peer.maxProtocol);
        return speaks(highest) && peer.speaks(highest) ? OptionalInt.of(highest) : OptionalInt.empty();
    }

    /** Explains a failed negotiation, in words that are correct in the logs of both sides. */
    public String mismatch(Build peer) {
        Build older = maxProtocol < peer.maxProtocol ? this : peer;
        Build newer = maxProtocol < peer.maxProtocol ? peer : this;
        return "no common protocol between " + older + " and " + newer + "; upgrade " + older.version
                + " one minor release at a time, or roll back " + newer.version;
    }

    @Override
    public String toString() {
        return "version " + version + " (protocol " + minProtocol
                + (minProtocol == maxProtocol ? "" : " to " + maxProtocol) + ")";
    }
}
