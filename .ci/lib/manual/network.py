"""Hosts with names, on a bridge. This process is the operator's machine, and must have its own network and mounts."""

import json
import os
import re
import socket
import ssl
import subprocess
import threading
import time
import urllib.error
import urllib.request
from contextlib import suppress
from itertools import takewhile
from pathlib import Path

from pages import Block

OPERATOR = "10.0.0.1"
HOSTS = ("old", "new", "n1", "n2", "n3", "west1", "west2", "hub.example", "shop17")
ALIASES = {"hub.example": "hub.example.com"}
TIMEOUT_SECONDS = 180


def run(command: str) -> None:
    done = subprocess.run(command, shell=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == 0, f"`{command}` has failed: {done.stdout}"


def address_of(host: str) -> str:
    return f"10.0.0.{10 + HOSTS.index(host)}"


def make_hosts() -> None:
    names = "".join(f"{address_of(host)} {host} {ALIASES.get(host, '')}\n" for host in HOSTS)
    Path("hosts").write_text(f"127.0.0.1 localhost {socket.gethostname()}\n{OPERATOR} proxy.example.com\n{names}")
    Path("resolv.conf").write_text("nameserver 127.0.0.1\n")
    run("mount -t tmpfs tmpfs /run")
    run('[ -e /etc/resolv.conf ] || install -D /dev/null "$(readlink -m /etc/resolv.conf)"')  # it was a link into /run
    run("mount --bind hosts /etc/hosts && mount --bind resolv.conf /etc/resolv.conf")
    run(f"ip link set lo up && ip link add lan up type bridge && ip address add {OPERATOR}/24 dev lan")
    for number, host in enumerate(HOSTS):
        run(f"ip netns add {host} && ip link add port{number} up master lan type veth peer name eth0 netns {host}")
        run(f"ip -n {host} link set lo up && ip -n {host} link set eth0 up && ip -n {host} address add {address_of(host)}/24 dev eth0")


def make_certificates() -> None:
    """Writes ca.pem, and public.p12 for a JVM that is to trust it like a public authority. A host's certificate has its names, and no address."""
    new = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256"
    run(f"{new} -subj /CN=authority -keyout ca.key -out ca.pem")
    run("keytool -importcert -noprompt -file ca.pem -keystore public.p12 -storepass changeit")
    for host in HOSTS:
        names = ",".join(f"DNS:{name}" for name in (host, ALIASES.get(host)) if name)
        run(f"{new} -subj /CN=server -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName={names} -keyout {host}.key -out {host}.pem")


def wait_for(what: str, condition):
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not (result := condition()):
        assert time.monotonic() < deadline, f"waited in vain for {what}"
        time.sleep(0.2)
    return result


def page(host: str, path: str) -> dict:
    """A page of the monitoring port, whatever its status; empty while the port is closed."""
    try:
        return json.load(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{host}:8222/{path}", timeout=30))
    except urllib.error.HTTPError as response:
        return json.load(response)
    except OSError:
        return {}


class Server:
    """A server on its host, with nats.conf in a folder of the host's name, and with a monitoring port."""

    running: list["Server"] = []

    def __init__(self, host: str, config: str, executable: str = "nats-server", java_options: str = ""):
        self.host = host
        os.makedirs(host, exist_ok=True)
        Path(host, "nats.conf").write_text(config)
        self.log = Path(host, "log")
        with self.log.open("w") as log:
            command = ["ip", "netns", "exec", host, executable, "-c", "nats.conf", "-m", "8222"]
            self.process = subprocess.Popen(command, cwd=host, stdout=log, stderr=log, env=os.environ | {"NATS_SERVER_JAVA_OPTS": java_options})
        Server.running.append(self)

    def await_log(self, text: str = "Server is ready") -> "Server":
        wait_for(f"'{text}' on {self.host}", lambda: text in self.log.read_text() or self.process.poll() is not None)
        assert text in self.log.read_text(), f"{self.host} has ended"
        return self

    def stop(self, signal: int = 9) -> None:
        self.process.send_signal(signal)
        self.process.wait(TIMEOUT_SECONDS)
        Server.running.remove(self)


class Shell:
    """The operator's shell. It keeps its variables and jobs from one command to the next."""

    def __init__(self, folder: str = "."):
        self.output = Path("shell.log").resolve()
        self.process = subprocess.Popen(["bash"], cwd=folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)

    def type(self, command: str, status: int = 0) -> str:
        print("$", command, flush=True)
        self.output.write_text("")
        self.process.stdin.write(f"{{ {command}\n}} </dev/null >>'{self.output}' 2>&1; echo $?\n")
        actual = self.process.stdout.readline().strip()
        output = self.output.read_text()
        print(output, end="", flush=True)
        assert actual == str(status), f"`{command}` has ended with {actual} instead of {status}"
        return output

    def follow(self, block: Block, status: int = 0) -> str:
        """Runs the commands. Each must print the lines that the block shows, apart from their numbers and units."""
        outputs = ""
        for command, shown in block.commands():
            outputs += (output := self.type(command, status))
            for line in shown.splitlines():
                assert without_numbers(line) in without_numbers(output), f"{block} shows '{line}', which the command does not print"
        return outputs


def without_numbers(text: str) -> str:
    return re.sub(r"\d[\d.,]*( [KMG]iB)?", "N", text)


class Client:
    """As much of a NATS client as the scenarios need."""

    def __init__(self, host: str, user: str = "app", password: str = "pw"):
        connection = socket.create_connection((host, 4222), TIMEOUT_SECONDS)
        if json.loads(connection.makefile("rb").readline()[5:]).get("tls_required"):
            connection = ssl.create_default_context(cafile="ca.pem").wrap_socket(connection, server_hostname=host)
        self.connection, self.input = connection, connection.makefile("rb")
        login = json.dumps({"user": user, "pass": password, "verbose": False, "headers": True, "no_responders": True})
        connection.sendall(f"CONNECT {login}\r\nSUB _INBOX.{id(self)}.* 1\r\n".encode())
        self.requests = 0

    def request(self, subject: str, body: str = "") -> dict:
        """The response; {"error": …} for a status, or if there is none within five seconds."""
        self.requests += 1
        inbox = f"_INBOX.{id(self)}.{self.requests}"
        self.connection.sendall(f"PUB {subject} {inbox} {len(body)}\r\n{body}\r\n".encode())
        self.connection.settimeout(5)
        try:
            while True:
                words = self.input.readline().decode().split()
                assert words and words[0] != "-ERR", f"the server has ended the connection: {words}"
                if words[0] == "PING":
                    self.connection.sendall(b"PONG\r\n")
                elif words[0] in ("MSG", "HMSG"):
                    content = self.input.read(int(words[-1]) + 2).decode().strip()
                    if words[1] == inbox:
                        return json.loads(content) if words[0] == "MSG" else {"error": content}
        except TimeoutError:
            self.input = self.connection.makefile("rb")  # the old one refuses to read after a timeout
            return {"error": "timeout"}

    def succeed(self, subject: str, body: str = "") -> dict:
        """Repeats the request until it succeeds."""
        return wait_for(f"a response to {subject}", lambda: "error" not in (response := self.request(subject, body)) and response)


def start_proxy(port: int, login: str) -> list[str]:
    """Starts an HTTP proxy that requires this header value. Returns the list to which it adds the address of each tunnel."""
    listener, targets = socket.create_server((OPERATOR, port)), []

    def forward(source: socket.socket, sink: socket.socket) -> None:
        with suppress(OSError), sink:
            while data := source.recv(65536):
                sink.sendall(data)

    def serve() -> None:
        while True:
            client, _ = listener.accept()
            with suppress(OSError):
                head = list(takewhile(bool, map(str.strip, client.makefile("r"))))
                if any(line.endswith(login) for line in head):
                    targets.append(head[0].split()[1])
                    server = socket.create_connection(tuple(targets[-1].split(":")))
                    client.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
                    for ends in ((client, server), (server, client)):
                        threading.Thread(target=forward, args=ends, daemon=True).start()

    threading.Thread(target=serve, daemon=True).start()
    return targets
