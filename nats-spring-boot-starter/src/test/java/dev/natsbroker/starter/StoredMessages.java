package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.core.JetStreamOperations;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.PushSubscribeOptions;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads a stream back, to check what its publishers were told. */
final class StoredMessages {
    private StoredMessages() {}

    /** The payloads up to the sequence {@code last}, by their sequences. */
    static SortedMap<Long, String> of(JetStreamOperations jetStream, String stream, long last) {
        return jetStream.execute(connection -> {
            JetStreamSubscription reader = connection
                    .jetStream()
                    .subscribe(
                            stream + ".>",
                            PushSubscribeOptions.builder().stream(stream)
                                    .ordered(true)
                                    .build());
            SortedMap<Long, String> stored = new TreeMap<>();
            while (!stored.containsKey(last)) {
                Message message = reader.nextMessage(LIMIT);
                stored.put(message.metaData().streamSequence(), new String(message.getData(), UTF_8));
            }
            reader.unsubscribe();
            return stored;
        });
    }
}
