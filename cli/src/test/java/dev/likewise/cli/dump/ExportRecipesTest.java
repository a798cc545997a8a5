package dev.likewise.cli.dump;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.Postgres;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the migration guides with the real programs, and reads the files that they write. */
@Slow
class ExportRecipesTest {
    private static final Path GUIDES = Path.of("../docs/how-to/migrate");
    private static final String USER = "\"zoë\",\\n €";
    private static final String LIKE = "42 " + USER + " 2017-07-14T02:40:00.250000Z";
    private static final String CSV_ROW = "42,\"" + USER.replace("\"", "\"\"") + "\",1500000000.25\n";

    @TempDir
    Path dir;

    private final List<Process> servers = new ArrayList<>();

    /** Shell commands that point a client at the test's server. */
    private String connection = "";

    @AfterEach
    void stopServers() {
        servers.forEach(server -> server.destroyForcibly().onExit().join());
    }

    @Test
    void postgresql() throws Exception {
        try (Postgres postgres = new Postgres(dir)) {
            connection = "export PGHOST=127.0.0.1 PGUSER=postgres PGTZ=Asia/Kolkata PGPORT=" + postgres.port();
            postgres.execute(table("timestamptz", "to_timestamp(1500000000.25)"));
            postgres.execute("CREATE TABLE posts AS SELECT 42 AS id, 10 AS like_count");

            bash(recipe("PostgreSQL"));
            assertThat(read("likes.csv")).containsExactly(LIKE);

            bash(dumpCommands("postgresql.md"));
            assertThat(read("likes.csv")).containsExactly(LIKE, "42 +9");
        }
    }

    @Test
    void mariadb() throws IOException {
        Prerequisites.program("mysql", "mariadb-client-core");
        serve(
                Prerequisites.program("mariadbd", "mariadb-server-core").toString(),
                "--no-defaults",
                "--skip-networking",
                "--skip-grant-tables",
                "--default-time-zone=+05:30",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + dir,
                "--socket=" + dir.resolve("socket"));
        connection = "mysql() { command mysql --no-defaults --socket=socket \"$@\"; }";
        Files.writeString(
                dir.resolve("shop.sql"),
                "SET NAMES utf8mb4; CREATE DATABASE shop CHARACTER SET utf8mb4; USE shop;"
                        + table("timestamp(6)", "FROM_UNIXTIME(1500000000.25)").replace("\\", "\\\\"));
        bash("mysql < shop.sql");

        bash(recipe("MySQL and MariaDB"));

        assertThat(read("likes.ndjson")).containsExactly(LIKE);
    }

    @Test
    void sqlite() throws IOException {
        Prerequisites.program("sqlite3", "sqlite3");
        Files.writeString(dir.resolve("shop.sql"), table("text", "'2017-07-14 02:40:00.25Z'"));
        bash("sqlite3 shop.db < shop.sql");

        bash(recipe("SQLite"));

        assertThat(read("likes.csv")).containsExactly(LIKE);
    }

    @Test
    void redis() throws IOException {
        serve(
                Prerequisites.program("redis-server", "redis-server").toString(),
                "--port",
                "0",
                "--unixsocket",
                "socket");
        connection = "redis-cli() { command redis-cli -s socket \"$@\"; }";
        bash("""
                redis-cli SADD 'likes:a:ODD' 'ODD'
                redis-cli SET 'count:a:ODD' 10
                redis-cli ZADD dated/42 1500000000.25 'ODD'
                """.replace("ODD", USER));

        bash(dumpCommands("redis.md") + "ask ZRANGE dated/ ' 0 -1 WITHSCORES' > dated.txt");

        assertThat(read("likes.txt")).containsExactly("a:" + USER + " " + USER, "a:" + USER + " +9");
        assertThat(read("dated.txt")).containsExactly(LIKE);
    }

    @Test
    void jsonArray() throws IOException {
        Prerequisites.program("jq", "jq");
        bash("jq -n --arg user '" + USER
                + "' '[{id: 1, post_id: 42, user_id: $user, created_at: 1500000000250}]' > likes.json");

        bash(recipe("A JSON array"));

        assertThat(read("likes.ndjson")).containsExactly(LIKE);
    }

    @Test
    void fileWithoutAHeader() throws IOException {
        Files.writeString(dir.resolve("rows.csv"), CSV_ROW);

        bash(recipe("A file without a header"));

        assertThat(read("likes.csv")).containsExactly(LIKE);
    }

    @Test
    void otherEncodings() throws IOException {
        Files.writeString(dir.resolve("excel.csv"), "post,user,date\n" + CSV_ROW, Charset.forName("windows-1252"));
        Files.writeString(dir.resolve("excel.txt"), "post\tuser\r\n42\tzoë\r\n", UTF_16);

        bash(recipe("Another encoding"));

        assertThat(read("likes.csv")).containsExactly(LIKE);
        assertThat(read("likes.tsv")).containsExactly("42 zoë");
    }

    private static String table(String dateType, String date) {
        return "CREATE TABLE likes (post_id bigint, user_id text, created_at " + dateType + ");"
                + " INSERT INTO likes VALUES (42, '" + USER + "', " + date + ");";
    }

    private static String recipe(String heading) throws IOException {
        return codeBlock("prepare-a-file.md", heading);
    }

    /** The commands of a guide that precede the import. */
    private static String dumpCommands(String page) throws IOException {
        String transcript = codeBlock(page, "Dump and import");
        return transcript.substring(0, transcript.indexOf("$ likewise import")).replaceAll("(?m)^\\$ ", "");
    }

    private static String codeBlock(String page, String heading) throws IOException {
        String text = Files.readString(GUIDES.resolve(page));
        return text.substring(text.indexOf("## " + heading + "\n")).split("```\\w*\n", -1)[1];
    }

    private void serve(String... command) throws IOException {
        servers.add(new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("server.log").toFile())
                .start());
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(dir.resolve("server.log"))
                        .content()
                        .containsPattern("(?i)ready (for|to accept) connections"));
    }

    private void bash(String commands) throws IOException {
        Files.writeString(dir.resolve("script"), connection + "\n" + commands);
        Process process = new ProcessBuilder("bash", "-euo", "pipefail", "script")
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
    }

    private List<String> read(String file) {
        DumpReading dump = new DumpReading(dir);
        List<String> lines = dump.read(dir.resolve(file));
        assertThat(dump.rejected).isEmpty();
        assertThat(dump.findings.warnings()).isEmpty();
        return lines;
    }
}
