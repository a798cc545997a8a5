package dev.likewise.simulations.chaos.check;

import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import dev.likewise.simulations.chaos.check.HistoryEvent.CommentAction;
import dev.likewise.simulations.chaos.check.HistoryEvent.CommentState;
import dev.likewise.simulations.chaos.check.HistoryEvent.FinalComment;
import dev.likewise.simulations.chaos.check.HistoryEvent.FinalList;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import dev.likewise.simulations.chaos.check.HistoryEvent.Write;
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

/**
 * Checks the final state of the comments against the requests that wrote them. Each method serves one {@link Check}.
 */
final class CommentChecks {
    /** The top-level comments of a post if the parent is empty, and otherwise the replies to the parent. */
    private record Listing(String post, String parent) {
        @Override
        public String toString() {
            return parent.isEmpty() ? post : "the thread " + parent;
        }
    }

    private final IndexedHistory history;
    private final Verdict.Builder verdict;
    /** For each comment, the requests that took effect or may have. */
    private final Map<String, List<Write>> writes;

    /** The comments that were sent to each list. */
    private final Map<Listing, List<String>> ids = new LinkedHashMap<>();

    private final Map<String, List<FinalComment>> finalComments;
    private final Map<Listing, List<FinalList>> lists;

    CommentChecks(IndexedHistory history, Verdict.Builder verdict) {
        this.history = history;
        this.verdict = verdict;
        this.writes = history.all(Write.class).stream()
                .filter(write -> write.outcome() != OperationResult.FAIL)
                .collect(Collectors.groupingBy(Write::id, LinkedHashMap::new, Collectors.toList()));
        writes.forEach((id, requests) -> ids.computeIfAbsent(listingOf(requests.get(0)), first -> new ArrayList<>())
                .add(id));
        this.finalComments = history.by(FinalComment.class, one -> one.comment().id());
        this.lists = history.by(FinalList.class, list -> new Listing(list.post(), list.parent()));
    }

    void agreement() {
        if (!history.all(Write.class).isEmpty()) {
            verdict.require(
                    writes.values().stream()
                            .flatMap(List::stream)
                            .anyMatch(write -> write.outcome() == OperationResult.OK),
                    "no node acknowledged a comment, so the run proves nothing");
        }
        for (String id : writes.keySet()) {
            Map<String, CommentState> shown = new HashMap<>();
            finalComments.getOrDefault(id, List.of()).forEach(one -> shown.put(one.node(), one.comment()));
            requireSame(id, shown);
        }
        for (Listing listing : listings()) {
            Map<String, List<CommentState>> shown = new HashMap<>();
            lists.getOrDefault(listing, List.of()).forEach(list -> shown.put(list.node(), list.comments()));
            requireSame(listing, shown);
        }
    }

