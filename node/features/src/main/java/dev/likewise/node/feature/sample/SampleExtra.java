package dev.likewise.node.feature.sample;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.service.LikerSample;
import dev.likewise.node.service.Pages.UserEntry;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import dev.likewise.replication.proto.SampleQuery;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** {@code with=sample} on a node or a gateway: decides what a caller may see, and writes the result. Immutable. */
public final class SampleExtra implements LikerSample {
    private static final int POSTS_MAX = 50;

    private static final String FOLLOWS = "follows";

    private static final byte[] SAMPLE = JsonBytes.ascii(",\"sample\":[");
    private static final byte[] USER = JsonBytes.ascii("{\"user\":");
    private static final byte[] REACTION = JsonBytes.ascii(",\"reaction\":");
    private static final byte[] FOLLOWED = JsonBytes.ascii(",\"followed\":true");

    /** Executes queries, as part of a read in the sense of {@link RegisterReader#runCold}. */
    public interface Source {
        /** Returns the result of {@link Sampler#choose} for each post. */
        List<Optional<List<Liker>>> samples(RegisterReader reader, SampleQuery query, Client client);
    }

    private final SharedServices shared;
    private final Source source;

    /** The viewer and the follows of one request. */
    private final SampleQuery viewer;

    public SampleExtra(SharedServices shared, Source source) {
        this(shared, source, SampleQuery.newBuilder().setFollows("").build());
    }

    private SampleExtra(SharedServices shared, Source source, SampleQuery viewer) {
        this.shared = shared;
        this.source = source;
        this.viewer = viewer;
    }

    /** Returns an empty sample for each post. */
    static List<Optional<List<Liker>>> nobody(SampleQuery query) {
        return Collections.nCopies(query.getPostsCount(), Optional.of(List.of()));
    }

    @Override
    public FeatureName feature() {
        return FeatureName.SAMPLE;
    }

    @Override
    public String name() {
        return "sample";
    }

    @Override
    public int postsMax() {
        return POSTS_MAX;
    }

    @Override
    public PostExtra forRequest(Request request, Optional<List<String>> inBody) {
        Optional<List<String>> follows = inBody.map(ids -> JsonBody.checkedIds(FOLLOWS, ids, Follows.MAX).stream()
                .distinct()
                .toList());
        if (follows.isEmpty() && request.query().has(FOLLOWS)) {
            follows = Optional.of(request.query().ids(FOLLOWS, Follows.MAX));
        }
        return forCaller(request.caller(), follows);
    }

    /**
     * Follows ask whether particular users like a post, so they apply only for callers who may list its likers. Those
     * of a request can name anybody at no cost, which would let an end user add up a hidden count.
     */
    private SampleExtra forCaller(Caller caller, Optional<List<String>> follows) {
        if (!shared.visibility().allows(caller, Relation.LIKE, Visibility.View.USER_SAMPLE)) {
            return new SampleExtra(shared, (reader, query, client) -> nobody(query));
        }
        String user = Objects.requireNonNullElse(caller.user(), "");
        boolean mayList = shared.visibility().allows(caller, Relation.LIKE, Visibility.View.MEMBERSHIP);
        SampleQuery.Builder query = SampleQuery.newBuilder()
                .setViewer(user)
                .setFollowsApplyToHidden(Visibility.allowsProbingHidden(caller) || follows.isEmpty());
        if (mayList && follows.isPresent()) {
            query.setFollows(Follows.encode(follows.get()));
        } else if (!mayList || user.isEmpty() || shared.relations().follows().isEmpty()) {
            query.setFollows("");
        }
        return new SampleExtra(shared, source, query.build());
    }

    @Override
    public Appender read(RegisterReader reader, List<String> posts, String user, Session session, Client client) {
        return new Appender() {
            private List<List<Liker>> samples;

            @Override
            public void prepare(boolean[] hidden) {
                samples = samples(reader, posts, hidden, client);
            }

            @Override
            public void append(JsonBytes json, int index, boolean hidden) {
                appendSample(json, samples.get(index));
            }
        };
    }

    @Override
    public List<UserEntry> ofHiddenCount(RegisterReader reader, Request request, String post) {
        if (!shared.services().isEnabled(feature())) {
            return List.of();
        }
        return forCaller(request.caller(), Optional.of(List.of()))
                .samples(reader, List.of(post), new boolean[] {true}, request.chargedTo())
                .get(0)
                .stream()
                .map(liker -> new UserEntry(
                        liker.user(),
                        Optional.of(shared.reactions().name(liker.kind())),
                        Instant.ofEpochMilli(new HybridTimestamp(liker.since()).millis())))
                .toList();
    }

    /** Few candidates are blocked, so only the posts that have such a candidate pay for an exhaustive query. */
    private List<List<Liker>> samples(RegisterReader reader, List<String> posts, boolean[] hidden, Client client) {
        SampleQuery.Builder query = viewer.toBuilder().addAllPosts(posts);
        for (boolean isHidden : hidden) {
            query.addHidden(isHidden);
        }
        List<Optional<List<Liker>>> samples = source.samples(reader, query.build(), client);

        SampleQuery.Builder exhaustive = viewer.toBuilder().setExhaustive(true);
        for (int i = 0; i < hidden.length; i++) {
            if (samples.get(i).isEmpty()) {
                exhaustive.addPosts(posts.get(i)).addHidden(hidden[i]);
            }
        }
        Iterator<Optional<List<Liker>>> repeated = exhaustive.getPostsCount() == 0
                ? Collections.emptyIterator()
                : source.samples(reader, exhaustive.build(), client).iterator();
        return samples.stream()
                .map(sample -> sample.or(repeated::next).orElseThrow())
                .toList();
    }

    private void appendSample(JsonBytes json, List<Liker> sample) {
        json.raw(SAMPLE);
        for (int i = 0; i < sample.size(); i++) {
            Liker liker = sample.get(i);
            (i == 0 ? json : json.raw(',')).raw(USER).string(liker.user());
            json.raw(REACTION).string(shared.reactions().name(liker.kind()));
            (liker.isFollowed() ? json.raw(FOLLOWED) : json).raw('}');
        }
        json.raw(']');
    }
}
