package dev.likewise.simulations.chaos.check;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The file format of a history: one JSON object on each line. */
public final class HistoryFile {
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(
                    DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                    DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private static final String EXPECTED =
            " (expected: a history.jsonl that this version of chaos wrote, or its directory)";

    private HistoryFile() {}

    /** The line of an entry, without the line break. */
    static String line(Entry entry) {
        try {
            return JSON.writerFor(Entry.class).writeValueAsString(entry);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Reads the history of a finished run.
     *
     * @throws UnusableException if the file cannot be read, has a malformed line, or is not exactly one whole run
     */
    public static List<Entry> read(Path file) throws UnusableException {
        String text = text(file);
        List<String> lines = text.lines().toList();
        List<Entry> entries = new ArrayList<>();
        for (String line : lines) {
            String where = file + ":" + (entries.size() + 1);
            try {
                entries.add(entry(line));
            } catch (JsonProcessingException e) {
                boolean last = entries.size() == lines.size() - 1;
                if (last && !text.endsWith("\n") && beginsWithRun(entries)) {
                    throw new UnusableException(
                            where + ": the last line is cut off, as the run was killed or its disk was full;"
                                    + " the state at rest is missing, so nothing is judged: run it again",
                            e);
                }
                throw new UnusableException(where + ": no entry of a history: " + why(e) + EXPECTED, e);
            }
        }
        requireWhole(file, entries);
        return entries;
    }

    private static Entry entry(String line) throws JsonProcessingException {
        Entry entry = JSON.readValue(line, Entry.class);
        if (entry == null) {
            throw MismatchedInputException.from(null, Entry.class, "nothing");
        }
        return entry;
    }

    /** Keeps the parser's message only for syntax errors. Its other messages name classes that a user does not know. */
    private static String why(JsonProcessingException e) {
        return e instanceof JsonMappingException ? "it is not one as this version writes it" : e.getOriginalMessage();
    }

    private static String text(Path file) throws UnusableException {
        try {
            return Files.readString(file);
        } catch (NoSuchFileException e) {
            throw new UnusableException(file + ": there is no such file" + EXPECTED, e);
        } catch (CharacterCodingException e) {
            throw new UnusableException(file + ": this is no text" + EXPECTED, e);
        } catch (IOException e) {
            throw new UnusableException(file + ": cannot be read (" + e.getMessage() + ")", e);
        }
    }

    /** The history of a killed run cannot be judged: it lacks the last observations and the state at rest. */
    private static void requireWhole(Path file, List<Entry> entries) throws UnusableException {
        if (entries.isEmpty()) {
            throw new UnusableException(
                    file + ": is empty, as of a run that was killed at once, so nothing is judged: run it again");
        }
        if (!beginsWithRun(entries)) {
            throw new UnusableException(file + ": does not begin with the line of a run" + EXPECTED);
        }
        if (entries.stream().filter(Entry.Run.class::isInstance).count() > 1) {
            throw new UnusableException(file + ": holds more than one run" + EXPECTED);
        }
        if (!(entries.get(entries.size() - 1) instanceof Entry.End)) {
            throw new UnusableException(file
                    + ": ends before its run does: the run was killed or failed. The state at rest is missing,"
                    + " so nothing is judged: run it again");
        }
    }

    private static boolean beginsWithRun(List<Entry> entries) {
        return !entries.isEmpty() && entries.get(0) instanceof Entry.Run;
    }

    /** The file cannot be judged. The message says why. */
    public static final class UnusableException extends Exception {
        private static final long serialVersionUID = 1L;

        UnusableException(String sentence) {
            super(sentence);
        }

        UnusableException(String sentence, Throwable cause) {
            super(sentence, cause);
        }
    }
}
