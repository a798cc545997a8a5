package dev.likewise.node.contract;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.testing.FakeAudits;
import dev.likewise.node.testing.MemoryNode;
import dev.likewise.node.testing.NodeFixtures;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestAudits;
import dev.likewise.node.testing.TestNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Success cases and route-specific failures of the admin port. */
final class AdminCases {
    private static final String AUDITS = "/v1/admin/audits/";
    private static final String IMPORT = "/v1/admin/import";
    private static final String EXPORT = "/v1/export";
    private static final String LINK = "/v1/admin/links/{peer}";

    private AdminCases() {}

    static Stream<ApiCase> all() {
        return Stream.of(
                        reads(),
                        cells(),
                        retirements(),
                        splits(),
                        backups(),
                        transfers(),
                        erasures(),
                        audits(),
                        faults())
                .flatMap(List::stream);
    }

    private static ApiCase getCase(String path) {
        return ApiCase.of("a read", "GET", path, path);
    }

    private static List<ApiCase> reads() {
        ApiCase trending = ApiCase.of("tap rates", "GET", "/v1/trending", "/v1/trending")
                .onAdminPort()
                .on(TestNodes::withTokens);
        return List.of(
                getCase("/healthz"),
                ApiCase.of("a read", "GET", "/readyz", "/readyz?for=reads"),
                getCase("/readyz")
                        .named("a probe while the node is stopping")
                        .after(running -> running.node.notReadable = Optional.of("the node is stopping"))
                        .gives(503),
                ApiCase.of("a probe for writes while the disk is full", "GET", "/readyz", "/readyz?for=writes")
                        .after(running -> running.node.notReady = Optional.of("the disk is full"))
                        .gives(503),
                getCase("/v1/admin/status")
                        .after(running -> running.audits.summary = FakeAudits.drift(2, "2026-01-31T09:30:00Z")),
                getCase("/v1/admin/status").named("a read at a new node"),
                getCase("/metrics"),
                getCase("/metrics")
                        .named("a scrape in OpenMetrics format")
                        .with("Accept", "application/openmetrics-text; version=1.0.0"),
                trending,
                trending.named("tap rates during the initial sync").after(running -> running.node.joining = true),
                trending.named("tap rates with a limit above the maximum")
                        .to("/v1/trending?limit=101")
                        .rejectedFor("limit"),
                trending.named("tap rates without the admin token")
                        .on(TestNodes::withAdminToken)
                        .rejected(401, "unauthorized"),
                getCase("/v1/admin/peers"),
                getCase("/v1/admin/health"),
                getCase("/v1/admin/stats"),
                getCase("/v1/admin/members"),
                getCase("/v1/admin/state"),
                getCase("/v1/admin/state")
                        .named("digests during the initial sync")
                        .after(NodeFixtures::joining),
                getCase("/v1/admin/gateway")
                        .named("a gateway's WebSocket upgrade")
                        .with("Upgrade", "websocket")
                        .with("Connection", "Upgrade")
                        .with("Sec-WebSocket-Version", "13")
                        .with("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ==")
                        .gives(101),
                getCase("/v1/admin/gateway")
                        .named("a request without an upgrade")
                        .rejected(426, "upgrade-required"),
                getCase("/v1/admin/config"));
    }

    private static List<ApiCase> cells() {
        ApiCase urls = ApiCase.of("new URLs", "PUT", "/v1/admin/cells/{cell}/urls", "/v1/admin/cells/main/urls")
                .sendingJson("{\"urls\":[\"http://main-eu:7080\"]}")
                .after(NodeFixtures::twoCells);
        return List.of(
                getCase("/v1/admin/cells").after(NodeFixtures::twoCells),
                getCase("/v1/admin/status").named("the status of a cell").after(NodeFixtures::twoCells),
                urls,
                urls.named("a URL with a path")
                        .sendingJson("{\"urls\":[\"http://a/b\"]}")
                        .rejectedFor("urls"),
                urls.named("a TLS URL with an underscore")
                        .sendingJson("{\"urls\":[\"https://main_eu:7080\"]}")
                        .rejectedFor("urls"),
                urls.named("URLs of another cell")
                        .to("/v1/admin/cells/other/urls")
                        .rejected(409, "conflict"));
    }

