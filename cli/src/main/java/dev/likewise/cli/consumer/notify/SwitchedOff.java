package dev.likewise.cli.consumer.notify;

import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Ids;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What recipients have switched off. Each line is a recipient, alone or with {@code likes}, {@code milestones}, or
 * {@code post} and a post. Tabs divide the fields, because no id can hold a tab. Immutable.
 */
final class SwitchedOff {
    static final SwitchedOff NOTHING = new SwitchedOff(Set.of());

    // The old lines and the new ones must fit into the command's heap together.
    static final int LINES_MAX = 1_000_000;
    static final long FILE_BYTES_MAX = 32 << 20;

    private final Set<String> lines;

    private SwitchedOff(Set<String> lines) {
        this.lines = lines;
    }

    /** @throws IOException if a line is wrong; the message has its number, but not its ids */
    static SwitchedOff read(BufferedReader reader) throws IOException {
        Set<String> lines = new HashSet<>();
        int number = 0;
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            number++;
            if (number > LINES_MAX) {
                throw new IOException("it has too many lines; expected: at most " + LINES_MAX);
            }
            if (!line.isEmpty() && !isRight(line.split("\t", -1))) {
                throw new IOException("line " + number + " is wrong; expected, with tabs between the fields: USER,"
                        + " USER likes, USER milestones, or USER post POST");
            }
            lines.add(line);
        }
        return new SwitchedOff(lines);
    }

    private static boolean isRight(String[] fields) {
        try {
            Arrays.stream(fields).forEach(field -> Ids.check("field", field));
        } catch (IllegalArgumentException e) {
            return false;
        }
        return switch (fields.length) {
            case 1 -> true;
            case 2 -> fields[1].equals("likes") || fields[1].equals("milestones");
            case 3 -> fields[1].equals("post");
            default -> false;
        };
    }

    /** @param post empty for a sum */
    boolean likes(String recipient, String post) {
        return has(recipient, "likes", post);
    }

    boolean milestones(String recipient, String post) {
        return has(recipient, "milestones", post);
    }

    private boolean has(String recipient, String kind, String post) {
        return lines.contains(recipient)
                || lines.contains(recipient + "\t" + kind)
                || lines.contains(recipient + "\tpost\t" + post);
    }

    /**
     * The file with the lines. It is too large to be compared as a key file is, so its time, size and inode say whether
     * it has changed.
     */
    static final class File {
        private static final Logger LOG = LoggerFactory.getLogger(SwitchedOff.class);

        private final Path path;
        private List<Object> version = List.of();
        private SwitchedOff current;
        private volatile String trouble = "";

        /** @throws Failure if the file is unusable */
        File(Path path) {
            this.path = path;
            try {
                look();
            } catch (IOException e) {
                throw Failure.usage(sentence(e), e);
            }
        }

        /** Reads the file again if it has changed. While it is unusable, its last good content holds. */
        SwitchedOff current() {
            try {
                look();
            } catch (IOException e) {
                if (!trouble.equals(sentence(e))) {
                    trouble = sentence(e);
                    LOG.error("{}; what was read before still holds", trouble);
                }
            }
            return current;
        }

        /** Any thread. */
        boolean isUnusable() {
            return !trouble.isEmpty();
        }

        private void look() throws IOException {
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
            trouble = "";
        }

        private String sentence(IOException e) {
            return "--off-file: cannot use " + path + " (" + Failure.fileReason(e) + ")";
        }
    }
}
