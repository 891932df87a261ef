package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.ConsumerConfigRules;
import dev.natsbroker.broker.jetstream.store.RemovalListener;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.core.MessageIds;
import dev.natsbroker.broker.jetstream.stream.core.MessageSchedules;
import dev.natsbroker.broker.jetstream.stream.core.MessageTimes;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.core.StreamListener;
import dev.natsbroker.broker.jetstream.stream.core.StreamPurges;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import dev.natsbroker.broker.jetstream.stream.origin.StreamOrigins;
import dev.natsbroker.broker.jetstream.stream.read.DirectGet;
import dev.natsbroker.broker.jetstream.stream.schedule.ScheduledMessages;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.StreamOutcome;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One stream: takes what is published to its subjects, stores it, and tells its consumers and the publisher. Owned by its lane; all
 * methods are called there unless they say otherwise.
 *
 * <p>The parts: {@link Ingest} (from a message to a stored one), {@link StreamCommit} (what is answered when), {@link AgeLimit},
 * {@link InterestRetention}, {@link DirectGet}, and {@link StreamOperations} (what the API asks for).
 */
public final class Stream extends HostedStream implements StreamContext, LaneReceiver {
    private static final byte[] EVERYTHING = {'>'};
    private static final int LISTENERS_OF_A_UNIT = 8;

    private enum Phase {
        NEW,
        ACTIVE,
        CLOSED
    }

    private final Instant created;
    private final List<StreamListener> listeners = new ArrayList<>();
    private final MessageTimes times;
    private final MessageIds ids;
    private final UsageReport usage;
    private final StreamPurges purges;
    private final StreamCommit commit;
    private final InterestRetention retention;
    private final LimitEnforcement limits;
    private final AgeLimit age;
    private final Ingest ingest;
    private final StreamSubscriptions subscriptions;
    private final StreamOperations operations;
    private final StreamOrigins origins;
    private final MessageSchedules schedules;
    private @Nullable ReadyFilter ready;
    private Phase phase = Phase.NEW;

    /** A stream over {@code store}; takes nothing before {@link #start}. */
    public Stream(StreamServices services, StreamHost host, StreamConfig config, Instant created, StreamStore store) {
        super(services, host, config, store);
        this.created = created;
        this.times = new MessageTimes(this);
        this.ids = new MessageIds(this);
        this.usage = new UsageReport(this);
        this.purges = new StreamPurges(this);
        this.commit = new StreamCommit(this);
        this.retention = new InterestRetention(this);
        this.limits = new LimitEnforcement(this);
        this.age = new AgeLimit(this);
        this.ingest = new Ingest(this);
        this.schedules = new ScheduledMessages(this);
        this.origins = new StreamOrigins(this);
        this.subscriptions = new StreamSubscriptions(this);
        this.operations = new StreamOperations(this);
        store.onRemoval(new Removals());
    }

    /**
     * Begins to take messages: after the recovery of the store and of the consumers, and after the installation of batches.
     */
    public void start() {
        phase = Phase.ACTIVE;
        if (config.firstSeq() > 1 && store.lastSequence() == 0) {
            store.skipTo(config.firstSeq() - 1, 0);
        }
        usage.flush();
        times.recover();
        ids.recover();
        limits.recover();
        age.recover();
        schedules.recover();
        subscriptions.update();
        ingest.batches().recover();
        origins.start();
        retention.recover();
    }

    /**
     * Takes no further messages and tells consumers; {@code deleted} says whether for good. The store is left to whoever made it.
     */
    public void stop(boolean deleted) {
        if (phase == Phase.CLOSED) {
            return;
        }
        purges.stop(deleted);
        phase = Phase.CLOSED;
        subscriptions.close();
        age.stop();
        ids.stop();
        origins.stop(deleted);
        schedules.close();
        ingest.batches().close();
        List<StreamListener> last = List.copyOf(listeners);
        listeners.clear(); // else each would look for itself among all
        last.forEach(listener -> listener.streamClosed(deleted));
        usage.flush();
        if (deleted) {
            usage.release();
        }
    }

    /** When it was created; any thread may ask. */
    public Instant created() {
        return created;
    }

    @Override
    public long committed() {
        return commit.committed();
    }

    /** What the API can ask of it. */
    public StreamOperations operations() {
        return operations;
    }

    @Override
    public Ingest ingest() {
        return ingest;
    }

    @Override
    public MessageSchedules schedules() {
        return schedules;
    }

    /** How far it has come as a mirror, or null if it is none. */
    public @Nullable StreamSourceInfo mirrorInfo() {
        return origins.mirrorInfo();
    }

    /** How far its sources have come, in the order of the configuration. */
    public List<StreamSourceInfo> sourceInfos() {
        return origins.sourceInfos();
    }

    @Override
    public void mirrorCaughtUp() {
        subscriptions.answerForOrigin();
    }

    /** When messages were stored, for whoever counts durations from that. */
    public long storedAt(long sequence, long dateNanos) {
        return times.storedAt(sequence, dateNanos);
    }

    @Override
    public MessageTimes times() {
        return times;
    }

    @Override
    public MessageIds ids() {
        return ids;
    }

    @Override
    public UsageReport usage() {
        return usage;
    }

    @Override
    public StreamPurges purges() {
        return purges;
    }

    @Override
    public int removalCost() {
        return 1 + listeners.size() / LISTENERS_OF_A_UNIT;
    }

