package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.outbox.OutboxRelay;
import dev.natsbroker.spring.partition.PartitionLookup;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.NUID;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** A release gives a stream and its listener a subject, while an old instance runs. */
@Tag("full")
class AddedSubjectTest {
    private final String name = "ADDED" + NUID.nextGlobal();
    private final ManualScheduler time = new ManualScheduler();
    private final Queue<String> handled = new ConcurrentLinkedQueue<>();
    private final List<AnnotationConfigApplicationContext> instances = new ArrayList<>();

    record Billing(Queue<String> handled) {
        @JetStreamListener(id = "billing", stream = "${name}", consumer = "billing")
        void bill(String event) {
            handled.add(event);
        }
    }

    /** Runs when the outbox begins to publish, long before the listeners start. */
    record EarlyWork(Runnable work) implements SmartLifecycle {
        @Override
        public void start() {
            work.run();
        }

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }

        @Override
        public int getPhase() {
            return OutboxRelay.PHASE;
        }
    }

    private String subject(String event) {
        return "of" + name + "." + event;
    }

    private AnnotationConfigApplicationContext release(boolean isPartitioned, String... events) {
        var context = new AnnotationConfigApplicationContext();
        String stream = "nats.jetstream.streams." + name + ".";
        String subjects = Stream.of(events).map(this::subject).collect(Collectors.joining(","));
        Applications.properties(TestServer.shared())
                .and("name=" + name, "nats.jetstream.provision=update", "nats.jetstream.listener.provision=update")
                .and(stream + "subjects=" + subjects, stream + "storage=memory")
                .and("nats.jetstream.listeners.billing.subjects=" + subjects)
                .and(isPartitioned ? Stream.of(stream + "partitions=1") : Stream.empty())
                .applyTo(context);
        context.registerBean(Billing.class, () -> new Billing(handled));
        context.registerBean(ManualScheduler.class, () -> time);
        context.register(NatsAutoConfiguration.class);
        instances.add(context);
        return context;
    }

    private void passTimeUntil(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(100)).until(() -> {
            time.advance(PartitionLookup.INTERVAL);
            return condition.call();
        });
    }

    @AfterEach
    void stopAll() {
        instances.forEach(AnnotationConfigApplicationContext::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHandleWhatIsPublishedBeforeTheListenerStarts(boolean isPartitioned) {
        release(isPartitioned, "placed").refresh();
        var next = release(isPartitioned, "placed", "paid");
        Runnable publish = () -> {
            next.getBean(JetStreamOperations.class).publish(subject("paid"), "paid");
            next.getBean(JetStreamOperations.class).publish(subject("placed"), "placed");
            await().until(() -> handled.contains("placed"));
        };
        next.registerBean(EarlyWork.class, () -> new EarlyWork(publish));

        next.refresh();

        await().untilAsserted(() -> assertThat(handled).containsExactly("placed", "paid"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPutBackASubjectThatASimultaneousUpdateHasUndone(boolean isPartitioned) throws Exception {
        var old = release(isPartitioned, "placed");
        old.refresh();
        JetStreamManagement streams = old.getBean(Connection.class).jetStreamManagement();
        String stream = isPartitioned ? name + "-0" : name;
        StreamConfiguration outdated = streams.getStreamInfo(stream).getConfiguration();
        release(isPartitioned, "placed", "paid").refresh();

        streams.updateStream(outdated);

        passTimeUntil(
                () -> streams.getStreamInfo(stream).getConfiguration().toJson().contains(subject("paid")));
    }

    /** Its relay takes over the outbox rows of the new release. */
    @Test
    void shouldLetAnOldInstancePublishItToPartitions() {
        var old = release(true, "placed");
        old.refresh();
        release(true, "placed", "paid").refresh();

        passTimeUntil(() -> {
            old.getBean(NatsOperations.class).publish(subject("paid"), "paid");
            return handled.contains("paid");
        });
    }
}
