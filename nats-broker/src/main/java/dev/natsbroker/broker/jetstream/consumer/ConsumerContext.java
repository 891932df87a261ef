package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.MqttAssets;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.rules.DeadLetterRules;
import dev.natsbroker.broker.jetstream.rules.ParallelKeys;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.KeptMessage;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.core.DelayedCopies;
import dev.natsbroker.broker.jetstream.stream.core.DelayedSubjects;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The state that the parts of one consumer share. Owned by the stream's lane. */
final class ConsumerContext {
    final Stream stream;
    final ReadableStore store;
    final StreamHost host;
    final String streamName;
    final String name;
    final ConsumerState state;
    final ConsumerStore consumerStore;
    final Cursor cursor;
    final BrokerClock clock;
    final PendingClock pendingClock;
    final Timers timers;
    final RandomGenerator random;
    final Nuid nuid;
    final ProgressTracker progress;
    final Misses misses;
    final WithheldMessages withheld = new WithheldMessages();
    final RecentDeliveries recent = new RecentDeliveries();
    final WithheldLimit withheldLimit;
    final ConsumerHeap heap;

    /** Whether the stream reports each matching message that it stores, and no others. */
    boolean isIndexed;

    /** How many subscribers and servers have taken the last single delivery. */
    int receivers;

    /** Whether the consumer has started and has not stopped. */
    boolean isOpen;

    private volatile ConsumerConfig config;
    private long maxAckPending;
    private SubjectFilter configuredFilter;
    private SubjectFilter filter;
    private @Nullable PublishHeaders headers;
    private long reportedKeptBytes;
    private final StoredMessage stored = new StoredMessage();

    @SuppressWarnings("this-escape") // the cursor and the misses use no more than what is set before them
    ConsumerContext(
            Stream stream, String name, ConsumerConfig config, ConsumerState state, ConsumerStore consumerStore) {
        this.consumerStore = consumerStore;
        this.stream = stream;
        this.store = stream.store();
        this.host = stream.host();
        this.streamName = stream.config().name();
        this.name = name;
        this.state = state;
        this.cursor = new Cursor(this);
        this.clock = stream.services().clock();
        this.pendingClock = new PendingClock(clock, state);
        this.timers = stream.services().lane().timers();
        this.random = stream.services().random();
        this.nuid = new Nuid(random);
        this.progress = new ProgressTracker(clock, state);
        this.misses = new Misses(this);
        this.withheldLimit = new WithheldLimit(this);
        this.heap = new ConsumerHeap(this);
        this.config = config;
        this.maxAckPending = ParallelKeys.maxAckPendingOf(config);
        this.configuredFilter = stream.filters().filterOf(config.filters());
        this.filter = withDelayed(configuredFilter, config);
    }

    ConsumerConfig config() {
        return config;
    }

    /** Sets the configuration; returns whether the filter has changed. */
    boolean config(ConsumerConfig newConfig) {
        boolean sameFilter = newConfig.filters().equals(config.filters())
                && (config.filters().isEmpty()
                        || DelayedCopies.areRequestedBy(newConfig) == DelayedCopies.areRequestedBy(config));
        config = newConfig;
        maxAckPending = ParallelKeys.maxAckPendingOf(newConfig);
        if (!sameFilter) {
            withheldLimit.forgetSent();
            configuredFilter = stream.filters().filterOf(newConfig.filters());
            filter = withDelayed(configuredFilter, newConfig);
        }
        return !sameFilter;
    }

    /** A mirror's consumer visits all delayed messages, because only their headers tell whether it wants them. */
    private static SubjectFilter withDelayed(SubjectFilter configured, ConsumerConfig config) {
        byte[] delayed = DelayedSubjects.of("any");
        if (!DelayedCopies.areRequestedBy(config) || configured.matches(delayed, 0, delayed.length)) {
            return configured;
        }
        List<String> filters = new ArrayList<>(config.filters());
        filters.add(DelayedSubjects.FILTER);
        return SubjectFilter.of(filters);
    }

