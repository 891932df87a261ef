"""Measures how long a stream takes to reach a distant server, as a new replica or by a move, beside another kind of server."""
from __future__ import annotations

import argparse
import contextlib
import json
import queue
import secrets
import socket
import statistics
import threading
import time
from typing import Callable, NamedTuple

from servers import HOST, Client, Failure, Server, Workspace, add_selection, free_ports, page, run_program, selected, wait_until

NAMES = ("near1", "near2", "far")
STREAM_BYTES = 500_000_000
LINE_BYTES_PER_SECOND = 125_000_000


class Scenario(NamedTuple):
    message_bytes: int
    replicas: int
    update: dict


REPLICA = {"num_replicas": 3, "placement": None}
SCENARIOS = {
    "replica100k": Scenario(100_000, 2, REPLICA),
    "replica1k": Scenario(1_000, 2, REPLICA),
    "move100k": Scenario(100_000, 1, {"placement": {"tags": ["far"]}}),
}


def in_background(job: Callable, *arguments: object) -> None:
    threading.Thread(target=job, args=arguments, daemon=True).start()


class Line:
    """Forwards connections to a port, with half a round trip in each direction, at a gigabit a second."""

    def __init__(self, target: int, round_trip: float) -> None:
        self.target, self.delay = target, round_trip / 2
        self.listener = socket.create_server((HOST, free_ports(1)[0]))
        self.port = self.listener.getsockname()[1]
        in_background(self._accept)

    def close(self) -> None:
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                near, far = self.listener.accept()[0], socket.socket()
                if far.connect_ex((HOST, self.target)) != 0:
                    near.close()
                    far.close()
                    continue
                for source, target in (near, far), (far, near):
                    target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    in_transit: queue.SimpleQueue = queue.SimpleQueue()
                    in_background(self._read, source, in_transit)
                    in_background(self._write, in_transit, target)

    def _read(self, source: socket.socket, in_transit: queue.SimpleQueue) -> None:
        sent_at = 0.0
        with contextlib.suppress(OSError):
            while data := source.recv(256 << 10):
                sent_at = max(sent_at, time.monotonic()) + len(data) / LINE_BYTES_PER_SECOND
                in_transit.put((sent_at + self.delay, data))
        in_transit.put(None)

    @staticmethod
    def _write(in_transit: queue.SimpleQueue, target: socket.socket) -> None:
        with contextlib.suppress(OSError):
            for arrival, data in iter(in_transit.get, None):
                time.sleep(max(0.0, arrival - time.monotonic()))
                target.sendall(data)
            target.shutdown(socket.SHUT_RDWR)


def start_cluster(workspace: Workspace, executable: str, round_trip: float) -> tuple[Server, int]:
    """Returns a near server, and the monitoring port of the far one."""
    routes, monitors = free_ports(3), free_ports(3)
    # The advertised port takes no connections, so that the servers use only the configured routes.
    closed = workspace.enter_context(socket.socket())
    closed.bind((HOST, 0))
    lines = [workspace.enter_context(contextlib.closing(Line(port, round_trip))) for port in routes]
    servers = []
    for name, route, monitor in zip(NAMES, routes, monitors):
        ports = [line.target if (name == "far") == (other == "far") else line.port for other, line in zip(NAMES, lines)]
        cluster = {"name": "bench", "listen": f"{HOST}:{route}", "advertise": f"{HOST}:{closed.getsockname()[1]}",
                   "routes": [f"nats://{HOST}:{port}" for port in ports]}
        options = {"server_name": name, "server_tags": [name.rstrip("12")], "http": f"{HOST}:{monitor}",
                   "jetstream": {"store_dir": workspace.new_folder()}, "cluster": cluster}
        servers.append(workspace.server(executable, configuration=json.dumps(options)))
        servers[-1].start()
    wait_until("a cluster", lambda: all(page(monitor, "/healthz").get("status") == "ok" for monitor in monitors), 0.1)
    return servers[0], monitors[2]


def api(client: Client, subject: str, body: dict | None = None) -> dict:
    return client.request(f"$JS.API.STREAM.{subject}", json.dumps(body) if body else "")


def fill(client: Client, stream: str, count: int, size: int) -> None:
    payload = secrets.token_hex(size // 2)  # nats-server would compress a repeated character
    message = f"PUB {stream} {len(payload)}\r\n{payload}\r\n".encode()
    burst = max(1, 2_000_000 // size)
    for sent in range(0, count, burst):
        client.send(message * (min(burst, count - sent) - 1))
        if "error" in (ack := client.request(stream, payload)):
            raise Failure(f"a publish has failed: {ack}")


def messages_at(monitor: int, stream: str) -> int:
    accounts = page(monitor, "/jsz?streams=true").get("account_details") or []
    return sum(each["state"]["messages"] for account in accounts for each in account.get("stream_detail") or [] if each["name"] == stream)


def copy(client: Client, far_monitor: int, stream: str, scenario: Scenario, count: int) -> float:
    """The seconds from the update until the far server has all messages."""
    config = {"name": stream, "num_replicas": scenario.replicas, "placement": {"tags": ["near"]}}
    wait_until("the stream", lambda: "error" not in api(client, f"CREATE.{stream}", config), 0.5)
    fill(client, stream, count, scenario.message_bytes)
    begin = time.monotonic()
    if "error" in (answer := api(client, f"UPDATE.{stream}", {**config, **scenario.update})):
        raise Failure(f"the update has failed: {answer}")
    wait_until("the copy", lambda: messages_at(far_monitor, stream) == count, 0.1)
    seconds = time.monotonic() - begin
    wait_until("the deletion", lambda: "error" not in api(client, f"DELETE.{stream}"), 0.5)
    return seconds


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server")
    parser.add_argument("peer")
    parser.add_argument("rounds", nargs="?", type=int, default=3)
    parser.add_argument("--round-trip", type=float, default=80, metavar="MS")
    add_selection(parser)
    options = parser.parse_args()
    names = selected(parser, options, SCENARIOS)
    with Workspace() as workspace:
        clusters = [start_cluster(workspace, executable, options.round_trip / 1000) for executable in (options.server, options.peer)]
        print("| scenario | seconds | seconds, peer | ratio |\n| --- | --- | --- | --- |")
        for name in names:
            scenario = SCENARIOS[name]
            count = max(1, int(options.scale * STREAM_BYTES / scenario.message_bytes))
            times: tuple[list[float], list[float]] = [], []
            for number in range(options.rounds):
                for (near, far_monitor), own in zip(clusters, times):
                    with contextlib.closing(Client(near)) as client:
                        own.append(copy(client, far_monitor, f"{name}-{number}", scenario, count))
            ours, theirs = map(statistics.median, times)
            print(f"| {name} | {ours:.1f} | {theirs:.1f} | {ours / theirs:.2f} |", flush=True)
    return 0


if __name__ == "__main__":
    run_program("distance", main)
