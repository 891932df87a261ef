package dev.natsbroker.spring.listener.jetstream.source;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.client.pull.PackedMessage;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.StreamPosition;
import dev.natsbroker.spring.partition.ReadOrder;
import dev.natsbroker.spring.partition.StarterConsumers;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulls from an ephemeral consumer without acknowledgements, and reports itself lost at the first gap in its deliveries (ADR-17); the next
 * source resumes after the last message. Slow handlers apply back pressure.
 *
 * <p>Design note: the ordered consumer of jnats recreates itself, but after one failed attempt it waits for its heartbeat alarm, which takes
 * almost a minute.
 *
 * <p>Thread-safe.
 */
public final class OrderedSource implements MessageSource {
    private static final Logger log = LoggerFactory.getLogger(OrderedSource.class);

    /** A pull has six heartbeats, so that a server that has died is noticed within three seconds. */
    private static final Duration EXPIRES_MAX = StarterConsumers.ORDERED_EXPIRES_MAX;

    private static final Duration INACTIVE_THRESHOLD = Duration.ofMinutes(5);

    private final Connection connection;
    private final PullContext context;
    private final String stream;
    private final ConsumerConfiguration selection;
    private final StreamPosition position;
    private final Sink sink;
    private final String name = NUID.nextGlobal();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile @Nullable PullSource pulls;
    private volatile boolean hasGap;
    private volatile long passedOn;

    /**
     * Creates a source.
     *
     * @param selection which messages to deliver: the subjects, where to begin, at what pace, and whether with payloads
     * @param position follows the last message that went to the sink, in this source or an earlier one
     */
    public OrderedSource(
            PullContext context, String stream, ConsumerConfiguration selection, StreamPosition position, Sink sink) {
        this.connection = context.connection();
        this.context = context;
        this.stream = stream;
        this.selection = selection;
        this.position = position;
        this.sink = sink;
    }

    /** The name of its consumer. */
    public String name() {
        return name;
    }

    /** Whether all messages up to a sequence have gone to the sink. Blocks. */
    public boolean hasReceived(long sequence) throws IOException, JetStreamApiException {
        if (position.next() > sequence) {
            return true;
        }
        ConsumerInfo info = connection.jetStreamManagement(context.options()).getConsumerInfo(stream, name);
        return ReadOrder.isFromLeader(info.getClusterInfo())
                && info.getNumPending() == 0
                && info.getDelivered().getConsumerSequence() == passedOn
                && !hasGap
                && !closed.get();
    }

    @Override
    public void open() {
        ConsumerInfo created = create();
        if (selection.getDeliverPolicy()
                == DeliverPolicy.New) { // else the next source would miss what comes in between
            position.beginAfter(created.getDelivered().getStreamSequence());
        }
        PullSource opened = new PullSource(context, created, new InOrder());
        pulls = opened;
        opened.open();
    }

    private ConsumerInfo create() {
        String what = "Creating the ordered consumer of stream '" + stream + "'";
        try {
            JetStreamManagement jetStream = connection.jetStreamManagement(context.options());
            long from = position.next();
            ConsumerInfo created = jetStream.createConsumer(
                    stream, configuration(selection, name, from).build());
            if (from > 1 && position.follow(jetStream.getStreamInfo(stream))) {
                deleteConsumer();
                throw new NatsException("Stream '" + stream + "' was replaced while its consumer was created");
            }
            return created;
        } catch (JetStreamApiException e) {
            throw JetStreamFailures.refused(what, e);
        } catch (IOException e) {
            throw JetStreamFailures.unanswered(what, JetStreamApi.bind(connection, context.options()), e);
        }
    }

    /** The configuration of a consumer that starts at {@code from}, which may be {@link StreamPosition#NOT_BEGUN}. */
    public static ConsumerConfiguration.Builder configuration(ConsumerConfiguration selection, String name, long from) {
        ConsumerConfiguration.Builder configuration = ConsumerConfiguration.builder(selection)
                .name(name)
                .ackPolicy(AckPolicy.None)
                .memStorage(true)
                .numReplicas(1)
                .inactiveThreshold(INACTIVE_THRESHOLD)
                .maxExpires(EXPIRES_MAX);
        return from == StreamPosition.NOT_BEGUN
                ? configuration
                : configuration
                        .deliverPolicy(DeliverPolicy.ByStartSequence)
                        .startSequence(from)
                        .startTime(null);
    }

    @Override
    public void close() {
        PullSource open = pulls;
        if (closed.compareAndSet(false, true) && open != null) {
            open.close();
            deleteConsumer();
        }
    }

    /** Does not wait: the consumer's server may be gone, and the inactive threshold removes the consumer anyway. */
    private void deleteConsumer() {
        if (connection.getStatus() == Connection.Status.CONNECTED) {
            String subject = context.options().getPrefix() + "CONSUMER.DELETE." + stream + "." + name;
            try {
                connection.publish(subject, connection.createInbox(), new byte[0]);
            } catch (IllegalStateException e) {
                log.debug("Consumer '{}' is left to its inactive threshold", name, e);
            }
        }
    }

    @Override
    public void released() {
        PullSource open = pulls;
        if (open != null && !hasGap) {
            open.released();
        }
    }

    /** Reports a gap repeatedly until the source is closed, because a report is ignored while the source is being opened. */
    @Override
    public void tick(long nowNanos) {
        PullSource open = pulls;
        if (hasGap) {
            sink.lost("a message has not arrived");
        } else if (open != null) {
            open.tick(nowNanos);
        }
    }

    @Override
    public void reconnected() {
        sink.lost("the connection was lost");
    }

    @Override
    public @Nullable String problem() {
        PullSource open = pulls;
        return open == null ? null : open.problem();
    }

    /** Forwards messages up to the first gap. Called by one thread at a time. */
    private final class InOrder implements Sink {
        private long deliveries;

        @Override
        public boolean accept(Message message) {
            deliveries++;
            delivered(PackedMessage.consumerSequenceOf(message));
            long sequence = PackedMessage.streamSequenceOf(message);
            if (!hasGap && !closed.get() && sequence >= position.next()) {
                if (sink.accept(message)) {
                    position.advancePast(sequence);
                } else {
                    hasGap = true;
                }
            }
            passedOn = deliveries;
            return !hasGap;
        }

        @Override
        public void delivered(long count) {
            if (count != deliveries) {
                hasGap = true;
            }
        }

        @Override
        public void lost(String reason) {
            sink.lost(reason);
        }
    }
}
