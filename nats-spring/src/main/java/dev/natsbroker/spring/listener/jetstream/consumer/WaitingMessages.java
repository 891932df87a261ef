package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.listener.jetstream.consumer.SubjectOwners.Owner;
import dev.natsbroker.spring.partition.ReadOrder;
import dev.natsbroker.spring.topology.SkippedMessages;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that a consumer delivers to this instance, although only another release has asked for them. They are returned to the server
 * until they reach an instance of that release. Each waits for a look at the consumer first, since its subject may have been dropped for good, and
 * since returning it must not use up its deliveries.
 *
 * <p>Thread-safe. The lock lets one thread at a time return them.
 */
public final class WaitingMessages {
    private static final Logger log = LoggerFactory.getLogger(WaitingMessages.class);
    private static final Duration STEP = Duration.ofMillis(20);
    private static final Duration HOLD_MAX = Duration.ofSeconds(1);

    private final ConsumerProvisioner provisioner;
    private final ListenerConsumer listener;
    private final NatsClock clock;
    private final WaitingLimits limits;
    private final Holdup holdup;
    private final Map<Long, Message> held = new ConcurrentSkipListMap<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final Lock lock = new ReentrantLock();

    /** Up to this stream sequence, a subject without an owner needs no further look at the consumer. */
    private volatile long checkedUpTo;

    private volatile SubjectOwners owners = SubjectOwners.ALL_OWN;
    private volatile Duration holdTime = HOLD_MAX;
    private volatile boolean isOpen;
    private volatile long followDue;

    public WaitingMessages(ConsumerProvisioner provisioner, NatsClock clock) {
        this.provisioner = provisioner;
        this.listener = provisioner.settings();
        this.clock = clock;
        this.followDue = clock.deadlineAfter(ConsumerWatch.INTERVAL);
        this.limits = new WaitingLimits(provisioner, clock);
        this.holdup = new Holdup(listener.describe(), clock);
    }

    /** Called before the consumer's first message. */
    public void open(ConsumerInfo info) {
        isOpen = true;
        checkedUpTo = 0;
        note(info);
    }

    /** Called from time to time; blocks. */
    public void follow(ConsumerInfo info) {
        note(info);
        limits.restoreIfDue(info);
    }

    /** For a caller without a {@link ConsumerWatch}: looks at the consumer if that is due. Blocks. */
    public void followIfDue() {
        if (clock.hasPassed(followDue)) {
            followDue = clock.deadlineAfter(ConsumerWatch.INTERVAL);
            ConsumerInfo info = provisioner.find();
            if (info != null) {
                follow(provisioner.isUsable(info) ? info : provisioner.consumer());
            }
        }
    }

    private SubjectOwners note(ConsumerInfo info) {
        ConsumerConfiguration consumer = info.getConsumerConfiguration();
        SubjectOwners present = SubjectOwners.of(listener, consumer);
        owners = present;
        if (consumer.getAckWait() != null) {
            holdTime = Collections.min(List.of(HOLD_MAX, consumer.getAckWait().dividedBy(3)));
        }
        holdup.noteConsumer(info);
        return present;
    }

    /** Takes a message over if its subject is another release's or dropped, and returns whether it has. Blocks if the subject is unknown. */
    public boolean takeIfUnasked(Message message) {
        boolean isUnasked = switch (owners.ownerOf(message)) {
            case THIS_RELEASE -> false;
            case OTHER_RELEASE, NOBODY -> true;
            case UNKNOWN -> message.metaData().streamSequence() > checkedUpTo && isUnaskedNow(message);
        };
        if (isUnasked) {
            take(message);
        }
        return isUnasked;
    }

    /** What the consumer's present state does not explain goes to the method. Without an answer the message waits, if it can. */
    private boolean isUnaskedNow(Message message) {
        try {
            ConsumerInfo info = provisioner.find();
            if (info != null && ReadOrder.isFromLeader(info.getClusterInfo())) {
                Owner owner = note(info).ownerOf(message);
                if (owner == Owner.UNKNOWN) {
                    checkedUpTo = info.getDelivered().getStreamSequence();
                }
                return owner == Owner.OTHER_RELEASE || owner == Owner.NOBODY;
            }
        } catch (NatsException e) {
            log.debug("The subjects of the {} are unknown", listener.describe(), e);
        }
        return listener.ackPolicy() != AckPolicy.None;
    }

