package dev.likewise.node.http.server;

import com.google.protobuf.ByteString;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.node.budget.Client;
import dev.likewise.node.telemetry.RequestContext;
import dev.likewise.replication.proto.Attempt;
import dev.likewise.replication.proto.ForwardedRead;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.AsciiString;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** One request as a route sees it. Read by one thread at a time. */
public final class Request {
    /** Creates Netty headers for values that have already been validated. */
    static final HttpHeadersFactory UNCHECKED_HEADERS =
            DefaultHttpHeadersFactory.headersFactory().withValidation(false);

    private static final byte[] NO_BODY = new byte[0];

    /** The headers that the routes of comments and the filter hook read, besides the session. */
    private static final List<AsciiString> HEADERS_OF_WRITES = List.of(
            HeaderNames.IDEMPOTENCY_KEY,
            HeaderNames.PREFER,
            HeaderNames.TAP_AGE,
            HeaderNames.TAP_BEFORE,
            HeaderNames.TAP_TIME,
            HttpHeaderNames.USER_AGENT);

    private final RouteSpec spec;
    private final Router.Match match;
    private final HttpMethod method;
    private final Target target;
    private final HttpHeaders headers;
    private final InetAddress client;
    private final HttpServer server;
    private RequestContext context = RequestContext.NONE;
    private Age arrival;
    private volatile Client chargedTo;
    private Caller caller = Caller.ANONYMOUS;
    private String signedInAs;
    private byte[] body = NO_BODY;
    private volatile Object auditDetails;
    private volatile Runnable auditWriter = () -> {};
    private boolean forwarded;
    private Attempt attempt;
    private long begun = System.nanoTime();

    Request(
            HttpRequest head,
            Target target,
            RouteSpec spec,
            Router.Match match,
            InetAddress client,
            long readAfter,
            HttpServer server) {
        this.spec = spec;
        this.match = match;
        this.method = head.method();
        this.target = target;
        this.headers = head.headers();
        this.client = client;
        this.server = server;
        this.arrival = new Age(0, readAfter, begun);
        this.chargedTo = client == null ? Client.TRUSTED : server.budgets().clientOf(client);
    }

    /** Returns the value of {@code X-Request-Id}: the caller's if it is well-formed, and otherwise a random one. */
    public String id() {
        return context.id();
    }

    /** Returns what identifies this request in logs and traces. */
    public RequestContext context() {
        return context;
    }

    void setContext(RequestContext given) {
        context = given;
    }

    public HttpMethod method() {
        return method;
    }

