package dev.likewise.node.api;

import dev.likewise.node.json.JsonText.Omit;

/**
 * One link: an entry of {@code /v1/admin/peers}.
 *
 * @param replica the peer's id, or its address while the id is unknown
 * @param region the peer's region; empty while unknown
 * @param address the address that was dialled, or that the peer connected from
 * @param state {@code up}, {@code down} or {@code refused}
 * @param reason why the link is not up; else empty
 * @param dialled whether this side dialled
 * @param lagRecords own records that the peer has not confirmed, over all shards
 * @param lagSeconds age of the oldest of these records; 0 if there are none
 * @param roundTripMicros the shortest of the last pings; −1 if there was none
 * @param clockOffsetMicros the peer's wall clock minus this node's; 0 while unknown
 * @param edgesIn taps in records that were received on this link, known or new
 * @param edgesOut taps in records that were sent; taps that are sent again count again
 */
public record PeerStatus(
        String replica,
        String region,
        String address,
        String state,
        String reason,
        boolean dialled,
        long lagRecords,
        double lagSeconds,
        long roundTripMicros,
        long clockOffsetMicros,
        long bytesIn,
        long bytesOut,
        @Omit(always = true) long edgesIn,
        @Omit(always = true) long edgesOut) {
    public boolean isUp() {
        return state.equals("up");
    }

    /** Whether the peer's id is known. The lag of a peer that never connected is unknown. */
    public boolean isMet() {
        return replica.indexOf('/') >= 0;
    }
}
