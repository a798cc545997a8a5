package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.Peer;
import dev.likewise.client.AdminClient;
import dev.likewise.client.NodeResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code likewise cluster peers}. */
@Command(
        name = "peers",
        description = "Shows a node's links: state, the peer's lag in deltas and seconds, round trip, clock"
                + " offset, bytes since the link came up, the peer's version, and the negotiated protocol.",
        footer = {
            "",
            "Examples:",
            "  likewise cluster peers",
            "  likewise cluster peers --json --admin http://127.0.0.1:7081"
        })
public final class PeersCommand extends ClientCommand {
    private static final double MICROS_PER_MILLI = 1000;

    @Mixin
    AdminOptions admins;

    @Override
    protected int run(Output output) {
        AdminClient node = admins.onlyClient("cluster peers queries one node");
        NodeResponse<List<Peer>> peers = node.peers();
        if (output.isJson()) {
            output.json(Map.of("peers", peers.body().get("peers")));
        } else if (peers.value().isEmpty()) {
            output.line("this node has no peers");
        } else {
            output.table(table(peers.value()));
        }
        return ExitCode.OK;
    }

    private static Table table(List<Peer> peers) {
        Table table = new Table("PEER", "STATE", "DELTAS BEHIND", "SECONDS", "ROUND TRIP", "CLOCK", "IN", "OUT");
        peers.forEach(peer -> table.row(
                peer.replica(),
                peer.isUp() ? "up, version " + peer.version() + ", protocol " + peer.protocol() : state(peer),
                peer.isIdentified() ? peer.lagDeltas() : "?",
                peer.isIdentified() ? String.format(Locale.ROOT, "%,.1f", peer.lagSeconds()) : "?",
                peer.roundTripUs() < 0 ? "?" : millis("%.1f ms", peer.roundTripUs()),
                peer.roundTripUs() < 0 ? "?" : millis("%+.1f ms", peer.clockOffsetUs()),
                Text.bytes(peer.bytesIn()),
                Text.bytes(peer.bytesOut())));
        return table;
    }

    /** Returns {@code up}, or {@code down: } and the reason. A reason that begins with the state is returned as is. */
    static String state(Peer peer) {
        String state = peer.state().name().toLowerCase(Locale.ROOT);
        if (peer.reason().startsWith(state)) {
            return peer.reason();
        }
        return peer.reason().isEmpty() ? state : state + ": " + peer.reason();
    }

    private static String millis(String format, long micros) {
        return String.format(Locale.ROOT, format, micros / MICROS_PER_MILLI);
    }
}
