package dev.likewise.simulations.chaos.check;

import dev.likewise.simulations.chaos.check.Entry.Act;
import dev.likewise.simulations.chaos.check.Entry.Clocks;
import dev.likewise.simulations.chaos.check.Entry.Comment;
import dev.likewise.simulations.chaos.check.Entry.Held;
import dev.likewise.simulations.chaos.check.Entry.Listed;
import dev.likewise.simulations.chaos.check.Entry.Outcome;
import dev.likewise.simulations.chaos.check.Entry.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Judges the comments at rest by the calls that wrote them. Each method serves one {@link Check}. */
final class CommentChecks {
    /** The top comments of a post if the parent is empty, else the replies to one of them. */
    private record Listing(String post, String parent) {
        @Override
        public String toString() {
            return parent.isEmpty() ? post : "the thread " + parent;
        }
    }

    private final Observed history;
    private final Verdict.Builder verdict;
    /** For each comment, the calls that have or may have an effect. */
    private final Map<String, List<Write>> writes;

    /** The comments that were sent to each list. */
    private final Map<Listing, List<String>> ids = new LinkedHashMap<>();

    private final Map<String, List<Held>> held;
    private final Map<Listing, List<Listed>> lists;

    CommentChecks(Observed history, Verdict.Builder verdict) {
        this.history = history;
        this.verdict = verdict;
        this.writes = history.all(Write.class).stream()
                .filter(write -> write.outcome() != Outcome.FAIL)
                .collect(Collectors.groupingBy(Write::id, LinkedHashMap::new, Collectors.toList()));
        writes.forEach((id, calls) -> ids.computeIfAbsent(listingOf(calls.get(0)), first -> new ArrayList<>())
                .add(id));
        this.held = history.by(Held.class, one -> one.comment().id());
        this.lists = history.by(Listed.class, list -> new Listing(list.post(), list.parent()));
    }

    void agreement() {
        if (!history.all(Write.class).isEmpty()) {
            verdict.require(
                    writes.values().stream().flatMap(List::stream).anyMatch(write -> write.outcome() == Outcome.OK),
                    "no node acknowledged a comment, so nothing was shown");
        }
        for (String id : writes.keySet()) {
            Map<String, Comment> shown = new HashMap<>();
            held.getOrDefault(id, List.of()).forEach(one -> shown.put(one.node(), one.comment()));
            requireSame(id, shown);
        }
        for (Listing listing : listings()) {
            Map<String, List<Comment>> shown = new HashMap<>();
            lists.getOrDefault(listing, List.of()).forEach(list -> shown.put(list.node(), list.comments()));
            requireSame(listing, shown);
        }
    }

    /** The lists that the run must have read: of each post, and of each listed comment that somebody has answered. */
    private List<Listing> listings() {
        Set<String> listed = history.all(Listed.class).stream()
                .flatMap(list -> list.comments().stream())
                .map(Comment::id)
                .collect(Collectors.toSet());
        return ids.keySet().stream()
                .filter(listing -> listing.parent().isEmpty() || listed.contains(listing.parent()))
                .toList();
    }

    private static Listing listingOf(Write write) {
        return new Listing(write.post(), write.parent());
    }

    private void requireSame(Object what, Map<String, ?> shown) {
        String first = history.nodes().get(0);
        for (String node : history.nodes()) {
            if (!shown.containsKey(node)) {
                verdict.require(false, "%s in %s: was not looked at when all was at rest", what, node);
            } else if (shown.containsKey(first)) {
                boolean same = shown.get(node).equals(shown.get(first));
                verdict.require(
                        same,
                        "%s: %s and %s differ: %s",
                        what,
                        first,
                        node,
                        same ? "" : difference(shown.get(first), shown.get(node)));
            }
        }
    }

    /** Of two lists, only the first place where they differ. */
    private static String difference(Object one, Object other) {
        if (one instanceof List<?> left && other instanceof List<?> right) {
            int at = 0;
            while (at < left.size() && at < right.size() && left.get(at).equals(right.get(at))) {
                at++;
            }
            return difference(
                    at < left.size() ? left.get(at) : "the end", at < right.size() ? right.get(at) : "the end");
        }
        return one + " against " + other;
    }

    /** Also compares each list with the single comments, so that a list and its count cannot be wrong together. */
    void counts() {
        lists.forEach((listing, ofNodes) -> ofNodes.forEach(list -> {
            List<Comment> listed = list.comments().stream()
                    .filter(comment -> !comment.isGone())
                    .toList();
            Set<Comment> visible = visibleIn(listing, list.node());
            verdict.require(
                    list.count() == visible.size(),
                    "%s in %s: counts %d, but %d are visible",
                    listing,
                    list.node(),
                    list.count(),
                    visible.size());
            Set<String> wrong = new TreeSet<>();
            listed.stream().filter(one -> !visible.contains(one)).forEach(one -> wrong.add(one.id()));
            Set<Comment> once = new HashSet<>(listed);
            visible.stream().filter(one -> !once.contains(one)).forEach(one -> wrong.add(one.id()));
            verdict.require(
                    wrong.isEmpty() && listed.size() == visible.size(),
                    "%s in %s: does not list just the visible comments; first that differs: %s",
                    listing,
                    list.node(),
                    wrong.stream().findFirst().orElse("none, but a comment is listed twice"));
        }));
    }

