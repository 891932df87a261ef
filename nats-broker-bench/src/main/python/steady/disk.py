"""The device and the page cache below a folder."""
from __future__ import annotations

import contextlib
import mmap
import os
import time
from collections import Counter
from pathlib import Path

from steady import Row
from steady.latency import percentiles

SECTOR = 512
PAGE = 4096


def device_counts(folder: Path) -> Counter[str]:
    """Of the whole device, whoever uses it. Empty for a file system without one, and before Linux 5.5."""
    device = folder.stat().st_dev
    try:
        fields = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat").read_text().split()
        reads, sectors_read, writes, flushes = (int(fields[index]) for index in (0, 2, 4, 15))
    except (OSError, IndexError):
        return Counter()
    return Counter(operations=reads + writes - flushes, flushes=flushes, read=sectors_read * SECTOR)  # Linux counts a flush as a write too


def write_back(folder: Path, evict: bool = False) -> None:
    """Syncs what an earlier step has left in the page cache."""
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError), open(Path(parent, name), "rb") as file:
                os.fdatasync(file)
                if evict:
                    os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def synced_writes(folder: Path, count: int) -> Row:
    """The latency of the disk alone, for one page at a time."""
    page, times, before = mmap.mmap(-1, PAGE), [], device_counts(folder)
    with open(os.open(folder / "floor", os.O_CREAT | os.O_WRONLY | os.O_DIRECT), "wb") as file:
        for _ in range(count):
            time.sleep(0.0005)
            begin = time.monotonic()
            os.pwrite(file.fileno(), page, 0)
            os.fdatasync(file)
            times.append(time.monotonic() - begin)
    operations = {"operations": (device_counts(folder) - before)["operations"] / count} if before else {}
    return {"ack": percentiles(times), **operations, "note": "one write and its sync"}
