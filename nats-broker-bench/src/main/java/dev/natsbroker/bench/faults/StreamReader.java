package dev.natsbroker.bench.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.Subscription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Reads messages from the leader of a stream, with a single-use consumer. */
record StreamReader(ManagedStream stream) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Reads the messages between two sequences, inclusive. Fails if any was lost in transit, or the stream ends earlier. */
    List<Stored> read(long first, long last) throws IOException {
        Client client = stream.client();
        String name = NUID.nextGlobal();
        String consumer = stream.name() + "." + name;
        String config = "{'name':'" + name
                + "','ack_policy':'none','deliver_policy':'by_start_sequence','opt_start_seq':" + first + "}";
        client.call("CONSUMER.CREATE." + consumer, "{'stream_name':'" + stream.name() + "','config':" + config + "}");
        Subscription inbox = client.connection().subscribe(client.connection().createInbox());
        try {
            client.connection()
                    .publish(
                            "$JS.API.CONSUMER.MSG.NEXT." + consumer,
                            inbox.getSubject(),
                            Long.toString(last - first + 1).getBytes(UTF_8));
            return receive(inbox, last);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } finally {
            inbox.unsubscribe();
        }
    }

    private static List<Stored> receive(Subscription inbox, long last) throws IOException, InterruptedException {
        List<Stored> messages = new ArrayList<>();
        long sequence = 0;
        while (sequence < last) {
            Message message = inbox.nextMessage(TIMEOUT);
            if (message == null
                    || !message.isJetStream()
                    || message.metaData().consumerSequence() != messages.size() + 1L) {
                throw new IOException("after sequence " + sequence + " of " + last + " came " + message);
            }
            sequence = message.metaData().streamSequence();
            if (sequence <= last) {
                messages.add(new Stored(sequence, new String(message.getData(), UTF_8)));
            }
        }
        return messages;
    }
}
