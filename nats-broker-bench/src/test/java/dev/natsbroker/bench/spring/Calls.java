package dev.natsbroker.bench.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.core.JetStreamOperations;
import io.nats.client.Connection;
import io.nats.client.IterableConsumer;
import io.nats.client.Message;
import io.nats.client.StreamContext;
import io.nats.client.api.OrderedConsumerConfiguration;
import io.nats.client.api.PublishAck;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Publishes the numbers from 0, and compares a stream with them. Used by one thread at a time. */
final class Calls {
    private final IntFunction<CompletableFuture<PublishAck>> publish;
    /** Negative for an acknowledgement that says "duplicate". */
    private final List<CompletableFuture<Long>> sequences = new ArrayList<>();

    private int awaited;

    Calls(IntFunction<CompletableFuture<PublishAck>> publish) {
        this.publish = publish;
    }

    /** Asynchronous publishes without ids to the subjects {@code prefix.0} and so on. One in {@code keyEvery} has one of seven keys. */
    static Calls async(JetStreamOperations jetStream, String prefix, int subjects, int keyEvery) {
        return new Calls(number -> {
            var message = jetStream.to(prefix + "." + number % subjects).payload(Integer.toString(number));
            return (number % keyEvery == 0 ? message.key("key " + number % 7) : message).publishAsync();
        });
    }

    /** Returns while the last of them are under way. */
    void publish(int count) {
        for (int i = 0; i < count; i++) {
            sequences.add(publish.apply(size()).thenApply(ack -> ack.isDuplicate() ? -ack.getSeqno() : ack.getSeqno()));
        }
    }

    /** Causes the fault between two bursts, and waits for both. */
    void publishThrough(Runnable fault, int burst) {
        publish(burst);
        fault.run();
        publish(burst);
        awaitAll();
    }

    CompletableFuture<Long> last() {
        return sequences.get(size() - 1);
    }

    int size() {
        return sequences.size();
    }

    /** Throws if one has failed. */
    void awaitAll() {
        for (; awaited < size(); awaited++) {
            sequences.get(awaited).join();
        }
    }

    /** Asserts that the stream has each number once, in order, and at the sequence that its caller was told. */
    void assertEqualTo(Connection connection, String name) throws Exception {
        for (int number = 0; number < size(); number++) {
            assertThat(sequences.get(number).join())
                    .as("sequence of call %d", number)
                    .isEqualTo(number + 1L);
        }
        StreamContext stream = connection.getStreamContext(name);
        assertThat(stream.getStreamInfo().getStreamState().getLastSequence()).isEqualTo(size());
        IterableConsumer reader =
                stream.createOrderedConsumer(new OrderedConsumerConfiguration()).iterate();
        for (int number = 0; number < size(); number++) {
            Message message = reader.nextMessage(ProducerFixture.LIMIT);
            assertThat(new String(message.getData(), UTF_8)).isEqualTo(Integer.toString(number));
        }
        reader.stop();
    }
}
