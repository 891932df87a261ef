"""Measures how soon clients with bcrypt passwords are back on a server that has just started, and what a cheap login takes meanwhile."""
import argparse
import asyncio
import json
import resource
import statistics
import time

from servers import HOST, Failure, Workspace, add_selection, run_program, selected

CLIENTS = 1000
STRANGERS = 200
# The defaults of the client libraries.
CONNECT_TIMEOUT_SECONDS = 2
RECONNECT_WAIT_SECONDS = 2
LIMIT_SECONDS = 60
# Of "secret", with cost 11.
HASHES = [
    "$2b$11$THKvxN/tMzpighrEhKQUUujUojMeuv112iiDyTgVvDGsJs.MtthJa",
    "$2b$11$3uL3Qg7F.zGO58NmF7irweWqZx4O/zwbPnddcCiaCBZQ2aSjeZGR2",
    "$2b$11$k.eMX//qoCt/5iSxmLkLiuUsAxRwRQtdmwLEn8XKZkxC5.DapWsIe",
    "$2b$11$FCYEIav0XqN94t4TIDCODespyCb1H.TPNJH8p98CNx7ZdAo4teguW",
    "$2b$11$MYICqrKxClmIA5603tOQM.TPguHF0YSJfF/7umM/jIp3m2sdIVbzC",
    "$2b$11$t4weZjRr5x/gkfePfxJwF.w3DM9ulb5zrZLsDP.2cxCWexsS.ZgBC",
    "$2b$11$cLDV//Iny1c0NO6dEQYp0.5FQlDjXw3Pn2IKY77dx55NSyLStRMqq",
    "$2b$11$K4o4aBUREALbC4Ub8uF7ku9BdgvjkcZJJT6jK8RhPkUdnb7OChr.u",
    "$2b$11$75yW6n5QZ8tDfl7LzDO4ZuaPUNhHO4FPsydd4MPcWzN68yhoT8dXO",
    "$2b$11$8kmjAWS9Kbq1o5FOQO9pmu1vMUbnz0C0N06kCiMKqGLF0nP9IjM3y",
]
# The configured passwords of the users, and those of further clients, which name the same users from the same address.
SCENARIOS = {"bcrypt": (HASHES, []), "outdated": (HASHES, ["outdated"] * STRANGERS), "plain": (["secret"] * len(HASHES), [])}


def configuration(passwords):
    users = [{"user": f"user{number}", "password": password} for number, password in enumerate(passwords)]
    return json.dumps({"accounts": {"FLEET": {"users": users}, "OTHER": {"users": [{"user": "cheap", "password": "secret"}]}}})


async def try_login(port, user, password):
    """Returns the connection; None if it is refused."""
    reader, writer = await asyncio.open_connection(HOST, port)
    is_admitted = False
    try:
        await reader.readline()
        writer.write(f"CONNECT {json.dumps({'verbose': False, 'user': user, 'pass': password})}\r\nPING\r\n".encode())
        is_admitted = await reader.readline() == b"PONG\r\n"
        return writer if is_admitted else None
    finally:
        if not is_admitted:
            writer.close()


async def log_in(port, user, password):
    while True:
        try:
            if connection := await asyncio.wait_for(try_login(port, user, password), CONNECT_TIMEOUT_SECONDS):
                return connection
        except (OSError, asyncio.TimeoutError):
            pass
        await asyncio.sleep(RECONNECT_WAIT_SECONDS)


async def cheap_login_seconds(port):
    begin = time.monotonic()
    (await asyncio.wait_for(log_in(port, "cheap", "secret"), LIMIT_SECONDS)).close()
    return time.monotonic() - begin


def start_clients(port, passwords):
    return [asyncio.create_task(log_in(port, f"user{number % len(HASHES)}", password)) for number, password in enumerate(passwords)]


async def measure(port, count, wrong_passwords):
    """Returns the seconds until all are back, and those of the slowest cheap login."""
    begin, slowest = time.monotonic(), 0
    strangers = start_clients(port, wrong_passwords)
    waiting = clients = start_clients(port, ["secret"] * count)
    while waiting:
        _, waiting = await asyncio.wait(waiting, timeout=0.1)
        now = time.monotonic()
        if now - begin > LIMIT_SECONDS:
            raise Failure(f"{count - len(waiting)} of {count} clients are back after {LIMIT_SECONDS} s")
        # On a thread with its own loop, so that it does not wait behind the crowd in this program.
        slowest = max(slowest, await asyncio.get_running_loop().run_in_executor(None, asyncio.run, cheap_login_seconds(port)))
    if any(stranger.done() for stranger in strangers):
        raise Failure("a wrong password was accepted")
    for client in clients:
        client.result().close()
    return now - begin, slowest


def run_round(executable, count, configured, wrong_passwords):
    with Workspace() as workspace:
        server = workspace.server(executable, configuration=configuration(configured))
        server.start()
        return asyncio.run(measure(server.port, count, wrong_passwords))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server")
    parser.add_argument("rounds", type=int, nargs="?", default=3)
    add_selection(parser)
    options = parser.parse_args()
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    count = max(1, int(CLIENTS * options.scale))
    for name in selected(parser, options, SCENARIOS):
        back, cheap = zip(*(run_round(options.server, count, *SCENARIOS[name]) for _ in range(options.rounds)))
        print(f"{name}: {count} clients back after {statistics.median(back):.1f} s ({min(back):.1f} to {max(back):.1f}), slowest cheap login {max(cheap):.2f} s")


if __name__ == "__main__":
    run_program("logins", main)
