"""Compares this server with another one, as standalone servers or as clusters of three.

Both sides run at once, and each is idle while the other is measured. A scenario runs unmeasured on each, then alternately; the results are
medians. A round repeats the scenario until it has run for two seconds. `ns` is the CPU time per message of all servers of a side. A ratio above 1
means that ours is better.
"""
import argparse
import statistics
import sys
from functools import partial
from typing import NamedTuple, Optional

from servers import HOST, Failure, LoadGenerator, Workspace, add_selection, free_ports, page, selected, wait_until


class Scenario(NamedTuple):
    messages: int
    arguments: str  # of natsload; {second} is the port of the second server
    reads: Optional[str] = None  # the scenario that fills its stream
    waiters: int = 0  # how many publishers each wait for their acknowledgement

    def count(self, scale):
        return max(16, self.waiters, int(self.messages * scale))


SINGLE = {
    "pub16": Scenario(5_000_000, "pub --size 16"),
    "pub128": Scenario(4_000_000, "pub --size 128"),
    "pubsub128": Scenario(2_000_000, "pubsub --size 128"),
    "pubsub4k": Scenario(200_000, "pubsub --size 4096"),
    "fanout10": Scenario(300_000, "pubsub --subs 10 --size 128"),
    "manypubs": Scenario(1_000_000, "pubsub --pubs 8 --subs 2 --size 128"),
    "queue4": Scenario(1_000_000, "queue --subs 4 --size 128"),
    "request1": Scenario(30_000, "req --window 1 --size 16"),
    "request128": Scenario(300_000, "req --window 128 --size 16"),
    "jsfile": Scenario(400_000, "jspub --window 512 --size 128"),
    "jsfile1k": Scenario(200_000, "jspub --window 512 --size 1024"),
    "jspull": Scenario(200_000, "jspull", reads="jsfile1k"),
    "jsdedupe": Scenario(200_000, "jspub --window 512 --size 128 --dedupe"),
    "jsmem": Scenario(400_000, "jspub --window 512 --size 128 --storage memory"),
    "jssync1": Scenario(10_000, "jspub --window 1 --size 128", waiters=1),
    "jssync32": Scenario(60_000, "jspub --pubs 32 --window 1 --size 1024", waiters=32),
    "jsthreads32": Scenario(100_000, "jspub --window 32 --size 1024", waiters=32),
    "kvput": Scenario(200_000, "jspub --window 256 --size 128 --subjects {keys}"),
    "kvget": Scenario(200_000, "jsget --window 64 --subjects {keys}", reads="kvput"),
}
CLUSTER = {
    "route16": Scenario(2_000_000, "pubsub --size 16 --subport {second}"),
    "route128": Scenario(1_000_000, "pubsub --size 128 --subport {second}"),
    "route4k": Scenario(100_000, "pubsub --size 4096 --subport {second}"),
    "routefan10": Scenario(100_000, "pubsub --subs 10 --size 128 --subport {second}"),
    "routequeue4": Scenario(500_000, "queue --subs 4 --size 128 --subport {second}"),
    "routereq1": Scenario(10_000, "req --window 1 --size 16 --subport {second}"),
    "routereq128": Scenario(200_000, "req --window 128 --size 16 --subport {second}"),
    "r3file": Scenario(100_000, "jspub --window 512 --size 128 --replicas 3"),
    "r3file1k": Scenario(50_000, "jspub --window 512 --size 1024 --replicas 3"),
    "r3pull": Scenario(50_000, "jspull", reads="r3file1k"),
    "r3mem": Scenario(100_000, "jspub --window 512 --size 128 --storage memory --replicas 3"),
    "r3sync1": Scenario(2_000, "jspub --window 1 --size 128 --replicas 3", waiters=1),
    "r3sync32": Scenario(24_000, "jspub --pubs 32 --window 1 --size 1024 --replicas 3", waiters=32),
    "r3threads32": Scenario(30_000, "jspub --window 32 --size 1024 --replicas 3", waiters=32),
}
KEYS = 10_000
LEAST_SECONDS = 2
CLUSTER_SIZE = 3
MEMBER = """
server_name: {side}{number}
http: "{host}:{http}"
jetstream {{ store_dir: "{store}"{sync} }}
cluster {{ name: {side}, listen: "{host}:{route}", routes: [{routes}] }}
"""
COLUMNS = "{:<12}{:>12}{:>12}{:>7}{:>11}{:>11}{:>7}{:>20}{:>20}"


def start_single(workspace, executable, side, sync):
    configuration = f"jetstream {{ {sync} }}" if sync else None
    server = workspace.server(executable, "-js", "-sd", workspace.new_folder(), configuration=configuration)
    server.start()
    return [server]


