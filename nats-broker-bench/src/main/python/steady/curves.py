"""What the plot may say of one side in one scenario, from one or several runs."""
from __future__ import annotations

import math
import statistics
from typing import NamedTuple

from steady import Row
from steady.latency import PERCENTILES

ENOUGH_SAMPLES = 10  # above a percentile


class Point(NamedTuple):
    """A percentile over the runs, in milliseconds."""
    lowest: float
    median: float
    highest: float
    has_enough_samples: bool


def fault_of(run: Row) -> str | None:
    """Why the latencies of a run say nothing, or too little."""
    if run.get("failed"):
        return "failed"
    if run["behind"]:
        return "cannot keep up"
    return "incomplete" if run["missing"] else None


def curve(runs: list[Row], latency: str) -> list[Point]:
    """A run with a fault counts as infinitely slow, so that it cannot improve the median. If half of them have one, there is no curve."""
    samples = min((run["samples"] for run in runs if not fault_of(run)), default=0)
    points = []
    for name, share in PERCENTILES.items():
        values = [math.inf if fault_of(run) else run[latency][name] for run in runs]
        points.append(Point(min(values), statistics.median(values), max(values), round(samples * (1 - share)) >= ENOUGH_SAMPLES))
    return [point for point in points if point.median < math.inf]


def remark(runs: list[Row]) -> str:
    """The most frequent fault; empty if no run has one."""
    faults = list(filter(None, map(fault_of, runs)))
    how_often = f" in {len(faults)} of {len(runs)} runs" if 0 < len(faults) < len(runs) else ""
    return statistics.mode(faults) + how_often if faults else ""
