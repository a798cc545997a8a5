package dev.likewise.cli.consumer.notify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.JsonObject;
import dev.likewise.notifications.NotificationRules;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random taps, and a notifier that is killed at random points: between two batches, within a batch, and just after a
 * delivery. A simple model determines what the receiver must have at the end. Use {@code -Dseeds=200} for a long run.
 */
@Slow
class RestartsTest {
    private static final int LIMIT = 8;
    private static final NotificationRules.Policy POLICY = new NotificationRules.Policy(
            NotifierFixture.HOLD, Duration.ofSeconds(20), Duration.ofHours(24), LIMIT, 12, 5);
    private static final int ROUNDS = 400;

    private record Like(String post, String user) {
        String author() {
            return "a" + post.hashCode() % 5;
        }
    }

    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @TempDir
    Path dir;

    /** The model: each like that exists, with its time. */
    private final Map<Like, Instant> likes = new LinkedHashMap<>();
    /** Likes that have existed for the holding time. */
    private final Set<Like> lasting = new HashSet<>();

    private int kills;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("seeds", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noMessageIsLostOrCreatedTwice(int seed) {
        Random random = new Random(seed);
        try (NotifierFixture stage = new NotifierFixture(dir, POLICY)) {
            stage.export(List.of());
            stage.beforeCommit = () -> killOneIn(300, random);
            stage.afterSend = () -> killOneIn(15, random);
            for (int round = 0; round < ROUNDS; round++) {
                stage.receiverIsDown(round / 20 % 3 == 1);
                tap(stage, random);
                work(stage, random);
                stage.skip(Duration.ofMillis(random.nextInt(50) == 0 ? 600_000 : random.nextInt(4_000)));
            }
            stage.beforeCommit = () -> {};
            stage.afterSend = () -> {};
            stage.receiverIsDown(false);
            stage.pass(Duration.ofHours(6));
            lasting.addAll(likes.keySet());

            assertThat(kills).isGreaterThan(5);
            check(stage);
        }
    }

    private void tap(NotifierFixture stage, Random random) {
        for (int taps = random.nextInt(5); taps > 0; taps--) {
            Like like = new Like("p" + random.nextInt(15), "u" + random.nextInt(25));
            if (!likes.isEmpty() && random.nextInt(3) == 0) {
                like = List.copyOf(likes.keySet()).get(likes.size() - 1);
            }
            Instant since = likes.remove(like);
            if (since == null) {
                likes.put(like, stage.now());
                stage.like(like.post(), like.user(), like.author());
            } else {
                stage.unlike(like.post(), like.user(), like.author());
                if (!since.plus(NotifierFixture.HOLD).isAfter(stage.now())) {
                    lasting.add(like);
                }
            }
        }
    }

    /** Reads the feed to its end despite kills, and idles a few times. */
    private void work(NotifierFixture stage, Random random) {
        for (int rests = random.nextInt(3); rests >= 0; ) {
            try {
                if (!stage.readPage(1 + random.nextInt(3))) {
                    stage.idle();
                    rests--;
                }
                killOneIn(150, random);
            } catch (Killed e) {
                kills++;
                stage.skip(Duration.ofMillis(random.nextInt(3_000)));
                stage.restart();
            }
        }
    }

    private static void killOneIn(int calls, Random random) {
        if (random.nextInt(calls) == 0) {
            throw new Killed();
        }
    }

    private void check(NotifierFixture stage) {
        Map<String, JsonObject> deliveries = new HashMap<>();
        for (JsonObject message : stage.received) {
            JsonObject first = deliveries.putIfAbsent(message.text("delivery_id"), message);
            assertThat(first == null ? message : first)
                    .as("a duplicate is byte-identical")
                    .hasToString(message.toString());
            for (String name : message.texts("names")) {
                assertThat(lasting).contains(new Like(message.text("post"), name));
            }
        }
        assertThat(stage.shown().stream()
                        .mapToLong(message -> message.number("revision"))
                        .sum())
                .as("no revision is missing")
                .isEqualTo(deliveries.size());

        Map<String, Long> shown = new TreeMap<>();
        Set<String> subjects = new HashSet<>();
        for (JsonObject message : stage.shown()) {
            boolean isMilestone = message.text("type").equals("milestone");
            String subject = message.text("recipient") + " " + message.optionalText("post") + " " + isMilestone;
            assertThat(subjects.add(subject)).as("one message for %s", subject).isTrue();
            if (!isMilestone && !message.flag("withdrawn")) {
                shown.merge(message.text("recipient"), message.number("likes"), Long::sum);
                message.texts("names")
                        .forEach(name -> assertThat(likes).containsKey(new Like(message.text("post"), name)));
            }
        }
        assertThat(shown)
                .isEqualTo(likes.keySet().stream().collect(Collectors.groupingBy(Like::author, Collectors.counting())));
        likes.keySet().stream()
                .collect(Collectors.groupingBy(like -> new Like(like.post(), ""), Collectors.counting()))
                .forEach((post, count) -> {
                    if (count >= POLICY.firstMilestone()) {
                        assertThat(subjects).contains(post.author() + " Optional[" + post.post() + "] true");
                    }
                });

        deliveries.values().stream()
                .filter(message -> !message.text("type").equals("milestone"))
                .collect(Collectors.groupingBy(message -> message.text("recipient")))
                .values()
                .forEach(RestartsTest::checkLimit);
    }

    private static void checkLimit(List<JsonObject> messages) {
        List<Instant> times = messages.stream()
                .map(message -> Instant.parse(message.text("timestamp")))
                .sorted()
                .toList();
        for (int i = LIMIT; i < times.size(); i++) {
            assertThat(Duration.between(times.get(i - LIMIT), times.get(i)))
                    .isGreaterThanOrEqualTo(Duration.ofHours(1));
        }
    }
}