    private static List<ApiCase> retirements() {
        ApiCase retire = ApiCase.of("a retirement", "POST", "/v1/admin/retire", "/v1/admin/retire")
                .sendingJson("{\"replica\":\"eu/eu-1/0bb\"}");
        ApiCase join = ApiCase.of("a join", "POST", "/v1/admin/join", "/v1/admin/join")
                .sendingJson("{\"cluster_id\":\"5f0c2a9e41d7b863\",\"force\":true,\"dry_run\":true}");
        return List.of(
                join.gives(202),
                join.named("a join of an unknown cluster")
                        .sendingJson("{\"cluster_id\":\"0000000000000000\"}")
                        .rejected(409, "conflict"),
                join.named("a join during a shutdown")
                        .after(running -> running.retirements.failure = "the node is shutting down")
                        .rejected(503, "not-writable"),
                retire.after(running -> running.retirements.knownBy = Set.of(MemoryNode.SELF)),
                retire.named("a retirement that no other member has confirmed")
                        .after(running -> running.retirements.safe = false)
                        .gives(202),
                retire.named("a retirement of an unknown replica")
                        .sendingJson("{\"replica\":\"eu\"}")
                        .rejected(404, "not-found"),
                retire.named("a retirement of the node itself")
                        .sendingJson("{\"replica\":\"us/us-1/0aa\"}")
                        .rejected(409, "retire-elsewhere"),
                retire.named("a retirement by a retired node")
                        .after(running -> running.node.members =
                                running.node.members.with(MemoryNode.SELF, ClusterMember.UNKNOWN.asRetired()))
                        .rejected(409, "retire-elsewhere"),
                retire.named("a retirement that cannot be written")
                        .after(running -> running.retirements.failure = "the disk is full")
                        .rejected(503, "not-writable"));
    }

    private static List<ApiCase> splits() {
        ApiCase split = ApiCase.of("a split", "POST", "/v1/admin/cells:split", "/v1/admin/cells:split")
                .sendingJson("{\"into\":\"b\",\"urls\":[\"http://b-eu:7080\"]}");
        ApiCase abort = ApiCase.of("an abort", "POST", "/v1/admin/cells:abort", "/v1/admin/cells:abort")
                .sendingJson("{}");
        ApiCase recover = ApiCase.of("a recovery", "POST", "/v1/admin/cells:recover", "/v1/admin/cells:recover")
                .sendingJson("{\"allow_empty\":true}");
        List<ApiCase> all = new ArrayList<>(List.of(
                recover,
                recover.named("a recovery with an unexpected field")
                        .sendingJson("{\"cell\":\"b\"}")
                        .rejectedFor("cell"),
                getCase("/v1/admin/split"),
                split,
                abort,
                split.named("a split to a TLS URL with an underscore")
                        .sendingJson("{\"into\":\"b\",\"urls\":[\"https://b_eu:7080\"]}")
                        .rejectedFor("urls"),
                split.named("a split without URLs")
                        .sendingJson("{\"into\":\"b\",\"urls\":[]}")
                        .rejectedFor("urls"),
                abort.named("an abort with an unexpected field")
                        .sendingJson("{\"into\":\"b\"}")
                        .rejectedFor("into")));
        for (ApiCase request : List.of(split, abort, recover)) {
            all.add(request.named("a request that conflicts with the state of the cell")
                    .after(running -> running.splits.failure = new IllegalStateException("the halves are apart"))
                    .rejected(409, "split-rejected"));
            all.add(request.named("a request that cannot be written")
                    .after(running ->
                            running.splits.failure = new BackdatedWrites.NotWrittenException("the disk is full"))
                    .rejected(503, "not-writable"));
        }
        return all;
    }

    private static List<ApiCase> backups() {
        ApiCase backup = ApiCase.of("a backup", "POST", "/v1/admin/backup", "/v1/admin/backup")
                .sendingJson("{}");
        ApiCase read = ApiCase.of(
                "a part of a backup",
                "GET",
                "/v1/admin/backups/{backup}/content",
                "/v1/admin/backups/b1/content?file=backup&offset=7");
        ApiCase finish = ApiCase.of(
                        "a backup's outcome",
                        "PUT",
                        "/v1/admin/backups/{backup}/outcome",
                        "/v1/admin/backups/b1/outcome")
                .sendingJson(
                        "{\"cluster_id\":\"5f0c2a9e41d7b863\",\"at\":\"2026-01-31T09:30:00.000Z\",\"failure\":\"full\"}")
                .gives(204);
        return List.of(
                backup,
                read,
                read.named("a negative offset")
                        .to("/v1/admin/backups/b1/content?file=backup&offset=-1")
                        .rejectedFor("offset"),
                failing(read, ErrorCode.NOT_FOUND).rejected(404, "not-found"),
                failing(read, ErrorCode.BACKUP_FAILED).rejected(503, "backup-failed"),
                finish,
                finish.named("an outcome without a time")
                        .sendingJson("{\"cluster_id\":\"5f0c2a9e41d7b863\"}")
                        .rejectedFor("at"),
                finish.named("an outcome with a malformed time")
                        .sendingJson("{\"cluster_id\":\"5f0c2a9e41d7b863\",\"at\":\"x\"}")
                        .rejectedFor("at"),
                failing(finish, ErrorCode.BACKUP_REJECTED).rejected(409, "backup-rejected"),
                failing(finish, ErrorCode.BACKUP_FAILED).rejected(503, "backup-failed"),
                failing(backup, ErrorCode.BACKUP_RUNNING).rejected(409, "backup-running"),
                failing(backup, ErrorCode.BACKUP_REJECTED).rejected(409, "backup-rejected"),
                failing(backup, ErrorCode.BACKUP_FAILED).rejected(503, "backup-failed"));
    }