    /** Whether this is a delayed message that the consumer does not deliver while it waits. */
    boolean hides(StoredMessage message) {
        if (!DelayedSubjects.contain(message)) {
            return false;
        }
        if (!DelayedSubjects.isWaiting(message, headers())) {
            return stream.config().allowMsgSchedules()
                    || !configuredFilter.matches(message.buffer(), message.subjectOffset(), message.subjectLength());
        }
        PublishHeader target = PublishHeader.SCHEDULE_TARGET;
        return !DelayedCopies.areRequestedBy(config)
                || !configuredFilter.matches(
                        headers().bytes(), headers().start(target), headers().length(target));
    }

    /** Gives a delayed message the form in which a mirror receives it. */
    void convertIfDelayed(StoredMessage message) {
        if (DelayedSubjects.contain(message) && DelayedSubjects.isWaiting(message, headers())) {
            DelayedCopies.toDelivered(message, headers());
        }
    }

    private PublishHeaders headers() {
        if (headers == null) {
            headers = new PublishHeaders();
        }
        return headers;
    }

    SubjectFilter filter() {
        return filter;
    }

    /** The push consumer of an MQTT shared subscription serves pull requests too, and first: its members pull, except on older servers. */
    boolean servesPullRequests() {
        return !config.isPush()
                || (MqttAssets.isQueue(streamName, config)
                        && !config.deliverGroup().isEmpty());
    }

    /** Whether deliveries wait for an acknowledgement. */
    boolean isAcked() {
        return config.ackPolicy() != AckPolicy.NONE;
    }

    /**
     * Whether a message that a reader is denied waits for another. An ordered consumer or a watch has no other reader, and takes nothing away from
     * the stream, so it goes on without the message.
     */
    boolean keepsDenied() {
        return isAcked() || config.isDurable();
    }

    /** Whether clients acknowledge messages on their reply subjects. */
    boolean hasAckSubjects() {
        return isAcked() && config.ackPolicy() != AckPolicy.FLOW_CONTROL;
    }

    /** The maximum number of pending messages, 0 for no limit. */
    long maxAckPending() {
        return isAcked() ? Math.max(0, maxAckPending) : 0;
    }

    /** Whether the stream has limits retention, so that acks do not remove messages. */
    boolean isKeptByLimits() {
        return stream.config().retention() == RetentionPolicy.LIMITS;
    }

    /** Whether a matching message is not acknowledged yet. */
    boolean needs(long sequence) {
        if (state.pending().find(sequence) != PendingMessages.NONE) {
            return true; // pending, or out of deliveries and still unacknowledged
        }
        if (state.isExcluded(sequence)) {
            return false;
        }
        if (config.ackPolicy() == AckPolicy.EXPLICIT
                || config.ackPolicy() == AckPolicy.NONE
                || state.isExtended()) { // a withheld message holds the floor back
            return sequence > state.deliveredStream() && cursor.isAhead(sequence);
        }
        return sequence > state.floorStream();
    }

    /** Reads a pending message: the consumer's own copy if it has one. Returns whether it exists. */
    boolean read(long sequence, StoredMessage into) {
        return readKept(sequence, into) || store.read(sequence, into);
    }

    /** Like {@link #read}, for a caller that needs only the subject. */
    boolean readSubject(long sequence, StoredMessage into) {
        return readKept(sequence, into) || store.readSubject(sequence, into);
    }

    private boolean readKept(long sequence, StoredMessage into) {
        KeptMessage kept = state.kept(sequence);
        if (kept != null) {
            kept.readInto(into);
        }
        return kept != null;
    }

    /** Whether the consumer and its account have room for a copy of this size. */
    boolean mayKeep(long bytes) {
        reportKept();
        return state.extended().hasRoomFor(bytes) && host.keptMemory().hasRoomFor(bytes);
    }

    /** Tells the account how much its copies take; nothing once the consumer has stopped. */
    void reportKept() {
        long bytes = isOpen && state.isExtended() ? state.extended().keptBytes() : 0;
        if (bytes != reportedKeptBytes) {
            host.keptMemory().add(bytes - reportedKeptBytes);
            reportedKeptBytes = bytes;
        }
    }

