package dev.natsbroker.spring.annotation;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.listener.ListenerState;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.service.NatsEndpoint;
import dev.natsbroker.spring.service.NatsService;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Listeners that stop themselves, or their application: nobody may wait for the method that asks. */
@Tag("full")
class OwnStopTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static final List<ListenerState> STATES = new CopyOnWriteArrayList<>();
    private static volatile CountDownLatch goOn = new CountDownLatch(1);
    private static volatile boolean interrupted;
    private static volatile Consumer<ListenerContext> action = context -> {};
    private static volatile ListenerContext context;

    @BeforeEach
    void createStreams() throws Exception {
        nats.client()
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("OWN")
                        .subjects("own.stream")
                        .storageType(StorageType.Memory)
                        .build());
        nats.client()
                .keyValueManagement()
                .create(KeyValueConfiguration.builder("own")
                        .storageType(StorageType.Memory)
                        .build());
    }

    @BeforeEach
    void reset() {
        STATES.clear();
        goOn = new CountDownLatch(1);
        interrupted = false;
        action = own -> own.registry().stop("own");
    }

    /** A message that is left over would reach the next test's listener before that test has set its action. */
    @AfterEach
    void close() throws Exception {
        goOn.countDown();
        context.close();
        nats.client().jetStreamManagement().deleteStream("OWN");
        nats.client().keyValueManagement().delete("own");
    }

    private static void act() {
        action.accept(context);
        STATES.add(context.registry().getContainer("own").getState());
        try {
            goOn.await();
        } catch (InterruptedException e) {
            interrupted = true;
        }
    }

    static class Core {
        @Subscribe(id = "own", subjects = "own.core")
        void on(String payload) {
            act();
        }
    }

    static class Parallel {
        @Subscribe(id = "own", subjects = "own.core", concurrency = "2")
        void on(String payload) {
            act();
        }
    }

    static class Streamed {
        @JetStreamListener(id = "own", stream = "OWN", consumer = "own", shutdownTimeout = "1h")
        void on(String payload) {
            act();
        }
    }

    static class Keys {
        @KeyValueListener(id = "own", bucket = "own")
        void on(String payload) {
            act();
        }
    }

    @NatsService(id = "own", name = "own", version = "1.0.0")
    static class Service {
        @NatsEndpoint(subject = "own.core")
        String on(String payload) {
            act();
            return payload;
        }
    }

    private static NatsListenerContainer start(Class<?> listener) {
        context = ListenerContext.startWithoutShutdownTimeout(nats, listener);
        return context.registry().getContainer("own");
    }

    private static void send() throws Exception {
        nats.client().publish("own.core", "1".getBytes());
        nats.client().jetStream().publish("own.stream", "1".getBytes());
        nats.client().jetStream().publish("own.stream", "2".getBytes());
        nats.client().keyValue("own").put("a", "1".getBytes());
        nats.client().keyValue("own").put("b", "2".getBytes());
    }

    @ParameterizedTest
    @ValueSource(classes = {Core.class, Parallel.class, Streamed.class, Keys.class, Service.class})
    void shouldStopWhenTheMethodHasReturned(Class<?> listener) throws Exception {
        // given
        NatsListenerContainer container = start(listener);

        // when
        send();

        // then
        await().until(() -> !STATES.isEmpty());
        assertThat(STATES).containsExactly(ListenerState.STOPPING);
        assertThat(container.getState()).isEqualTo(ListenerState.STOPPING);
        goOn.countDown();
        await().until(() -> container.getState() == ListenerState.STOPPED);
        assertThat(interrupted).isFalse();
        assertThat(STATES).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(classes = {Core.class, Streamed.class, Keys.class})
    void shouldStartAgainWhenTheMethodAskedForBoth(Class<?> listener) throws Exception {
        // given
        NatsListenerContainer container = start(listener);
        AtomicInteger calls = new AtomicInteger();
        action = own -> {
            if (calls.incrementAndGet() == 1) {
                own.registry().stop("own");
                own.registry().start("own");
            }
        };
        goOn.countDown();

        // when
        send();

        // then
        await().until(() -> calls.get() >= 1 && container.getState() == ListenerState.RUNNING);
        nats.client().flush(LIMIT);
        await().until(() -> {
            send();
            return calls.get() >= 2;
        });
    }

    @Test
    void shouldGoOnWhenTheMethodPausesAndResumes() throws Exception {
        // given
        start(Core.class);
        action = own -> {
            own.registry().pause("own");
            own.registry().resume("own");
        };
        goOn.countDown();

        // when
        send();

        // then
        await().until(() -> {
            send();
            return STATES.size() >= 2;
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Core.class, Streamed.class})
    void shouldCloseTheApplicationWithoutWaitingForItself(Class<?> listener) throws Exception {
        // given
        start(listener);
        action = ListenerContext::close;

        // when
        send();

        // then
        await().until(() -> !context.context().isActive());
        assertThat(interrupted).isFalse();
    }
}