    private Set<Comment> visibleIn(Listing listing, String node) {
        return ids.getOrDefault(listing, List.of()).stream()
                .flatMap(id -> held.getOrDefault(id, List.of()).stream())
                .filter(one -> one.node().equals(node) && one.comment().status().equals(Comment.VISIBLE))
                .map(Held::comment)
                .collect(Collectors.toSet());
    }

    void survival() {
        if (history.clocks() != Clocks.SOUND) {
            verdict.leaveOut("which of two edits or verdicts wins is not judged, because clocks were set wrong");
        }
        forEachHeld((one, calls) -> {
            if (!one.comment().isGone()) {
                requireExplained(one, calls);
            } else if (of(Act.DELETE, calls).isEmpty() && !mayBeOutOfSight(one, calls)) {
                verdict.require(
                        calls.stream().noneMatch(history::isPromised),
                        "%s in %s: was acknowledged, and is gone although nobody deleted it",
                        one.comment().id(),
                        one.node());
            }
        });
    }

    /** No user can read a reply whose parent was lost with a disk, or a hidden reply whose parent is not listed. */
    private boolean mayBeOutOfSight(Held reply, List<Write> calls) {
        String parent = calls.stream().map(Write::parent).findFirst().orElse("");
        if (parent.isEmpty()) {
            return false;
        }
        String status = held.getOrDefault(parent, List.of()).stream()
                .filter(one -> one.node().equals(reply.node()))
                .map(one -> one.comment().status())
                .findFirst()
                .orElse(Comment.ABSENT);
        boolean parentLost = status.equals(Comment.ABSENT)
                && writes.getOrDefault(parent, List.of()).stream().noneMatch(history::isPromised);
        boolean listed = status.equals(Comment.VISIBLE) || status.equals(Comment.DELETED);
        List<Write> verdicts = of(Act.JUDGE, calls);
        boolean hidden = verdicts.stream()
                .map(Write::value)
                .anyMatch(value -> !value.equals(Comment.VISIBLE) && mayWin(value, Comment.VISIBLE, verdicts));
        return parentLost || (hidden && !listed);
    }

    /** A verdict brings the text that its node had. So it may undo any edit. */
    private void requireExplained(Held one, List<Write> calls) {
        Comment comment = one.comment();
        List<Write> edits = of(Act.EDIT, calls);
        List<Write> verdicts = of(Act.JUDGE, calls);
        String first = of(Act.ADD, calls).stream().map(Write::value).findFirst().orElse("");
        boolean textFits = verdicts.isEmpty()
                ? mayWin(comment.text(), first, edits)
                : comment.text().equals(first)
                        || edits.stream().anyMatch(edit -> edit.value().equals(comment.text()));
        verdict.require(textFits, "%s in %s: has a text that no winning call wrote", comment, one.node());
        verdict.require(
                mayWin(comment.status(), Comment.VISIBLE, verdicts),
                "%s in %s: has a status that no winning call set",
                comment,
                one.node());
    }

    /** Whether a value may be the last one, if it was {@code first} before these calls. */
    private boolean mayWin(String value, String first, List<Write> calls) {
        List<Write> promised = calls.stream().filter(history::isPromised).toList();
        return (value.equals(first) && promised.isEmpty())
                || calls.stream()
                        .filter(call -> call.value().equals(value))
                        .anyMatch(call -> promised.stream().noneMatch(later -> follows(later, call)));
    }

    /** A call without an answer may take effect at any time. So may a call that two siblings took. */
    private boolean follows(Write later, Write call) {
        return history.clocks() == Clocks.SOUND
                && call.outcome() == Outcome.OK
                && !history.mayBeTakenTwice(call)
                && call.end() < later.begin();
    }

    void deletions() {
        forEachHeld((one, calls) -> {
            if (of(Act.DELETE, calls).stream().anyMatch(history::isPromised)) {
                verdict.require(
                        one.comment().isGone(),
                        "%s in %s: is back, although its deletion was acknowledged",
                        one.comment(),
                        one.node());
            }
            if (one.comment().isGone()) {
                requireNoText(one.comment(), one.node());
            }
        });
        for (Listed list : history.all(Listed.class)) {
            list.comments().stream().filter(Comment::isGone).forEach(marker -> requireNoText(marker, list.node()));
        }
    }

    private void requireNoText(Comment gone, String node) {
        verdict.require(gone.text().isEmpty(), "%s in %s: still has its text", gone, node);
    }

    /** Gives each node's answer for each comment, with the calls for that comment. */
    private void forEachHeld(BiConsumer<Held, List<Write>> action) {
        held.forEach((id, ofNodes) -> ofNodes.forEach(one -> action.accept(one, writes.getOrDefault(id, List.of()))));
    }

    private static List<Write> of(Act act, List<Write> calls) {
        return calls.stream().filter(call -> call.act() == act).toList();
    }
}