    /** Takes over a message for which the listener has no method, unless no other release has one either. Blocks. */
    public boolean takeIfClaimed(Message message) {
        if (listener.ackPolicy() == AckPolicy.None) {
            return false;
        }
        try {
            ConsumerInfo info = provisioner.find();
            if (info != null
                    && !provisioner.methods().hasOtherFor(message.getSubject(), info.getConsumerConfiguration())) {
                return false;
            }
        } catch (NatsException e) {
            log.debug("The methods of other releases are unknown, so a message waits", e);
        }
        take(message);
        return true;
    }

    private void take(Message message) {
        if (listener.ackPolicy() != AckPolicy.None) {
            held.put(message.metaData().streamSequence(), message);
            schedule(STEP);
        }
    }

    private void schedule(Duration delay) {
        if (!held.isEmpty() && isScheduled.compareAndSet(false, true)) {
            var unused = clock.schedule(
                    () -> {
                        boolean areReturned = returnHeld();
                        isScheduled.set(false);
                        schedule(areReturned ? STEP : holdTime);
                    },
                    delay);
        }
    }

    /** Returns what it holds, when the listener no longer receives. Blocks if there is something. */
    public void close() {
        isOpen = false;
        if (!held.isEmpty()) {
            returnHeld();
        }
    }

    /** False if some have to be held. */
    private boolean returnHeld() {
        lock.lock();
        List<Message> messages = List.copyOf(held.values());
        try {
            ConsumerInfo info = messages.isEmpty() ? null : provisioner.find();
            if (info == null) {
                messages.forEach(this::release);
                return true;
            }
            return ReadOrder.isFromLeader(info.getClusterInfo()) && settle(messages, info);
        } catch (RuntimeException e) {
            log.debug("Messages of the {} cannot be returned now", listener.describe(), e);
            return false;
        } finally {
            if (!isOpen) {
                messages.forEach(this::release); // what was not returned comes again after its ack wait
            }
            lock.unlock();
        }
    }

    private boolean settle(List<Message> messages, ConsumerInfo info) {
        SubjectOwners present = note(info);
        List<Message> waiting = new ArrayList<>();
        List<Message> dropped = new ArrayList<>();
        messages.forEach(message -> (present.ownerOf(message) == Owner.NOBODY ? dropped : waiting).add(message));
        boolean areReturned = waiting.isEmpty() || giveBack(waiting, info);
        if (!dropped.isEmpty()) {
            drop(dropped);
        }
        return areReturned;
    }

    private boolean giveBack(List<Message> messages, ConsumerInfo info) {
        holdup.noteWaiting(messages.get(0).getSubject());
        ConsumerConfiguration consumer = limits.relax(info);
        boolean areReturned = true;
        for (Message message : messages) {
            if (consumer.getMaxDeliver() > 0 && isOpen && isForOthers(message, consumer)) {
                message.inProgress();
                areReturned = false;
            } else {
                message.nakWithDelay(delayOf(message, info));
                release(message);
            }
        }
        return areReturned;
    }

    private boolean isForOthers(Message message, ConsumerConfiguration consumer) {
        return owners.ownerOf(message) == Owner.OTHER_RELEASE
                || provisioner.methods().hasOtherFor(message.getSubject(), consumer);
    }

    /** Short at first, because the other release may be running. However many wait, about a thousand come again in a second. */
    private static Duration delayOf(Message message, ConsumerInfo info) {
        long growing =
                Math.min(STEP.toMillis() * message.metaData().deliveredCount(), ConsumerWatch.INTERVAL.toMillis());
        long mean = Math.max(growing, Math.min(info.getRedelivered(), info.getNumAckPending()));
        // A server serves the instances in turn, so messages that keep their order can miss theirs for ever.
        return Duration.ofMillis(mean / 2 + ThreadLocalRandom.current().nextLong(mean + 1));
    }

    /** An acknowledgement would delete them from a work queue, where another consumer may be taking their subject over. */
    private void drop(List<Message> messages) {
        if (provisioner.request(jetStream -> FilterHistory.isWorkQueue(jetStream, listener.stream()))) {
            provisioner.request(jetStream ->
                    jetStream.resetConsumer(listener.stream(), listener.name(), SkippedMessages.ACK_FLOOR));
        } else {
            messages.forEach(Message::ack);
        }
        messages.forEach(this::release);
        log.info("The {} skips {} messages of subjects that it no longer has", listener.describe(), messages.size());
    }

    private void release(Message message) {
        held.remove(message.metaData().streamSequence(), message);
    }

    /** Why the listener's own messages are held up; null if they are not. */
    public @Nullable String problem() {
        return holdup.problem();
    }
}
