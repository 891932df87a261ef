package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.transaction.annotation.Transactional;

/** A method that was interrupted has not finished, however it ends. */
@Tag("full")
@SuppressWarnings("try")
class InterruptedListenerTest extends ListenerFixture {

    /** Its first call waits for a service that never answers. */
    abstract static class Slow extends Writer {
        private final AtomicReference<@Nullable Thread> waiting = new AtomicReference<>();

        @Nullable
        Thread waiting() {
            return waiting.get();
        }

        boolean isServed() {
            try {
                if (waiting.compareAndSet(null, Thread.currentThread())) {
                    new CountDownLatch(1).await();
                }
                return true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        boolean work(String name) {
            boolean isServed = isServed();
            if (isServed) {
                template.executeWithoutResult(status -> write(name));
            }
            return isServed;
        }
    }

    static class Returns extends Slow {
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "1", shutdownTimeout = "1h")
        void on(String name) {
            work(name);
        }
    }

    static class ClearsTheFlag extends Slow {
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "1", shutdownTimeout = "1h")
        void on(String name) {
            work(name);
            Thread.interrupted();
        }
    }

    static class Confirmed extends Slow {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                maxAttempts = "1",
                shutdownTimeout = "1h",
                ackMode = AckMode.CONFIRMED)
        void on(String name) {
            work(name);
        }
    }

    static class AcksInBatches extends Slow {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                maxAttempts = "1",
                shutdownTimeout = "1h",
                ackMode = AckMode.BATCH)
        void on(String name) {
            work(name);
        }
    }

    static class Manual extends Slow {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                maxAttempts = "1",
                shutdownTimeout = "1h",
                ackMode = AckMode.MANUAL)
        void on(String name, Ack ack) {
            if (work(name)) {
                ack.ack();
            }
        }
    }

    static class WithInbox extends Slow {
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "1", shutdownTimeout = "1h", inbox = "true")
        void on(String name) {
            work(name);
        }
    }

    static class WithInboxInProxy extends Slow {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "1", shutdownTimeout = "1h", inbox = "true")
        void on(String name) {
            work(name);
            Thread.interrupted();
        }
    }

    static class WithInboxAndRule extends Slow {
        @Transactional(noRollbackFor = IllegalStateException.class)
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "1", shutdownTimeout = "1h", inbox = "true")
        void on(String name) {
            if (!work(name)) {
                throw new IllegalStateException();
            }
        }
    }

    static class HalfDone extends Slow {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "1", shutdownTimeout = "1h")
        void on(String name) {
            write("half");
            if (isServed()) {
                jdbc.update("UPDATE effects SET name = ?", name);
            }
        }
    }

    static class HalfDoneWithCheckedException extends Slow {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "1", shutdownTimeout = "1h")
        void on(String name) throws InterruptedException {
            write(name);
            if (!isServed()) {
                throw new InterruptedException();
            }
        }
    }

    static class ReturnsAFuture extends Slow {
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "1", shutdownTimeout = "1h")
        CompletableFuture<Boolean> on(String name) {
            return CompletableFuture.completedFuture(work(name));
        }
    }

    static class Batch extends Slow {
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "1", shutdownTimeout = "1h", batch = true)
        void on(List<String> names) {
            names.forEach(this::work);
        }
    }

    static class BatchWithInbox extends Slow {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                maxAttempts = "1",
                shutdownTimeout = "1h",
                batch = true,
                inbox = "true")
        void on(List<String> names) {
            names.forEach(this::work);
        }
    }

    private ListenerContext startWaiting(Class<?> listener, String... payloads) throws Exception {
        publish(payloads);
        ListenerContext context = start(listener);
        await().until(() -> context.bean(Slow.class).waiting() != null);
        return context;
    }

    private void restart(ListenerContext context) {
        nats.clientTime().advanceThrough(Duration.ofHours(1), context.container()::stop);
        context.container().start();
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Returns.class,
                ClearsTheFlag.class,
                Confirmed.class,
                AcksInBatches.class,
                Manual.class,
                WithInbox.class,
                WithInboxInProxy.class,
                WithInboxAndRule.class,
                HalfDone.class,
                HalfDoneWithCheckedException.class,
                ReturnsAFuture.class,
                Batch.class,
                BatchWithInbox.class
            })
    void shouldDoTheWorkOnceAfterAStop(Class<?> listener) throws Exception {
        try (ListenerContext context = startWaiting(listener, "tea")) {
            restart(context);
            awaitSettled();
        }

        assertThat(effects()).containsExactly("tea");
    }

    static class NamesTheInterrupted extends Slow {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                maxAttempts = "1",
                shutdownTimeout = "1h",
                batch = true,
                batchSize = "2",
                batchWait = "1h")
        void on(List<String> names) {
            for (String name : names) {
                if (!work(name)) {
                    throw new BatchFailureException(Map.of(names.indexOf(name), new InterruptedException()));
                }
            }
        }
    }

    @Test
    void shouldRepeatTheWholeBatchWhateverItsExceptionNames() throws Exception {
        try (ListenerContext context = startWaiting(NamesTheInterrupted.class, "tea", "milk")) {
            restart(context);
            awaitSettled();
        }

        assertThat(effects()).containsExactlyInAnyOrder("tea", "milk");
    }

    static class Sends extends Slow {
        @SendTo("out.result")
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "1", shutdownTimeout = "1h")
        String on(String name) {
            boolean isServed = isServed();
            Thread.interrupted();
            return isServed ? name : "fallback";
        }
    }

    @Test
    void shouldNotPublishWhatTheInterruptedCallHasReturned() throws Exception {
        try (ListenerContext context = startWaiting(Sends.class, "tea")) {
            restart(context);
            awaitSettled();
        }

        assertThat(stored("OUT")).containsExactly("tea");
    }

    static class InOrder extends Slow {
        @JetStreamListener(stream = "IN", mode = DeliveryMode.ORDERED, shutdownTimeout = "1h")
        void on(String name) {
            work(name);
        }
    }

    @Test
    void shouldResumeAnOrderedListenerAtTheInterruptedMessage() throws Exception {
        try (ListenerContext context = startWaiting(InOrder.class, "tea", "milk")) {
            restart(context);
            await().until(() -> effects().contains("milk"));
        }

        assertThat(effects()).containsExactly("tea", "milk");
    }

    static class Retried extends Slow {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", timeout = "1h")
        void on(String name) {
            write(name);
            isServed();
        }
    }

    @Test
    void shouldRollBackAndRetryAfterTheTimeout() throws Exception {
        try (ListenerContext context = startWaiting(Retried.class, "tea")) {
            nats.clientTime().advance(Duration.ofHours(1));
            awaitSettled();
        }

        assertThat(calls()).hasSize(2);
        assertThat(effects()).containsExactly("tea");
    }

    @Test
    void shouldRollBackAndRetryAfterAnInterruptByOtherCode() throws Exception {
        try (ListenerContext context = startWaiting(Retried.class, "tea")) {
            Objects.requireNonNull(context.bean(Slow.class).waiting()).interrupt();
            awaitSettled();
        }

        assertThat(calls()).hasSize(2);
        assertThat(effects()).containsExactly("tea");
    }
}
