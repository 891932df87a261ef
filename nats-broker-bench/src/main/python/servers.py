"""Server processes on the loopback interface, a small client, and the load generator. Linux only: the measurements come from /proc."""
import collections
import contextlib
import errno
import itertools
import json
import random
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import time
import urllib.request
import uuid
from pathlib import Path

from processor import cpu_seconds

HOST = "127.0.0.1"
TIMEOUT_SECONDS = 300
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))
# Below the ports of outgoing connections, one of which could take that of a server while it restarts.
PORTS = itertools.cycle(random.sample(range(20_000, 32_000), 12_000))


class Failure(Exception):
    """A measurement that produced no result."""


def run_program(name, main):
    """Exits with the status that `main` returns. A signal unwinds it, so that no server stays behind."""
    for each in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(each, lambda number, _: sys.exit(128 + number))
    try:
        sys.exit(main())
    except (Failure, OSError, subprocess.SubprocessError) as problem:
        sys.exit(f"{name}: {problem}")


def free_ports(count):
    return list(itertools.islice(filter(is_free, PORTS), count))


def is_free(port):
    try:
        socket.create_server((HOST, port)).close()
        return True
    except OSError as problem:
        if problem.errno != errno.EADDRINUSE:
            raise
        return False


def wait_until(what, condition, pause=0.005):
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"timeout after {TIMEOUT_SECONDS} s while waiting for {what}")
        time.sleep(pause)


def page(port, path):
    """Fetches a monitoring endpoint; empty while it is unavailable."""
    try:
        with HTTP.open(f"http://{HOST}:{port}{path}", timeout=TIMEOUT_SECONDS) as response:
            return json.load(response)
    except OSError:
        return {}


class Server:
    """One process. A launcher must exec the server, since its pid is measured."""

    def __init__(self, executable, folder, flags):
        self.port = free_ports(1)[0]
        self.command = [executable, "-a", HOST, "-p", str(self.port), *flags]
        self.log = folder / f"{self.port}.log"
        self.process = None

    def start(self):
        """Returns the seconds from exec to INFO."""
        begin = time.monotonic()
        self.launch()
        wait_until(f"a greeting from {self.command[0]}", self._greets)
        return time.monotonic() - begin

    def launch(self, **popen_options):
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(self.command, stdout=log, stderr=subprocess.STDOUT, **popen_options)

    def check_running(self):
        if self.process.poll() is not None:
            raise Failure(f"{' '.join(self.command)} ended with {self.process.returncode}:\n{self.log.read_text()[-2000:]}")

    def _greets(self):
        self.check_running()
        try:
            with socket.create_connection((HOST, self.port), TIMEOUT_SECONDS) as connection:
                return self.is_ready(connection)
        except OSError:
            return False

    def is_ready(self, connection):
        return connection.recv(4) == b"INFO"

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def cpu_seconds(self):
        return cpu_seconds(self.process)

    def resident_mib(self):
        lines = Path(f"/proc/{self.process.pid}/status").read_text().splitlines()
        return next(int(line.split()[1]) for line in lines if line.startswith("VmRSS")) / 1024


class Workspace(contextlib.ExitStack):
    """A temporary directory, and servers that are killed before it is removed."""

    def __init__(self):
        super().__init__()
        self.folder = Path(tempfile.mkdtemp(prefix="nats-bench-"))
        self.callback(shutil.rmtree, self.folder, ignore_errors=True)

    def new_folder(self):
        return tempfile.mkdtemp(dir=self.folder)

    def server(self, executable, *flags, configuration=None):
        """A server that has not been started."""
        if configuration is not None:
            file = Path(self.new_folder()) / "nats.conf"
            file.write_text(configuration)
            flags += ("-c", str(file))
        server = Server(executable, self.folder, flags)
        self.callback(server.kill)
        return server


Message = collections.namedtuple("Message", "reply payload")
Login = collections.namedtuple("Login", "user password certificate")  # with TLS, which trusts that certificate


class Client:
    def __init__(self, server, login=None, timeout=TIMEOUT_SECONDS, jwt=None):
        self.socket = socket.create_connection((HOST, server.port), timeout)
        connect = {"verbose": False}
        if jwt:
            connect["jwt"] = jwt
        if login:
            self._start_tls(login.certificate)
            connect.update({"user": login.user, "pass": login.password})
        self.input = self.socket.makefile("rb")
        self.unread = collections.defaultdict(collections.deque)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.inbox = f"_INBOX.{uuid.uuid4().hex}"
        self.send(f"CONNECT {json.dumps(connect)}\r\nSUB {self.inbox} 0\r\n".encode())

    def send(self, commands):
        """Returns when the server has processed them."""
        self.socket.sendall(commands + b"PING\r\n")
        while not self._read_operation().startswith(b"PONG"):
            pass

    def request(self, subject, body=""):
        self.socket.sendall(f"PUB {subject} {self.inbox} {len(body)}\r\n{body}\r\n".encode())
        return json.loads(self.next_message(sid=0).payload)

    def next_message(self, sid):
        while not self.unread[sid]:
            self._read_operation()
        return self.unread[sid].popleft()

    def close(self):
        self.input.close()
        self.socket.close()

    def _start_tls(self, certificate):
        with self.socket.makefile("rb") as plain:
            plain.readline()  # INFO
        self.socket = ssl.create_default_context(cafile=certificate).wrap_socket(self.socket, server_hostname=HOST)

    def _read_operation(self):
        line = self.input.readline()
        if not line or line.startswith(b"-ERR"):
            raise Failure(f"the server has closed the connection: {line.decode().strip()}")
        if line.startswith(b"PING"):
            self.socket.sendall(b"PONG\r\n")
        elif line.startswith(b"MSG "):
            _, _, sid, *reply, size = line.decode().split()
            self.unread[int(sid)].append(Message("".join(reply), self.input.read(int(size) + 2)[:-2]))
        return line


def compile_c(folder, name, *flags):
    """Returns the path of the result."""
    if not shutil.which("cc"):
        raise Failure("the load generator needs a C compiler: install gcc or clang")
    subprocess.run(["cc", "-O2", "-o", folder / name, Path(__file__).parent.parent / "c" / f"{name}.c", *flags], check=True)
    return folder / name


class LoadGenerator:
    """natsload or mqttload, compiled into a directory."""

    def __init__(self, folder, name="natsload"):
        self.program = compile_c(folder, name)

    def run(self, servers, arguments):
        """Puts load on the first server, and measures the CPU time of all servers."""
        pids = ",".join(str(server.process.pid) for server in servers)
        command = [self.program, *arguments.split(), "--port", str(servers[0].port), "--pid", pids]
        done = subprocess.run(command, capture_output=True, text=True, timeout=2 * TIMEOUT_SECONDS)
        if done.returncode != 0:
            raise Failure(f"{self.program.name} {arguments} on {servers[0].command[0]}: {(done.stderr or done.stdout).strip()}")
        return json.loads(done.stdout)


def add_selection(parser):
    parser.add_argument("--only", metavar="NAME,NAME", help="these scenarios only")
    parser.add_argument("--scale", type=float, default=1.0, help="factor for the size of each scenario; results are comparable only at 1")


def selected(parser, options, scenarios):
    names = options.only.split(",") if options.only else list(scenarios)
    for name in names:
        if name not in scenarios:
            parser.error(f"there is no scenario {name}; choose from {', '.join(scenarios)}")
    for option in ("scale", "rounds", "seconds"):
        if getattr(options, option, 1) <= 0:
            parser.error(f"the {option} ({getattr(options, option)}) must be above 0")
    return names
