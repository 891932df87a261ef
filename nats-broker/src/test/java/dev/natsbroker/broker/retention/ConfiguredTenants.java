package dev.natsbroker.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.conformance.Tokens;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ReservedPort;
import dev.natsbroker.broker.transport.TestAuthority;
import dev.natsbroker.broker.transport.TlsClient;
import dev.natsbroker.broker.transport.TlsFiles;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Options;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Creates, uses and ends each sort of thing on a cluster whose accounts are in its configuration. No name is used twice. */
final class ConfiguredTenants implements AutoCloseable {
    private static final NKey ISSUER = Tokens.key(NKey.Type.ACCOUNT);
    private static final JsonMapper JSON = new JsonMapper();

    private final TestAuthority authority = new TestAuthority();
    /** Where a lost server is looked for. */
    private final ReservedPort formerServer = new ReservedPort();

    private final Path authorityFile;
    private final Fleet fleet;
    private final Connection app;
    private final Connection callout;
    private List<String> tenants = List.of();

    ConfiguredTenants(Path folder) {
        authorityFile = authority.writeTo(folder);
        fleet = new Fleet(folder, own -> conf());
        app = connect(fleet.server(0), "app");
        app.createDispatcher(request -> app.publish(request.getReplyTo(), request.getData()))
                .subscribe("help");
        callout = connect(fleet.server(1), "auth");
        callout.createDispatcher(this::admit).subscribe("$SYS.REQ.USER.AUTH");
        Api.call(
                app,
                "STREAM.CREATE.dead",
                "{'name':'dead','num_replicas':3,'max_msgs':1,'duplicate_window':1000000000}");
        fleet.servers().stream()
                .limit(Fleet.HUB_SERVERS)
                .forEach(server -> useMqtt(server, "first")); // creates its streams
    }

    Fleet fleet() {
        return fleet;
    }

    private String conf() {
        String accounts = tenants.stream().map("""
                %1$s {
                  jetstream: enabled
                  users: [{user: %1$s, password: %1$s, permissions: {publish: {allow: ">", deny: "secret.*"}, allow_responses: true}}]
                  exports: [{service: own, latency: {sampling: 100, subject: latency}}]
                  imports: [{service: {account: APP, subject: help}, share: true}, {stream: {account: APP, subject: news}}]
                }
                """::formatted).collect(Collectors.joining());
        return """
                accounts {
                  SYS { users: [{user: sys, password: sys}] }
                  AUTH { users: [{user: auth, password: auth}] }
                  GUESTS { users: [{user: guest, password: guest}] }
                  APP { jetstream: enabled, users: [{user: app, password: app}], exports: [{service: help}, {stream: news}], verified_sender: ["devices.>", help] }
                  %s
                }
                system_account: SYS
                authorization { timeout: 60, auth_callout { issuer: %s, account: AUTH, auth_users: [auth], allowed_accounts: [GUESTS] } }
                allow_non_tls: true
                tls { cert_file: '%s', key_file: '%s', ca_file: '%s', verify: true, timeout: 60, ocsp_peer: { verify: true, allowed_clockskew: 1000000000 } }
                """.formatted(
                        accounts,
                        ISSUER.publicKey(),
                        TlsFiles.path("server-ec.pem"),
                        TlsFiles.path("server-ec-key.pem"),
                        authorityFile);
    }

