package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.topology.ConsumerProvisioning;
import dev.natsbroker.spring.topology.Difference;
import dev.natsbroker.spring.topology.TopologyException;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Ensures that a listener's consumer exists and matches its settings. Stateless apart from those settings; calls block. */
public final class ConsumerProvisioner extends ConsumerProvisioning<ListenerConsumer> {
    public static final Duration PUSH_HEARTBEAT = Duration.ofSeconds(5);

    private final Connection connection;
    private final ListenerConsumer settings;
    private final @Nullable DeadLetterProvisioner deadLetters;
    private final @Nullable MessageKeyOrder byKey;

    /** For a new consumer whose settings have none; null for the default of the server. */
    private final @Nullable Long maxAckPending;

    public ConsumerProvisioner(
            Connection connection,
            ListenerConsumer settings,
            JetStreamOptions options,
            @Nullable String deadLetterSubject,
            @Nullable Long maxAckPending) {
        super(connection, options, settings.provision(), Wisher.LISTENER);
        this.connection = connection;
        this.settings = settings;
        this.maxAckPending = settings.ackPolicy() == AckPolicy.None ? null : maxAckPending;
        this.byKey = settings.orderByKey() ? new MessageKeyOrder(settings, maxAckPending) : null;
        this.deadLetters = deadLetterSubject == null || settings.ackPolicy() == AckPolicy.None
                ? null
                : new DeadLetterProvisioner(settings, deadLetterSubject);
    }

    /**
     * Provisions the consumer according to the listener's settings.
     *
     * @throws TopologyException if it is missing or does not match, and may not be created or updated
     */
    public ConsumerInfo consumer() {
        ConsumerInfo found = provision(settings);
        MessageKeyOrder keys = byKey;
        ConsumerInfo info = keys == null ? found : ask(describe(settings), jetStream -> keys.align(jetStream, found));
        KeyOrder order = KeyOrder.of(settings);
        if (order != null) {
            order.requireInForce(info);
        }
        DeadLetterProvisioner letters = deadLetters;
        return letters == null ? info : ask(describe(settings), jetStream -> letters.align(jetStream, info));
    }

    /** Whether the consumer keeps the order that the listener asks for, if any. */
    public boolean keepsOrder(ConsumerInfo info) {
        KeyOrder order = KeyOrder.of(settings);
        try {
            if (order != null) {
                order.requireInForce(info);
            }
            if (byKey != null) {
                byKey.requireOrder(info.getConsumerConfiguration());
            }
            return true;
        } catch (NatsException e) {
            return false;
        }
    }

    /** The existing consumer; null if it or its stream is missing. */
    public @Nullable ConsumerInfo find() {
        try {
            return find(settings);
        } catch (TopologyException e) {
            if (e.getErrorCode() == JetStreamFailures.STREAM_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    @Override
    protected String stream(ListenerConsumer wanted) {
        return wanted.stream();
    }

    @Override
    protected String name(ListenerConsumer wanted) {
        return wanted.name();
    }

    @Override
    protected List<Difference> differences(ListenerConsumer wanted, ConsumerInfo existing) {
        return ConsumerFields.differences(wanted, existing.getConsumerConfiguration());
    }

    @Override
    protected ConsumerInfo create(JetStreamManagement jetStream, ListenerConsumer wanted)
            throws IOException, JetStreamApiException {
        ConsumerConfiguration.Builder builder = ConsumerConfiguration.builder().maxAckPending(maxAckPending);
        ConsumerFields.apply(wanted, builder);
        ResultIdScheme.markByPosition(builder);
        if (wanted.isPush()) {
            builder.deliverSubject(connection.createInbox()).flowControl(PUSH_HEARTBEAT);
        }
        MessageKeyOrder.Creation creation = configuration -> deadLetters == null
                ? jetStream.createConsumer(wanted.stream(), configuration)
                : deadLetters.create(jetStream, configuration);
        return byKey == null ? creation.create(builder.build()) : byKey.create(builder.build(), creation);
    }

    @Override
    protected ConsumerInfo update(JetStreamManagement jetStream, ListenerConsumer wanted, ConsumerInfo existing)
            throws IOException, JetStreamApiException {
        ConsumerConfiguration.Builder builder = ConsumerConfiguration.builder(existing.getConsumerConfiguration());
        ConsumerFields.apply(wanted, builder);
        if (!wanted.isPush()) {
            builder.deliverSubject(null).deliverGroup(null);
        }
        return jetStream.updateConsumer(wanted.stream(), builder.build());
    }
}
