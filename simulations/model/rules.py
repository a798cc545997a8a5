"""The rules of the design, and the conditions of its guarantees. A mutation switches one of them off."""

RULES = {
    "home": "Each node forwards a user's taps to the same home.",
    "fence-cap": "A home stamps a forwarded tap at or below the fence, or declines.",
    "fence-floor": "After a forward without a response, the next node stamps the tap above the fence.",
    "fence-highest": "After two forwards without a response, the higher fence counts.",
    "fence-clamp": "A home whose hybrid clock has passed the fence stamps at the fence, and does not decline.",
    "session": "A tap is stamped above the last tap in its session.",
    "ack": "A response reports 'region' only after a sibling has acknowledged the delta.",
    "ack-all": "A response waits for each sibling that is in sync, unless that sibling is slow.",
    "ack-chain": "An acknowledgement counts only with the chain of the local log.",
    "ack-replay": "A replayed response waits for acknowledgements too.",
    "idempotency-travels": "A sibling stores an idempotency record when it applies the delta.",
    "idempotency-later": "Of two idempotency records for one key, the later version stays.",
    "idempotency-fetch": "After a snapshot, a node fetches the idempotency records of a sibling.",
    "idempotency-source": "That sibling has applied the region's logs as far as the snapshot.",
    "catch-up": "After a snapshot, a node serves only when it has all deltas of a sibling.",
    "previous-incarnation": "A node with an empty disk retires its previous incarnations known to its first non-empty peer.",
    "correct": "A replica corrects its counter entry when another replica's register wins.",
    "derive": "The counter entry of a retired replica is calculated from the registers.",
    "relay": "A node relays the deltas of other replicas.",
    "retired-rebootstraps": "A retired replica re-bootstraps.",
    "recover-taps": "After re-bootstrapping, a node recovers the taps that only its quarantined store has.",
    "member-first": "A node makes a newcomer a member before it serves a snapshot.",
    "horizon": "No tap is stamped at or below a purged tombstone.",
    "purge-regions": "A purge waits for the members of all regions.",
    "purge-caught-up": "A purge waits while a member reports deltas that this replica lacks.",
    "purge-same-members": "A purge waits until all members report the same member table.",
    "purge-unforked": "A purge waits while a log is forked.",
    "purge-pending": "A purge waits while a snapshot is in progress.",
    "settle": "A tombstone with credits is written again without them, so that it can be purged.",
    "settle-next-time": "Settling takes the time after the tombstone's, and not the time of the clock.",
    "settle-time-free": "No tap takes the time after a tombstone with credits.",
    "log-lost": "A replica re-bootstraps when a peer knows more of its log.",
    "purged-beyond": "A replica re-bootstraps when a peer has purged deltas that it lacks.",
}

# The rules of kinds.py.
KIND_RULES = {
    "kind-decrement": "A tap that changes the kind takes the old kind's credit back.",
    "kind-correct": "A replica corrects its counter entry of each kind when another replica's register wins.",
    "kind-derive": "A retired replica's counter entry of each kind is calculated from the registers.",
    "rank": "The higher rank wins. The stamp decides only between equal ranks.",
    "edit-over-add": "An edit has a higher rank than a new comment.",
    "verdict-by-time": "The rank of a verdict is its time.",
    "delete-final": "A deletion has the final rank.",
    "tombstone-final": "The tombstone of a comment has the final rank.",
    "settle-keeps-rank": "A settled tombstone keeps its rank.",
    "id-above-horizon": "No comment begins whose id is at or below the horizon.",
    "remove-after-id": "The tombstone of a comment is not older than the comment's id.",
}

# Without one of these, an invariant claims more than the design guarantees. The schedule that fails then shows why.
CONDITIONS = {
    "if-delta-arrived": "A retry changes nothing only at a node that has the first attempt's delta.",
    "if-idempotency-fetched": "A node that found no sibling after a snapshot may lack idempotency records.",
    "if-not-slow": "A response does not wait for a slow third node, so that node may lack the tap.",
    "if-tap-arrived": "A quick next tap surely wins only at a node that has the tap before it, or with a session.",
    "if-written": "A fence protects a quick next tap only if the fenced request was written and acknowledged.",
    "if-acknowledged": "A request without a response can still be written until its fence.",
    "if-clocks-close": "A home may decline a tap if clocks differ by more than the forward timeout.",
    "if-one-disk": "A tap with 'region' survives the loss of one disk, not of two.",
}

switched_off = set()


def rule(name):
    assert name in RULES or name in KIND_RULES or name in CELL_RULES, name
    return name not in switched_off


def condition(name, met):
    """Whether an invariant applies. With the condition switched off, the invariant applies always."""
    assert name in CONDITIONS, name
    return met or name in switched_off


class InvariantViolation(Exception):
    """The arguments are the invariant, and the evidence."""


def require(holds, invariant, *evidence):
    if not holds:
        raise InvariantViolation(invariant, *evidence)
