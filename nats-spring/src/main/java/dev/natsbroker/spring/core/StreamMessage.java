package dev.natsbroker.spring.core;

import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code publishAsync}.
 *
 * @param headers read-only; null for none
 * @param deadline when the timeout ends, as {@link System#nanoTime}
 * @param continuations completes {@code result}, whose dependent actions may block
 */
@SuppressWarnings("ArrayRecordComponent") // only carries the array, never compared
record StreamMessage(
        String subject,
        @Nullable Headers headers,
        byte[] body,
        Duration timeout,
        long deadline,
        CompletableFuture<PublishAck> result,
        Executor continuations) {
    /** Copies the headers, which the caller may change while the message waits. */
    static StreamMessage of(
            String subject, @Nullable Headers headers, byte[] body, Duration timeout, Executor continuations) {
        return new StreamMessage(
                subject,
                headers == null ? null : new Headers(headers, true),
                body,
                timeout,
                System.nanoTime() + timeout.toNanos(),
                new CompletableFuture<>(),
                continuations);
    }

    /** The time of the call, as {@link System#nanoTime}. */
    long called() {
        return deadline - timeout.toNanos();
    }

    int size() {
        return body.length + (headers == null ? 0 : headers.serializedLength());
    }

    /** The failure of a message that has never left the application. */
    NatsTimeoutException notSentInTime(String why) {
        return new NatsTimeoutException(
                "Message to '" + subject + "' was not sent within " + timeout.toMillis() + " ms: " + why, null);
    }
}