    /** Returns the lists that the run must have read: those of each post and of each listed comment with replies. */
    private List<Listing> listings() {
        Set<String> listed = history.all(FinalList.class).stream()
                .flatMap(list -> list.comments().stream())
                .map(CommentState::id)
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
                verdict.require(false, "%s in %s: was not read after convergence", what, node);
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

    /** Describes a difference. For two lists, only the first differing position is described. */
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

    /** Also compares each list with the individual comments, which detects a list and a count that are both wrong. */
    void counts() {
        lists.forEach((listing, ofNodes) -> ofNodes.forEach(list -> {
            List<CommentState> listed = list.comments().stream()
                    .filter(comment -> !comment.isGone())
                    .toList();
            Set<CommentState> visible = visibleIn(listing, list.node());
            long expected = visible.size() + visibleReplies(listing, list.node());
            verdict.require(
                    list.count() == expected,
                    "%s in %s: counts %d, but %d are visible",
                    listing,
                    list.node(),
                    list.count(),
                    expected);
            Set<String> wrong = new TreeSet<>();
            listed.stream().filter(one -> !visible.contains(one)).forEach(one -> wrong.add(one.id()));
            Set<CommentState> once = new HashSet<>(listed);
            visible.stream().filter(one -> !once.contains(one)).forEach(one -> wrong.add(one.id()));
            verdict.require(
                    wrong.isEmpty() && listed.size() == visible.size(),
                    "%s in %s: does not list exactly the visible comments; first that differs: %s",
                    listing,
                    list.node(),
                    wrong.stream().findFirst().orElse("none, but a comment is listed twice"));
        }));
    }

    /** The count of a post includes the replies to its visible and deleted comments. */
    private long visibleReplies(Listing listing, String node) {
        return ids.getOrDefault(listing, List.of()).stream()
                .flatMap(id -> finalComments.getOrDefault(id, List.of()).stream())
                .filter(top -> top.node().equals(node)
                        && Set.of(CommentState.VISIBLE, CommentState.DELETED)
                                .contains(top.comment().status()))
                .mapToLong(top -> visibleIn(
                                new Listing(listing.post(), top.comment().id()), node)
                        .size())
                .sum();
    }

    private Set<CommentState> visibleIn(Listing listing, String node) {
        return ids.getOrDefault(listing, List.of()).stream()
                .flatMap(id -> finalComments.getOrDefault(id, List.of()).stream())
                .filter(one -> one.node().equals(node) && one.comment().status().equals(CommentState.VISIBLE))
                .map(FinalComment::comment)
                .collect(Collectors.toSet());
    }

    void survival() {
        if (history.clocks() != Clocks.ACCURATE) {
            verdict.skip("which of two edits or verdicts wins is not checked, because clock faults were injected");
        }
        forEachFinalComment((one, requests) -> {
            if (!one.comment().isGone()) {
                requireExplained(one, requests);
            } else if (of(CommentAction.DELETE, requests).isEmpty() && !mayBeUnreadable(one, requests)) {
                verdict.require(
                        requests.stream().noneMatch(history::isGuaranteed),
                        "%s in %s: was acknowledged, and is gone although it was never deleted",
                        one.comment().id(),
                        one.node());
            }
        });
    }

    /** No user can read a reply whose parent was lost with a disk, or a hidden reply whose parent is not listed. */
    private boolean mayBeUnreadable(FinalComment reply, List<Write> requests) {
        String parent = requests.stream().map(Write::parent).findFirst().orElse("");
        if (parent.isEmpty()) {
            return false;
        }
        String status = finalComments.getOrDefault(parent, List.of()).stream()
                .filter(one -> one.node().equals(reply.node()))
                .map(one -> one.comment().status())
                .findFirst()
                .orElse(CommentState.ABSENT);
        boolean parentLost = status.equals(CommentState.ABSENT)
                && writes.getOrDefault(parent, List.of()).stream().noneMatch(history::isGuaranteed);
        boolean listed = status.equals(CommentState.VISIBLE) || status.equals(CommentState.DELETED);
        List<Write> verdicts = of(CommentAction.MODERATE, requests);
        boolean hidden = verdicts.stream()
                .map(Write::value)
                .anyMatch(
                        value -> !value.equals(CommentState.VISIBLE) && mayWin(value, CommentState.VISIBLE, verdicts));
        return parentLost || (hidden && !listed);
    }

    /** A verdict carries the text that its node had, so it may undo any edit. */
    private void requireExplained(FinalComment one, List<Write> requests) {
        CommentState comment = one.comment();
        List<Write> edits = of(CommentAction.EDIT, requests);
        List<Write> verdicts = of(CommentAction.MODERATE, requests);
        String first = of(CommentAction.ADD, requests).stream()
                .map(Write::value)
                .findFirst()
                .orElse("");
        boolean textFits = verdicts.isEmpty()
                ? mayWin(comment.text(), first, edits)
                : comment.text().equals(first)
                        || edits.stream().anyMatch(edit -> edit.value().equals(comment.text()));
        verdict.require(textFits, "%s in %s: has a text that no winning request wrote", comment, one.node());
        verdict.require(
                mayWin(comment.status(), CommentState.VISIBLE, verdicts),
                "%s in %s: has a status that no winning request set",
                comment,
                one.node());
    }

    /** Returns whether a value may be the final one, given that it was {@code first} before these requests. */
    private boolean mayWin(String value, String first, List<Write> requests) {
        List<Write> guaranteed = requests.stream().filter(history::isGuaranteed).toList();
        return (value.equals(first) && guaranteed.isEmpty())
                || requests.stream()
                        .filter(request -> request.value().equals(value))
                        .anyMatch(call -> guaranteed.stream().noneMatch(later -> follows(later, call)));
    }

    /** A request without a response may take effect at any time, and so may one that two siblings executed. */
    private boolean follows(Write later, Write request) {
        return history.clocks() == Clocks.ACCURATE
                && request.outcome() == OperationResult.OK
                && !history.mayBeExecutedTwice(request)
                && request.end() < later.begin();
    }

    void deletions() {
        forEachFinalComment((one, requests) -> {
            if (of(CommentAction.DELETE, requests).stream().anyMatch(history::isGuaranteed)) {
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
        for (FinalList list : history.all(FinalList.class)) {
            list.comments().stream().filter(CommentState::isGone).forEach(marker -> requireNoText(marker, list.node()));
        }
    }

    private void requireNoText(CommentState gone, String node) {
        verdict.require(gone.text().isEmpty(), "%s in %s: still has its text", gone, node);
    }

    /** Visits each node's final state of each comment, together with the requests for that comment. */
    private void forEachFinalComment(BiConsumer<FinalComment, List<Write>> action) {
        finalComments.forEach((id, ofNodes) ->
                ofNodes.forEach(one -> action.accept(one, writes.getOrDefault(id, List.of()))));
    }

    private static List<Write> of(CommentAction action, List<Write> requests) {
        return requests.stream().filter(request -> request.action() == action).toList();
    }
}
