package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.Retries;
import dev.natsbroker.spring.client.StreamLookup;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.partition.PartitionHistory;
import dev.natsbroker.spring.partition.PartitionedMessage;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.partition.Probe;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The publishes to one stream that has got partitions, on their way to their new places. A new partition recognizes neither the numbers nor the ids that its
 * parent has seen. So a message that the parent may have waits here for the answer to a {@link Probe}, and all later ones wait behind it. They are in the
 * ledger and in no queue. Guarded by the lock of its {@link Producer}.
 */
final class MovedPublishes {
    private static final int PROBES_MAX = 128;
    private static final long PROBE_INTERVAL = 2 * Retries.PAUSE.toNanos();
    /** A cluster of nats-server keeps the id of an earlier probe "in process". */
    private static final Set<Integer> NOT_STORED = Set.of(
            ErrorCodes.WRONG_LAST_MESSAGE_ID,
            ErrorCodes.ROLLUP_FAILED,
            ErrorCodes.PRODUCER_GAP,
            ErrorCodes.PRODUCER_OVERTAKEN,
            ErrorCodes.DUPLICATE_IN_PROCESS);

    /** The producer. */
    interface Port {
        /** Sends an empty message, if it can. */
        void probe(String subject, Stamp stamp, Headers headers);

        /** See {@link PublishQueue.Port#lookUp}. */
        void lookUp(String subject, ObjLongConsumer<StreamLookup.Answer> then);
    }

    /** Asks the partition with the number {@code place} for a message, by its id or else by its stamp. */
    private record Question(
            int place, Stamp stamp, @Nullable String id) {}

    private static final class Held {
        final PendingPublish publish;
        /** Null if it may go on. */
        @Nullable
        Question question;

        int probes;
        long probedAt;

        Held(PendingPublish publish, @Nullable Question question) {
            this.publish = publish;
            this.question = question;
        }
    }

    private final Port port;
    private final PublishQueue queue;
    private final PublishLedger ledger;
    private final SipHash key = SipHash.random();
    private final NavigableMap<Long, Held> byOrder = new TreeMap<>();
    private final Map<Stamp, Held> probed = new HashMap<>();
    private Partitioning stream;
    private boolean isRetiredDeleted;

    MovedPublishes(Port port, PublishQueue queue, Partitioning stream) {
        this.port = port;
        this.queue = queue;
        this.ledger = queue.ledger();
        this.stream = stream;
    }

    String streamName() {
        return stream.stream();
    }

    boolean isEmpty() {
        return byOrder.isEmpty();
    }

    /** Takes the publishes with a former address out of their queues. */
    void moveTo(Partitioning current, long now) {
        stream = current;
        for (PendingPublish publish : ledger.toList()) {
            if (publish.queue() == null || !concerns(publish) || !stream.succeeds(publish.partitioning())) {
                continue;
            }
            if (publish.isOutcomeUnknown() && !publish.isRepeatable()) {
                ledger.giveUp(publish, PublishFailure.NO_ANSWER, now);
            } else {
                byOrder.put(
                        publish.order(),
                        new Held(publish, publish.isOutcomeUnknown() ? aboutAttempts(publish) : aboutId(publish)));
                ledger.dequeue(publish, now);
            }
        }
        advance(now);
    }

    /** Takes a new publish, unless it can go straight to its queue. */
    boolean takes(PendingPublish publish, long now) {
        if (!concerns(publish)) {
            return false;
        }
        Question question = aboutId(publish);
        if (question == null && isEmpty() && !stream.succeeds(publish.partitioning())) {
            return false;
        }
        byOrder.put(publish.order(), new Held(publish, question));
        advance(now);
        return true;
    }

    private boolean concerns(PendingPublish publish) {
        StreamMessage given = publish.call().message();
        return !given.isOfBatch() && stream.captures(given.subject());
    }

    private @Nullable Question aboutAttempts(PendingPublish publish) {
        Partitioning former = publish.partitioning();
        int count = former == null ? 0 : former.count();
        String id = publish.message().hasId() ? publish.message().id() : publish.addedId();
        return id == null
                ? new Question(
                        PartitionHistory.placeOf(numberOf(publish), count),
                        Objects.requireNonNull(publish.stamp()),
                        null)
                : byId(publish, id, count);
    }

