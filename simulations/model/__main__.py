"""An executable model of regions with several nodes, and of kinds and ranks. See README.md."""

import argparse
import sys
from collections import Counter

from kinds import KindSchedule
from rules import CONDITIONS, KIND_RULES, RULES, InvariantViolation, switched_off
from scenarios import SCENARIOS, Scenario
from schedule import Schedule

ALL_RULES = [*RULES, *CONDITIONS, *KIND_RULES]


def play(seed, trace=False):
    """`seed` is a number, "kinds-" and a number, or the name of a scenario."""
    if str(seed).startswith("kinds-"):
        return KindSchedule(int(seed.removeprefix("kinds-")), trace).run()
    return (Scenario(seed, trace) if seed in SCENARIOS else Schedule(int(seed), trace)).run()


def of_kinds(numbers):
    return [f"kinds-{number}" for number in numbers]


def run(options):
    seen, failed = Counter(), 0
    numbers = range(options.first, options.first + options.seeds)
    for seed in [*numbers, *of_kinds(numbers)]:
        try:
            seen += play(seed)
        except InvariantViolation as violation:
            failed += 1
            print(f"seed {seed}:", *violation.args)
    print(", ".join(f"{number} {event}" for event, number in sorted(seen.items())))
    print(f"{failed} of {2 * options.seeds} schedules violated an invariant")
    return not failed


def violated_invariant(seed, off):
    """Returns the invariant that a schedule violates without the rules in `off`, or None."""
    switched_off.update(off)
    try:
        play(seed)
        return None
    except InvariantViolation as violation:
        return violation.args[0]
    finally:
        switched_off.clear()


def is_detected(name, seeds):
    for seed in seeds:
        invariant = violated_invariant(seed, [name])
        if invariant and not violated_invariant(seed, []):
            print(f"{name:20} trace {seed}: {invariant}", flush=True)
            return True
    print(f"{name:20} NOT DETECTED", flush=True)
    return False


def seeds_for(name, numbers):
    return [name] if name in SCENARIOS else of_kinds(numbers) if name in KIND_RULES else numbers


def mutate(options):
    names = options.off or ALL_RULES
    return all([is_detected(name, seeds_for(name, range(options.seeds))) for name in names])


def print_trace(options):
    switched_off.update(options.off)
    try:
        play(options.seed, trace=True)
        return True
    except InvariantViolation as violation:
        print("VIOLATED:", *violation.args)
        return False


def main():
    parser = argparse.ArgumentParser(prog="python3 simulations/model", description=__doc__)
    commands = parser.add_subparsers(required=True, dest="command")
    running = commands.add_parser("run", help="runs schedules; all invariants must hold")
    running.add_argument("seeds", type=int)
    running.add_argument("--first", type=int, default=0, help="the first seed")
    mutating = commands.add_parser("mutate", help="disables one rule or condition at a time; an invariant must fail")
    mutating.add_argument("--seeds", type=int, default=1000, help="how many schedules to try for each")
    tracing = commands.add_parser("trace", help="prints one schedule, step by step")
    tracing.add_argument("seed", help="a number, kinds-NUMBER, or the name of a scenario")
    for command in (mutating, tracing):
        command.add_argument("--off", nargs="+", default=[], choices=ALL_RULES, metavar="RULE")
    options = parser.parse_args()
    return {"run": run, "mutate": mutate, "trace": print_trace}[options.command](options)


if __name__ == "__main__":
    sys.exit(0 if main() else 1)
