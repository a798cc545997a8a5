package dev.likewise.node.http.server;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.Problems.ProtocolError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A rejection that needs more of HTTP than an {@link ErrorCode} expresses: a {@link ProtocolError}, or headers. */
public final class HttpException extends ServiceException {
    private static final long serialVersionUID = 1L;

    private final transient Optional<ProtocolError> violation;
    private final transient List<String> headers = new ArrayList<>(2);

    public HttpException(ErrorCode code, String detail) {
        this(code, "", detail);
    }

    HttpException(ErrorCode code, String field, String detail) {
        super(code, field, detail);
        this.violation = Optional.empty();
    }

    HttpException(ProtocolError violation, String detail) {
        this(violation, "", detail);
    }

    HttpException(ProtocolError violation, String field, String detail) {
        super(ErrorCode.BAD_REQUEST, field, detail);
        this.violation = Optional.of(violation);
    }

    /** Adds a header to the response. */
    public HttpException withHeader(String name, String value) {
        headers.add(name);
        headers.add(value);
        return this;
    }

    Optional<ProtocolError> violation() {
        return violation;
    }

    /** Returns alternating names and values. */
    List<String> headers() {
        return headers;
    }
}
