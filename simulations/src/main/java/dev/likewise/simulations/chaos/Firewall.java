package dev.likewise.simulations.chaos;

import dev.likewise.simulations.process.Command;
import java.io.IOException;
import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Drops packets between loopback addresses, using a dedicated nftables table. Needs root and {@code nft}. Thread-safe,
 * because each change is one transaction in the kernel.
 */
final class Firewall implements AutoCloseable {
    private static final String PREFIX = "likewise_chaos_";
    private static final Pattern TABLE = Pattern.compile("table inet (" + PREFIX + "([0-9]+))");

    private final String table;

    private Firewall(String table) {
        this.table = table;
    }

    /** One direction between two addresses. */
    record Hop(String from, String to) {}

    /**
     * Creates the table, which drops nothing yet. First removes the tables of killed runs, because their rules would
     * partition the nodes of this run.
     *
     * @throws IOException also if another run is in progress, because both use the same addresses
     */
    static Firewall open() throws IOException {
        long self = ProcessHandle.current().pid();
        Matcher tables = TABLE.matcher(Command.run("nft", "list tables"));
        while (tables.find()) {
            long pid = Long.parseLong(tables.group(2));
            if (pid != self && isJava(pid)) {
                throw new IOException("another chaos run is in progress on this machine, process " + pid
                        + ": wait until it finishes");
            }
            Command.run("nft", "delete table inet " + tables.group(1));
            System.err.println(
                    "likewise: an earlier run, process " + pid + ", was killed; its packet rules are removed."
                            + " Check whether its nodes are still running ('pgrep -af likewise'),"
                            + " and its disks are mounted ('mount')");
        }
        String table = PREFIX + self;
        Command.run(
                "nft",
                "add table inet " + table + ";"
                        + "add chain inet " + table + " in { type filter hook input priority 0; };"
                        + "add set inet " + table + " blocked { type ipv4_addr . ipv4_addr; };"
                        + "add rule inet " + table + " in ip saddr . ip daddr @blocked drop");
        return new Firewall(table);
    }

    private static boolean isJava(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().command())
                .filter(command -> command.endsWith("java"))
                .isPresent();
    }

    /**
     * Gives a process's connections this source address. A gateway does not bind its outgoing sockets, so they would
     * come from 127.0.0.1, like those of the clients, and escape every partition.
     *
     * @param group a group id that no other process has
     * @return the command prefix with which to start the process
     */
    String[] dialFrom(String host, int group) throws IOException {
        Command.run(
                "nft",
                "add chain inet " + table + " out { type nat hook postrouting priority 100; };"
                        + "add rule inet " + table + " out meta skgid " + group + " ip daddr 127.0.0.0/8 snat ip to "
                        + host);
        return new String[] {"setpriv", "--regid=" + group, "--clear-groups"};
    }

    /** Drops all packets on these hops, in addition to the hops that are already blocked. */
    void block(Collection<Hop> hops) throws IOException {
        Command.run(
                "nft",
                "add element inet " + table + " blocked { "
                        + hops.stream()
                                .map(hop -> hop.from() + " . " + hop.to())
                                .collect(Collectors.joining(", ")) + " }");
    }

    /** Drops a random share of the packets on each hop. */
    void dropRandomly(int percent, Collection<Hop> hops) throws IOException {
        for (Hop hop : hops) {
            Command.run(
                    "nft",
                    "add rule inet " + table + " in ip saddr " + hop.from() + " ip daddr " + hop.to()
                            + " numgen random mod 100 < " + percent + " drop");
        }
    }

    /** Ends all partitions and packet loss. */
    void heal() throws IOException {
        Command.run(
                "nft",
                "flush set inet " + table + " blocked; flush chain inet " + table + " in;" + "add rule inet " + table
                        + " in ip saddr . ip daddr @blocked drop");
    }

    @Override
    public void close() throws IOException {
        Command.run("nft", "delete table inet " + table);
    }
}
