package dev.likewise.simulations.bench;

import static dev.likewise.simulations.bench.Server.HOST;

import dev.likewise.simulations.process.ChildProcess;
import dev.likewise.simulations.process.Command;
import dev.likewise.simulations.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A PostgreSQL with synchronous commits. One prepared statement changes a like's row and the post's count. */
final class Postgres {
    static final String LIKE = """
            WITH added AS (INSERT INTO likes VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING post)
            INSERT INTO counts SELECT post, 1 FROM added
            ON CONFLICT (post) DO UPDATE SET n = counts.n + 1 RETURNING n""";
    static final String UNLIKE = """
            WITH removed AS (DELETE FROM likes WHERE post = $1 AND liker = $2 RETURNING post)
            UPDATE counts SET n = n - 1 FROM removed WHERE counts.post = removed.post RETURNING n""";
    static final String PAGE = """
            SELECT post, n FROM counts WHERE post = ANY ($1)
            UNION ALL SELECT post, NULL FROM likes WHERE liker = $2 AND post = ANY ($1)""";

    /**
     * The tables of a large site, with the most compact types. As in Likewise, the likes are ordered both by post and
     * by user. The second order also puts all of a user's likes of a page on one index page.
     */
    private static final String LARGE_TABLES = """
            CREATE TABLE likes (post bigint, liker uuid);
            \\copy likes FROM 'FILE'
            SET maintenance_work_mem = '1GB';
            ALTER TABLE likes ADD PRIMARY KEY (liker, post);
            CREATE INDEX ON likes (post, liker);
            CREATE TABLE counts AS SELECT post, count(*) AS n FROM likes GROUP BY post;
            ALTER TABLE counts ADD PRIMARY KEY (post);
            VACUUM ANALYZE;
            CHECKPOINT""";

    private static final String TABLES = """
            CREATE TABLE likes (post text, liker text, PRIMARY KEY (post, liker));
            CREATE TABLE counts (post text PRIMARY KEY, n bigint NOT NULL)""";
    private static final String COUNTS = """
            SELECT coalesce(n, 0) FROM unnest('{POSTS}'::TYPE[]) WITH ORDINALITY AS asked (post, place)
            LEFT JOIN counts USING (post) ORDER BY place""";
    /** PostgreSQL does not run as root. This prefix runs it as the user "nobody". */
    private static final List<String> AS_NOBODY =
            List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups");

    private final boolean root = System.getProperty("user.name").equals("root");
    private final int port = NodeProcess.freePort(HOST);
    private final Path programs;

    Postgres() throws IOException {
        programs = programs().orElseThrow();
    }

    /** Starts an empty server for short ids. */
    Server start(Testbed testbed, int connectionsMax) throws IOException {
        Server server = start(testbed, connectionsMax, IdFormat.SHORT, "256MB", List.of());
        query(TABLES);
        return server;
    }

    /**
     * Starts a server with the likes of a store on the slow disk.
     *
     * @param settings of the nodes, whose whole {@code memory-budget} the server gets for its buffers
     */
    Server start(Testbed testbed, int connectionsMax, PreloadedStore store, List<String> settings) throws IOException {
        String budget = settings.stream()
                .filter(setting -> setting.startsWith("memory-budget="))
                .map(setting -> setting.split("=", 2)[1].replace("iB", "B"))
                .findFirst()
                .orElseThrow();
        Server server = start(
                testbed,
                connectionsMax,
                IdFormat.REALISTIC,
                budget,
                testbed.slowDisk().wrapper());
        testbed.log("filling PostgreSQL");
        Path likes = testbed.directory(BenchOptions.POSTGRES).resolve("likes.tsv");
        store.export(likes);
        query(LARGE_TABLES.replace("FILE", likes.toString()));
        Files.delete(likes);
        return server;
    }

    private Server start(Testbed testbed, int connectionsMax, IdFormat ids, String buffers, List<String> wrapper)
            throws IOException {
        String name = BenchOptions.POSTGRES;
        Path home = testbed.directory(name);
        Path data = home.resolve("data");
        if (root) {
            Command.run("chmod", "o+x", home.getParent().toString());
            Command.run("chown", "nobody", home.toString());
        }
        List<String> init = command(
                "initdb", "--pgdata=" + data, "--username=postgres", "--auth=trust", "--no-locale", "--no-sync");
        Command.run(init.toArray(String[]::new));
        Files.writeString(data.resolve("postgresql.auto.conf"), """
                listen_addresses = '%s'
                port = %s
                unix_socket_directories = ''
                max_connections = %s
                shared_buffers = %s
                """.formatted(HOST, port, connectionsMax, buffers));
        List<String> serve = new ArrayList<>(wrapper);
        serve.addAll(command("postgres", "-D", data.toString()));
        ChildProcess process = testbed.own(() -> ChildProcess.start(home.resolve("log"), serve));
        process.awaitText("ready to accept connections");
        String version = query("SHOW server_version").strip();
        String description = "PostgreSQL " + version + ", synchronous_commit on, shared_buffers " + buffers;
        return new Server.SinglePort(
                name,
                description,
                Protocol.sql(ids),
                port,
                Map.of(name, process.pid()),
                traffic -> hasCorrectCounts(traffic, ids));
    }

    /** Returns the directory of the server's programs. Debian keeps them off the path, in one directory per version. */
    static Optional<Path> programs() throws IOException {
        Optional<Path> onPath = Command.find("initdb");
        if (onPath.isPresent()) {
            return Optional.of(onPath.get().toRealPath().getParent());
        }
        try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
                    .max(Comparator.naturalOrder());
        } catch (NoSuchFileException notDebian) {
            return Optional.empty();
        }
    }

    private List<String> command(String program, String... arguments) {
        List<String> command = new ArrayList<>(root ? AS_NOBODY : List.of());
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        return command;
    }

    private String query(String sql) throws IOException {
        // A query that names a million posts is too long for an argument.
        Path file = Files.writeString(Files.createTempFile("likewise-bench", ".sql"), sql);
        try {
            return Command.run(
                    programs.resolve("psql").toString(),
                    "-XAt",
                    "--set=ON_ERROR_STOP=1",
                    "--file=" + file,
                    "postgres://postgres@" + HOST + ":" + port);
        } finally {
            Files.delete(file);
        }
    }

    private boolean hasCorrectCounts(Traffic traffic, IdFormat ids) throws IOException {
        String counts = query(COUNTS.replace("TYPE", ids == IdFormat.SHORT ? "text" : "bigint")
                .replace("POSTS", String.join(",", traffic.posts())));
        return traffic.matches(counts.lines().map(Long::valueOf).toList());
    }
}
