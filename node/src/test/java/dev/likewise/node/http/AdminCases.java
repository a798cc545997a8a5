package dev.likewise.node.http;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Member;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.Backups.BackupException;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.http.admin.DumpLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The admin port, as it goes well and as only it can go wrong. */
final class AdminCases {
    private static final String AUDITS = "/v1/admin/audits/";
    private static final String IMPORT = "/v1/admin/import";
    private static final String EXPORT = "/v1/export";
    private static final String LINK = "/v1/admin/links/{peer}";

    private AdminCases() {}

    static Stream<ApiCase> all() {
        return Stream.of(
                        looks(),
                        cells(),
                        retirements(),
                        divisions(),
                        backups(),
                        moves(),
                        erasures(),
                        audits(),
                        faults())
                .flatMap(List::stream);
    }

    private static ApiCase look(String path) {
        return ApiCase.of("a look", "GET", path, path);
    }

    private static List<ApiCase> looks() {
        ApiCase trending = ApiCase.of("tap rates", "GET", "/v1/trending", "/v1/trending")
                .onAdminPort()
                .on(TestNodes::withTokens);
        return List.of(
                look("/healthz"),
                ApiCase.of("a look", "GET", "/readyz", "/readyz?for=reads"),
                look("/readyz")
                        .named("a look at a node that stops")
                        .after(running -> running.node.notReadable = Optional.of("the node is stopping"))
                        .gives(503),
                ApiCase.of("a look at a node whose disk is full", "GET", "/readyz", "/readyz?for=writes")
                        .after(running -> running.node.notReady = Optional.of("the disk is full"))
                        .gives(503),
                look("/v1/admin/status")
                        .after(running -> running.audits.summary = FakeAudits.drift(2, "2026-01-31T09:30:00Z")),
                look("/v1/admin/status").named("a look at a node that is new"),
                look("/metrics"),
                look("/metrics")
                        .named("a look by Prometheus")
                        .with("Accept", "application/openmetrics-text; version=1.0.0"),
                trending,
                trending.named("tap rates at a node that joins").after(running -> running.node.joining = true),
                trending.named("too many tap rates")
                        .to("/v1/trending?limit=101")
                        .refusedFor("limit"),
                trending.named("tap rates without the admin token")
                        .on(TestNodes::withAdminToken)
                        .refused(401, "unauthorized"),
                look("/v1/admin/peers"),
                look("/v1/admin/health"),
                look("/v1/admin/members"),
                look("/v1/admin/state"),
                look("/v1/admin/gateway")
                        .named("a gateway's socket")
                        .with("Upgrade", "websocket")
                        .with("Connection", "Upgrade")
                        .with("Sec-WebSocket-Version", "13")
                        .with("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ==")
                        .gives(101),
                look("/v1/admin/gateway").named("no gateway's socket").refused(426, "upgrade-required"),
                look("/v1/admin/config"));
    }

    private static List<ApiCase> cells() {
        ApiCase urls = ApiCase.of("new URLs", "PUT", "/v1/admin/cells/{cell}/urls", "/v1/admin/cells/main/urls")
                .sendingJson("{\"urls\":[\"http://main-eu:7080\"]}")
                .after(Givens::twoCells);
        return List.of(
                look("/v1/admin/cells").after(Givens::twoCells),
                look("/v1/admin/status").named("a look at a cell").after(Givens::twoCells),
                urls,
                urls.named("a URL with a path")
                        .sendingJson("{\"urls\":[\"http://a/b\"]}")
                        .refusedFor("urls"),
                urls.named("URLs of another cell")
                        .to("/v1/admin/cells/other/urls")
                        .refused(409, "conflict"));
    }

    private static List<ApiCase> retirements() {
        ApiCase retire = ApiCase.of("a retirement", "POST", "/v1/admin/retire", "/v1/admin/retire")
                .sendingJson("{\"replica\":\"eu/eu-1/0bb\"}");
        return List.of(
                retire.after(running -> running.retirements.knownBy = Set.of(FakeNode.SELF)),
                retire.named("a retirement that nobody else knows of")
                        .after(running -> running.retirements.safe = false)
                        .gives(202),
                retire.named("a retirement of nobody")
                        .sendingJson("{\"replica\":\"eu\"}")
                        .refused(404, "not-found"),
                retire.named("a retirement of oneself")
                        .sendingJson("{\"replica\":\"us/us-1/0aa\"}")
                        .refused(409, "retire-elsewhere"),
                retire.named("a retirement by a retired node")
                        .after(running -> running.node.members =
                                running.node.members.with(FakeNode.SELF, Member.UNKNOWN.asRetired()))
                        .refused(409, "retire-elsewhere"),
                retire.named("a retirement that the disk does not take")
                        .after(running -> running.retirements.failure = "the disk is full")
                        .refused(503, "not-writable"));
    }

