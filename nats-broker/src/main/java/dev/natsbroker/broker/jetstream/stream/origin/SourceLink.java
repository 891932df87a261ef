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
import dev.natsbroker.broker.runtime.ServerLog;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sources the messages of another stream. They get this stream's sequences and timestamps, and a header with their origin, from which the link
 * resumes after a restart. Owned by the lane.
 */
final class SourceLink extends OriginLink {
    private static final int API_LEVEL = 5;

    private final Intake ingest;
    private final String index;
    private final String header;
    private final String range;
    private final boolean isNamedTwice;
    private final IncomingMessage incoming = new IncomingMessage();
    private final SourcePositions places;
    private String identity = "";
    private boolean recreated;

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
    void restore(@Nullable SourceHeader kept) {
        if (kept != null) {
            resume(kept);
        }
        knowsPlace = kept != null || context.store().lastSequence() == 0;
    }

    /** The current position, if it is known. */
    Optional<String> place() {
        return knowsPlace || originSequence > 0 ? Optional.of(headerOf(">", originSequence)) : Optional.empty();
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
        recreated = false;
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
    OriginRequest request() {
        String deliver = OriginRequest.deliverSubject(source, "S", names);
        ConsumerConfigBuilder config =
                OriginRequest.consumer(source, consumerName(), deliver, MirrorLink.metadata(context, "src"));
        startAt(config.deliverPolicy(DeliverPolicy.ALL));
        return new OriginRequest(source, config.build(), API_LEVEL, identity);
    }

    private void startAt(ConsumerConfigBuilder config) {
        if (originSequence > 0) {
            config.deliverPolicy(DeliverPolicy.BY_START_SEQUENCE).optStartSeq(originSequence + 1);
            return;
        }
        if (source.optStartSeq() != 0) {
            config.deliverPolicy(DeliverPolicy.BY_START_SEQUENCE).optStartSeq(source.optStartSeq());
            return;
        }
        // Without a message that records the position, timestamps determine what must already have been sourced.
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

    @Override
    @Nullable
    ApiError connected(OriginAnswer answer, String newIdentity) {
        boolean isOther = !newIdentity.isEmpty() && !identity.isEmpty() && !identity.equals(newIdentity);
        if (recreated || isOther) {
            context.services()
                    .log()
                    .write(
                            ServerLog.Level.WARN,
                            "JetStream source stream \"" + source.name() + "\" for stream '"
                                    + context.host().account() + " > "
                                    + context.config().name() + "' was recreated, resetting source state");
            originSequence = 0;
        }
        if (recreated || isOther || !knowsPlace) {
            places.changed();
        }
        identity = newIdentity.isEmpty() ? identity : newIdentity;
        recreated = false;
        knowsPlace = true;
        originSequence = Math.max(originSequence, answer.deliveredSequence());
        return null;
    }

    @Override
    void forgetOrigin() {
        identity = "";
        originSequence = 0;
        recreated = true;
        knowsPlace = true;
    }

    @Override
    boolean take(Message message, DeliveryReply delivery) {
        long sequence = delivery.streamSequence();
        if (sequence <= originSequence) {
            return true;
        }
        long copy = store(message, sequence);
        if (copy == 0 && incoming.duplicateOf() == 0) {
            originSequence = sequence - 1; // this message has to be redelivered
            stands(ingest.rejection());
            return false;
        }
        originSequence = sequence;
        places.copied(copy);
        return true;
    }

    /** Returns the sequence of the copy, 0 if there is none. */
    private long store(Message message, long sequence) {
        incoming.takeCopy(message, context.host().verifiesSenderOf(message));
        NewMessage target = incoming.message();
        MirrorLink.stripHeaders(incoming);
        incoming.rewrite(incoming.edit()
                .remove(PublishHeader.STREAM_SOURCE.guard())
                .add(PublishHeader.STREAM_SOURCE.headerName(), headerOf(target, sequence)));
        transforms.apply(target, context.services().random());
        ingest.transform(incoming);
        return ingest.publish(incoming);
    }

    private String headerOf(NewMessage target, long sequence) {
        return headerOf(
                new String(target.subject, target.subjectOffset, target.subjectLength, StandardCharsets.UTF_8),
                sequence);
    }

    private String headerOf(String subject, long sequence) {
        return header + sequence + range + subject + (identity.isEmpty() ? "" : ' ' + identity);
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
