package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ConsumerConfigBuilder;
import dev.natsbroker.broker.jetstream.model.DeliverPolicy;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.jetstream.stream.core.DelayedCopies;
import dev.natsbroker.broker.jetstream.stream.core.EndedDelays;
import dev.natsbroker.broker.jetstream.stream.core.Intake;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import dev.natsbroker.broker.jetstream.stream.message.DeliveryReply;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.message.HeaderGuard;
import dev.natsbroker.broker.message.Message;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Mirrors another stream, preserving its sequences and timestamps; messages that the origin lacks become gaps. Owned by the lane. */
final class MirrorLink extends OriginLink {
    private static final HeaderGuard CHECKED = HeaderGuard.of().andPrefixes("Nats-Expected-", "Nats-Batch-");
    private static final ApiError DIVERGED = JetStreamError.CONSUMER_STREAM_IDENTITY_MISMATCH.with(
            "the origin was created again or has lost messages, and now has others than the mirror");
    private static final ApiError AHEAD = JetStreamError.CONSUMER_STREAM_IDENTITY_MISMATCH.with(
            "the origin was created again or has lost messages, and now ends before the mirror");
    private static final int API_LEVEL = 4;

    /** With fewer pending messages than this, the mirror serves Direct Get for its origin. */
    private static final int CAUGHT_UP = 10;

    private final Intake ingest;
    private final UsageReport usage;
    private final Consumer<Boolean> onCaughtUp;
    private final MirroredOrigin origin;
    private final MirroredDelays delays;
    private final IncomingMessage incoming = new IncomingMessage();

    /** Whether the origin lacks the mirror's last sequences. One that is a mirror itself gets them again. */
    private boolean isAhead;

    MirrorLink(
            StreamContext context,
            Intake ingest,
            StreamCommit commit,
            UsageReport usage,
            StreamSource source,
            Consumer<Boolean> onCaughtUp) {
        super(context, commit, source);
        this.ingest = ingest;
        this.usage = usage;
        this.delays = new MirroredDelays(context, commit, usage);
        this.onCaughtUp = onCaughtUp;
        this.origin = new MirroredOrigin(
                context.store(), StreamNote.of(context.store()).sources());
    }

    @Override
    String consumerName() {
        return "JS_MIRROR_" + nameHash(context);
    }

    /** A hash that is the same for all consumers of one stream. */
    static String nameHash(StreamContext context) {
        String domain = context.host().domain();
        return ShortHash.of(
                context.config().name() + ' ' + context.host().account() + (domain == null ? "" : ' ' + domain));
    }

    /** Consumer metadata that identifies its owner to operators. */
    static Map<String, String> metadata(StreamContext context, String kind) {
        Map<String, String> metadata = new HashMap<>();
        metadata.put("_nats." + kind + ".stream", context.config().name());
        metadata.put("_nats." + kind + ".acc", context.host().account());
        String domain = context.host().domain();
        if (domain != null) {
            metadata.put("_nats." + kind + ".domain", domain);
        }
        return metadata;
    }

    @Override
    long position() {
        return origin.hasDiverged() ? 0 : context.store().lastSequence();
    }

    @Override
    long latestNanos() {
        return origin.hasDiverged() ? 0 : origin.latestNanos();
    }

    @Override
    OriginRequest request(long from, boolean withIdentity) {
        String deliver = OriginRequest.deliverSubject(source, "M", names);
        Map<String, String> metadata = metadata(context, "mirror");
        metadata.put(DelayedCopies.METADATA_KEY, "true");
        ConsumerConfigBuilder config = OriginRequest.consumer(source, consumerName(), deliver, metadata);
        originSequence = context.store().lastSequence();
        long start = from == 0 ? source.optStartSeq() : from;
        if (start != 0) {
            config.deliverPolicy(DeliverPolicy.BY_START_SEQUENCE).optStartSeq(start);
        } else if (source.optStartTime() != null) {
            config.deliverPolicy(DeliverPolicy.BY_START_TIME).optStartTime(source.optStartTime());
        } else {
            config.deliverPolicy(DeliverPolicy.ALL);
        }
        return new OriginRequest(source, config.build(), API_LEVEL, withIdentity ? origin.identity() : "");
    }

    @Override
    void originChanged() {
        origin.changed();
        onCaughtUp.accept(false);
    }

    @Override
    @Nullable
    ApiError connected(OriginConsumer created) {
        WritableStore store = context.store();
        long delivered = created.answer().deliveredSequence();
        isAhead = store.lastTimeNanos() != 0
                && created.lastSequence() >= 0
                && created.lastSequence() < store.lastSequence();
        if (origin.identified(created) || isAhead || origin.hasDiverged()) {
            originChanged();
        }
        if (origin.hasDiverged()) {
            stands(DIVERGED);
            return DIVERGED;
        }

        if (delivered > store.lastSequence()) {
            try {
                store.skipTo(delivered, 0);
            } catch (StoreFullException e) {
                return setupFailed("no space left on device");
            }
            commit.advanced(delivered);
        }
        originSequence = store.lastSequence();
        // The origin may have removed the last copied message, so that no delivery follows.
        if (created.answer().numPending() == 0
                && !isAhead
                && store.lastTimeNanos() != 0
                && created.start() >= originSequence) {
            onCaughtUp.accept(true);
        }
        return null;
    }

