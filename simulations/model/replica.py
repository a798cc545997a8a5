"""One shard with one post on one disk. Each change is durable when its method returns. Times are microseconds."""

import copy
from dataclasses import dataclass, field
from typing import NamedTuple

from rules import rule


class ReplicaId(NamedTuple):
    region: str
    name: str
    life: int

    def __repr__(self):
        return f"{self.name}/{self.life}"


class Tap(NamedTuple):
    user: int
    key: int  # the idempotency key
    liked: bool

    def __repr__(self):
        return f"{'like' if self.liked else 'unlike'} #{self.key} of user {self.user}"


@dataclass(eq=False)
class Register:
    tap: Tap
    time: int
    origin: ReplicaId
    credits: dict
    record: "Record" = field(default=None, repr=False)

    def beats(self, other):
        return other is None or (self.time, self.origin) > (other.time, other.origin)

    def is_purgeable(self):
        return not self.tap.liked and not self.credits

    def is_unsettled(self):
        return not self.tap.liked and bool(self.credits)

    def last_time(self):
        """A tombstone with credits also owns the time after its stamp, for its settling."""
        return self.time + (self.is_unsettled() and rule("settle-time-free"))


@dataclass(eq=False, repr=False)
class Record:
    origin: ReplicaId
    seq: int
    log: list  # the branch that holds this record; it stands for the chain of hashes
    register: Register  # None in a correction
    has_receipt: bool
    column: tuple


def extends(end, record):
    """Whether the log that ends with `end` holds `record`. None is the end of an empty log."""
    return record is None or end is not None and end.seq >= record.seq and end.log[record.seq - 1] is record


def covers(vector, other):
    """Whether one version vector holds all records of the other."""
    return all(extends(vector.get(origin), end) for origin, end in other.items())


def seq(record):
    return record.seq if record else 0


class Report(NamedTuple):
    applied: dict
    members: set
    retired: set


