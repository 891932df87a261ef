"""The periods in which messages waited, with the JVMs' pauses and the slow disk calls of each."""
from __future__ import annotations

import re
from pathlib import Path
from typing import Iterator, NamedTuple

from steady import Row
from steady.latency import Sample

STALL_SECONDS = 0.010
EVENT_SECONDS = 0.001  # a shorter one explains no stall
SAFEPOINT = re.compile(r'\[(\d+)ns\s*\] Safepoint "(\w+)".*Total: (\d+) ns')
NUMBER = re.compile(r"[0-9a-f]{8,}|\d+")
SLOW_CALL = re.compile(r"syncwatch\|(\d+)\|(\d+)\|(.*)\|(.*)\|(.*)")


class Event(NamedTuple):
    start: float  # on the monotonic clock
    seconds: float
    what: str

    def overlaps(self, start: float, end: float) -> bool:
        return self.start < end and start < self.start + self.seconds


class Stall(NamedTuple):
    longest_wait: float
    start: float  # since the start of the load
    end: float


def stall_figures(samples: list[Sample], logs: Path, origin: float) -> Row:
    end = max(sample.due + sample.longest for sample in samples)
    pauses = [pause for pause in read_pauses(logs) if pause.overlaps(origin + samples[0].due, origin + end)]
    events = [*pauses, *read_slow_calls(logs)]
    stalls = sorted(find_stalls(samples), reverse=True)
    return {"pauses": len(pauses),
            "pause_max_ms": 1000 * max((pause.seconds for pause in pauses), default=0),
            "pause_sum_ms": 1000 * sum(pause.seconds for pause in pauses),
            "stall_count": len(stalls),
            "stalls": [describe(stall, events, origin) for stall in stalls[:10]]}


def find_stalls(samples: list[Sample]) -> list[Stall]:
    """Long waits that overlap are one stall."""
    stalls: list[Stall] = []
    for sample in (each for each in samples if each.longest >= STALL_SECONDS):
        stall = Stall(sample.longest, sample.due, sample.due + sample.longest)
        if stalls and stall.start <= stalls[-1].end:
            earlier = stalls.pop()
            stall = Stall(max(earlier.longest_wait, stall.longest_wait), earlier.start, max(earlier.end, stall.end))
        stalls.append(stall)
    return stalls


def describe(stall: Stall, events: list[Event], origin: float) -> Row:
    longest: dict[str, float] = {}
    for event in sorted(events, key=lambda each: -each.seconds):
        if event.seconds > EVENT_SECONDS and event.overlaps(origin + stall.start, origin + stall.end):
            longest.setdefault(event.what, event.seconds)
    beside = [f"{what} {1000 * seconds:.0f} ms" for what, seconds in longest.items()]
    return {"ms": round(1000 * stall.longest_wait), "at": round(stall.start, 2), "beside": beside[:3]}


def read_pauses(logs: Path) -> Iterator[Event]:
    for log in logs.glob("*.gc"):
        for end, name, nanos in SAFEPOINT.findall(log.read_text()):
            yield Event((int(end) - int(nanos)) / 1e9, int(nanos) / 1e9, f"pause {name}")


def read_slow_calls(logs: Path) -> Iterator[Event]:
    for log in logs.glob("*.log"):
        for start, nanos, call, thread, path in SLOW_CALL.findall(log.read_text(errors="replace")):
            yield Event(int(start) / 1e9, int(nanos) / 1e9, f"{call} {NUMBER.sub('N', Path(path).name)} on {thread}")
