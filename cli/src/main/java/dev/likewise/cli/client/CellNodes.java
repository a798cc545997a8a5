package dev.likewise.cli.client;

import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.CellStatus;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.feature.transfer.DumpLine.ImportOutcome;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * One node of each cell, for commands that need all users. A cluster without cells is a single part.
 *
 * @param parts ordered by range; together they cover each user exactly once
 */
public record CellNodes(List<Part> parts) {
    /**
     * @param cell empty for a cluster without cells
     */
    public record Part(String cell, UserRange range, boolean splitting, AdminClient node) {}

    private record Candidate(AdminClient node, NodeResponse<CellStatus> response) {}

    /**
     * Discovers the other cells from a node's cell map, preferring their nodes in the same region.
     *
     * @throws Failure if no node of some cell responds for that cell's user range
     */
    public static CellNodes discover(AdminClient given, Function<URI, AdminClient> connect) {
        Optional<Candidate> first = given.cells().map(response -> new Candidate(given, response));
        if (first.isEmpty()) {
            return new CellNodes(List.of(new Part("", UserRange.ALL, false, given)));
        }
        CellStatus own = first.get().response().value();
        if (!own.outdated().isEmpty()) {
            // The URLs in a restored map lead to the live cells, which a command for the copy must not touch.
            if (!own.range().isAll()) {
                throw Failure.refused("this command needs all cells, but " + own.outdated());
            }
            return new CellNodes(List.of(new Part(own.cell(), own.range(), own.splitting(), given)));
        }
        CellMap map = own.map();
        while (true) {
            List<Candidate> found = map.cells().stream()
                    .map(cell -> nodeOf(cell, first.get(), connect))
                    .toList();
            // Another cell may have split, which so far only its own nodes know.
            CellMap newest =
                    found.stream().map(one -> one.response().value().map()).reduce(map, CellMap::merge);
            if (newest.equals(map)) {
                return of(map, found);
            }
            map = newest;
        }
    }

    private static Candidate nodeOf(CellMap.Cell cell, Candidate given, Function<URI, AdminClient> connect) {
        if (given.response().value().range().equals(cell.range())) {
            return given;
        }
        List<Candidate> elsewhere = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (String url : cell.urls()) {
            AdminClient node = connect.apply(URI.create(url));
            try {
                Optional<NodeResponse<CellStatus>> response = node.cells()
                        .filter(one -> isOfCell(
                                one.value(), cell, given.response().value().map()));
                if (response.isEmpty()) {
                    silent.add(url + ": not in that cell");
                } else if (response.get().region().equals(given.response().region())) {
                    return new Candidate(node, response.get());
                } else {
                    elsewhere.add(new Candidate(node, response.get()));
                }
            } catch (Unreachable e) {
                silent.add(url + ": " + e.reason());
            }
        }
        return elsewhere.stream()
                .findFirst()
                .orElseThrow(() -> Failure.refused("this command needs all cells, but no node of cell " + cell.name()
                        + " responds (" + String.join("; ", silent)
                        + "): start one, or if they have moved, run 'likewise cells urls'"));
    }

    private static boolean isOfCell(CellStatus node, CellMap.Cell cell, CellMap known) {
        CellMap map = node.map();
        return node.outdated().isEmpty()
                && map.installation().equals(known.installation())
                && (node.cell().equals(cell.name()) || node.range().equals(cell.range()));
    }

    private static CellNodes of(CellMap map, List<Candidate> found) {
        List<Part> parts = new ArrayList<>();
        for (CellMap.Cell cell : map.cells()) {
            Candidate asked = found.get(parts.size());
            CellStatus status = asked.response().value();
            ClusterId cluster = status.map().clusterOf(status.map().nameOf(status.cell(), status.range()));
            if (cluster.conflictsWith(map.clusterOf(cell.name()))) {
                throw Failure.refused(asked.node().url() + " is in cluster " + cluster + ", but cell " + cell.name()
                        + " was recovered as cluster " + map.clusterOf(cell.name())
                        + ": see 'likewise status' on a gateway");
            }
            if (!status.range().equals(cell.range())) {
                throw Failure.refused(asked.node().url() + " has " + status.range() + ", but the map assigns cell "
                        + cell.name() + " " + cell.range() + ": run this again when the node has caught up");
            }
            parts.add(new Part(cell.name(), cell.range(), status.splitting(), asked.node()));
        }
        return new CellNodes(parts);
    }

    /**
     * @throws Failure if a node's user range has changed since discovery, so that the caller has missed some users
     */
    public void requireSameRanges() {
        for (Part part : parts) {
            UserRange now = part.node()
                    .cells()
                    .map(response -> response.value().range())
                    .orElse(UserRange.ALL);
            if (!now.equals(part.range())) {
                throw Failure.refused("a cell was split in the meantime, so users are missing: run this again");
            }
        }
    }

    /** Like {@link AdminClient#importLines}, but routes each line to its cell. Erasures go to all cells. */
    public List<ImportOutcome> importLines(List<DumpLine> lines, boolean dryRun, OptionalLong dumpedMicros) {
        if (parts.size() == 1) {
            return parts.get(0).node().importLines(DumpLine.encode(lines), dryRun, dumpedMicros);
        }
        List<RegisterKey> keys =
                lines.stream().map(line -> line.toWrite().key()).toList();
        ImportOutcome[] outcomes = new ImportOutcome[lines.size()];
        for (Part part : parts) {
            int[] own = IntStream.range(0, keys.size())
                    .filter(i -> accepts(part.range(), keys.get(i)))
                    .toArray();
            if (own.length > 0) {
                byte[] body =
                        DumpLine.encode(Arrays.stream(own).mapToObj(lines::get).toList());
                List<ImportOutcome> reported = part.node().importLines(body, dryRun, dumpedMicros);
                for (int i = 0; i < own.length; i++) {
                    // Each cell timestamps its own copy of an erasure proof, and an export contains every copy. A check
                    // therefore passes if any cell has the proof, whereas other erasure lines must be present in every
                    // cell.
                    ImportOutcome wins = dryRun && keys.get(own[i]).subject().equals(Erasure.PROOFS)
                            ? ImportOutcome.UNCHANGED
                            : ImportOutcome.MISSING;
                    ImportOutcome before = outcomes[own[i]];
                    if (before == null
                            || reported.get(i) == wins
                            || (before == ImportOutcome.UNCHANGED && wins == ImportOutcome.MISSING)) {
                        outcomes[own[i]] = reported.get(i);
                    }
                }
            }
        }
        return List.of(outcomes);
    }

    /** Any cell could store a viewer sketch. The first one always does, so that a repeated import finds it. */
    private static boolean accepts(UserRange range, RegisterKey key) {
        return key.subject().relation() == Relation.ERASURE || range.contains(Math.max(0, UserRange.positionOf(key)));
    }
}
