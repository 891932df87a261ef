"""Measures the CPU time of a change of one account in operator mode, on a server with few accounts and on one with many accounts and connections."""
import argparse
import http.server
import json
import resource
import socket
import statistics
import threading
from pathlib import Path

from nkeys import Key
from processor import ProcessorTime
from servers import HOST, TIMEOUT_SECONDS, Client, Failure, Workspace, add_selection, run_program, selected

FEW_ACCOUNTS = 100
MANY_ACCOUNTS = 3000
CONNECTIONS = 4000
CHANGES = 300
WARM_UP_ROUNDS = 3
LIMITS = {"subs": -1, "data": -1, "payload": -1, "imports": -1, "exports": -1, "wildcards": True, "conn": -1, "leaf": -1}
SCENARIOS = ["push", "same", "jetstream", "login"]


class Operator:
    """Signs the accounts for all servers, and serves them to a URL resolver."""

    def __init__(self, limits):
        self.key, self.user, self.limits, self.tokens = Key("operator"), Key("user"), limits, {}
        self.system = Key("account")
        self.tokens[self.system.name] = self.key.issue(self.system, limits=LIMITS)

    def new_account(self):
        account = Key("account")
        self.tokens[account.name] = self.sign(account)
        return account

    def sign(self, account):
        return self.key.issue(account, limits=self.limits)

    def bearer(self, account):
        return account.issue(self.user, subs=-1, data=-1, payload=-1, bearer_token=True)

    def serve(self, workspace):
        """Returns the resolver's URL."""
        tokens = self.tokens

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200)
                self.end_headers()
                self.wfile.write(tokens.get(self.path.rpartition("/")[2], "").encode())

            def log_message(self, *_):
                pass

        web = workspace.enter_context(http.server.ThreadingHTTPServer((HOST, 0), Handler))
        threading.Thread(target=web.serve_forever, daemon=True).start()
        workspace.callback(web.shutdown)
        return f"http://{HOST}:{web.server_port}/"


def log_in(server, token):
    connection = socket.create_connection((HOST, server.port), TIMEOUT_SECONDS)
    with connection.makefile("rb") as lines:
        lines.readline()
        connection.sendall(f"CONNECT {json.dumps({'verbose': False, 'jwt': token})}\r\nPING\r\n".encode())
        if (answer := lines.readline()) != b"PONG\r\n":
            raise Failure(f"{server.command[0]} has refused a login: {answer.decode().strip()}")
    return connection


def push(admin, token):
    if "error" in (answer := admin.request("$SYS.REQ.CLAIMS.UPDATE", token)):
        raise Failure(f"a push was refused: {answer['error']}")


def start(workspace, executable, scenario, operator, accounts):
    """A server that has loaded these accounts, with the function that makes one change."""
    lines = [f"operator: {operator.key.issue(operator.key)}", f"system_account: {operator.system.name}", "ping_interval: '1h'", "authorization { timeout: 60 }"]
    if scenario == "login":
        lines.append(f"resolver: URL({operator.serve(workspace)})")
    else:
        folder = Path(workspace.new_folder())
        lines.append(f"resolver {{ type: full, dir: '{folder}' }}")
        for account in [operator.system, *accounts]:
            (folder / f"{account.name}.jwt").write_text(operator.tokens[account.name])
    if scenario == "jetstream":
        lines.append(f"jetstream {{ store_dir: '{workspace.new_folder()}' }}")
    server = workspace.server(executable, configuration="\n".join(lines))
    server.start()
    if scenario == "login":
        for account in accounts:
            log_in(server, operator.bearer(account)).close()
        return server, lambda token: log_in(server, token).close()
    admin = Client(server, jwt=operator.bearer(operator.system))
    workspace.callback(admin.close)
    return server, lambda token: push(admin, token)


def changes_of(scenario, operator, accounts, count):
    """The JWTs of one round. Pushes go to the accounts that all servers have, but not to the first, which has the connections."""
    if scenario == "login":
        return [operator.bearer(operator.new_account()) for _ in range(count // 10 + 1)]
    chosen = [accounts[1 + number % (len(accounts) - 1)] for number in range(count)]
    return [operator.tokens[account.name] if scenario == "same" else operator.sign(account) for account in chosen]


def milliseconds_each(server, change, tokens):
    before = ProcessorTime.of([server.process])
    for token in tokens:
        change(token)
    return ProcessorTime.of([server.process]).since(before).working * 1000 / len(tokens)


def measure(options, scenario):
    """Returns the median of each server: ours with few accounts, ours with many, and the peer with many."""
    few, many, connections, count = (max(2, int(size * options.scale)) for size in (FEW_ACCOUNTS, MANY_ACCOUNTS, CONNECTIONS, CHANGES))
    operator = Operator({**LIMITS, "disk_storage": 1024} if scenario == "jetstream" else LIMITS)
    accounts = [operator.new_account() for _ in range(many)]
    with Workspace() as workspace:
        setups = [(options.server, few), (options.server, many), (options.peer, many)]
        servers = [start(workspace, executable, scenario, operator, accounts[:size]) for executable, size in setups]
        token = operator.bearer(accounts[0])
        for server, _ in servers[1:]:
            for _ in range(connections):
                workspace.enter_context(log_in(server, token))
        rounds = []
        for _ in range(WARM_UP_ROUNDS + options.rounds):
            tokens = changes_of(scenario, operator, accounts[:few], count)
            rounds.append([milliseconds_each(server, change, tokens) for server, change in servers])
        return [statistics.median(times) for times in zip(*rounds[WARM_UP_ROUNDS:])]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server")
    parser.add_argument("peer")
    parser.add_argument("rounds", type=int, nargs="?", default=3)
    add_selection(parser)
    options = parser.parse_args()
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    for scenario in selected(parser, options, SCENARIOS):
        small, large, peer = measure(options, scenario)
        print(f"{scenario}: {small:.2f} ms with few accounts, {large:.2f} ms with many accounts and connections; the peer takes {peer:.2f} ms with many", flush=True)


if __name__ == "__main__":
    run_program("accounts", main)
