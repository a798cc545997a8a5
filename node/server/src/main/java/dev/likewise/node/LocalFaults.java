package dev.likewise.node;

import dev.likewise.node.api.Faults;
import dev.likewise.node.runtime.engine.SystemClock;
import dev.likewise.node.runtime.peer.LinkFaults;
import dev.likewise.node.runtime.store.DiskFaults;
import java.util.List;
import java.util.Map;

/** Injects faults into this node's links, clock and disk. */
record LocalFaults(LinkFaults links, SystemClock clock, DiskFaults disk) implements Faults {
    @Override
    public void putLinkFault(String peer, LinkFault fault) {
        links.put(peer, fault);
    }

    @Override
    public void healLink(String peer) {
        links.heal(peer);
    }

    @Override
    public Map<String, List<LinkFault>> linkFaults() {
        return links.active();
    }

    @Override
    public void setClockOffsetMillis(long offset) {
        clock.setOffsetMillis(offset);
    }

    @Override
    public long clockOffsetMillis() {
        return clock.offsetMillis();
    }

    @Override
    public void putDiskFault(DiskFault fault) {
        disk.put(fault);
    }

    @Override
    public DiskFault diskFault() {
        return disk.fault();
    }
}
