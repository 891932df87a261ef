package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.subject.SubjectIndex;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recognizes the messages of a work queue that their consumer has acknowledged. nats-server may stop before it has recorded their removal, and
 * repeats that at its next start. Not thread-safe.
 */
public final class AcknowledgedJobs {
    private record Worker(long delivered, Set<Long> unsettled) {}

    private final SubjectIndex<Worker> workers = new SubjectIndex<>();
    private final List<Worker> matching = new ArrayList<>();

    public AcknowledgedJobs(StreamConfig stream, List<ForeignConsumer> consumers) {
        if (stream.retention() == RetentionPolicy.WORK_QUEUE) {
            consumers.forEach(this::add);
        }
    }

    private void add(ForeignConsumer consumer) {
        ConsumerConfig config = consumer.config();
        ForeignConsumerState state = consumer.state();
        // A message that has reached max_deliver stays in the queue, but may look acknowledged.
        if (state == null || config.maxDeliver() > 0 || config.sourcing()) {
            return;
        }
        Worker worker = new Worker(
                state.deliveredStream(), new HashSet<>(state.redelivered().keySet()));
        state.pending().forEach(message -> worker.unsettled.add(message.sequence()));
        (config.filters().isEmpty() ? Stream.of(">") : config.filters().stream())
                .filter(Subjects::isValid)
                .forEach(filter -> workers.insert(filter.getBytes(StandardCharsets.UTF_8), null, worker));
    }

    public boolean contains(NewMessage message) {
        matching.clear();
        workers.collectPlain(message.subject, message.subjectOffset, message.subjectLength, matching);
        return matching.size() == 1
                && message.sequence <= matching.get(0).delivered
                && !matching.get(0).unsettled.contains(message.sequence);
    }
}
