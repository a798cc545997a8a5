package dev.likewise.node.http.auth;

import dev.likewise.crdt.Ids;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.auth.AdminCredentials.Credential;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.json.Json;
import dev.likewise.node.telemetry.RequestContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Writes administrative actions and rejected credentials to the logger {@code audit} (ADR 0064). Every change has its
 * own entries. Reads and rejections can repeat endlessly, so the first of a kind is written at once, and the rest of an
 * {@link #INTERVAL} as one entry with their number. Thread-safe.
 */
public final class AuditLog {
    /** How often {@link #flush} is called. */
    static final Duration INTERVAL = Duration.ofMinutes(1);

    /** With two entries for each kind, each class of rejections writes at most 41 entries in an interval. */
    static final int KINDS_MAX = 20;

    private static final Logger LOG = LoggerFactory.getLogger("audit");
    private static final String REJECTED = "rejected";
    private static final int READS_MAX = 1_000;
    private static final int PATH_LENGTH_MAX = 1_024;

    private final Function<Request, InetAddress> clients;
    private final Repeats reads = new Repeats("completed", READS_MAX, false);

    // Each class has its own limit, so that a flood from the internet cannot hide the use of a stolen credential.
    private final Repeats onPublicPort = new Repeats(REJECTED, KINDS_MAX, true);
    private final Repeats unknown = new Repeats(REJECTED, KINDS_MAX, true);
    private final Repeats malformed = new Repeats("completed", 5 * KINDS_MAX, true);
    private final Refusals withoutAccount = new Refusals(KINDS_MAX);
    private final Refusals withAccount = new Refusals(5 * KINDS_MAX);
    private final Map<String, Repeats> byCredential = new ConcurrentHashMap<>();

    /** @param clients returns the address of a request's client, which may be behind a proxy */
    public AuditLog(Function<Request, InetAddress> clients) {
        this.clients = clients;
    }

    /** Runs a route and records the result. A change that does not complete at once is also recorded at its start. */
    public void record(Route route, Request request, Responder responder) {
        Action action = new Action(request, responder);
        request.setAuditWriter(action::recordStart);
        action.guard(() -> route.handle(request, action));
        action.recordStart();
    }

    /** Records a request that the admin port has rejected for its token, and returns the problem. */
    ServiceException rejected(Request request, Caller caller, ServiceException problem) {
        Map<String, Object> kind = who(request, caller);
        Map<String, Object> rest = new LinkedHashMap<>();
        // One address could otherwise use up all kinds. Clients choose the path, but not the template.
        boolean isKnown = caller.credential() != null;
        if (!isKnown && caller.user() == null) {
            kind.put("token", request.headers().contains(HttpHeaderNames.AUTHORIZATION) ? "invalid" : "missing");
        }
        (isKnown ? kind : rest).put("method", request.method().name());
        (isKnown ? kind : rest).put("path", request.template());
        rest.put("reason", problem.getMessage());
        Repeats repeats = isKnown
                ? byCredential.computeIfAbsent(caller.credential(), any -> new Repeats(REJECTED, KINDS_MAX, true))
                : unknown;
        repeats.write(kind, rest, request.context());
        return problem;
    }

    /**
     * Records a privileged call that the public port has refused.
     *
     * @param why the fields that say why
     */
    void refused(Request request, Map<String, Object> why) {
        Map<String, Object> call = who(request, request.caller());
        if (request.caller().user() == null) {
            call.put("token", request.headers().contains(HttpHeaderNames.AUTHORIZATION) ? "invalid" : "missing");
        }
        call.put("method", request.method().name());
        call.put("path", request.template());
        refusalsOf(request.caller()).write(call, why, request.context());
    }

    /** Records a command that the Redis port has refused. */
    void refused(Client client, Caller caller, String command, String reason) {
        Map<String, Object> call = new LinkedHashMap<>();
        call.put(caller.user() == null ? "token" : "user", caller.user() == null ? "missing" : caller.user());
        call.put("client", client.toString());
        call.put("command", command);
        refusalsOf(caller).write(call, Map.of("reason", reason), RequestContext.NONE);
    }

    /** Visitors count as anonymous, because anybody can become one. */
    private Refusals refusalsOf(Caller caller) {
        return caller.user() == null || Ids.isVisitor(caller.user()) ? withoutAccount : withAccount;
    }

    /** Records a signed token that is not valid. */
    void rejected(Client client, String reason) {
        onPublicPort.write(Map.of("client", client.toString()), Map.of("reason", reason), RequestContext.NONE);
    }

    /** Records the lines that a reload has removed from the credentials or added to them. */
    void credentialsChanged(Set<Credential> before, Set<Credential> after) {
        before.stream().filter(one -> !after.contains(one)).forEach(one -> write("revoked", one));
        after.stream().filter(one -> !before.contains(one)).forEach(one -> write("granted", one));
    }

    private static void write(String event, Credential one) {
        write(event, Map.of("credential", one.name()), Map.of("role", one.role().label()), RequestContext.NONE);
    }

    /** Writes the numbers of the repetitions since the last call. */
    void flush() {
        List.of(reads, onPublicPort, unknown, malformed).forEach(Repeats::flush);
        List.of(withoutAccount, withAccount).forEach(Refusals::flush);
        byCredential.values().forEach(Repeats::flush);
    }

    private Map<String, Object> who(Request request, Caller caller) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (caller.credential() != null) {
            fields.put("credential", caller.credential());
        }
        if (caller.user() != null) {
            fields.put("user", caller.user());
        }
        if (request.client() != null) {
            fields.put("client", NetUtil.toAddressString(clients.apply(request)));
        }
        if (request.isForwarded()) {
            fields.put("forwarded", true);
        }
        return fields;
    }

    private static void write(
            String event, Map<String, Object> fields, Map<String, Object> more, RequestContext context) {
        LoggingEventBuilder entry = LOG.atInfo();
        for (Map<String, Object> part : List.of(fields, more)) {
            for (Map.Entry<String, Object> field : part.entrySet()) {
                entry = entry.addKeyValue(field.getKey(), field.getValue());
            }
        }
        context.addTo(entry).log(event);
    }

    /** One request, whose response passes through here. */
    private final class Action implements Responder, Requester.Delegating {
        private final Request request;
        private final Responder delegate;
        private boolean started;
        private Object startedWith;
        private boolean completed;

        Action(Request request, Responder delegate) {
            this.request = request;
            this.delegate = delegate;
        }

        @Override
        public Requester delegate() {
            return delegate;
        }

        /** A crash would otherwise leave no trace of a change that has already taken effect. */
        synchronized void recordStart() {
            Object details = request.auditDetails();
            if (!completed && request.hasEffects() && !(started && Objects.equals(details, startedWith))) {
                started = true;
                startedWith = details;
                write("started", fields(request.path()), Map.of(), request.context());
            }
        }

        @Override
        public void respond(Response response) {
            recordResult(response);
            delegate.respond(response);
        }

        @Override
        public void reject(ServiceException problem) {
            recordResult(Problems.response(problem, request.context()));
            delegate.reject(problem);
        }

        private synchronized void recordResult(Response response) {
            completed = true;
            int status = response.status().code();
            // Such a request has done nothing, and its path may have anything in place of an id.
            boolean isMalformed = !started && status >= 400 && status < 500;
            Map<String, Object> fields = fields(isMalformed ? request.template() : request.path());
            fields.put("status", status);
            if (isMalformed || !request.hasEffects()) {
                (isMalformed ? malformed : reads).write(fields, Map.of(), request.context());
            } else {
                write("completed", fields, Map.of(), request.context());
            }
        }

        private Map<String, Object> fields(String path) {
            Map<String, Object> fields = who(request, request.caller());
            fields.put("method", request.method().name());
            fields.put("path", path.substring(0, Math.min(path.length(), PATH_LENGTH_MAX)));
            if (request.auditDetails() != null) {
                fields.put("details", Json.text(request.auditDetails()));
            }
            return fields;
        }
    }

    /**
     * The refused calls of one class of callers. The first kinds have an entry for each route. Later ones have one for
     * each user, or else each client, so that a caller who tries every route hides nobody.
     */
    private static final class Refusals {
        private final Repeats byRoute;
        private final Repeats byCaller;

        Refusals(int kindsMax) {
            byRoute = new Repeats(REJECTED, kindsMax, true);
            byCaller = new Repeats(REJECTED, kindsMax, true);
        }

        void write(Map<String, Object> call, Map<String, Object> why, RequestContext context) {
            if (!byRoute.writeIfRoom(call, why, context)) {
                Map<String, Object> rest = new LinkedHashMap<>(call);
                rest.putAll(why);
                String field = call.containsKey("user") ? "user" : "client";
                byCaller.write(Map.of(field, Objects.toString(rest.remove(field), "")), rest, context);
            }
        }

        void flush() {
            byRoute.flush();
            byCaller.flush();
        }
    }

    /** The entries of one class, counted by kind. */
    private static final class Repeats {
        private final String event;
        private final int kindsMax;
        private final boolean omitsOthers;
        private final Map<Map<String, Object>, Long> repeats = new LinkedHashMap<>();
        private long omitted;

        /** @param omitsOthers whether entries beyond {@code kindsMax} kinds are only counted, or all written */
        Repeats(String event, int kindsMax, boolean omitsOthers) {
            this.event = event;
            this.kindsMax = kindsMax;
            this.omitsOthers = omitsOthers;
        }

        /** @param rest the fields that may differ between the entries of a kind */
        synchronized void write(Map<String, Object> kind, Map<String, Object> rest, RequestContext context) {
            if (writeIfRoom(kind, rest, context)) {
                return;
            }
            if (omitsOthers) {
                omitted++;
            } else {
                AuditLog.write(event, kind, rest, context);
            }
        }

        /** Writes or counts an entry. Returns false if it is of a new kind, and there are too many. */
        synchronized boolean writeIfRoom(Map<String, Object> kind, Map<String, Object> rest, RequestContext context) {
            if (repeats.computeIfPresent(kind, (same, count) -> count + 1) != null) {
                return true;
            }
            if (repeats.size() == kindsMax) {
                return false;
            }
            repeats.put(kind, 0L);
            AuditLog.write(event, kind, rest, context);
            return true;
        }

        synchronized void flush() {
            repeats.forEach((kind, count) -> {
                if (count > 0) {
                    AuditLog.write(event, kind, Map.of("repeats", count), RequestContext.NONE);
                }
            });
            if (omitted > 0) {
                AuditLog.write(event, Map.of("omitted", omitted), Map.of(), RequestContext.NONE);
            }
            repeats.clear();
            omitted = 0;
        }
    }
}
