package dev.natsbroker.spring.listener.oracle;

import static dev.natsbroker.spring.Wait.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.config.JetStreamListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.listener.ListenerSnapshot;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerContainer;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerState;
import dev.natsbroker.spring.listener.oracle.Scenario.Script;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.json.JsonMapper;

/**
 * Plays one scenario in rounds. The broker's time stands still during a round, so retries come together at the start of the next. Plain messages
 * mark the end of each round and fill its last batch, so that no batch depends on timing. A stop that interrupts a call ends the scenario.
 */
final class ScenarioRun {
    private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(90);
    private static final String END = "end";

    private final Scenario scenario;
    private final BrokerFixture nats;
    private final ManualScheduler time = new ManualScheduler();
    private final NatsConnectionFactory factory;
    private final NatsConnectionFactory publishing;
    private final Connection observer;
    private final ScenarioStream stream;
    private final Transcript transcript = new Transcript();
    private final ScriptedListener listener;
    private final JetStreamListenerContainer container;
    private final Subscription answers;
    private final Subscription publishes;

    ScenarioRun(Scenario scenario, BrokerFixture nats) throws Exception {
        this.scenario = scenario;
        this.nats = nats;
        this.factory = nats.connectionFactory(time);
        this.publishing = nats.connectionFactory(new ManualScheduler());
        this.observer = nats.connect();
        this.stream = new ScenarioStream(observer, scenario.stream());
        this.answers = observer.subscribe("$JS.ACK.>");
        this.publishes = observer.subscribe("out");
        observer.flush(LIMIT);
        var transactions = new EmptyTransactions();
        // A timeout of the method moves the listener's clock, which must not end a publish.
        var template = new JetStreamTemplate(publishing, new PayloadConverters());
        this.listener = new ScriptedListener(
                transactions, time, succeeds -> template.publishAsync("out", succeeds.toString()), transcript::note);
        var beans = new DefaultListableBeanFactory();
        beans.registerSingleton("transactions", transactions);
        var containers = new NatsListenerContainerFactory(
                new NatsConnections(List.of(factory)),
                new PayloadConverters(new JacksonConverter(JsonMapper.shared())));
        containers.setBeanFactory(beans);
        containers.setObservation(transcript);
        this.container = (JetStreamListenerContainer) containers.createContainer(endpoint());
    }

    private JetStreamListenerEndpoint endpoint() {
        String consumer = scenario.mode() == DeliveryMode.ORDERED ? null : ScenarioStream.CONSUMER;
        var endpoint = new JetStreamListenerEndpoint("oracle", ScenarioStream.NAME, consumer);
        String method = scenario.isBatch() ? "batch" : "single";
        endpoint.setMethod(
                listener,
                Objects.requireNonNull(ReflectionUtils.findMethod(ScriptedListener.class, method, (Class<?>[]) null)),
                scenario.isBatch());
        endpoint.setTimeout(ScriptedListener.TIMEOUT);
        endpoint.setSubjects(List.of("in.{key}"));
        endpoint.setOrderBy(scenario.stream() == Scenario.Stream.PARTITIONED ? "key" : null);
        endpoint.setConsumerSettings(settings -> settings.mode(scenario.mode())
                .ackWait(Duration.ofDays(1))
                .maxDeliver(scenario.hasMaxDeliver() ? 2 : null));
        endpoint.setSettings(settings -> settings.ackMode(scenario.ackMode())
                .prefetch(200)
                .batchSize(Scenario.BATCH_SIZE)
                .batchWait(Duration.ofDays(1))
                .pullExpires(Duration.ofDays(1))
                .confirmTimeout(LIMIT)
                .shutdownTimeout(Duration.ZERO)
                .errorHandler(new ScriptedErrorHandler(scenario.limitsAttempts(), transcript))
                .deadLetterSubject(
                        switch (scenario.deadLetters()) {
                            case UNSET -> null;
                            case STORED -> ScenarioStream.DEAD_LETTERS;
                            case SKIPPED -> "none";
                        }));
        return endpoint;
    }

