"""A process of steadyload; steadyload.c describes its modes and options."""
from __future__ import annotations

import json
import signal
import subprocess
import time

from servers import Failure
from steady import Row
from steady.deployment import Deployment
from steady.streams import CONSUMER, Streams


class Load:
    """Starts at once, and ends with the deployment at the latest. If the streams have consumers, it reads them too."""

    def __init__(self, deployment: Deployment, mode: str, streams: Streams | None = None, **options: object) -> None:
        options.update(target_options(deployment, streams))
        command = [deployment.tools.steadyload, mode, *(word for name, value in options.items() for word in (f"--{name}", str(value)))]
        # Without a buffer, since communicate() would miss what the first readline() has left in it.
        self.process = subprocess.Popen(command, bufsize=0, stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True)
        deployment.callback(self.process.kill)
        assert self.process.stdout
        self.origin = float(self.process.stdout.readline() or self._output())  # its start, on the monotonic clock

    def sleep_until(self, second: float) -> None:
        time.sleep(max(0.0, self.origin + second - time.monotonic()))

    def stop_sending(self) -> None:
        self.process.send_signal(signal.SIGINT)

    def finish(self) -> Row:
        row = json.loads(self._output())
        return {**row, "rate": row["answered"] / row["seconds"]}

    def _output(self) -> bytes:
        output, complaint = self.process.communicate()
        if self.process.returncode != 0:
            raise Failure(complaint.decode().strip() or f"steadyload has ended with {self.process.returncode}")
        return output


def target_options(deployment: Deployment, streams: Streams | None) -> dict[str, object]:
    options: dict[str, object] = {"ports": ",".join(map(str, ports_from_leader(deployment, streams)))}
    if deployment.login:
        options.update({"user": deployment.login.user, "pass": deployment.login.password})
    if streams:
        options.update(stream=streams.prefix, streams=len(streams.names), push=streams.push_consumers)
        if streams.have_consumers:
            options.update(consumer=CONSUMER)
    return options


def ports_from_leader(deployment: Deployment, streams: Streams | None) -> list[int]:
    """Puts the publisher on the stream's leader and the consumer on another server, so that an election does not decide the result."""
    members = deployment.members
    leader = streams.info()["cluster"].get("leader") if streams and len(members) > 1 else None
    first = next((index for index, member in enumerate(members) if member.name == leader), 0)
    return [member.port for member in members[first:] + members[:first]]
