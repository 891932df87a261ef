package dev.natsbroker.broker.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Our server and a nats-server that work together, in both roles. */
@WithNatsServer
class MixedServersTest {
    private final List<TestServer> servers = new ArrayList<>();

    private TestServer start(boolean isOurs, String name, String conf) {
        String text = "server_name: " + name + "\n" + conf + "\n";
        TestServer server = isOurs ? EmbeddedServer.startInRealTime(text) : ReferenceServer.start(text);
        servers.add(server);
        return server;
    }

    @AfterEach
    void stopAll() {
        servers.forEach(TestServer::close);
    }

    /** Waits until a message that {@code from} publishes reaches {@code to}, and reads all that has come. */
    private static void awaitLink(RawClient from, RawClient to, String subject) {
        to.send("SUB " + subject + " link\r\n").expectSilenceUntilPong();
        Await.until("a message on " + subject, () -> {
            from.send("PUB " + subject + " 0\r\n\r\nPING\r\n").readUntil("PONG");
            return to.send("PING\r\n").readUntil("PONG").contains("MSG " + subject);
        });
        to.send("UNSUB link\r\nPING\r\n").readUntil("PONG"); // more of them may be on their way
    }

    @Test
    void shouldLoseOneConnectionToALeafNodeThatNamesNoPayloadLimit(@TempDir Path folder) {
        TestServer hub = start(
                true,
                "hub",
                "leafnodes { listen: \"127.0.0.1:-1\" }\njetstream { domain: hub, store_dir: '" + folder + "' }");
        TestServer leaf = start(
                false, "leaf", "leafnodes { remotes: [{ url: \"nats://127.0.0.1:" + hub.leafNodePort() + "\" }] }");
        try (JetStreamWire local = new JetStreamWire(hub);
                RawClient here = hub.connect();
                RawClient there = leaf.connect()) {
            local.stream("S", "'subjects':['s']");
            local.publish("s", "x".repeat(900_000));
            awaitLink(here, there, "before");
            awaitLink(there, here, "back");
            String get = "PUB $JS.hub.API.STREAM.MSG.GET.S inbox 9\r\n{\"seq\":1}\r\n";

            there.send("SUB inbox 1\r\n" + get);
            Await.until(
                    "the close",
                    () -> !((EmbeddedServer) hub)
                            .broker()
                            .view()
                            .servers()
                            .closedLeafNodes()
                            .isEmpty());
            awaitLink(here, there, "after");
            awaitLink(there, here, "again");
            there.send(get);

            assertThat(there.readLine()).startsWith("MSG inbox");
            assertThat(there.readLine()).contains("exceeds the max_payload of 1048576");
        }
    }

