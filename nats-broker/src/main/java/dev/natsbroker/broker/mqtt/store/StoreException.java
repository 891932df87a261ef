package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** JetStream has rejected a request, or has not answered it. */
public final class StoreException extends RuntimeException {

    private static final long serialVersionUID = 1;
    private static final int FORBIDDEN = 403;

    /** What a caller can do about it. */
    public enum Kind {
        /** The request may or may not have had its effect; a later one can succeed. */
        UNAVAILABLE,
        /** The stream, consumer or message does not exist. */
        NOT_FOUND,
        /** Someone else has written first. */
        CONFLICT,
        /** A limit is reached. */
        QUOTA,
        /** The leaf node connection to the stream denies the topic. */
        DENIED,
        /** Any other error. */
        REJECTED
    }

    private final Kind kind;

    StoreException(Kind kind, String problem) {
        super(problem, null, false, false);
        this.kind = kind;
    }

    /** A limit is reached that is checked before JetStream is asked. */
    public static StoreException quota(String problem) {
        return new StoreException(Kind.QUOTA, problem);
    }

    /** The exception for the {@code error} of a response. */
    static StoreException of(String subject, JsonNode error) {
        int code = error.path("err_code").asInt(0);
        Kind kind = Arrays.stream(JetStreamError.values())
                .filter(each -> each.errCode() == code)
                .findFirst()
                .map(StoreException::kindOf)
                .orElse(Kind.REJECTED);
        return new StoreException(
                kind == Kind.QUOTA && error.path("code").asInt(0) == FORBIDDEN ? Kind.DENIED : kind,
                subject + ": " + error.path("description").asString("") + " (" + code + ")");
    }

    private static Kind kindOf(JetStreamError error) {
        return switch (error) {
            case CLUSTER_NOT_AVAILABLE, STREAM_DUPLICATE_MESSAGE_CONFLICT -> Kind.UNAVAILABLE;
            case STREAM_NOT_FOUND, CONSUMER_NOT_FOUND, CONSUMER_DOES_NOT_EXIST, NO_MESSAGE_FOUND -> Kind.NOT_FOUND;
            case STREAM_WRONG_LAST_SEQUENCE, STREAM_WRONG_LAST_SEQUENCE_CONSTANT, STREAM_NAME_EXIST -> Kind.CONFLICT;
            case ACCOUNT_RESOURCES_EXCEEDED,
                    INSUFFICIENT_RESOURCES,
                    MAXIMUM_CONSUMERS_LIMIT,
                    STREAM_MESSAGE_EXCEEDS_MAXIMUM,
                    STREAM_STORE_FAILED -> Kind.QUOTA;
            default -> Kind.REJECTED;
        };
    }

    /** Whether a future has failed with an exception of this kind. */
    public static boolean is(Throwable failure, Kind kind) {
        return Stages.cause(failure) instanceof StoreException store && store.kind == kind;
    }

    /** For {@code exceptionallyCompose}: continues with {@code recovery} after a failure of this kind, and passes on all others. */
    public static <T> Function<Throwable, CompletableFuture<T>> on(Kind kind, Supplier<CompletableFuture<T>> recovery) {
        return failure -> is(failure, kind) ? recovery.get() : CompletableFuture.failedFuture(failure);
    }
}
