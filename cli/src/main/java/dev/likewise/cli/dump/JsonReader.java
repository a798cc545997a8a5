package dev.likewise.cli.dump;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads NDJSON: one object on each line, whose members are the columns. */
final class JsonReader {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern EXPORTED_DATE = Pattern.compile("[0-9-]{10}T[0-9:]{8}\\.[0-9]{6}Z");

    private JsonReader() {}

    static void read(TextFile in, Columns columns, Findings findings, Consumer<Row> rows) throws IOException {
        long line = 1;
        for (String text = in.readLine(); text != null; text = in.readLine(), line++) {
            if (text.isBlank()) {
                continue;
            }
            Row row;
            try (JsonParser json = JSON.createParser(text)) {
                row = object(line, json, columns);
            } catch (JsonProcessingException e) {
                findings.reject(
                        line, new Rejection("not JSON", "write each object on one line, for example with jq -c"));
                continue;
            } catch (IllegalArgumentException e) {
                findings.reject(line, e);
                continue;
            }
            rows.accept(row);
        }
    }

    private static Row object(long line, JsonParser json, Columns columns) throws IOException {
        List<String> names = new ArrayList<>();
        List<String> fields = new ArrayList<>();
        List<JsonToken> tokens = new ArrayList<>();
        boolean isObject = json.nextToken() == JsonToken.START_OBJECT;
        while (isObject && json.nextToken() == JsonToken.FIELD_NAME) {
            names.add(json.currentName());
            JsonToken token = json.nextToken();
            tokens.add(token);
            fields.add(token == JsonToken.VALUE_NULL ? "" : json.getText() + (token.isStructStart() ? "…" : ""));
            json.skipChildren();
        }
        if (!isObject || json.nextToken() != null) {
            throw new IllegalArgumentException("not one JSON object");
        }
        if (Set.copyOf(names).size() < names.size()) {
            throw new IllegalArgumentException("the object has two members with the same name");
        }
        List<Column> bound = columns.bind(names);
        for (int i = 0; i < bound.size(); i++) {
            requireType(bound.get(i), tokens.get(i));
        }
        boolean exported = CsvExport.COLUMNS.containsAll(names)
                && names.contains("date")
                && EXPORTED_DATE.matcher(fields.get(names.indexOf("date"))).matches();
        return new Row(line, bound, fields, index -> exported && tokens.get(index) == JsonToken.VALUE_STRING);
    }

    private static void requireType(Column column, JsonToken token) {
        boolean takesBoolean = column.role().isEmpty() || column.is(Role.ACTION) || column.is(Role.FORMULAS_ESCAPED);
        if ((column.isUsed() && token.isStructStart()) || (token.isBoolean() && !takesBoolean)) {
            throw new Rejection(
                    column.name() + ": neither a string nor a number",
                    "extract nested values with jq: " + Format.RECIPES);
        }
    }
}
