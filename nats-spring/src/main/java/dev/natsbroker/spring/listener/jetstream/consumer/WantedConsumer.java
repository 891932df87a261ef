package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.support.StarterMetadata;
import dev.natsbroker.spring.topology.BrokerMetadata;
import dev.natsbroker.spring.topology.ClaimedSubjects;
import dev.natsbroker.spring.topology.ConsumerUpdate;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The configuration that a listener wants, from the present one, its declaration and its mode. Sends nothing.
 *
 * @param deadLetters where the server is to store them; null if the listener has no such subject
 * @param maxAckPending for a new consumer whose settings have none; null for the default of the server
 */
record WantedConsumer(
        ListenerConsumer listener,
        ClaimedMethods methods,
        @Nullable String deadLetters,
        @Nullable Long maxAckPending) {
    static final long SERVERS_MAX_ACK_PENDING = 1_000;

    private static final BrokerMetadata KEYS = BrokerMetadata.PARALLEL_KEYS;
    private static final BrokerMetadata DEAD_LETTER = BrokerMetadata.DEAD_LETTER;
    private static final long KEYS_DEFAULT = 1_000;

    /** The same for a listener that pulls so many messages ahead. */
    WantedConsumer holding(int prefetch) {
        boolean isLimited = listener.ackPolicy() != AckPolicy.None
                && !listener.isPush()
                && listener.maxAckPending() == null
                && prefetch > SERVERS_MAX_ACK_PENDING;
        return isLimited ? new WantedConsumer(listener, methods, deadLetters, (long) prefetch) : this;
    }

    ConsumerConfiguration created(String inbox) {
        ConsumerConfiguration.Builder builder = ConsumerConfiguration.builder().maxAckPending(maxAckPending);
        ConsumerFields.apply(listener, builder);
        ResultIdScheme.markByPosition(builder);
        if (listener.isPush()) {
            builder.deliverSubject(inbox).flowControl(ConsumerProvisioner.PUSH_HEARTBEAT);
        }
        ConsumerConfiguration created = methods.addTo(builder.build(), true);
        return listener.provision().mayUpdate() ? new ClaimedSubjects(listener.subjects(), 0).addTo(created) : created;
    }

    ConsumerConfiguration updated(ConsumerInfo existing, boolean overwrites, List<String> handedOver) {
        return new ConsumerUpdate(existing, each -> declaredOver(each, overwrites), overwrites, handedOver).wanted();
    }

    private ConsumerConfiguration declaredOver(ConsumerConfiguration present, boolean overwrites) {
        var builder = ConsumerConfiguration.builder(
                overwrites ? ConsumerFields.withoutOtherOrder(listener, present) : present);
        ConsumerFields.apply(listener, builder);
        if (!listener.isPush()) {
            builder.deliverSubject(null).deliverGroup(null);
        }
        return methods.addTo(builder.build(), overwrites);
    }

    /**
     * Adds what a server may refuse, and the listener can do without: parallel keys, and dead letters by the server.
     *
     * @param present null for a new consumer
     * @param isSuitable whether the server can store all dead letters of a subject
     * @return the best first, and {@code needed} last
     */
    List<ConsumerConfiguration> choices(
            @Nullable ConsumerInfo present, ConsumerConfiguration needed, Predicate<String> isSuitable) {
        boolean mayAdd = present == null || listener.provision().mayUpdate();
        boolean goElsewhere = present != null && hasOtherDeadLetters(present);
        List<ConsumerConfiguration> choices = new ArrayList<>();
        // Only the server can store the dead letter of a message whose last delivery has crashed the process.
        if (deadLetters != null
                && (goElsewhere || mayAdd || needed.getMaxDeliver() > 0)
                && !deadLetters.equals(DEAD_LETTER.configured(needed.getMetadata()))
                && isSuitable.test(deadLetters)) {
            choices.add(with(needed, DEAD_LETTER, deadLetters));
        }
        if (goElsewhere) {
            choices.add(with(needed, DEAD_LETTER, "none"));
        }
        choices.add(needed);
        if (mayAdd && lacksKeys(needed)) {
            choices.addAll(
                    0, choices.stream().map(each -> with(each, KEYS, keys())).toList());
        }
        return choices;
    }

    /** Whether the server stores the dead letters elsewhere than the listener wants them. */
    boolean hasOtherDeadLetters(ConsumerInfo present) {
        String inForce = DeadLetterSubject.of(present);
        return deadLetters != null && inForce != null && !inForce.equals(deadLetters);
    }

    boolean lacksKeys(ConsumerConfiguration consumer) {
        String configured = KEYS.configured(consumer.getMetadata());
        return listener.orderByKey()
                && !StarterMetadata.ONE_AT_A_TIME.isIn(consumer.getMetadata())
                && (configured == null || (listener.maxAckPending() != null && !configured.equals(keys())));
    }

    private String keys() {
        Integer own = listener.maxAckPending();
        return Long.toString(
                own != null && own > 0 ? own.longValue() : Objects.requireNonNullElse(maxAckPending, KEYS_DEFAULT));
    }

    private static ConsumerConfiguration with(ConsumerConfiguration consumer, BrokerMetadata key, String value) {
        return ConsumerConfiguration.builder(consumer)
                .metadata(key.with(consumer.getMetadata(), value))
                .build();
    }
}
