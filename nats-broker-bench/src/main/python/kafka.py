"""Compares a Spring application on this server with an application on Apache Kafka. Each writes one ordered log, and reads it.

All sides run at once, and take turns in each round, after rounds that are not measured; the results are medians. `server` and `app` are the
CPU time per message in ns, of all servers and of the application. Kafka's defaults do not sync; `kafka-sync` syncs before each acknowledgement, as
ours does. `kafka-share` reads with a share group, which tracks single messages as ours does. `ours-8000` reads with that prefetch. Kafka comes from Maven Central, in the version of its
client on the class path. In the step `one` a thread waits for each acknowledgement, and in `threads` 32 do. A step is repeated until it has run for two
seconds. Reading is timed without the reader's startup, its final commit and its shutdown. `--scale 2` should change no rate by more than a fifth.
"""
import argparse
import contextlib
import os
import re
import socket
import statistics
import subprocess
import sys
import time
from pathlib import Path

from application import Application, failure, start
from compare import least_seconds, start_cluster, start_single
from processor import cpu_seconds
from servers import HOST, Failure, Workspace, add_selection, free_ports, selected, wait_until

SIDES = ["kafka", "kafka-sync", "kafka-share", "ours", "ours-8000"]
WARM_UP = 4
STEPS = ["write", "read", "each", "one", "threads"]
MESSAGES = 500_000
BYTES = 256_000_000
SINGLE_MESSAGES = 1_000
MESSAGES_OF_THREADS = 16_000
COLUMNS = "{:<12}{:<8}{:>12}{:>12}{:>12}"
POM = """<project><modelVersion>4.0.0</modelVersion><groupId>bench</groupId><artifactId>kafka</artifactId><version>1</version><dependencies>
<dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>{version}</version></dependency>
</dependencies></project>"""
BROKER = """
process.roles=broker,controller
node.id={number}
controller.quorum.voters={voters}
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://{host}:{port},CONTROLLER://{host}:{controller}
advertised.listeners=PLAINTEXT://{host}:{port}
log.dirs={store}
min.insync.replicas={quorum}
offsets.topic.replication.factor={replicas}
offsets.topic.num.partitions=1
share.coordinator.state.topic.replication.factor={replicas}
share.coordinator.state.topic.min.isr={quorum}
share.coordinator.state.topic.num.partitions=1
"""


def kafka_libraries(classpath):
    version = re.search(r"kafka-clients-([^/:]+)\.jar", classpath)[1]
    folder = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / "nats-broker" / f"kafka-{version}"
    if not (folder / "lib").exists():
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "pom.xml").write_text(POM.format(version=version))
        subprocess.run(["mvn", "-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=download"], cwd=folder, check=True, stdout=sys.stderr)
        (folder / "download").rename(folder / "lib")
    return f"{folder}/lib/*"


