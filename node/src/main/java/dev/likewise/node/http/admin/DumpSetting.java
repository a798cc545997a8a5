package dev.likewise.node.http.admin;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Change;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.http.admin.DumpValues.Written;
import dev.likewise.node.http.comments.CommentIds;
import dev.likewise.replication.replica.Input.Dated;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The values of the column {@code setting} of a {@link DumpLine}. Each constant says which register its lines stand for,
 * and so both import and export read this one table.
 *
 * <p>Each line about a comment also names the comment's post, although most of these registers do not. Otherwise an
 * import could not tell that the line belongs to a forgotten post.
 */
enum DumpSetting {
    /** Removes a like. Only imports have this line. */
    UNLIKE(Relation.LIKE, Part.POST, Part.USER),
    AUTHOR(Relation.AUTHOR, Part.POST, Part.USER),
    HIDE_COUNT(Relation.HIDES_COUNT, Part.POST, Part.FLAG),
    HIDE_COUNTS(Relation.HIDES_COUNTS, Part.USER, Part.FLAG),
    SHARE(Relation.SHARE, Part.POST, Part.USER),
    SAVE(Relation.SAVE, Part.POST, Part.USER),
    /** One of several reactions. Its relation also has the line's reaction kind. */
    REACTION(Relation.REACTION, Part.POST, Part.USER),
    /** A comment or a reply. The line's user is the author. */
    COMMENT(Relation.COMMENT, Part.POST, Part.COMMENT),
    COMMENT_LIKE(Relation.LIKE, Part.COMMENT, Part.USER),
    WROTE(Relation.WROTE, Part.USER, Part.COMMENT),
    PIN(Relation.PINNED, Part.POST, Part.COMMENT),
    REPORT(Relation.REPORT, Part.COMMENT, Part.USER),
    /** A copy of a reported text. The line's user is the comment's author, and the member comes from the text. */
    REPORTED_TEXT(Relation.REPORTED_TEXT, Part.COMMENT, Part.USER),
    QUEUED(Relation.QUEUE, Part.FLAG, Part.COMMENT),
    COMMENT_SETTINGS(Relation.COMMENT_SETTINGS, Part.POST, Part.FLAG),
    HIDDEN_WORDS(Relation.HIDDEN_WORDS, Part.USER, Part.FLAG),
    BLOCK(Relation.BLOCKS, Part.USER, Part.KEY),
    RESTRICT(Relation.RESTRICTS, Part.USER, Part.KEY),
    ADOPTED(Relation.ADOPTED_BY, Part.USER, Part.KEY),
    /** A sketch of viewers. Its key comes from its bytes. */
    VIEWERS(Relation.VIEWERS, Part.POST, Part.FLAG),
    /** The receipt of an erasure. */
    FORGOTTEN(Erasure.RECEIPTS, Part.KEY),
    /** An erasure that has not ended. The new cluster finishes it. */
    FORGET_USER(Erasure.Kind.USER.orders(), Part.USER),
    FORGET_POST(Erasure.Kind.POST.orders(), Part.POST);

    /** Where a line has the subject or the member of its register. */
    private enum Part {
        POST,
        USER,
        /** The column {@code setting_key}. */
        KEY,
        /** The column {@code setting_key}, with the id of a comment. */
        COMMENT,
        /** Nowhere: it is the same in all lines. */
        FLAG
    }

