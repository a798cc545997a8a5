package dev.likewise.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.JsonObject;
import dev.likewise.crdt.Comment;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script and the commands of the guide to importing comments, against a real node. */
@Slow
class CommentExportsTest {
    private static final Path GUIDE = Path.of("../docs/how-to/migrate/comments.md");
    private static final Path SCRIPT = Path.of("../docs/examples/comments.py");

    /** The limit of a comment falls inside a character. */
    private static final String LONG_TEXT = "€".repeat(4_000);

    @TempDir
    Path dir;

    @Test
    void threadsDatesAndStatesArriveOnceAndEveryChangeIsReported() throws IOException {
        String guide = Files.readString(GUIDE);
        List<String> notes = convert(guide);
        Path file = dir.resolve("comments.ndjson");
        String converted = Files.readString(file);

        assertThat(notes).containsExactlyInAnyOrderElementsOf("""
                disqus 4107: its parent is not imported, so it becomes a top-level comment
                disqus 4110: its text becomes [empty]
                disqus 4111: hidden, because its post is not public
                disqus 4112: skipped, because its thread is not in the file
                disqus 7412345678: the id of its post is too long, and becomes its SHA-256 hash, \
                712c54f665b53d56d9cbfb4525e7b0043b4b4b97bcce14958ce4c0d846fdddb6
                wordpress 27: its parent is hidden, which may hide it too
                wordpress 29: it has no date in GMT, so its local time is read as GMT
                wordpress 30: its text is split into 2 comments
                wordpress 31: skipped, because its type is pingback
                wordpress 32: its parent is not imported, so it becomes a top-level comment
                wordpress 34: hidden, because its post is not public
                wordpress 35: hidden, because its post is not public
                wordpress 36: skipped, because its type is order_note
                """.lines().toList());
        assertThat(converted).doesNotContain("mail.example", "203.0.113", "Regretted", "Card declined");
        assertThat(dir.resolve("profiles.json")).content().contains("\"name\"").doesNotContain("@");
        try (Forum forum = new Forum(Forum.config("new", "eu", dir.resolve("eu")))) {
            Pattern.compile("(?m)^likewise import comments.ndjson (.*)")
                    .matcher(guide)
                    .results()
                    .forEach(command -> forum.ok("import", (file + " " + command.group(1)).split(" ")));

            assertThat(comments(forum)).isEqualTo("""
                    1 sunrise 2015-03-02T09:00:00Z visible <disqus:ann> Fish & chips, 1 < 2 🐟¶¶\
                    See this (https://a.example/x?a=1&b=2)¶or https://b.example/
                    2 sunrise 2015-03-02T10:00:00Z visible in 1 <guest:Zoë K> Reply
                    3 sunrise 2015-03-02T11:00:00Z visible in 1 to 2 <disqus:cy> Reply to a reply
                    4 sunrise 2015-03-03T09:00:00Z deleted
                    5 sunrise 2015-03-03T10:00:00Z visible in 4 <disqus:ann> Reply to a deleted comment
                    6 sunrise 2015-03-04T09:00:00Z filtered locked <guest:Anonymous> Cheap pills
                    7 sunrise 2015-03-05T09:00:00Z visible <disqus:ann> Reply without a parent
                    8 sunrise 2015-03-06T09:00:00Z visible <disqus:ann> In a second thread of the page
                    9 sunrise 2015-03-07T09:00:00Z pending <disqus:bob> Not yet approved
                    10 https://blog.example/about/ 2015-03-08T09:00:00Z visible <disqus:ann> [empty]
                    11 gone 2015-03-09T09:00:00Z filtered locked <disqus:ann> In a deleted thread
                    12 712c54f6… 2015-03-11T09:00:00Z visible <disqus:ann> Under a long URL
                    13 12 2019-07-01T12:00:00Z visible <guest:O'Brien> I <3 it if a<b¶¶Quoted¶¶AT&T
                    14 12 2019-07-02T12:00:00Z visible in 13 <wordpress:1> Level 2
                    15 12 2019-07-03T12:00:00Z deleted in 13
                    16 12 2019-07-04T12:00:00Z visible in 13 to 15 <guest:Dan> Level 4
                    17 12 2019-07-05T12:00:00Z visible in 13 to 16 <guest:Dan> Level 5
                    18 12 2019-07-06T12:00:00Z pending <guest:Dan> Held
                    19 12 2019-07-07T12:00:00Z visible in 18 <guest:Dan> Reply to a held comment
                    20 12 2019-07-08T12:00:00Z filtered locked <guest:Dan> Casino
                    21 12 2019-07-09T14:00:00Z visible <guest:Dan> Without GMT
                    22 12 2019-07-10T12:00:00Z visible <guest:Dan> 3333 times €
                    23 12 2019-07-10T12:00:00Z visible in 22 <guest:Dan> 667 times €
                    24 12 2019-07-12T12:00:00Z visible <guest:Dan> Reply to a pingback
                    25 12 2019-07-13T12:00:00Z visible <guest:Dan> https://c.example/cat.gif
                    26 13 2019-07-14T12:00:00Z filtered locked <guest:Dan> Members only
                    27 14 2019-07-15T12:00:00Z filtered locked <guest:Dan> On a trashed post
                    """);

            convert(guide);
            assertThat(file).hasContent(converted);
            assertThat(forum.ok("import", file.toString(), "--strict", "--json")
                            .json()
                            .number("added"))
                    .isZero();
        }
    }

