package dev.likewise.simulations.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.RunContext.StopSignal;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.HistoryFile;
import dev.likewise.simulations.chaos.check.IndexedHistory;
import dev.likewise.simulations.chaos.check.Recorder;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CountSamplerTest {
    @TempDir
    Path directory;

    @Test
    void responseThatIsNotJsonLeavesAGapForItsNode() throws Exception {
        Path file = directory.resolve("history.jsonl");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        List<Site> sites =
                List.of(site(server, "us", "<html>"), site(server, "eu", "{\"posts\":{\"p\":{\"count\":3}}}"));
        server.start();
        try (Recorder recorder = new Recorder(file, Instant.EPOCH)) {
            recorder.add(new HistoryEvent.RunStarted(
                    "", "", 1, 1, List.of("us", "eu"), List.of(), HistoryEvent.Acks.REGION));
            RunContext context =
                    new RunContext(recorder, sites, new Http(), new StopSignal(), Set.of(), Optional.empty());

            new CountSampler(context, List.of("p"), 1).sampleAll();

            recorder.add(new HistoryEvent.End(recorder.now()));
        } finally {
            server.stop(0);
        }

        assertThat(new IndexedHistory(HistoryFile.read(file)).all(HistoryEvent.CountsSampled.class))
                .extracting(HistoryEvent.CountsSampled::counts)
                .containsExactly(Map.of("eu", Map.of("p", 3L)));
    }

    /** Returns a node that has only a name and a URL, and responds to every request with status 200 and a body. */
    private static Site site(HttpServer server, String name, String body) {
        server.createContext("/" + name, exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        Map<String, String> properties = Map.of(
                "name", name, "url", "http://127.0.0.1:" + server.getAddress().getPort() + "/" + name);
        return (Site) Proxy.newProxyInstance(
                Site.class.getClassLoader(),
                new Class<?>[] {Site.class},
                (proxy, method, arguments) -> properties.get(method.getName()));
    }
}
