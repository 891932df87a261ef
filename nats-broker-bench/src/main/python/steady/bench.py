"""What the scenarios on one deployment share: its streams, its warm-up, and the two ways to measure it."""
from __future__ import annotations

from functools import cached_property
from typing import Callable

from servers import Failure
from steady import Row
from steady.deployment import Deployment
from steady.disk import write_back
from steady.latency import has_fallen_behind, latency_figures, read_samples
from steady.load import Load
from steady.stalls import stall_figures
from steady.streams import Api, Streams
from steady.usage import Reading, Usage

SECONDS, WARM_UP_SECONDS = 60, 30
LIMIT_BYTES = 256 << 20
FILLER_BYTES = 64 << 10
LONGEST_ACTION_SECONDS = 900


class Bench:
    def __init__(self, deployment: Deployment, scale: float, seconds: float = SECONDS, warm_up_seconds: float = WARM_UP_SECONDS) -> None:
        self.deployment, self.scale, self.seconds, self.warm_up_seconds = deployment, scale, seconds, warm_up_seconds
        self.api = Api(deployment)
        self.samples_file = deployment.folder / "samples"
        self.is_warm = False

    def scaled(self, amount: int) -> int:
        return max(1, int(amount * self.scale))

    @cached_property
    def limited(self) -> Streams:
        return Streams(self.api, "S", max_bytes=self.scaled(LIMIT_BYTES))

    @cached_property
    def many(self) -> Streams:
        streams = Streams(self.api, "M", self.scaled(200))
        streams.add_consumers()
        return streams

    def run(self, mode: str, streams: Streams | None = None, **options: object) -> Row:
        return Load(self.deployment, mode, streams, **options).finish()

    def warm_up(self) -> None:
        """A wide window runs the code of messages often, and a narrow one that of commits."""
        if not self.is_warm:
            for window in (512, 4):
                with self.limited.consumed() as streams:
                    self.run("stream", streams, window=window, seconds=self.warm_up_seconds / 2, msgs=self.scaled(600_000))
            self._fill_to_limit()
            self.is_warm = True
        write_back(self.deployment.folder)

    def closed_loop(self, mode: str, streams: Streams | None = None, processes: int = 1, **options: object) -> Row:
        """Measures as many messages as the servers take."""
        before = Reading(self.deployment)
        loads = [Load(self.deployment, mode, streams, **options) for _ in range(processes)]
        rows = [load.finish() for load in loads]
        usage = Usage(self.deployment, before)
        sums = {key: sum(row[key] for row in rows) for key in ("rate", "sent", "answered", "missing", "errors")}
        return {**rows[0], **sums, **usage.per_second(), **usage.per_message(sums["answered"])}

    def open_loop(self, rate: int, streams: Streams | None = None, *, lead: float = 2, seconds: float | None = None,
                  during: Callable[[], Row] | None = None, **options: object) -> Row:
        """Measures a fixed rate from `lead` seconds on: for a time, or for as long as `during` takes. Without streams, the messages are requests."""
        rate, end = self.scaled(rate), lead + (LONGEST_ACTION_SECONDS if during else seconds or self.seconds)
        load = Load(self.deployment, "stream" if streams else "request", streams, rate=rate, seconds=end, samples=self.samples_file, **options)
        load.sleep_until(lead - 0.1)  # the reading must not delay a measured message
        row, before, processes = {"due_rate": rate}, Reading(self.deployment), self.deployment.processes
        load.sleep_until(lead if during else end)
        if during:
            row.update(during())
            load.stop_sending()
        if processes == self.deployment.processes:
            usage = Usage(self.deployment, before)
            row.update(**usage.per_second(), **usage.per_message(rate * usage.seconds))
        return {**row, **self._latencies(load, lead, is_undisturbed=not during)}

    def _latencies(self, load: Load, lead: float, is_undisturbed: bool) -> Row:
        row = load.finish()
        samples = read_samples(self.samples_file, lead, row["seconds"])
        self.samples_file.unlink()  # before the kernel writes it to the disk
        if not samples:
            raise Failure("no message was due while it measured: raise --scale or --seconds")
        return {**row, "origin": load.origin, "behind": is_undisturbed and has_fallen_behind(samples),
                **latency_figures(samples), **stall_figures(samples, self.deployment.folder, load.origin)}

    def _fill_to_limit(self) -> None:
        lacking = self.scaled(LIMIT_BYTES) - self.limited.info()["state"]["bytes"]
        if lacking > FILLER_BYTES:
            self.run("stream", self.limited, size=FILLER_BYTES, window=16, msgs=lacking // FILLER_BYTES + 1, seconds=60)
