#!/usr/bin/env python3
"""Regenerates partition.svg, the README's chart, from a run of `./likewise dev`. Needs Matplotlib.

Users like one post in three regions while a network partition isolates one of them. Some retry on the other side of
the partition. The chart shows the count that each region served, and a plain PN-counter that is fed the same taps.
"""

import json
import random
import subprocess
import time
import urllib.request
from pathlib import Path

import matplotlib.pyplot as plt

HERE = Path(__file__).resolve().parent
COLORS = {"us": "#1d63c4", "eu": "#c2570c", "ap": "#15803d"}
ISOLATED = "ap"
# Seconds since the first like.
PARTITION, LAST_LIKE, HEAL, END = 3, 9, 10, 15
STEP = 0.1


def call(method, url, body=None, **headers):
    data = None if body is None else json.dumps(body).encode()
    if data:
        headers["Content-Type"] = "application/json"
    with urllib.request.urlopen(urllib.request.Request(url, data, headers, method=method), timeout=10) as response:
        return json.loads(response.read() or "{}")


def record(nodes):
    """Returns one sample per step: the time, the count of each region, the plain PN-counter, and the likers."""
    rng, samples, likers, plain, partitioned = random.Random(1), [], 0, 0, False
    start = time.monotonic()
    while (now := time.monotonic() - start) < END:
        if partitioned != (PARTITION <= now < HEAL):
            partitioned = not partitioned
            for peer in COLORS.keys() - {ISOLATED}:
                link = f"{nodes[ISOLATED]['admin']}/v1/admin/links/{peer}"
                call("PUT", link, {"state": "cut"}) if partitioned else call("DELETE", link)
        for _ in range(rng.randint(1, 3) if now < LAST_LIKE else 0):
            likers += 1
            regions = rng.choices(list(COLORS), weights=(3, 3, 1))
            if partitioned and regions != [ISOLATED] and rng.random() < 0.3:
                regions.append(ISOLATED)
            for region in regions:
                url = f"{nodes[region]['http']}/v1/posts/sunrise/likes"
                plain += call("POST", url, **{"X-User-Id": f"user-{likers}"})["changed"]
        time.sleep(STEP)
        counts = {region: call("GET", f"{node['http']}/v1/posts/sunrise/likes")["count"] for region, node in nodes.items()}
        samples.append({"time": now, "plain": plain, "likers": likers, **counts})
    return samples


def draw(samples):
    last, times = samples[-1], [sample["time"] for sample in samples]
    if any(last[region] != last["likers"] for region in COLORS):
        raise SystemExit(f"the regions did not converge: {last}")
    plt.rcParams.update({"svg.fonttype": "none", "svg.hashsalt": "likewise", "font.size": 11})
    figure, axes = plt.subplots(figsize=(9, 3.2), layout="constrained")
    axes.axvspan(PARTITION, HEAL, color="#fde8e8")
    axes.text((PARTITION + HEAL) / 2, last["plain"] * 1.08, f"network partition isolates {ISOLATED}", ha="center", color="#9b1c1c")
    axes.plot(times, [sample["plain"] for sample in samples], "--", color="#6b7280")
    for (region, color), width in zip(COLORS.items(), (5, 3, 1.6)):
        axes.plot(times, [sample[region] for sample in samples], color=color, linewidth=width, label=region)
    axes.text(END, last["plain"] * 1.04, f"a plain PN-counter: {last['plain']}", ha="right", color="#4b5563")
    axes.text(END, last["likers"] * 0.93, f"all regions: {last['likers']},\nthe exact count", ha="right", va="top", weight="bold")
    axes.set(xlim=(0, END), ylim=(0, last["plain"] * 1.2), xlabel="seconds", ylabel="likes")
    axes.spines[["top", "right"]].set_visible(False)
    axes.legend(loc="upper left", frameon=False)
    figure.savefig(HERE / "partition.svg", metadata={"Date": None})


def main():
    command = [HERE.parent.parent / "likewise", "dev", "--port", "0", "--quiet-start", "--json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as dev:
        try:
            nodes = json.loads(dev.stdout.readline())["nodes"]
            draw(record({node["region"]: node for node in nodes}))
        finally:
            dev.terminate()


if __name__ == "__main__":
    main()
