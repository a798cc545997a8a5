package dev.likewise.node.telemetry;

import java.util.Locale;

/** The logs that a process writes to standard error. */
public enum LogStream {
    /** Administrative actions and rejected credentials. */
    AUDIT,
    /** One entry for each HTTP request. */
    ACCESS,
    /** Everything else. */
    SERVER;

    /** The entries that standard error did not accept. Like the logs themselves, these belong to the whole process. */
    public static final EnumCounters<LogStream> DROPPED = new EnumCounters<>(LogStream.class);

    /** Returns the log to which a logger writes. */
    public static LogStream of(String logger) {
        return switch (logger) {
            case "audit" -> AUDIT;
            case "access" -> ACCESS;
            default -> SERVER;
        };
    }

    /** Returns the name of this log in metrics, which is also the name of its logger unless it is the server log. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
