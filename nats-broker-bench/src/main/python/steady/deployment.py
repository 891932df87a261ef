"""The servers of one side, configured as in production, with a record of their pauses and disk calls."""
from __future__ import annotations

import os
import shutil
import signal
import sys
import time
from pathlib import Path
from typing import NamedTuple

from servers import HOST, Server, Workspace, free_ports, page, wait_until
from steady.tools import Tools

LAME_DUCK_TIMEOUT_SECONDS = 90
SERVER = """
server_name: {name}
http: "{host}:{monitor}"
lame_duck_duration: 30s
lame_duck_grace_period: 2s
jetstream {{ store_dir: "{store}"{sync} }}
"""
TLS = 'tls {{ cert_file: "{tools.certificate}", key_file: "{tools.key}", ca_file: "{tools.certificate}", timeout: 20 }}'
USER = """
authorization {{ timeout: 20 }}
accounts {{ APP {{ jetstream: enabled, users: [{{ user: {login.user}, password: "{login.password}", permissions {{
  publish {{ allow: ["load.>", "core.>", "$JS.API.>", "$JS.ACK.>"], deny: ["$JS.API.STREAM.PURGE.>"] }}
  subscribe {{ allow: ["_INBOX.>", "core.>"] }}
}} }}] }} }}
"""
CLUSTER = """
cluster {{
  name: steady
  listen: "{host}:{route}"
  routes: [{routes}]
  {tls}
}}
"""


class Side(NamedTuple):
    name: str
    executable: str
    syncs_always: bool = False
    sync_delay_ms: float = 0
    settings: str = ""


class Member(Server):
    """A server whose files all begin with its name."""

    def __init__(self, side: Side, folder: Path, name: str) -> None:
        self.configuration, self.store, self.sync_count = (folder / f"{name}.{kind}" for kind in ("conf", "store", "syncs"))
        super().__init__(side.executable, folder, ("-c", str(self.configuration)))
        self.side, self.name, self.log = side, name, folder / f"{name}.log"
        self.monitor, self.route = free_ports(2)
        self.sync_count.write_bytes(bytes(8))

    def launch_watched(self, syncwatch: Path) -> None:
        log_pauses = f" -Xlog:async -Xlog:gc,safepoint:file={self.log.with_suffix('.%p.gc')}:timenanos"
        watching = {"LD_PRELOAD": str(syncwatch), "SYNC_COUNT": str(self.sync_count), "SYNC_DELAY_US": f"{self.side.sync_delay_ms * 1000:.0f}",
                    "NATS_SERVER_JAVA_OPTS": os.environ.get("NATS_SERVER_JAVA_OPTS", "") + log_pauses}
        self.launch(env={**os.environ, **watching}, start_new_session=True)  # Linux may divide the processors by session

    def is_healthy(self) -> bool:
        self.check_running()
        return page(self.monitor, "/healthz").get("status") == "ok"

    def syncs(self) -> int:
        return int.from_bytes(self.sync_count.read_bytes(), sys.byteorder)


class Deployment(Workspace):
    """One server or a cluster. A secure one has TLS for clients and routes, and a user with permissions."""

    def __init__(self, tools: Tools, side: Side, size: int, secure: bool) -> None:
        self.tools, self.side, self.login = tools, side, tools.login if secure else None
        super().__init__()
        self.members = [Member(side, self.folder, f"n{number}") for number in range(size)]
        for member in self.members:
            member.configuration.write_text(self._configuration(member))
            self.callback(member.kill)

    @property
    def processes(self) -> list:
        return [member.process for member in self.members]

    def start(self) -> None:
        self._start(self.members)

    def restart(self, member: Member) -> float:
        """Ends it by lame duck mode. Returns the seconds from its new start until all are healthy."""
        member.process.send_signal(signal.SIGUSR2)
        member.process.wait(LAME_DUCK_TIMEOUT_SECONDS)
        begin = time.monotonic()
        self._start([member])
        return time.monotonic() - begin

    def copy_logs(self, folder: Path) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        for log in [*self.folder.glob("*.log"), *self.folder.glob("*.gc")]:
            shutil.copy(log, folder)

    def _start(self, members: list[Member]) -> None:
        for member in members:
            member.launch_watched(self.tools.syncwatch)
        for member in self.members:
            wait_until(f"{member.name} of {self.side.name} to be healthy", member.is_healthy, pause=0.25)

    def _configuration(self, member: Member) -> str:
        sync = ", sync_interval: always" if self.side.syncs_always else ""
        text = SERVER.format(name=member.name, host=HOST, monitor=member.monitor, store=member.store, sync=sync) + self.side.settings
        tls = TLS.format(tools=self.tools) if self.login else ""
        if self.login:
            text += tls + USER.format(login=self.login)
        if len(self.members) > 1:
            routes = ", ".join(f'"nats-route://{HOST}:{each.route}"' for each in self.members)
            text += CLUSTER.format(host=HOST, route=member.route, routes=routes, tls=tls)
        return text
