"""Nodes and links: records, reports, snapshots, joining and starting over."""

from collections import Counter
from dataclasses import dataclass, field
from itertools import count, permutations

from replica import Replica, ReplicaId, Report, covers, extends, seq
from rules import rule

MILLIS = 1_000


@dataclass(eq=False)
class Node:
    region: str
    name: str
    skew: int  # how far the wall clock is ahead
    replica: Replica = None
    up: bool = True
    dead: bool = False  # gone for good
    began_empty: bool = False  # and has not yet looked for its former lives
    set_aside: list = field(default_factory=list)  # old stores whose taps are not taken again yet
    backup: tuple = None  # an older state of `replica` and `set_aside`

    def __repr__(self):
        return self.name


class Cluster:
    def __init__(self, random, tell, skews=None):
        """`skews` names the nodes of a scenario, with their clocks. In a scenario nothing happens by chance."""
        self.scripted = bool(skews)
        self.random = random
        self.tell = tell
        self.now = 0
        self.seen = Counter()
        self.lives = count(1)
        self.cut_off = set()  # one side of the cut
        self.reported_users = set()  # a recovered tap of these users got a later time; a real node reports that
        self.taken_again = []
        self.settled = []
        skews = skews or self._draw_nodes()
        self.skew = max(skews.values()) - min(skews.values())  # the largest difference between two clocks
        self.nodes = [Node(name[0], name, skew) for name, skew in skews.items()]
        for node in self.nodes:
            self.begin_life(node)
            node.replica.complete = True
        for node, peer in permutations(self.nodes, 2):
            node.replica.merge_members(peer.replica)

    def _draw_nodes(self):
        random = self.random
        skew = random.choice([0, 50, 400]) * MILLIS
        return {
            f"{region}{number + 1}": random.choice([0, skew // 2, skew])
            for region in "abc"[: random.choice([1, 2, 2, 3])]
            for number in range(random.randint(2, 3) if region == "a" else random.randint(1, 2))
        }

    def note(self, event, *details):
        self.seen[event] += 1
        if self.tell:
            print(f"{self.now:9} {event}:", *details)

    def chance(self, probability):
        return not self.scripted and self.random.random() < probability

    def wall_clock(self, node):
        return self.now + node.skew

    def living(self):
        return [node for node in self.nodes if not node.dead]

    def linked(self, node, peer):
        return node is not peer and node.up and peer.up and (node in self.cut_off) == (peer in self.cut_off)

    def siblings(self, node):
        """The linked nodes of the same region."""
        return [peer for peer in self.nodes if peer.region == node.region and self.linked(node, peer)]

    # Links

    def meet(self, node, peer):
        """The handshake. Returns whether the two may talk."""
        if not self.linked(node, peer):
            return False
        ours, theirs = node.replica, peer.replica
        for each, reason in ((node, self._doubt(ours, theirs)), (peer, self._doubt(theirs, ours))):
            if reason:
                self._start_over(each, reason)
        if node.replica is not ours or peer.replica is not theirs:
            return False
        forks = ours.forks | theirs.forks
        for origin, end in ours.applied.items():
            other = theirs.applied.get(origin)
            if other is not end and origin not in forks and not extends(end, other) and not extends(other, end):
                self.note("fork", origin, "seen by", node, peer)
                forks.add(origin)
        for replica in (ours, theirs):
            replica.forks |= forks
            replica.retired |= forks
        return True

    @staticmethod
    def _doubt(own, peer):
        if (own.id in peer.retired or own.id in own.retired) and rule("retired-starts-over"):
            return "retired"
        if not extends(own.applied.get(own.id), peer.applied.get(own.id)) and rule("log-lost"):
            return "log lost"
        if own.complete and not covers(own.applied, peer.purged) and rule("purged-beyond"):
            return "purged beyond"
        return None

    def report(self, node, peer):
        if self.meet(node, peer):
            own = node.replica
            peer.replica.merge_members(own)
            peer.replica.reports[own.id] = Report(dict(own.applied), set(own.members), set(own.retired))

    def send(self, node, peer, origin=None, limit=None):
        """Sends up to `limit` records of one log, or of all logs. For trimmed records it begins a snapshot."""
        if not self.meet(node, peer) or not node.replica.complete or not peer.replica.complete:
            return
        source, target = node.replica, peer.replica
        target.merge_members(source)
        for writer, end in source.applied.items():
            known = target.applied.get(writer)
            wanted = origin in (None, writer) and writer != target.id and (writer == source.id or rule("relay"))
            if not wanted or known is end or not extends(end, known):
                continue
            if seq(known) < source.trimmed.get(writer, 0):
                self._begin_snapshot(source, target)
            else:
                for record in end.log[seq(known) : end.seq][:limit]:
                    target.apply(record)

    def gossip(self, nodes):
        for node, peer in permutations(nodes, 2):
            self.send(node, peer)
        for node, peer in permutations(nodes, 2):
            self.report(node, peer)

    def purge(self, node):
        for register in node.replica.purge():
            self.settled.append(register)
            self.note("settled", register)

    def mend_forks(self):
        """Merges the branches of forked logs, once all members can talk. Real nodes need several snapshots."""
        nodes = self.living()
        replicas = [node.replica for node in nodes]
        present = {replica.id for replica in replicas if replica.complete and not replica.snapshot}
        if (
            any(replica.forks for replica in replicas)
            and all(replica.peers() | {replica.id} == present for replica in replicas)
            and all(self.meet(node, peer) for node, peer in permutations(nodes, 2))
        ):
            for replica, other in 2 * list(permutations(replicas, 2)):
                replica.merge_snapshot(other)
            for replica in replicas:
                replica.forks = set()
            self.note("forks mended")

    # The life of a node

    def begin_life(self, node):
        node.replica = Replica(ReplicaId(node.region, node.name, next(self.lives)))

    def _start_over(self, node, reason):
        old = node.replica
        if old.complete:
            node.set_aside.append(old)
        self.begin_life(node)
        node.replica.merge_members(old)
        node.replica.retired.add(old.id)
        self.note("start over", old.id, "as", node.replica.id, reason)

    def work(self, node):
        """The next step that a running node takes by itself."""
        own = node.replica
        if own.snapshot:
            self._end_snapshot(node)
        elif not own.complete:
            self.join(node, self.random.choice(self.nodes))
        elif not own.is_serving():
            self._catch_up(node)

    def join(self, node, peer):
        if self.meet(node, peer) and peer.replica.complete:
            if node.began_empty:
                self._retire_former_lives(node, peer.replica)
            self._begin_snapshot(peer.replica, node.replica)

    @staticmethod
    def _retire_former_lives(node, peer):
        own = node.replica
        node.began_empty = False
        own.former_lives = {member for member in peer.peers() if member.name == node.name and member != own.id}
        if rule("former-life"):
            own.retired |= own.former_lives
            peer.retired |= own.former_lives

    def _begin_snapshot(self, source, target):
        if not source.snapshot and not target.snapshot:
            if rule("member-first"):
                source.merge_members(target)
            target.snapshot = source.clone()
            self.note("snapshot", "of", source.id, "for", target.id)

    def _end_snapshot(self, node):
        own = node.replica
        own.merge_snapshot(own.snapshot)
        own.snapshot, own.complete = None, True
        self.note("snapshot merged", own.id)
        for old in node.set_aside if rule("take-again") else ():
            for register in old.registers.values():
                self._take_again(own, register)
        node.set_aside = []

    def _take_again(self, own, register):
        current = own.registers.get(register.tap.user)
        if own.has(register.record) or current and current.time >= register.time:
            return
        if register.time <= own.horizon:
            self.reported_users.add(register.tap.user)
        time = max(register.time, own.least_time(register.tap.user))
        self.taken_again.append(own.take(register.tap, time, has_receipt=False))
        self.note("taken again", register, "by", own.id)

    def _catch_up(self, node):
        """After a snapshot: waits for the records of a sibling, fetches its receipts, and begins to serve."""
        own = node.replica
        siblings = [peer for peer in self.siblings(node) if peer.replica.is_serving()]
        if not siblings:  # A node must be able to serve alone.
            own.skipped, own.may_lack_receipts = None, True
            self.note("serves alone", own.id)
            return
        sibling = self.random.choice(siblings)
        source = sibling.replica
        if not self.meet(node, sibling) or own.forks:
            return
        if rule("catch-up") and not covers(own.applied, source.applied):
            return
        if rule("receipt-source") and not covers(source.applied, own.skipped):
            return
        for receipt in source.receipts.values() if rule("receipt-fetch") else ():
            own.keep_receipt(receipt)
        own.skipped = None
        own.must_know |= source.must_know
        own.may_lack_receipts |= source.may_lack_receipts
        self.note("caught up", own.id, "with", source.id)
