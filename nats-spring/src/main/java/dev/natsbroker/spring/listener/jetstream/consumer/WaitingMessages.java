package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.jetstream.consumer.SubjectOwners.Owner;
import dev.natsbroker.spring.partition.ReadOrder;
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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The messages that a consumer delivers to this instance, although only another release has asked for them. They are returned to the server
 * until they reach an instance of that release. Each waits for a look at the consumer first, since its subject may have been dropped for good, and
 * since returning it must not use up its deliveries. If nobody takes them and they hold up others, they become dead letters.
 *
 * <p>Thread-safe. The lock lets one thread at a time return them.
 */
public final class WaitingMessages {
    private static final Logger log = OneLineLogger.of(WaitingMessages.class);
    private static final Duration STEP = Duration.ofMillis(20);
    private static final Duration HOLD_MAX = Duration.ofSeconds(1);
    private static final Duration QUIET_MAX = Duration.ofMinutes(1);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(5);

    /** As the sequence of a reset, this is the first unacknowledged message. */
    private static final long ACK_FLOOR = 0;

    /** The arguments of {@link #take}. */
    private record Held(Message message, @Nullable Predicate<String> claim, Consumer<Throwable> deadLetter) {}

    private final ConsumerProvisioner provisioner;
    private final ListenerConsumer listener;
    private final NatsClock clock;
    private final WaitingLimits limits;
    private final Holdup holdup;
    private final RollCall rollCall;
    private final BooleanSupplier hasDeadLetters;
    private final Map<Long, Held> held = new ConcurrentSkipListMap<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final Object lock = new Object();

    /** Up to this stream sequence, a message that nobody has asked for needs no further look at the consumer. */
    private volatile long checkedUpTo;

    private volatile SubjectOwners owners = SubjectOwners.ALL_OWN;
    private volatile Duration holdTime = HOLD_MAX;
    private volatile boolean isOpen;
    private volatile long followDue;
    private volatile long logDue;
    private volatile List<String> otherMethods = List.of();

    public WaitingMessages(ConsumerProvisioner provisioner, NatsClock clock, BooleanSupplier hasDeadLetters) {
        this.provisioner = provisioner;
        this.listener = provisioner.settings();
        this.clock = clock;
        this.followDue = clock.deadlineAfter(ConsumerWatch.INTERVAL);
        this.limits = new WaitingLimits(provisioner, clock);
        this.holdup = new Holdup(clock);
        this.rollCall = new RollCall(provisioner, clock);
        this.hasDeadLetters = hasDeadLetters;
        this.logDue = clock.nanoTime();
    }

    /** Called before the consumer's first message. */
    public void open(ConsumerInfo info) {
        isOpen = true;
        checkedUpTo = 0;
        SubjectOwners present = note(info);
        rollCall.answer(info);
        List<String> ofOthers = new ArrayList<>(present.claimed().outside(present.own()));
        ofOthers.addAll(otherMethods);
        if (!ofOthers.isEmpty()
                && Holdup.isOrdered(info.getConsumerConfiguration())
                && !hasDeadLetters.getAsBoolean()) {
            log.warn("{}", describe(ofOthers.get(0), true));
        }
    }

    /** Called from time to time; blocks. */
    public void follow(ConsumerInfo info) {
        note(info);
        rollCall.answer(info);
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
        otherMethods = provisioner.methods().ofOthers(consumer);
        if (consumer.getAckWait() != null) {
            holdTime = Collections.min(List.of(HOLD_MAX, consumer.getAckWait().dividedBy(3)));
        }
        holdup.noteConsumer(info);
        return present;
    }

    /**
     * Whether a message is another release's, or of a dropped subject. Blocks if nobody had asked for it at the last look, since a release may have
     * started meanwhile. Without an answer the message waits, if it can.
     *
     * @param claim which of the {@link ClaimedMethods} would take it; null if this release has a method for it
     */
    public boolean isUnasked(Message message, @Nullable Predicate<String> claim) {
        Owner owner = ownerOf(message, claim);
        if (owner == Owner.UNKNOWN && message.metaData().streamSequence() > checkedUpTo) {
            if (!look()) {
                return listener.ackPolicy() != AckPolicy.None;
            }
            owner = ownerOf(message, claim);
        }
        return owner == Owner.OTHER_RELEASE || owner == Owner.NOBODY;
    }

    /** Whether this release has asked for the message's subject. Does not block. */
    public boolean isOwn(Message message) {
        return owners.ownerOf(message) == Owner.THIS_RELEASE;
    }

    private Owner ownerOf(Message message, @Nullable Predicate<String> claim) {
        Owner owner = owners.ownerOf(message);
        if (claim == null
                || listener.ackPolicy() == AckPolicy.None
                || owner == Owner.OTHER_RELEASE
                || owner == Owner.NOBODY) {
            return owner;
        }
        return otherMethods.stream().anyMatch(claim) ? Owner.OTHER_RELEASE : Owner.UNKNOWN;
    }

