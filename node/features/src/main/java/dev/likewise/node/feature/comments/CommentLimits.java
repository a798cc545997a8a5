package dev.likewise.node.feature.comments;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Request;
import dev.likewise.replication.proto.CommentCharge;
import java.util.function.ObjIntConsumer;

/**
 * The limits that span all discussions: the rates of comments, and the search for duplicates. The process that a client
 * has reached applies them, because each further cell would otherwise multiply their thresholds. Thread-safe.
 */
public final class CommentLimits {
    private final Duplicates duplicates;
    private final ObjIntConsumer<String> userLimit;
    private final ObjIntConsumer<Request> addressLimit;

    public CommentLimits(Services services) {
        CommentSettings settings = services.settings().comments();
        RateLimits rates = services.rates();
        duplicates = new Duplicates(settings.duplicatePosts(), services.nanos());
        userLimit = rates.perMinute("comments of this user", settings.userPerMinute());
        addressLimit = rates.byAddress(
                "rate-comments", rates.perMinute("comments of this address", settings.addressPerMinute()));
    }

    /**
     * Charges a write to the caller. Must not run on an event loop.
     *
     * @return whether its text is a {@linkplain Duplicates duplicate}
     * @throws ServiceException 429 if the user or the address has exceeded its limit
     */
    public boolean charge(Request request, CommentCharge write) {
        String user = request.caller().user();
        // Check the user first, so that one rejected user cannot exhaust the limit of a shared address.
        userLimit.accept(user, 1);
        addressLimit.accept(request, 1);
        return !write.getText().isEmpty() && duplicates.add(write.getPost(), user, write.getComment(), write.getText());
    }
}
