package dev.likewise.node.api;

import dev.likewise.node.budget.Rejection;
import dev.likewise.node.config.FeatureName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A rejected request: an {@link ErrorCode}, a message that names the remedy, and optional details. Each protocol decides
 * how to present it. It has no stack trace, so that hostile clients cannot make rejections expensive.
 */
public class ServiceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final String field;
    private int retrySeconds;
    private ShedReason shed;
    private final transient Map<String, Object> details = new LinkedHashMap<>();

    /**
     * @param detail describes what was wrong and what was expected
     */
    public ServiceException(ErrorCode code, String detail) {
        this(code, "", detail);
    }

    protected ServiceException(ErrorCode code, String field, String detail) {
        super(detail, null, false, false);
        this.code = code;
        this.field = field;
        this.retrySeconds = code.isUnavailable() ? 1 : 0;
    }

    /**
     * Returns a {@link ErrorCode#BAD_REQUEST} that identifies the invalid part of the request.
     *
     * @param field the name of a parameter, header or JSON field
     * @param detail the message, which should also name the field
     */
    public static ServiceException field(String field, String detail) {
        return new ServiceException(ErrorCode.BAD_REQUEST, field, detail);
    }

    /** Like {@link #field(String, String)}, with a different error code. */
    public static ServiceException field(ErrorCode code, String field, String detail) {
        return new ServiceException(code, field, detail);
    }

    /** Returns the error for a client whose address has used its share of a budget, or for an exhausted budget. */
    public static ServiceException of(Rejection rejection) {
        return of(rejection, 1);
    }

    /** Like {@link #of(Rejection)}, for a resource that is freed at a known interval. */
    public static ServiceException of(Rejection rejection, int retrySeconds) {
        boolean share = rejection.cause() == Rejection.Cause.SHARE;
        return new ServiceException(share ? ErrorCode.TOO_MANY_REQUESTS : ErrorCode.OVERLOADED, rejection.message())
                .retryAfter(retrySeconds)
                .shed(share ? ShedReason.RATE : ShedReason.BUDGET);
    }

    /**
     * Returns the error for a request that needs a disabled feature. It does not list the enabled ones, because the
     * process that relays it may have others.
     */
    public static ServiceException featureDisabled(FeatureName feature) {
        String name = feature.label();
        return new ServiceException(
                        ErrorCode.FEATURE_DISABLED,
                        "the feature " + name + " is disabled: add " + name
                                + " to the setting features on every node and gateway")
                .withDetail("feature", name);
    }

    /** Throws {@link #of(Rejection)} if a budget has rejected the client. */
    public static void throwIfPresent(Optional<Rejection> rejection) {
        if (rejection.isPresent()) {
            throw of(rejection.get());
        }
    }

    /** Sets the delay before a retry. It defaults to one second if the code {@link ErrorCode#isUnavailable}. */
    public ServiceException retryAfter(int seconds) {
        retrySeconds = seconds;
        return this;
    }

    /** Marks the request as shed, which means that it would have been accepted under less load. */
    public ServiceException shed(ShedReason reason) {
        shed = reason;
        return this;
    }

    /** Returns why the request was shed, or {@code null} if it was not. */
    public ShedReason shed() {
        return shed;
    }

    /** Adds a string or a number to the error response. Only strings are forwarded between nodes. */
    public ServiceException withDetail(String name, Object value) {
        details.put(name, value);
        return this;
    }

    /** Returns whether this is a bad request that was caused by the named parameter, header or JSON field. */
    public boolean isInvalidField(String name) {
        return code == ErrorCode.BAD_REQUEST && field.equals(name);
    }

    public ErrorCode code() {
        return code;
    }

    /** Returns the delay after which the client should retry, or 0 if a retry is pointless. */
    public int retrySeconds() {
        return retrySeconds;
    }

    /** Returns the name of the invalid parameter, header or JSON field, or an empty string if there is none. */
    public String field() {
        return field;
    }

    /** Returns the values of {@link #withDetail}, in order. */
    public Map<String, Object> details() {
        return details;
    }
}
