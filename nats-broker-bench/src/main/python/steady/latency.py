"""The times of the messages of an open loop, and their percentiles."""
from __future__ import annotations

import itertools
import statistics
import struct
from pathlib import Path
from typing import Iterable, NamedTuple

from steady import Row

PERCENTILES = {"p50": 0.5, "p90": 0.9, "p99": 0.99, "p99.9": 0.999, "p99.99": 0.9999}
BEHIND_SECONDS = 0.5


class Sample(NamedTuple):
    """When a message was due, and the seconds from then until it was sent, acknowledged and delivered."""
    due: float
    late: float
    ack: float
    e2e: float

    @property
    def longest(self) -> float:
        return max(self.ack, self.e2e)


def read_samples(file: Path, begin: float, end: float) -> list[Sample]:
    """What never came has waited until the end, at least."""
    return [Sample(due, sent - due, (answered or end) - due, (delivered or end) - due)
            for due, sent, answered, delivered in struct.iter_unpack("4d", file.read_bytes()) if due >= begin]


def percentiles(seconds: Iterable[float]) -> dict[str, float]:
    """In milliseconds."""
    ordered = sorted(seconds)
    ranks = {**{name: int(len(ordered) * share) for name, share in PERCENTILES.items()}, "max": -1}
    return {name: round(1000 * ordered[rank], 3) for name, rank in ranks.items()}


def has_fallen_behind(samples: list[Sample]) -> bool:
    """Whether most messages of the last third stood in a queue. The latencies then tell the length of the run, and little about the server."""
    return statistics.median(sample.longest for sample in samples[2 * len(samples) // 3:]) > BEHIND_SECONDS


def latency_figures(samples: list[Sample]) -> Row:
    seconds = itertools.groupby(samples, key=lambda sample: int(sample.due))
    return {"samples": len(samples),
            "late": percentiles(sample.late for sample in samples),
            "ack": percentiles(sample.ack for sample in samples),
            "e2e": percentiles(sample.e2e for sample in samples),
            "max_by_second": [round(1000 * max(sample.longest for sample in each), 1) for _, each in seconds]}
