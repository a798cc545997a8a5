package dev.likewise.node.service;

import dev.likewise.crdt.Ids;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.ShedReason;
import dev.likewise.node.config.NewPostSettings;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Request;
import java.time.Duration;
import java.util.function.ObjIntConsumer;

/**
 * Limits the rate of new posts per address and per network. Visitors also share a total, because anyone can become any
 * number of them. Thread-safe; never blocks.
 */
final class NewPostLimit {
    private final NewPostSettings settings;
    private final ObjIntConsumer<Request> byAddress;

    /** Takes the place of the address for the users of a back end. */
    private final ObjIntConsumer<String> byUser;

    private final ObjIntConsumer<String> total;

    NewPostLimit(NewPostSettings settings, RateLimits rates) {
        this.settings = settings;
        byAddress = rates.byAddress(
                "rate-new-posts",
                rates.perAddressAndNetwork(
                        "new posts", settings.addressPerMinute(), Duration.ofMinutes(1), settings.addressBurst()));
        byUser = rates.perKey(
                "new posts from this user",
                settings.addressPerMinute(),
                Duration.ofMinutes(1),
                settings.addressBurst());
        total = rates.perMinute("new posts from all visitors", settings.totalPerMinute());
    }

    /** @throws ServiceException 429 if any limit is exceeded */
    void acquire(Request request, int posts) {
        requireWithinBurst(posts, settings.addressPerMinute(), settings.addressBurst());
        // The address comes first, so that its rejected requests do not consume the total.
        byAddress.accept(request, posts);
        if (request.caller().delegated()) {
            byUser.accept(request.caller().user(), posts);
        }
        if (Ids.isVisitor(request.caller().user())) {
            requireWithinBurst(posts, settings.totalPerMinute(), settings.totalPerMinute());
            try {
                total.accept("visitors", posts);
            } catch (ServiceException e) {
                throw e.shed(ShedReason.NEW_POSTS);
            }
        }
    }

    private static void requireWithinBurst(int posts, int rate, int burst) {
        if (rate > 0 && posts > burst) {
            throw new ServiceException(
                            ErrorCode.TOO_MANY_REQUESTS,
                            "too many new posts in one request (expected: at most " + burst + ")")
                    .retryAfter(1)
                    .shed(ShedReason.RATE);
        }
    }
}
