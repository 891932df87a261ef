package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.observation.ProcessContext;
import dev.natsbroker.spring.observation.SendContext;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.test.context.TestPropertySource;

@NatsApplicationTest
@TestPropertySource(properties = "nats.jetstream.streams.TRACED.subjects=traced.stored.>")
@Tag("full")
class ListenerTraceTest {
    private static final String TRACE = "Trace";

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Steps.class, Propagation.class})
    static class Application {}

    /** Does what a tracer does: takes the trace from a received message into the log's context, and from there into sent messages. */
    static class Propagation implements ObservationHandler<Observation.Context> {
        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStart(Observation.Context context) {
            if (context instanceof SendContext send && MDC.get(TRACE) != null) {
                Objects.requireNonNull(send.getCarrier()).put(TRACE, MDC.get(TRACE));
            }
        }

        @Override
        public void onScopeOpened(Observation.Context context) {
            if (context instanceof ProcessContext process) {
                Headers headers = Objects.requireNonNull(process.getCarrier()).getHeaders();
                MDC.put(TRACE, headers == null ? null : headers.getFirst(TRACE));
            }
        }

        @Override
        public void onScopeClosed(Observation.Context context) {
            if (context instanceof ProcessContext) {
                MDC.remove(TRACE);
            }
        }
    }

    static class Steps {
        final List<String> seen = new CopyOnWriteArrayList<>();

        private String see(String step) {
            seen.add(step + " in " + MDC.get(TRACE));
            return step;
        }

        @JetStreamListener(
                stream = "TRACED",
                consumer = "billing",
                subjects = "traced.stored.placed",
                coreResults = "traced.billed")
        @SendTo("traced.billed")
        String bill() {
            return see("bill");
        }

        @Subscribe("traced.billed")
        @SendTo("traced.stored.packed")
        String pack() {
            return see("pack");
        }

        @JetStreamListener(
                id = "shipping",
                stream = "TRACED",
                consumer = "shipping",
                subjects = "traced.stored.packed",
                maxAttempts = "2",
                retryDelay = "1ms",
                deadLetter = "traced.stored.dead")
        void ship() {
            throw new IllegalStateException(see("ship"));
        }

        @JetStreamListener(stream = "TRACED", consumer = "review", subjects = "traced.stored.dead")
        void review() {
            see("review");
        }
    }

    /** Collects the traces of the lines that report a failure of the listener {@code shipping}. */
    private static final class LoggedFailures extends AppenderBase<ILoggingEvent> {
        final List<String> traces = new CopyOnWriteArrayList<>();

        @Override
        protected void append(ILoggingEvent line) {
            if (line.getLevel().isGreaterOrEqual(Level.WARN)
                    && line.getFormattedMessage().startsWith("Listener 'shipping'")) {
                traces.add(String.valueOf(line.getMDCPropertyMap().get(TRACE)));
            }
        }
    }

    @Test
    void shouldKeepOneTraceThroughResultsRetriesAndDeadLetters(
            @Autowired JetStreamOperations jetStream, @Autowired Steps steps) {
        // given
        Logger logger = (Logger) LoggerFactory.getLogger("dev.natsbroker.spring.listener");
        LoggedFailures failures = new LoggedFailures();
        failures.start();
        logger.addAppender(failures);
        logger.setLevel(Level.WARN);
        try {
            // when
            jetStream
                    .to("traced.stored.placed")
                    .header(TRACE, "42")
                    .payload("tea")
                    .publish();

            // then
            await().untilAsserted(() -> assertThat(steps.seen)
                    .containsExactly("bill in 42", "pack in 42", "ship in 42", "ship in 42", "review in 42"));
            await().untilAsserted(() -> assertThat(failures.traces).containsExactly("42", "42"));
        } finally {
            logger.setLevel(null);
            logger.detachAppender(failures);
        }
    }
}
