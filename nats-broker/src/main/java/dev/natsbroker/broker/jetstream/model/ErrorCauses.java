package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.refusal.RefusalCause;
import java.util.EnumSet;
import java.util.Set;

/** Under which cause an error of JetStream is counted. */
public final class ErrorCauses {
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int UNAVAILABLE = 503;

    private static final Set<JetStreamError> NO_STORAGE = EnumSet.of(
            JetStreamError.ACCOUNT_RESOURCES_EXCEEDED,
            JetStreamError.INSUFFICIENT_RESOURCES,
            JetStreamError.MEMORY_RESOURCES_EXCEEDED,
            JetStreamError.STORAGE_RESOURCES_EXCEEDED,
            JetStreamError.NO_LIMITS);
    private static final Set<JetStreamError> TOO_FAST = EnumSet.of(
            JetStreamError.STREAM_TOO_MANY_REQUESTS,
            JetStreamError.ATOMIC_PUBLISH_TOO_MANY_INFLIGHT,
            JetStreamError.BATCH_PUBLISH_TOO_MANY_INFLIGHT);
    private static final Set<JetStreamError> CONDITIONS = EnumSet.of(
            JetStreamError.STREAM_WRONG_LAST_MSG_ID,
            JetStreamError.STREAM_WRONG_LAST_SEQUENCE,
            JetStreamError.STREAM_WRONG_LAST_SEQUENCE_CONSTANT,
            JetStreamError.STREAM_SEQUENCE_NOT_MATCH,
            JetStreamError.ATOMIC_PUBLISH_CONTAINS_DUPLICATE_MESSAGE);
    private static final Set<JetStreamError> LIMITS = EnumSet.of(
            JetStreamError.MAXIMUM_CONSUMERS_LIMIT,
            JetStreamError.MAXIMUM_STREAMS_LIMIT,
            JetStreamError.STREAM_MAX_STREAM_BYTES_EXCEEDED);

    /** What clients provoke on purpose, to learn whether something exists. */
    private static final Set<JetStreamError> ROUTINE = EnumSet.of(
            JetStreamError.NOT_ENABLED,
            JetStreamError.NOT_ENABLED_FOR_ACCOUNT,
            JetStreamError.STREAM_NAME_EXIST,
            JetStreamError.CONSUMER_NAME_EXIST,
            JetStreamError.CONSUMER_ALREADY_EXISTS,
            JetStreamError.CONSUMER_DOES_NOT_EXIST,
            JetStreamError.SEQUENCE_NOT_FOUND,
            JetStreamError.STREAM_MSG_DELETE_FAILED);

    /** What passes with an election or the return of a server. */
    private static final Set<JetStreamError> PASSING = EnumSet.of(
            JetStreamError.CLUSTER_NOT_LEADER,
            JetStreamError.CLUSTER_NOT_ASSIGNED,
            JetStreamError.STREAM_OFFLINE,
            JetStreamError.STREAM_OFFLINE_REASON,
            JetStreamError.CONSUMER_OFFLINE,
            JetStreamError.CONSUMER_OFFLINE_REASON);

    private ErrorCauses() {}

    /** For a message that a stream does not store. */
    public static RefusalCause ofPublish(ApiError error) {
        if (error.is(JetStreamError.STREAM_STORE_FAILED)) {
            return ofStore(error.description());
        }
        if (isOneOf(NO_STORAGE, error)) {
            return RefusalCause.STORAGE_LIMIT;
        }
        if (isOneOf(TOO_FAST, error)) {
            return RefusalCause.STREAM_BUSY;
        }
        if (isOneOf(CONDITIONS, error) || error.code() == CONFLICT) {
            return RefusalCause.CONDITION_NOT_MET;
        }
        return isPassing(error) ? RefusalCause.STREAM_UNAVAILABLE : RefusalCause.MESSAGE_INVALID;
    }

    /** The protocol has one code for a failed stream, a full one and too large a message. Publishers use the limit of a subject to store each only once. */
    private static RefusalCause ofStore(String description) {
        if (description.startsWith("the store has failed")) {
            return RefusalCause.STORE_FAILED;
        }
        if (!description.startsWith("maximum ")) {
            return RefusalCause.MESSAGE_INVALID;
        }
        return description.contains("per subject") ? RefusalCause.CONDITION_NOT_MET : RefusalCause.STREAM_FULL;
    }

    /** For a request to the API. */
    public static RefusalCause ofRequest(ApiError error) {
        if (error.code() == NOT_FOUND || error.code() == CONFLICT || isOneOf(ROUTINE, error)) {
            return RefusalCause.REQUEST_DECLINED;
        }
        if (isOneOf(NO_STORAGE, error) || isOneOf(LIMITS, error)) {
            return RefusalCause.REQUEST_LIMIT;
        }
        return isPassing(error) ? RefusalCause.REQUEST_UNAVAILABLE : RefusalCause.REQUEST_FAILED;
    }

    private static boolean isPassing(ApiError error) {
        return error.code() == UNAVAILABLE || isOneOf(PASSING, error);
    }

    private static boolean isOneOf(Set<JetStreamError> errors, ApiError error) {
        return errors.stream().anyMatch(error::is);
    }
}