    private static List<ApiCase> divisions() {
        ApiCase divide = ApiCase.of("a division", "POST", "/v1/admin/cells:divide", "/v1/admin/cells:divide")
                .sendingJson("{\"into\":\"b\",\"urls\":[\"http://b-eu:7080\"]}");
        ApiCase giveUp = ApiCase.of("giving up", "POST", "/v1/admin/cells:give-up", "/v1/admin/cells:give-up")
                .sendingJson("{}");
        List<ApiCase> all = new ArrayList<>(List.of(
                look("/v1/admin/division"),
                divide,
                giveUp,
                divide.named("a division without nodes")
                        .sendingJson("{\"into\":\"b\",\"urls\":[]}")
                        .refusedFor("urls"),
                giveUp.named("giving up with a field")
                        .sendingJson("{\"into\":\"b\"}")
                        .refusedFor("into")));
        for (ApiCase order : List.of(divide, giveUp)) {
            all.add(order.named("an order that does not fit the cell")
                    .after(running -> running.divisions.failure = new IllegalStateException("the halves are apart"))
                    .refused(409, "division-refused"));
            all.add(order.named("an order that the disk does not take")
                    .after(running -> running.divisions.failure = new DatedTaps.NotWrittenException("the disk is full"))
                    .refused(503, "not-writable"));
        }
        return all;
    }

    private static List<ApiCase> backups() {
        ApiCase backup = ApiCase.of("a backup", "POST", "/v1/admin/backup", "/v1/admin/backup")
                .sendingJson("{\"name\":\"us-2026-01-31\"}");
        return List.of(
                backup,
                backup.named("a backup that leads elsewhere")
                        .sendingJson("{\"name\":\"../us\"}")
                        .refusedFor("name"),
                failing(backup, BackupException.Reason.RUNNING).refused(409, "backup-running"),
                failing(backup, BackupException.Reason.REFUSED).refused(409, "backup-refused"),
                failing(backup, BackupException.Reason.FAILED).refused(503, "backup-failed"));
    }

