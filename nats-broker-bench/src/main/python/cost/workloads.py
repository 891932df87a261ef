"""What a build does in one turn of each scenario. A turn takes some tenths of a second, in which the machine's speed hardly changes."""
from __future__ import annotations

import time
from abc import ABC, abstractmethod
from dataclasses import dataclass

import compare
from cost.build import Build, Turn, Work
from servers import Failure

TURNS_OF_A_ROUND = 5  # of compare.py
LOG = "log"


class Workload(ABC):
    def warm_up(self, builds: list[Build], seconds: float) -> None:
        """For about so long each, and in turns: a server that idles meanwhile shrinks its heap, and then collects more often than the others."""
        end = time.monotonic() + seconds * len(builds)
        while True:
            for build in builds:
                self.turn(build)
            if time.monotonic() >= end:
                return

    @abstractmethod
    def turn(self, build: Build) -> Turn:
        ...


@dataclass
class Publishing(Workload):
    """Messages of 1 KiB, to a stream at its limit."""
    window: int
    messages: int

    def turn(self, build: Build) -> Turn:
        return build.measure(lambda: self._publish(build))

    def _publish(self, build: Build) -> Work:
        row = build.bench.run("stream", build.bench.limited, window=self.window, msgs=build.bench.scaled(self.messages), seconds=10)
        if row["missing"]:
            raise Failure(f"{build.deployment.side.name} has not acknowledged {row['missing']:,} messages. {row['first_error']}")
        return Work(row["answered"], row["seconds"])


@dataclass
class Generated(Workload):
    """A scenario of compare.py. The generator measures it, and so leaves out its own preparations."""
    name: str
    scenarios: dict[str, compare.Scenario]

    def warm_up(self, builds: list[Build], seconds: float) -> None:
        if filler := self.scenarios[self.name].reads:
            for build in builds:
                self._generate(build, filler)
        super().warm_up(builds, seconds)

    def turn(self, build: Build) -> Turn:
        return self._generate(build, self.name)

    def _generate(self, build: Build, name: str) -> Turn:
        whole = self.scenarios[name]
        part = whole._replace(messages=whole.messages // TURNS_OF_A_ROUND, arguments=f"{whole.arguments} --jit 0")
        result = compare.run(build.generator, build.deployment.members, part, build.bench.scale)
        return Turn(1 / result["msgs_per_sec"], {"server": result["server_ns_per_msg"] / 1e9})


@dataclass
class Starter(Workload):
    """A step of the Spring application, on a new log with messages of 128 bytes."""
    step: str
    messages: int
    reads: bool = False

    def turn(self, build: Build) -> Turn:
        build.application.run("create", LOG)
        if self.reads:
            self._run(build, "write")
        turn = build.measure(lambda: self._run(build, self.step), with_application=True)
        build.application.run("delete", LOG)
        return turn

    def _run(self, build: Build, step: str) -> Work:
        count, begin = build.bench.scaled(self.messages), time.monotonic()
        build.application.run(step, LOG, count)
        return Work(count, time.monotonic() - begin)


def generated(scenarios: dict[str, compare.Scenario]) -> dict[str, Workload]:
    return {name: Generated(name, scenarios) for name in scenarios}


# How many servers a build has, and the scenarios that share them.
GROUPS: list[tuple[int, dict[str, Workload]]] = [
    (1, {"cost512": Publishing(512, 30_000), "cost32": Publishing(32, 10_000), **generated(compare.SINGLE)}),
    (1, {"app-write": Starter("write", 200_000), "app-read": Starter("read", 200_000, reads=True), "app-each": Starter("each", 200_000, reads=True),
         "app-one": Starter("one", 1000), "app-threads": Starter("threads", 10_000)}),
    (3, {"r3-cost512": Publishing(512, 15_000), "r3-cost32": Publishing(32, 5000), **generated(compare.CLUSTER)}),
]
WORKLOADS = {name: workload for _, workloads in GROUPS for name, workload in workloads.items()}
