"""Measures the startup time and memory of this server. Each round has a new server; the results are medians, with their range."""
import argparse
import json
import statistics
import sys
import time

from servers import HOST, TIMEOUT_SECONDS, Client, Failure, LoadGenerator, Workspace, add_selection, free_ports, page, selected, wait_until

# Long enough for the server to notice that it is idle, and to release memory.
IDLE_SECONDS = 30


class Scenarios:
    """Each scenario returns its measurements by name."""

    def __init__(self, executable, workspace, generator, scale):
        self.executable = executable
        self.workspace = workspace
        self.generator = generator
        self.scale = scale

    def _scaled(self, count):
        return max(2, int(count * self.scale))

    def _server(self, *flags, configuration=None):
        return self.workspace.server(self.executable, *flags, configuration=configuration)

    def _started(self, *flags):
        server = self._server(*flags)
        server.start()
        return server

    @staticmethod
    def _start_figures(server):
        return {"to INFO, s": server.start(), "processor, s": server.cpu_seconds(), "resident, MiB": server.resident_mib()}

    def _idle_mib(self, server):
        time.sleep(IDLE_SECONDS * min(self.scale, 1))
        return server.resident_mib()

    def _stream_figures(self, messages, options=""):
        """Fills a stream, kills the server, and starts it again."""
        server = self._started("-js", "-sd", self.workspace.new_folder())
        self.generator.run([server], f"jspub --window 512 --size 128 --msgs {messages} {options} --seconds {TIMEOUT_SECONDS}")
        figures = {"processor, s": server.cpu_seconds(), "resident, MiB": server.resident_mib()}
        server.kill()
        figures["restart, s"] = server.start()
        stored = Client(server).request("$JS.API.STREAM.INFO.BENCH").get("state", {}).get("messages")
        if stored != messages:
            raise Failure(f"the stream has {stored} of {messages} messages after the restart")
        return figures

    def start(self):
        return self._start_figures(self._server())

    def jetstream(self):
        return self._start_figures(self._server(configuration=f'jetstream {{ store_dir: "{self.workspace.new_folder()}" }}'))

    def actuator(self):
        monitor = free_ports(1)[0]
        server = self._started("-m", str(monitor))
        wait_until("/varz", lambda: page(monitor, "/varz"))
        begin, cpu = time.monotonic(), server.cpu_seconds()
        if not page(monitor, "/actuator/health"):
            raise Failure("/actuator/health gave no answer")
        return {"to the answer, s": time.monotonic() - begin, "processor, s": server.cpu_seconds() - cpu}

    def idle(self):
        plain, monitored = self._started(), self._started("-m", "-1")
        return {"resident, MiB": self._idle_mib(plain), "with -m, MiB": monitored.resident_mib()}

    def connections(self):
        result = self.generator.run([self._started()], f"conns --subs {self._scaled(19_000)} --seconds 0")
        return {"each, KiB": result["kb_per_conn"]}

    def recovery(self):
        return self._stream_figures(self._scaled(10_000_000))

    def accounts(self):
        lines = ['SERVICE { exports: [{service: "help"}] }']
        lines += [f'A{i} {{ users: [{{user: u{i}, password: p{i}}}], imports: [{{service: {{account: SERVICE, subject: "help"}}}}] }}'
                  for i in range(self._scaled(10_000))]
        return self._start_figures(self._server(configuration="accounts {\n" + "\n".join(lines) + "\n}"))

    def subjects(self):
        count = self._scaled(10_000_000)
        return self._stream_figures(count, f"--subjects {count}")

    def ids(self):
        return self._stream_figures(self._scaled(5_000_000), "--dedupe")

    def consumers(self):
        """Durable consumers with a filter each, and ten messages for each."""
        count = self._scaled(20_000)
        server = self._started("-js", "-sd", self.workspace.new_folder())
        client = Client(server)
        requests = [("STREAM.CREATE.BENCH", {"name": "BENCH", "subjects": ["bench.>"], "max_consumers": count})]
        requests += [(f"CONSUMER.CREATE.BENCH.c{i}", {"stream_name": "BENCH", "config": {"durable_name": f"c{i}", "filter_subject": f"bench.x.{i}"}})
                     for i in range(count)]
        for subject, body in requests:
            if "error" in (answer := client.request(f"$JS.API.{subject}", json.dumps(body))):
                raise Failure(f"{subject}: {answer['error']}")
        self.generator.run([server], f"jspub --window 512 --size 128 --msgs {10 * count} --subjects {count} --seconds {TIMEOUT_SECONDS}")
        return {"processor, s": server.cpu_seconds(), "resident, MiB": server.resident_mib()}

    def interest(self):
        """The time from the INFO of a second server until it knows the subscriptions of the first."""
        count = self._scaled(100_000)
        route, monitor = free_ports(2)
        holder = Client(self._started("--cluster_name", "bench", "--cluster", f"nats://{HOST}:{route}"))
        holder.send(b"".join(b"SUB bench.%d %d\r\n" % (i, i + 1) for i in range(count)))
        self._started("--cluster_name", "bench", "--cluster", f"nats://{HOST}:-1", "--routes", f"nats://{HOST}:{route}", "-m", str(monitor))
        begin = time.monotonic()

        def has_all():
            return any(each.get("subscriptions", 0) >= count for each in page(monitor, "/routez").get("routes") or [])

        wait_until(f"{count} subscriptions on the route", has_all, pause=0.02)
        return {"until complete, s": time.monotonic() - begin}


NAMES = [name for name in vars(Scenarios) if not name.startswith("_")]


def main():
    executable, *arguments = sys.argv[1:]
    parser = argparse.ArgumentParser(prog="run.sh footprint", description=__doc__)
    parser.add_argument("rounds", type=int, nargs="?", default=7)
    parser.add_argument("--server", default=executable, help="another executable to measure, such as nats-server")
    add_selection(parser)
    options = parser.parse_args(arguments)
    names = selected(parser, options, NAMES)

    with Workspace() as tools:
        generator = LoadGenerator(tools.folder)
        for name in names:
            rounds = []
            for _ in range(options.rounds):
                with Workspace() as workspace:
                    rounds.append(getattr(Scenarios(options.server, workspace, generator, options.scale), name)())
            for figure in rounds[0]:
                values = [each[figure] for each in rounds]
                print(f"{name:<13}{figure:<19}{statistics.median(values):>9.2f}   ({min(values):.2f} to {max(values):.2f})", flush=True)


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError) as problem:
        sys.exit(f"footprint: {problem}")
