package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.listener.ListenerCall;
import dev.natsbroker.spring.listener.ListenerInterceptor;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Interceptors around a listener's transaction and inbox. */
@Tag("full")
@SuppressWarnings("try")
class InterceptedTransactionTest extends ListenerFixture {
    record Swallowing(Calls calls) implements ListenerInterceptor {
        @Override
        public void intercept(ListenerCall call) {
            if (TransactionSynchronizationManager.isActualTransactionActive()) {
                calls.arguments().add("within a transaction");
            }
            try {
                call.proceed();
            } catch (Exception _) {
                // the mistake
            }
        }
    }

    static class Wrapping implements ListenerInterceptor {
        @Override
        public void intercept(ListenerCall call) {
            try {
                call.proceed();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }

    static class RollsBackOnce extends Writer {
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms")
        @Transactional
        public void on(String name) {
            if (write(name)) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
        }
    }

    @Test
    void shouldRetryAfterARollbackThatItSwallows() throws Exception {
        // given
        publish("tea");

        // when
        run(Swallowing.class, RollsBackOnce.class);

        // then
        assertThat(calls()).containsExactly("tea", "tea");
        assertThat(effects()).containsExactly("tea");
    }

    static class Batches extends Writer {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                inbox = "true",
                batch = true,
                batchSize = "2",
                batchWait = "1h",
                maxAttempts = "1",
                deadLetter = "dead.c")
        public void on(List<String> names) {
            writeAll(names);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Swallowing.class, Wrapping.class})
    void shouldPassTheNewMessagesOfABatchWithARepeat(Class<?> interceptor) throws Exception {
        try (ListenerContext context = start(interceptor, Batches.class)) {
            // given
            publishWithIds("tea", "milk");
            awaitSettled();
            streams.updateStream(
                    stream("IN", "in.>").duplicateWindow(Duration.ofMillis(100)).build());

            // when
            publishWithIds("tea", "sugar");
            awaitSettled();
        }

        // then
        assertThat(calls()).containsExactly(List.of("tea", "milk"), List.of("sugar"));
        assertThat(stored("DEAD")).isEmpty();
    }

    private void publishWithIds(String... names) {
        for (String name : names) {
            Headers id = new Headers().put("Nats-Msg-Id", name);
            await().until(() -> !nats.client()
                    .jetStream()
                    .publish("in.new", id, name.getBytes(UTF_8))
                    .isDuplicate());
        }
    }
}