    List<String> play() throws Exception {
        try {
            for (Script script : scenario.messages()) {
                publish(script);
            }
            container.start();
            for (int round = 0; round < Scenario.ROUNDS; round++) {
                if (round > 0 && scenario.isAcknowledged()) {
                    nats.clock().advance(BETWEEN_ROUNDS);
                    nats.clock();
                }
                fillLastBatch();
                awaitAnswers();
                transcript.note("| ");
            }
            stopDuringACall();
            return lines();
        } finally {
            container.stop();
            factory.getConnection().close();
            publishing.getConnection().close();
            observer.close();
        }
    }

    private void publish(Script script) throws Exception {
        listener.expect(stream.count() + 1, script.steps());
        stream.publish(script.kind());
    }

    private void fillLastBatch() throws Exception {
        awaitDeliveries();
        do {
            publish(Script.PLAIN);
        } while (awaitDeliveries() % Scenario.BATCH_SIZE != 0 && scenario.isBatch());
        await(() -> listener.wasCalledWith(stream.count()));
    }

    private long awaitDeliveries() {
        await(() -> state().received() == (scenario.isAcknowledged() ? stream.deliveries() : stream.count()));
        return state().received();
    }

    private void awaitAnswers() throws Exception {
        boolean answersAll = scenario.isAcknowledged() && scenario.ackMode() != AckMode.MANUAL;
        await(() -> state().inFlight() == 0);
        await(() -> {
            while (publishes.getPendingMessageCount() > 0) {
                answer(publishes.nextMessage(LIMIT));
            }
            JetStreamListenerState now = state();
            ListenerSnapshot calls = container.getSnapshot();
            return calls.processed() + calls.failed() == calls.received()
                    && (!answersAll || now.acked() + now.nacked() + now.terminated() == now.received());
        });
        readAnswers();
    }

    /** Plays the stream of the listener's publishes. */
    private void answer(Message publish) {
        String reply = Boolean.parseBoolean(new String(publish.getData(), UTF_8))
                ? "{\"stream\":\"OUT\",\"seq\":1}"
                : "{\"error\":{\"code\":400,\"err_code\":10054,\"description\":\"too large\"},\"stream\":\"OUT\"}";
        observer.publish(publish.getReplyTo(), reply.getBytes(UTF_8));
    }

    private void readAnswers() throws Exception {
        factory.getConnection().publish("$JS.ACK." + END, null);
        for (Message next = answers.nextMessage(LIMIT);
                !next.getSubject().endsWith(END);
                next = answers.nextMessage(LIMIT)) {
            transcript.answered(next);
        }
    }

    /** The call's message is the second of a batch, and a second batch waits in the queue. */
    private void stopDuringACall() throws Exception {
        for (int i = 0; i < 2 * Scenario.BATCH_SIZE; i++) {
            publish(i == 1 ? new Script(Scenario.Kind.ORDINARY, List.of(Step.OUTLAST_STOP)) : Script.PLAIN);
        }
        assertThat(listener.awaitsStop.await(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        awaitDeliveries();
        container.stop();
        await(() -> state().inFlight() == 0);
        readAnswers();
    }

    private List<String> lines() throws Exception {
        List<String> lines = new ArrayList<>(List.of(scenario.toString(), "  script: " + scenario.messages()));
        lines.addAll(transcript.lines());
        JetStreamListenerState state = state();
        ListenerSnapshot calls = container.getSnapshot();
        // The server stores the dead letters of other listeners in its own time.
        lines.add(
                "  counts: received %d, processed %d, failed %d and %d, acked %d, nacked %d, terminated %d, dead letters %s"
                        .formatted(
                                calls.received(),
                                calls.processed(),
                                calls.failed(),
                                state.failed(),
                                state.acked(),
                                state.nacked(),
                                state.terminated(),
                                scenario.isAcknowledged() ? "as answered" : stream.deadLetters()));
        return lines;
    }

    private JetStreamListenerState state() {
        return container.getJetStreamState();
    }

    private void await(Callable<Boolean> condition) {
        try {
            Wait.await().pollInterval(Duration.ofMillis(1)).pollInSameThread().until(condition);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(scenario.messages() + " is stuck at " + transcript.lines() + ", " + state(), e);
        }
    }
}