    private static void exchange(TestServer first, TestServer second) {
        try (RawClient one = first.connect("\"headers\":true");
                RawClient other = second.connect("\"headers\":true")) {
            awaitLink(one, other, "there");
            awaitLink(other, one, "back");
            one.send("SUB svc g 1\r\nSUB ready 2\r\n").expectSilenceUntilPong();
            Await.until("the service is known", () -> {
                other.send("PUB ready 0\r\n\r\nPING\r\n").readUntil("PONG");
                return one.send("PING\r\n").readUntil("PONG").contains("MSG ready");
            });
            one.send("UNSUB 2\r\nPING\r\n").readUntil("PONG");

            for (int i = 0; i < 5; i++) {
                other.send("SUB _INBOX." + i + " i" + i + "\r\nHPUB svc _INBOX." + i
                        + " 18 19\r\nNATS/1.0\r\nA: b\r\n\r\n?\r\n");
                one.expect("HMSG svc 1 _INBOX." + i + " 18 19\r\nNATS/1.0\r\nA: b\r\n\r\n?\r\n");
                one.send("PUB _INBOX." + i + " 2\r\nok\r\n");
                other.expect("MSG _INBOX." + i + " i" + i + " 2\r\nok\r\n");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFormACluster(boolean isOursFirst) {
        TestServer first = start(isOursFirst, "A", "cluster { name: C, listen: \"127.0.0.1:-1\" }");
        TestServer second = start(
                !isOursFirst,
                "B",
                "cluster { name: C, listen: \"127.0.0.1:-1\", routes: [\"nats://127.0.0.1:" + first.clusterPort()
                        + "\"] }");

        exchange(first, second);
        exchange(second, first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCountTheSubscribersOfEachOther(boolean isOursAsked) {
        String conf = """
                accounts { SYS { users: [{user: s, password: s}] } }
                system_account: SYS
                no_auth_user: s
                cluster { name: C, listen: "127.0.0.1:-1", routes: [%s] }
                """;
        TestServer asked = start(isOursAsked, "A", conf.formatted(""));
        TestServer other = start(!isOursAsked, "B", conf.formatted("\"nats://127.0.0.1:" + asked.clusterPort() + '"'));
        try (RawClient here = asked.connect().answeringPings();
                RawClient there = other.connect().answeringPings()) {
            awaitLink(here, there, "there");
            here.send("SUB foo q 1\r\nSUB in 2\r\n").expectSilenceUntilPong();
            there.send("SUB foo q 1\r\nSUB foo q 2\r\nSUB foo 3\r\n").expectSilenceUntilPong();

            Await.until("the sum of both servers", () -> {
                here.send("PUB $SYS.DEBUG.SUBSCRIBERS in 5\r\nfoo q\r\n").readLine();
                return here.readLine().equals("3");
            });
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMeasureAServiceTogether(boolean isOursAsked) {
        String conf = """
                accounts {
                  A { users: [{user: a, password: p}], exports: [{service: svc, latency: {sampling: 100%%, subject: lat}}] }
                  B { users: [{user: b, password: p}], imports: [{service: {account: A, subject: svc}}] }
                  SYS { users: [{user: s, password: p}] }
                }
                system_account: SYS
                cluster { name: C, listen: "127.0.0.1:-1", routes: [%s] }
                """;
        TestServer near = start(isOursAsked, "near", conf.formatted(""));
        TestServer far = start(!isOursAsked, "far", conf.formatted("\"nats://127.0.0.1:" + near.clusterPort() + '"'));
        try (RawClient requester = connect(near, "b");
                RawClient watcher = connect(near, "a");
                RawClient service = connect(far, "a");
                RawClient nearOperator = connect(near, "s");
                RawClient farOperator = connect(far, "s")) {
            service.send("SUB svc 1\r\n");
            watcher.send("SUB lat 1\r\n");
            awaitLink(watcher, service, "there");
            awaitLink(farOperator, nearOperator, "back");

            requester.send("SUB in 1\r\nPUB svc in 0\r\n\r\n");
            String line = service.readLine();
            while (!line.startsWith("MSG svc ")) {
                line = service.readLine();
            }
            service.send("PUB " + line.split(" ", -1)[3] + " 0\r\n\r\n");

            assertThat(watcher.readLine()).startsWith("MSG lat ");
            assertThat(watcher.readLine()).contains("\"responder\":{", "\"server\":\"far\"");
        }
    }

    private static RawClient connect(TestServer server, String user) {
        return server.connect("\"user\":\"" + user + "\",\"pass\":\"p\"").answeringPings();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFormASuperCluster(boolean isOursFirst) {
        TestServer first = start(isOursFirst, "A", "gateway { name: GA, listen: \"127.0.0.1:-1\" }");
        TestServer second = start(
                !isOursFirst,
                "B",
                "gateway { name: GB, listen: \"127.0.0.1:-1\", gateways: [{name: GA, url: \"nats://127.0.0.1:"
                        + first.gatewayPort() + "\"}] }");

        exchange(first, second);
        exchange(second, first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldExtendEachOther(boolean isOursTheHub) {
        TestServer hub = start(isOursTheHub, "H", "leafnodes { listen: \"127.0.0.1:-1\" }");
        TestServer leaf = start(
                !isOursTheHub, "L", "leafnodes { remotes: [{url: \"nats://127.0.0.1:" + hub.leafNodePort() + "\"}] }");

        exchange(hub, leaf);
        exchange(leaf, hub);
        assertThat(servers).hasSize(2);
    }

    /** The inboxes are new, so that the requests cross the gateway with mapped reply subjects. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAnswerAnotherClusterFromALeafNode(boolean isOursTheHub) {
        String system = "accounts { S {} }, system_account: S\n";
        TestServer hub = start(
                isOursTheHub,
                "H",
                system + "leafnodes { listen: \"127.0.0.1:-1\" }, gateway { name: GA, listen: \"127.0.0.1:-1\" }");
        TestServer far = start(
                false,
                "B",
                system + "gateway { name: GB, listen: \"127.0.0.1:-1\", gateways: [{name: GA, url: \"nats://127.0.0.1:"
                        + hub.gatewayPort() + "\"}] }");
        TestServer leaf = start(
                !isOursTheHub, "L", "leafnodes { remotes: [{url: \"nats://127.0.0.1:" + hub.leafNodePort() + "\"}] }");

        exchange(leaf, far);
        exchange(far, leaf);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldServeImportsOverLeafNodes(boolean isOursTheHub) {
        TestServer hub = start(isOursTheHub, "H", """
                leafnodes { listen: "127.0.0.1:-1" }
                accounts {
                  A { users: [{user: a, password: p}], exports: [{service: svc}] }
                  B { users: [{user: b, password: p}], imports: [{service: {account: A, subject: svc}, to: ask}] }
                }
                """);
        String remote = "leafnodes { remotes: [{url: \"nats://%s:p@127.0.0.1:" + hub.leafNodePort() + "\"}] }";
        try (RawClient service = start(!isOursTheHub, "LA", remote.formatted("a"))
                        .connect("\"headers\":true")
                        .answeringPings();
                RawClient caller = start(!isOursTheHub, "LB", remote.formatted("b"))
                        .connect()
                        .answeringPings();
                RawClient exporter =
                        hub.connect("\"user\":\"a\",\"pass\":\"p\"").answeringPings();
                RawClient importer =
                        hub.connect("\"user\":\"b\",\"pass\":\"p\"").answeringPings()) {
            service.send("SUB svc 1\r\n");
            caller.send("SUB inbox 2\r\n");
            awaitLink(exporter, service, "there");
            awaitLink(importer, caller, "there");
            awaitLink(caller, importer, "back");

            caller.send("PUB ask inbox 1\r\n?\r\n");
            String[] request = service.readLine().split(" ", -1);
            assertThat(request).startsWith("HMSG", "svc");
            assertThat(new String(service.receive(Integer.parseInt(request[5]) + 2), UTF_8))
                    .contains("\"acc\":\"B\"");
            service.send("PUB " + request[3] + " 2\r\nok\r\n");

            caller.expect("MSG inbox 2 2\r\nok\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldImportARequestOfTheHubOnceInAClusterOfLeafNodes(boolean isOursTheHub) {
        TestServer hub = start(isOursTheHub, "H", "leafnodes { listen: \"127.0.0.1:-1\" }");
        String conf = """
                accounts {
                  SHOP { users: [{user: shop, password: p}], exports: [{service: "charge.*"}] }
                  GATE { users: [{user: gate, password: p}], imports: [{service: {account: SHOP, subject: "charge.*"}}] }
                }
                leafnodes { remotes: [{url: "nats://127.0.0.1:%d", account: GATE}] }
                cluster { name: site, listen: "127.0.0.1:-1", routes: [%s] }
                """;
        TestServer first = start(!isOursTheHub, "L1", conf.formatted(hub.leafNodePort(), ""));
        TestServer second = start(
                !isOursTheHub,
                "L2",
                conf.formatted(hub.leafNodePort(), "\"nats://127.0.0.1:" + first.clusterPort() + '"'));
        String shop = "\"user\":\"shop\",\"pass\":\"p\"";
        String gate = "\"user\":\"gate\",\"pass\":\"p\"";
        try (RawClient caller = hub.connect().answeringPings();
                RawClient service = first.connect(shop).answeringPings();
                RawClient neighbor = second.connect(shop).answeringPings();
                RawClient atFirst = first.connect(gate).answeringPings();
                RawClient atSecond = second.connect(gate).answeringPings()) {
            service.send("SUB charge.card workers 1\r\n");
            awaitLink(neighbor, service, "route");
            awaitLink(caller, atFirst, "first");
            awaitLink(caller, atSecond, "second");

            for (int i = 0; i < 10; i++) { // a copy would arrive in place of a later request
                caller.send("PUB charge.card 1\r\n" + i + "\r\n");
                service.expect("MSG charge.card 1 1\r\n" + i + "\r\n");
            }
        }
    }
}