    private static final Map<String, DumpSetting> BY_LABEL =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(DumpSetting::label, Function.identity()));

    private final int relation;
    private final Part subject;
    private final Part member;
    private final String fixedSubject;

    DumpSetting(int relation, Part subject, Part member) {
        this.relation = relation;
        this.subject = subject;
        this.member = member;
        this.fixedSubject = Relation.FLAG;
    }

    DumpSetting(Subject fixed, Part member) {
        this.relation = fixed.relation();
        this.subject = Part.FLAG;
        this.member = member;
        this.fixedSubject = fixed.id();
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @throws IllegalArgumentException if no setting has this label */
    static DumpSetting named(String label) {
        DumpSetting setting = BY_LABEL.get(label);
        if (setting == null) {
            throw new IllegalArgumentException("setting: unknown (expected: "
                    + Arrays.stream(values()).map(DumpSetting::label).collect(Collectors.joining(", ")) + ")");
        }
        return setting;
    }

    /** The setting of the registers of a subject; empty for the likes of a post, and for what no export has. */
    static Optional<DumpSetting> of(Subject subject) {
        int relation = subject.relation();
        if (relation == Relation.LIKE) {
            return subject.isLikesOfComment() ? Optional.of(COMMENT_LIKE) : Optional.empty();
        }
        int listed = Relation.isReaction(relation)
                ? Relation.REACTION
                : Relation.holdsComments(relation) ? Relation.COMMENT : relation;
        return Arrays.stream(values())
                .filter(setting -> setting.relation == listed
                        && (setting.subject != Part.FLAG || setting.fixedSubject.equals(subject.id())))
                .findFirst();
    }

    private boolean has(Part part) {
        return subject == part || member == part;
    }

    /** Whether the line's {@code setting_key} is the id of a comment. */
    boolean isAboutComment() {
        return has(Part.COMMENT);
    }

    boolean hasReactionKind() {
        return this == REACTION || this == COMMENT_LIKE;
    }

    private boolean hasValue() {
        return this == COMMENT
                || this == REPORT
                || this == REPORTED_TEXT
                || this == COMMENT_SETTINGS
                || this == HIDDEN_WORDS
                || this == VIEWERS;
    }

    /** Refuses the texts of a line if one is missing, too many, or wrong. */
    void check(String post, String user, String key, String value) {
        DumpLine.checkId("post", post, has(Part.POST) || isAboutComment());
        DumpLine.checkId("user", user, has(Part.USER) || (this == COMMENT && !user.isEmpty()));
        DumpLine.checkId("setting_key", key, has(Part.KEY) || isAboutComment());
        if (hasValue() == value.isEmpty()) {
            throw new IllegalArgumentException(
                    "setting_value" + (hasValue() ? ": missing" : ": must be empty with this setting"));
        }
        if (isAboutComment() && !CommentIds.check("setting_key", key).equals(key)) {
            throw new IllegalArgumentException("setting_key: has capital letters (expected: a UUID in lower case)");
        }
        if (this == FORGOTTEN && !Erasure.RECEIPT.matcher(key).matches()) {
            throw new IllegalArgumentException("setting_key: no receipt (expected: user- or post-, and 32 hex digits)");
        }
        if (this == AUTHOR && user.startsWith(Relation.VISITOR_PREFIX)) {
            throw new IllegalArgumentException("user: a visitor cannot be an author, because everybody sees authors");
        }
        if (this == REPORTED_TEXT) {
            DumpValues.reportedText(user, value);
        } else if (this != COMMENT) {
            DumpValues.body(relation, value);
        } else if (Written.read(user, value).parent().equals(key)) {
            throw new IllegalArgumentException("parent: the comment itself (expected: another comment)");
        }
    }

    /** The tap that imports a line with this setting. */
    Dated tap(DumpLine line) {
        HybridTimestamp date = HybridTimestamp.ofMicros(line.dateMicros());
        if (this == COMMENT) {
            Written written = Written.read(line.user(), line.settingValue());
            Subject place =
                    written.parent().isEmpty() ? Subject.comments(line.post()) : Subject.replies(written.parent());
            Comment comment = written.comment();
            return new Dated(
                    new RegisterKey(place, line.settingKey()),
                    1,
                    date,
                    comment.status().kind(),
                    comment.body(written.rank()));
        }
        if (this == REPORTED_TEXT) {
            ReportedText copy = DumpValues.reportedText(line.user(), line.settingValue());
            return new Dated(copy.key(line.settingKey()), 1, date, 0, copy.body());
        }
        Body body = DumpValues.body(relation, line.settingValue());
        if (this == VIEWERS) {
            return new Dated(RegisterKey.importedSketch(line.post(), body), 1, date, 0, body);
        }
        String id = text(subject, line, fixedSubject);
        Subject set = this == COMMENT_LIKE
                ? Subject.likesOfComment(id)
                : new Subject(relation + (this == REACTION ? line.reactionKind() : 0), id);
        return new Dated(
                new RegisterKey(set, text(member, line, Relation.FLAG)),
                this == UNLIKE ? 0 : 1,
                date,
                this == COMMENT_LIKE ? line.reactionKind() : 0,
                body);
    }

    private static String text(Part part, DumpLine line, String fixed) {
        return switch (part) {
            case POST -> line.post();
            case USER -> line.user();
            case KEY, COMMENT -> line.settingKey();
            case FLAG -> fixed;
        };
    }

    /**
     * The line of a present register with this setting; empty if it belongs to a comment that is not there.
     *
     * @param places see {@link DumpLine#of}
     */
    Optional<DumpLine> line(Change change, Function<String, Optional<Subject>> places) {
        Subject set = change.key().subject();
        String id = this == COMMENT_LIKE ? set.id().substring(Relation.COMMENT_PREFIX.length()) : set.id();
        Function<Part, String> texts =
                part -> part == subject ? id : part == member ? change.key().member() : "";
        String key = texts.apply(isAboutComment() ? Part.COMMENT : Part.KEY);
        Optional<String> post = Optional.of(texts.apply(Part.POST));
        if (set.relation() == Relation.REPLY) {
            post = postOf(Optional.of(set), places);
        } else if (isAboutComment() && !has(Part.POST)) {
            post = postOf(places.apply(key), places);
        } else if (this == PIN) {
            post = post.filter(own -> postOf(places.apply(key), places).equals(Optional.of(own)));
        }
        String user = texts.apply(Part.USER);
        String value = DumpValues.value(relation, change.body());
        if (this == COMMENT) {
            Comment comment = Comment.of(change.kind(), change.body());
            user = comment.author();
            value = new Written(
                            comment,
                            set.relation() == Relation.REPLY ? id : "",
                            change.body().rank())
                    .value();
        } else if (this == REPORTED_TEXT) {
            Optional<ReportedText> copy = ReportedText.in(change.body());
            if (copy.isEmpty()) {
                return Optional.empty();
            }
            user = copy.get().author();
            value = DumpValues.value(copy.get());
        }
        // Of these the last change decides who wins. The others show since when they exist.
        boolean byVersion = hasValue() || has(Part.FLAG) || this == AUTHOR || this == ADOPTED;
        long date = (byVersion ? change.version().time() : change.since()).micros();
        int kind = this == REACTION ? set.relation() - relation : this == COMMENT_LIKE ? change.kind() : 0;
        return post.isEmpty() || user.equals(Relation.UNKNOWN_LIKERS)
                ? Optional.empty()
                : Optional.of(new DumpLine(post.get(), user, date, DumpLine.NO_BASE, label(), kind, key, value));
    }

    private static Optional<String> postOf(Optional<Subject> place, Function<String, Optional<Subject>> places) {
        return place.flatMap(found -> found.relation() == Relation.REPLY ? places.apply(found.id()) : place)
                .filter(found -> found.relation() == Relation.COMMENT)
                .map(Subject::id);
    }
}
