package dev.natsbroker.autoconfigure;

import static dev.natsbroker.autoconfigure.RecordedApplication.CUSTOMERS;
import static dev.natsbroker.autoconfigure.RecordedInstance.CONSUMER;

import dev.natsbroker.autoconfigure.RecordedInstance.Receiver;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.partition.PartitionState;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.release.RecordedStore;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Streams that have got partitions, which a store has since 0.6.0. Of each customer's messages, the first is handled and the others wait.
 *
 * <ul>
 *   <li>{@code PAYMENTS} has message 2 in the retired stream, 3 in one of two partitions, and 4 in one of four.
 *   <li>{@code REFUNDS} has message 2, and was left behind the switch to two partitions, which are not open yet.
 * </ul>
 */
record RecordedPartitionChanges(RecordedStore store) {
    static final String GROWN = "PAYMENTS";
    static final String SWITCHED = "REFUNDS";

    static class InOrder extends Receiver {
        @JetStreamListener(id = "worker", stream = "${stream}", consumer = CONSUMER, orderBy = "customer")
        void on(String payload) {
            calls.add(payload);
        }
    }

    void write() {
        for (String stream : List.of(GROWN, SWITCHED)) {
            try (RecordedInstance first = start(stream, 0, InOrder.class)) {
                publish(first, stream, 1);
                first.awaitAllAcknowledged();
            }
            publishWithoutListener(stream, 0, 2);
        }
        publishWithoutListener(GROWN, 2, 3);
        publishWithoutListener(GROWN, 4, 4);
        stopBehindTheSwitch();
    }

    private void publishWithoutListener(String stream, int partitions, int number) {
        try (RecordedInstance instance = start(stream, partitions, null)) {
            publish(instance, stream, number);
        }
    }

    /** Sends the first requests of a change, as an instance does that dies then. */
    private void stopBehindTheSwitch() {
        Partitioning declared = new Partitioning(SWITCHED, 2, "customer", List.of(subjectOf(SWITCHED, "{customer}")));
        Partitioning target = declared.with(2, declared.history().plus(0));
        try (RecordedInstance other = new RecordedInstance(store, SWITCHED, null)) {
            other.ask(jetStream -> {
                StreamConfiguration undivided =
                        jetStream.getStreamInfo(SWITCHED).getConfiguration();
                jetStream.addStream(PartitionState.prepared(target, undivided, 0));
                jetStream.addStream(PartitionState.prepared(target, undivided, 1));
                return jetStream.updateStream(PartitionState.retired(target, undivided));
            });
        }
    }

    /** @param partitions 0 for none */
    RecordedInstance start(String stream, int partitions, @Nullable Class<? extends Receiver> listener) {
        String subject = subjectOf(stream, "{customer}");
        Stream<String> declared = partitions == 0
                ? Stream.of("stream.subjects=" + subjectOf(stream, "*"))
                : Stream.of(
                        "stream.subjects=" + subject,
                        "stream.partitions=" + partitions,
                        "stream.partition-by=customer");
        Stream<String> listened = listener == null ? Stream.of() : Stream.of("listener.subjects=" + subject);
        return new RecordedInstance(
                store, stream, listener, Stream.concat(declared, listened).toArray(String[]::new));
    }

    static void publish(RecordedInstance instance, String stream, int number) {
        CUSTOMERS.forEach(customer -> instance.publish(subjectOf(stream, customer), customer + ' ' + number));
    }

    private static String subjectOf(String stream, String customer) {
        return stream.toLowerCase(Locale.ROOT) + '.' + customer;
    }
}
