package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.model.Republish;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.stream.core.DelayedSubjects;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.HeaderBlock;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.TimeText;
import dev.natsbroker.broker.message.HeaderGuard;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.subject.SubjectTransform;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Republishes stored messages to another subject as soon as they are durable (ADR-28). Owned by the lane. */
final class Republisher {
    private static final HeaderGuard ADDED =
            HeaderGuard.of("Nats-Stream", "Nats-Subject", "Nats-Sequence", "Nats-Time-Stamp", "Nats-Last-Sequence");

    /** Instead of a previous sequence: the message is not republished, because nobody would get it. */
    private static final long UNHEARD = -1;

    private final StreamContext context;
    private final StreamCommit commit;
    private final TimeText time = new TimeText();
    private @Nullable SubjectTransform transform;
    private boolean headersOnly;

    /** Whether the stream is a partition that gives subscribers the messages that its prefix takes from them. */
    private boolean restoresSubject;

    Republisher(StreamContext context, StreamCommit commit) {
        this.context = context;
        this.commit = commit;
    }

    void configure() {
        Republish rule = context.config().republish();
        transform = rule == null ? null : SubjectTransform.parse(orAll(rule.source()), orAll(rule.destination()));
        headersOnly = rule != null && rule.headersOnly();
        restoresSubject =
                transform != null && transform.changesNothing() && Partition.prefixOf(context.config()) != null;
    }

    private static String orAll(String subject) {
        return subject.isEmpty() ? ">" : subject;
    }

    /** The previous sequence on the message's subject, which {@link #stored} needs. Call before the message is stored. */
    long lastOfSubject(IncomingMessage incoming) {
        SubjectTransform rule = transform;
        if (rule == null) {
            return 0;
        }
        if (restoresSubject && incoming.isSeenBySubscribers()) {
            return UNHEARD;
        }
        NewMessage message = incoming.message();
        return rule.removedBytes() == 0 && !hasInterest(message.subject, message.subjectOffset, message.subjectLength)
                ? UNHEARD
                : context.store().lastOf(message.subject, message.subjectOffset, message.subjectLength);
    }

    private boolean hasInterest(byte[] subject, int offset, int length) {
        Publisher publisher = context.host().publisher();
        return restoresSubject
                ? publisher.hasInterestBesidePartitions(subject, offset, length)
                : publisher.hasInterest(subject, offset, length);
    }

    /** Schedules the republishing of a message that was stored and will not be rolled back. */
    void stored(NewMessage message, long lastOfSubject) {
        SubjectTransform rule = transform;
        if (rule == null
                || lastOfSubject == UNHEARD
                || DelayedSubjects.contain(message.subject, message.subjectOffset, message.subjectLength)
                || !rule.matches(message.subject, message.subjectOffset, message.subjectLength)) {
            return;
        }
        byte[] subject = rule.apply(
                message.subject,
                message.subjectOffset,
                message.subjectLength,
                context.services().random());
        if (!Subjects.isValidPublish(subject, 0, subject.length) || !hasInterest(subject, 0, subject.length)) {
            return;
        }
        byte[] headers = headers(message, lastOfSubject);
        byte[] payload = headersOnly
                ? new byte[0]
                : Arrays.copyOfRange(
                        message.payload, message.payloadOffset, message.payloadOffset + message.payloadLength);
        commit.whenDurable(() -> send(subject, headers, payload));
    }

    private void send(byte[] subject, byte[] headers, byte[] payload) {
        OutboundMessage outbound = context.host().outbound();
        outbound.to(subject).body(headers, payload);
        context.host().publisher().publish(outbound);
    }

    private byte[] headers(NewMessage message, long lastOfSubject) {
        HeaderBlock block = new HeaderBlock()
                .copy(message.headers, message.headersOffset, message.headersLength, ADDED)
                .add("Nats-Stream", context.config().name())
                .add("Nats-Subject", text(message.subject, message.subjectOffset, message.subjectLength))
                .add("Nats-Sequence", Long.toString(message.sequence))
                .add("Nats-Time-Stamp", time.format(message.timeNanos).toString())
                .add("Nats-Last-Sequence", Long.toString(lastOfSubject));
        if (headersOnly) {
            block.set("Nats-Msg-Size", Integer.toString(message.payloadLength));
        }
        return block.toByteArray();
    }

    private static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.UTF_8);
    }
}
