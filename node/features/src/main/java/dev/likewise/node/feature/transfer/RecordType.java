package dev.likewise.node.feature.transfer;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.Payload;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Subject;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.transfer.DumpValues.CommentValue;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Maps the registers of a relation to {@link DumpLine}s and back. Most types are derived from the {@link Relation}
 * schema, so a new relation is exported and imported without a change here.
 */
final class RecordType {
    /** Removes a like. Only imports contain this type. */
    static final RecordType UNLIKE = new RecordType("unlike", Relation.LIKE, Field.POST, Field.USER, Relation.FLAG);

    /** A comment or a reply, whose user is the author. */
    static final RecordType COMMENT = derivedFrom(Relation.COMMENT);

    /** An erasure request that is still open. The new cluster completes it. */
    static final RecordType ERASE_USER = ofSubject("erase_user", Erasure.Kind.USER.requests(), Field.USER);

    static final RecordType ERASE_POST = ofSubject("erase_post", Erasure.Kind.POST.requests(), Field.POST);

    /** The proof of a completed erasure. */
    private static final RecordType ERASED = ofSubject("erased", Erasure.PROOFS, Field.KEY);

    /** A copy of a reported text. Its user is the comment's author, and its element is derived from the text. */
    private static final RecordType REPORTED_TEXT =
            new RecordType("reported_text", Relation.REPORTED_TEXT, Field.COMMENT, Field.USER, Relation.FLAG);

    /** A sketch of viewers, whose element is derived from its bytes. */
    private static final RecordType VIEWERS =
            new RecordType("viewers", Relation.VIEWERS, Field.POST, Field.CONSTANT, Relation.FLAG);

    /** The field of a line that holds the register's subject or element. */
    private enum Field {
        POST,
        USER,
        /** The {@code record_key} field. */
        KEY,
        /** The {@code record_key} field, containing a comment id. */
        COMMENT,
        /** No field, because the value is the same in all lines of the type. */
        CONSTANT
    }

    private static final Map<String, RecordType> BY_LABEL = table();
    private static final Pattern NAMED = Pattern.compile(Relation.NAMED_RECORD_PREFIX + Relation.NAME);

    private final String label;
    private final Relation relation;
    private final Field subject;
    private final Field element;
    private final String fixedSubject;

    private RecordType(String label, Relation relation, Field subject, Field element, String fixedSubject) {
        this.label = label;
        this.relation = relation;
        this.subject = subject;
        this.element = element;
        this.fixedSubject = fixedSubject;
    }

    private static RecordType ofSubject(String label, Subject fixed, Field element) {
        return new RecordType(label, fixed.relation(), Field.CONSTANT, element, fixed.id());
    }

    private static RecordType derivedFrom(Relation relation) {
        if (relation.isNamed() && relation.subject() == Relation.IdType.USER) {
            // As in every other line, the user is the one who has acted.
            return new RecordType(relation.recordType().orElseThrow(), relation, Field.KEY, Field.USER, Relation.FLAG);
        }
        Field subject = fieldFor(relation.subject());
        Field element = fieldFor(relation.element());
        return new RecordType(
                relation.recordType().orElseThrow(),
                relation,
                subject,
                element == subject ? Field.KEY : element,
                Relation.FLAG);
    }

    private static Field fieldFor(Relation.IdType type) {
        return switch (type) {
            case POST -> Field.POST;
            case USER -> Field.USER;
            case COMMENT_ID, POST_AND_COMMENT -> Field.COMMENT;
            case SINGLETON -> Field.CONSTANT;
            case OPAQUE -> Field.KEY;
        };
    }

    private static Map<String, RecordType> table() {
        Map<String, RecordType> types = new TreeMap<>();
        Stream.of(UNLIKE, COMMENT, ERASE_USER, ERASE_POST, ERASED, REPORTED_TEXT, VIEWERS)
                .forEach(type -> types.put(type.label, type));
        for (Relation relation : Relation.all()) {
            // Likes of posts are the lines without a record type.
            if (relation != Relation.LIKE) {
                relation.recordType().ifPresent(label -> types.computeIfAbsent(label, first -> derivedFrom(relation)));
            }
        }
        return types;
    }

    String label() {
        return label;
    }

    /** Returns the valid labels, of which the last stands for all named relations. */
    static List<String> labels() {
        return Stream.concat(BY_LABEL.keySet().stream(), Stream.of(Relation.NAMED_RECORD_PREFIX + "NAME"))
                .toList();
    }

    static boolean exists(String label) {
        return BY_LABEL.containsKey(label) || NAMED.matcher(label).matches();
    }

    /**
     * @param post the line's post; a named relation is about users if this is empty
     * @throws IllegalArgumentException if no record type has this label
     */
    static RecordType named(String label, String post) {
        if (!exists(label)) {
            throw new IllegalArgumentException("record_type: unknown (expected: " + String.join(", ", labels()) + ")");
        }
        if (BY_LABEL.containsKey(label)) {
            return BY_LABEL.get(label);
        }
        String name = label.substring(Relation.NAMED_RECORD_PREFIX.length());
        return derivedFrom(Relation.named(name, post.isEmpty() ? Relation.IdType.USER : Relation.IdType.POST));
    }

    Relation relation() {
        return relation;
    }

    /** Returns the record type of a subject's registers; empty for the likes of a post and for unexported relations. */
    static Optional<RecordType> of(Subject subject) {
        if (subject.relation().isNamed()) {
            return Optional.of(derivedFrom(subject.relation()));
        }
        if (subject.relation() == Relation.ERASURE) {
            return Stream.of(ERASED, ERASE_USER, ERASE_POST)
                    .filter(type -> type.fixedSubject.equals(subject.id()))
                    .findFirst();
        }
        return subject.relation().recordType().map(BY_LABEL::get);
    }

