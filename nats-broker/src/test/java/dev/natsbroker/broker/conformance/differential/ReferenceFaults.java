package dev.natsbroker.broker.conformance.differential;

import dev.natsbroker.broker.conformance.differential.Operation.Acknowledge;
import dev.natsbroker.broker.conformance.differential.Operation.Batch;
import dev.natsbroker.broker.conformance.differential.Operation.ConfigureConsumer;
import dev.natsbroker.broker.conformance.differential.Operation.ConfigureStream;
import dev.natsbroker.broker.conformance.differential.Operation.DeleteMessage;
import dev.natsbroker.broker.conformance.differential.Operation.ExpireByAge;
import dev.natsbroker.broker.conformance.differential.Operation.ExpireByTtl;
import dev.natsbroker.broker.conformance.differential.Operation.GetMany;
import dev.natsbroker.broker.conformance.differential.Operation.Publish;
import dev.natsbroker.broker.conformance.differential.Operation.Pull;
import dev.natsbroker.broker.conformance.differential.Operation.Purge;
import dev.natsbroker.broker.conformance.differential.Operation.ResetConsumer;
import dev.natsbroker.broker.conformance.differential.Operation.Restart;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Where nats-server is wrong, or our broker differs on purpose. An operation that would run into such a case is skipped, and a value that is
 * unreliable is not compared. One instance follows one run.
 */
final class ReferenceFaults {
    private static final List<BiPredicate<Operation, ServerState>> SKIPPED = List.of(
            ReferenceFaults::evictsInMidBatch,
            ReferenceFaults::mirrorsHalfABatch,
            ReferenceFaults::keepsRemovedFilter,
            ReferenceFaults::missesRemovalOutsideFilter,
            ReferenceFaults::keepsPurgedMessagesPending,
            ReferenceFaults::missesPurgeOfOneMessage,
            ReferenceFaults::missesRollupOfOneMessage,
            ReferenceFaults::miscountsLastPerSubject,
            ReferenceFaults::widensLastPerSubjectBackward,
            ReferenceFaults::countsMessagesBeforeFutureStart,
            ReferenceFaults::retainsWhatLastPerSubjectSkips,
            ReferenceFaults::takesRemovalForAckOfAll,
            ReferenceFaults::ignoresAckOfAllAfterARetry,
            ReferenceFaults::findsNothingUpToFutureSequence);

    private static final Pattern POSITION =
            Pattern.compile("(consumer/\\w+|response)/(ack_floor/.*|delivered/stream_seq)");
    private static final Pattern MIRRORED_RANGE = Pattern.compile("M/state/(deleted|num_deleted|first_seq|last_seq)");
    private static final Pattern GAPS = Pattern.compile("\\w/state/(deleted|num_deleted|first_seq)");

    /** More than the subject, the batch headers and the store add to a message. */
    private static final int OVERHEAD_BYTES = 150;

    private boolean areFloorsOff;
    private boolean hasChangedFilter;
    private boolean hasRestarted;

    /** Whose {@code delivered} counts the messages of other subjects before one that exceeded {@code max_bytes}. */
    private final Set<String> aheadOfDeliveries = new HashSet<>();

    private int naks;

    /** Whether {@code operation} is to be run in {@code state}. */
    boolean admit(Operation operation, ServerState state) {
        if (SKIPPED.stream().anyMatch(fault -> fault.test(operation, state)) || forgetsAtRestart(operation, state)) {
            return false;
        }
        areFloorsOff |= purgesAPart(operation, state) && !state.consumers().isEmpty();
        areFloorsOff |= (evicts(operation, state) || removesFromTheMiddle(operation, state))
                && anyConsumer(state, info -> awaitsAckOfAll(info, 1));
        hasChangedFilter |= operation instanceof ConfigureConsumer update && changesFilter(update, state);
        hasRestarted |= operation instanceof Restart;
        if (operation instanceof Pull pull && pull.maxBytes() > 0) {
            aheadOfDeliveries.add("consumer/" + pull.consumer() + "/delivered/stream_seq");
        }
        naks += operation instanceof Acknowledge ack && ack.payload().equals("-NAK") ? 1 : 0;
        return true;
    }

    /**
     * Neither server stores the order of naks, or how far a consumer has searched with its former filter. But only ours is restarted.
     */
    private boolean forgetsAtRestart(Operation operation, ServerState state) {
        boolean reordersNaks = naks > 1
                && anyConsumer(state, info -> info.path("num_ack_pending").asInt() > 1);
        return operation instanceof Restart && (reordersNaks || hasChangedFilter);
    }

