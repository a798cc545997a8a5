package dev.likewise.simulations.chaos;

import dev.likewise.client.Attempt;
import dev.likewise.client.Likewise;
import dev.likewise.client.PostLikes;
import dev.likewise.client.RejectedException;
import dev.likewise.client.TapResult;
import dev.likewise.client.UnavailableException;
import dev.likewise.client.UserClient;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import dev.likewise.simulations.chaos.check.IndexedHistory.Pair;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * A user who taps and reads through the Java client, which chooses the nodes, retries and keeps the session. Each call
 * has a new client with shuffled seeds, like a request to a freshly started back end, because an old client has learned
 * to avoid faulty nodes and rarely retries.
 *
 * <p>The history gets each call as a tap with a session, and each of its failed attempts as a tap without one.
 */
final class JavaClientUser {
    private static final int TAPS = 6;

    /** The minimum time between a tap and its reversal on the other device. */
    private static final Duration REVERSAL_DELAY = Duration.ofMillis(500);

    /** Held in a field, because the level would be lost with the logger. */
    private static final Logger CLIENT_LOG = Logger.getLogger(Likewise.class.getName());

    private final RunContext context;
    private final String user;
    private final String post;
    private final SplittableRandom random;
    private final Map<URI, Site> sites = new HashMap<>();
    private String session = "";

    private JavaClientUser(RunContext context, String user, String post, SplittableRandom random) {
        this.context = context;
        this.user = user;
        this.post = post;
        this.random = random;
    }

    /** Acts as a succession of new users until the run stops. */
    static void run(RunContext context, String name, String post, long pauseMillis, SplittableRandom random)
            throws InterruptedException {
        CLIENT_LOG.setLevel(Level.WARNING);
        for (int i = 0; !context.stop().isRequested(); i++) {
            JavaClientUser user = new JavaClientUser(context, name + "-" + i, post, random);
            for (int tap = 0; tap < TAPS && !context.stop().pause(pauseMillis) && user.tap(tap % 2 == 0); tap++) {
                user.read();
            }
        }
    }

    private Likewise.Builder builder(List<Attempt> attempts) {
        Likewise.Builder builder = Likewise.builder()
                .discovery(false)
                .timeout(Duration.ofSeconds(10))
                .httpClient(context.http().client)
                .listener(attempts::add);
        for (List<Site> left = new ArrayList<>(context.sites()); !left.isEmpty(); ) {
            Site site = left.remove(random.nextInt(left.size()));
            String url = site.url();
            sites.put(URI.create(url), site);
            builder.seed(url);
        }
        return builder;
    }

    /** Returns whether the session still determines what the user must see. */
    private boolean tap(boolean like) throws InterruptedException {
        List<Attempt> attempts = new CopyOnWriteArrayList<>();
        CompletableFuture<Attempt> failed = new CompletableFuture<>();
        CompletableFuture<Void> mayRetry = new CompletableFuture<>();
        Likewise.Builder builder = builder(attempts).listener(attempt -> {
            if (outcomeOf(attempt) == OperationResult.UNKNOWN) {
                failed.complete(attempt);
                mayRetry.join();
            }
        });
        context.tapped().add(new Pair(post, user));
        try (Likewise likes = builder.build()) {
            UserClient client = likes.as(user, session);
            Client otherDevice = new Client(context, user, true);
            long begin = context.recorder().now();
            CompletableFuture<TapResult> call = like ? client.likeAsync(post) : client.unlikeAsync(post);
            CompletableFuture.anyOf(failed, call.exceptionally(failure -> null)).join();
            boolean reverses =
                    failed.isDone() && random.nextBoolean() && !context.stop().pause(REVERSAL_DELAY.toMillis());
            if (reverses) {
                otherDevice.tap(context.next(sites.get(failed.join().node())), post, !like, "");
            }
            mayRetry.complete(null);
            boolean succeeded = recordCall(like, begin, call, attempts);
            session = client.session().orElse("");
            // An age omits the time in transit, so a slow retry may legitimately win over the reversal.
            if (reverses
                    && succeeded
                    && attempts.stream()
                            .skip(1)
                            .allMatch(retry -> retry.duration().compareTo(REVERSAL_DELAY) < 0)) {
                otherDevice.read(lastSite(attempts), post);
            }
            return succeeded && !reverses;
        } finally {
            mayRetry.complete(null);
        }
    }

    /** Waits for a call, and returns whether it has succeeded. */
    private boolean recordCall(boolean like, long begin, CompletableFuture<TapResult> call, List<Attempt> attempts) {
        Throwable failure = call.handle((result, thrown) -> thrown).join();
        if (failure instanceof RejectedException rejected) {
            throw rejected;
        }
        context.ended("the Java client's tap of " + user, failure == null ? 200 : 0);
        // If the client claims that nothing was written, the checks hold it to that.
        OperationResult ofFailed =
                failure instanceof UnavailableException ? OperationResult.FAIL : OperationResult.UNKNOWN;
        attempts.stream()
                .filter(attempt -> outcomeOf(attempt) == OperationResult.UNKNOWN)
                .forEach(attempt -> recordUnconfirmed(
                        sites.get(attempt.node()),
                        like,
                        false,
                        begin,
                        ofFailed,
                        attempt.status().orElse(0)));
        if (failure != null) {
            recordUnconfirmed(lastSite(attempts), like, true, begin, ofFailed, 0);
            return false;
        }
        TapResult result = call.join();
        if (result.liked() != like || result.version().isEmpty()) {
            recordUnconfirmed(lastSite(attempts), like, true, begin, OperationResult.FAIL, 200);
        } else {
            // A replayed response has an outdated count.
            long count = attempts.size() == 1 ? result.count().orElse(-1) : -1;
            context.recorder()
                    .add(new HistoryEvent.Tap(
                            lastSite(attempts).name(),
                            user,
                            post,
                            like,
                            true,
                            begin,
                            context.recorder().now(),
                            OperationResult.OK,
                            200,
                            result.changed(),
                            count,
                            result.version().orElseThrow(),
                            result.durability().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                            ""));
        }
        return true;
    }

    private void recordUnconfirmed(
            Site site, boolean like, boolean isCall, long begin, OperationResult outcome, int status) {
        long end = context.recorder().now();
        context.recorder()
                .add(new HistoryEvent.Tap(
                        site.name(), user, post, like, isCall, begin, end, outcome, status, false, -1, "", "", ""));
    }

    private void read() {
        List<Attempt> attempts = new CopyOnWriteArrayList<>();
        long begin = context.recorder().now();
        try (Likewise likes = builder(attempts).build()) {
            PostLikes read = likes.as(user, session).lookup(post);
            context.ended("the Java client's read of " + user, 200);
            if (!read.unavailable().isEmpty()) {
                return;
            }
            context.recorder()
                    .add(new HistoryEvent.Read(
                            lastSite(attempts).name(),
                            user,
                            post,
                            true,
                            begin,
                            context.recorder().now(),
                            read.count().orElseThrow(),
                            read.liked(),
                            context.recorder().at(read.asOf().orElse(Instant.EPOCH))));
        } catch (UnavailableException e) {
            context.ended("the Java client's read of " + user, 0);
        }
    }

    private Site lastSite(List<Attempt> attempts) {
        return attempts.isEmpty()
                ? context.sites().get(0)
                : sites.get(attempts.get(attempts.size() - 1).node());
    }

    private static OperationResult outcomeOf(Attempt attempt) {
        return OperationResult.of(attempt.status().orElse(0));
    }
}
