"""Streams and consumers, by the JetStream API, with the names and subjects that steadyload expects."""
from __future__ import annotations

import contextlib
import itertools
import json
import time
from typing import Iterator

from servers import Client, Failure
from steady.deployment import Deployment

CONSUMER = "c"
ATTEMPTS = 12
TIMEOUT_SECONDS = 5
CONSUMER_NOT_FOUND = 10014


class Api:
    """Repeats requests, since a cluster may lack a leader, and a restart closes the connection."""

    def __init__(self, deployment: Deployment) -> None:
        self.deployment = deployment
        self.client: Client | None = None
        deployment.callback(self._disconnect)

    def request(self, subject: str, body: dict | None = None, accepted_error: int | None = None) -> dict:
        for _ in range(ATTEMPTS):
            response = self._attempt(f"$JS.API.{subject}", json.dumps(body) if body else "")
            if "error" not in response or response["error"].get("err_code", 0) == accepted_error:
                return response
            time.sleep(0.5)
        raise Failure(f"{subject}: {response['error']['description']}")

    def _attempt(self, subject: str, body: str) -> dict:
        try:
            self.client = self.client or Client(self.deployment.members[0], self.deployment.login, TIMEOUT_SECONDS)
            return self.client.request(subject, body)
        except (Failure, OSError) as problem:
            self._disconnect()
            return {"error": {"description": str(problem)}}

    def _disconnect(self) -> None:
        if self.client:
            self.client.close()
        self.client = None


class Streams:
    """Creates the file streams PREFIX0, PREFIX1 and so on, with a replica on each server."""

    def __init__(self, api: Api, prefix: str, count: int = 1, **config: object) -> None:
        self.api, self.prefix = api, prefix
        self.names = [f"{prefix}{number}" for number in range(count)]
        self.have_consumers, self.push_consumers = False, 0
        for name in self.names:
            api.request(f"STREAM.CREATE.{name}", {"name": name, "subjects": [f"load.{name}"], "num_replicas": len(api.deployment.members), **config})

    def info(self) -> dict:
        """Of the first stream."""
        return self.api.request(f"STREAM.INFO.{self.names[0]}")

    def add_consumers(self, **config: object) -> None:
        config = {"durable_name": CONSUMER, "ack_policy": "explicit", "deliver_policy": "new", **config}
        for name in self.names:
            self.api.request(f"CONSUMER.CREATE.{name}.{CONSUMER}", {"stream_name": name, "config": config})
        self.have_consumers = True

    def add_push_consumers(self, count: int) -> None:
        for name, number in itertools.product(self.names, range(count)):
            config = {"durable_name": f"p{number}", "ack_policy": "explicit", "deliver_subject": f"push.{name}.{number}", "deliver_group": "workers"}
            self.api.request(f"CONSUMER.CREATE.{name}.p{number}", {"stream_name": name, "config": config})
        self.push_consumers = count

    def delete(self) -> None:
        for name in self.names:
            self.api.request(f"STREAM.DELETE.{name}")

    @contextlib.contextmanager
    def consumed(self, **config: object) -> Iterator[Streams]:
        """After an exception the consumers stay, because those servers are not used again."""
        self.add_consumers(**config)
        yield self
        for name in self.names:
            self.api.request(f"CONSUMER.DELETE.{name}.{CONSUMER}", accepted_error=CONSUMER_NOT_FOUND)
        self.have_consumers = False
