"""Java programs beside the servers, and the commands of those that write and read a log."""
from __future__ import annotations

import subprocess
from typing import Any, Callable, Sequence

from servers import Failure, Workspace

PACKAGE = "dev.natsbroker.bench.spring"


def start(workspace: Workspace, command: list, **pipes: Any) -> subprocess.Popen:
    """Starts a process that ends with the workspace; what it logs is shown if the measurement fails."""
    with open(workspace.folder / "processes.log", "a") as log:
        process = subprocess.Popen(command, text=True, **{"stdout": log, "stderr": log, **pipes})
    workspace.callback(process.wait)
    workspace.callback(process.kill)
    return process


def failure(workspace: Workspace, what: str) -> Failure:
    return Failure(f"{what}:\n{(workspace.folder / 'processes.log').read_text()[-3000:]}")


class Application:
    """A process that implements Log.java."""

    def __init__(self, workspace: Workspace, java: str, classpath: str, name: str, *arguments: str) -> None:
        self.workspace, self.name = workspace, name
        self.process = start(workspace, [java, "-cp", classpath, f"{PACKAGE}.{name}", *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def run(self, step: str, log: str, count: int = 1, size: int = 128, clocks: Callable[[], Sequence[float]] = tuple) -> list[float]:
        """Returns how far the clocks have moved during the timed part of the step: all of it, unless the application marks a part."""
        assert self.process.stdout
        marks = {"start": clocks()}
        print(step, log, count, size, file=self.process.stdin, flush=True)
        for line in iter(self.process.stdout.readline, ""):
            marks[line.strip()] = clocks()
            if "done" in marks:
                return [end - begin for begin, end in zip(marks.get("begin", marks["start"]), marks.get("end", marks["done"]))]
        raise failure(self.workspace, f"{self.name} has ended in the step {step}")
