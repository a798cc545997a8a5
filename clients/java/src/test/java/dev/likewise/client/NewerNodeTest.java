package dev.likewise.client;

import static dev.likewise.client.ScriptedNode.respond;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.likewise.testkit.Waits;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Responses with fields and values that this client does not know. */
class NewerNodeTest {
    @Test
    void writesSucceedAtTheFirstAttempt() {
        try (ScriptedNode node = new ScriptedNode();
                Likewise likes = Likewise.builder()
                        .seed(node.url())
                        .timeout(Waits.TIMEOUT)
                        .attemptTimeout(Waits.TIMEOUT)
                        .build()) {
            node.play(respond(200, """
                    {"liked":true,"count":7,"durability":"planet","streak":{"days":[1]}}"""), respond(201, """
                    {"id":"c","post":"p","at":"2027-01-01T00:00:00Z","status":"archived","appeal":"escalated",
                     "language":"en"}"""));

            TapResult tap = likes.as("ann").like("p");
            assertThat(tap.count()).hasValue(7);
            assertThat(tap.durability()).isEqualTo(Durability.NODE);
            Comment comment = likes.as("ann").comments("p").add("Hi");
            assertThat(comment.status()).isEqualTo(Comment.Status.UNKNOWN);
            assertThat(comment.appeal()).hasValue(Comment.Appeal.UNKNOWN);
            assertThat(node.received).hasSize(2);
        }
    }

    @Test
    void unknownStateOfTheAdminApiClaimsNoSuccess() {
        Stream<Object> defaults = Stream.of(Admin.class.getClasses())
                .filter(Class::isEnum)
                .map(type -> Json.read(TextNode.valueOf("new"), type));

        assertThat(defaults)
                .containsExactlyInAnyOrder(
                        Admin.Level.WARNING,
                        Admin.Danger.UNKNOWN,
                        Admin.LinkState.DOWN,
                        Admin.ErasureState.OPEN,
                        Admin.AuditState.STOPPED);
    }

    @Test
    void changeKeepsItsTypeWhateverFieldsItGains() {
        assertThat(Change.parse("""
                {"post":"p","user":"ann","liked":true,"version":"v","date_us":1,"region":"us","shard":0,"count":3}""")).isInstanceOf(Change.Like.class);
        assertThat(Change.parse("""
                {"relation_id":63,"record_type":"poll","subject":"p","element":"ann","present":true,"version":"v",
                 "date_us":1,"region":"us","shard":0,"choice":2}""")).isInstanceOf(Change.Other.class);
    }
}
