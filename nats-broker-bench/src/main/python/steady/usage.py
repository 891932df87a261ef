"""What the servers take of processor, memory and disk."""
from __future__ import annotations

import re
import time
from collections import Counter, defaultdict
from pathlib import Path

from processor import ProcessorTime
from steady import Row
from steady.deployment import Deployment, Member
from steady.disk import device_counts

GP3_OPERATIONS, GP3_BYTES = 3000, 125e6  # what that volume of AWS allows a second


class Reading:
    """The counters at one moment."""

    def __init__(self, deployment: Deployment) -> None:
        self.time = time.monotonic()
        self.device = device_counts(deployment.folder)
        self.processor = ProcessorTime.of(deployment.processes)
        self.written = Counter({member.name: written_bytes(member) for member in deployment.members})
        self.syncs = Counter({member.name: member.syncs() for member in deployment.members})


class Usage:
    """From a reading until now. No server may have restarted meanwhile."""

    def __init__(self, deployment: Deployment, before: Reading) -> None:
        after = Reading(deployment)
        self.seconds = after.time - before.time
        self.processor = after.processor.since(before.processor)
        self.device = {name: (count - before.device[name]) / len(deployment.members) for name, count in after.device.items()}
        self.written = max((after.written - before.written).values(), default=0)
        self.syncs = max((after.syncs - before.syncs).values(), default=self.device.get("flushes", 0))
        self.resident_mib = max(member.resident_mib() for member in deployment.members)

    def per_second(self) -> Row:
        totals = {"core_percent": 100 * self.processor.total, "written_mb": self.written / 1e6, "syncs": self.syncs}
        if self.device:
            gp3_seconds = max(self.device["operations"] / GP3_OPERATIONS, (self.written + self.device["read"]) / GP3_BYTES)
            totals.update(iops=self.device["operations"], gp3_percent=100 * gp3_seconds)
        return {"rss_mib": self.resident_mib, **divided(totals, self.seconds)}

    def per_message(self, messages: float) -> Row:
        totals = {"us": 1e6 * self.processor.working, "jit_us": 1e6 * self.processor.compiling}
        if self.device:
            totals.update(operations=self.device["operations"])
        return {**divided(totals, messages), "thread_us": divided(self._busiest_threads(), messages)} if messages else {}

    def _busiest_threads(self) -> dict[str, float]:
        micros: dict[str, float] = defaultdict(float)
        for (_, name), seconds in self.processor.threads.items():
            micros[re.sub(r"(?<!^C)\d+", "", name)] += 1e6 * seconds  # without their numbers, except in the compilers C1 and C2
        return dict(sorted(micros.items(), key=lambda each: -each[1])[:10])


def written_bytes(member: Member) -> int:
    words = Path(f"/proc/{member.process.pid}/io").read_text().split()
    return int(words[words.index("write_bytes:") + 1])


def divided(totals: dict[str, float], divisor: float) -> dict[str, float]:
    return {name: total / divisor for name, total in totals.items()}
