package dev.natsbroker.broker.conformance.differential;

import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import java.util.List;
import java.util.function.Supplier;

/** A JetStream as one client sees it. In bodies, {@code '} stands for {@code "}. */
public interface Endpoint {
    /** The subjects to which streams republish. */
    String REPUBLISHED = "copy.>";

    /** Sends a request. Each call of the result waits for the next response. */
    Supplier<Message> request(String subject, List<String> headers, String body);

    /** The messages on {@link #REPUBLISHED} since the last call. */
    List<Message> takeRepublished();

    /** The {@code num_replicas} of its streams. */
    int replicas();

    default Message ask(String subject, List<String> headers, String body) {
        return request(subject, headers, body).get();
    }

    default Message api(String name, String body) {
        return ask("$JS.API." + name, List.of(), body);
    }
}
