package dev.natsbroker.broker.mqtt.store;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes messages without ids to one stream, in order even across a change of its leader. Owned by an event loop.
 *
 * <p>The way to a stream keeps the order of messages, but loses some when a leader fails. The writer then goes back to its oldest unconfirmed
 * message, and repeats all from there, including those that were stored. So the last copies are in order. A loss shows by an error, by the
 * acknowledgement of a later message, or by a timeout: {@code js_api_timeout}, or more while the stream is slow.
 */
final class OrderedWriter {

    private static final Duration PAUSE = Duration.ofMillis(250);

    /** A write may take so many times as long as the last one before it counts as lost. */
    private static final int TIMEOUT_FACTOR = 3;

    private enum State {
        /** Each message is sent at once. */
        SENDING,
        /** One seems to be lost. New ones wait, so that they do not overtake it, and late acknowledgements still count. */
        PAUSED
    }

    private final MqttLoop loop;
    private final StoreClient store;
    private final Queue<Write> unconfirmed = new ArrayDeque<>();
    private State state = State.SENDING;
    private long writes;

    /** How long the last write has waited for its response or its timeout. */
    private long lastWaitNanos;

    /** The number of the newest write that was stored since the last repetition. */
    private long newestStored;

    /** When the first pause since the last confirmed write has begun. */
    private OptionalLong stalledNanos = OptionalLong.empty();

    OrderedWriter(MqttLoop loop, StoreClient store) {
        this.loop = loop;
        this.store = store;
    }

    /** Completes when the stream has stored or rejected this message and all earlier ones. */
    CompletableFuture<?> write(String subject, String headers, byte[] payload) {
        if (!loop.options().hasOtherServers()) {
            return store.store(subject, headers, payload, false); // nothing is lost within a server
        }
        Write write = new Write(++writes, subject, headers, payload);
        unconfirmed.add(write);
        if (state == State.SENDING) {
            send(write);
        }
        return write.result;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the outcome goes to the result of the write
    private void send(Write write) {
        Exchange<StoreClient.Stored> attempt =
                store.beginStore(write.subject, write.headers, write.payload, false, timeoutNanos());
        write.sentNanos = now();
        write.attempt = attempt;
        attempt.result.whenComplete((stored, failure) -> {
            if (write.attempt == attempt) {
                answered(write, failure);
            }
        });
    }

    private long timeoutNanos() {
        return Math.max(
                loop.options().mqtt().jsApiTimeout().toNanos(),
                Math.min(TIMEOUT_FACTOR * lastWaitNanos, store.deadlineNanos() / 2));
    }

    private void answered(Write write, @Nullable Throwable failure) {
        lastWaitNanos = now() - write.sentNanos;
        write.isAnswered = true;
        write.failure = failure;
        if (failure == null) {
            newestStored = Math.max(newestStored, write.number);
        }
        while (!unconfirmed.isEmpty() && unconfirmed.element().isConfirmed()) {
            stalledNanos = OptionalLong.empty();
            unconfirmed.remove().complete();
        }
        if (state == State.SENDING && (write.hasUnknownOutcome() || isOldestOvertaken())) {
            pause();
        }
    }

    private boolean isOldestOvertaken() {
        Write oldest = unconfirmed.peek();
        return oldest != null
                && oldest.number < newestStored
                && (oldest.attempt == null || oldest.attempt.rejection == null);
    }

    private void pause() {
        state = State.PAUSED;
        stalledNanos = OptionalLong.of(stalledNanos.orElseGet(this::now));
        loop.after(PAUSE, this::resume);
    }

    private void resume() {
        boolean hasLoss = isOldestOvertaken() || unconfirmed.stream().anyMatch(Write::hasUnknownOutcome);
        if (hasLoss && hasStalledTooLong()) {
            giveUp();
        } else if (hasLoss) {
            newestStored = 0;
            unconfirmed.forEach(Write::forgetAttempt);
        }
        state = State.SENDING;
        for (Write write : List.copyOf(unconfirmed)) {
            if (write.attempt == null && state == State.SENDING) {
                send(write);
            }
        }
    }

    private boolean hasStalledTooLong() {
        return stalledNanos.isPresent() && now() - stalledNanos.getAsLong() >= store.deadlineNanos();
    }

    private void giveUp() {
        List<Write> failed = List.copyOf(unconfirmed);
        unconfirmed.clear();
        stalledNanos = OptionalLong.empty();
        for (Write write : failed) {
            write.forgetAttempt();
            write.result.completeExceptionally(new StoreException(
                    StoreException.Kind.UNAVAILABLE,
                    write.subject + ": not stored within "
                            + Duration.ofNanos(store.deadlineNanos()).toSeconds() + " s"));
        }
    }

    private long now() {
        return loop.clients().clock().nanoTime();
    }

    /** A message, and what has become of its latest copy. */
    private static final class Write {

        private final CompletableFuture<Void> result = new CompletableFuture<>();
        private final long number;
        private final String subject;
        private final String headers;
        private final byte[] payload;
        private @Nullable Exchange<?> attempt;
        private @Nullable Throwable failure;
        private long sentNanos;
        private boolean isAnswered;

        Write(long number, String subject, String headers, byte[] payload) {
            this.number = number;
            this.subject = subject;
            this.headers = headers;
            this.payload = payload;
        }

        boolean hasUnknownOutcome() {
            return failure != null && StoreException.is(failure, StoreException.Kind.UNAVAILABLE);
        }

        boolean isConfirmed() {
            return isAnswered && !hasUnknownOutcome();
        }

        void forgetAttempt() {
            attempt = null;
            failure = null;
            isAnswered = false;
        }

        void complete() {
            if (failure == null) {
                result.complete(null);
            } else {
                result.completeExceptionally(failure);
            }
        }
    }
}
