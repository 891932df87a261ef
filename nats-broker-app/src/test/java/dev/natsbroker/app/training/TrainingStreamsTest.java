package dev.natsbroker.app.training;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server compiles its delivery again for each case that the training has left out. */
@Tag("full")
class TrainingStreamsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** The last token is the number of messages that the consumer has left. */
    private static final String ACKS_AT_THE_END = "$JS.ACK.*.*.*.*.*.*.0";

    private static final String MARKER = "$JS.ACK.marker.marker.1.1.1.1.0";

    @Test
    void shouldReachTheEndOfAStreamWithAPackAndWithALoneMessage(@TempDir Path store) throws Exception {
        BrokerOptions options = BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(store))
                .build();
        try (NatsBroker server = NatsBroker.start(options)) {
            Connection observer = Nats.connect(server.clientUri().toString());
            try {
                Subscription acks = observer.subscribe(ACKS_AT_THE_END);
                observer.flush(LIMIT);

                new TrainingStreams(server.view().clientAddress(), 1).run();

                observer.publish(MARKER, new byte[0]);
                assertThat(kindsBeforeMarker(acks)).contains("+ACKS", "+ACK");
            } finally {
                observer.close();
            }
        }
    }

    private static Set<String> kindsBeforeMarker(Subscription acks) throws InterruptedException {
        Set<String> kinds = new HashSet<>();
        for (Message ack = acks.nextMessage(LIMIT); !ack.getSubject().equals(MARKER); ack = acks.nextMessage(LIMIT)) {
            kinds.add(new String(ack.getData(), US_ASCII).split(" ", -1)[0]);
        }
        return kinds;
    }
}
