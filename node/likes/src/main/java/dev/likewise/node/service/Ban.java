package dev.likewise.node.service;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.json.Json;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/**
 * A moderator's ban, which stops every write of a user that others can see. It is stored as JSON in one LWW register,
 * so of a concurrent ban and lift, the later one wins (ADR 0068).
 *
 * @param until when the ban ends; empty if it lasts until it is lifted
 */
@JsonInclude(NON_ABSENT)
public record Ban(@JsonSetter(nulls = Nulls.AS_EMPTY) Optional<Instant> until) {
    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59.999Z");
    private static final DateTimeFormatter END = DateTimeFormatter.ofPattern("d MMMM uuuu, HH:mm 'UTC'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    /** @throws ServiceException 400 if the end has a year that RFC 3339 cannot express */
    public Ban {
        if (until.filter(end -> end.isAfter(LATEST) || end.isBefore(Instant.EPOCH))
                .isPresent()) {
            throw ServiceException.field(
                    "until", "until: out of range (expected: a time up to the year 9999, or none)");
        }
    }

    /** Returns the key of the register that holds a user's ban. */
    public static RegisterKey key(String user) {
        return new RegisterKey(new Subject(Relation.BAN, user), Relation.FLAG);
    }

    /** Decodes a register, or returns empty if it holds no ban that is in effect at this time. */
    public static Optional<Ban> inEffect(LwwRegister register, Instant now) {
        return Optional.of(register)
                .filter(LwwRegister::present)
                .map(held -> Json.read(held.body().bytes(), Ban.class))
                .filter(ban -> ban.lastsBeyond(now));
    }

    /** Returns the error for a write that this ban stops. */
    public ServiceException rejection() {
        String end = until.map(time -> " until " + END.format(time)).orElse("");
        return new ServiceException(ErrorCode.BANNED, "You are banned" + end + ".");
    }

    /** Returns whether this ban is still in effect at a time. */
    public boolean lastsBeyond(Instant time) {
        return until.map(time::isBefore).orElse(true);
    }

    /** Encodes this ban as the body of its register. */
    public Body toBody() {
        return Body.of(Body.UNRANKED, Json.bytes(this));
    }
}
