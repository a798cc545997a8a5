package dev.likewise.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends requests, either to a cluster ({@link Transport#sender}) or to one node ({@link NodePort}). */
interface Sender {
    /** @param parser throws a {@link RuntimeException} if the response is not the expected one */
    <T> CompletableFuture<T> sendForResponse(Request request, Function<HttpResponse<byte[]>, T> parser);

    /** Like {@link #sendForResponse}, for a response that is one JSON object. */
    default <T> CompletableFuture<T> send(Request request, Function<ObjectNode, T> parser) {
        return sendForResponse(request, response -> parser.apply(Json.parse(response.body())));
    }

    /** Sends a request whose response has no body of interest. */
    default CompletableFuture<Void> send(Request request) {
        return send(request, json -> null);
    }

    /** Blocks until a request has completed. */
    default <T> T join(CompletableFuture<T> call) {
        return Transport.await(call);
    }
}
