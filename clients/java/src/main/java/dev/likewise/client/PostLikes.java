package dev.likewise.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.client.UserClient.Detail;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a feed shows of one post. The components after {@code behind} are empty unless the lookup has asked for their
 * {@link UserClient.Detail}.
 *
 * @param count the number of likes; empty if the author or the user hides it, or if it is unavailable
 * @param display the count rounded for display, such as {@code 12.3K}
 * @param approx whether {@code display} is rounded
 * @param liked whether the user likes the post; false without a user, and if that is unavailable
 * @param asOf the count includes the taps of all regions up to this time; empty if the node has never had a
 *     report from some member, so that any of its taps may be missing
 * @param behind the regions whose writes are more than five seconds late
 * @param reactions the number of users for each reaction
 * @param ownReactions the user's reaction, or nothing if the user does not like the post
 * @param commentCount the number of visible comments and replies
 * @param comments the two highest-ranked comments
 * @param relations the state of the post in each relation whose targets are posts
 * @param viewers the number of unique viewers, with a standard error of 0.8%
 * @param sample up to three other likers: those whom the user follows, and then the newest
 * @param unavailable what a gateway has omitted because a cell is unreachable: {@code count}, {@code liked}, {@code
 *     comments} or {@code viewers}
 */
public record PostLikes(
        OptionalLong count,
        Optional<String> display,
        boolean approx,
        boolean liked,
        Optional<Instant> asOf,
        List<String> behind,
        Map<String, Long> reactions,
        @JsonProperty("mine") List<String> ownReactions,
        OptionalLong commentCount,
        List<Comment> comments,
        Map<String, RelationState> relations,
        @JsonProperty("viewers_approx") OptionalLong viewers,
        List<Liker> sample,
        List<String> unavailable) {
    private static final int POSTS_MAX = 200;
    private static final int DETAILED_POSTS_MAX = 50;

    /** Copies the collections. */
    public PostLikes {
        behind = List.copyOf(behind);
        reactions = Collections.unmodifiableMap(new LinkedHashMap<>(reactions));
        ownReactions = List.copyOf(ownReactions);
        comments = List.copyOf(comments);
        relations = Map.copyOf(relations);
        sample = List.copyOf(sample);
        unavailable = List.copyOf(unavailable);
    }

    /** Returns whether the author or the user hides the count. A count that is only unavailable is not hidden. */
    public boolean hidden() {
        return count.isEmpty() && !unavailable.contains("count");
    }

    /** Returns the maximum number of posts in one request. */
    static int perRequest(Detail... details) {
        boolean isDetailed =
                Stream.of(details).anyMatch(detail -> detail == Detail.COMMENTS || detail == Detail.SAMPLE);
        return isDetailed ? DETAILED_POSTS_MAX : POSTS_MAX;
    }

    /** The posts are sent in the body, because an id in a query cannot contain a comma. */
    static Request request(String user, List<String> posts, List<String> follows, Detail... details) {
        String with = Stream.of(details)
                .distinct()
                .map(detail -> detail.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(","));
        Request request = Request.read("POST", "/v1/likes:lookup")
                .as(user)
                .json(follows.isEmpty() ? Map.of("posts", posts) : Map.of("posts", posts, "follows", follows));
        return with.isEmpty() ? request : request.query("with", with);
    }

    static Map<String, PostLikes> of(ObjectNode json, List<String> posts) {
        Map<String, PostLikes> found = new LinkedHashMap<>();
        for (String post : posts) {
            ObjectNode entry = json.required("posts").required(post).deepCopy();
            entry.set("as_of", json.required("as_of"));
            entry.set("behind", json.required("behind"));
            found.put(post, Json.read(entry, PostLikes.class));
        }
        return found;
    }

    /**
     * A user in a sample.
     *
     * @param followed whether the viewer follows this user
     */
    public record Liker(
            String user,
            String reaction,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean followed) {}
}
