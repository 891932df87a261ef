package dev.natsbroker.starter;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.JetStreamOperations;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Instances of several releases of one application, with a stream of their own, and a record of what they publish and handle. */
final class Deployment implements AutoCloseable {
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final int KEYS = 3;

    /**
     * One release. Its messages have the subjects {@code ${root}.<key>.<event>}.
     *
     * @param events those for which its listener has a method
     * @param properties may begin with {@code stream.} or {@code listener.}, for those of its stream and its listener
     */
    record Release(Class<? extends Receiver> listener, List<String> events, List<String> properties) {
        static Release of(String... events) {
            return new Release(OneMethod.class, List.of(events), List.of());
        }

        Release with(String... more) {
            return new Release(
                    listener,
                    events,
                    Stream.concat(properties.stream(), Stream.of(more)).toList());
        }

        Release with(Class<? extends Receiver> other) {
            return new Release(other, events, properties);
        }
    }

    /** A message, numbered in the order of publishing. */
    record Event(int number, String key, String name) {
        static Event of(Message message) {
            List<String> tokens = List.of(message.getSubject().split("\\.", -1));
            return new Event(Integer.parseInt(message.getHeaders().getFirst("Number")), tokens.get(1), tokens.get(2));
        }
    }

    record Call(Release release, Event event) {}

    abstract static class Receiver {
        @Autowired
        Release release;

        @Autowired
        Calls calls;

        /** What this release publishes. */
        Object payload() {
            return "order";
        }

        /** Fails some first deliveries, so that a consumer without an order lets later messages overtake them. */
        void handle(Message message) {
            Event event = Event.of(message);
            if (event.number() % 7 == 0 && message.metaData().deliveredCount() == 1) {
                throw new IllegalStateException("Not yet");
            }
            calls.all().add(new Call(release, event));
        }
    }

    record Calls(Queue<Call> all) {}

    static class OneMethod extends Receiver {
        @JetStreamListener(id = "billing", stream = "${name}", consumer = "billing")
        void on(Message message) {
            handle(message);
        }
    }

    private final String name = "DEPLOYED" + NAMES.incrementAndGet();
    private final String root = name.toLowerCase(Locale.ROOT);
    private final List<ConfigurableApplicationContext> instances = new ArrayList<>();
    private final Set<String> askedFor = new TreeSet<>();
    private final List<Event> published = new CopyOnWriteArrayList<>();
    private final Calls calls = new Calls(new ConcurrentLinkedQueue<>());

    /** Starts an instance while the newest one publishes, and then lets it publish. */
    void start(Release release) {
        CompletableFuture<?> traffic = instances.isEmpty() ? CompletableFuture.completedFuture(null) : publish();
        try {
            instances.add(run(release));
        } finally {
            traffic.join();
        }
        askedFor.addAll(release.events());
        publish().join();
    }

    /** Stops the oldest instance while the newest one publishes, which then goes on alone. */
    void stopOldest() {
        CompletableFuture<?> traffic = publish();
        instances.remove(0).close();
        traffic.join();
        publish().join();
    }

    /** Stops the newest instance, as a rollback does. The one before it then publishes. */
    void stopNewest() {
        instances.remove(instances.size() - 1).close();
        publish().join();
    }

    private ConfigurableApplicationContext run(Release release) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        String subjects =
                release.events().stream().map(event -> root + ".{id}." + event).collect(Collectors.joining(","));
        Applications.properties(TestServer.shared())
                .and("name=" + name, "nats.jetstream.provision=update")
                .and("nats.jetstream.streams." + name + "_DEAD.subjects=dead." + root)
                .and(expand(List.of(
                        "stream.subjects=${root}.>",
                        "stream.storage=memory",
                        "listener.provision=update",
                        "listener.startup-failure-policy=stop",
                        "listener.retry.initial-delay=20ms",
                        "listener.dead-letter-subject=dead.${root}")))
                .and(expand(
                        release.listener() == OneMethod.class ? List.of("listener.subjects=" + subjects) : List.of()))
                .and(expand(release.properties()))
                .applyTo(context);
        context.registerBean(Release.class, () -> release);
        context.registerBean(Calls.class, () -> calls);
        context.register(release.listener(), NatsAutoConfiguration.class);
        context.refresh();
        return context;
    }

    private Stream<String> expand(List<String> properties) {
        return properties.stream()
                .map(property -> property.replaceFirst("^stream\\.", "nats.jetstream.streams." + name + ".")
                        .replaceFirst("^listener\\.", "nats.jetstream.listeners.billing.")
                        .replace("${root}", root));
    }

    /** Publishes, for each key, every event that a release has asked for so far. */
    private CompletableFuture<?> publish() {
        JetStreamOperations jetStream = newest(JetStreamOperations.class);
        Object payload = newest(Receiver.class).payload();
        return CompletableFuture.runAsync(() -> {
            for (int i = 0; i < KEYS; i++) {
                for (String each : askedFor) {
                    Event event = new Event(published.size() + 1, "k" + i, each);
                    jetStream
                            .to(root + "." + event.key() + "." + each)
                            .key(event.key())
                            .header("Number", Integer.toString(event.number()))
                            .payload(payload)
                            .publish();
                    published.add(event);
                }
            }
        });
    }

    private <T> T newest(Class<T> bean) {
        return instances.get(instances.size() - 1).getBean(bean);
    }

    List<Event> published() {
        return published;
    }

    Collection<Call> calls() {
        return calls.all();
    }

    /** In the order in which they were first handled. */
    List<Event> handled() {
        return calls().stream().map(Call::event).distinct().toList();
    }

    /** Whether a running instance has a method for it. */
    boolean canHandle(Event event) {
        return instances.stream()
                .anyMatch(instance -> instance.getBean(Release.class).events().contains(event.name()));
    }

    /** The messages that the consumers have yet to deliver, or that are not acknowledged. */
    long unfinished() {
        return newest(JetStreamOperations.class).execute(connection -> {
            JetStreamManagement jetStream = connection.jetStreamManagement();
            long sum = 0;
            for (String stream : jetStream.getStreamNames()) {
                if (stream.matches(name + "(-.*)?")) {
                    ConsumerInfo consumer = jetStream.getConsumerInfo(stream, "billing");
                    sum += consumer.getNumPending() + consumer.getNumAckPending();
                }
            }
            return sum;
        });
    }

    long deadLetters() {
        return messagesIn(name + "_DEAD");
    }

    /** The messages of the stream, or of all its partitions. */
    long stored() {
        return messagesIn(name + "(-.*)?");
    }

    private long messagesIn(String names) {
        return newest(JetStreamOperations.class)
                .execute(connection -> connection.jetStreamManagement().getStreams())
                .stream()
                .filter(stream -> stream.getConfiguration().getName().matches(names))
                .mapToLong(stream -> stream.getStreamState().getMsgCount())
                .sum();
    }

    @Override
    public void close() {
        instances.forEach(ConfigurableApplicationContext::close);
    }
}
