package dev.likewise.node.http.server;

import dev.likewise.node.budget.Rejection;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.replication.proto.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Refuses a request with a problem body (RFC 9457). It has no stack trace, because hostile clients must not be
 * able to make refusals expensive.
 */
public final class ProblemException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final HeaderBlock HEADERS =
            HeaderBlock.of("Content-Type", "application/problem+json", "Cache-Control", "no-store");
    private static final byte[] TYPE = JsonBytes.ascii("{\"type\":\"/problems/");
    private static final byte[] TITLE = JsonBytes.ascii(",\"title\":");
    private static final byte[] STATUS = JsonBytes.ascii(",\"status\":");
    private static final byte[] DETAIL = JsonBytes.ascii(",\"detail\":");
    private static final byte[] FIELD = JsonBytes.ascii(",\"field\":");

    private final ProblemType type;
    private final String field;
    private int retrySeconds;
    private ShedReason shed;
    private final transient List<String> headers = new ArrayList<>(2);
    private final transient List<String> members = new ArrayList<>(2);
    private transient Map<String, Integer> numbers = Map.of();

    /** @param detail says what was wrong and what was expected */
    public ProblemException(ProblemType type, String detail) {
        this(type, "", detail);
    }

    private ProblemException(ProblemType type, String field, String detail) {
        super(detail, null, false, false);
        this.type = type;
        this.field = field;
    }

    /**
     * A 400 that names what is at fault.
     *
     * @param field a parameter, header or member
     * @param detail names it too
     */
    public static ProblemException field(String field, String detail) {
        return new ProblemException(ProblemType.BAD_REQUEST, field, detail);
    }

    /** Like {@link #field(String, String)}, with another status than 400. */
    public static ProblemException field(ProblemType type, String field, String detail) {
        return new ProblemException(type, field, detail);
    }

    /** A 429 if the client's address holds its share of a budget, and a 503 if the budget is exhausted. */
    public static ProblemException of(Rejection rejection) {
        return of(rejection, 1);
    }

    /** As {@link #of(Rejection)}, for a resource that is freed at a known interval. */
    public static ProblemException of(Rejection rejection, int retrySeconds) {
        boolean share = rejection.cause() == Rejection.Cause.SHARE;
        return new ProblemException(share ? ProblemType.TOO_MANY_REQUESTS : ProblemType.OVERLOADED, rejection.message())
                .retryAfter(retrySeconds)
                .shed(share ? ShedReason.RATE : ShedReason.BUDGET);
    }

    /** Throws {@link #of(Rejection)} if a budget has rejected the client. */
    public static void throwIfPresent(Optional<Rejection> rejection) {
        if (rejection.isPresent()) {
            throw of(rejection.get());
        }
    }

    /** The problem that a user's home has sent. */
    public static ProblemException of(Problem sent) {
        ProblemException problem =
                new ProblemException(ProblemType.valueOf(sent.getType()), sent.getField(), sent.getDetail());
        problem.retrySeconds = sent.getRetrySeconds();
        problem.shed = sent.getShed().isEmpty() ? null : ShedReason.valueOf(sent.getShed());
        problem.headers.addAll(sent.getHeadersList());
        problem.members.addAll(sent.getMembersList());
        return problem;
    }

    /** This problem for the sibling that has forwarded the request. */
    public Problem toForward() {
        return Problem.newBuilder()
                .setType(type.name())
                .setField(field)
                .setDetail(getMessage())
                .setRetrySeconds(retrySeconds)
                .setShed(shed == null ? "" : shed.name())
                .addAllHeaders(headers)
                .addAllMembers(members)
                .build();
    }

    /** Adds {@code Retry-After}. */
    public ProblemException retryAfter(int seconds) {
        retrySeconds = seconds;
        return with("Retry-After", Integer.toString(seconds));
    }

    /** Marks the request as shed: with less load it would have been accepted. */
    public ProblemException shed(ShedReason reason) {
        shed = reason;
        return this;
    }

    /** {@code null} unless the request was shed. */
    public ShedReason shed() {
        return shed;
    }

    /** Adds a header field to the answer. */
    public ProblemException with(String name, String value) {
        headers.add(name);
        headers.add(value);
        return this;
    }

    /** Adds a text member to the problem body. */
    public ProblemException saying(String name, String value) {
        members.add(name);
        members.add(value);
        return this;
    }

    /** Adds a number to the problem body. {@link #toForward} leaves numbers out. */
    public ProblemException saying(String name, int value) {
        numbers = new TreeMap<>(numbers);
        numbers.put(name, value);
        return this;
    }

    /** Whether this is a 400 that blames the named parameter, header or member. */
    public boolean blames(String name) {
        return type == ProblemType.BAD_REQUEST && field.equals(name);
    }

    public ProblemType type() {
        return type;
    }

    /** The value of {@code Retry-After}; 0 if there is none. */
    public int retrySeconds() {
        return retrySeconds;
    }

    /** Appends all members but {@code type} to an open object that has a member already. */
    public JsonBytes describe(JsonBytes json) {
        json.raw(TITLE).string(type.title());
        json.raw(STATUS).number(type.status().code());
        json.raw(DETAIL).string(getMessage());
        if (!field.isEmpty()) {
            json.raw(FIELD).string(field);
        }
        for (int i = 0; i < members.size(); i += 2) {
            json.raw(',').string(members.get(i)).raw(':').string(members.get(i + 1));
        }
        numbers.forEach((name, value) -> json.raw(',').string(name).raw(':').number(value));
        return json;
    }

    /** Appends the problem as a JSON object. */
    public JsonBytes json(JsonBytes json) {
        return describe(json.raw(TYPE).plain(type.slug()).raw('"')).raw('}');
    }

    /** The answer. */
    public Response response() {
        Response response =
                Response.of(type.status(), HEADERS, json(new JsonBytes(256))).shed(shed);
        for (int i = 0; i < headers.size(); i += 2) {
            response.with(headers.get(i), headers.get(i + 1));
        }
        return response;
    }
}
