package dev.likewise.cli.client;

import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends calls to one port of one node. The result is a value, or {@link Refused} or {@link Unreachable} is thrown. */
final class Caller implements AutoCloseable {
    private final HttpPool pool;
    private final String option;
    private final boolean assumed;
    private final Duration timeout;
    private final Consumer<String> trace;

    /**
     * @param option the command line option for the URL
     * @param assumed whether the URL is the default, not given by the user
     * @param timeout of each call
     * @param trace gets a line for each call
     */
    Caller(URI url, String option, boolean assumed, Trust trust, Duration timeout, Consumer<String> trace) {
        this.pool = new HttpPool(url, trust);
        this.option = option;
        this.assumed = assumed;
        this.timeout = timeout;
        this.trace = trace;
    }

    URI url() {
        return pool.base();
    }

    /** Sends a call and ignores the body of the answer. */
    void send(HttpCall call) {
        success(call, timeout);
    }

    <T extends Record> Answer<T> send(HttpCall call, Class<T> type) {
        return send(call, timeout, json -> json.as(type));
    }

    <T> Answer<T> send(HttpCall call, Function<JsonObject, T> value) {
        return send(call, timeout, value);
    }

    /** @param within the timeout of this call */
    <T> Answer<T> send(HttpCall call, Duration within, Function<JsonObject, T> value) {
        HttpAnswer answer = success(call, within);
        return read(answer, ignored -> {
            JsonObject body = JsonObject.read(answer.body());
            return new Answer<>(
                    url(),
                    answer.header("Likewise-Region").orElse(""),
                    answer.header("Likewise-Node").orElse(""),
                    answer.header("Likewise-Session"),
                    body,
                    value.apply(body));
        });
    }

    /**
     * Sends a call whose answer is not one JSON object.
     *
     * @param value throws {@link JsonException} if a node never answers like this
     */
    <T> T sendForText(HttpCall call, Function<HttpAnswer, T> value) {
        return read(success(call, timeout), value);
    }

    private <T> T read(HttpAnswer answer, Function<HttpAnswer, T> value) {
        try {
            return value.apply(answer);
        } catch (JsonException e) {
            throw Unreachable.notLikewise(url(), option, e);
        }
    }

    private HttpAnswer success(HttpCall call, Duration within) {
        HttpAnswer answer = answer(call, within);
        if (!answer.isSuccess()) {
            throw Refused.of(url(), option, answer);
        }
        return answer;
    }

    private HttpAnswer answer(HttpCall call, Duration within) {
        try {
            HttpAnswer answer = pool.send(call, within);
            trace.accept(call + " at " + url() + ": " + answer.status());
            return answer;
        } catch (ProtocolException e) {
            throw Unreachable.notLikewise(url(), option, e);
        } catch (IOException e) {
            trace.accept(call + " at " + url() + ": " + e.getMessage());
            throw Unreachable.of(url(), option, assumed, e);
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
