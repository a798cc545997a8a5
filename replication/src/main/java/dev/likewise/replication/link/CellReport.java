package dev.likewise.replication.link;

import dev.likewise.crdt.CellState;
import dev.likewise.replication.replica.ShardView;

/**
 * A peer's report of its cell.
 *
 * @param confirmed see {@code Gossip.confirm}
 * @param scanned see {@link ShardView#scanned}
 */
public record CellReport(CellState state, boolean confirmed, long scanned) {}
