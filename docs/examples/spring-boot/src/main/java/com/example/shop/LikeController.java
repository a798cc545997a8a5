package com.example.shop;

import java.nio.file.Path;
import dev.likewise.client.Likewise;
import dev.likewise.client.LikewiseException;
import dev.likewise.client.PostLikes;
import dev.likewise.client.RejectedException;
import dev.likewise.client.Tap;
import dev.likewise.client.TapResult;
import dev.likewise.client.UserClient;
import java.security.Principal;
import java.time.Instant;
import java.util.OptionalLong;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.CookieValue;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The shop's own API for likes. */
@RestController
class LikeController {
    /** What the shop displays. The count is empty if it is hidden from this user. */
    record Heart(boolean liked, OptionalLong count) {}

    private static final String SESSION = "likewise-session";

    private final Likewise likes;
    private final Tokens tokens;

    LikeController(Likewise likes, Tokens tokens) {
        this.likes = likes;
        this.tokens = tokens;
    }

    @GetMapping("/likewise-token")
    String token(Principal user) {
        return tokens.sign(user.getName(), "");
    }

    @GetMapping("/products/{id}/heart")
    Heart read(Principal user, @PathVariable String id, @CookieValue(name = SESSION, required = false) String session) {
        PostLikes post = likes.as(user.getName(), session).lookup(id);
        return new Heart(post.liked(), post.count());
    }

    @PutMapping("/products/{id}/heart")
    ResponseEntity<Heart> tap(
            Principal user,
            @PathVariable String id,
            @RequestParam boolean liked,
            @RequestHeader("Idempotency-Key") String key,
            @RequestParam(required = false) Long age,
            @CookieValue(name = SESSION, required = false) String session) {
        UserClient client = likes.as(user.getName(), session);
        Tap tap = (liked ? Tap.like(id) : Tap.unlike(id)).withKey(key);
        TapResult result = client.tap(age == null ? tap : tap.at(Instant.now().minusMillis(age)));
        return ResponseEntity.ok()
                .header(HttpHeaders.SET_COOKIE, SESSION + "=" + client.session().orElse("") + "; Path=/; HttpOnly")
                .body(new Heart(result.liked(), result.count()));
    }

    /** A rejection is final. After any other failure, the caller may retry with the same key. */
    @ExceptionHandler
    ProblemDetail failed(LikewiseException e) {
        if (e instanceof RejectedException rejected) {
            HttpStatusCode status = HttpStatusCode.valueOf(rejected.problem().status());
            return ProblemDetail.forStatusAndDetail(status, rejected.problem().detail());
        }
        return ProblemDetail.forStatus(HttpStatus.SERVICE_UNAVAILABLE);
    }

    /** The client rejects a malformed key or age before it sends anything. */
    @ExceptionHandler
    ProblemDetail invalid(IllegalArgumentException e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, e.getMessage());
    }
}
