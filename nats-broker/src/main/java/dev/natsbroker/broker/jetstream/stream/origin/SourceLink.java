package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ConsumerConfigBuilder;
import dev.natsbroker.broker.jetstream.model.DeliverPolicy;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.stream.core.Intake;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.DeliveryReply;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.message.Message;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sources the messages of another stream. They get this stream's sequences and timestamps, and a header with their origin. Its
 * {@link CopyPosition} decides which messages are new. Owned by the lane.
 */
final class SourceLink extends OriginLink {
    private static final int API_LEVEL = 5;
    private static final String RECREATED = "was recreated, resetting source state";

    private final Intake ingest;
    private final String index;
    private final String header;
    private final String range;
    private final boolean isNamedTwice;
    private final IncomingMessage incoming = new IncomingMessage();
    private final SourcePositions places;
    private CopyPosition copied = new CopyPosition();

    /** The identity of the origin to which the position belongs. */
    private String identity = "";

    /** That of the connected origin; null unless it differs, and has delivered nothing yet. */
    private @Nullable String newIdentity;

    /** Whether the sequence is a known position even if it is 0. */
    private boolean knowsPlace;

    /** @param isNamedTwice whether the configuration has several sources of the same stream */
    SourceLink(
            StreamContext context,
            Intake ingest,
            StreamCommit commit,
            StreamSource source,
            boolean isNamedTwice,
            SourcePositions places) {
        super(context, commit, source);
        this.ingest = ingest;
        this.places = places;
        this.index = SourceHeader.indexOf(source);
        this.header = SourceHeader.streamOf(source) + ' ';
        this.range = ' ' + SourceHeader.rangeOf(source) + ' ';
        this.isNamedTwice = isNamedTwice;
    }

    /** Identifies the source within the configuration. */
    String index() {
        return index;
    }

    /** Starts at the persisted position, if there is one. */
    void restore(String line) {
        SourceHeader kept = SourceHeader.parse(line);
        if (kept != null) {
            resume(kept);
            copied = CopyPosition.parse(SourceHeader.timesOf(line));
        }
        knowsPlace = kept != null || context.store().lastSequence() == 0;
    }

    /** The current position, if it is known. */
    Optional<String> place() {
        return knowsPlace || originSequence > 0
                ? Optional.of(headerOf(">", originSequence, copied.text()))
                : Optional.empty();
    }

    /** False for the position of an older release or of nats-server, which the headers of the copies may be ahead of. */
    boolean hasTimestamp() {
        return !copied.isEmpty();
    }

    /** Resumes at the position in {@code stored}, which was reached before the restart. */
    void resume(SourceHeader stored) {
        if (knowsPlace
                && (stored.sequence() <= originSequence
                        || !identity.isEmpty() && !identity.equals(stored.identity()))) {
            return; // later messages were already removed from the stream
        }
        originSequence = stored.sequence();
        identity = stored.identity();
    }

    /** The names of this source in the headers of old servers, which have no filter. */
    List<String> oldNames() {
        return List.of(header.strip(), source.name());
    }

    @Override
    String consumerName() {
        String id = MirrorLink.nameHash(context);
        return "JS_SRC_" + ShortHash.of(isNamedTwice ? id + ' ' + index : id);
    }

    @Override
    long position() {
        if (copied.isAcknowledged()) {
            return 1; // an existing consumer keeps its position; a new one, after a restore, needs all messages
        }
        return hasTimestamp() ? copied.lastSequence() : originSequence;
    }

    @Override
    long latestNanos() {
        return copied.latestNanos();
    }

    @Override
    OriginRequest request(long start, boolean withIdentity) {
        String deliver = OriginRequest.deliverSubject(source, "S", names);
        ConsumerConfigBuilder config =
                OriginRequest.consumer(source, consumerName(), deliver, MirrorLink.metadata(context, "src"));
        if (start > 0) {
            config.deliverPolicy(DeliverPolicy.BY_START_SEQUENCE).optStartSeq(start);
        } else {
            startAsConfigured(config.deliverPolicy(DeliverPolicy.ALL));
        }
        return new OriginRequest(source, config.build(), API_LEVEL, withIdentity ? identity : "");
    }

    private void startAsConfigured(ConsumerConfigBuilder config) {
        if (source.optStartSeq() != 0) {
            config.deliverPolicy(DeliverPolicy.BY_START_SEQUENCE).optStartSeq(source.optStartSeq());
            return;
        }
        // Without any position, as when it is added to a stream, a source starts where nats-server's would.
        ReadableStore store = context.store();
        Instant last =
                knowsPlace || store.lastTimeNanos() == 0 ? null : Instant.ofEpochSecond(0, store.lastTimeNanos());
        Instant start = source.optStartTime();
        if (start != null) {
            config.deliverPolicy(DeliverPolicy.BY_START_TIME)
                    .optStartTime(last != null && start.isBefore(last) ? last : start);
        } else if (store.firstSequence() > 1 && last != null) {
            config.deliverPolicy(DeliverPolicy.BY_START_TIME).optStartTime(last);
        }
    }