    @Override
    boolean has(Message message, DeliveryReply delivery) {
        long sequence = delivery.streamSequence();
        return sequence <= originSequence
                && (precedesStart(delivery)
                        || delays.isUncopied(message, sequence)
                        || origin.matches(message, sequence, delivery.timeNanos()));
    }

    private boolean precedesStart(DeliveryReply delivery) {
        Instant time = source.optStartTime();
        return delivery.streamSequence() < source.optStartSeq()
                || (time != null
                        && Instant.ofEpochSecond(0, delivery.timeNanos()).isBefore(time));
    }

    @Override
    boolean take(Message message, DeliveryReply delivery) {
        long sequence = delivery.streamSequence();
        if (sequence <= originSequence) {
            diverge();
            return false;
        }
        incoming.takeCopy(message, context.host().verifiesSenderOf(message));
        stripHeaders(incoming);
        incoming.rollup(IncomingMessage.Rollup.of(incoming.headers()));
        transforms.apply(incoming.message(), context.services().random());
        DelayedCopies.toStored(incoming);
        StreamHost.Rejection noSpace = spaceFor(incoming.message());
        if (noSpace != null) {
            failed(usage.refuse(noSpace).toError());
            return false;
        }
        try {
            origin.copying(sequence, delivery.timeNanos());
            ingest.mirror(sequence, delivery.timeNanos(), incoming);
        } catch (StoreFullException e) {
            return false;
        }
        originSequence = sequence;
        return true;
    }

    /** The mirror keeps its messages, which may be the only copy of the former origin. */
    private void diverge() {
        origin.diverged();
        onCaughtUp.accept(false);
        stands(DIVERGED);
        failed(DIVERGED);
    }

    /**
     * Why the account or the server has no space for the copy; null if there is space. A mirror that is at its {@code max_bytes} frees space
     * by itself.
     */
    private StreamHost.@Nullable Rejection spaceFor(NewMessage message) {
        long size = context.store().sizeOf(message.subjectLength, message.headersLength, message.payloadLength);
        StreamHost.Rejection rejection = usage.spaceFor(size);
        long max = context.config().maxBytes();
        boolean displaces = max > 0 && context.store().bytes() + size > max;
        return displaces && rejection != StreamHost.Rejection.NO_TIER ? null : rejection;
    }

    /** Removes the headers that the origin has already checked. */
    static void stripHeaders(IncomingMessage incoming) {
        PublishHeaders headers = incoming.headers();
        boolean any = headers.has(PublishHeader.BATCH_ID)
                || headers.has(PublishHeader.BATCH_SEQUENCE)
                || headers.has(PublishHeader.BATCH_COMMIT)
                || headers.has(PublishHeader.EXPECTED_STREAM)
                || headers.has(PublishHeader.EXPECTED_LAST_SEQUENCE)
                || headers.has(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE)
                || headers.has(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT)
                || headers.has(PublishHeader.EXPECTED_LAST_MSG_ID);
        if (any) {
            incoming.rewrite(incoming.edit().remove(CHECKED));
        }
    }

    @Override
    void delaysEnded(List<EndedDelays.Range> ranges) {
        if (!isAhead) { // otherwise the origin has lost messages, of which the mirror has the only copy
            ranges.forEach(delays::remove);
        }
    }

    /** A new leader cannot catch up while the other site is cut off, and its clients depend on the mirror then. */
    @Override
    void unreachable() {
        boolean hasCopies = context.store().messages() > 0 && !isAhead && !origin.hasDiverged();
        if (hasCopies && source.external() != null && context.config().numReplicas() > 1) {
            onCaughtUp.accept(true);
        }
    }

    @Override
    void caughtUpTo(long sequence, long pending) {
        if (sequence >= originSequence) {
            isAhead = false;
            if (pending < CAUGHT_UP) {
                onCaughtUp.accept(true);
            }
        }
    }

    @Override
    @Nullable
    ApiError problem() {
        ApiError problem = super.problem();
        return problem == null && isAhead ? AHEAD : problem;
    }

    @Override
    ApiError setupFailed(String reason) {
        return JetStreamError.MIRROR_CONSUMER_SETUP_FAILED.with(reason);
    }

    @Override
    ApiError requiresFlowControl() {
        return JetStreamError.MIRROR_CONSUMER_REQUIRES_ACK_FLOW_CONTROL.toError();
    }
}
