"""Follows the page "Running the broker with Spring Boot", on the operator's machine."""

import re
import shutil
import subprocess
from pathlib import Path

from network import Shell, wait_for
from pages import Manual

PAGE = "spring-boot"


def follow(manual: Manual, jar: str, class_path: str) -> None:
    def text(part: str) -> str:
        return manual.use(PAGE, part).text

    broker, service = Path("broker"), Path("service")
    broker.mkdir()
    service.mkdir()
    shutil.copy(jar, broker / "nats-broker.jar")
    shell = Shell("broker")
    (broker / "application.yml").write_text(text("store-dir: data\n"))
    shell.follow(manual.use(PAGE, "> server.log"))

    shell.follow(manual.use(PAGE, "openssl req"))
    (broker / "application.yml").write_text(text("store-dir: data\n") + text("# add to application.yml"))
    shell.follow(manual.use(PAGE, "nats-broker.jar -t"))

    (broker / "application-cluster.yml").write_text(text("# application-cluster.yml"))
    shell.follow(manual.use(PAGE, "for n in"))

    (service / "application.yml").write_text(text("# the service's"))
    command = ["java", "-cp", class_path, "orders.OrderReader", "--orders=1", "--logging.level.root=warn"]
    with subprocess.Popen(command, cwd=service) as application:
        try:
            shell.follow(manual.use(PAGE, "localhost:8080/actuator/health"))
            wait_for("three replicas", lambda: '"num_replicas":3' in shell.type("curl -fs 'localhost:8221/jsz?streams=1&config=1' | tr -d ' '"))
            scrape(shell, text("scrape_configs"))
        finally:
            application.kill()
    shell.follow(manual.use(PAGE, "jobs -p"))


def scrape(shell: Shell, config: str) -> None:
    """Each target must have the meter that the page names for its job."""
    meters = {"nats": "nats_broker_connections", "shop": "nats_listener_lag_messages"}
    jobs = re.findall(r"job_name: (\S+)\s+metrics_path: (\S+)\s+(.*)", config)
    assert [name for name, _, _ in jobs] == list(meters)
    for name, path, targets in jobs:
        for target in re.findall(r'"(.+?)"', targets):
            shell.type(f"curl -fs {target}{path} | grep '^{meters[name]}'")
