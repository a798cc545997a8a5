package dev.likewise.node.security;

import dev.likewise.replication.store.StoreException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides what a log may say about an exception. The log's layout applies it to every entry at every level, including
 * those of libraries, so code can log any exception as the cause of an entry.
 *
 * <p>The JDK and libraries quote the input that they reject ({@code For input string: "…"}). That input may be a token
 * or a comment, so a message is shown only if its type is known to describe the machine instead.
 */
public final class SafeLog {
    /** Causes may form a cycle. */
    private static final int CAUSES_MAX = 10;

    private static final List<Class<?>> SAFE_TYPES = List.of(
            StoreException.class,
            FileSystemException.class,
            FileNotFoundException.class,
            SocketException.class,
            NullPointerException.class,
            VirtualMachineError.class,
            LinkageError.class);

    private static final List<String> SAFE_PACKAGES =
            List.of("dev.likewise.node.runtime.", "org.rocksdb.", "io.netty.channel.unix.");

    private SafeLog() {}

    /** Returns whether the message of an exception is free of clients' data. */
    public static boolean hasSafeMessage(Throwable thrown) {
        // Parsers throw subclasses of IOException, whereas the class itself reports an error of the operating system.
        return thrown.getClass() == IOException.class
                || (thrown instanceof UncheckedIOException && hasSafeMessage(thrown.getCause()))
                || SAFE_TYPES.stream().anyMatch(type -> type.isInstance(thrown))
                || SAFE_PACKAGES.stream().anyMatch(thrown.getClass().getName()::startsWith);
    }

    /** Returns the lines of a stack trace with its causes, without the messages that may quote input. */
    public static List<String> stackTrace(Throwable thrown) {
        List<String> lines = new ArrayList<>();
        Stream.iterate(thrown, cause -> cause != null, Throwable::getCause)
                .limit(CAUSES_MAX)
                .forEach(cause -> {
                    lines.add((lines.isEmpty() ? "" : "Caused by: ")
                            + (hasSafeMessage(cause)
                                    ? cause.toString()
                                    : cause.getClass().getName()));
                    Stream.of(cause.getStackTrace()).forEach(frame -> lines.add("    at " + frame));
                });
        return lines;
    }
}
