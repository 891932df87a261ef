package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.quickRetries;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What many failures cost in calls and in the log. The server's time stands still. */
@Tag("full")
class RepeatedFailuresTest {
    private static final int MESSAGES = 200;

    @RegisterExtension
    static final BrokerFixture nats = BrokerFixture.inVirtualTime();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private static void fail(Message message, Ack ack) {
        throw new IllegalStateException("There is no order " + text(message));
    }

    private StreamListenerContainer failAll(ListenerSettings.Builder settings, JetStreamMessageHandler handler)
            throws Exception {
        fixture.createStream().createDeadLetterStream();
        fixture.publishNumbers(MESSAGES);
        StreamListenerContainer listener = fixture.start(fixture.consumerSettings(), settings, handler);
        await().until(() -> listener.getJetStreamState().nacked()
                        + listener.getJetStreamState().terminated()
                == MESSAGES);
        return listener;
    }

    @ParameterizedTest
    @CsvSource({"2, false, is redelivered", "1, false, stays unacknowledged", "1, true, dead"})
    void shouldLogAFailureOnceAndThenCountItEachMinute(int attempts, boolean hasDeadLetters, String words)
            throws Exception {
        // given
        failAll(
                fixture.settings()
                        .errorHandler(quickRetries(attempts))
                        .deadLetterSubject(hasDeadLetters ? fixture.deadLetters() : null),
                RepeatedFailuresTest::fail);
        assertThat(log.tracesBelow(words)).hasSize(1);

        // when
        nats.clientTime().advance(Duration.ofMinutes(1));

        // then
        await().untilAsserted(() -> assertThat(log.lines())
                .filteredOn(line -> line.contains(words))
                .hasSize(2)
                .last()
                .asString()
                .contains("199 more times", "message 200 of stream", "There is no order 199"));
    }

    @Test
    void shouldLogAnotherFailureAtOnceAndTheCountAtAStop() throws Exception {
        StreamListenerContainer listener = failAll(fixture.settings().errorHandler(quickRetries(1)), (message, ack) -> {
            if (text(message).equals("100")) {
                throw new IllegalStateException("another fault");
            }
            fail(message, ack);
        });

        assertThat(log.tracesBelow("stays unacknowledged"))
                .extracting("message")
                .containsExactly("There is no order 0", "another fault");
        listener.stop();
        assertThat(log.tracesBelow("198 more times")).hasSize(1);
    }

    @Test
    void shouldNameEachSkippedMessageWithOneStackTraceForAll() throws Exception {
        failAll(fixture.settings().errorHandler(quickRetries(1)).deadLetterSubject("none"), RepeatedFailuresTest::fail);

        assertThat(log.tracesBelow("gives up on"))
                .hasSize(MESSAGES)
                .filteredOn(trace -> trace != null)
                .hasSize(1);
    }

    @Test
    void shouldFailNoOtherMessageOfABatchWithAPublishOfTheErrorHandler() throws Exception {
        // given
        fixture.createStream().publishNumbers(4);
        JetStreamTemplate template = new JetStreamTemplate(nats.connectionFactory(), new PayloadConverters());
        List<String> failed = new CopyOnWriteArrayList<>();
        JetStreamErrorHandler reporting = (message, failure, attempts) -> {
            failed.add(text(message));
            var _ = template.publishAsync("without.stream", "failed");
            return new ErrorAction.Discard("reported");
        };

        // when
        fixture.startBatch(
                fixture.consumerSettings(),
                fixture.settings().batchSize(4).batchWait(Duration.ofHours(1)).errorHandler(reporting),
                (messages, ack) -> {
                    if (messages.size() == 4) {
                        throw new BatchStoppedException(1, new IllegalStateException("bad"));
                    }
                });

        // then
        fixture.awaitAllAcknowledged(4);
        assertThat(failed).containsExactly("1");
    }

    @Test
    void shouldDoubleTheDelayOfARetryLaterException() throws Exception {
        // given
        fixture.createStream().publishNumbers(1);
        List<String> naks = new CopyOnWriteArrayList<>();
        fixture.connection()
                .createDispatcher(answer -> naks.add(text(answer)))
                .subscribe("$JS.ACK." + fixture.stream() + ".>");
        fixture.connection().flush(Duration.ofMinutes(1));

        // when
        fixture.start(
                fixture.consumerSettings(), fixture.settings().retryInterval(Duration.ofSeconds(2)), (message, ack) -> {
                    throw new RetryLaterException("The host of this customer is down", null);
                });
        await().until(() -> {
            nats.clock().advance(Duration.ofSeconds(5));
            return naks.size() >= 6;
        });

        // then
        assertThat(naks)
                .map(nak -> Duration.ofNanos(Long.parseLong(nak.replaceAll("\\D", "")))
                        .toSeconds())
                .startsWith(2L, 4L, 8L, 16L, 30L, 30L);
        assertThat(log.tracesBelow("which is redelivered after")).hasSize(4);
    }
}
