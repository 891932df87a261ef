package dev.natsbroker.spring.client;

import io.nats.client.JetStreamApiException;
import java.util.regex.Pattern;

/** JetStream's {@code err_code}s that the starter acts on, and the one list of the errors after which a request may be made again. */
public final class ErrorCodes {
    public static final int ACCOUNT_RESOURCES_EXCEEDED = 10002;
    public static final int CLUSTER_INCOMPLETE = 10004;
    public static final int NO_PEERS = 10005;
    /** To a publish, this means that the leader was deposed before it knew whether the message is stored. */
    public static final int CLUSTER_NOT_AVAILABLE = 10008;

    public static final int NOT_LEADER = 10009;
    public static final int CONSUMER_NOT_FOUND = 10014;
    public static final int INSUFFICIENT_RESOURCES = 10023;
    public static final int MAXIMUM_CONSUMERS = 10026;
    public static final int CONSUMER_OFFLINE = 10119;
    public static final int MEMORY_EXCEEDED = 10028;
    public static final int NO_MESSAGE = 10037;
    public static final int NOT_ENABLED_FOR_ACCOUNT = 10039;
    public static final int STORAGE_EXCEEDED = 10047;
    public static final int MESSAGE_TOO_LARGE = 10054;
    public static final int STREAM_NAME_IN_USE = 10058;
    public static final int STREAM_NOT_FOUND = 10059;
    public static final int SUBJECTS_OVERLAP = 10065;
    public static final int WRONG_LAST_MESSAGE_ID = 10070;
    public static final int WRONG_LAST_SEQUENCE = 10071;
    public static final int REPLICAS_NOT_SUPPORTED = 10074;
    public static final int NOT_ENABLED = 10076;
    /** A limit of the stream, or a write or sync that has failed. Only the description tells which. */
    private static final int STORE_FAILED = 10077;

    public static final int ROLLUP_FAILED = 10111;
    public static final int WORK_QUEUE_OVERLAP = 10100;
    public static final int STREAM_OFFLINE = 10118;
    public static final int NO_LIMITS = 10120;
    public static final int MAX_ACK_PENDING_EXCEEDED = 10121;
    /** An earlier attempt with this message id is still being replicated. */
    public static final int DUPLICATE_IN_PROCESS = 10158;
    /** The expected sequence cannot be checked while an earlier message is being replicated. */
    public static final int WRONG_LAST_SEQUENCE_FOR_NOW = 10164;

    public static final int INVALID_RESET = 10204;

    /** The stream lacks an earlier message of the producer. */
    public static final int PRODUCER_GAP = 11001;
    /** The stream has not stored this message of the producer, and has stored later ones. */
    public static final int PRODUCER_OVERTAKEN = 11002;
    /** The stream no longer knows whether it has stored this message of the producer. */
    public static final int PRODUCER_FORGOTTEN = 11003;

    public static final int OUTDATED_REVISION = 11004;

    /** This constant and the next are status codes. */
    private static final int TOO_MANY_REQUESTS = 429;

    private static final int UNAVAILABLE = 503;

    private static final Pattern LIMIT = Pattern.compile("maximum .* exceeded|message too? large|subject exceeds .*");

    private ErrorCodes() {}

    /** Whether a store has failed, which may have the change all the same when it is recovered. */
    public static boolean isStoreFailure(JetStreamApiException error) {
        return error.getApiErrorCode() == STORE_FAILED
                && !LIMIT.matcher(error.getErrorDescription()).matches();
    }

    /** Whether the same request may succeed later. */
    public static boolean isTemporary(int status, int code) {
        return isBusy(status, code)
                || (status == UNAVAILABLE && !isNotEnabled(code))
                || code == ACCOUNT_RESOURCES_EXCEEDED
                || code == WRONG_LAST_SEQUENCE_FOR_NOW
                || code == PRODUCER_OVERTAKEN
                || code == PRODUCER_FORGOTTEN;
    }

    /** The temporary errors that pass without anybody's help, and that a {@code Producer} therefore waits out. A full stream is not among them. */
    public static boolean isBusy(int status, int code) {
        return status == TOO_MANY_REQUESTS || code == CLUSTER_NOT_AVAILABLE || code == DUPLICATE_IN_PROCESS;
    }

    public static boolean isNotEnabled(int code) {
        return code == NOT_ENABLED_FOR_ACCOUNT || code == NOT_ENABLED;
    }
}
