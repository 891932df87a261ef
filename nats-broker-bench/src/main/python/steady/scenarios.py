"""The scenarios, in groups that share their servers."""
from __future__ import annotations

import time
from functools import partial
from typing import Callable, NamedTuple

from servers import Failure
from steady import Row
from steady.bench import Bench
from steady.disk import write_back
from steady.streams import Streams
from steady.usage import Reading, Usage

REST_SECONDS = 3


class Scenario(NamedTuple):
    measure: Callable[[Bench], Row]
    description: str


class Group(NamedTuple):
    servers: int
    secure: bool
    scenarios: dict[str, Scenario]


def cold(bench: Bench) -> Row:
    with bench.limited.consumed() as streams:
        return bench.open_loop(1000, streams, lead=0, seconds=min(30, 2 * bench.seconds))


def at_limit(rate: int, bench: Bench) -> Row:
    bench.warm_up()
    first = bench.limited.info()["state"]["first_seq"]
    with bench.limited.consumed() as streams:
        row = bench.open_loop(rate, streams)
    if bench.limited.info()["state"]["first_seq"] == first:
        raise Failure("the stream's limit has removed nothing")
    return row


def request(bench: Bench) -> Row:
    bench.run("request", size=128, window=4, seconds=bench.warm_up_seconds / 5)
    return bench.open_loop(5000, size=128)


def backlog(bench: Bench) -> Row:
    bench.warm_up()
    old = Streams(bench.api, "B")
    count = bench.run("stream", old, window=512, msgs=bench.scaled(1_000_000), seconds=30)["answered"]
    old.add_consumers(deliver_policy="all")
    write_back(bench.deployment.folder, evict=True)
    with bench.limited.consumed() as streams:
        return bench.open_loop(1000, streams, during=lambda: drain(bench, old, count))


def drain(bench: Bench, streams: Streams, count: int) -> Row:
    row = bench.run("drain", streams, msgs=count, seconds=120)
    if row["missing"]:
        raise Failure(f"{row['missing']:,} messages of the backlog did not arrive")
    return {"backlog_rate": row["rate"], "note": f"the backlog is read at {row['rate']:,.0f} a second"}


def handshakes(bench: Bench) -> Row:
    return bench.closed_loop("shake", processes=4, seconds=bench.seconds / 5)


def flood(bench: Bench) -> Row:
    return bench.closed_loop("flood", size=128, window=8192, seconds=bench.seconds / 5)


def full_stream(bench: Bench) -> Row:
    with bench.limited.consumed() as streams:
        return bench.closed_loop("stream", streams, window=512, seconds=bench.seconds / 4)


def twice(measure: Callable[[Bench], Row], bench: Bench) -> Row:
    """The first time is the warm-up."""
    first = measure(bench)
    return first if first["missing"] else {**measure(bench), "note": f"at first {first['rate']:,.0f} a second"}


def many_streams(bench: Bench) -> Row:
    bench.warm_up()
    return bench.open_loop(1000, bench.many)


def idle(bench: Bench) -> Row:
    streams = bench.many
    time.sleep(REST_SECONDS)
    before = Reading(bench.deployment)
    time.sleep(bench.seconds / 2)
    return {**Usage(bench.deployment, before).per_second(), "note": f"{len(streams.names)} streams"}


def rolling(bench: Bench) -> Row:
    bench.warm_up()
    with bench.limited.consumed(ack_wait=5 * 10**9) as streams:
        return bench.open_loop(1000, streams, retry=1, during=lambda: restart_each(bench))


def restart_each(bench: Bench) -> Row:
    signalled, healthy = [], []
    for member in bench.deployment.members:
        signalled.append(time.monotonic())
        healthy.append(bench.deployment.restart(member))
        time.sleep(REST_SECONDS)
    return {"signalled_at": signalled, "healthy_after": healthy, "note": f"healthy after {', '.join(f'{each:.1f}' for each in healthy)} s"}


def pushed(rate: int, count: int, consumers: int, bench: Bench) -> Row:
    """The warm-up is more of the same load, as in the OpenMessaging Benchmark."""
    streams = Streams(bench.api, "P", bench.scaled(count))
    streams.add_push_consumers(consumers)
    return bench.open_loop(rate, streams, lead=bench.warm_up_seconds)


def work_queue(size: int, bench: Bench, **config: object) -> Row:
    streams = Streams(bench.api, "Q", 1, retention="workqueue", **config)
    streams.add_consumers(deliver_policy="all")
    load = {"size": size, "window": 250, "lag": 2000, "ids": 1}
    bench.run("stream", streams, **load, seconds=bench.warm_up_seconds / 2)
    row = bench.closed_loop("stream", streams, 1, **load, seconds=bench.seconds / 4)
    streams.delete()
    return row


GROUPS = [
    Group(servers=1, secure=False, scenarios={
        "cold": Scenario(cold, "the first 30 s of a server, at 1,000 a second"),
        "one10k": Scenario(partial(at_limit, 10_000), "10,000 a second, to a stream at its limit of 256 MiB"),
        "one1k": Scenario(partial(at_limit, 1000), "the same at 1,000 a second"),
        "request": Scenario(request, "5,000 core requests a second, of 128 bytes"),
        "backlog": Scenario(backlog, "one1k, while another consumer reads 1 GB that is not in the page cache"),
    }),
    Group(servers=1, secure=False, scenarios={
        "push30k": Scenario(partial(pushed, 30_000, 1, 1), "30,000 a second on a new server, to a push consumer on the publisher's connection"),
    }),
    Group(servers=1, secure=False, scenarios={
        "push100x3": Scenario(partial(pushed, 5000, 100, 3), "the same at 5,000 a second, to 100 streams with three consumers each"),
    }),
    Group(servers=3, secure=False, scenarios={
        "r3-push": Scenario(partial(pushed, 10_000, 1, 1), "the same at 10,000 a second, to one stream with three replicas"),
    }),
    Group(servers=1, secure=False, scenarios={
        "queue1k": Scenario(partial(work_queue, 1 << 10), "a work queue and its consumer, with message ids and 250 in flight"),
        "queue64k": Scenario(partial(work_queue, 64 << 10), "the same with 64 KiB"),
        "queue128k": Scenario(partial(work_queue, 128 << 10), "the same with 128 KiB"),
        "async128k": Scenario(partial(work_queue, 128 << 10, persist_mode="async"), "the same with persist_mode: async"),
    }),
    Group(servers=1, secure=True, scenarios={
        "handshakes": Scenario(partial(twice, handshakes), "connections with TLS, as fast as they go"),
        "tlsflood": Scenario(partial(twice, flood), "core messages of 128 bytes with TLS, as fast as they go"),
        "tlsstream": Scenario(partial(twice, full_stream), "a stream and its consumer with TLS, and 512 in flight"),
    }),
    Group(servers=3, secure=True, scenarios={
        "r3-cold": Scenario(cold, "cold with three replicas, TLS for clients and routes, and a user with permissions"),
        "r3-5k": Scenario(partial(at_limit, 5000), "5,000 a second on those servers, to a stream at its limit"),
        "r3-1k": Scenario(partial(at_limit, 1000), "the same at 1,000 a second"),
        "streams200": Scenario(many_streams, "200 streams on those servers, with 5 a second each"),
        "idle": Scenario(idle, "the same without messages"),
        "rolling": Scenario(rolling, "r3-1k, while each server in turn enters lame duck mode and starts again"),
    }),
]
SCENARIOS = {name: scenario for group in GROUPS for name, scenario in group.scenarios.items()}