    /** Writes {@code comments.ndjson}, and returns what the script has reported. */
    private List<String> convert(String guide) throws IOException {
        Prerequisites.program("python3", "python3");
        Files.writeString(dir.resolve("comments.py"), Files.readString(SCRIPT));
        for (String name : List.of("disqus.xml", "wordpress.xml")) {
            try (InputStream sample = getClass().getResourceAsStream(name)) {
                Files.writeString(
                        dir.resolve(name),
                        new String(sample.readAllBytes(), UTF_8)
                                .replace("LONG_TEXT", LONG_TEXT)
                                .replace("CONTROL_CHARACTER", "\b"));
            }
        }
        List<String> transcript =
                guide.split("```console\n\\$ ", -1)[1].split("…", -1)[0].lines().toList();
        Process process = new ProcessBuilder("sh", "-c", "TZ=Asia/Tokyo " + transcript.get(0))
                .directory(dir.toFile())
                .start();
        String notes = new String(process.getErrorStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(notes).isZero();
        assertThat(notes.lines()).containsAll(transcript.subList(1, transcript.size()));
        return notes.lines().toList();
    }

    /** Numbers the node's comments in the order of their ids, and names parents by these numbers. */
    private String comments(Forum forum) throws IOException {
        Path export = dir.resolve("export.ndjson");
        forum.ok("export", export.toString());
        List<JsonObject> lines = Files.readAllLines(export).stream()
                .map(line -> JsonObject.read(line.getBytes(UTF_8)))
                .sorted(Comparator.comparing(line -> line.text("record_key")))
                .toList();
        Map<String, Integer> numbers = new HashMap<>();
        StringBuilder table = new StringBuilder();
        for (JsonObject line : lines) {
            String id = line.text("record_key");
            numbers.put(id, numbers.size() + 1);
            JsonObject value = JsonObject.read(line.text("record_value").getBytes(UTF_8));
            table.append(numbers.size() + " "
                            + line.text("post").replaceFirst("^(\\p{XDigit}{8})\\p{XDigit}{56}$", "$1…"))
                    .append(" " + Instant.ofEpochMilli(Comment.timeIn(id).millis()))
                    .append(" " + value.text("status") + (value.has("locked") ? " locked" : ""))
                    .append(value.optionalText("parent")
                            .map(parent -> " in " + numbers.get(parent))
                            .orElse(""))
                    .append(value.optionalText("reply_to")
                            .map(reply -> " to " + numbers.get(reply))
                            .orElse(""))
                    .append(line.optionalText("user")
                            .map(user -> " <" + user + "> ")
                            .orElse(""))
                    .append(Pattern.compile("€+")
                            .matcher(value.optionalText("text").orElse("").replace('\n', '¶'))
                            .replaceAll(run -> run.group().length() + " times €"))
                    .append('\n');
        }
        return table.toString();
    }
}
