package dev.natsbroker.broker.jetstream.model;

import java.io.IOException;
import java.nio.file.FileSystemException;
import org.jspecify.annotations.Nullable;

/** Describes a failure of the server to a client, who must not learn where the store is. */
public final class FailureText {
    private FailureText() {}

    /** A failure of the disk is reduced to the reason that the operating system gives; any other is described in full. */
    public static String of(Throwable failure) {
        IOException innermost = null;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException ofDisk) {
                innermost = ofDisk;
            }
        }
        if (innermost == null) {
            return withoutPath(failure.toString());
        }
        return withoutPath(innermost instanceof FileSystemException named ? named.getReason() : innermost.getMessage());
    }

    /** The error for a change of a store that has failed. */
    public static ApiError storeFailed(@Nullable Throwable cause) {
        return JetStreamError.STREAM_STORE_FAILED.with(
                "the store has failed and rejects every change until it is recovered: "
                        + (cause == null ? "see the server's log" : of(cause)));
    }

    /** The error for a message without space; {@code cause} is null if the disk is simply full. */
    public static ApiError noSpace(@Nullable Throwable cause) {
        ApiError plain = JetStreamError.INSUFFICIENT_RESOURCES.toError();
        return cause == null
                ? plain
                : new ApiError(plain.code(), plain.errCode(), plain.description() + ": " + of(cause));
    }

    private static String withoutPath(@Nullable String text) {
        return text == null || text.contains("/") && !text.equals("Input/output error") || text.contains("\\")
                ? "see the server's log"
                : text;
    }
}
