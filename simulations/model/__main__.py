"""An executable model of regions with several nodes, of kinds and ranks, and of cells. See README.md."""

import argparse
import sys
from collections import Counter

from cells import CELL_STORIES, CellSchedule, CellStory
from kinds import KindSchedule
from rules import CELL_RULES, CONDITIONS, KIND_RULES, RULES, LawBroken, switched_off
from scenarios import SCENARIOS, Scenario
from schedule import Schedule

ALL_RULES = [*RULES, *CONDITIONS, *KIND_RULES, *CELL_RULES]


def play(seed, tell=False):
    """`seed` is a number, "kinds-" or "cells-" and a number, or the name of a scenario."""
    if seed in CELL_STORIES:
        return CellStory(seed, tell).run()
    if str(seed).startswith("cells-"):
        return CellSchedule(int(seed.removeprefix("cells-")), tell).run()
    if str(seed).startswith("kinds-"):
        return KindSchedule(int(seed.removeprefix("kinds-")), tell).run()
    return (Scenario(seed, tell) if seed in SCENARIOS else Schedule(int(seed), tell)).run()


def of_kinds(numbers):
    return [f"kinds-{number}" for number in numbers]


def of_cells(numbers):
    return [f"cells-{number}" for number in numbers]


def run(options):
    seen, failed = Counter(), 0
    numbers = range(options.first, options.first + options.seeds)
    for seed in [*numbers, *of_kinds(numbers), *of_cells(numbers)]:
        try:
            seen += play(seed)
        except LawBroken as broken:
            failed += 1
            print(f"seed {seed}:", *broken.args)
    print(", ".join(f"{number} {event}" for event, number in sorted(seen.items())))
    print(f"{failed} of {3 * options.seeds} schedules broke a law")
    return not failed


def broken_law(seed, off):
    """The law that a schedule breaks without the rules in `off`, or None."""
    switched_off.update(off)
    try:
        play(seed)
        return None
    except LawBroken as broken:
        return broken.args[0]
    finally:
        switched_off.clear()


def is_noticed(name, seeds):
    for seed in seeds:
        law = broken_law(seed, [name])
        if law and not broken_law(seed, []):
            print(f"{name:20} story {seed}: {law}", flush=True)
            return True
    print(f"{name:20} NOT NOTICED", flush=True)
    return False


def seeds_for(name, numbers):
    if name in CELL_RULES:
        return [name] if name in CELL_STORIES else of_cells(numbers)
    return [name] if name in SCENARIOS else of_kinds(numbers) if name in KIND_RULES else numbers


def mutate(options):
    names = options.off or ALL_RULES
    return all([is_noticed(name, seeds_for(name, range(options.seeds))) for name in names])


def story(options):
    switched_off.update(options.off)
    try:
        play(options.seed, tell=True)
        return True
    except LawBroken as broken:
        print("BROKEN:", *broken.args)
        return False


def main():
    parser = argparse.ArgumentParser(prog="python3 simulations/model", description=__doc__)
    commands = parser.add_subparsers(required=True, dest="command")
    running = commands.add_parser("run", help="plays schedules; all laws must hold")
    running.add_argument("seeds", type=int)
    running.add_argument("--first", type=int, default=0, help="the first seed")
    mutating = commands.add_parser("mutate", help="switches off one rule or condition at a time; a law must break")
    mutating.add_argument("--seeds", type=int, default=1000, help="how many schedules to try for each")
    telling = commands.add_parser("story", help="prints one schedule, step by step")
    telling.add_argument("seed", help="a number, kinds-NUMBER, cells-NUMBER, or the name of a scenario")
    for command in (mutating, telling):
        command.add_argument("--off", nargs="+", default=[], choices=ALL_RULES, metavar="RULE")
    options = parser.parse_args()
    return {"run": run, "mutate": mutate, "story": story}[options.command](options)


if __name__ == "__main__":
    sys.exit(0 if main() else 1)