    /** Whether the request changes nothing. */
    public boolean isSafe() {
        return method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD) || method.equals(HttpMethod.OPTIONS);
    }

    /** Whether the request may change something, unlike a read whose parameters are in a POST. */
    public boolean hasEffects() {
        return !isSafe() && spec.body() != RouteSpec.BodyMode.QUERY;
    }

    /**
     * Adds what the path does not show to the request's entries in the audit log. After the route has returned, follow it
     * with {@link #auditNow}.
     *
     * @param details a small record or map, without tokens, user ids or the text of comments
     * @return the argument
     */
    public <T> T audit(T details) {
        auditDetails = details;
        return details;
    }

    /** Writes the details that a change has learned late, before it takes effect. */
    public void auditNow() {
        auditWriter.run();
    }

    /** Sets what {@link #auditNow} runs. */
    public void setAuditWriter(Runnable writer) {
        auditWriter = writer;
    }

    /** The argument of {@link #audit}, or {@code null}. */
    public Object auditDetails() {
        return auditDetails;
    }

    /** The path as it was sent, without the query. */
    public String path() {
        return target.path();
    }

    /** The path template of the route, with names in braces. */
    public String template() {
        return spec.template();
    }

    /** Returns the host and optional port that the client addressed, or an empty string if it sent none. */
    public String authority() {
        String host = target.authority().isEmpty() ? headers.get(HttpHeaderNames.HOST) : target.authority();
        return host == null ? "" : host;
    }

    /** Whether its path has a parameter of this name. */
    public boolean hasPath(String name) {
        return match.resource().indexOf(name) >= 0;
    }

    /**
     * A path parameter that is an id.
     *
     * @throws ServiceException 400 if it is not
     */
    public String pathId(String name) {
        return Query.checkedId(name, pathText(name));
    }

    /**
     * A path parameter, decoded.
     *
     * @throws ServiceException 400 if it is not decodable
     */
    public String pathText(String name) {
        return Query.decode(name, match.rawParameters().get(match.resource().indexOf(name)));
    }

    public Query query() {
        return target.query();
    }

    /** Returns a header's first value, one char per byte, or {@code null} if it is missing. */
    public String header(CharSequence name) {
        return headers.get(name);
    }

    /**
     * The value of a header that may occur only once, one char per byte; {@code null} if it is missing.
     *
     * @param display the header's name in the documents
     * @throws ServiceException 400 if it occurs twice, because a proxy may have used the other value
     */
    public String onlyHeader(CharSequence name, String display) {
        Iterator<String> values = headers.valueStringIterator(name);
        if (!values.hasNext()) {
            return null;
        }
        String only = values.next();
        if (values.hasNext()) {
            throw ServiceException.field(display, display + ": given more than once (expected: once)");
        }
        return only;
    }

    /** Returns whether the client accepts a response of this type. */
    public boolean accepts(Media media) {
        return !headers.contains(HttpHeaderNames.ACCEPT) || media.isAllowedBy(headers.getAll(HttpHeaderNames.ACCEPT));
    }

    /** Whether {@code Accept} ranks the first type above the second. Without the header, it does not. */
    public boolean prefers(Media media, Media to) {
        return media.isPreferredTo(to, headers.getAll(HttpHeaderNames.ACCEPT));
    }

    /** Returns a header's values, one char per byte. */
    public List<String> headers(CharSequence name) {
        return headers.getAll(name);
    }

    /** All headers; not to be changed. */
    public HttpHeaders headers() {
        return headers;
    }

    /** Whether a sibling or a gateway has forwarded this request. */
    public boolean isForwarded() {
        return forwarded;
    }

    /** Returns what a gateway has read from other cells for this request, or empty if it has not sent an attempt. */
    public Optional<Attempt> attempt() {
        return Optional.ofNullable(attempt);
    }

    void setForwarded(ForwardedRead sent) {
        forwarded = true;
        attempt = sent.hasAttempt() ? sent.getAttempt() : null;
        body = sent.getBody().toByteArray();
    }

    /** Converts this read for forwarding to the user's home node. Only the session header is kept. */
    public ForwardedRead toForward() {
        return ForwardedRead.newBuilder()
                .setMethod(method.name())
                .setTarget(target.path() + '?' + target.query().raw())
                .setSession(headers.get(HeaderNames.SESSION, ""))
                .setBody(ByteString.copyFrom(body))
                .setClient(ByteString.copyFrom(chargedTo.address()))
                .addAllScopes(caller.scopes())
                .setTrusted(caller.trusted())
                .setDelegated(caller.delegated())
                .setOrigin(context.toOrigin())
                .build();
    }

    /**
     * Converts this request for forwarding to a cell.
     *
     * @param address the address of the client itself, not of a proxy
     */
    public ForwardedRead.Builder toCell(InetAddress address) {
        ForwardedRead.Builder sent = toForward().toBuilder().setClient(ByteString.copyFrom(address.getAddress()));
        for (AsciiString name : HEADERS_OF_WRITES) {
            headers.getAll(name)
                    .forEach(value -> sent.addHeaders(name.toString()).addHeaders(value));
        }
        return sent;
    }

    /** The other end of the connection: the client itself, or a proxy. {@code null} if it is unknown. */
    public InetAddress client() {
        return client;
    }

    /** The client whose share of the budgets pays for this request. Thread-safe. */
    public Client chargedTo() {
        return chargedTo;
    }

    /** Charges further work to the client behind a proxy, or to {@link Client#TRUSTED} for a back end. */
    public void chargeTo(Client other) {
        chargedTo = other;
    }

    /**
     * Returns the address of the client for which a sibling or a gateway has forwarded a request.
     *
     * @throws ServiceException 400 if it is malformed
     */
    public static Optional<InetAddress> clientOf(ForwardedRead read) {
        try {
            return read.getClient().isEmpty()
                    ? Optional.empty()
                    : Optional.of(InetAddress.getByAddress(read.getClient().toByteArray()));
        } catch (UnknownHostException e) {
            throw ServiceException.field("client", "client: " + read.getClient().size() + " bytes (expected: 4 or 16)");
        }
    }

    /** Whether the caller is an operator or a back end, and therefore not limited to a share of the budgets. */
    boolean isFromBackEnd() {
        return caller.trusted() || caller.isBackEnd();
    }

    /** Whether the caller is an operator, or a back end with the route's {@link Route#bulkScope}. */
    boolean maySendBulk() {
        return caller.trusted() || spec.route().bulkScope().filter(caller::has).isPresent();
    }

    /** The caller; anonymous until {@link Dispatcher.Authenticator} has run. */
    public Caller caller() {
        return caller;
    }

    /** For {@link Dispatcher.Authenticator}. */
    public void setCaller(Caller who) {
        caller = who;
    }

    /** Sets the caller of the admin port. The response names it, so that a page can offer only what its role allows. */
    public void signIn(Caller who, String name, Role role) {
        caller = who;
        signedInAs = "name=" + URLEncoder.encode(name, StandardCharsets.UTF_8) + "&role=" + role.label();
    }

    HeaderBlock withCallerHeader(HeaderBlock headers) {
        return signedInAs == null ? headers : headers.and("Likewise-Caller", signedInAs);
    }

    /** Whether the route's body is lines of JSON. */
    public boolean acceptsLines() {
        return spec().body() == RouteSpec.BodyMode.LINES;
    }

    /** The body, inflated; empty if there is none or the route does not keep it, and after the response. */
    public byte[] body() {
        return body;
    }

    void setBody(byte[] bytes) {
        body = bytes;
    }

    void dropBody() {
        body = NO_BODY;
    }

    /** Starts the latency measurement for this request. */
    void begin() {
        begun = System.nanoTime();
    }

    /** The {@link System#nanoTime} of {@link #begin}; before that call, of the head's arrival. */
    long begun() {
        return begun;
    }

    /**
     * Returns when the head arrived. Any later wait, for the body or for earlier requests, is measured from there, and
     * so is not mistaken for a pause of the node (ADR 0015).
     */
    public Age arrival() {
        return arrival;
    }

    /** Records that the request has waited for its credentials since a {@link System#nanoTime}. */
    public void heldSince(long nanos) {
        arrival = arrival.heldSince(nanos);
    }

    Router.Resource resource() {
        return match.resource();
    }

    /**
     * Returns the server that handles this request, which may have arrived at another one; see
     * {@link Dispatcher.Mount}.
     */
    HttpServer server() {
        return server;
    }

    public RouteSpec spec() {
        return spec;
    }

    /**
     * The target of a request line: RFC 9112, section 3.2.
     *
     * @param authority that of an absolute target, otherwise empty
     * @param path starts with a slash, or is a single asterisk
     * @param query the part after the question mark
     */
    record Target(String authority, String path, Query query) {
        /**
         * Parses a request target.
         *
         * @throws ServiceException 400 if it is malformed
         */
        static Target parse(String target) {
            requireVisibleAscii(target);
            if (target.startsWith("/")) {
                return of("", target);
            }
            if (target.equals("*")) {
                return new Target("", target, Query.NONE);
            }
            int scheme = target.indexOf("://");
            if (!target.regionMatches(true, 0, "http", 0, 4) || (scheme != 4 && scheme != 5)) {
                throw ServiceException.field("target", "target: neither a path nor a URL");
            }
            int slash = target.indexOf('/', scheme + 3);
            int from = slash < 0 ? target.length() : slash;
            String authority = target.substring(scheme + 3, from);
            if (authority.isEmpty()) {
                throw ServiceException.field("target", "target: a URL without a host");
            }
            return of(authority, slash < 0 ? "/" : target.substring(from));
        }

        /** This target with another path. */
        Target at(String otherPath) {
            return new Target(authority, otherPath, query);
        }

        private static Target of(String authority, String pathAndQuery) {
            int mark = pathAndQuery.indexOf('?');
            return mark < 0
                    ? new Target(authority, pathAndQuery, Query.NONE)
                    : new Target(
                            authority, pathAndQuery.substring(0, mark), new Query(pathAndQuery.substring(mark + 1)));
        }

        private static void requireVisibleAscii(String target) {
            for (int i = 0; i < target.length(); i++) {
                char c = target.charAt(i);
                if (c <= ' ' || c > '~' || c == '#') {
                    throw ServiceException.field(
                            "target",
                            "target: character " + (int) c + " at index " + i + " (expected: percent-encoded)");
                }
            }
        }
    }
}
