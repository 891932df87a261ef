package dev.natsbroker.app.doctor;

import dev.natsbroker.app.remote.Endpoint;
import dev.natsbroker.app.remote.EndpointException;
import dev.natsbroker.broker.json.GoJson;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Asks all servers for their findings through a client connection. */
record NatsInquiry(Endpoint endpoint, Report report) {
    /** Longer than a server waits for its own streams. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Nobody says how many servers there are, so the distant ones get this long. */
    private static final Duration QUIET = Duration.ofSeconds(1);

    @SuppressWarnings("try") // closing a connection may be interrupted, which this method passes on
    void run() throws InterruptedException {
        Queue<String> errors = new ConcurrentLinkedQueue<>();
        try (Connection connection = endpoint.connect("nats-server doctor", errors::add)) {
            ask(connection);
        } catch (EndpointException | IllegalStateException e) {
            report.unchecked(
                    "any server",
                    (e.getMessage() + ". " + String.join(". ", errors)).strip(),
                    "Check that the server runs, its address, and the credentials.");
            return;
        }
        if (errors.isEmpty()) {
            report.explainSilence(
                    "It has sent no findings: it is older than 0.4.0, overloaded, or does not share this account.",
                    "Upgrade it, or run this command against it, or read its /healthz and its log.");
        } else {
            report.explainSilence(
                    String.join(". ", errors),
                    "Use a user who may publish to $SYS.REQ.ACCOUNT.PING.* and get responses.");
        }
    }

    /** Servers of all versions answer STATZ, which reveals those that do not answer FINDINGSZ. */
    private void ask(Connection connection) throws InterruptedException {
        String inbox = connection.createInbox();
        Subscription responses = connection.subscribe(inbox);
        report.expect(connection.getServerInfo().getServerName());
        connection.publish(
                "$SYS.REQ.ACCOUNT.PING.STATZ", inbox, "{\"include_unused\":true}".getBytes(StandardCharsets.UTF_8));
        connection.publish("$SYS.REQ.ACCOUNT.PING.FINDINGSZ", inbox, new byte[0]);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            Message response = responses.nextMessage(QUIET);
            if (response == null && report.isComplete()) {
                return;
            }
            if (response != null && !response.isStatusMessage()) {
                read(response.getData());
            }
        }
    }

    private void read(byte[] body) {
        try {
            JsonNode response = GoJson.tree(body);
            String server = response.path("server").path("name").asString("");
            if (!server.isEmpty()) {
                report.expect(server);
            }
            if (response.path("data").has("findings")) {
                report.add(response.path("data"));
            }
        } catch (JacksonException e) {
            report.unchecked("a response", "It is not JSON.", "Find the client that subscribes to $SYS.REQ.>.");
        }
    }
}