    /**
     * After a partial purge, nats-server moves ack floors even over messages that were not purged. With ack policy {@code all}, a removal
     * moves the floor only to that message, and not up to the next pending one. A file stream that never had a message
     * counts sequence 0 as deleted, and starts at 1 after a purge. A mirror skips what its origin has lost only when it reconnects.
     */
    boolean isUnreliable(String path, ServerState state) {
        return areFloorsOff && POSITION.matcher(path).matches()
                || aheadOfDeliveries.contains(path)
                || hasRestarted && MIRRORED_RANGE.matcher(path).matches()
                || GAPS.matcher(path).matches()
                        && state.info(path.substring(0, 1))
                                        .at("/state/last_seq")
                                        .asLong(0)
                                == 0;
    }

    /**
     * It applies the limits after each message of a batch. So it evicts for space that a later message frees, and republishes that message
     * without the sequence of an evicted predecessor.
     */
    private static boolean evictsInMidBatch(Operation operation, ServerState state) {
        JsonNode config = state.config();
        if (!(operation instanceof Batch batch)
                || !config.path("discard").asString().equals("old")) {
            return false;
        }
        boolean exceedsBytes = exceeds(state, "bytes", bytesOf(batch), "max_bytes");
        return rollsUp(batch) || config.has("republish")
                ? exceedsBytes || exceeds(state, "messages", batch.messages().size(), "max_msgs")
                : exceedsBytes && config.path("max_msgs_per_subject").asLong() > 0;
    }

    /** Its mirror may or may not copy a message that a later one of the same batch evicts. */
    private static boolean mirrorsHalfABatch(Operation operation, ServerState state) {
        if (!(operation instanceof Batch batch) || state.mirror().isMissingNode()) {
            return false;
        }
        int size = batch.messages().size();
        return isBelow(state, "max_msgs", size)
                || isBelow(state, "max_msgs_per_subject", size)
                || isBelow(state, "max_bytes", bytesOf(batch));
    }

    private static long bytesOf(Batch batch) {
        return batch.messages().stream()
                .mapToLong(message -> OVERHEAD_BYTES
                        + message.bytes()
                        + String.join("\r\n", message.headers()).length())
                .sum();
    }

    private static boolean isBelow(ServerState state, String limit, long value) {
        long max = state.config().path(limit).asLong();
        return max > 0 && max < value;
    }

    private static boolean exceeds(ServerState state, String total, long more, String limit) {
        return isBelow(state, limit, state.stream().path("state").path(total).asLong() + more);
    }

    /** A consumer whose filter is removed is still notified only of what matched it. */
    private static boolean keepsRemovedFilter(Operation operation, ServerState state) {
        if (!(operation instanceof ConfigureConsumer update)) {
            return false;
        }
        JsonNode config = state.consumer(update.name()).path("config");
        return (config.has("filter_subject") || config.has("filter_subjects"))
                && !has(update.fields(), "'filter_subject");
    }

    /** A pending message that no longer matches the consumer's filter stays pending when it is removed. */
    private static boolean missesRemovalOutsideFilter(Operation operation, ServerState state) {
        return operation instanceof ConfigureConsumer update
                && !update.fields().contains("'filter_subject':'S.>'")
                && has(update.fields(), "'filter_subject")
                && state.consumer(update.name()).path("num_ack_pending").asInt(0) > 0;
    }

    /** A partial purge leaves some of its messages pending, and drops others that are still there. */
    private static boolean keepsPurgedMessagesPending(Operation operation, ServerState state) {
        return purgesAPart(operation, state)
                && anyConsumer(state, info -> info.path("num_ack_pending").asInt() > 0);
    }

    /** {@code num_pending} still counts the message if a purge of all subjects removes exactly one. */
    private static boolean missesPurgeOfOneMessage(Operation operation, ServerState state) {
        if (!(operation instanceof Purge purge) || state.consumers().isEmpty()) {
            return false;
        }
        JsonNode request = purge.request();
        List<Long> sequences = state.sequences();
        long purged = request.has("keep")
                ? sequences.size() - request.path("keep").asLong()
                : sequences.stream()
                        .filter(sequence -> sequence < request.path("seq").asLong(0))
                        .count();
        return request.path("filter").asString("S.>").equals("S.>") && purged == 1;
    }

    /** A rollup of the whole stream is such a purge, also if a limit has evicted all but one message. */
    private static boolean missesRollupOfOneMessage(Operation operation, ServerState state) {
        return operation instanceof Publish message
                && message.headers().contains("Nats-Rollup: all")
                && (state.sequences().size() == 1 || evicts(operation, state))
                && !state.consumers().isEmpty();
    }

    /** With a wider filter, a last-per-subject consumer that had no initial messages gets the last one from before its creation. */
    private static boolean widensLastPerSubjectBackward(Operation operation, ServerState state) {
        return operation instanceof ConfigureConsumer update
                && changesFilter(update, state)
                && is(state.consumer(update.name()), "deliver_policy", "last_per_subject");
    }