    /** Goes through each sort with each of the names. */
    void visit(List<String> names) throws IOException {
        tenants = names;
        fleet.reload();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            NatsBroker server = fleet.server(i);
            callImportedService(server, name);
            useWebSocket(server, name);
            useCertificate(server);
            logInByCallout(server, name);
            useMqtt(server, name);
            connectServers(server, name);
            useStreams(name, i % 2 == 0 ? 1 : 3);
        }
        useJetStreamOf(names.get(0));
        fleet.monitor();
        tenants = List.of();
        fleet.reload();
    }

    private static Connection connect(NatsBroker server, String user) {
        return Api.connect(
                URI.create("nats://127.0.0.1:" + server.port()),
                Options.builder().userInfo(user, user));
    }

    private static void callImportedService(NatsBroker server, String tenant) {
        Api.use(connect(server, tenant), client -> {
            client.subscribe("news");
            client.subscribe("jobs." + tenant, "workers");
            assertThat(Api.request(client, "help", tenant).getData()).asString().isEqualTo(tenant);
            client.publish("secret." + tenant, new byte[0]);
        });
    }

    private static void useWebSocket(NatsBroker server, String name) {
        URI uri = Objects.requireNonNull(server.webSocketUri());
        Api.use(
                Api.connect(uri, Options.builder().userInfo("app", "app")),
                client -> Api.request(client, "help", name));
    }

    private void useCertificate(NatsBroker server) throws IOException {
        try (TlsClient client = TlsClient.dial(server.port())) {
            client.readLine();
            client.startTls(authority.client(true))
                    .send("CONNECT {\"verbose\":false,\"user\":\"app\",\"pass\":\"app\"}\r\nPING\r\n");
            assertThat(client.readLine()).isEqualTo("PONG\r\n");
        }
    }

    private static void logInByCallout(NatsBroker server, String name) {
        try (RawClient client = RawClient.connect(server.port(), "\"user\":\"guest\",\"pass\":\"" + name + '"')) {
            client.expectSilenceUntilPong();
        }
    }

    private void admit(Message message) {
        String claims = new String(message.getData(), StandardCharsets.US_ASCII).split("\\.", -1)[1];
        JsonNode request = JSON.readTree(Base64.getUrlDecoder().decode(claims)).path("nats");
        String key = request.path("user_nkey").stringValue();
        String user = Tokens.sign(ISSUER, key, "user", "'aud':'GUESTS','name':'" + key + "'", "");
        String server = "'aud':'" + request.path("server_id").path("id").stringValue() + "'";
        String answer = Tokens.sign(ISSUER, key, "authorization_response", server, "'jwt':'" + user + "'");
        callout.publish(message.getReplyTo(), answer.getBytes(StandardCharsets.US_ASCII));
    }

    /** A persistent session that a clean one ends. */
    private static void useMqtt(NatsBroker server, String name) {
        TestConnect kept = TestConnect.kept(name, 3600).will(TestPublish.message("wills/" + name, "gone"));
        try (MqttTestClient device =
                MqttTestClient.connected(server.mqttPort(), MqttTestClient.V5, kept.login("app", "app"))) {
            device.subscribe("devices/" + name, 1);
            device.publish("devices/" + name, "hello", 1);
            device.acknowledge(device.receive());
            device.disconnect();
        }
        try (MqttTestClient device = MqttTestClient.connected(
                server.mqttPort(), MqttTestClient.V3, TestConnect.clean(name).login("app", "app"))) {
            device.disconnect();
        }
    }

    /** A leaf node, a route and a gateway, each of which announces interest or sends a message. */
    private void connectServers(NatsBroker server, String name) {
        link(
                server.leafNodeUri(),
                "CONNECT {'user':'app','pass':'app','name':'L%1$s','server_id':'L%1$s','headers':true}\r\nLS+ leaf.%1$s\r\n",
                name);
        link(
                server.clusterUri(),
                "CONNECT {'name':'R%1$s','cluster':'HUB','headers':true}\r\n"
                        + "INFO {'server_id':'R%1$s','server_name':'R%1$s','cluster':'HUB','headers':true,'gossip_mode':1,"
                        + "'host':'127.0.0.1','port':" + formerServer.number() + "}\r\n"
                        + "RS+ APP route.%1$s\r\nRS+ UNKNOWN route.%1$s\r\n",
                name);
        link(
                server.gatewayUri(),
                "CONNECT {'name':'G%1$s','gateway':'G%1$s'}\r\n"
                        + "INFO {'server_id':'G%1$s','server_name':'G%1$s','gateway':'G%1$s','gateway_iom':true}\r\n"
                        + "RMSG APP gateway.%1$s 0\r\n\r\n",
                name);
    }

    private static void link(@Nullable URI port, String lines, String name) {
        try (RawClient peer = RawClient.open(Objects.requireNonNull(port).getPort())) {
            peer.send(lines.formatted(name).replace('\'', '"') + "PING\r\n");
            assertThat(peer.readUntil("PONG")).doesNotContain("-ERR");
        }
    }

    /** A stream with a consumer that writes a dead letter, and a mirror. */
    private void useStreams(String name, int replicas) {
        String mirror = "mirror" + name;
        Api.call(
                app,
                "STREAM.CREATE." + name,
                "{'name':'%s','num_replicas':%d,'allow_direct':true}".formatted(name, replicas));
        Api.call(
                app,
                "STREAM.CREATE." + mirror,
                "{'name':'%s','storage':'memory','mirror':{'name':'%s'}}".formatted(mirror, name));
        Api.call(
                app,
                "CONSUMER.CREATE." + name + "." + name,
                "{'stream_name':'%1$s','config':{'durable_name':'%1$s','ack_policy':'explicit','metadata':{'broker.dead_letter':'dead'}}}"
                        .formatted(name));
        Api.request(app, name, "job");
        Api.request(app, Api.next(app, name, name).getReplyTo(), "+TERM");
        Await.until("the copy in " + mirror, () -> {
            fleet.pass(Duration.ofMillis(100)); // a mirror may have to repeat its first request
            return !Api.call(app, "STREAM.INFO." + mirror, "").contains("\"messages\":0");
        });
        Api.call(app, "STREAM.DELETE." + mirror, "");
        if (replicas > 1) {
            Api.call(app, "STREAM.LEADER.STEPDOWN." + name, ""); // the handover is still running at the deletion
        }
        Api.call(app, "STREAM.DELETE." + name, "");
    }

    private void useJetStreamOf(String tenant) {
        Api.use(connect(fleet.server(0), tenant), client -> {
            Api.call(client, "STREAM.CREATE.own", "{'name':'own','subjects':['stored'],'num_replicas':3}");
            Api.request(client, "stored", "job");
            Api.call(client, "STREAM.DELETE.own", "");
        });
    }

    @Override
    public void close() {
        try (fleet;
                authority;
                formerServer) {
            Api.close(app);
            Api.close(callout);
        }
    }
}
