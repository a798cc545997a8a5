package dev.likewise.simulations.chaos.check;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The file format of a history: one JSON object on each line. */
public final class HistoryFile {
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(
                    DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                    DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .registerSubtypes(HistoryEvent.class.getPermittedSubclasses())
            .build();

    private HistoryFile() {}

    /** Returns the line for an entry, without the line break. */
    static String line(HistoryEvent entry) {
        try {
            return JSON.writerFor(HistoryEvent.class).writeValueAsString(entry);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Reads the history of a finished run.
     *
     * @throws IOException if the file cannot be read, has a malformed line, or is not exactly one complete run
     */
    public static List<HistoryEvent> read(Path file) throws IOException {
        List<HistoryEvent> entries = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            String invalid = "line " + (entries.size() + 1) + " is truncated or invalid";
            try {
                entries.add(Optional.ofNullable(JSON.readValue(line, HistoryEvent.class))
                        .orElseThrow(() -> new IOException(invalid)));
            } catch (JsonProcessingException e) {
                throw new IOException(invalid, e);
            }
        }
        // The history of a killed run lacks the last observations and the final state.
        if (entries.stream().filter(HistoryEvent.RunStarted.class::isInstance).count() != 1
                || !(entries.get(0) instanceof HistoryEvent.RunStarted)
                || !(entries.get(entries.size() - 1) instanceof HistoryEvent.End)) {
            throw new IOException("not exactly one complete run");
        }
        return entries;
    }
}
