package dev.likewise.node.feature.sample;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.proto.SampleLiker;
import java.util.Comparator;

/**
 * A candidate for the sample of one post.
 *
 * @param kind the reaction
 * @param since the packed timestamp of the like; 0 if the user is followed
 * @param hasUnliked whether the like has replaced an unlike. Such likes rank last, because users could otherwise return
 *     to the front as often as they wish.
 * @param tieBreaker orders likes of the same time, as in an import. It differs between posts, so it favors no user id.
 * @param followIndex the user's position among those whom the viewer follows, or {@link #NOT_FOLLOWED}
 */
public record Liker(String user, int kind, long since, boolean hasUnliked, int tieBreaker, int followIndex) {
    static final int NOT_FOLLOWED = Integer.MAX_VALUE;

    static final Comparator<Liker> NEWEST_FIRST = (a, b) -> compare(a, b, Long.compareUnsigned(b.since, a.since));
    static final Comparator<Liker> OLDEST_FIRST = (a, b) -> compare(a, b, Long.compareUnsigned(a.since, b.since));

    private static int compare(Liker a, Liker b, int byTime) {
        if (a.followIndex != b.followIndex) {
            return Integer.compare(a.followIndex, b.followIndex);
        }
        if (a.hasUnliked != b.hasUnliked) {
            return Boolean.compare(a.hasUnliked, b.hasUnliked);
        }
        return byTime != 0 ? byTime : Integer.compare(a.tieBreaker, b.tieBreaker);
    }

    static Liker of(String post, String user, LwwRegister like, boolean hasUnliked) {
        int tieBreaker = (int) SubjectHash.mix(SubjectHash.of(user) + post.hashCode());
        return new Liker(user, like.kind(), like.since().packed(), hasUnliked, tieBreaker, NOT_FOLLOWED);
    }

    /** The position among the follows decides the rank, so the time of the like is not needed. */
    static Liker followed(String user, int kind, int followIndex) {
        return new Liker(user, kind, 0, false, 0, followIndex);
    }

    public static Liker of(SampleLiker sent) {
        return new Liker(
                sent.getUser(),
                sent.getKind(),
                sent.getSince(),
                sent.getHasUnliked(),
                sent.getTieBreaker(),
                sent.getFollowIndex());
    }

    SampleLiker toMessage() {
        return SampleLiker.newBuilder()
                .setUser(user)
                .setKind(kind)
                .setSince(since)
                .setHasUnliked(hasUnliked)
                .setTieBreaker(tieBreaker)
                .setFollowIndex(followIndex)
                .build();
    }

    boolean isFollowed() {
        return followIndex != NOT_FOLLOWED;
    }
}