def start_cluster(workspace, executable, side, sync, size=CLUSTER_SIZE):
    ports = free_ports(2 * size)
    monitors, listeners = ports[:size], ports[size:]
    routes = ", ".join(f'"nats-route://{HOST}:{port}"' for port in listeners)
    servers = []
    for number, (http, route) in enumerate(zip(monitors, listeners)):
        text = MEMBER.format(side=side, number=number, host=HOST, http=http, route=route, routes=routes,
                             store=workspace.new_folder(), sync=sync and ", " + sync)
        servers.append(workspace.server(executable, configuration=text))
        servers[-1].start()
    wait_until(f"routes and a JetStream leader of {executable}", lambda: all(has_joined(each, size) for each in monitors), pause=0.1)
    return servers


def has_joined(monitor, size):
    peers = {route["remote_id"] for route in page(monitor, "/routez").get("routes") or []}
    return (len(peers) == size - 1
            and page(monitor, "/jsz").get("meta_cluster", {}).get("leader")
            and page(monitor, "/healthz").get("status") == "ok")


def run(generator, servers, scenario, scale):
    arguments = scenario.arguments.format(second=servers[1 % len(servers)].port, keys=max(2, int(KEYS * min(scale, 1))))
    return generator.run(servers, f"{arguments} --msgs {scenario.count(scale)} --seconds 60")


def least_seconds(scale):
    """How long a measurement lasts at least. A trial run is shorter."""
    return LEAST_SECONDS if scale >= 1 else 0


def repeat(run_once, seconds):
    """Repeats a run of a load generator until it has been timed for so long. Each figure is the mean of the runs."""
    runs = [run_once()]
    while sum(each["secs"] for each in runs) < seconds:
        runs.append(run_once())
    means = {key: statistics.mean(each[key] for each in runs) for key in ("server_ns_per_msg", "p50_us", "p99_us") if key in runs[0]}
    return {**means, "msgs_per_sec": statistics.harmonic_mean([each["msgs_per_sec"] for each in runs])}


def measure(generator, sides, scenario, options):
    """The results of each side, without those of the warm-up."""
    seconds = least_seconds(options.scale) if options.warm_up else 0  # without a warm-up, only the first messages are of interest
    rounds = [[repeat(partial(run, generator, side, scenario, options.scale), seconds) for side in sides]
              for _ in range(options.warm_up + options.rounds)]
    return list(zip(*rounds[options.warm_up:]))


def print_row(name, results):
    def medians(key):
        return [statistics.median(result.get(key, 0) for result in side) for side in results]

    def ratio(dividend, divisor):
        return f"{dividend / divisor:.2f}" if dividend and divisor else "-"

    def latencies(key):
        return "{:,.0f} / {:,.0f}".format(*medians(key)) if key in results[0][0] else "-"

    rate, peer_rate = medians("msgs_per_sec")
    cost, peer_cost = medians("server_ns_per_msg")
    print(COLUMNS.format(name, f"{rate:,.0f}", f"{peer_rate:,.0f}", ratio(rate, peer_rate), f"{cost:,.0f}", f"{peer_cost:,.0f}",
                         ratio(peer_cost, cost), latencies("p50_us"), latencies("p99_us")), flush=True)


def main():
    kind, ours, *arguments = sys.argv[1:]
    scenarios, start = {"load": (SINGLE, start_single), "cluster": (CLUSTER, start_cluster)}[kind]
    parser = argparse.ArgumentParser(prog=f"run.sh {kind}", description=__doc__)
    parser.add_argument("peer", help="the executable to compare with")
    parser.add_argument("rounds", type=int, nargs="?", default=3)
    parser.add_argument("--warm-up", type=int, default=3, metavar="ROUNDS", help="rounds that are not measured; 0 shows a server's first messages")
    parser.add_argument("--sync-always", action="store_true", help="sync_interval: always on both sides")
    add_selection(parser)
    options = parser.parse_args(arguments)
    names = selected(parser, options, scenarios)
    sync = "sync_interval: always" if options.sync_always else ""

    with Workspace() as workspace:
        generator = LoadGenerator(workspace.folder)
        sides = [start(workspace, ours, "ours", sync), start(workspace, options.peer, "peer", sync)]
        print(COLUMNS.format("scenario", "ours msg/s", "peer msg/s", "ratio", "ours ns", "peer ns", "ratio",
                             "p50 us, ours / peer", "p99 us, ours / peer"))
        for previous, name in zip([None] + names, names):
            scenario = scenarios[name]
            if scenario.reads not in (None, previous):
                for side in sides:
                    run(generator, side, scenarios[scenario.reads], options.scale)
            print_row(name, measure(generator, sides, scenario, options))


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError) as problem:
        sys.exit(f"compare: {problem}")