def start_kafka(workspace, options, libraries, syncs):
    """Returns the processes, and the port of the first."""
    ports = free_ports(2 * options.servers)
    clients, controllers = ports[:options.servers], ports[options.servers:]
    voters = ",".join(f"{number}@{HOST}:{port}" for number, port in enumerate(controllers))
    brokers = []
    for number, (port, controller) in enumerate(zip(clients, controllers)):
        store, settings = Path(workspace.new_folder()), workspace.folder / f"{number}.properties"
        (store / "meta.properties").write_text(f"version=1\nnode.id={number}\ncluster.id=bmF0cy1icm9rZXItYmVuYw\n")
        settings.write_text(BROKER.format(number=number, voters=voters, host=HOST, port=port, controller=controller, store=store,
                                          quorum=options.replicas // 2 + 1, replicas=options.replicas)
                            + ("log.flush.interval.messages=1\n" if syncs else ""))
        brokers.append(start(workspace, [options.java, "-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-cp", libraries, "kafka.Kafka", settings]))

    def listens(port):
        if any(broker.poll() is not None for broker in brokers):
            raise failure(workspace, "a Kafka broker has ended")
        with socket.socket() as probe:
            return probe.connect_ex((HOST, port)) == 0

    wait_until("Kafka's brokers", lambda: all(map(listens, clients)), pause=0.1)
    return brokers, clients[0]


def start_side(workspace, side, options):
    """Returns the processes of the servers, and the application."""
    if side.startswith("ours"):
        servers = start_single(workspace, options.ours, "ours", "") if options.servers == 1 else start_cluster(workspace, options.ours, "ours", "", options.servers)
        processes, port = [server.process for server in servers], servers[0].port
        classpath, application, properties = options.classpath, "LogApp", [f"--{each}" for each in options.property]
        if side == "ours-8000":
            properties.append("--nats.jetstream.listener.prefetch=8000")
        if options.partitions > 1:
            declaration = {"subjects": "log.{key}", "partition-by": "key", "partitions": options.partitions, "replicas": options.replicas}
            properties += [f"--nats.jetstream.streams.LOG.{name}={value}" for name, value in declaration.items()]
    else:
        libraries = kafka_libraries(options.classpath)
        processes, port = start_kafka(workspace, options, libraries, syncs=side == "kafka-sync")
        classpath, properties = f"{options.classpath.split(':')[0]}:{libraries}", [str(options.partitions)]
        application = "KafkaShareLog" if side == "kafka-share" else "KafkaLog"
    return processes, Application(workspace, options.java, classpath, application, f"{HOST}:{port}", str(options.replicas), *properties)


class Side:
    """The servers of one system, and its application."""

    def __init__(self, workspace, name, options):
        self.name, self.size, self.least_seconds = name, options.size, least_seconds(options.scale)
        self.servers, self.application = start_side(workspace, name, options)

    def round(self, log, counts):
        """For each step: messages a second, and ns per message of all servers, of the application, and of each server from the busiest down."""
        os.sync()  # what another side has left in the page cache
        self.application.run("create", log)
        figures, written = {}, 0
        if "write" in counts and not self._has("write"):
            written = counts["write"]
            self.application.run("write", log, written, self.size)
        for step, count in counts.items():
            if self._has(step):
                messages, (seconds, of_application, *of_servers) = self._repeat(step, log, written if step in ("read", "each") else count)
                written += messages if step == "write" else 0
                costs = sum(of_servers), of_application, *sorted(of_servers, reverse=True)
                figures[step] = messages / seconds, *(each * 1e9 / messages for each in costs)
        self.application.run("delete", log)
        return figures

    def _has(self, step):
        """A share group has one way to read, and changes nothing for a producer. A sync changes nothing for a reader, nor a prefetch for a writer."""
        steps = {"kafka-share": ["read"], "kafka-sync": ["write", "one", "threads"], "ours-8000": ["read", "each"]}
        return step in steps.get(self.name, STEPS)

    def _repeat(self, step, log, count):
        """Returns the number of messages, and how far the clocks have moved."""
        passes = []
        while not passes or sum(each[0] for each in passes) < self.least_seconds:
            passes.append(self.application.run(step, log, count, self.size, self._clocks))
            if step in ("read", "each"):
                self.application.run("rewind", log)
        return count * len(passes), [sum(each) for each in zip(*passes)]

    def _clocks(self):
        return time.monotonic(), cpu_seconds(self.application.process), *map(cpu_seconds, self.servers)


def main():
    parser = argparse.ArgumentParser(prog="run.sh kafka", description=__doc__)
    parser.add_argument("rounds", type=int, nargs="?", default=3)
    parser.add_argument("--replicas", type=int, choices=[1, 3], default=1)
    parser.add_argument("--servers", type=int, help="as many as replicas by default")
    parser.add_argument("--partitions", type=int, default=1, help="with more than one, the messages have 1,000 keys")
    parser.add_argument("--size", type=int, default=128, metavar="BYTES", help="of a message")
    parser.add_argument("--property", action="append", default=[], metavar="NAME=VALUE", help="of the Spring application")
    parser.add_argument("--warm-up", type=int, default=WARM_UP, metavar="ROUNDS", help="rounds that are not measured; %(default)s by default")
    parser.add_argument("--steps", default=",".join(STEPS), metavar="NAME,NAME", help="reading needs write; %(default)s by default")
    add_selection(parser)
    ours, java, classpath, *arguments = sys.argv[1:]
    options = parser.parse_args(arguments, argparse.Namespace(ours=ours, java=java, classpath=classpath))
    options.servers = options.servers or options.replicas
    names = selected(parser, options, SIDES)
    many = max(1, int(options.scale * min(MESSAGES, BYTES // options.size)))
    counts = {"write": many, "read": many, "each": many, "one": max(1, int(options.scale * SINGLE_MESSAGES)),
              "threads": max(1, int(options.scale * min(MESSAGES_OF_THREADS, BYTES // options.size)))}
    steps = options.steps.split(",")
    if not set(steps) <= set(STEPS) or ({"read", "each"} & set(steps) and "write" not in steps):
        parser.error(f"the steps {options.steps} must be among {', '.join(STEPS)}, and include write if they read")
    counts = {step: counts[step] for step in STEPS if step in steps}

    with contextlib.ExitStack() as running:
        sides = [Side(running.enter_context(Workspace()), name, options) for name in names]
        rounds = [[side.round(f"L{number}", counts) for side in sides] for number in range(options.warm_up + options.rounds)]

    print(COLUMNS.format("side", "step", "messages/s", "server", "app"))
    for name, results in zip(names, zip(*rounds[options.warm_up:])):
        for step in results[0]:
            medians = [f"{statistics.median(figures):,.0f}" for figures in zip(*(result[step] for result in results))]
            print(COLUMNS.format(name, step, *medians), "  each server: " + " ".join(medians[3:]) if options.servers > 1 else "")


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError, subprocess.CalledProcessError) as problem:
        sys.exit(f"kafka: {problem}")
