package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** The client workloads. They can run together, because each uses its own posts. */
public enum Workload {
    HOT("new users like one post, at any node, and try the next node if they get no response; counts are read"),
    TOGGLES("few users like and unlike few posts, each from two regions at once, with retries that fail over"),
    SESSIONS("users tap at one node and read at another at once: with a session anywhere, without in one region"),
    LIVE("watchers at every node, by server-sent events, on posts that are tapped"),
    FEED("consumers of the change feed, by pages and by streams, which move between nodes while posts are tapped"),
    REACTIONS("as toggles, but each like names one of three reactions"),
    COMMENTS(
            "users add, reply to, edit, moderate and delete recent comments in all regions, with retries that fail over"),
    CLIENT("users tap and read through the Java client, and reverse a tap on another device while it is retried");

    /** The number of tapping threads in each workload. */
    private static final int TAPPERS = 4;

    private static final int HOT_ATTEMPTS = 3;
    private static final int HOT_READS_PERCENT = 30;
    private static final int TOGGLING_USERS = 25;
    private static final int TOGGLING_READS_PERCENT = 20;
    private static final int TAPS_PER_SESSION = 40;

    /** The first values of the {@code reactions} setting. */
    private static final List<String> KINDS = List.of("👍", "❤️", "😂");

    private final String description;

    Workload(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    /** Returns the posts that the workload taps. */
    public List<String> posts() {
        return switch (this) {
            case HOT -> List.of("hot");
            case TOGGLES -> List.of("toggled-0", "toggled-1", "toggled-2", "toggled-3");
            case SESSIONS -> List.of("session-0", "session-1", "session-2");
            case LIVE -> List.of("live");
            case FEED -> List.of("feed");
            case REACTIONS -> List.of("reacted");
            case COMMENTS -> List.of();
            case CLIENT -> List.of("client");
        };
    }

    /**
     * Returns one task per thread. The tasks tap until the run stops.
     *
     * @param perSecond the workload's taps per second, provided that the nodes respond in time
     */
    List<Callable<Void>> clients(RunContext context, Commenters commenters, double perSecond, SplittableRandom random) {
        long pauseMillis = Math.max(1, Math.round(1000.0 * TAPPERS / perSecond));
        List<Callable<Void>> clients = new ArrayList<>();
        for (int i = 0; i < TAPPERS; i++) {
            String name = name().toLowerCase(Locale.ROOT) + "-" + i;
            SplittableRandom own = random.split();
            boolean usesSession = i > 0;
            clients.add(() -> {
                switch (this) {
                    case HOT, LIVE, FEED -> likeOnePost(context, name, pauseMillis, own);
                    case TOGGLES, REACTIONS -> toggle(context, name, pauseMillis, own);
                    case COMMENTS -> commenters.run(pauseMillis, own);
                    case CLIENT -> JavaClientUser.run(context, name, posts().get(0), pauseMillis, own);
                    case SESSIONS -> tapAndRead(context, name, usesSession, pauseMillis, own);
                }
                return null;
            });
        }
        return clients;
    }

    /** Likes the post as a succession of new users, and occasionally reads the count anonymously. */
    private void likeOnePost(RunContext context, String name, long pauseMillis, SplittableRandom random)
            throws InterruptedException {
        String post = posts().get(0);
        for (int user = 0; !context.stop().pause(pauseMillis); user++) {
            Client client = new Client(context, name + "-" + user, false);
            Site site = context.any(random);
            String key = client.user() + "-like";
            for (int attempt = 1; attempt <= HOT_ATTEMPTS && !context.stop().isRequested(); attempt++) {
                if (client.tap(site, post, true, key) != OperationResult.UNKNOWN) {
                    break;
                }
                site = context.next(site);
            }
            if (random.nextInt(100) < HOT_READS_PERCENT) {
                new Client(context, "", false).read(context.any(random), post);
            }
        }
    }

    /** Taps as the same few users on all threads, in any region and without sessions, so that the taps conflict. */
    private void toggle(RunContext context, String name, long pauseMillis, SplittableRandom random)
            throws InterruptedException {
        for (int tap = 0; !context.stop().pause(pauseMillis); tap++) {
            Client client = new Client(context, "both-" + random.nextInt(TOGGLING_USERS), false);
            String post = anyPost(random);
            // With reactions most taps are likes, so that many of them change a reaction.
            boolean like = this == REACTIONS ? random.nextInt(5) > 0 : random.nextBoolean();
            String reaction = this == REACTIONS && like ? KINDS.get(random.nextInt(KINDS.size())) : "";
            String key = name + "-" + tap;
            Site site = context.any(random);
            if (client.tap(site, post, like, key, reaction) == OperationResult.UNKNOWN) {
                client.tap(context.next(site), post, like, key, reaction);
            }
            if (random.nextInt(100) < TOGGLING_READS_PERCENT) {
                client.read(context.any(random), post);
            }
        }
    }

    /** Taps at one node and reads at another. A user without a session stays in one region. */
    private void tapAndRead(
            RunContext context, String name, boolean usesSession, long pauseMillis, SplittableRandom random)
            throws InterruptedException {
        for (int user = 0; !context.stop().isRequested(); user++) {
            Client client = new Client(context, name + "-" + user, usesSession);
            String region = context.any(random).region();
            Supplier<Site> sites = () -> usesSession ? context.any(random) : context.anyIn(region, random);
            for (int tap = 0; tap < TAPS_PER_SESSION && !context.stop().pause(pauseMillis); tap++) {
                String post = anyPost(random);
                if (client.tap(sites.get(), post, random.nextInt(3) > 0, "") == OperationResult.UNKNOWN) {
                    // No check can determine what this user must see from now on, so continue with the next user.
                    break;
                }
                client.read(sites.get(), post);
            }
        }
    }

    private String anyPost(SplittableRandom random) {
        return posts().get(random.nextInt(posts().size()));
    }
}