class Replica:
    def __init__(self, replica_id):
        self.id = replica_id
        self.members = {replica_id}
        self.retired = set()
        self.registers = {}  # user -> register
        self.columns = {}  # replica -> (added, taken back)
        self.receipts = {}  # tap -> the register that the tap wrote
        self.applied = {}  # origin -> last record
        self.trimmed = {}  # origin -> number of the last deleted record
        self.purged = {}  # origin -> last record whose tombstone is purged
        self.horizon = 0
        self.clock = 0  # the largest time that this replica has seen
        self.reports = {}  # member -> its last report
        self.forks = set()  # origins whose logs have branches
        self.complete = False  # a newcomer is complete after its first snapshot
        self.snapshot = None  # a peer's view that is not merged yet
        self.skipped = None  # after a snapshot, until the replica serves: ends of the region's logs without receipts
        # Only the laws read these three.
        self.must_know = set()  # registers that an answer has promised to be here, with their receipts
        self.may_lack_receipts = False
        self.former_lives = set()  # replicas that no operator should have to retire

    def clone(self):
        twin = copy.copy(self)
        for name, value in vars(self).items():
            if isinstance(value, (dict, set)):
                setattr(twin, name, value.copy())
        return twin

    def has(self, record):
        return extends(self.applied.get(record.origin), record)

    def is_serving(self):
        return self.complete and self.skipped is None

    def peers(self):
        return self.members - self.retired - {self.id}

    def merge_members(self, other):
        self.members |= other.members
        self.retired |= other.retired

    # Counting

    def least_time(self, user):
        """The smallest time that a new tap of this user may have."""
        old = self.registers.get(user)
        return max(old.last_time() if old else 0, self.horizon if rule("horizon") else 0) + 1

    def take(self, tap, time, has_receipt=True):
        old = self.registers.get(tap.user)
        credits = dict(old.credits) if old else {}
        credits[self.id] = credits.get(self.id, 0) + tap.liked - (old.tap.liked if old else 0)
        register = Register(tap, time, self.id, {who: credit for who, credit in credits.items() if credit})
        self._replace(register)
        register.record = self._append(register, has_receipt)
        if has_receipt:
            self.keep_receipt(register)
        return register

    def _replace(self, new):
        """The counting rule. Returns by how much the own column has moved."""
        old = self.registers.get(new.tap.user)
        self.registers[new.tap.user] = new
        self.clock = max(self.clock, new.time)
        moved = new.credits.get(self.id, 0) - (old.credits.get(self.id, 0) if old else 0)
        added, taken_back = self.columns.get(self.id, (0, 0))
        self.columns[self.id] = (added + max(moved, 0), taken_back + max(-moved, 0))
        return moved

    def _merge_register(self, register):
        if register.beats(self.registers.get(register.tap.user)) and self._replace(register) and rule("correct"):
            self._append(None, False)

    def _merge_column(self, origin, column):
        if origin != self.id:
            self.columns[origin] = tuple(map(max, column, self.columns.get(origin, (0, 0))))

    def credits_of(self, origin):
        return sum(register.credits.get(origin, 0) for register in self.registers.values())

    def column_of(self, origin):
        added, taken_back = self.columns.get(origin, (0, 0))
        return added - taken_back

    def count(self):
        derived = self.retired if rule("derive") else set()
        return sum(map(self.column_of, self.members - derived)) + sum(map(self.credits_of, derived))

    # Logs, receipts and snapshots

    def _append(self, register, has_receipt):
        end = self.applied.get(self.id)
        log = end.log if end else []
        if len(log) > seq(end):  # This is an older disk, so a branch begins here.
            log = log[: end.seq]
        record = Record(self.id, len(log) + 1, log, register, has_receipt, self.columns[self.id])
        log.append(record)
        self.applied[self.id] = record
        return record

    def apply(self, record):
        """Applies the next record of another replica's log."""
        self.applied[record.origin] = record
        self._merge_column(record.origin, record.column)
        if record.register:
            self._merge_register(record.register)
        if record.has_receipt and record.origin.region == self.id.region and rule("receipt-travels"):
            self.keep_receipt(record.register)

    def keep_receipt(self, register):
        if register.beats(self.receipts.get(register.tap)) or not rule("receipt-later"):
            self.receipts[register.tap] = register

    def merge_snapshot(self, view):
        """A snapshot has no receipts. So the replica does not serve until it has fetched them."""
        self.merge_members(view)
        self.forks |= view.forks
        self.skipped = self.skipped or {}
        for register in view.registers.values():
            self._merge_register(register)
        for origin, column in view.columns.items():
            self._merge_column(origin, column)
        for origin, end in view.applied.items():
            if origin != self.id and not self.has(end):
                if not extends(end, self.applied.get(origin)):
                    self.forks.add(origin)
                    self.retired.add(origin)
                self.applied[origin] = end
                self.trimmed[origin] = end.seq
                if origin.region == self.id.region:
                    self.skipped[origin] = end
        for record in view.purged.values():
            self._note_purged(record)
        self.horizon = max(self.horizon, view.horizon)

    def trim(self):
        """Deletes all records, as at the limit of the log. A peer that lacks one needs a snapshot."""
        self.trimmed = {origin: end.seq for origin, end in self.applied.items()}

    # Purging

    def purge(self):
        """Deletes the tombstones that no member can need any more. Settles those with credits, and returns them."""
        settled = []
        if not self.complete or self.forks and rule("purge-unforked") or self.snapshot and rule("purge-pending"):
            return settled
        peers = [peer for peer in self.peers() if peer.region == self.id.region or rule("purge-regions")]
        reports = [self.reports.get(peer) for peer in peers]
        if not all(report and self._agrees_with(report) for report in reports):
            return settled
        for user, register in list(self.registers.items()):
            # A register from a dead branch counts as a part of the last record of its origin.
            record = register.record if self.has(register.record) else self.applied[register.origin]
            stable = all(extends(each.applied.get(record.origin), record) for each in reports)
            if register.is_purgeable() and stable:
                del self.registers[user]
                self._note_purged(record)
                self.horizon = max(self.horizon, register.time)
            elif register.is_unsettled() and stable and self._heir_of(register.origin) == self.id and rule("settle"):
                settled.append(self._settle(register))
        return settled

    def _heir_of(self, origin):
        return min(self.members - self.retired, default=None) if origin in self.retired else origin

    def _settle(self, tombstone):
        """Writes the same unlike again, without credits."""
        time = (tombstone.time if rule("settle-next-time") else self.clock) + 1
        register = Register(tombstone.tap, time, self.id, {})
        self._replace(register)
        register.record = self._append(register, False)
        return register

    def _agrees_with(self, report):
        if rule("purge-same-members") and (report.members, report.retired) != (self.members, self.retired):
            return False
        return covers(self.applied, report.applied) or not rule("purge-no-news")

    def _note_purged(self, record):
        if not extends(self.purged.get(record.origin), record):
            self.purged[record.origin] = record
