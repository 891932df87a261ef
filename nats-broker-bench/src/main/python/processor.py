"""The processor time of a process and of its threads."""
from __future__ import annotations

import contextlib
import time
from pathlib import Path
from subprocess import Popen
from typing import NamedTuple


def cpu_seconds(process: Popen) -> float:
    """Includes threads that have ended. /proc has the same in steps of 10 ms, which is too coarse for a short measurement."""
    return time.clock_gettime(~process.pid << 3 | 2)  # the id that clock_getcpuclockid returns on Linux


def thread_nanos(process: Popen) -> dict[tuple[str, str], int]:
    """The processor time of each thread, by its id and name."""
    times = {}
    for task in Path(f"/proc/{process.pid}/task").iterdir():
        with contextlib.suppress(OSError):  # it has ended
            times[task.name, (task / "comm").read_text().strip()] = int((task / "schedstat").read_text().split()[0])
    return times


class ProcessorTime(NamedTuple):
    """Of some processes together, in seconds."""
    total: float
    threads: dict[tuple[str, str], float]

    @staticmethod
    def of(processes: list[Popen]) -> ProcessorTime:
        threads = {thread: nanos / 1e9 for each in processes for thread, nanos in thread_nanos(each).items()}
        return ProcessorTime(sum(map(cpu_seconds, processes)), threads)

    def since(self, earlier: ProcessorTime) -> ProcessorTime:
        threads = {thread: seconds - earlier.threads.get(thread, 0) for thread, seconds in self.threads.items()}
        return ProcessorTime(self.total - earlier.total, threads)

    @property
    def compiling(self) -> float:
        """What the JIT compilers took. That ends some time after a start, so it is no cost of a message."""
        return sum(seconds for (_, name), seconds in self.threads.items() if "CompilerThre" in name)

    @property
    def working(self) -> float:
        return self.total - self.compiling