    /** Records that a message was acknowledged, or has its dead letter. If it was redriven, its earlier dead letter may go. */
    void settle(int entry) {
        KeptMessage kept = state.kept(state.pending().sequence(entry));
        if (kept != null && kept.deadLetter() != null) {
            state.extended().receipt(kept.deadLetter(), true);
        }
        state.ack(entry);
    }

    /** Stops delivering a message that stays unacknowledged. If it was redriven, its dead letter stays too. */
    void exhaust(int entry) {
        misses.addTracked(entry, MissCause.MAX_DELIVER);
        long sequence = state.pending().sequence(entry);
        if (state.kept(sequence) == null || isCopyOfStored(sequence)) {
            state.exhaust(entry);
        } else {
            state.ack(entry); // no removal from the stream would end it
        }
    }

    /** Forgets a message that no longer exists. If it was held, the log says why it gets no dead letter. */
    void drop(int entry, String why) {
        if (state.pending().isDead(entry)) {
            warnOfNoDeadLetter(state.pending().sequence(entry), why);
        }
        state.ack(entry);
    }

    void warnOfNoDeadLetter(long sequence, String why) {
        warn("writes no dead letter of message " + sequence + ": " + why + " while it was held");
    }

    /** Whether it has a copy of the stream's message. A message that was redriven from an earlier stream has only the same sequence. */
    boolean isCopyOfStored(long sequence) {
        KeptMessage kept = state.kept(sequence);
        return kept != null && store.read(sequence, stored) && kept.isCopyOf(stored);
    }

    /** Whether {@link #done} is due when this pending message ends. */
    boolean releasesStored(long sequence) {
        if (state.kept(sequence) == null || isKeptByLimits() || isCopyOfStored(sequence)) {
            return true;
        }
        // The redriven message has made the consumer seem to need the stream's message too.
        return stream.config().retention() == RetentionPolicy.INTEREST
                && store.readSubject(sequence, stored)
                && matchesStored();
    }

    /** Repeats {@link #done}, which a crash may have undone, for a message of its own with this timestamp; 0 for any. */
    void doneAgain(long sequence, long timeNanos) {
        if (!isKeptByLimits()
                && store.read(sequence, stored)
                && matchesStored()
                && (timeNanos == 0 || timeNanos == stored.timeNanos())) {
            done(sequence);
        }
    }

    private boolean matchesStored() {
        return filter.matches(stored.buffer(), stored.subjectOffset(), stored.subjectLength());
    }

    /** Notifies the stream that this consumer no longer needs a message. */
    void done(long sequence) {
        if (!isKeptByLimits()) {
            stream.acknowledged(sequence);
        }
    }

    /** Converts a timestamp, capped at the current time in case the wall clock was set back. */
    @Nullable
    Instant time(long epochNanos) {
        return epochNanos == 0 ? null : Instant.EPOCH.plusNanos(Math.min(epochNanos, clock.epochNanos()));
    }

    /** The number of delivered messages that count against {@code max_ack_pending}. */
    int ackPending() {
        return state.pending().pendingCount() - state.pending().deferredCount();
    }

    @Nullable
    String deadLetterSubject() {
        return DeadLetterRules.subjectOf(stream.config(), config, name);
    }

    /** Runs {@code task} once all that the consumer has logged is durable. */
    void whenDurable(Runnable task) {
        long position = consumerStore.position();
        if (position == 0) {
            task.run();
        } else {
            stream.services().commits().await(position, task);
        }
    }

    void warn(String text) {
        stream.services().log().warn(logPrefix() + text);
    }

    /** Counts and logs what the consumer has refused or dropped; {@code text} follows its name. */
    void refused(Level level, RefusalCause cause, String text) {
        refused(level, cause, text, 1);
    }

    void refused(Level level, RefusalCause cause, String text, long count) {
        Refusal refusal = cause.of(logPrefix() + text).in(host.account()).ofConsumer(streamName, name);
        stream.services().log().refused(level, refusal.times(count));
    }

    private String logPrefix() {
        return "JetStream consumer '" + host.account() + " > " + streamName + " > " + name + "' ";
    }

    boolean matches(String subject) {
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        return filter.matches(bytes, 0, bytes.length);
    }
}
