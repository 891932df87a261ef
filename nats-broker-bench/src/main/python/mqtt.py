"""Compares the MQTT port of this server with that of a nats-server, and with Mosquitto.

qos0 and qos1 send 128 bytes from one publisher to one subscriber, which checks each message. They first run unmeasured on each server, then in turn;
the results are medians. `sessions` connects kept sessions with a QoS 1 subscription each, as many as a server takes in 60 s, and restarts the server.
They are back when each has received a message. `fleet` does that with 100,000, of which 15,000 are connected at a time, to stay within the usual
limit of open files. In `filters`, one client subscribes to 4,000 retained topics with a packet each. `qos2` counts the bytes that a server writes,
to files and sockets, for a message to a kept session. Each server syncs as it does by default: Mosquitto writes only when it stops.
"""
import argparse
import getpass
import os
import resource
import shutil
import statistics
import sys
import time
from functools import partial
from pathlib import Path

from compare import least_seconds, repeat
from mqtt_client import PUBLISH, SUBACK, MqttClient
from servers import HOST, TIMEOUT_SECONDS, Failure, LoadGenerator, Server, Workspace, add_selection, selected

MESSAGES = {"qos0": (1_000_000, 16_384), "qos1": (500_000, 512)}  # count and window
WARM_UP = 3
SESSIONS = 15_000
FLEET = 100_000
FILTERS = 4_000
SIDES = ["ours", "peer", "mosquitto"]
# By default, nats-server has room for 1,000 subscriptions with QoS 1.
NATS = """
listen: "{host}:-1"
jetstream {{ store_dir: "{folder}", limits {{ default_max_consumers: 1000000 }} }}
mqtt {{ listen: "{host}:{port}" }}
"""
# With the other servers' limit of messages in flight, and none for those that wait.
MOSQUITTO = """
listener {port} {host}
user {user}
allow_anonymous true
connection_messages false
persistence true
persistence_location {folder}/
max_inflight_messages 1024
max_queued_messages 0
"""
CONNECT = b"\x10\x0c\x00\x04MQTT\x04\x02\x00\x00\x00\x00"
ACCEPTED = b"\x20\x02\x00\x00"


class MqttServer(Server):
    """A server whose port is that of MQTT."""

    def __init__(self, workspace, executable, template):
        super().__init__(executable, workspace.folder, ())
        folder = Path(workspace.new_folder())
        file = folder / "server.conf"
        file.write_text(template.format(host=HOST, port=self.port, folder=folder, user=getpass.getuser()))
        self.command = [executable, "-c", str(file)]
        workspace.callback(self.kill)

    def is_ready(self, connection):
        connection.sendall(CONNECT)
        return connection.recv(len(ACCEPTED)) == ACCEPTED

    def restart(self):
        """Returns the seconds from exec to the first CONNACK."""
        self.process.terminate()
        self.process.wait(TIMEOUT_SECONDS)
        return self.start()


def messages(generator, servers, name, options):
    count, window = MESSAGES[name]
    arguments = f"{name} --msgs {max(16, int(count * options.scale))} --window {window}"
    rounds = [[repeat(partial(generator.run, [server], arguments), least_seconds(options.scale)) for server in servers]
              for _ in range(WARM_UP + options.rounds)]
    return [{"msg/s": statistics.median(each["msgs_per_sec"] for each in results),
             "processor, ns/msg": statistics.median(each["server_ns_per_msg"] for each in results)} for results in zip(*rounds[WARM_UP:])]


def sessions(generator, server, options):
    made = generator.run([server], f"subscribe --subs {max(2, int(SESSIONS * options.scale))} --idle {options.idle} --seconds 60")
    start = server.restart()
    try:
        resumed = generator.run([server], f"resume --subs {made['connections']} --msgs {made['sessions']} --seconds 120")
    except Failure as failure:  # the figures of the other servers still stand
        print(failure, file=sys.stderr)
        resumed = {"secs": float("nan")}
    server.kill()
    return {"subscribed": made["sessions"], "to subscribe, s": made["secs"], "each, KiB": made["kb_per_session"],
            "restart, s": start, "until back, s": start + resumed["secs"]}


