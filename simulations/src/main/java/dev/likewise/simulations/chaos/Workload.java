package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.Entry.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** What clients do. Workloads can run together, because each has posts of its own. */
public enum Workload {
    HOT("new users like one post, at any node, and try the next node if they get no answer; counts are read"),
    TOGGLES("few users like and unlike few posts, each from two regions at once, with retries that fail over"),
    SESSIONS("users tap at one node and read at another at once: with a session anywhere, without in one region"),
    LIVE("watchers at every node, by server-sent events, on posts that are tapped"),
    FEED("followers of the change feed, by pages and by streams, which move between nodes while posts are tapped"),
    REACTIONS("as toggles, but each like names one of three reactions"),
    COMMENTS("users add, answer, edit, judge and delete recent comments in all regions, with retries that fail over");

    /** The number of tapping threads in each workload. */
    private static final int TAPPERS = 4;

    private static final int HOT_ATTEMPTS = 3;
    private static final int HOT_READS_PERCENT = 30;
    private static final int TOGGLING_USERS = 25;
    private static final int TOGGLING_READS_PERCENT = 20;
    private static final int TAPS_PER_SESSION = 40;

    /** The first names of the setting {@code reactions}. */
    private static final List<String> KINDS = List.of("👍", "❤️", "😂");

    private final String about;

    Workload(String about) {
        this.about = about;
    }

    public String about() {
        return about;
    }

    /** The posts that the workload taps. */
    public List<String> posts() {
        return switch (this) {
            case HOT -> List.of("hot");
            case TOGGLES -> List.of("toggled-0", "toggled-1", "toggled-2", "toggled-3");
            case SESSIONS -> List.of("session-0", "session-1", "session-2");
            case LIVE -> List.of("live");
            case FEED -> List.of("feed");
            case REACTIONS -> List.of("reacted");
            case COMMENTS -> List.of();
        };
    }

    /**
     * One task for each thread. The tasks tap until the stage's stop.
     *
     * @param perSecond taps a second of this workload, if the nodes answer in time
     */
    List<Callable<Void>> players(Stage stage, Commenters commenters, double perSecond, SplittableRandom random) {
        long pauseMillis = Math.max(1, Math.round(1000.0 * TAPPERS / perSecond));
        List<Callable<Void>> players = new ArrayList<>();
        for (int i = 0; i < TAPPERS; i++) {
            String name = name().toLowerCase(Locale.ROOT) + "-" + i;
            SplittableRandom own = random.split();
            boolean carries = i > 0;
            players.add(() -> {
                switch (this) {
                    case HOT, LIVE, FEED -> likeOnePost(stage, name, pauseMillis, own);
                    case TOGGLES, REACTIONS -> toggle(stage, name, pauseMillis, own);
                    case COMMENTS -> commenters.play(pauseMillis, own);
                    case SESSIONS -> tapAndRead(stage, name, carries, pauseMillis, own);
                }
                return null;
            });
        }
        return players;
    }

    /** One new user after the other likes the post. Sometimes an anonymous client reads the count. */
    private void likeOnePost(Stage stage, String name, long pauseMillis, SplittableRandom random)
            throws InterruptedException {
        String post = posts().get(0);
        for (int user = 0; !stage.stop().pause(pauseMillis); user++) {
            Client client = new Client(stage, name + "-" + user, false);
            Site site = stage.any(random);
            String key = client.user() + "-like";
            for (int attempt = 1; attempt <= HOT_ATTEMPTS && !stage.stop().isAsked(); attempt++) {
                if (client.tap(site, post, true, key) != Outcome.UNKNOWN) {
                    break;
                }
                site = stage.next(site);
            }
            if (random.nextInt(100) < HOT_READS_PERCENT) {
                new Client(stage, "", false).read(stage.any(random), post);
            }
        }
    }

    /** All threads tap as the same few users, in any region and without sessions, so that their taps collide. */
    private void toggle(Stage stage, String name, long pauseMillis, SplittableRandom random)
            throws InterruptedException {
        for (int tap = 0; !stage.stop().pause(pauseMillis); tap++) {
            Client client = new Client(stage, "both-" + random.nextInt(TOGGLING_USERS), false);
            String post = anyPost(random);
            // With reactions most taps are likes, so that many of them change a reaction.
            boolean like = this == REACTIONS ? random.nextInt(5) > 0 : random.nextBoolean();
            String reaction = this == REACTIONS && like ? KINDS.get(random.nextInt(KINDS.size())) : "";
            String key = name + "-" + tap;
            Site site = stage.any(random);
            if (client.tap(site, post, like, key, reaction) == Outcome.UNKNOWN) {
                client.tap(stage.next(site), post, like, key, reaction);
            }
            if (random.nextInt(100) < TOGGLING_READS_PERCENT) {
                client.read(stage.any(random), post);
            }
        }
    }

    /** A user taps at one node and reads at another. A user who carries no session stays in one region. */
    private void tapAndRead(Stage stage, String name, boolean carries, long pauseMillis, SplittableRandom random)
            throws InterruptedException {
        for (int user = 0; !stage.stop().isAsked(); user++) {
            Client client = new Client(stage, name + "-" + user, carries);
            String region = stage.any(random).region();
            Supplier<Site> sites = () -> carries ? stage.any(random) : stage.anyIn(region, random);
            for (int tap = 0; tap < TAPS_PER_SESSION && !stage.stop().pause(pauseMillis); tap++) {
                String post = anyPost(random);
                if (client.tap(sites.get(), post, random.nextInt(3) > 0, "") == Outcome.UNKNOWN) {
                    // No check can tell what this user must see from now on, so the next user takes over.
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
