package dev.natsbroker.app.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.client.pull.PackReader;
import dev.natsbroker.spring.client.pull.PackedMessage;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reads packs of the stream FEED and acknowledges ranges of them, with the code that a batch listener uses for that. Used by one thread. */
final class BatchReader {
    private static final Duration WAIT = Duration.ofSeconds(1);
    private static final String PULL = "{\"batch\":400,\"expires\":500000000,\"pack_bytes\":65536}";

    private final Connection connection;
    private final PackReader packs;
    private final Set<String> acknowledged;
    private final List<Message> held = new ArrayList<>();

    /** @param acknowledged gets the text of each message before its ack is sent */
    BatchReader(ClusterServer server, Set<String> acknowledged) throws Exception {
        this.connection = Nats.connect("nats://127.0.0.1:" + server.clientPort());
        this.packs = new PackReader(connection);
        this.acknowledged = acknowledged;
    }

    /** Fetches, and acknowledges only the middle of what has come, which leaves runs on both sides. */
    void beginBatch() throws Exception {
        ClusterServer.eventually(() -> {
            fetch();
            if (held.size() < 3) {
                throw new IOException("the feed has delivered only " + held.size() + " messages");
            }
            return true;
        });
        acknowledge(held.subList(held.size() / 3, 2 * held.size() / 3));
        connection.flush(ClusterServer.TIMEOUT);
    }

    /** Acknowledges what it holds, and fetches more. */
    void goOn() throws Exception {
        acknowledge(held);
        fetch();
    }

    private void fetch() throws InterruptedException {
        Subscription inbox = connection.subscribe(connection.createInbox());
        connection.publish("$JS.API.CONSUMER.MSG.NEXT.FEED.reader", inbox.getSubject(), PULL.getBytes(UTF_8));
        for (Message next = inbox.nextMessage(WAIT);
                next != null && next.isJetStream();
                next = inbox.nextMessage(WAIT)) {
            held.addAll(PackReader.isPack(next) ? packs.read(next).messages() : List.of(next));
        }
        inbox.unsubscribe();
    }

    private void acknowledge(List<Message> some) throws Exception {
        List<PackedMessage> packed = new ArrayList<>();
        for (Message message : some) {
            acknowledged.add(new String(message.getData(), UTF_8));
            if (message instanceof PackedMessage inPack) {
                packed.add(inPack);
            } else {
                message.ack();
            }
        }
        if (!packed.isEmpty()) {
            packed.get(0).origin().acknowledge(packed, null);
        }
        some.clear();
    }

    void close() throws InterruptedException {
        connection.close();
    }
}
