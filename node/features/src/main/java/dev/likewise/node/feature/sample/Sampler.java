package dev.likewise.node.feature.sample;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.service.Blocks;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.replication.proto.SampleQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Executes one {@link SampleQuery} on a node. All methods may block. Not thread-safe. */
public final class Sampler {
    /** The number of likers in a sample. */
    public static final int SIZE = 3;

    /**
     * A search of the store for followed likers ends after this many lookups in vain. They are rare, except while the
     * store rebuilds its filter after a start, when a page would otherwise take thousands.
     */
    static final int FUTILE_LOOKUPS_MAX = 16;

    private final LikerCache cache;
    private final RegisterReader reader;
    private final SampleQuery query;
    private final int candidatesMax;

    /** Followed likers do not take all the places of an exhaustive query, because they may all be blocked. */
    private final int followedMax;

    private final UserRange range;
    private final Follows follows;

    /** @param range the users of this cell; during a split, the store also has outdated likes of others */
    Sampler(LikerCache cache, RegisterReader reader, UserRange range, SampleQuery query, String allFollows) {
        this.cache = cache;
        this.reader = reader;
        this.query = query;
        this.candidatesMax = candidatesMax(query);
        this.followedMax = Math.min(candidatesMax, PostLikers.LISTED);
        this.range = range;
        this.follows = new Follows(allFollows);
    }

    /** Returns how many candidates a cell finds for each post: followed likers, the newest and the oldest. */
    public static int candidatesMax(SampleQuery query) {
        return query.getExhaustive() ? 3 * PostLikers.LISTED : SIZE;
    }

    /** Returns this cell's best likers of the post at an index of the query, regardless of blocks. */
    List<Liker> candidates(int index) {
        return candidates(cache.likersOf(query.getPosts(index)), query.getHidden(index));
    }

    private List<Liker> candidates(PostLikers post, boolean hidden) {
        List<Liker> found = new ArrayList<>(candidatesMax);
        int withViewer = candidatesMax + 1;
        if (!hidden || query.getFollowsApplyToHidden()) {
            post.followed(follows, followedMax + 1)
                    .ifPresentOrElse(
                            followed -> addAll(found, followed, followedMax),
                            () -> addFollowedFromStore(found, post.post()));
        }
        // Polling the newest likers would let anyone count the likes as they arrive.
        if (!hidden && found.size() < candidatesMax) {
            addAll(found, post.newest(withViewer), candidatesMax);
        }
        if (found.size() < candidatesMax) {
            addAll(found, post.oldest(withViewer), candidatesMax);
        }
        return found;
    }

    private void addFollowedFromStore(List<Liker> found, String post) {
        Subject subject = Subject.post(post);
        int futile = 0;
        for (String user : reader.reads().possibleElements(subject, follows.users())) {
            if (found.size() == followedMax || futile == FUTILE_LOOKUPS_MAX) {
                return;
            }
            RegisterKey key = new RegisterKey(subject, user);
            if (range.contains(key) && !Ids.isVisitor(user)) {
                LwwRegister like = reader.register(key);
                if (like.present()) {
                    add(found, Liker.followed(user, like.kind(), follows.users().indexOf(user)));
                } else {
                    futile++;
                }
            }
        }
    }

    private void addAll(List<Liker> found, List<Liker> more, int max) {
        for (int i = 0; i < more.size() && found.size() < max; i++) {
            add(found, more.get(i));
        }
    }

    /** Viewers are never in their own sample, so that a blocked viewer's sample is the same as without the block. */
    private void add(List<Liker> found, Liker liker) {
        for (Liker earlier : found) {
            if (earlier.user().equals(liker.user())) {
                return;
            }
        }
        if (!liker.user().equals(query.getViewer())) {
            found.add(liker);
        }
    }

    /** Returns the author of the post at an index of the query, or "". Only the post's cell knows it. */
    String author(int index) {
        return cache.likersOf(query.getPosts(index)).author(reader::author);
    }

    /** Like the static {@link #choose}, on a node that has all users. */
    Optional<List<Liker>> choose(int index) {
        List<Liker> ranked = rank(query, index, candidates(index));
        return choose(
                query,
                index,
                ranked,
                ranked.isEmpty() ? "" : author(index),
                (user, liker) -> Blocks.exists(reader, user, liker));
    }

    /** Returns those of the candidates of all cells that {@link #choose} may consider, best first. */
    public static List<Liker> rank(SampleQuery query, int index, List<Liker> candidates) {
        List<Liker> ranked = new ArrayList<>(candidates);
        ranked.sort(query.getHidden(index) ? Liker.OLDEST_FIRST : Liker.NEWEST_FIRST);
        return query.getExhaustive() ? ranked : ranked.subList(0, Math.min(SIZE, ranked.size()));
    }

    /**
     * Chooses the sample of a post.
     *
     * @param candidates a result of {@link #rank}
     * @param author "" if the post has none
     * @param hasBlocked tests whether the author or the viewer has blocked a candidate
     * @return empty if the post needs an exhaustive query
     */
    public static Optional<List<Liker>> choose(
            SampleQuery query,
            int index,
            List<Liker> candidates,
            String author,
            BiPredicate<String, String> hasBlocked) {
        boolean hidden = query.getHidden(index);
        BiPredicate<String, Liker> blocks = (user, liker) -> !user.isEmpty() && hasBlocked.test(user, liker.user());
        List<Liker> sample = new ArrayList<>(SIZE);
        for (int i = 0; i < candidates.size() && sample.size() < SIZE; i++) {
            Liker liker = candidates.get(i);
            if (!blocks.test(author, liker) && (hidden || !blocks.test(query.getViewer(), liker))) {
                sample.add(liker);
            } else if (!query.getExhaustive()) {
                return Optional.empty();
            }
        }
        if (hidden) {
            // A short sample would reveal the count, as would refilling it after each of the viewer's blocks.
            boolean isShort = sample.size() < SIZE;
            sample.removeIf(liker -> isShort || blocks.test(query.getViewer(), liker));
        }
        return Optional.of(sample);
    }
}