def fleet(generator, server, options):
    count = max(2, int(FLEET * options.scale))
    waves = [f"--first {first} --subs {size} --msgs {size} --seconds 120"
             for first in range(0, count, SESSIONS) for size in [min(SESSIONS, count - first)]]
    subscribed = sum(generator.run([server], "subscribe " + wave)["sessions"] for wave in waves)
    begin = time.monotonic()
    server.process.terminate()
    server.process.wait(TIMEOUT_SECONDS)
    stop, begin = time.monotonic() - begin, time.monotonic()
    start = server.start()
    for wave in waves:
        generator.run([server], "resume " + wave)
    back = time.monotonic() - begin
    server.kill()
    return {"subscribed": subscribed, "stop, s": stop, "restart, s": start, "until back, s": back}


def state_topics(count):
    return [f"homeassistant/sensor/0x00158d00{number:08x}/temperature/state" for number in range(count)]


def filters(_, server, options):
    topics = state_topics(max(2, int(FILTERS * options.scale)))
    with MqttClient(server.port, "") as devices:
        devices.publish_retained(topics)
    rounds = []
    for number in range(1 + options.rounds):
        with MqttClient(server.port, f"home{number}") as client:
            begin = time.monotonic()
            client.subscribe(topics, 1)
            granted = sum(client.next(SUBACK)[2] == 1 for _ in topics)
            for _ in range(granted):
                client.next(PUBLISH)
            rounds.append(time.monotonic() - begin)
    return {"granted": granted, "the first time, s": rounds[0], "later, s": statistics.median(rounds[1:])}


def qos2(_, server, options):
    def written():
        return int(Path(f"/proc/{server.process.pid}/io").read_text().split("wchar:")[1].split()[0])

    figures = {}
    for count in 1, max(2, int(FILTERS / 2 * options.scale)):
        topics = [f"{count}/{topic}" for topic in state_topics(count)]
        with MqttClient(server.port, f"home{count}") as client, MqttClient(server.port, "") as device:
            client.subscribe(topics, 2)
            for _ in topics:
                client.next(SUBACK)
            sizes = []
            for _ in range(50):
                before = written()
                device.publish_once(topics[0])
                client.receive_once()
                sizes.append(written() - before)
            figures[f"{count} filters, bytes"] = statistics.median(sizes)
    return figures


SCENARIOS = {"sessions": sessions, "fleet": fleet, "filters": filters, "qos2": qos2}


def measure(generator, kinds, name, options):
    """The figures of each side, on new servers."""
    with Workspace() as workspace:
        servers = [MqttServer(workspace, *kind) for kind in kinds]
        for server in servers:
            server.start()
        if name in MESSAGES:
            return messages(generator, servers, name, options)
        return [SCENARIOS[name](generator, server, options) for server in servers]


def print_row(name, figure, cells):
    print(f"{name:<10}{figure:<20}" + "".join(f"{cell:>12}" for cell in cells), flush=True)


def main():
    ours, *arguments = sys.argv[1:]
    parser = argparse.ArgumentParser(prog="run.sh mqtt", description=__doc__)
    parser.add_argument("peer", help="the executable of a nats-server")
    parser.add_argument("rounds", type=int, nargs="?", default=3)
    parser.add_argument("--mosquitto", default=shutil.which("mosquitto", path=os.environ["PATH"] + ":/usr/sbin"), help="its executable")
    parser.add_argument("--sides", nargs="+", choices=SIDES, default=SIDES, help="these servers only")
    parser.add_argument("--idle", type=float, default=0, metavar="SECONDS", help="how long the sessions are idle before memory is read")
    add_selection(parser)
    options = parser.parse_args(arguments)
    names = selected(parser, options, [*MESSAGES, *SCENARIOS])
    if "mosquitto" in options.sides and not options.mosquitto:
        parser.error("mosquitto was not found: install it, name it with --mosquitto, or use --sides ours peer")
    kinds = {"ours": (ours, NATS), "peer": (options.peer, NATS), "mosquitto": (options.mosquitto, MOSQUITTO)}
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))

    with Workspace() as tools:
        generator = LoadGenerator(tools.folder, "mqttload")
        print_row("scenario", "", options.sides)
        for name in names:
            results = measure(generator, [kinds[side] for side in options.sides], name, options)
            for figure in results[0]:
                print_row(name, figure, [f"{each[figure]:,.{2 if each[figure] < 100 else 0}f}" for each in results])


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError) as problem:
        sys.exit(f"mqtt: {problem}")
