package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.support.SubjectMatcher;
import dev.natsbroker.spring.topology.ClaimedSubjects;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.SkippedMessages;
import dev.natsbroker.spring.topology.SubjectFilters;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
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

    private volatile SubjectFilters asked = SubjectFilters.of(List.of());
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

    private void note(ConsumerInfo info) {
        ConsumerConfiguration consumer = info.getConsumerConfiguration();
        boolean isUsedAsItIs = listener.provision() == Provision.NONE && ClaimedSubjects.in(consumer) == null;
        asked = asReceived(isUsedAsItIs ? listener.subjects().and(SubjectFilters.of(consumer)) : listener.subjects());
        if (consumer.getAckWait() != null) {
            holdTime = Collections.min(List.of(HOLD_MAX, consumer.getAckWait().dividedBy(3)));
        }
        holdup.noteConsumer(info);
    }

    /** A connection without UTF-8 subjects makes a character of each byte, with its sign. */
    private static SubjectFilters asReceived(SubjectFilters filters) {
        List<String> spellings = new ArrayList<>(filters.subjects());
        for (String subject : filters.subjects()) {
            StringBuilder widened = new StringBuilder();
            for (byte each : subject.getBytes(StandardCharsets.UTF_8)) {
                widened.append((char) each);
            }
            spellings.add(widened.toString());
        }
        return new SubjectFilters(spellings.stream().distinct().toList());
    }

    /** Takes a message over unless the listener has asked for its subject, and returns whether it has. Does not block. */
    public boolean takeIfUnasked(Message message) {
        boolean isUnasked = !isAmong(asked, message);
        if (isUnasked) {
            take(message);
        }
        return isUnasked;
    }

    private static boolean isAmong(SubjectFilters filters, Message message) {
        return SubjectMatcher.anyMatches(filters.subjects(), message.getSubject());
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
            note(info);
            return settle(messages, info);
        } catch (RuntimeException e) {
            log.debug("Messages of the {} cannot be returned now", listener.describe(), e);
            if (!isOpen) {
                messages.forEach(this::release); // they come again after their ack wait
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    private boolean settle(List<Message> messages, ConsumerInfo info) {
        ConsumerConfiguration consumer = info.getConsumerConfiguration();
        ClaimedSubjects claimed = ClaimedSubjects.in(consumer);
        SubjectFilters wanted = asReceived(
                claimed == null
                        ? SubjectFilters.of(consumer)
                        : SubjectFilters.of(consumer).and(claimed.subjects()));
        List<Message> waiting = new ArrayList<>();
        List<Message> dropped = new ArrayList<>();
        messages.forEach(message -> (isAmong(wanted, message) ? waiting : dropped).add(message));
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
        return !isAmong(asked, message) || provisioner.methods().hasOtherFor(message.getSubject(), consumer);
    }

    /** Short at first, because the other release may be running. However many wait, about a thousand come again in a second. */
    private static Duration delayOf(Message message, ConsumerInfo info) {
        long growing =
                Math.min(STEP.toMillis() * message.metaData().deliveredCount(), ConsumerWatch.INTERVAL.toMillis());
        return Duration.ofMillis(Math.max(growing, Math.min(info.getRedelivered(), info.getNumAckPending())));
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