    /**
     * A last-per-subject consumer responds with 404 for each of its initial messages that was removed. A recount of its {@code num_pending}
     * takes one message per subject, even of those that were stored after its creation.
     */
    private static boolean miscountsLastPerSubject(Operation operation, ServerState state) {
        boolean recounts = operation instanceof Purge
                || rollsUp(operation)
                || removesFromTheMiddle(operation, state)
                || evicts(operation, state)
                || operation instanceof ConfigureConsumer update
                        && !state.consumer(update.name()).isMissingNode();
        return recounts
                && anyConsumer(
                        state,
                        info -> is(info, "deliver_policy", "last_per_subject")
                                && info.path("num_pending").asInt() > 0);
    }

    /** A consumer that starts beyond the end counts the messages that arrive before its start. */
    private static boolean countsMessagesBeforeFutureStart(Operation operation, ServerState state) {
        long next = state.stream().at("/state/last_seq").asLong(0) + 1;
        return operation instanceof ResetConsumer reset && reset.sequence() > next
                || operation instanceof ConfigureConsumer consumer
                        && consumer.config().path("opt_start_seq").asLong(0) > next;
    }

    /** An interest stream retains messages for a last-per-subject consumer that will never receive them. */
    private static boolean retainsWhatLastPerSubjectSkips(Operation operation, ServerState state) {
        return operation instanceof ConfigureConsumer consumer
                && consumer.config().path("deliver_policy").asString("").equals("last_per_subject")
                && state.config().path("retention").asString().equals("interest")
                && state.sequences().size()
                        > state.stream().at("/state/num_subjects").asInt(0);
    }

    /** With ack policy {@code all}, the removal of a pending message acknowledges those before it. */
    private static boolean takesRemovalForAckOfAll(Operation operation, ServerState state) {
        return removesFromTheMiddle(operation, state) && anyConsumer(state, info -> awaitsAckOfAll(info, 2));
    }

    /** With ack policy {@code all}, the ack of a redelivery raises the floor above later messages, whose acks are then ignored. */
    private static boolean ignoresAckOfAllAfterARetry(Operation operation, ServerState state) {
        return operation instanceof Acknowledge
                && anyConsumer(
                        state,
                        info -> awaitsAckOfAll(info, 1)
                                && info.path("num_redelivered").asInt() > 0);
    }

    /** A file stream has no results for {@code multi_last} if {@code up_to_seq} is beyond its end. */
    private static boolean findsNothingUpToFutureSequence(Operation operation, ServerState state) {
        return operation instanceof GetMany get
                && get.request().path("up_to_seq").asLong(0)
                        > state.stream().at("/state/last_seq").asLong();
    }

    private static boolean removesFromTheMiddle(Operation operation, ServerState state) {
        return operation instanceof DeleteMessage
                || operation instanceof ConfigureStream update && has(update.fields(), "'max_msgs_per_subject")
                || operation.publishes()
                        && state.config().path("max_msgs_per_subject").asLong(0) > 0;
    }

    private static boolean evicts(Operation operation, ServerState state) {
        JsonNode config = state.config();
        return operation instanceof ConfigureStream
                || operation instanceof ExpireByAge
                || operation.publishes()
                        && Math.max(
                                        config.path("max_msgs").asLong(),
                                        config.path("max_bytes").asLong())
                                > 0;
    }

    private static boolean awaitsAckOfAll(JsonNode consumer, int least) {
        return is(consumer, "ack_policy", "all")
                && consumer.path("num_ack_pending").asInt() >= least;
    }

    private static boolean purgesAPart(Operation operation, ServerState state) {
        boolean leavesMarkers = (operation instanceof ExpireByAge || operation instanceof ExpireByTtl)
                && state.config().has("subject_delete_marker_ttl");
        return leavesMarkers
                || rollsUp(operation)
                || operation instanceof Purge purge && !purge.fields().isEmpty();
    }

    private static boolean rollsUp(Operation operation) {
        return operation instanceof Publish message && has(message.headers(), "Nats-Rollup")
                || operation instanceof Batch batch && batch.messages().stream().anyMatch(ReferenceFaults::rollsUp);
    }

    /** An update with another ack policy is rejected. */
    private static boolean changesFilter(ConfigureConsumer update, ServerState state) {
        JsonNode before = state.consumer(update.name());
        return before.at("/config/ack_policy").equals(update.config().path("ack_policy"))
                && !before.isMissingNode()
                && has(update.fields(), "'filter_subject");
    }

    private static boolean anyConsumer(ServerState state, Predicate<JsonNode> condition) {
        return state.consumers().stream().anyMatch(condition);
    }

    private static boolean is(JsonNode consumer, String setting, String value) {
        return consumer.path("config").path(setting).asString().equals(value);
    }

    private static boolean has(List<String> items, String prefix) {
        return items.stream().anyMatch(item -> item.startsWith(prefix));
    }
}
