package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * No part of a request that its sender would expect to take effect is ignored. It is either honored, or rejected with
 * an explanation.
 */
public class AmbiguousRequestTest {
    private static final String TAP = "/v1/posts/p/likes";

    private final RunningNode running = new RunningNode();

    @AfterEach
    void stop() {
        running.close();
    }

    private HttpResponse<String> send(String method, String target, String json) {
        return running.call(method, running.uri(target), json, "X-User-Id", "a", "Content-Type", "application/json");
    }

    private static void assertRejected(HttpResponse<String> response, String field, String hint) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        assertThat(TestJson.at(response.body(), "field")).isEqualTo(field);
        assertThat((String) TestJson.at(response.body(), "detail")).contains(hint);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "POST|/v1/posts/p/likes|{'action':'unlike'}|use DELETE to unlike",
                "POST|/v1/posts/p/likes|{'liked':false}|use DELETE to unlike",
                "POST|/v1/me/likes?post=p|{'action':'like','post':'q'}|use DELETE to unlike",
                "DELETE|/v1/posts/p/likes|{'action':'like'}|use POST to like"
            })
    void bodyThatContradictsTheTapIsRejected(String method, String target, String body, String hint) {
        assertRejected(send(method, target, body.replace('\'', '"')), "body", hint);
        assertThat(running.node.register("p", "a").isNever()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"POST|{}", "POST|{'action':'like'}", "POST|''", "DELETE|{}", "DELETE|{'action':'unlike'}"})
    void matchingOrEmptyBodyIsAccepted(String method, String body) {
        HttpResponse<String> response = send(method, TAP, body.replace('\'', '"'));

        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        assertThat(TestJson.at(response.body(), "liked")).isEqualTo(method.equals("POST"));
    }

    @Test
    void unknownTapParameterIsRejected() {
        assertRejected(send("POST", TAP + "?action=unlike", ""), "action", "use DELETE to unlike");
        assertRejected(send("POST", TAP + "?post=q", ""), "post", "this request is a like");
        assertRejected(send("DELETE", "/v1/me/likes", ""), "post", "missing");
        assertRejected(send("GET", "/v1/me/likes?post=p", ""), "post", "/v1/me/liked?posts=");
        assertThat(running.node.register("p", "a").isNever()).isTrue();
    }

    @Test
    void methodOverrideHeaderIsRejected() {
        assertRejected(
                running.call("POST", running.uri(TAP), "", "X-User-Id", "a", "X-HTTP-Method-Override", "DELETE"),
                "x-http-method-override",
                "use DELETE to unlike");
    }

    @Test
    void unexpectedBodyIsRejectedOnTheAdminPortToo() {
        HttpResponse<String> response = running.call(
                "DELETE", running.adminUri("/v1/admin/disk"), "{\"fail\":true}", "Content-Type", "application/json");

        assertRejected(response, "body", "expected: none");
    }

    @Test
    void postInTheQueryMayContainAnyCharacter() {
        assertThat(send("POST", "/v1/me/likes?post=a%2Fb+c%2Cd", "").statusCode())
                .isEqualTo(201);
        assertThat(running.node.register("a/b c,d", "a").present()).isTrue();

        assertThat(send("DELETE", "/v1/me/likes?post=a/b%20c,d", "").statusCode())
                .isEqualTo(200);
        assertThat(running.node.register("a/b c,d", "a").present()).isFalse();
    }

    /** Many clients replace characters that a header cannot carry with a question mark, which would merge two users. */
    @Test
    void userWithAQuestionMarkIsAcceptedOnlyInTheQuery() {
        assertRejected(running.call("POST", running.uri(TAP), "", "X-User-Id", "J?rg"), "X-User-Id", "?user=");

        assertThat(TestJson.at(
                        running.call("POST", running.uri(TAP + "?user=J%3Frg"), "")
                                .body(),
                        "user"))
                .isEqualTo("J?rg");
    }

    @Test
    void latin1UserIsRejectedWithARemedy() {
        try (RawClient client = running.raw()) {
            client.send(("POST " + TAP + " HTTP/1.1\r\nHost: localhost\r\nX-User-Id: Jörg\r\n\r\n")
                    .getBytes(StandardCharsets.ISO_8859_1));
            assertThat(client.response().body()).contains("not UTF-8", "?user=");
        }
    }
}
