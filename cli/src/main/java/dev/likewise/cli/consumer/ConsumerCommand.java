package dev.likewise.cli.consumer;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.TokenOption;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.common.HostPort;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that consumes a cluster's change feed until it is stopped, and exposes Prometheus metrics. */
public abstract class ConsumerCommand extends ClientCommand {
    /** How long Ctrl-C waits for the current page. A consumer that is killed earlier loses nothing. */
    private static final long STOP_SECONDS = 10;

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            description = "Serve metrics for Prometheus at /metrics of this address. Default: no metrics.")
    String metrics;

    @Mixin
    UrlOption urls;

    @Mixin
    TokenOption identity;

    /** Runs the follower with a consumer, and returns when the follower is stopped. */
    protected abstract void consume(Follower follower, MeterRegistry meters);

    @Override
    protected final int run(Output output) {
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        meters.config().commonTags("consumer", spec.name());
        Follower follower = new Follower(urls.nodesWithCurrentToken(identity), shell.time(), meters);
        Optional<HttpServer> server = Optional.ofNullable(metrics).map(address -> serve(address, meters));
        CountDownLatch ended = new CountDownLatch(1);
        shell.stop().onStop(() -> {
            follower.stop();
            await(ended);
        });
        try {
            consume(follower, meters);
            return ExitCode.OK;
        } finally {
            server.ifPresent(running -> running.stop(0));
            meters.close();
            ended.countDown();
        }
    }

    private static void await(CountDownLatch ended) {
        try {
            ended.await(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static HttpServer serve(String address, PrometheusMeterRegistry meters) {
        try {
            HostPort at = HostPort.parse(address, 1);
            HttpServer server = HttpServer.create(new InetSocketAddress(at.host(), at.port()), 0);
            server.createContext("/metrics", exchange -> serveMetrics(exchange, meters));
            server.start();
            return server;
        } catch (IOException | IllegalArgumentException e) {
            throw Failure.usage(
                    "--metrics: cannot listen on '" + address + "' (" + e.getMessage()
                            + "): specify a free address, such as 127.0.0.1:9464",
                    e);
        }
    }

    private static void serveMetrics(HttpExchange exchange, PrometheusMeterRegistry meters) throws IOException {
        try (exchange) {
            byte[] text = meters.scrape().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(200, text.length);
            exchange.getResponseBody().write(text);
        }
    }
}