    /** The new messages of a replaced origin whose clock is behind the position would look like copied ones. */
    @Override
    boolean startsOver(OriginConsumer created) {
        if (!hasTimestamp() || !isOther(created) || !created.answer().isNotAfter(copied.latestNanos())) {
            return false;
        }
        copied = new CopyPosition();
        originChanged();
        identity = created.identity();
        return true;
    }

    private boolean isOther(OriginConsumer created) {
        return !created.identity().isEmpty() && !identity.isEmpty() && !identity.equals(created.identity());
    }

    @Override
    @Nullable
    ApiError connected(OriginConsumer created) {
        OriginAnswer answer = created.answer();
        String now = created.identity();
        boolean isOther = isOther(created);
        if (isOther) {
            originChanged();
        }
        newIdentity = isOther && hasTimestamp() ? now : null;
        if (newIdentity == null) {
            identity = now.isEmpty() ? identity : now;
            originSequence = Math.max(originSequence, answer.deliveredSequence());
        }
        if (!knowsPlace) {
            knowsPlace = true;
            places.changed();
        }
        copied.connected(answer.acknowledgesByFlow());
        return null;
    }

    /** A position without a timestamp cannot be found in another history. */
    @Override
    void originChanged() {
        if (!hasTimestamp()) {
            warn(RECREATED);
            identity = "";
            originSequence = 0;
            knowsPlace = true;
            places.changed();
        }
    }

    private void warn(String what) {
        context.services()
                .log()
                .warn("JetStream source stream \"" + source.name() + "\" for stream '"
                        + context.host().account() + " > " + context.config().name() + "' " + what);
    }

    @Override
    boolean has(Message message, DeliveryReply delivery) {
        long sequence = delivery.streamSequence();
        if (!hasTimestamp()) {
            if (sequence == originSequence) {
                advanceTo(sequence, delivery.timeNanos());
            }
            return sequence <= originSequence;
        }
        // Messages before the configured start were never copied, so the position does not cover their timestamps.
        boolean precedesStart = sequence < source.optStartSeq() && sequence <= copied.lastSequence();
        if (copied.isNew(sequence, delivery.timeNanos()) && !precedesStart) {
            return false;
        }
        originSequence = Math.max(originSequence, sequence);
        if (adoptIdentity()) {
            places.changed();
        }
        return true;
    }

    /** Returns whether the identity has changed. */
    private boolean adoptIdentity() {
        if (newIdentity == null) {
            return false;
        }
        identity = newIdentity;
        newIdentity = null;
        return true;
    }

    private void advanceTo(long sequence, long timeNanos) {
        if (!hasTimestamp() || sequence <= copied.lastSequence()) {
            places.changed();
        }
        originSequence = sequence;
        copied.advance(sequence, timeNanos);
    }

    @Override
    boolean take(Message message, DeliveryReply delivery) {
        long sequence = delivery.streamSequence();
        if (adoptIdentity()) {
            warn(RECREATED);
        } else if (sequence <= originSequence) {
            warn("has lost messages, and uses their sequences again: going on at " + sequence + ", after "
                    + originSequence);
        }
        places.copying();
        long copy = store(message, sequence, delivery.timeNanos());
        if (copy == 0 && incoming.duplicateOf() == 0) {
            originSequence = sequence - 1; // this message has to be redelivered
            stands(ingest.rejection());
            return false;
        }
        advanceTo(sequence, delivery.timeNanos());
        places.copied(copy);
        return true;
    }

    /** Returns the sequence of the copy, 0 if there is none. */
    private long store(Message message, long sequence, long timeNanos) {
        incoming.takeCopy(message, context.host().verifiesSenderOf(message));
        NewMessage target = incoming.message();
        MirrorLink.stripHeaders(incoming);
        incoming.rewrite(incoming.edit()
                .remove(PublishHeader.STREAM_SOURCE.guard())
                .add(PublishHeader.STREAM_SOURCE.headerName(), headerOf(target, sequence, timeNanos)));
        transforms.apply(target, context.services().random());
        ingest.transform(incoming);
        return ingest.publish(incoming);
    }

    private String headerOf(NewMessage target, long sequence, long timeNanos) {
        return headerOf(
                new String(target.subject, target.subjectOffset, target.subjectLength, StandardCharsets.UTF_8),
                sequence,
                places.relyOnHeaders() ? Long.toString(timeNanos) : "");
    }

    private String headerOf(String subject, long sequence, String times) {
        String end = times.isEmpty() ? identity : identity + ' ' + times;
        return header + sequence + range + subject + (end.isEmpty() ? "" : ' ' + end);
    }

    @Override
    ApiError setupFailed(String reason) {
        return JetStreamError.SOURCE_CONSUMER_SETUP_FAILED.with(reason);
    }

    @Override
    ApiError requiresFlowControl() {
        return JetStreamError.SOURCE_CONSUMER_REQUIRES_ACK_FLOW_CONTROL.toError();
    }
}