    private static List<ApiCase> transfers() {
        String lines = """
                {"post":"p1","user":"u1","date_us":1500000000000000}
                {"post":"p1","user":"u3","reaction_kind":1,"date_us":1500000000000000}
                {"post":"p1","base_count":40,"date_us":1500000000000000}
                {"post":"p1","user":"u2","record_type":"author","date_us":1500000000000000}
                {"post":"p1","user":"u2","record_type":"comment","date_us":1500000000000000,\
                "record_key":"015b5a3c-7e21-7a40-8c55-0d1f6b2e9a11","record_value":"{\\"text\\":\\"hi\\"}"}
                """;
        Consumer<RunningNode> imported =
                running -> DumpLine.decode(Ids.utf8(lines)).forEach(line -> running.node.put(line.toWrite()));
        ApiCase in = ApiCase.of("an import", "POST", IMPORT, IMPORT + "?dry_run=false&dumped_us=1600000000000000")
                .sending("application/x-ndjson", lines);
        ApiCase out = ApiCase.of("an export by an operator", "GET", EXPORT, EXPORT + "?of=everything")
                .onAdminPort()
                .on(TestNodes::withTokens)
                .after(imported);
        return List.of(
                in,
                in.named("an import with an invalid dry_run")
                        .to(IMPORT + "?dry_run=1")
                        .rejectedFor("dry_run"),
                in.named("an import for the reserved user")
                        .sending("application/x-ndjson", "{\"post\":\"p1\",\"user\":\"\\uDBFF\\uDFFF\",\"date_us\":1}")
                        .rejected(400, "bad-request"),
                in.named("an import during the initial sync")
                        .after(running -> running.node.joining = true)
                        .rejected(503, "not-readable"),
                in.named("an import while the node is busy with taps")
                        .after(running -> running.node.busy = true)
                        .rejected(503, "overloaded"),
                in.named("an import that cannot be written")
                        .after(running -> running.node.failing = true)
                        .rejected(503, "outcome-unknown"),
                out,
                out.named("an export without the admin token")
                        .on(TestNodes::withAdminToken)
                        .rejected(401, "unauthorized"),
                out.named("a cross-origin export")
                        .with("Origin", "https://evil.example")
                        .rejected(403, "foreign-request"),
                out.named("an export during the initial sync")
                        .after(running -> running.node.joining = true)
                        .rejected(503, "not-readable"),
                ApiCase.of("a vector with a base count", "GET", "/v1/posts/{post}/vector", "/v1/posts/p1/vector")
                        .after(imported));
    }

    private static List<ApiCase> erasures() {
        ApiCase request = ApiCase.of("an erasure request", "POST", "/v1/admin/erasures", "/v1/admin/erasures")
                .sendingJson("{\"users\":[\"u1\"],\"posts\":[\"p1\"]}");
        ApiCase audit = ApiCase.of(
                        "an audit of an erasure proof", "POST", "/v1/admin/erasures:audit", "/v1/admin/erasures:audit")
                .sendingJson("{\"proofs\":[\"user-" + "0".repeat(32) + "\"],\"scrub\":true}");
        ApiCase export = ApiCase.of("an export of a user", "POST", "/v1/admin/users:export", "/v1/admin/users:export")
                .sendingJson("{\"user\":\"u1\"}");
        return List.of(
                export,
                export.named("a page with every kind of record")
                        .on(TestNodes::withFollows)
                        .after(NodeFixtures::everyKindOfUserRecord)
                        .sendingJson("{\"user\":\"u1\",\"range_from\":0,\"range_to\":4294967296,\"cursor\":\"\"}"),
                export.named("an export of a user with a foreign cursor")
                        .sendingJson("{\"user\":\"u1\",\"cursor\":\"abc\"}")
                        .rejectedFor("cursor"),
                export.named("an export of a user that needs another cell")
                        .after(NodeFixtures::twoCells)
                        .rejected(421, "misdirected"),
                request,
                request.named("a dry run of an erasure request").sendingJson("{\"users\":[\"u1\"],\"dry_run\":true}"),
                request.named("an erasure request with the range of its cell")
                        .sendingJson("{\"users\":[\"u1\"],\"range_from\":0,\"range_to\":4294967296}"),
                request.named("an erasure request that needs another cell")
                        .after(NodeFixtures::twoCells)
                        .rejected(421, "misdirected"),
                request.named("an erasure request without users or posts")
                        .sendingJson("{}")
                        .rejectedFor("users"),
                request.named("a request that cannot be written")
                        .after(running -> running.erasures.failure = "the disk is full")
                        .rejected(503, "not-writable"),
                audit,
                audit.named("an audit of a malformed proof")
                        .sendingJson("{\"proofs\":[\"u1\"]}")
                        .rejectedFor("proofs"),
                audit.named("an audit while another one runs")
                        .after(running -> running.erasures.failure = "another audit is running")
                        .rejected(503, "not-readable"));
    }

