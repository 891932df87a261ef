package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.pull.PackedMessage;
import dev.natsbroker.spring.core.StreamPosition;
import dev.natsbroker.spring.listener.jetstream.handling.AckFloor;
import dev.natsbroker.spring.listener.jetstream.handling.Counters;
import dev.natsbroker.spring.listener.jetstream.handling.Delivery;
import dev.natsbroker.spring.listener.jetstream.handling.FailedMessages;
import dev.natsbroker.spring.listener.jetstream.handling.HeldPack;
import dev.natsbroker.spring.listener.jetstream.handling.ReceivedSchedules;
import dev.natsbroker.spring.listener.jetstream.partition.PartitionCheck;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** What {@link Handling} keeps apart for each consumer of a listener, because sequences repeat among partitions and each can fail alone. Thread-safe. */
final class ConsumerState implements HeldPack.Receiver<ListenerDelivery> {
    private static final Logger log = OneLineLogger.of(ConsumerState.class);

    private final ListenerSettings settings;
    private final boolean acknowledged;
    private final ReceivedSchedules schedules;
    private final Counters counters;
    private final Failures failures;
    private final FailedMessages failedMessages;
    private final OtherReleases otherReleases;
    private final Delivery.DeliverySettings deliverySettings;
    private final Queue<ListenerDelivery> parked = new ConcurrentLinkedQueue<>();

    /** Where an ordered consumer resumes; null for others. */
    private final @Nullable StreamPosition position;

    /** Null unless the consumer is that of a partition. */
    private final @Nullable PartitionCheck check;

    /** Null unless the consumer's ack policy is all. */
    private volatile @Nullable AckFloor floor;

    private volatile Admission admission = Admission.CLOSED;
    private volatile boolean hasLeftForNextStart;

    /** Takes over the deliveries that are for another release of the application.  */
    interface OtherReleases {
        /** Returns whether it has, because the listener has not asked for the subject, or has no method for it. May block. */
        boolean takeUnasked(ListenerDelivery delivery);

        /** Whether the listener has asked for the message's subject. Does not block. */
        boolean isOwn(Message message);

        /** Called before a failure is handled. May block. */
        void beforeFailure(Delivery delivery);
    }

    /** Determines what happens to an incoming message. */
    enum Admission {
        /** The message is passed to the handlers. */
        RECEIVING,
        /** The message is held, and returned to the server once the source has closed. */
        HOLDING,
        /** The message is returned to the server immediately. */
        CLOSED
    }

    ConsumerState(
            JetStreamConsumption.Parts parts,
            Failures failures,
            StreamPosition position,
            OtherReleases otherReleases,
            @Nullable PartitionCheck check) {
        this.settings = parts.settings();
        this.acknowledged = JetStreamConsumption.isAcknowledged(parts.consumer(), settings);
        this.schedules = new ReceivedSchedules(settings.id(), parts.consumer().filterSubjects(), check != null);
        this.counters = parts.counters();
        this.failures = failures;
        this.failedMessages = parts.failedMessages();
        this.otherReleases = otherReleases;
        this.position = parts.consumer().mode() == DeliveryMode.ORDERED ? position : null;
        this.check = check;
        this.deliverySettings = new Delivery.DeliverySettings(
                acknowledged, settings.confirmTimeout(), failures::serverDeadLettersTerminated, parts.clock());
    }

    OtherReleases otherReleases() {
        return otherReleases;
    }

    Failures failures() {
        return failures;
    }

    ReceivedSchedules schedules() {
        return schedules;
    }

    /** Settles a schedule whose message the listener gets when it is due. */
    void passSchedule(ListenerDelivery delivery) {
        if (!schedules.mustWait()) {
            delivery.ack();
            return;
        }
        schedules.warn(delivery);
        if (acknowledged) {
            failures.postpone(delivery, schedules.delay(failures.areDeliveriesLimited()));
        }
    }

    Admission admission() {
        return admission;
    }

    void moveTo(Admission next) {
        admission = next;
    }

    /** Why a message must not reach the handler; null if it may. */
    @Nullable
    RuntimeException objectionTo(Message message) {
        String objection = check == null ? null : check.objectionTo(message);
        return objection == null ? null : new WrongPartitionException(objection);
    }

    @Nullable
    String problem() {
        String misplaced = check == null ? null : check.problem();
        String problem = misplaced == null ? failures.problem() : misplaced;
        String standstill = failures.standstill();
        return problem == null && standstill != null ? schedules.explain(standstill) : problem;
    }

