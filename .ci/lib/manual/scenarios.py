"""Sets up what each block of the manual assumes, runs the block as it is written, and checks its effect.

Usage: scenarios.py DOCS NATS_SERVER CLASS_PATH [SCENARIO]..., in an empty folder, with our nats-server on the PATH.
SERVER_JAR is the executable jar, and SERVICE_CLASS_PATH that of a web application with Actuator.
"""

import base64
import json
import os
import shutil
import signal
import sys
from pathlib import Path

import spring_boot
from network import HOSTS, Client, Server, Shell, address_of, make_certificates, make_hosts, page, run, start_proxy, wait_for
from pages import Manual

manual, reference, class_path = Manual(Path(sys.argv[1])), sys.argv[2], sys.argv[3]
MOVING = "moving-from-nats-server"
ORDERS = 100
ACCOUNTS = """
accounts {
  APP { jetstream: enabled, users: [ { user: app, password: pw } ] }
  SYS { users: [ { user: sys, password: secret } ] }
}
system_account: SYS
"""
STORE = "store_dir: store\n"
JETSTREAM = "jetstream { store_dir: store }\n"
PUBLIC_TRUST = "-Djavax.net.ssl.trustStore=../public.p12 -Djavax.net.ssl.trustStorePassword=changeit"


def tls(host: str) -> str:
    return f'tls {{ cert_file: "../{host}.pem", key_file: "../{host}.key", ca_file: "../ca.pem", timeout: 30 }}\n'


def fill_orders(host: str, replicas: int = 1) -> Client:
    client = Client(host)
    client.succeed("$JS.API.STREAM.CREATE.ORDERS", json.dumps({"name": "ORDERS", "subjects": ["orders.>"], "num_replicas": replicas}))
    for number in range(1, ORDERS + 1):
        assert client.succeed("orders.placed", str(number))["seq"] == number
    return client


def state_of_orders(host: str) -> dict:
    return Client(host).succeed("$JS.API.STREAM.INFO.ORDERS")["state"]


def start_east(more) -> None:
    """Starts the cluster of the page on clustering. The function returns further options for a host."""
    block = manual.use("clustering", "nats://n1:6222").text
    for server in [Server(host, block.replace("server_name: n1", f"server_name: {host}") + more(host)) for host in ("n1", "n2", "n3")]:
        server.await_log()
    for host in ("n1", "n2", "n3"):
        wait_for(f"the routes of {host}", lambda host=host: len({route["remote_name"] for route in page(host, "routez")["routes"]}) == 2)
        wait_for(f"the health of {host}", lambda host=host: page(host, "healthz").get("status") == "ok")


def start_and_stop() -> None:
    start, reload, stop = (command for command, _ in manual.use("operations", "--signal reload").commands())
    os.symlink(shutil.which("nats-server"), "nats-server")
    shell = Shell()
    Path("nats.conf").write_text("http: 8222\n")
    shell.type(start)
    wait_for("the server", lambda: page("localhost", "healthz").get("status") == "ok")
    Path("nats.conf").write_text("http: 8222\nmax_payload: 1000\n")
    shell.type(reload)
    wait_for("the reload", lambda: page("localhost", "varz").get("max_payload") == 1000)
    shell.type(stop)
    shell.type("wait $!")


def take_over() -> None:
    old = Server("old", JETSTREAM, reference).await_log()
    fill_orders("old")
    os.symlink(shutil.which("nats-server"), "old/nats-server")
    Shell("old").follow(manual.use(MOVING, "-t -c nats.conf"))
    old.stop(signal.SIGINT)
    Shell("old").follow(manual.use(MOVING, "--takeover_dry_run"))
    Server("old", JETSTREAM).await_log()
    assert state_of_orders("old")["messages"] == ORDERS


def migrate_with_a_leaf_node() -> None:
    Server("old", ACCOUNTS + JETSTREAM + "leafnodes { port: 7422 }", reference).await_log()
    Server("new", ACCOUNTS + STORE + manual.use(MOVING, "domain: NEW").text).await_log()
    wait_for("the leaf node", lambda: page("old", "leafz")["leafnodes"])
    publisher = fill_orders("old")
    Shell().follow(manual.use(MOVING, "--status"))
    assert publisher.succeed("orders.placed", "after the switch") == {"stream": "ORDERS", "domain": "NEW", "seq": ORDERS + 1}


def migrate_to_a_cluster_with_tls() -> None:
    Server("old", ACCOUNTS + JETSTREAM + tls("old"), reference).await_log()
    start_east(lambda host: ACCOUNTS + JETSTREAM + tls(host))
    fill_orders("old")
    shell = Shell()
    shell.follow(manual.use(MOVING, "--to-tlsca"))
    assert len(Client("n3").succeed("$JS.API.STREAM.INFO.ORDERS")["cluster"]["replicas"]) == 2
    read = shell.type(
        f"timeout 180 java -cp '{class_path}' orders.OrderReader --orders={ORDERS} --nats.servers=tls://n2:4222 --nats.username=app --nats.password=pw"
        " --nats.ssl.bundle=nats --spring.ssl.bundle.pem.nats.truststore.certificate=file:ca.pem --logging.level.root=warn"
    )
    assert f"Read {list(range(1, ORDERS + 1))}" in read
    assert "Nothing to move" in shell.type("nats-server rebalance --server tls://sys:secret@n1:4222 --server-tlsca ca.pem")