    /** Everything before this sequence is leaving, or has left, even if some of it is still there. */
    public long emptyBelow() {
        return purges.emptyBelow();
    }

    @Override
    public StreamCommit commit() {
        return commit;
    }

    @Override
    public boolean isWanted(byte[] subject, int offset, int length) {
        return retention.isWanted(subject, offset, length);
    }

    InterestRetention retention() {
        return retention;
    }

    LimitEnforcement limits() {
        return limits;
    }

    AgeLimit age() {
        return age;
    }

    @Override
    public List<StreamListener> listeners() {
        return listeners;
    }

    @Override
    public boolean isActive() {
        return phase == Phase.ACTIVE;
    }

    @Override
    public boolean isClosed() {
        return phase == Phase.CLOSED;
    }

    /** The filter of a consumer: the one that was made ready, if there is one. */
    public SubjectFilter filterOf(List<String> filters) {
        ReadyFilter known = ready;
        return known != null && known.isOf(filters) ? known.filter() : SubjectFilter.of(filters);
    }

    /** The first filter of a consumer that another one covers, or -1; known if it was made ready. */
    public int coveredFilterOf(ConsumerConfig wanted) {
        ReadyFilter known = ready;
        return known != null && known.isOf(wanted.filters())
                ? known.covered()
                : ConsumerConfigRules.coveredFilter(wanted);
    }

    /** What was made ready for the consumer that is being made, if that has the last messages of its subjects; else null. */
    public @Nullable ReadyFilter readyLasts() {
        ReadyFilter known = ready;
        return known != null && known.end() >= 0 ? known : null;
    }

    void ready(@Nullable ReadyFilter filter) {
        ready = filter;
    }

    /** Fulfilled when the stream listens to all its subjects, and to no other; on the lane. */
    public CompletableFuture<Void> listening() {
        return subscriptions.listening();
    }

    /** Whether it answers the direct gets of the stream with that name: its own, or those of its origin. */
    public boolean answersDirectGetsOf(String name) {
        return subscriptions.answersDirectGetsOf(name);
    }

    /** Adds a consumer. */
    public void addListener(StreamListener listener) {
        listeners.add(listener);
    }

    /** Removes a consumer. If it is gone for good, {@link #interestLost} follows. */
    public void removeListener(StreamListener listener) {
        listeners.remove(listener);
    }

    /**
     * A consumer has got an acknowledgement, or a {@code +TERM}, and does not {@linkplain StreamListener#needs need} the message any
     * more: it goes if it was the last that needed it, unless the stream keeps messages by limits.
     *
     * @return whether the message has left
     */
    public boolean acknowledged(long sequence) {
        boolean removed = retention.acknowledged(sequence);
        if (removed) {
            usage.shrunk();
            commit.removed();
        }
        return removed;
    }

    /**
     * A consumer that wanted {@code filter} was deleted (and removed from the listeners) or has another filter now: messages from
     * {@code fromSequence} on that nobody else needs leave a stream with interest retention.
     */
    public void interestLost(SubjectFilter filter, long fromSequence) {
        retention.interestLost(filter, fromSequence);
    }

    @Override
    public void receive(Message message) {
        if (phase == Phase.ACTIVE) {
            ingest.receive(message);
        } else if (host.isReplicated()) {
            commit.tooLate(message.buffer(), message.replyOffset(), message.replyLength());
        }
    }

    @Override
    public ApiError storeFailure() {
        return commit.failure();
    }

    @Override
    public void refused(Message message) {
        ingest.tooMany(message);
    }

    @Override
    public @Nullable StreamOutcome foresee(Message message) {
        return phase == Phase.ACTIVE ? ingest.foresee(message) : null;
    }

    /** Puts another configuration in force, one that may follow the present one, and everything that it says. */
    void update(StreamConfig next) {
        StreamConfig before = config;
        config = next;
        ids.window(next.duplicateWindowNanos());
        ingest.configure();
        limits.updated(before);
        age.updated(before);
        schedules.streamUpdated();
        origins.updated(before);
        subscriptions.update();
        for (StreamListener listener : List.copyOf(listeners)) {
            listener.streamUpdated();
        }
        if (before.retention() != next.retention()) {
            retention.interestLost(SubjectFilter.ALL, store.firstSequence());
        }
    }

    /** The wall clock was set. Who needs it notices by itself; who is notified early keeps it over a crash. */
    public void clockSet() {
        if (phase == Phase.ACTIVE && !store.hasFailed()) {
            times.clockSet();
            listeners.forEach(StreamListener::clockSet);
        }
    }

    @Override
    public void settled(long sequence) {
        usage.flush();
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).committed(sequence);
        }
    }

    /** A purge moves consumers to where the stream begins now, also when nothing was there to remove. */
    void purgedNothing() {
        long first = store.firstSequence();
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).purged(EVERYTHING, 0, store.lastSequence(), first);
        }
    }

    private final class Removals implements RemovalListener {
        @Override
        public void removed(long sequence, byte[] subject, int subjectOffset, int subjectLength) {
            schedules.removed(sequence, subject, subjectOffset, subjectLength);
            for (int i = 0; i < listeners.size(); i++) {
                listeners.get(i).removed(sequence, subject, subjectOffset, subjectLength);
            }
        }

        @Override
        public void purged(byte[] filter, long fromSequence, long toSequence) {
            schedules.purged(filter, fromSequence, toSequence);
            purges.tell(filter, fromSequence, toSequence);
        }
    }
}
