"""Lets streams, consumers and connections come and go on three servers, and fails unless their memory is level in the end."""
import argparse
import contextlib
import itertools
import json
import os
import statistics
import subprocess
import sys
import time
from pathlib import Path

from compare import start_cluster
from servers import Client, Failure, Workspace

SAMPLES = 20
MESSAGES = 10
PAYLOAD = "x" * 256
# So many visits overlap.
VISITS_OPEN = 8
# The first third is the warm-up. From the second to the last third, a median may grow by this many MiB.
GROWTH_ALLOWED = {"live heap": 3, "resident": 20}


def call(client, subject, body=None):
    response = client.request(subject, "" if body is None else json.dumps(body))
    if "error" in response:
        raise Failure(f"{subject}: {response['error']}")
    return response


class Visit:
    """A connection with a stream and two consumers of its own. Its number selects the server, the storage and the replicas."""

    def __init__(self, number, servers):
        self.name = f"VISIT{number}"
        self.client = Client(servers[number % len(servers)])
        self.client.send(f"SUB pushed.{self.name} 1\r\nSUB pulled.{self.name}.* workers 2\r\n".encode())
        call(self.client, f"$JS.API.STREAM.CREATE.{self.name}",
             {"name": self.name, "subjects": [f"visit.{self.name}.*"],
              "storage": "memory" if number % 5 == 0 else "file", "num_replicas": 1 if number % 4 == 0 else 3,
              "compression": "s2" if number % 10 == 1 else "none"})
        self._add_consumer("pull", durable_name="pull", ack_policy="explicit")
        self._add_consumer("push", deliver_subject=f"pushed.{self.name}", ack_policy="none", inactive_threshold=60 * 10**9)

    def _add_consumer(self, name, **config):
        call(self.client, f"$JS.API.CONSUMER.CREATE.{self.name}.{name}", {"stream_name": self.name, "config": {"name": name, **config}})

    def work(self):
        for key in range(MESSAGES):
            call(self.client, f"visit.{self.name}.{key}", PAYLOAD)
        call(self.client, "steady", PAYLOAD)
        inbox = f"pulled.{self.name}.1"
        self.client.send(f"PUB $JS.API.CONSUMER.MSG.NEXT.{self.name}.pull {inbox} {len(str(MESSAGES))}\r\n{MESSAGES}\r\n".encode())
        acks = [self.client.next_message(sid=2).reply for _ in range(MESSAGES)]
        self.client.send("".join(f"PUB {ack} 0\r\n\r\n" for ack in acks).encode())

    def end(self):
        call(self.client, f"$JS.API.CONSUMER.DELETE.{self.name}.pull")
        call(self.client, f"$JS.API.STREAM.DELETE.{self.name}")
        self.client.close()


def live_heap_mib(server):
    """The histogram counts what a full collection leaves."""
    jcmd = Path(os.readlink(f"/proc/{server.process.pid}/exe")).with_name("jcmd")
    if not jcmd.exists():
        raise Failure(f"{jcmd} is missing: set JAVA_HOME to a JDK")
    done = subprocess.run([jcmd, "-J-XX:TieredStopAtLevel=1", str(server.process.pid), "GC.class_histogram"], capture_output=True, text=True)
    if done.returncode != 0:
        raise Failure(f"{jcmd}: {done.stdout}{done.stderr}")
    return int(done.stdout.split()[-1]) / 2**20


def sample(servers):
    # Resident memory comes first, because the collection may shrink it.
    return {"resident": [server.resident_mib() for server in servers], "live heap": [live_heap_mib(server) for server in servers]}


def soak(servers, seconds, rate):
    with contextlib.closing(Client(servers[0])) as client:
        call(client, "$JS.API.STREAM.CREATE.STEADY", {"name": "STEADY", "subjects": ["steady"], "num_replicas": 3, "max_msgs": 100})
    begin, visits, samples = time.monotonic(), [], []
    print(f"{'minute':>6}{'visits':>8}{'live heap, MiB':>21}{'resident, MiB':>21}{'cores':>7}", flush=True)
    for number in itertools.count(1):
        visits.append(Visit(number, servers))
        visits[len(visits) // 2].work()
        if len(visits) > VISITS_OPEN:
            visits.pop(0).end()
        elapsed = time.monotonic() - begin
        if elapsed >= seconds * (len(samples) + 1) / SAMPLES:
            samples.append(sample(servers))
            figures = "".join(f"{mib:7.1f}" for kind in GROWTH_ALLOWED for mib in samples[-1][kind])
            print(f"{elapsed / 60:6.1f}{number:8}{figures}{sum(server.cpu_seconds() for server in servers) / elapsed:7.2f}", flush=True)
        if len(samples) == SAMPLES:
            return samples
        time.sleep(max(0, begin + number / rate - time.monotonic()))


def is_level(samples):
    level, third = True, len(samples) // 3
    for kind, allowed in GROWTH_ALLOWED.items():
        series = zip(*(each[kind] for each in samples))
        growth = max(statistics.median(mib[-third:]) - statistics.median(mib[-2 * third:-third]) for mib in series)
        print(f"{kind}: grew by at most {growth:.1f} MiB from the second to the last third; {allowed} are allowed")
        level &= growth <= allowed
    return level


def main():
    executable, *arguments = sys.argv[1:]
    parser = argparse.ArgumentParser(prog="run.sh soak", description=__doc__)
    parser.add_argument("minutes", type=float, nargs="?", default=60)
    parser.add_argument("--rate", type=float, default=1, help="visits a second, each with a connection, a stream and two consumers")
    options = parser.parse_args(arguments)
    if options.minutes <= 0 or options.rate <= 0:
        parser.error(f"the minutes ({options.minutes}) and the rate ({options.rate}) must be above 0")
    with Workspace() as workspace:
        samples = soak(start_cluster(workspace, executable, "soak", ""), 60 * options.minutes, options.rate)
    if not is_level(samples):
        raise Failure("memory is not level")


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError) as problem:
        sys.exit(f"soak: {problem}")
