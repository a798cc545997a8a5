package dev.likewise.notifications;

import dev.likewise.crdt.Ids;
import dev.likewise.notifications.Notification.MessageType;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The recipients' opt-outs. Each line holds a recipient, either alone or followed by a type of activity,
 * by {@code milestones}, or by {@code post} and a post. Fields are separated by tabs, which no ID can contain. Immutable.
 */
public final class OptOuts {
    public static final OptOuts NOTHING = new OptOuts(Set.of());

    // The old lines and the new ones must fit into the command's heap together.
    public static final int LINES_MAX = 1_000_000;
    public static final long FILE_BYTES_MAX = 32 << 20;

    private static final List<String> KINDS = Stream.of(MessageType.values())
            .filter(type -> type != MessageType.SUM)
            .map(OptOuts::kind)
            .toList();

    private final Set<String> lines;

    private OptOuts(Set<String> lines) {
        this.lines = lines;
    }

    /** @throws IOException if a line is wrong; the message has its number, but not its ids */
    public static OptOuts read(BufferedReader reader) throws IOException {
        Set<String> lines = new HashSet<>();
        int number = 0;
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            number++;
            if (number > LINES_MAX) {
                throw new IOException("it has too many lines; expected: at most " + LINES_MAX);
            }
            if (!line.isEmpty() && !isValid(line.split("\t", -1))) {
                throw new IOException("line " + number + " is invalid; expected, with tabs between the fields: USER,"
                        + " USER " + String.join("|", KINDS) + ", or USER post POST");
            }
            lines.add(line);
        }
        return new OptOuts(lines);
    }

    private static boolean isValid(String[] fields) {
        try {
            Arrays.stream(fields).forEach(field -> Ids.check("field", field));
        } catch (IllegalArgumentException e) {
            return false;
        }
        return switch (fields.length) {
            case 1 -> true;
            case 2 -> KINDS.contains(fields[1]);
            case 3 -> fields[1].equals("post");
            default -> false;
        };
    }

    private static String kind(MessageType type) {
        return type == MessageType.MILESTONE ? "milestones" : type.label();
    }

    /** @param post empty for followers and for a summary */
    public boolean has(String recipient, MessageType type, String post) {
        return lines.contains(recipient)
                || lines.contains(recipient + "\t" + kind(type))
                || lines.contains(recipient + "\tpost\t" + post);
    }

    /**
     * The opt-out file. It is too large to be compared in full like a key file, so changes are detected by its
     * modification time, size and inode.
     */
    public static final class File {
        private static final Logger LOG = LoggerFactory.getLogger(OptOuts.class);

        private final Path path;
        private final Function<IOException, String> message;
        private List<Object> version = List.of();
        private OptOuts current;
        private volatile String issue = "";

        /**
         * @param message describes for the log why a later version of the file is unusable
         * @throws IOException if the file is unusable now
         */
        public File(Path path, Function<IOException, String> message) throws IOException {
            this.path = path;
            this.message = message;
            reloadIfChanged();
        }

        /** Reloads the file if it has changed. While it is unusable, its last valid content remains in effect. */
        public synchronized OptOuts current() {
            try {
                reloadIfChanged();
            } catch (IOException e) {
                if (!issue.equals(message.apply(e))) {
                    issue = message.apply(e);
                    LOG.error("{}; the previous version remains in use", issue);
                }
            }
            return current;
        }

        /** Returns whether the last attempt to reload has failed. Thread-safe. */
        public boolean isUnusable() {
            return !issue.isEmpty();
        }

        private void reloadIfChanged() throws IOException {
            List<Object> last = version;
            // A file that was missing for a while is read again, even if it comes back unchanged.
            version = List.of();
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            version = Arrays.asList(file.lastModifiedTime(), file.size(), file.fileKey(), Files.isReadable(path));
            if (version.equals(last)) {
                return;
            }
            if (file.size() > FILE_BYTES_MAX) {
                throw new IOException("it has " + file.size() + " bytes; expected: at most " + FILE_BYTES_MAX);
            }
            try (BufferedReader reader = Files.newBufferedReader(path)) {
                current = read(reader);
            }
            issue = "";
        }
    }
}
