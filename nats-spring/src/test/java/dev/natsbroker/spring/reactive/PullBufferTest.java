package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Message;
import io.nats.client.impl.NatsMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

class PullBufferTest {
    private static final Duration ACK_WAIT = Duration.ofSeconds(30);
    private static final int MESSAGES = 256;

    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger restarts = new AtomicInteger();

    @Test
    void shouldKeepQueuedMessagesWithinTheirAckWaitWhileTheSubscriberIsSlow() {
        assertThat(longestWaitWithCallsOf(Duration.ofSeconds(10))).isLessThanOrEqualTo(ACK_WAIT);
    }

    @Test
    void shouldRestartNoAckWaitForASubscriberThatKeepsUp() {
        assertThat(longestWaitWithCallsOf(Duration.ofMillis(50))).isEqualTo(Duration.ofMillis(50L * MESSAGES));
        assertThat(restarts).hasValue(0);
    }

    /** The longest time from the start of a message's ack wait to the end of its call. */
    private Duration longestWaitWithCallsOf(Duration call) {
        List<Message> messages =
                Stream.<Message>generate(Delivered::new).limit(MESSAGES).toList();
        return Duration.ofNanos(Flux.<Pulled>create(sink -> {
                    PullBuffer buffer = new PullBuffer(sink, () -> false, now::get);
                    sink.onRequest(buffer::request);
                    buffer.add(messages, ACK_WAIT);
                })
                .take(MESSAGES)
                .map(pulled -> now.addAndGet(call.toNanos()) - ((Delivered) pulled.message()).sinceNanos)
                .reduce(Math::max)
                .blockOptional(LIMIT)
                .orElseThrow());
    }

    private final class Delivered extends NatsMessage {
        private volatile long sinceNanos;

        Delivered() {
            super("orders", null, new byte[1]);
        }

        @Override
        public void inProgress() {
            sinceNanos = now.get();
            restarts.incrementAndGet();
        }
    }
}
