package dev.likewise.node.http;

import dev.likewise.node.api.Audits;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.Divisions;
import dev.likewise.node.api.Erasures;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.api.Faults;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Receipts;
import dev.likewise.node.api.Retirements;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.api.Taps;
import java.time.Clock;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The parts of the node that the HTTP side uses.
 *
 * @param events the logs of all origins
 * @param faults present only in development and chaos modes
 * @param config the effective settings by name, with secrets masked
 * @param clock for {@code Date} and the uptime; never for versions
 */
public record HttpBackend(
        Taps taps,
        Reads reads,
        Receipts receipts,
        Siblings siblings,
        EventLog events,
        NodeView view,
        Audits audits,
        Retirements retirements,
        Backups backups,
        Erasures erasures,
        OwnCell cell,
        Divisions divisions,
        Optional<Faults> faults,
        SortedMap<String, String> config,
        Observed observed,
        Clock clock) {
    public HttpBackend {
        config = Collections.unmodifiableSortedMap(new TreeMap<>(config));
    }

    /** The parts that likes and live counts need. A gateway has only these, and no cell of its own. */
    public record Core(
            Taps taps,
            Reads reads,
            Receipts receipts,
            Siblings siblings,
            NodeView view,
            Optional<OwnCell> cell,
            Observed observed,
            Clock clock) {}

    public Core core() {
        return new Core(taps, reads, receipts, siblings, view, Optional.of(cell), observed, clock);
    }
}
