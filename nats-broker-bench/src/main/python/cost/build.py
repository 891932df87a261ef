"""A build that takes part in the comparison, and the measurement of one of its turns."""
from __future__ import annotations

from functools import cached_property
from pathlib import Path
from typing import Callable, NamedTuple

from application import Application
from processor import ProcessorTime
from servers import HOST, Failure, LoadGenerator
from steady.bench import Bench

BUILD_APPLICATION = "mvn -DskipTests -pl nats-broker-bench -am package dependency:build-classpath -Dmdep.outputFile=target/classpath-test"


class Work(NamedTuple):
    messages: int
    seconds: float


class Turn(NamedTuple):
    """In seconds for a message."""
    elapsed: float
    costs: dict[str, float]  # the processor time of "server" and of "app", without their JIT compilers


class Build:
    """Its running servers, and on demand the application with its own starter."""

    def __init__(self, bench: Bench, generator: LoadGenerator, java: str) -> None:
        self.bench, self.deployment, self.generator, self.java = bench, bench.deployment, generator, java

    @cached_property
    def application(self) -> Application:
        members, classpath = self.deployment.members, application_classpath(self.deployment.side.executable)
        return Application(self.deployment, self.java, classpath, "LogApp", f"{HOST}:{members[0].port}", str(len(members)))

    def measure(self, action: Callable[[], Work], with_application: bool = False) -> Turn:
        parts = {"server": self.deployment.processes}
        if with_application:
            parts["app"] = [self.application.process]
        before = {part: ProcessorTime.of(processes) for part, processes in parts.items()}
        work = action()
        costs = {part: ProcessorTime.of(processes).since(before[part]).working / work.messages for part, processes in parts.items()}
        return Turn(work.seconds / work.messages, costs)


def application_classpath(launcher: str) -> str:
    """From the launcher's checkout, as run.sh builds it."""
    checkout = Path(launcher).resolve().parent
    target = checkout / "nats-broker-bench" / "target"
    jars, libraries = list(target.glob("nats-broker-bench-*.jar")), target / "classpath-test"
    if not jars or not libraries.exists():
        raise Failure(f"the app scenarios need the application of {checkout}: choose others with --only, or run there: {BUILD_APPLICATION}")
    return f"{max(jars, key=lambda jar: jar.stat().st_mtime)}:{libraries.read_text().strip()}"
