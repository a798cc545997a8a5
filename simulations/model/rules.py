"""The rules of the design, and the conditions of its promises. A mutation switches one of them off."""

RULES = {
    "home": "Each node forwards a user's taps to the same home.",
    "fence-cap": "A home stamps a forwarded tap at or below the fence, or declines.",
    "fence-floor": "After a forward without an answer, the next node stamps the tap above the fence.",
    "fence-highest": "After two forwards without an answer, the higher fence counts.",
    "fence-clamp": "A home whose hybrid clock has passed the fence stamps at the fence, and does not decline.",
    "session": "A tap is stamped above the last tap in its session.",
    "ack": "An answer says 'region' only after a sibling has acknowledged the record.",
    "ack-all": "An answer waits for each sibling that is in sync, unless that sibling is slow.",
    "ack-chain": "An acknowledgement counts only with the chain of the own log.",
    "ack-replay": "A replayed answer waits for acknowledgements too.",
    "receipt-travels": "A sibling stores a receipt when it applies the record.",
    "receipt-later": "Of two receipts for one key, the later version stays.",
    "receipt-fetch": "After a snapshot, a node fetches the receipts of a sibling.",
    "receipt-source": "That sibling has applied the region's logs as far as the snapshot.",
    "catch-up": "After a snapshot, a node serves only when it has all records of a sibling.",
    "former-life": "A node with an empty disk retires the replicas of its name that its first peer with data knows.",
    "correct": "A replica corrects its column when another replica's register wins.",
    "derive": "The column of a retired replica is calculated from the registers.",
    "relay": "A node passes on the records of other replicas.",
    "retired-starts-over": "A retired replica starts over.",
    "take-again": "After starting over, a node takes the taps again that only its old store has.",
    "member-first": "A node makes a newcomer a member before it serves a snapshot.",
    "horizon": "No tap is stamped at or below a purged tombstone.",
    "purge-regions": "A purge waits for the members of all regions.",
    "purge-no-news": "A purge waits while a member reports records that this replica lacks.",
    "purge-same-members": "A purge waits until all members report the same member table.",
    "purge-unforked": "A purge waits while a log is forked.",
    "purge-pending": "A purge waits while a snapshot is under way.",
    "settle": "A tombstone with credits is written again without them, so that it can be purged.",
    "settle-next-time": "Settling takes the time after the tombstone's, and not the time of the clock.",
    "settle-time-free": "No tap takes the time after a tombstone with credits.",
    "log-lost": "A replica starts over when a peer knows more of its log.",
    "purged-beyond": "A replica starts over when a peer has purged records that it lacks.",
}

# The rules of kinds.py.
KIND_RULES = {
    "kind-take-back": "A tap that changes the kind takes the old kind's credit back.",
    "kind-correct": "A replica corrects its column of each kind when another replica's register wins.",
    "kind-derive": "A retired replica's column of each kind is calculated from the registers.",
    "rank": "The higher rank wins. The stamp decides only between equal ranks.",
    "edit-over-add": "An edit has a higher rank than a new comment.",
    "verdict-by-time": "The rank of a verdict is its time.",
    "delete-final": "A deletion has the final rank.",
    "tombstone-final": "The tombstone of a comment has the final rank.",
    "settle-keeps-rank": "A settled tombstone keeps its rank.",
    "id-above-horizon": "No comment begins whose id is at or below the horizon.",
    "remove-after-id": "The tombstone of a comment is not older than the comment's id.",
}

CELL_RULES = {
    "refuse-foreign": "A node refuses the taps of users that are not in its range.",
    "read-names-range": "A node answers a gateway only for exactly the range that the gateway expects.",
    "count-registers": "While its columns count other users too, a node counts its registers.",
    "fence-drained": "A member writes no note while a tap that passed an older map is under way.",
    "notes-name-members": "A note counts only for the active members that its writer knew.",
    "notes-name-lost-logs": "A note counts only at a node that has as much of the retired members' logs.",
    "cut-by-all": "A node cuts only when all members have noted that they have everything.",
    "give-up-by-all": "The map is taken back only when all members have noted that they will not cut.",
    "table-of-own-half": "A node never merges the member table of the other half.",
    "all-know-the-cut": "Dropping begins when all members of the own half have noted the cut.",
    "drop-without-credits": "A dropped register becomes a tombstone without credits, which needs no settling.",
    "end-by-all": "Nodes go back to their columns when all members have all that the dropping has written.",
}

# Without one of these, a law promises more than the design keeps. The schedule that fails then shows why.
CONDITIONS = {
    "if-receipt-arrived": "A retry changes nothing only at a node that has the first attempt's record.",
    "if-receipts-fetched": "A node that found no sibling after a snapshot may lack receipts.",
    "if-not-slow": "An answer does not wait for a slow third node, so that node may lack the tap.",
    "if-tap-arrived": "A quick next tap surely wins only at a node that has the tap before it, or with a session.",
    "if-written": "A fence protects a quick next tap only if the fenced request was written and answered.",
    "if-answered": "A request without an answer can still be written until its fence.",
    "if-clocks-close": "A home may decline a tap if clocks differ by more than the forward timeout.",
    "if-one-disk": "A tap with 'region' survives the loss of one disk, not of two.",
}

switched_off = set()


def rule(name):
    assert name in RULES or name in KIND_RULES or name in CELL_RULES, name
    return name not in switched_off


def condition(name, met):
    """Whether a law applies. With the condition switched off, the law applies always."""
    assert name in CONDITIONS, name
    return met or name in switched_off


class LawBroken(Exception):
    """The arguments are the law, and the evidence."""


def require(holds, law, *evidence):
    if not holds:
        raise LawBroken(law, *evidence)
