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
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Asks all servers for their findings through a client connection. */
record NatsInquiry(Endpoint endpoint, Report report) {
    /** Longer than a server waits for its own streams. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Nobody says how many servers there are, so the distant ones get this long. */
    private static final Duration QUIET = Duration.ofSeconds(1);

    private static final Duration ROUND_TRIP_MAX = Duration.ofSeconds(10);

    @SuppressWarnings("try") // closing a connection may be interrupted, which this method passes on
    void run() throws InterruptedException {
        Queue<String> errors = new ConcurrentLinkedQueue<>();
        try (Connection connection = endpoint.connect("nats-server doctor", errors::add)) {
            ask(connection);
        } catch (EndpointException | IllegalStateException e) {
            report.unchecked(
                    "any server",
                    (e.getMessage() + ". " + String.join(". ", errors)).strip(),
                    "Check that the server is running, and that the URL and the credentials are correct.");
            return;
        }
        if (errors.isEmpty()) {
            report.explainSilence(
                    "The server sent no findings. It is a nats-server, is overloaded, or does not have this user's account.",
                    "Run this command with that server's URL, or check its /healthz and its log.");
        } else {
            report.explainSilence(
                    String.join(". ", errors),
                    "Connect as a user with permission to publish to $SYS.REQ.ACCOUNT.PING.* and to subscribe to _INBOX.>.");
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
        catchUp(connection, responses);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        boolean isLate;
        boolean isQuiet;
        do {
            isLate = System.nanoTime() - deadline >= 0;
            isQuiet = !read(responses.nextMessage(QUIET));
            isQuiet &= catchUp(connection, responses) == 0;
        } while (!isLate && !(isQuiet && report.isComplete()));
    }

    /**
     * Reads all that the server has sent so far, and returns how much that was. On a slow machine, time passes while responses wait in the
     * socket.
     */
    private long catchUp(Connection connection, Subscription responses) throws InterruptedException {
        try {
            connection.flush(ROUND_TRIP_MAX);
        } catch (TimeoutException e) {
            // The server has stopped responding; what it has sent before still counts.
        }
        long received = responses.getPendingMessageCount();
        for (long i = 0; i < received; i++) {
            read(responses.nextMessage(QUIET));
        }
        return received;
    }

    /** Returns whether there was a response. */
    private boolean read(@Nullable Message response) {
        if (response != null && !response.isStatusMessage()) {
            read(response.getData());
        }
        return response != null;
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
            report.unchecked(
                    "a response",
                    "A response to the request for findings is not valid JSON.",
                    "Find the client that subscribes to $SYS.REQ.> and replies in place of a server.");
        }
    }
}
