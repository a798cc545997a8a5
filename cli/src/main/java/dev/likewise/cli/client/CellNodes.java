package dev.likewise.cli.client;

import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.CellStatus;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.http.admin.DumpLine;
import dev.likewise.node.http.admin.DumpLine.Outcome;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * One node of each cell, for commands that need all users. A cluster that is no cell is one part with all users.
 *
 * @param parts in the order of their ranges; together they have each user once
 */
public record CellNodes(List<Part> parts) {
    /** @param cell empty for a cluster that is no cell */
    public record Part(String cell, UserRange range, boolean dividing, AdminClient node) {}

    private record Asked(AdminClient node, Answer<CellStatus> answer) {}

    /**
     * Finds the other cells by the map of a node. It prefers their nodes in the region of that node.
     *
     * @throws Failure if a cell has no node that answers for its users
     */
    public static CellNodes around(AdminClient given, Function<URI, AdminClient> connect) {
        Optional<Asked> first = given.cells().map(answer -> new Asked(given, answer));
        if (first.isEmpty()) {
            return new CellNodes(List.of(new Part("", UserRange.ALL, false, given)));
        }
        CellMap map = first.get().answer().value().map();
        while (true) {
            List<Asked> found = map.cells().stream()
                    .map(cell -> nodeOf(cell, first.get(), connect))
                    .toList();
            // Another cell may have divided, and only its own nodes know that yet.
            CellMap newest =
                    found.stream().map(one -> one.answer().value().map()).reduce(map, CellMap::merge);
            if (newest.equals(map)) {
                return of(map, found);
            }
            map = newest;
        }
    }

    private static Asked nodeOf(CellMap.Cell cell, Asked given, Function<URI, AdminClient> connect) {
        if (given.answer().value().range().equals(cell.range())) {
            return given;
        }
        List<Asked> elsewhere = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (String url : cell.urls()) {
            AdminClient node = connect.apply(URI.create(url));
            try {
                Optional<Answer<CellStatus>> answer =
                        node.cells().filter(one -> one.value().cell().equals(cell.name()));
                if (answer.isEmpty()) {
                    silent.add(url + ": not in that cell");
                } else if (answer.get().region().equals(given.answer().region())) {
                    return new Asked(node, answer.get());
                } else {
                    elsewhere.add(new Asked(node, answer.get()));
                }
            } catch (Unreachable e) {
                silent.add(url + ": " + e.reason());
            }
        }
        return elsewhere.stream()
                .findFirst()
                .orElseThrow(() -> Failure.refused("this command needs all cells, but no node of cell " + cell.name()
                        + " answers (" + String.join("; ", silent) + "): start one, or see 'likewise cells'"));
    }

    private static CellNodes of(CellMap map, List<Asked> found) {
        List<Part> parts = new ArrayList<>();
        for (CellMap.Cell cell : map.cells()) {
            Asked asked = found.get(parts.size());
            CellStatus status = asked.answer().value();
            if (!status.range().equals(cell.range())) {
                throw Failure.refused(asked.node().url() + " has " + status.range() + ", but the map gives cell "
                        + cell.name() + " " + cell.range() + ": run this again when the node has caught up");
            }
            parts.add(new Part(cell.name(), cell.range(), status.dividing(), asked.node()));
        }
        return new CellNodes(parts);
    }

    /** @throws Failure if a node has other users than at the beginning. Then the caller has missed some of them. */
    public void requireSameRanges() {
        for (Part part : parts) {
            UserRange now =
                    part.node().cells().map(answer -> answer.value().range()).orElse(UserRange.ALL);
            if (!now.equals(part.range())) {
                throw Failure.refused("a cell has divided meanwhile, so users are missing: run this again");
            }
        }
    }

    /** As {@link AdminClient#importLines}. Each line goes to its cell, and the line of an erasure to all cells. */
    public List<Outcome> importLines(List<DumpLine> lines, boolean dryRun, OptionalLong dumpedMicros) {
        if (parts.size() == 1) {
            return parts.get(0).node().importLines(DumpLine.encode(lines), dryRun, dumpedMicros);
        }
        List<RegisterKey> keys = lines.stream().map(line -> line.tap().key()).toList();
        Outcome[] outcomes = new Outcome[lines.size()];
        for (Part part : parts) {
            int[] own = IntStream.range(0, keys.size())
                    .filter(i -> takes(part.range(), keys.get(i)))
                    .toArray();
            if (own.length > 0) {
                byte[] body =
                        DumpLine.encode(Arrays.stream(own).mapToObj(lines::get).toList());
                List<Outcome> told = part.node().importLines(body, dryRun, dumpedMicros);
                for (int i = 0; i < own.length; i++) {
                    // Each cell dates its receipt itself, and an export has the line of each. So in a check, one cell
                    // that has a receipt is enough. Any other line of an erasure is there only if each cell has it.
                    Outcome wins = dryRun && keys.get(own[i]).subject().equals(Erasure.RECEIPTS)
                            ? Outcome.THERE
                            : Outcome.MISSING;
                    Outcome before = outcomes[own[i]];
                    if (before == null || told.get(i) == wins || (before == Outcome.THERE && wins == Outcome.MISSING)) {
                        outcomes[own[i]] = told.get(i);
                    }
                }
            }
        }
        return List.of(outcomes);
    }

    /** Any cell could take a sketch of viewers. The first one does, so that a second import finds it again. */
    private static boolean takes(UserRange range, RegisterKey key) {
        return key.subject().relation() == Relation.ERASURE || range.has(Math.max(0, UserRange.positionOf(key)));
    }
}