    private boolean look() {
        try {
            ConsumerInfo info = provisioner.find();
            if (info != null && ReadOrder.isFromLeader(info.getClusterInfo())) {
                note(info);
                checkedUpTo = info.getDelivered().getStreamSequence();
                return true;
            }
        } catch (NatsException e) {
            log.debug("The subjects and methods of the {} are unknown", listener.describe(), e);
        }
        return false;
    }

    /** For a caller without methods and dead letters; returns whether it has taken the message over. */
    public boolean takeIfUnasked(Message message) {
        boolean isUnasked = isUnasked(message, null);
        if (isUnasked) {
            take(message, null, cause -> message.nak());
        }
        return isUnasked;
    }

    /** Takes over a message that {@link #isUnasked}. */
    public void take(Message message, @Nullable Predicate<String> claim, Consumer<Throwable> deadLetter) {
        if (listener.ackPolicy() != AckPolicy.None) {
            held.put(message.metaData().streamSequence(), new Held(message, claim, deadLetter));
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
        synchronized (lock) {
            List<Held> messages = List.copyOf(held.values());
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
            }
        }
    }

    private boolean settle(List<Held> messages, ConsumerInfo info) {
        SubjectOwners present = note(info);
        List<Held> waiting = new ArrayList<>();
        List<Held> dropped = new ArrayList<>();
        messages.forEach(each -> (present.ownerOf(each.message) == Owner.NOBODY ? dropped : waiting).add(each));
        boolean areReturned = waiting.isEmpty() || giveBack(waiting, info);
        if (!dropped.isEmpty()) {
            drop(dropped);
        }
        return areReturned;
    }

    private boolean giveBack(List<Held> messages, ConsumerInfo info) {
        if (clock.hasPassed(logDue)) {
            logDue = clock.deadlineAfter(LOG_INTERVAL);
            log.warn("{}", describe(messages.get(0).message.getSubject(), false));
        }
        ConsumerConfiguration consumer = limits.relax(info);
        if (isOpen && hasDeadLetters.getAsBoolean() && holdup.isSuspected()) {
            rollCall.ask(info);
        }
        boolean mayGiveUp = hasDeadLetters.getAsBoolean() && rollCall.isUnanswered(info);
        boolean areReturned = true;
        for (Held each : messages) {
            Message message = each.message;
            boolean isForOthers = isOpen && ownerOf(message, each.claim) == Owner.OTHER_RELEASE;
            holdup.noteWaiting(message);
            if (isForOthers && mayGiveUp && holdup.givesUp(message, info)) {
                each.deadLetter.accept(new NatsException(
                        "No running release has a method for this message, which held up later ones; redrive it when one runs",
                        null));
                release(each);
            } else if (isForOthers && consumer.getMaxDeliver() > 0) {
                message.inProgress();
                areReturned = false;
            } else {
                message.nakWithDelay(delayOf(message, info));
                release(each);
            }
        }
        return areReturned;
    }

    /** Short at first, because the other release may be running: about a thousand come again in a second. While nobody takes them, that falls to fifty. */
    private Duration delayOf(Message message, ConsumerInfo info) {
        long growing =
                Math.min(STEP.toMillis() * message.metaData().deliveredCount(), ConsumerWatch.INTERVAL.toMillis());
        long waiting = Math.min(info.getRedelivered(), info.getNumAckPending());
        Duration quiet =
                Collections.min(List.of(holdup.waited().multipliedBy(2), STEP.multipliedBy(waiting), QUIET_MAX));
        boolean isAboutToEnd = holdup.holdsUpOthers() && hasDeadLetters.getAsBoolean();
        long mean = Math.max(Math.max(growing, waiting), isAboutToEnd ? 0 : quiet.toMillis());
        // A server serves the instances in turn, so messages that keep their order can miss theirs for ever.
        return Duration.ofMillis(mean / 2 + ThreadLocalRandom.current().nextLong(mean + 1));
    }

    /** An acknowledgement would delete them from a work queue, where another consumer may be taking their subject over. */
    private void drop(List<Held> messages) {
        if (provisioner.isWorkQueue()) {
            provisioner.request(jetStream -> jetStream.resetConsumer(listener.stream(), listener.name(), ACK_FLOOR));
        } else {
            messages.forEach(each -> each.message.ack());
        }
        messages.forEach(this::release);
        log.info("The {} skips {} messages of subjects that it no longer has", listener.describe(), messages.size());
    }

    private void release(Held each) {
        held.remove(each.message.metaData().streamSequence(), each);
    }

    /** Why the listener's own messages are held up; null if they are not. */
    public @Nullable String problem() {
        String subject = holdup.blockingSubject();
        return subject == null || hasDeadLetters.getAsBoolean() ? null : describe(subject, true);
    }

    private String describe(String subject, boolean holdUp) {
        return "Messages of the " + listener.describe() + ", as on '" + subject
                + "', wait for a release that has a method for them"
                + (holdUp ? ", and hold up later ones. Set a dead letter subject, or start" : ". Start")
                + " that release; or, to give them up, start once with the listener's provision set to overwrite";
    }
}
