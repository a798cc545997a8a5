package dev.likewise.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No part of a request is passed over that a person would believe in: it is obeyed, or refused with a sentence. */
class BelievedPartsTest {
    private static final String TAP = "/v1/posts/p/likes";

    private final RunningNode running = new RunningNode();

    @AfterEach
    void stop() {
        running.close();
    }

    private HttpResponse<String> send(String method, String target, String json) {
        return running.call(method, running.uri(target), json, "X-User-Id", "a", "Content-Type", "application/json");
    }

    private static void isRefused(HttpResponse<String> answer, String field, String hint) {
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
        assertThat(TestJson.at(answer.body(), "field")).isEqualTo(field);
        assertThat((String) TestJson.at(answer.body(), "detail")).contains(hint);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "POST|/v1/posts/p/likes|{'action':'unlike'}|DELETE takes one back",
                "PUT|/v1/me/likes/p|{'liked':false}|DELETE takes one back",
                "PUT|/v1/me/likes?post=p|{'action':'like','post':'q'}|DELETE takes one back",
                "DELETE|/v1/posts/p/likes|{'action':'like'}|POST likes"
            })
    void aBodyThatSaysSomethingElseThanTheTapIsRefused(String method, String target, String body, String hint) {
        isRefused(send(method, target, body.replace('\'', '"')), "body", hint);
        assertThat(running.node.register("p", "a").isNever()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"POST|{}", "POST|{'action':'like'}", "POST|''", "DELETE|{}", "DELETE|{'action':'unlike'}"})
    void aBodyThatSaysTheSameOrNothingIsFine(String method, String body) {
        HttpResponse<String> answer = send(method, TAP, body.replace('\'', '"'));

        assertThat(answer.statusCode()).as(answer.body()).isLessThan(300);
        assertThat(TestJson.at(answer.body(), "liked")).isEqualTo(method.equals("POST"));
    }

    @Test
    void aParameterThatATapDoesNotKnowIsRefused() {
        isRefused(send("POST", TAP + "?action=unlike", ""), "action", "DELETE takes one back");
        isRefused(send("POST", TAP + "?post=q", ""), "post", "this request is a like");
        isRefused(send("DELETE", "/v1/me/likes", ""), "post", "missing");
        isRefused(send("GET", "/v1/me/likes?post=p", ""), "post", "/v1/me/liked?posts=");
        assertThat(running.node.register("p", "a").isNever()).isTrue();
    }

    @Test
    void aMethodInAHeaderIsRefused() {
        isRefused(
                running.call("POST", running.uri(TAP), "", "X-User-Id", "a", "X-HTTP-Method-Override", "DELETE"),
                "x-http-method-override",
                "DELETE takes one back");
    }

    @Test
    void aBodyThatNobodyReadsIsRefusedOnTheAdminPortToo() {
        HttpResponse<String> answer = running.call(
                "DELETE", running.adminUri("/v1/admin/disk"), "{\"fail\":true}", "Content-Type", "application/json");

        isRefused(answer, "body", "expected: none");
    }

    @Test
    void aPostInTheQueryIsTappedWhateverItHolds() {
        assertThat(send("PUT", "/v1/me/likes?post=a%2Fb+c%2Cd", "").statusCode())
                .isEqualTo(201);
        assertThat(running.node.register("a/b c,d", "a").present()).isTrue();

        assertThat(send("DELETE", "/v1/me/likes?post=a/b%20c,d", "").statusCode())
                .isEqualTo(200);
        assertThat(running.node.register("a/b c,d", "a").present()).isFalse();
    }

    /** Many clients send a question mark for what they think no header can carry, and two people would be one. */
    @Test
    void aUserWithAQuestionMarkIsTakenFromTheQueryOnly() {
        isRefused(running.call("POST", running.uri(TAP), "", "X-User-Id", "J?rg"), "X-User-Id", "?user=");

        assertThat(TestJson.at(
                        running.call("POST", running.uri(TAP + "?user=J%3Frg"), "")
                                .body(),
                        "user"))
                .isEqualTo("J?rg");
    }

    @Test
    void aUserInLatin1IsRefusedWithTheWayThatWorks() {
        try (RawClient client = running.raw()) {
            client.send(("POST " + TAP + " HTTP/1.1\r\nHost: localhost\r\nX-User-Id: Jörg\r\n\r\n")
                    .getBytes(StandardCharsets.ISO_8859_1));
            assertThat(client.answer().body()).contains("not UTF-8", "?user=");
        }
    }
}