    /** Adapts to the consumer, before its first message. */
    void use(ConsumerConfiguration consumer, Duration longestAckWait) {
        if (check != null) {
            check.use(consumer);
        }
        if (consumer.getAckPolicy() != AckPolicy.All || !acknowledged) {
            floor = null;
            return;
        }
        AckFloor used = floor;
        if (used == null) {
            log.warn(
                    "The consumer of listener '{}' has the ack policy all, so its acks include the unfinished messages of other instances"
                            + " and earlier runs; use the policy explicit unless that is intended",
                    settings.id());
            used = new AckFloor();
        }
        used.begin(longestAckWait, deliverySettings.clock().nanoTime());
        floor = used;
    }

    List<ListenerDelivery> deliveriesOf(List<Message> messages) {
        long now = deliverySettings.clock().nanoTime();
        AckFloor used = floor;
        List<ListenerDelivery> deliveries = new ArrayList<>(messages.size());
        for (Message message : messages) {
            ListenerDelivery delivery = new ListenerDelivery(message, deliverySettings, counters, used, now, this);
            if (used != null) {
                used.received(delivery, now);
            }
            deliveries.add(delivery);
        }
        return deliveries;
    }

    /** The same for a pack, whose deliveries are created on demand if they are acknowledged one by one. */
    List<ListenerDelivery> deliveriesOfPack(List<Message> messages) {
        return acknowledged && floor == null
                ? HeldPack.of(this, messages, deliverySettings.clock().nanoTime())
                : deliveriesOf(messages);
    }

    @Override
    public ListenerDelivery deliveryOf(Message message, long arrivedNanos) {
        return new ListenerDelivery(message, deliverySettings, counters, null, arrivedNanos, this);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // messages without headers often share their subject, and then the verdict
    public boolean areOrdinary(List<Message> messages) {
        String cleared = null;
        for (Message message : messages) {
            if (PackedMessage.deliveriesOf(message) != 1 || failedMessages.mayContain(message)) {
                return false;
            }
            if (message.getSubject() != cleared || message.getHeaders() != null) {
                if (schedules.contains(message)
                        || !otherReleases.isOwn(message)
                        || (check != null && !check.isInPlace(message))) {
                    return false;
                }
                cleared = message.getHeaders() == null ? message.getSubject() : null;
            }
        }
        return true;
    }

    /** Whether the message would not be redelivered: there are no acknowledgements, or this is its last delivery. */
    boolean mustStay(ListenerDelivery delivery) {
        return !acknowledged || failures.isLast(delivery);
    }

    /** Whether a message waits in place for its schema, because a nak is not possible or would use up one of its deliveries. */
    boolean waitsForSchemas() {
        return !acknowledged || failures.areDeliveriesLimited();
    }

    boolean isOrdered() {
        return position != null;
    }

    /** Makes the next start of an ordered consumer begin no later than with this message. The source must be closed. */
    void leaveForNextStart(ListenerDelivery delivery) {
        hasLeftForNextStart = true;
        Objects.requireNonNull(position).rewindTo(delivery.sequence());
    }

    /** If so, later messages must be left too, to keep the order. */
    boolean hasLeftForNextStart() {
        return hasLeftForNextStart;
    }

    /** Keeps a delivery for {@link #giveBack}. */
    void park(ListenerDelivery delivery) {
        parked.add(delivery);
    }

    /** Returns the held messages to the server, so that other instances receive them immediately. */
    void giveBack() {
        admission = Admission.CLOSED;
        List<ListenerDelivery> lost = new ArrayList<>();
        for (ListenerDelivery delivery = parked.poll(); delivery != null; delivery = parked.poll()) {
            if (mustStay(delivery)) {
                lost.add(delivery);
            }
            delivery.giveBack();
            counters.inFlight.decrementAndGet();
        }
        if (!lost.isEmpty()) {
            reportLost(lost);
        }
    }

    private void reportLost(List<ListenerDelivery> lost) {
        StreamPosition resumed = position;
        if (resumed != null) { // the next start begins with them; the first may be of a stream that was replaced since
            lost.forEach(delivery -> resumed.rewindTo(delivery.sequence()));
        }
        log.warn(
                "Listener '{}' was stopped before it could handle {} messages, which cannot be returned to the server: "
                        + "from {} to {}",
                settings.id(),
                lost.size(),
                lost.get(0),
                lost.get(lost.size() - 1));
    }
}
