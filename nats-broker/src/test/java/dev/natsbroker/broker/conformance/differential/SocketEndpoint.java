package dev.natsbroker.broker.conformance.differential;

import dev.natsbroker.broker.conformance.JetStreamWire;
import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A connection to a single server. */
final class SocketEndpoint implements Endpoint, AutoCloseable {
    private final JetStreamWire wire;
    private final int republished;

    SocketEndpoint(int port) {
        this.wire = new JetStreamWire(port);
        this.republished = wire.listen(REPUBLISHED);
    }

    @Override
    public Supplier<Message> request(String subject, List<String> headers, String body) {
        int responses = wire.request(subject, body, headers.toArray(String[]::new));
        return () -> wire.next(responses);
    }

    @Override
    public List<Message> takeRepublished() {
        List<Message> messages = new ArrayList<>();
        while (wire.hasCome(republished)) {
            messages.add(wire.next(republished));
        }
        return messages;
    }

    @Override
    public int replicas() {
        return 1;
    }

    @Override
    public void close() {
        wire.close();
    }
}
