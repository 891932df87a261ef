"""Measures servers as production runs them: at a fixed rate, written and read at once, with limits, TLS and permissions.

The loop is open: latency counts from the time at which a message was due. Messages have 1 KiB unless a scenario says otherwise. Each must have
arrived intact 10 s after the end, or the exit status is 1. One side runs at a time, and the machine must be quiet.

  ack, e2e          until the acknowledgement; until the delivery to a pull consumer, which acknowledges it
  late              the generator's own delay at p99, which is part of both
  us/msg, jit       the processor time of all servers for a message, without their JIT compilers; that of the compilers
  MiB, MB/s, syncs  resident memory, and what is written and synced a second, of the busiest server; nats-server's syncs are the device's flushes
  IOPS, ops/msg     reads and writes of the whole device, divided by the servers: a second, and for a message
  % gp3             the share of such a volume's 3,000 IOPS or 125 MB/s

Below a row are its worst stalls, with the JVM's pauses and the slow disk calls of that moment. A run at 1,000 a second needs a minute to meet a
checkpoint. In `rolling`, an e2e of 5 s is the consumer's ack_wait, for a delivery to a connection that was closing. The costs for a message mean
nothing if a side cannot keep up. Three servers fill two cores even at 1,000 a second, so their latencies are upper bounds there.
"""
from __future__ import annotations

import argparse
import json
import shutil
import subprocess
import sys
from pathlib import Path

from servers import Failure, Workspace, add_selection, run_program, selected
from steady import Results, Row, table
from steady.bench import SECONDS, WARM_UP_SECONDS, Bench
from steady.deployment import Deployment, Side
from steady.disk import synced_writes
from steady.plot import write_plot
from steady.scenarios import GROUPS, SCENARIOS, Group
from steady.tools import Tools


def command_line() -> argparse.ArgumentParser:
    scenarios = "".join(f"\n  {name:<12}{scenario.description}" for name, scenario in SCENARIOS.items())
    parser = argparse.ArgumentParser(prog="run.sh steady", description=__doc__, epilog=f"scenarios:{scenarios}",
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("peer", help="the executable of nats-server")
    parser.add_argument("--sides", default="ours,nats-server", metavar="SIDE,SIDE",
                        help="of ours, nats-server, ours-paused (with read_pause: 1ms), nats-server-sync (with sync_interval: always) and "
                             "NAME=LAUNCHER; the first two by default")
    parser.add_argument("--seconds", type=float, default=SECONDS, help="of each measurement; %(default)s by default")
    parser.add_argument("--warm-up", type=float, default=WARM_UP_SECONDS, metavar="SECONDS", help="%(default)s by default")
    parser.add_argument("--sync-delay", type=float, default=0, metavar="MS", help="makes each sync of a JVM that much slower")
    parser.add_argument("--plain", action="store_true", help="leaves out TLS and the user")
    parser.add_argument("--json", type=Path, metavar="FILE", help="saves all figures, from which run.sh plot can draw")
    parser.add_argument("--plot", type=Path, metavar="FILE", help="draws latency by percentile, as SVG")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="saves the logs of the servers and of their collectors")
    add_selection(parser)
    return parser


def side_of(argument: str, options: argparse.Namespace) -> Side:
    name, _, launcher = argument.partition("=")
    executable = launcher or {"ours": options.ours, "ours-paused": options.ours, "nats-server": options.peer, "nats-server-sync": options.peer}.get(name)
    if not executable:
        raise Failure(f"there is no side {name}; choose from ours, ours-paused, nats-server, nats-server-sync and NAME=LAUNCHER")
    if not shutil.which(executable):
        raise Failure(f"the side {name} needs an executable, which {executable} is not")
    side = Side(name, executable, syncs_always=name == "nats-server-sync", sync_delay_ms=options.sync_delay,
                settings='read_pause: "1ms"\n' if name == "ours-paused" else "")
    if side.syncs_always and side.sync_delay_ms:
        raise Failure("--sync-delay does not reach nats-server-sync: leave out one of them")
    return side


def has_failed(row: Row) -> bool:
    return bool(row.get("failed") or row.get("missing"))


def measure(name: str, bench: Bench) -> Row:
    deployment = bench.deployment
    try:
        if not any(deployment.processes):
            deployment.start()
        return {**SCENARIOS[name].measure(bench), "servers": len(deployment.members), "tls": bool(deployment.login)}
    except (Failure, OSError, subprocess.TimeoutExpired) as problem:
        return {"failed": f"failed: {problem}"}


class Run:
    def __init__(self, tools: Tools, options: argparse.Namespace) -> None:
        self.tools, self.options = tools, options
        self.results: Results = {}

    def measure_group(self, group: Group, side: Side, names: list[str]) -> None:
        """After a failure it goes on with new servers, since the old ones may still be working off their messages."""
        left, options = [name for name in group.scenarios if name in names], self.options
        while left:
            with Deployment(self.tools, side, group.servers, group.secure and not options.plain) as deployment:
                if options.keep:
                    deployment.callback(deployment.copy_logs, options.keep / f"{side.name}-{left[0]}")
                left = self._measure_until_failure(Bench(deployment, options.scale, options.seconds, options.warm_up), left)

    def report(self, scenario: str, side: str, row: Row) -> None:
        table.print_row(scenario, side, row)
        self.results.setdefault(scenario, {})[side] = row
        if self.options.json:
            self.options.json.write_text(json.dumps(self.results))

    def _measure_until_failure(self, bench: Bench, names: list[str]) -> list[str]:
        """Returns the scenarios that are left."""
        for done, name in enumerate(names, 1):
            row = measure(name, bench)
            self.report(name, bench.deployment.side.name, row)
            if has_failed(row):
                return names[done:]
        return []


def main() -> int:
    parser = command_line()
    options = parser.parse_args(sys.argv[2:], argparse.Namespace(ours=sys.argv[1]))
    names = selected(parser, options, SCENARIOS)
    sides = [side_of(each, options) for each in options.sides.split(",")]
    with Workspace() as workspace:
        run = Run(Tools(workspace.folder), options)
        table.print_head()
        run.report("floor", "disk", synced_writes(workspace.folder, max(10, int(1000 * options.scale))))
        for group in GROUPS:
            for side in sides:
                run.measure_group(group, side, names)
    if options.plot:
        write_plot(options.plot, [run.results], names)
    return int(any(has_failed(row) for rows in run.results.values() for row in rows.values()))


if __name__ == "__main__":
    run_program("steady", main)
