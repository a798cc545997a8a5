package dev.likewise.node.net;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** HTTP calls to another service, whose response may be slow, huge or endless. */
public final class BoundedCalls {
    private BoundedCalls() {}

    /**
     * Sends a request. Never blocks.
     *
     * @param timeoutMillis for the whole call, whereas the client's own timeout covers only the headers
     * @return the body; fails on a timeout, a status other than 200, or a body of more than {@code bytesMax}
     */
    public static CompletableFuture<byte[]> send(
            HttpClient client, HttpRequest request, int bytesMax, long timeoutMillis) {
        CompletableFuture<byte[]> body = new CompletableFuture<>();
        CompletableFuture<?> call = client.sendAsync(request, head -> collect(head.statusCode(), bytesMax, body));
        call.whenComplete((response, failure) ->
                body.completeExceptionally(failure == null ? new IOException("no response") : failure));
        return body.orTimeout(timeoutMillis, TimeUnit.MILLISECONDS).whenComplete((response, failure) -> {
            if (failure != null) {
                // Cancel only on failure, because canceling closes a connection that could be reused.
                call.cancel(true);
            }
        });
    }

    private static BodySubscriber<Void> collect(int status, int bytesMax, CompletableFuture<byte[]> body) {
        if (status != 200) {
            body.completeExceptionally(new IOException("status " + status));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        return BodySubscribers.ofByteArrayConsumer(chunk -> {
            if (chunk.isEmpty()) {
                body.complete(bytes.toByteArray());
            } else if (bytes.size() + chunk.get().length > bytesMax) {
                body.completeExceptionally(new IOException("a body of more than " + bytesMax + " bytes"));
            } else {
                bytes.writeBytes(chunk.get());
            }
        });
    }
}
