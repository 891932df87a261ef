package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.Names;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.ConsumerConfigRules;
import dev.natsbroker.broker.jetstream.rules.ServerLimits;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.message.EncodedMessages;
import dev.natsbroker.broker.message.ServerHeaders;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Validates the contents of an archive: it comes from a client, so it must pass the same checks as a publish or a consumer request. Called on
 * the stream's lane.
 */
final class RestoreChecks {
    /** A larger value would overflow when added to the current usage. */
    private static final long BYTES_MAX = Long.MAX_VALUE / 2;

    private RestoreChecks() {}

    /** Fails unless {@code stream} may store the message. */
    static void requireStorable(Stream stream, NewMessage message) {
        if (message.sequence <= stream.store().lastSequence()) {
            throw rejection("sequences do not rise");
        }
        if (message.subjectLength == 0
                || Subjects.hasWhitespace(message.subject, message.subjectOffset, message.subjectLength)) {
            throw rejection("message sequence " + message.sequence + " has an invalid subject");
        }
        long size = (long) message.headersLength + message.payloadLength;
        long max = payloadMax(stream, message);
        if (message.payloadLength > max || size > max + ServerHeaders.LENGTH_MAX) {
            throw rejection("message sequence " + message.sequence + " exceeds maximum payload size");
        }
        requireSpaceFor(stream, size + message.subjectLength);
    }

    /** A stream may have captured a response that holds another message. */
    private static long payloadMax(Stream stream, NewMessage message) {
        long max = stream.host().maxPayload();
        return EncodedMessages.isOne(message.payload, message.payloadOffset, message.payloadLength)
                ? EncodedMessages.sizeMax(max + ServerHeaders.LENGTH_MAX)
                : max;
    }

    /** Fails unless the account and the server have space for {@code bytes} more, an unsigned number. */
    static void requireSpaceFor(Stream stream, long bytes) {
        if (bytes < 0 || bytes > BYTES_MAX || stream.usage().spaceFor(bytes) != null) {
            throw StreamAdmission.noSpaceFor(stream.config());
        }
    }

    /**
     * Fails unless a stream of {@code account} may have all these consumers. The stream's own {@code max_consumers} does not count: it may have
     * been lowered below those that existed.
     */
    static void requireAllowed(Map<String, ConsumerArchive> consumers, StreamConfig stream, JetStreamAccount account) {
        List<ConsumerConfig> accepted = new ArrayList<>();
        for (Map.Entry<String, ConsumerArchive> consumer : consumers.entrySet()) {
            ConsumerConfig config = inKnownTier(consumer.getValue().config(), stream, account);
            try {
                ServerLimits limits = account.serverLimits(ConsumerChecks.limitsOf(config, stream, account));
                requireValid(consumer.getKey(), config, stream, limits);
                ConsumerChecks.requirePlaceInTier(config, accepted, stream, account);
                accepted.add(config);
            } catch (JetStreamException e) {
                throw rejection("failed to add consumer " + Subjects.quote(consumer.getKey()) + ": " + e.error());
            }
        }
        account.heap()
                .requireRoomForConsumers(accepted.stream()
                        .mapToLong(config -> AssetHeap.bytesOf(config, stream.numReplicas() > 1))
                        .sum());
    }

    /** A consumer whose own tier the account lacks counts in that of its stream: the archive may be of another account. */
    private static ConsumerConfig inKnownTier(ConsumerConfig config, StreamConfig stream, JetStreamAccount account) {
        return account.resources().limits().tiers().containsKey("R" + config.replicasIn(stream))
                ? config
                : config.toBuilder().numReplicas(stream.numReplicas()).build();
    }

    private static void requireValid(String name, ConsumerConfig config, StreamConfig stream, ServerLimits limits) {
        if (!Names.isValid(name)) {
            throw JetStreamError.CONSUMER_BAD_DURABLE_NAME.toException();
        }
        // A stream may be restored with fewer replicas than it had, and its consumers follow it.
        ConsumerConfigRules.forCreate(config.toBuilder().numReplicas(0).build(), stream, false, limits);
        ConsumerChecks.requireValidLength(config);
    }

    private static JetStreamException rejection(String reason) {
        return JetStreamError.STREAM_RESTORE.toException(reason);
    }
}