    /** The application, or the relay of another instance, may have published it before the change. */
    private @Nullable Question aboutId(PendingPublish publish) {
        PartitionHistory history = stream.history();
        boolean mayBeKnown = publish.message().hasId()
                && System.currentTimeMillis() < history.idsExpireAt().toEpochMilli();
        return mayBeKnown ? byId(publish, publish.message().id(), history.lastCount()) : null;
    }

    /** Null if the message stays in its partition, which recognizes the id by itself. */
    private @Nullable Question byId(PendingPublish publish, @Nullable String id, int formerCount) {
        int number = numberOf(publish);
        int place = PartitionHistory.placeOf(number, formerCount);
        return place == number ? null : new Question(place, Stamp.plain(publish.order(), 0, key), id);
    }

    private int numberOf(PendingPublish publish) {
        StreamMessage given = publish.call().message();
        return stream.partitionOf(Objects.requireNonNull(stream.keyOf(given.subject(), given.headers())));
    }

    /** Returns whether the reply was to a probe. */
    boolean answered(Stamp stamp, Reply reply, long now) {
        Held held = probed.get(stamp);
        if (held == null || !ledger.isPending(held.publish) || !reply.runs().isEmpty()) {
            return false;
        }
        switch (reply.outcome()) {
            case PublishOutcome.Stored stored ->
                ledger.end(
                        held.publish,
                        held.publish.hasIdOfProducer() ? new PublishOutcome.Stored(reply.ackAsOriginal()) : stored,
                        now);
            case PublishFailure refusal -> refused(held, refusal, now);
            case PublishOutcome.Staged _ -> {} // a probe is in no batch
        }
        advance(now);
        return true;
    }

    private void refused(Held held, PublishFailure refusal, long now) {
        if (NOT_STORED.contains(refusal.errorCode())) {
            held.publish.notStored();
            stopAsking(held);
        } else if (refusal.errorCode() != 0 && !refusal.isRetriable()) {
            ledger.giveUp(held.publish, refusal, now);
        }
    }

    private void stopAsking(Held held) {
        if (held.question != null) {
            probed.remove(held.question.stamp);
            held.question = null;
        }
    }

    /** Releases the first publishes as far as they may go, and sends the probes that are due. */
    void advance(long now) {
        while (!isEmpty() && !mustWait(byOrder.firstEntry().getValue())) {
            Held first = byOrder.pollFirstEntry().getValue();
            stopAsking(first);
            if (ledger.isPending(first.publish)) {
                release(first.publish, now);
            }
        }
        byOrder.values().stream().limit(PROBES_MAX).forEach(held -> probeIfDue(held, now));
    }

    private boolean mustWait(Held held) {
        Question question = held.question;
        return question != null
                && ledger.isPending(held.publish)
                && !(isRetiredDeleted && question.place == Partitioning.UNDIVIDED && !held.publish.isOutcomeUnknown());
    }

    private void probeIfDue(Held held, long now) {
        Question question = held.question;
        if (question == null || !mustWait(held) || (held.probes > 0 && now - held.probedAt < PROBE_INTERVAL)) {
            return;
        }
        String subject =
                stream.prefixOf(question.place) + held.publish.call().message().subject();
        held.probedAt = now;
        probed.put(question.stamp, held);
        port.probe(subject, question.stamp, Probe.headers(question.id));
        if (++held.probes > 1
                && question.place == Partitioning.UNDIVIDED
                && held.publish.order() == byOrder.firstKey()) {
            port.lookUp(subject, (answer, time) -> isRetiredDeleted = answer.equals(StreamLookup.Answer.NO_STREAM));
        }
    }

    /** The first publish if its probe has got no answer, as when the stream has changed once more. */
    Stream<PendingPublish> unanswered() {
        return byOrder.values().stream()
                .limit(1)
                .filter(held -> held.probes > 1)
                .map(held -> held.publish);
    }

    /** The parent's "not stored" does not cover an attempt that the server has routed to the new partition, so the added id stays. */
    private void release(PendingPublish publish, long now) {
        StreamMessage given = publish.call().message();
        String id = publish.keepAddedId();
        Headers headers =
                id == null ? given.headers() : new Headers(given.headers()).put(NatsJetStreamConstants.MSG_ID_HDR, id);
        try {
            ledger.address(
                    publish,
                    PartitionedMessage.of(stream, given.subject(), headers).applyTo(given),
                    stream);
        } catch (IllegalArgumentException e) {
            ledger.giveUp(publish, PublishFailure.unsent(e), now);
            return;
        }
        publish.startOver();
        queue.add(publish, now);
    }
}