    private static List<ApiCase> moves() {
        String lines = """
                {"post":"p1","user":"u1","date_us":1500000000000000}
                {"post":"p1","user":"u3","reaction_kind":1,"date_us":1500000000000000}
                {"post":"p1","base_count":40,"date_us":1500000000000000}
                {"post":"p1","user":"u2","setting":"author","date_us":1500000000000000}
                {"post":"p1","user":"u2","setting":"comment","date_us":1500000000000000,\
                "setting_key":"015b5a3c-7e21-7a40-8c55-0d1f6b2e9a11","setting_value":"{\\"text\\":\\"hi\\"}"}
                """;
        Consumer<RunningNode> imported = running -> {
            try {
                DatedTaps.write(
                        running.node,
                        DumpLine.decode(Ids.utf8(lines)).stream()
                                .map(DumpLine::tap)
                                .toList());
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        };
        ApiCase in = ApiCase.of("an import", "POST", IMPORT, IMPORT + "?dry_run=false&dumped_us=1600000000000000")
                .sending("application/x-ndjson", lines);
        ApiCase out = ApiCase.of("an export by an operator", "GET", EXPORT, EXPORT + "?of=everything")
                .onAdminPort()
                .on(TestNodes::withTokens)
                .after(imported);
        return List.of(
                in,
                in.named("an import with an unclear dry run")
                        .to(IMPORT + "?dry_run=1")
                        .refusedFor("dry_run"),
                in.named("an import for the reserved user")
                        .sending("application/x-ndjson", "{\"post\":\"p1\",\"user\":\"\\uDBFF\\uDFFF\",\"date_us\":1}")
                        .refused(400, "bad-request"),
                in.named("an import at a node that joins")
                        .after(running -> running.node.joining = true)
                        .refused(503, "not-readable"),
                in.named("an import while taps of users wait")
                        .after(running -> running.node.busy = true)
                        .refused(503, "overloaded"),
                in.named("an import that the disk does not take")
                        .after(running -> running.node.failing = true)
                        .refused(503, "outcome-unknown"),
                out,
                out.named("an export without the admin token")
                        .on(TestNodes::withAdminToken)
                        .refused(401, "unauthorized"),
                out.named("an export for a foreign page")
                        .with("Origin", "https://evil.example")
                        .refused(403, "foreign-request"),
                out.named("an export at a node that joins")
                        .after(running -> running.node.joining = true)
                        .refused(503, "not-readable"),
                ApiCase.of("a vector with a base count", "GET", "/v1/posts/{post}/vector", "/v1/posts/p1/vector")
                        .after(imported));
    }

    private static List<ApiCase> erasures() {
        ApiCase order = ApiCase.of("an order to forget", "POST", "/v1/admin/erasures", "/v1/admin/erasures")
                .sendingJson("{\"users\":[\"u1\"],\"posts\":[\"p1\"]}");
        ApiCase audit = ApiCase.of(
                        "an audit of a receipt", "POST", "/v1/admin/erasures:audit", "/v1/admin/erasures:audit")
                .sendingJson("{\"receipts\":[\"user-" + "0".repeat(32) + "\"],\"repair\":true}");
        return List.of(
                order,
                order.named("a look at an order").sendingJson("{\"users\":[\"u1\"],\"dry_run\":true}"),
                order.named("an order without a name").sendingJson("{}").refusedFor("users"),
                order.named("an order that the disk does not take")
                        .after(running -> running.erasures.failure = "the disk is full")
                        .refused(503, "not-writable"),
                audit,
                audit.named("an audit of a name")
                        .sendingJson("{\"receipts\":[\"u1\"]}")
                        .refusedFor("receipts"),
                audit.named("an audit during another one")
                        .after(running -> running.erasures.failure = "another audit is under way")
                        .refused(503, "not-readable"));
    }

    private static ApiCase failing(ApiCase backup, BackupException.Reason reason) {
        return backup.named("a backup that is " + reason)
                .after(running -> running.backups.failure = new BackupException(reason, "for a reason"));
    }

    private static List<ApiCase> audits() {
        ApiCase start = ApiCase.of("an audit", "POST", "/v1/admin/audit", "/v1/admin/audit")
                .sendingJson("{\"posts\":[\"p1\"],\"repair\":true}")
                .after(running -> running.audits.report = TestAudits.running(true, "p1"))
                .gives(202);
        ApiCase get = ApiCase.of("an audit that found all there is", "GET", AUDITS + "{audit}", AUDITS + "k3-1")
                .after(running -> running.audits.report = TestAudits.done());
        return List.of(
                start,
                start.named("an audit while another one runs")
                        .after(running -> running.audits.started = new Audits.Started(false, "k3-7"))
                        .refused(409, "audit-running"),
                get,
                get.named("an audit that nobody knows").to(AUDITS + "k3-9").refused(404, "not-found"));
    }

    private static List<ApiCase> faults() {
        LinkFault fault = new LinkFault(LinkFault.Direction.IN, true, 1, 2, 0.5, 3, 4);
        ApiCase link = ApiCase.of("a link", "GET", LINK, "/v1/admin/links/eu")
                .after(running -> running.faults.putLinkFault("eu", fault));
        ApiCase put = link.by("PUT")
                .sendingJson("{\"direction\":\"out\",\"state\":\"cut\",\"delay_ms\":1,\"jitter_ms\":2,\"loss\":0.5,"
                        + "\"bytes_per_second\":3,\"for_ms\":4}");
        ApiCase heal = link.by("DELETE").with("Content-Type", "application/json");
        ApiCase clock = ApiCase.of("a clock", "GET", "/v1/admin/clock", "/v1/admin/clock");
        ApiCase disk = ApiCase.of("a disk", "GET", "/v1/admin/disk", "/v1/admin/disk");
        ApiCase putDisk = disk.by("PUT").sendingJson("{\"fsync_delay_ms\":250,\"fail\":true}");
        ApiCase soundDisk = disk.by("DELETE").with("Content-Type", "application/json");
        ApiCase links = ApiCase.of("all links", "GET", "/v1/admin/links", "/v1/admin/links");
        return List.of(
                links.after(running -> running.faults.putLinkFault("eu", fault)),
                link,
                put,
                put.named("a fault like none").sendingJson("{}"),
                heal,
                clock,
                clock.by("PUT").sendingJson("{\"offset_ms\":-250}"),
                disk,
                putDisk,
                putDisk.named("a delay without end")
                        .sendingJson("{\"fsync_delay_ms\":5001}")
                        .refusedFor("fsync_delay_ms"),
                soundDisk,
                toMars(link),
                toMars(put),
                toMars(heal),
                without(links),
                without(link),
                without(put),
                without(heal),
                without(clock),
                without(disk),
                without(putDisk),
                without(soundDisk),
                without(clock.by("PUT").sendingJson("{\"offset_ms\":-250}")));
    }

    private static ApiCase toMars(ApiCase link) {
        return link.named("a link to nobody").to("/v1/admin/links/mars").refused(404, "not-found");
    }

    /** At a node that is not in chaos mode. */
    private static ApiCase without(ApiCase fault) {
        return fault.named("a fault in earnest").on(TestNodes::inEarnest).refused(404, "not-found");
    }
}
