package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A server in operator mode, with a client of the system account that sends it accounts. It closes the clients that it has opened. */
final class OperatedServer implements AutoCloseable {
    static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    static final NKey USER = Tokens.key(NKey.Type.USER);

    private final TestServer server;
    private final JetStreamWire system;
    private final List<RawClient> clients = new ArrayList<>();

    /** @param conf lines of nats.conf, with the resolver */
    OperatedServer(String conf, NKey... preloaded) {
        this(TestServer.start(conf(conf, preloaded)));
    }

    /** @param server started with {@link #conf} */
    OperatedServer(TestServer server) {
        this.server = server;
        system = new JetStreamWire(
                server,
                "\"jwt\":\"" + Tokens.user(SYSTEM, USER, "", "'bearer_token':true") + '"',
                "\"headers\":true",
                "\"no_responders\":true");
    }

    static String conf(String conf, NKey... preloaded) {
        return String.join(
                "\n",
                "operator: " + Tokens.operator(OPERATOR, ""),
                "system_account: " + SYSTEM.publicKey(),
                "authorization { timeout: 20 }",
                conf,
                Stream.concat(Stream.of(SYSTEM), Stream.of(preloaded))
                        .map(account -> account.publicKey() + ": " + Tokens.account(OPERATOR, account, "", ""))
                        .collect(Collectors.joining("\n", "resolver_preload {\n", "\n}")));
    }

    /** A resolver that keeps all accounts in a folder, and may delete them. */
    static String full(Path folder) {
        return "resolver { type: full, dir: '" + folder + "', allow_delete: true }";
    }

    /** The claim of an account that has no limits but these. */
    static String limits(String fields) {
        return "'limits':{'subs':-1,'data':-1,'payload':-1,'imports':-1,'exports':-1,'wildcards':true,'conn':-1,'leaf':-1,"
                + fields + "}";
    }

    TestServer server() {
        return server;
    }

    JetStreamWire system() {
        return system;
    }

    /** The server's time in seconds since 1970, until a test moves it. */
    long now() {
        return (server.hasManualClock() ? Instant.parse("2026-01-01T00:00:00Z") : Instant.now()).getEpochSecond();
    }

    /** Sends the token of an account; returns whether the server has taken it. */
    boolean offer(String token) {
        return system.ask("$SYS.REQ.CLAIMS.UPDATE", token).json().has("data");
    }

    /** Sends an account with these claims of NATS, which the server has to take. */
    void push(NKey account, String nats) {
        assertThat(offer(Tokens.account(OPERATOR, account, "", nats)))
                .as("the account is taken")
                .isTrue();
    }

    /** Asks for the deletion of an account as {@code nsc} does: by a token without a type. */
    JsonNode delete(NKey signer, NKey subject, String account) {
        String request = Tokens.sign(signer, subject.publicKey(), "", "", "'accounts':['" + account + "']");
        return system.ask("$SYS.REQ.CLAIMS.DELETE", request).json();
    }

    /** A connection to a port that has sent the token, the nonce signed by {@code signer}, and PING. */
    RawClient knock(int port, String token, NKey signer) {
        RawClient client = RawClient.dial(port);
        clients.add(client);
        byte[] nonce = client.readInfo().path("nonce").stringValue().getBytes(StandardCharsets.US_ASCII);
        return client.send("CONNECT {\"verbose\":false,\"name\":\"guest\",\"jwt\":\"" + token + "\",\"sig\":\""
                + Tokens.base64(signer.sign(nonce)) + "\"}\r\nPING\r\n");
    }

    RawClient knock(String token) {
        return knock(server.port(), token, USER);
    }

    RawClient logIn(String token) {
        return knock(token).expect("PONG\r\n");
    }

    RawClient logIn(NKey account) {
        return logIn(Tokens.user(account, USER, "", ""));
    }

    @Override
    public void close() {
        clients.forEach(RawClient::close);
        system.close();
        server.close();
    }
}
