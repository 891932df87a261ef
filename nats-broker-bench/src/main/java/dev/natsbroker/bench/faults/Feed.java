package dev.natsbroker.bench.faults;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.JetStreamOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** An application that publishes in bursts and listens in batches, so that the starter transfers in bulk. It records both. Thread-safe. */
@EnableAutoConfiguration
final class Feed {
    static final String STREAM = "FEED";
    static final String SUBJECT = "feed";

    /** More than the starter sends one by one. */
    private static final int BURST = 200;

    private final JetStreamOperations jetStream;
    private final String name;
    private final Set<String> sent = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Stored> acknowledgedByCall = new ConcurrentSkipListMap<>();
    private final Set<String> received = ConcurrentHashMap.newKeySet();

    Feed(JetStreamOperations jetStream, @Value("${nats.connection-name}") String name) {
        this.jetStream = jetStream;
        this.name = name;
    }

    static ConfigurableApplicationContext start(String url, String name) {
        return new SpringApplicationBuilder(Feed.class)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(
                        "logging.level.root=off",
                        "nats.servers=" + url,
                        "nats.connection-name=" + name,
                        "nats.username=app",
                        "nats.password=app",
                        "nats.ping-interval=1s",
                        "nats.reconnect.delay=200ms",
                        "nats.jetstream.listener.ack-wait=5s")
                .run();
    }

    /** Returns when each message has its outcome. Every second one has a message id, and may therefore be sent again. One thread calls it. */
    void publishBurst() {
        List<CompletableFuture<?>> outcomes = new ArrayList<>();
        for (int i = 0; i < BURST; i++) {
            int call = sent.size();
            String text = name + "-" + call;
            sent.add(text);
            var message = jetStream.to(SUBJECT).payload(text);
            outcomes.add((call % 2 == 0 ? message.messageId(text) : message)
                    .publishAsync()
                    .thenAccept(ack -> acknowledgedByCall.put(call, new Stored(ack.getSeqno(), text)))
                    .exceptionally(failure -> null));
        }
        outcomes.forEach(CompletableFuture::join);
    }

    @JetStreamListener(stream = STREAM, consumer = "readers", batch = true)
    void receive(List<String> texts) {
        received.addAll(texts);
    }

    Set<String> sent() {
        return sent;
    }

    /** In the order of the calls. */
    List<Stored> acknowledged() {
        return List.copyOf(acknowledgedByCall.values());
    }

    Set<String> received() {
        return received;
    }
}