    private static ApiCase failing(ApiCase backup, ErrorCode reason) {
        return backup.named(backup.name() + " that fails with " + reason)
                .after(running -> running.backups.failure = new ServiceException(reason, "for a reason"));
    }

    private static List<ApiCase> audits() {
        ApiCase start = ApiCase.of("an audit", "POST", "/v1/admin/audit", "/v1/admin/audit")
                .sendingJson("{\"posts\":[\"p1\"],\"accept_loss\":true}")
                .after(running -> running.audits.report = TestAudits.running(true, "p1"))
                .gives(202);
        ApiCase get = ApiCase.of(
                        "an audit report with every kind of finding", "GET", AUDITS + "{audit}", AUDITS + "k3-1")
                .after(running -> running.audits.report = TestAudits.done());
        return List.of(
                start,
                start.named("an audit while another one runs")
                        .after(running -> running.audits.started = new Audits.Started(false, "k3-7"))
                        .rejected(409, "audit-running"),
                get,
                get.named("an unknown audit").to(AUDITS + "k3-9").rejected(404, "not-found"));
    }

    private static List<ApiCase> faults() {
        LinkFault fault = new LinkFault(LinkFault.Direction.IN, LinkFault.State.PARTITIONED, 1, 2, 0.5, 3, 4);
        ApiCase link = ApiCase.of("a link fault", "PUT", LINK, "/v1/admin/links/eu")
                .after(running -> running.faults.putLinkFault("eu", fault));
        ApiCase put = link.sendingJson(
                "{\"direction\":\"out\",\"state\":\"partitioned\",\"delay_ms\":1,\"jitter_ms\":2,\"loss\":0.5,"
                        + "\"bytes_per_second\":3,\"for_ms\":4}");
        ApiCase heal = link.by("DELETE").with("Content-Type", "application/json");
        ApiCase clock = ApiCase.of("the clock fault", "GET", "/v1/admin/clock", "/v1/admin/clock");
        ApiCase disk = ApiCase.of("the disk fault", "GET", "/v1/admin/disk", "/v1/admin/disk");
        ApiCase putDisk = disk.by("PUT").sendingJson("{\"fsync_delay_ms\":250,\"fail\":true}");
        ApiCase soundDisk = disk.by("DELETE").with("Content-Type", "application/json");
        ApiCase links = ApiCase.of("all links", "GET", "/v1/admin/links", "/v1/admin/links");
        return List.of(
                links.after(running -> running.faults.putLinkFault("eu", fault)),
                put,
                put.named("an empty fault").sendingJson("{}"),
                heal,
                clock,
                clock.by("PUT").sendingJson("{\"offset_ms\":-250}"),
                disk,
                putDisk,
                putDisk.named("an fsync delay above the maximum")
                        .sendingJson("{\"fsync_delay_ms\":5001}")
                        .rejectedFor("fsync_delay_ms"),
                soundDisk,
                toMars(put),
                toMars(heal),
                without(links),
                without(put),
                without(heal),
                without(clock),
                without(disk),
                without(putDisk),
                without(soundDisk),
                without(clock.by("PUT").sendingJson("{\"offset_ms\":-250}")));
    }

    private static ApiCase toMars(ApiCase link) {
        return link.named("a link to an unknown peer")
                .to("/v1/admin/links/mars")
                .rejected(404, "not-found");
    }

    /** Sends the request to a node that is not in chaos mode. */
    private static ApiCase without(ApiCase fault) {
        return fault.named("a fault outside chaos mode")
                .on(TestNodes::withoutChaos)
                .rejected(404, "not-found");
    }
}
