"""Compares the processor time for a message with that of another build, and marks what costs over a tenth more.

All sides keep running, are warmed up, and take many short turns in random order. The ratios are of the totals, without the JIT compilers' time; a
cost above 1 means that ours is worse. Their 95 % intervals cover the machine's noise, but not what differs between two starts of a JVM. So our
launcher runs twice, and `control` is the ratio between those two. A mark may be noise if its interval reaches down to the control's difference.

The cost scenarios publish 1 KiB to a stream at its limit, with 32 or 512 in flight. The app scenarios are the steps of `run.sh kafka`, with each
build's own starter and server. The others are those of `run.sh load` and `cluster`.
"""
from __future__ import annotations

import argparse
import contextlib
import random
import sys
from functools import partial
from typing import Iterator

from compare import has_joined
from cost import verdict
from cost.build import Build, Turn, application_classpath
from cost.workloads import GROUPS, WORKLOADS, Starter, Workload
from servers import LoadGenerator, Workspace, add_selection, run_program, selected, wait_until
from steady.bench import WARM_UP_SECONDS, Bench
from steady.deployment import Deployment, Side
from steady.disk import write_back
from steady.tools import Tools


def command_line() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="run.sh cost", description=__doc__, epilog=f"scenarios: {', '.join(WORKLOADS)}")
    parser.add_argument("launcher", help="nats-server of another checkout, with its start caches")
    parser.add_argument("rounds", type=int, nargs="?", default=30, help="the turns of each side; %(default)s by default")
    parser.add_argument("--warm-up", type=float, default=WARM_UP_SECONDS, metavar="SECONDS",
                        help="of each side for the first scenario on its servers, and a third of it for each further one; %(default)s by default")
    add_selection(parser)
    return parser


@contextlib.contextmanager
def running_builds(size: int, tools: Tools, generator: LoadGenerator, options: argparse.Namespace) -> Iterator[list[Build]]:
    sides = [Side("ours", options.ours), Side("the control", options.ours), Side("the peer", options.launcher)]
    with contextlib.ExitStack() as running:
        deployments = [running.enter_context(Deployment(tools, side, size, secure=False)) for side in sides]
        for deployment in deployments:
            deployment.start()
            for member in deployment.members[1:]:
                wait_until(f"the routes of {deployment.side.name}", partial(has_joined, member.monitor, size), pause=0.1)
        yield [Build(Bench(deployment, options.scale), generator, options.java) for deployment in deployments]


def take_turns(workload: Workload, builds: list[Build], warm_up_seconds: float, rounds: int) -> list[list[Turn]]:
    """Returns the turns of each build."""
    workload.warm_up(builds, warm_up_seconds)
    for build in builds:
        write_back(build.deployment.folder)
    turns: dict[Build, list[Turn]] = {build: [] for build in builds}
    for _ in range(rounds):
        for build in random.sample(builds, len(builds)):
            turns[build].append(workload.turn(build))
    return list(turns.values())


def compare_builds(builds: list[Build], names: list[str], options: argparse.Namespace) -> None:
    for name in names:
        warm_up_seconds = options.warm_up if name == names[0] else options.warm_up / 3
        verdict.print_rows(name, *take_turns(WORKLOADS[name], builds, warm_up_seconds, options.rounds))


def main() -> None:
    ours, java, *arguments = sys.argv[1:]
    parser = command_line()
    options = parser.parse_args(arguments, argparse.Namespace(ours=ours, java=java))
    names = selected(parser, options, WORKLOADS)
    if any(isinstance(WORKLOADS[name], Starter) for name in names):
        for launcher in (ours, options.launcher):
            application_classpath(launcher)  # fails now, and not after the other scenarios
    with Workspace() as workspace:
        tools, generator = Tools(workspace.folder), LoadGenerator(workspace.folder)
        print(verdict.HEAD, flush=True)
        for size, workloads in GROUPS:
            if chosen := [name for name in workloads if name in names]:
                with running_builds(size, tools, generator, options) as builds:
                    compare_builds(builds, chosen, options)


if __name__ == "__main__":
    run_program("cost", main)
