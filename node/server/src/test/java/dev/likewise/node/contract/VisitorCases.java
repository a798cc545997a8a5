package dev.likewise.node.contract;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.util.Base64URL;
import dev.likewise.node.config.RateSettings;
import dev.likewise.node.testing.NodeFixtures;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.text.ParseException;
import java.util.Map;
import java.util.stream.Stream;

/** Success cases and route-specific failures of new visitors and adoptions. */
public final class VisitorCases {
    public static final String VISITOR = "~visitor:one";
    public static final long IN_2099 = 4_070_908_800L;

    /** Built by hand, so that a change of the format fails here, because browsers keep their tokens for a year. */
    public static final String TOKEN = signed("visitor+jwt", VISITOR, IN_2099);

    private VisitorCases() {}

    /** Signs with {@link TestNodes#VISITOR_KEY}. */
    public static String signed(String type, String subject, long expiresSeconds) {
        try {
            JWSObject token = new JWSObject(
                    JWSHeader.parse(Base64URL.encode("{\"alg\":\"HS256\",\"typ\":\"" + type + "\"}")),
                    new Payload(Map.<String, Object>of("sub", subject, "exp", expiresSeconds)));
            token.sign(new MACSigner(Files.readAllBytes(TestNodes.VISITOR_KEY)));
            return token.serialize();
        } catch (IOException | JOSEException | ParseException e) {
            throw new AssertionError(e);
        }
    }

    /** {@link #VISITOR} likes a post. */
    public static void like(RunningNode running, String post) {
        running.call("POST", running.uri("/v1/posts/" + post + "/likes"), "", "Authorization", "Bearer " + TOKEN);
    }

    public static Stream<ApiCase> all() {
        ApiCase visit = ApiCase.of("a new visitor", "POST", "/v1/visitors", "/v1/visitors")
                .on(TestNodes::withVisitors)
                .with("Sec-Fetch-Site", "same-origin")
                .sendingJson("{\"challenge\":\"c\",\"nonce\":\"1\"}")
                .gives(201);
        ApiCase adopt = ApiCase.of("an adoption", "POST", "/v1/me/adopt", "/v1/me/adopt?user=u1")
                .on(TestNodes::withVisitors)
                .after(running -> like(running, "p1"))
                .with("X-User-Id", "u1")
                .with("Likewise-Session", NodeFixtures.EMPTY_SESSION)
                .sendingJson("{\"visitor_token\":\"" + TOKEN + "\",\"visitor_session\":\"\",\"posts\":[\"p1\"]}");
        return Stream.of(
                visit,
                visit.named("a renewal")
                        .with("Authorization", "Bearer " + TOKEN)
                        .gives(200),
                visit.named("a visitor without proof of work")
                        .on(() -> TestNodes.withVisitors(TestNodes.VISITOR_KEY, 8, RateSettings.OFF))
                        .rejected(403, "work-required"),
                visit.named("a visitor from a foreign origin")
                        .on(TestNodes::withTokensAndVisitors)
                        .with("Origin", "https://evil.example")
                        .with("Sec-Fetch-Site", "cross-site")
                        .rejected(403, "foreign-request"),
                visit.named("a visitor while visitors are disabled")
                        .on(RunningNode::new)
                        .rejected(404, "not-found"),
                adopt,
                adopt.named("an adoption while visitors are disabled")
                        .on(RunningNode::new)
                        .rejected(404, "not-found"),
                ApiCase.of("an adoption by a visitor", "POST", "/v1/me/adopt", "/v1/me/adopt")
                        .on(TestNodes::withVisitors)
                        .with("Authorization", "Bearer " + TOKEN)
                        .sendingJson(adopt.call().body())
                        .rejected(403, "insufficient-scope"));
    }
}
