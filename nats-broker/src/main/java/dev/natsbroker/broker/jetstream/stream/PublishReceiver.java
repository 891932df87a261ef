package dev.natsbroker.broker.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.jetstream.stream.batch.StreamBatches;
import dev.natsbroker.broker.jetstream.stream.check.PublishChecks;
import dev.natsbroker.broker.jetstream.stream.check.StreamRate;
import dev.natsbroker.broker.jetstream.stream.check.TraceErrors;
import dev.natsbroker.broker.jetstream.stream.core.MessageIds;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamListeners;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.StreamOutcome;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Receives what clients publish to the subjects of a stream, and passes it to a batch, to {@link StampedIngest} or to {@link Ingest}. Owned by the lane. */
final class PublishReceiver implements LaneReceiver {
    private static final LaneReceiver IGNORING = new LaneReceiver() {
        @Override
        public void receive(Message message) {}

        @Override
        public boolean refused(Message message) {
            return true;
        }
    };

    private final StreamContext context;
    private final WritableStore store;
    private final Ingest ingest;
    private final StampedIngest stamped;
    private final StreamBatches batches;
    private final PublishChecks checks;
    private final MessageIds ids;
    private final StreamCommit commit;
    private final StreamRate rate;
    private final UncommittedPublishes uncommitted;
    private final SpaceWait spaceWait;
    private final PublishHandover handover;
    private final IncomingMessage incoming = new IncomingMessage();
    private final byte[] streamName;

    /** Null unless the stream is a partition, or has been. */
    private volatile @Nullable RoutedPublishes routed;

    /** Null unless the stream has taken part in a change of partitions. */
    private @Nullable ParentIds parentIds;

    private boolean isFailureLogged;

    PublishReceiver(
            StreamContext context,
            Ingest ingest,
            StampedIngest stamped,
            StreamBatches batches,
            PublishChecks checks,
            MessageIds ids,
            StreamCommit commit,
            StreamListeners listeners) {
        this.context = context;
        this.store = context.store();
        this.ingest = ingest;
        this.stamped = stamped;
        this.batches = batches;
        this.checks = checks;
        this.ids = ids;
        this.commit = commit;
        this.rate = new StreamRate(context);
        this.spaceWait = new SpaceWait(context, checks.queueSpace(), listeners, commit, this::storeNow);
        this.uncommitted = new UncommittedPublishes(context, commit);
        this.handover = new PublishHandover(context, commit, uncommitted, this::store);
        this.streamName = context.config().name().getBytes(UTF_8);
    }

    /** Called before the stream subscribes according to its configuration. */
    void configure() {
        StreamConfig config = context.config();
        String prefix = Partition.prefixOf(config);
        if (prefix != null) {
            routed = new RoutedPublishes(context, prefix);
        }
        if (parentIds == null && ParentIds.concern(config)) {
            parentIds = new ParentIds(context, ids, commit, this::storeWhenSpace);
        }
        if (parentIds != null) {
            parentIds.configure();
        }
    }

    /** Passes the publishes that wait to the next leader, or rejects them. */
    void stop() {
        spaceWait.stop(handover::takeBack);
        if (parentIds != null) {
            parentIds.stop(handover::takeBack);
        }
    }

    @Override
    public boolean admit(Message message) {
        return rate.admit(message);
    }

    @Override
    public void receive(Message message) {
        if (handover.isServing()) {
            store(message);
        } else {
            handover.receive(message, null);
        }
    }

    @Override
    public LaneReceiver forMarked(SuccessorMarks marks) {
        RoutedPublishes partition = routed;
        if (context.host().isRoutedTo(streamName, marks) || (partition != null && partition.getsRoutedCopy(marks))) {
            return IGNORING;
        }
        return new LaneReceiver() {
            @Override
            public void receive(Message message) {
                handover.receive(message, marks);
            }

            @Override
            public boolean refused(Message message) {
                return handover.isLeftToSuccessor(marks) || PublishReceiver.this.refused(message);
            }
        };
    }

    PublishHandover handover() {
        return handover;
    }

