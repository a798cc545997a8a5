"""What users and operators may rely on. README.md says the same in words."""

from collections import defaultdict
from itertools import combinations

from cluster import MILLIS
from region import FORWARD_TIMEOUT
from rules import condition, require


class Laws:
    def __init__(self, cluster):
        self.cluster = cluster
        self.requests = defaultdict(list)  # user -> requests; each begins after the one before has ended
        self.losses = []  # (time, name of the node) for each disk that was lost or rolled back
        self.lost = set()  # answered registers that were lost with their disks, as the design allows

    def _attempts(self, tap):
        return [request for request in self.requests[tap.user] if request.tap == tap]

    def _copies(self, user):
        written = [copy for request in self.requests[user] for copy in request.copies]
        return written + [copy for copy in self.cluster.taken_again if copy.tap.user == user]

    def before_write(self, replica, tap):
        for first in self._copies(tap.user):
            if first.tap == tap and first.record.has_receipt and first.origin.region == replica.id.region:
                arrived = condition("if-receipt-arrived", replica.has(first.record))
                fetched = condition("if-receipts-fetched", not replica.may_lack_receipts)
                promised = first in replica.must_know or arrived and fetched
                require(not promised, "a retry changes nothing", first, "again at", replica.id)

    def answered(self, replica, request):
        answer = request.answer
        if request.durability == "region" and answer.origin == replica.id:
            disks = [node for node in self.cluster.living() if node.region == replica.id.region]
            require(sum(node.replica.has(answer.record) for node in disks) > 1, "'region' means two disks", answer)
        writers = [attempt for attempt in self._attempts(request.tap) if attempt.copies]
        if len(writers) == 1 and writers[0].answer in replica.must_know and writers[0].is_written():
            require(answer is writers[0].answer, "a retry gets the first answer", writers[0].answer, answer)

    def disk_lost(self, node):
        self.losses.append((self.cluster.now, node.name))
        for requests in self.requests.values():
            for request in requests:
                answer = request.answer
                if request.is_written() and answer not in self.lost and not self._is_kept(answer):
                    disks = [name for time, name in self.losses if time >= request.began]
                    if request.durability == "region":
                        require(not condition("if-one-disk", len(disks) < 2), "'region' survives a disk", answer)
                    else:
                        require(answer.origin.name in disks, "'node' lasts as long as its disk", answer)
                    self.lost.add(answer)

    def _is_kept(self, register):
        """Whether some disk has this register, or a later one of the same user."""
        user = register.tap.user
        settled = [each for each in self.cluster.settled if each.tap.user == user]
        later = [copy for copy in self._copies(user) + settled if copy.time >= register.time]
        stores = [store for node in self.cluster.living() for store in [node.replica] + node.set_aside]
        if any(store.registers.get(user) in later for store in stores):
            return True
        return any(copy.is_purgeable() and copy.time <= store.horizon and user not in store.registers
                   and store.has(copy.record) for copy in later for store in stores)

    def without_faults(self):
        """Without faults, one node of a region takes all taps of a user. So double taps need no correction."""
        for user, requests in self.requests.items():
            usual = [request for request in requests if condition("if-clocks-close", not request.is_ahead)]
            homes = {copy.origin for request in usual for copy in request.copies}
            require(len(homes) == len({home.region for home in homes}), "a user has one home", user, sorted(homes))
            require(usual == requests or self.cluster.skew >= FORWARD_TIMEOUT, "close clocks pass the fence", user)
            require(all(request.answer for request in requests), "each tap is answered", user)

    def at_rest(self):
        replicas = [node.replica for node in self.cluster.living()]
        registers = replicas[0].registers
        likers = {user for user, register in registers.items() if register.tap.liked}
        for replica in replicas:
            require(replica.registers == registers, "registers are equal", replica.id, replicas[0].id)
            require(replica.count() == len(likers), "the count is exact", replica.id, replica.count(), len(likers))
        for user, requests in self.requests.items():
            for earlier, later in combinations(requests, 2):
                if later.is_written() and self._must_win(later, earlier):
                    require(all(map(later.answer.beats, earlier.copies)), "the last answered tap wins", earlier, later)
            kept = [each.answer.time for each in requests if each.is_written() and each.answer not in self.lost]
            if kept and user not in self.cluster.reported_users:
                possible = {copy.tap.liked for copy in self._copies(user) if copy.time >= max(kept)}
                require((user in likers) in possible, "the highest answered stamp counts", user)

    def _must_win(self, later, earlier):
        """Whether the later request must beat all copies of the earlier one, however late they run."""
        # The millisecond covers stamps that were raised by one, above another stamp.
        doubt = self.cluster.skew + MILLIS + (0 if condition("if-answered", earlier.answer) else FORWARD_TIMEOUT)
        if later.began - earlier.ended > doubt:
            return True
        if not earlier.answer:
            return False
        arrived = earlier.answer in later.known or later.session >= earlier.answer.time
        return condition("if-written", earlier.is_written()) and condition("if-tap-arrived", arrived)