    private boolean has(Field field) {
        return subject == field || element == field;
    }

    /** Returns whether the line's {@code record_key} is a comment id. */
    boolean isAboutComment() {
        return has(Field.COMMENT);
    }

    boolean hasReactionKind() {
        return relation.payload() == Payload.KIND && this != UNLIKE;
    }

    private boolean hasValue() {
        return relation.payload() == Payload.BODY;
    }

    /** Throws if a field is missing, invalid, or not allowed for this record type. */
    void check(String post, String user, String key, String value) {
        DumpLine.checkId("post", post, has(Field.POST) || isAboutComment());
        DumpLine.checkId("user", user, has(Field.USER) || (this == COMMENT && !user.isEmpty()));
        DumpLine.checkId("record_key", key, has(Field.KEY) || isAboutComment());
        if (hasValue() == value.isEmpty()) {
            throw new IllegalArgumentException(
                    "record_value" + (hasValue() ? ": missing" : ": must be empty for this record type"));
        }
        if (isAboutComment() && !CommentIds.check("record_key", key).equals(key)) {
            throw new IllegalArgumentException("record_key: contains capital letters (expected: a lowercase UUID)");
        }
        if (this == ERASED && !Erasure.PROOF.matcher(key).matches()) {
            throw new IllegalArgumentException(
                    "record_key: not an erasure proof (expected: user- or post-, and 32 hex digits)");
        }
        if (relation == Relation.AUTHOR && Ids.isVisitor(user)) {
            throw new IllegalArgumentException("user: a visitor cannot be an author, because authors are public");
        }
        if (this == REPORTED_TEXT) {
            DumpValues.reportedText(user, value);
        } else if (this != COMMENT) {
            DumpValues.body(relation, value);
        } else if (CommentValue.read(user, value).parent().equals(key)) {
            throw new IllegalArgumentException("parent: the comment itself (expected: another comment)");
        }
    }

    /** Returns the write that imports a line of this type. */
    BackdatedWrite toWrite(DumpLine line) {
        HybridTimestamp date = HybridTimestamp.ofMicros(line.dateMicros());
        if (this == COMMENT) {
            CommentValue parsed = CommentValue.read(line.user(), line.recordValue());
            Subject location = parsed.parent().isEmpty()
                    ? Subject.comments(line.post())
                    : Subject.replies(line.post(), parsed.parent());
            Comment comment = parsed.comment();
            return new BackdatedWrite(
                    new RegisterKey(location, line.recordKey()),
                    1,
                    date,
                    comment.status().kind(),
                    comment.body(parsed.rank()));
        }
        if (this == REPORTED_TEXT) {
            ReportedText copy = DumpValues.reportedText(line.user(), line.recordValue());
            return new BackdatedWrite(copy.key(line.post(), line.recordKey()), 1, date, 0, copy.body());
        }
        Body body = DumpValues.body(relation, line.recordValue());
        if (this == VIEWERS) {
            return new BackdatedWrite(RegisterKey.importedSketch(line.post(), body), 1, date, 0, body);
        }
        String id = fieldValue(subject, line, fixedSubject);
        Subject set =
                subject == Field.COMMENT ? Subject.ofComment(relation, line.post(), id) : new Subject(relation, id);
        return new BackdatedWrite(
                new RegisterKey(set, fieldValue(element, line, Relation.FLAG)),
                this == UNLIKE ? 0 : 1,
                date,
                relation.payload() == Payload.KIND ? line.reactionKind() : 0,
                body);
    }

    private static String fieldValue(Field field, DumpLine line, String fixed) {
        return switch (field) {
            case POST -> line.post();
            case USER -> line.user();
            case KEY, COMMENT -> line.recordKey();
            case CONSTANT -> fixed;
        };
    }

    /** Returns the line for a present register of this type, or empty if no user can have written it. */
    Optional<DumpLine> line(RegisterChange change) {
        Subject set = change.key().subject();

        Function<Field, String> fieldValues = field -> field == subject
                ? set.localId()
                : field == element ? change.key().element() : "";
        String key = fieldValues.apply(isAboutComment() ? Field.COMMENT : Field.KEY);
        String post = isAboutComment() ? set.ownerId() : fieldValues.apply(Field.POST);
        Content content = change.content();
        String user = this == COMMENT || this == REPORTED_TEXT ? content.author() : fieldValues.apply(Field.USER);
        String value = content.value();
        if (this == COMMENT) {
            CommentValue unranked = CommentValue.read(user, value);
            value = new CommentValue(unranked.comment(), unranked.parent(), content.rank()).value();
        }
        long date = switch (relation.payload()) {
            case NONE, KIND -> change.since().micros();
            case STAMP, BODY -> change.version().time().micros();
        };
        int kind = relation.payload() == Payload.KIND ? change.kind() : 0;
        return user.equals(Relation.UNKNOWN_LIKERS)
                ? Optional.empty()
                : Optional.of(new DumpLine(post, user, date, DumpLine.NO_BASE, label(), kind, key, value));
    }

    /** Returns the feature without which a record of this relation would add data that nobody can see or moderate. */
    static FeatureName featureOf(Relation relation) {
        if (relation.isAboutComments()) {
            return FeatureName.COMMENTS;
        }
        if (relation == Relation.VIEWERS) {
            return FeatureName.VIEWERS;
        }
        return relation.isNamed() ? FeatureName.RELATIONS : FeatureName.LIKES;
    }
}
