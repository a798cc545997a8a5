package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.telemetry.RequestContext;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ProblemsTest {
    @Test
    void documentOmitsAnEmptyFieldAndRequestId() {
        assertThat(body(new ServiceException(ErrorCode.NOT_FOUND, "gone"), RequestContext.NONE))
                .isEqualTo("{'type':'/problems/not-found','title':'The resource was not found','status':404,"
                        + "'detail':'gone'}");
    }

    @Test
    void detailsAreMembersOfTheDocument() {
        ServiceException problem = ServiceException.field("work", "missing")
                .withDetail("challenge", "c")
                .withDetail("bits", 0);

        assertThat(body(problem, RequestContext.accepting("r1")))
                .isEqualTo("{'type':'/problems/bad-request','title':'The request is not valid','status':400,"
                        + "'detail':'missing','field':'work','challenge':'c','bits':0,'request_id':'r1'}");
    }

    @Test
    void emojiThatIsCutInAShortenedNameIsReplaced() {
        ServiceException problem = ServiceException.field(Query.shown("a" + "💙".repeat(20)), "unknown");

        assertThat(body(problem, RequestContext.NONE)).contains("'field':'a" + "💙".repeat(15) + "\ufffd…'");
    }

    private static String body(ServiceException problem, RequestContext request) {
        Response response = Problems.response(problem, request);
        return new String(response.array(), 0, response.length(), StandardCharsets.UTF_8).replace('"', '\'');
    }
}
