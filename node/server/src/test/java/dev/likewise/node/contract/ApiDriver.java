package dev.likewise.node.contract;

import dev.likewise.node.contract.openapi.Exchange;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map.Entry;
import java.util.stream.Stream;

/** Runs a case over one version of HTTP. */
public enum ApiDriver {
    HTTP_1_1 {
        @Override
        public RawClient.ReceivedResponse execute(InetSocketAddress server, ApiCase.Call call) {
            byte[] body = call.body().getBytes(StandardCharsets.UTF_8);
            StringBuilder head = new StringBuilder(call.method() + " " + call.target() + " HTTP/1.1\r\n");
            head.append("Host: localhost\r\n");
            for (Entry<String, String> field : call.headers()) {
                head.append(field.getKey() + ": " + field.getValue() + "\r\n");
            }
            if (body.length > 0) {
                head.append("Content-Length: " + body.length + "\r\n");
            }
            try (RawClient client = new RawClient(server)) {
                client.send(head.append("\r\n").toString()).send(body);
                return call.method().equals("HEAD") ? client.headResponse() : client.response();
            }
        }
    },
    HTTP_2 {
        @Override
        public RawClient.ReceivedResponse execute(InetSocketAddress server, ApiCase.Call call) {
            String[] headers = call.headers().stream()
                    .flatMap(field -> Stream.of(field.getKey(), field.getValue()))
                    .toArray(String[]::new);
            try (Http2Client client = Http2Client.to(server)) {
                if (call.body().isEmpty()) {
                    return client.response(client.request(call.method(), call.target(), headers));
                }
                int stream = client.begin(call.method(), call.target(), headers);
                client.data(stream, call.body().getBytes(StandardCharsets.UTF_8), true);
                return client.response(stream);
            }
        }
    };

    public abstract RawClient.ReceivedResponse execute(InetSocketAddress server, ApiCase.Call call);

    /** Runs a case and returns its request and response. */
    public Exchange run(ApiCase line) {
        try (RunningNode running = line.node().get()) {
            line.given().accept(running);
            return run(line, line.call().admin() ? running.http.adminAddress() : running.http.httpAddress());
        }
    }

    /** Like {@link #run(ApiCase)}, on a server that is already running. */
    Exchange run(ApiCase line, InetSocketAddress server) {
        ApiCase.Call call = line.call();
        RawClient.ReceivedResponse response = execute(server, call);
        return new Exchange(
                line.name() + " by " + this,
                new Exchange.Request(call.method(), call.template(), call.target(), call.headers(), call.body()),
                new Exchange.RecordedResponse(response.status(), response.headers(), response.body()));
    }
}
