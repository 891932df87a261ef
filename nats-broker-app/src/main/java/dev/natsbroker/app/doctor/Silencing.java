package dev.natsbroker.app.doctor;

import dev.natsbroker.app.remote.Endpoint;
import dev.natsbroker.app.remote.EndpointException;
import dev.natsbroker.broker.jetstream.rules.SilenceRequest;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.monitoring.findings.FindingKind;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Silences a kind of finding for a stream or consumer, or ends that. Fails with an {@link EndpointException}. */
record Silencing(String stream, @Nullable String consumer, SilenceRequest request) {
    static final Set<String> FLAGS = Set.of("--silence", "--unsilence", "--stream", "--consumer", "--reason");

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    static Silencing of(Map<String, String> flags) {
        boolean removes = flags.containsKey("--unsilence");
        if (removes == flags.containsKey("--silence")) {
            throw new EndpointException("use either --silence or --unsilence");
        }
        if (removes == flags.containsKey("--reason")) {
            throw new EndpointException(removes ? "--unsilence takes no --reason" : "--silence needs a --reason");
        }
        if (flags.containsKey("--monitor")) {
            throw new EndpointException("--silence and --unsilence need --server instead of --monitor");
        }
        String kind = flags.getOrDefault(removes ? "--unsilence" : "--silence", "");
        if (!removes
                && Stream.of(FindingKind.values())
                        .noneMatch(known -> known.label().equals(kind))) {
            throw new EndpointException("--silence " + kind
                    + " is not a kind of finding; use a kind from /findingsz, such as consumer_no_client");
        }
        return new Silencing(
                nameIn(flags, "--stream"),
                flags.containsKey("--consumer") ? nameIn(flags, "--consumer") : null,
                new SilenceRequest(kind, flags.getOrDefault("--reason", ""), removes));
    }

    private static String nameIn(Map<String, String> flags, String flag) {
        String name = flags.getOrDefault(flag, "");
        if (!name.matches("[^.*>\\s]+")) {
            throw new EndpointException(flag + " needs a name without dots, wildcards or spaces");
        }
        return name;
    }

    /** Returns what was done, as a sentence. */
    @SuppressWarnings("try") // closing a connection may be interrupted, which this method passes on
    String run(Endpoint endpoint) throws InterruptedException {
        String subject = consumer == null
                ? "$BROKER.API.STREAM.SILENCE." + stream
                : "$BROKER.API.CONSUMER.SILENCE." + stream + '.' + consumer;
        Queue<String> errors = new ConcurrentLinkedQueue<>();
        try (Connection connection = endpoint.connect("nats-server doctor", errors::add)) {
            Message response = connection.request(subject, GoJson.compact(request), TIMEOUT);
            if (response == null) {
                throw new EndpointException(("no response on " + subject
                                + ": connect as a user of the stream's account with permission to publish to this subject, and check"
                                + " that the server is a NATS Broker "
                                + String.join(". ", errors))
                        .strip());
            }
            JsonNode result = GoJson.tree(response.getData());
            if (!result.path("success").asBoolean(false)) {
                throw new EndpointException("the server refused the request: "
                        + result.at("/error/description").asString(""));
            }
        } catch (IllegalStateException | JacksonException e) {
            throw new EndpointException("the request on " + subject + " has failed: " + e.getMessage());
        }
        return request.kind() + (request.remove() ? " is no longer" : " is") + " silenced for "
                + (consumer == null ? "" : "consumer " + consumer + " of ") + "stream " + stream + '.';
    }
}
