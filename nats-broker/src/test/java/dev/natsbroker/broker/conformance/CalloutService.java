package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.LoginModel.Port;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An auth callout on a thread of its own, logged in as {@code auth} or by a JWT. It keeps the requests that it gets. */
final class CalloutService implements AutoCloseable {
    static final NKey ISSUER = Tokens.key(NKey.Type.ACCOUNT);

    /**
     * A user that the service admits; {@code '} stands for {@code "}.
     *
     * @param claims such as {@code aud}, {@code name} and {@code exp}
     * @param nats the claims of NATS
     * @param signer signs the user
     */
    record Grant(String claims, String nats, NKey signer) {
        Grant(String claims, String nats) {
            this(claims, nats, ISSUER);
        }
    }

    private final LoginPeer connection;
    private final Thread thread = new Thread(this::serve, "auth-callout");
    private final List<JsonNode> requests = new CopyOnWriteArrayList<>();
    private volatile Function<JsonNode, @Nullable Grant> decision;

    /** @param decision gets the NATS claims of a request; null rejects */
    CalloutService(TestServer server, boolean withTls, Function<JsonNode, @Nullable Grant> decision)
            throws IOException {
        this(server, new RestrictedPeer.Login("auth", null, null, withTls), decision);
    }

    CalloutService(TestServer server, RestrictedPeer.Login login, Function<JsonNode, @Nullable Grant> decision)
            throws IOException {
        this.decision = decision;
        this.connection = LoginPeer.open(server, Port.CLIENT, login.hasCertificate());
        connection.connect(login.jwt() == null ? ",'user':'auth','pass':'auth'" : ",'jwt':'" + login.jwt() + "'");
        connection.send("SUB $SYS.REQ.USER.AUTH 1\r\nPING\r\n");
        assertThat(connection.readUntil("PONG"::equals)).isEqualTo("PONG");
        thread.start();
    }

    void decide(Function<JsonNode, @Nullable Grant> newDecision) {
        decision = newDecision;
    }

    /** The NATS claims of the requests so far. */
    List<JsonNode> requests() {
        return requests;
    }

    private void serve() {
        try {
            for (String line = nextRequest(); !line.isEmpty(); line = nextRequest()) {
                answer(line.split(" ")[3], connection.readUntil(payload -> true));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String nextRequest() throws IOException {
        return connection.readUntil(line -> line.startsWith("MSG "));
    }

    private void answer(String reply, String token) {
        JsonNode request = new JsonMapper()
                .readTree(Base64.getUrlDecoder().decode(token.split("\\.")[1]))
                .path("nats");
        requests.add(request);
        String user = request.path("user_nkey").stringValue();
        Grant grant = decision.apply(request);
        String outcome = grant == null
                ? "'error':'no'"
                : "'jwt':'" + Tokens.sign(grant.signer(), user, "user", grant.claims(), grant.nats()) + "'";
        String answer = Tokens.sign(
                ISSUER,
                user,
                "authorization_response",
                "'aud':'" + request.path("server_id").path("id").stringValue() + "'",
                outcome);
        connection.send("PUB " + reply + " " + answer.length() + "\r\n" + answer + "\r\n");
    }

    @Override
    public void close() throws IOException {
        connection.close();
        Await.until("the end of the auth callout", () -> !thread.isAlive());
    }
}