def break_one_link() -> None:
    start_east(lambda host: ACCOUNTS + JETSTREAM)
    fill_orders("n2", replicas=3)
    lead_orders_from("n1")
    publisher = Client("n3")
    publisher.succeed("orders.placed")
    run(f"ip -n n1 route add blackhole {address_of('n3')} && ip -n n3 route add blackhole {address_of('n1')}")
    try:
        for host in ("n1", "n3"):
            wait_for(f"the finding of {host}", lambda host=host: "is cut off" in str(page(host, "findingsz")))
        wait_for("the health check", lambda: page("n3", "healthz")["status"] == "unavailable")
        assert "error" in publisher.request("orders.placed") and "error" not in Client("n2").request("orders.placed")
        Shell().follow(manual.use("clustering", "is cut off"), status=2)
        lead_orders_from("n2")
        publisher.succeed("orders.placed")
    finally:
        run("ip -n n1 route flush type blackhole && ip -n n3 route flush type blackhole")


def lead_orders_from(host: str) -> None:
    def leads() -> bool:
        if client.succeed("$JS.API.STREAM.INFO.ORDERS")["cluster"].get("leader") == host:
            return True
        client.request("$JS.API.STREAM.LEADER.STEPDOWN.ORDERS", json.dumps({"placement": {"preferred": host}}))
        return False

    client = Client("n2")
    wait_for(f"{host} to lead", leads)


def join_clusters() -> None:
    west = "cluster { name: west, port: 6222, routes: [ nats://west1:6222, nats://west2:6222 ] }\ngateway { name: west, port: 7222 }"
    for host in ("west1", "west2"):
        Server(host, west, reference).await_log()
    start_east(lambda host: manual.use("clustering", "nats://west1:7222").text)
    for host in ("n1", "n2", "n3"):
        wait_for(f"the gateway of {host}", lambda host=host: "west" in page(host, "gatewayz")["outbound_gateways"])


def start_hub(config: str) -> None:
    os.makedirs("hub.example")
    for suffix in ("pem", "key"):
        shutil.copy(f"hub.example.{suffix}", f"hub.example/hub.{suffix}")
    Server("hub.example", config).await_log()


def connect_a_leaf_node() -> None:
    start_hub("accounts { SHOPS {} }\n" + manual.use("leaf-nodes", "listen: 0.0.0.0:7422").text)
    Server("shop17", "accounts { SHOP {} }\n" + manual.use("leaf-nodes", 'remotes: [ { url: "tls://shop17').text, java_options=PUBLIC_TRUST).await_log()
    wait_for("the leaf node", lambda: [leaf["account"] for leaf in page("hub.example", "leafz")["leafs"]] == ["SHOPS"])


def connect_through_a_proxy() -> None:
    tunnels = start_proxy(3128, "Basic " + base64.b64encode(b"edge:secret").decode())
    start_hub("leafnodes { port: 7422 }\nwebsocket { port: 443, " + tls("hub.example") + "}")
    Server("shop17", manual.use("leaf-nodes", "proxy.example.com").text, java_options=PUBLIC_TRUST).await_log()
    wait_for("the leaf node", lambda: page("hub.example", "leafz")["leafnodes"])
    assert set(tunnels) == {"hub.example.com:443"}, tunnels


def extend_jetstream() -> None:
    accounts = """
    accounts { SHOP { jetstream: enabled, users: [ { user: shop17, password: secret } ] }, SYS { users: [ { user: sys, password: secret } ] } }
    system_account: SYS
    """
    hub = accounts + JETSTREAM + "cluster { name: hub, port: 6222, routes: [ nats://hub.example:6222, nats://n1:6222 ] }\n"
    Server("n1", hub + "server_name: hub2")
    start_hub(hub + "server_name: hub1\nleafnodes { port: 7422, " + tls("hub.example") + "}")
    Server("shop17", accounts + STORE + manual.use("leaf-nodes", "will_extend").text, java_options=PUBLIC_TRUST).await_log()
    stream = json.dumps({"name": "TILL", "placement": {"cluster": "shop17"}})
    assert Client("hub.example", "shop17", "secret").succeed("$JS.API.STREAM.CREATE.TILL", stream)["cluster"]["name"] == "shop17"


def make_the_cache() -> None:
    shell = Shell()
    shell.type("unset NATS_SERVER_CACHE")
    shell.follow(manual.use("operations", "--make-cache"))
    assert list(Path(shutil.which("nats-server")).parent.parent.glob("cache/core-*"))


def run_with_spring_boot() -> None:
    spring_boot.follow(manual, os.environ["SERVER_JAR"], os.environ["SERVICE_CLASS_PATH"])


SCENARIOS = (
    start_and_stop,
    take_over,
    migrate_with_a_leaf_node,
    migrate_to_a_cluster_with_tls,
    break_one_link,
    join_clusters,
    connect_a_leaf_node,
    connect_through_a_proxy,
    extend_jetstream,
    make_the_cache,
    run_with_spring_boot,
)


def play(scenario) -> None:
    print(f"\n== {scenario.__name__}", flush=True)
    try:
        scenario()
    except BaseException:
        for server in Server.running:
            print(f"The log of {server.host}:\n{server.log.read_text()[-4000:]}")
        raise
    for server in list(Server.running):
        server.stop()
    for host in HOSTS:
        shutil.rmtree(host, ignore_errors=True)


def main(names: list[str]) -> None:
    by_name = {scenario.__name__: scenario for scenario in SCENARIOS}
    if not set(names) <= set(by_name):
        sys.exit(f"ci: the scenarios are {', '.join(by_name)}")
    make_hosts()
    make_certificates()
    for name in names or by_name:
        play(by_name[name])
    if not names and manual.unused():
        places = ", ".join(map(str, manual.unused()))
        sys.exit(f"ci: no scenario runs {places}. Add one to {__file__}. If a block cannot run here, write what it needs after its language, as in ```sh nats")


main(sys.argv[4:])