    SpaceWait spaceWait() {
        return spaceWait;
    }

    private void store(Message message) {
        if (parentIds == null || !parentIds.holds(message)) {
            storeWhenSpace(message);
        }
    }

    private void storeWhenSpace(Message message) {
        if (!spaceWait.holds(message)) {
            storeNow(message);
        }
    }

    private void storeNow(Message message) {
        if (context.isActive()) {
            ApiError refusal = take(message);
            if (refusal != null) {
                commit.refused(refusal, incoming);
            } else if (message.hasReply()
                    || !context.host().isReplicated()
                    || incoming.headers().hasValue(PublishHeader.BATCH_ID)) {
                dispatch();
            } else {
                dispatchAndKeep(message);
            }
        } else if (context.host().isReplicated()) {
            commit.tooLate(message.buffer(), message.replyOffset(), message.replyLength());
        } else {
            context.refused(Level.DEBUG, RefusalCause.STREAM_UNAVAILABLE, "has stopped, and drops a message");
        }
    }

    /** Returns why a partition cannot store the message, or null. */
    private @Nullable ApiError take(Message message) {
        RoutedPublishes partition = routed;
        if (partition != null && RoutedPublishes.contain(message)) {
            return partition.take(message, incoming);
        }
        incoming.take(message, context.host().verifiesSenderOf(message));
        ingest.transform(incoming);
        return null;
    }

    private void dispatchAndKeep(Message message) {
        long before = store.lastSequence();
        dispatch();
        if (store.lastSequence() > before) {
            uncommitted.add(before + 1, message);
        } else if (store.hasFailed()) {
            uncommitted.add(UncommittedPublishes.NOT_LOGGED, message);
        }
    }

    private void dispatch() {
        long before = store.lastSequence();
        try {
            if (incoming.isOfFastBatch()) {
                batches.fast(incoming);
            } else if (incoming.headers().hasValue(PublishHeader.BATCH_ID)) {
                batches.atomic(incoming);
            } else if (incoming.isRouted() || !stamped.publish(incoming)) { // a producer numbers for one stream
                ingest.publish(incoming);
            }
        } catch (RuntimeException e) {
            if (!store.hasFailed()) {
                throw e;
            }
            logFailure(e);
            // A recovery may bring back what the store has taken, and clients take only 10008 for an unknown outcome.
            boolean isInDoubt = store.lastSequence() > before && e instanceof MissingMessageException;
            commit.refused(isInDoubt ? JetStreamError.CLUSTER_NOT_AVAILABLE.toError() : commit.failure(), incoming);
        }
    }

    private void logFailure(RuntimeException cause) {
        StreamServices services = context.services();
        if (!isFailureLogged && services.commits().failure() == null) { // a journal logs its own failure
            isFailureLogged = true;
            String name = context.host().account() + " > " + context.config().name();
            services.log().error("JetStream: stream '" + name + "' accepts no more messages: " + cause.getMessage());
        }
    }

    @Override
    public boolean refused(Message message) {
        commit.tooMany(message.buffer(), message.replyOffset(), message.replyLength());
        return true;
    }

    @Override
    public @Nullable StreamOutcome foresee(Message message) {
        if (!context.isActive()) {
            return null;
        }
        incoming.take(message, context.host().verifiesSenderOf(message));
        ingest.transform(incoming);
        PublishChecks.Verdict verdict = checks.check(incoming);
        String error = switch (verdict) {
            case REJECT -> TraceErrors.textOf(checks, incoming, ids, store.lastSequence());
            case DUPLICATE -> "msgid is duplicate";
            case STORE, SKIP -> null;
        };
        NewMessage target = incoming.message();
        String subject = new String(target.subject, target.subjectOffset, target.subjectLength, StandardCharsets.UTF_8);
        boolean showsSubject =
                error == null || verdict == PublishChecks.Verdict.REJECT && TraceErrors.showsSubject(checks.error());
        return new StreamOutcome(
                context.config().name(), showsSubject ? subject : null, verdict == PublishChecks.Verdict.SKIP, error);
    }
}
