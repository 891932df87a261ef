package dev.natsbroker.spring.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import io.reactivex.rxjava3.core.Completable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.transaction.annotation.Transactional;

/** Wrapped results, and several of them, through an inbox and across a redelivery. */
@Tag("full")
class ListenerResultsTest extends ListenerFixture {

    @RegisterExtension
    final LogCapture log = new LogCapture();

    static class Splits extends Writer {
        @SendTo({"out.a", "out.b"})
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms")
        public List<Message<String>> on(String name) {
            Map<String, Object> refusedOnce = write(name) ? Map.of("Nats-Expected-Last-Sequence", 99) : Map.of();
            return List.of(new GenericMessage<>(name), new GenericMessage<>("milk", refusedOnce));
        }
    }

    static class Streams {
        @Transactional
        @SendTo("out.a")
        @JetStreamListener(stream = "IN", consumer = "c", inbox = "true", maxAttempts = "1", deadLetter = "dead.c")
        public Stream<Message<String>> on(String name) {
            return Stream.of(name, "milk").map(GenericMessage::new);
        }
    }

    static class Wraps {
        @Transactional
        @SendTo("out.a")
        @JetStreamListener(stream = "IN", consumer = "c", inbox = "true", maxAttempts = "1", deadLetter = "dead.c")
        public Optional<List<Message<String>>> on(String name) {
            return Optional.of(List.of(new GenericMessage<>(name), new GenericMessage<>("milk")));
        }
    }

    static class Defers {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c")
        public Completable on(String name) {
            return Completable.complete();
        }
    }

    @Test
    void shouldStoreEachMessageOnceIfTheFirstAttemptStopsHalfway() throws Exception {
        publish("tea");

        run(Splits.class);

        assertThat(calls()).hasSize(2);
        assertThat(stored("OUT")).containsExactly("tea", "tea", "milk", "milk");
    }

    @ParameterizedTest
    @ValueSource(classes = {Streams.class, Wraps.class})
    void shouldWriteEachMessageToTheOutbox(Class<?> listener) throws Exception {
        publish("tea");

        run(listener);

        assertThat(outbox.backlog().waiting().count()).isEqualTo(2);
        assertThat(stored("DEAD")).isEmpty();
        assertThat(log.lines()).noneMatch(line -> line.contains("replaced the result"));
    }

    @Test
    void shouldWarnOfWorkOutsideOfTheTransaction() {
        run(Defers.class);

        assertThat(log.lines()).anyMatch(line -> line.contains("Completable that it returns may run outside"));
    }
}
