package dev.natsbroker.autoconfigure;

import static dev.natsbroker.spring.Wait.await;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.release.RecordedStore;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** An instance of an application that is deployed with {@code provision: update}. It has one stream, and at most the listener {@code worker}. */
final class RecordedInstance implements AutoCloseable {
    static final String CONSUMER = "worker";

    /** What a listener has got, as {@code method payload} if it has several methods. */
    abstract static class Receiver {
        final Queue<String> calls = new ConcurrentLinkedQueue<>();
    }

    interface Request<T> {
        T send(JetStreamManagement jetStream) throws IOException, JetStreamApiException;
    }

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final AtomicLong skippedNanos = new AtomicLong();
    private final String stream;

    /** @param properties may begin with {@code stream.} or {@code listener.}, for those of its stream and its listener */
    RecordedInstance(
            RecordedStore store, String stream, @Nullable Class<? extends Receiver> listener, String... properties) {
        this.stream = stream;
        TestPropertyValues.of(store.properties())
                .and("stream=" + stream, "nats.jetstream.provision=update", "nats.jetstream.listener.provision=update")
                .and(Stream.of(properties)
                        .map(each -> each.replaceFirst("^stream\\.", "nats.jetstream.streams." + stream + ".")
                                .replaceFirst("^listener\\.", "nats.jetstream.listeners.worker.")))
                .applyTo(context);
        context.registerBean(NatsScheduler.class, SkippingScheduler::new);
        if (listener != null) {
            context.register(listener);
        }
        context.register(NatsAutoConfiguration.class);
        context.refresh();
    }

    void publish(String subject, String payload) {
        context.getBean(JetStreamOperations.class).publish(subject, payload);
    }

    <T> T ask(Request<T> request) {
        return context.getBean(JetStreamOperations.class).execute(nats -> request.send(nats.jetStreamManagement()));
    }

    ConsumerInfo consumer() {
        return ask(jetStream -> jetStream.getConsumerInfo(stream, CONSUMER));
    }

    List<String> calls() {
        return List.copyOf(context.getBean(Receiver.class).calls);
    }

    /** Waits until the consumers of the stream and its partitions have nothing left, and returns the calls of this instance. */
    List<String> awaitAllAcknowledged() {
        await().ignoreExceptions()
                .until(() -> ask(JetStreamManagement::getStreamNames).stream()
                        .filter(name -> name.matches(stream + "(-\\d+)?"))
                        .map(name -> ask(jetStream -> jetStream.getConsumerInfo(name, CONSUMER)))
                        .allMatch(info -> info.getNumPending() == 0 && info.getNumAckPending() == 0));
        return calls();
    }

    /** Moves the clock by which it tells whether something is due. */
    void skip(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }

    @Override
    public void close() {
        context.close();
    }

    private final class SkippingScheduler implements NatsScheduler {
        @Override
        public long nanoTime() {
            return NatsScheduler.system().nanoTime() + skippedNanos.get();
        }

        @Override
        public void execute(Runnable task) {
            NatsScheduler.system().execute(task);
        }

        @Override
        public void schedule(Runnable task, Duration delay) {
            NatsScheduler.system().schedule(task, delay);
        }
    }
}
