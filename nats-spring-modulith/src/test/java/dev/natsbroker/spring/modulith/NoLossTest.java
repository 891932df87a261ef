package dev.natsbroker.spring.modulith;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsFault;
import dev.natsbroker.test.NatsFaults;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.NUID;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.modulith.events.core.EventPublicationRepository;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Listeners, the binder and Modulith on a cluster whose leaders die, with restarts, failing handlers and unreadable payloads. Each message is handled,
 * is a dead letter, or is still in its stream, which as a work queue keeps no other. When the faults have ended, the running application finishes its
 * work, and repeats none. The seed picks the faults; the timing differs from run to run.
 *
 * <p>Each event of Modulith is stored, or is still in the registry. Even seeds configure a dead letter subject.
 */
@Tag("full")
@EmbeddedNats(servers = 3)
class NoLossTest {

    private static final int STEPS = 8;
    private static final List<String> STREAMS = List.of("WORK", "OUT", "DEAD");
    private static final Pattern ID = Pattern.compile("\"id\":\"([^\"]+)\"");

    private final NoLossApplication.Ledger ledger = new NoLossApplication.Ledger();
    private final Set<String> sent = new TreeSet<>();
    /** Those that never fail, so that no fault is a reason to give them up. */
    private final Set<String> harmless = new TreeSet<>();

    private final List<String> properties = new ArrayList<>(Wait.PROPERTIES);
    private boolean hasDeadLetters;
    private JetStreamManagement streams;
    private ConfigurableApplicationContext application;

    static LongStream seeds() {
        Long seed = Long.getLong("test.seed");
        return seed == null ? LongStream.of(1, 2) : LongStream.of(seed);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldLoseNoMessage(long seed, NatsFaults faults) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        String[] servers = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> faults.server(number).clientUri().toString())
                .toArray(String[]::new);
        hasDeadLetters = seed % 2 == 0;
        configure(servers);
        Connection nats = Nats.connect(Options.builder()
                .servers(servers)
                .maxReconnects(-1)
                .connectionTimeout(LIMIT)
                .build());
        try {
            streams = nats.jetStreamManagement();
            createStreams();
            start();
            for (int step = 0; step < STEPS; step++) {
                send(random);
                disturb(random, faults);
            }

            List<String> unfinished = awaitIdle();
            await().ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(done()).as("seed %d, harmless", seed).containsAll(harmless));
            assertThatNothingIsRepeatedWithoutAFault(random, unfinished);
            assertThatResubmittedEventsComplete();

            Set<String> accounted = new TreeSet<>();
            application.close();
            // In the order in which messages move, so that none is missed on its way.
            accounted.addAll(idsIn("WORK"));
            accounted.addAll(idsIn("DEAD"));
            accounted.addAll(done());
            assertThat(accounted).as("seed %d", seed).containsAll(sent);
            assertThat(idsIn("DEAD")).as("dead letters").doesNotHaveDuplicates();
            // The binder's results have no message ids, so they come again with their jobs.
            assertThat(idsIn("OUT"))
                    .filteredOn(id -> id.startsWith("result-"))
                    .as("results")
                    .doesNotHaveDuplicates();
        } finally {
            nats.close();
            if (application != null) {
                application.close();
            }
        }
    }

    /** Waits until the queue has only the jobs that may stay, and returns those. */
    private List<String> awaitIdle() throws Exception {
        await().ignoreExceptions()
                .pollInterval(Duration.ofMillis(250))
                .untilAsserted(() -> assertThat(idsIn("WORK"))
                        .filteredOn(id -> !mayStay(id))
                        .as("stuck")
                        .isEmpty());
        return idsIn("WORK");
    }

    /** A flux ends at its first failure, until the application restarts. Without dead letters, a work queue keeps the jobs that have failed. */
    private boolean mayStay(String id) {
        return id.startsWith("flux-") || !(hasDeadLetters || harmless.contains(id));
    }

    /** A restart repeats nothing that is finished, and a job that fails repeats no other. No timeout may run out meanwhile, as that is a fault. */
    private void assertThatNothingIsRepeatedWithoutAFault(Random random, List<String> unfinished) throws Exception {
        application.close();
        Map<String, Integer> before = Map.copyOf(ledger.successes);
        properties.addAll(Wait.PROPERTIES);
        start();
        for (ConsumerInfo consumer : streams.getConsumers("WORK")) {
            ConsumerConfiguration.Builder patient = ConsumerConfiguration.builder(consumer.getConsumerConfiguration());
            streams.updateConsumer(
                    "WORK", patient.ackWait(LIMIT.multipliedBy(2)).build());
        }

        send(random);
        send(random);
        awaitIdle();

        assertThat(done()).as("lost").containsAll(harmless);
        assertThat(ledger.successes.entrySet())
                .filteredOn(job -> !unfinished.contains(job.getKey()))
                .filteredOn(job -> job.getValue() > before.getOrDefault(job.getKey(), 1))
                .as("repeated")
                .isEmpty();
    }

    /** Spring Modulith leaves a failed publication to the application. Only such an event may be stored twice. */
    private void assertThatResubmittedEventsComplete() throws Exception {
        Set<String> incomplete = incompleteEvents();

        application.getBean(IncompleteEventPublications.class).resubmitIncompletePublications(any -> true);

        await().untilAsserted(() -> assertThat(incompleteEvents()).as("stuck").isEmpty());
        assertThat(idsIn("OUT"))
                .filteredOn(id -> id.startsWith("event ") && !incomplete.contains(id))
                .as("events")
                .doesNotHaveDuplicates();
    }

    private Set<String> incompleteEvents() {
        return application.getBean(EventPublicationRepository.class).findIncompletePublications().stream()
                .map(publication -> ((NoLossApplication.Event) publication.getEvent()).id())
                .collect(Collectors.toSet());
    }

    private void configure(String[] servers) {
        properties.addAll(List.of(
                "nats.servers=" + String.join(",", servers),
                "nats.request-timeout=2s",
                "nats.jetstream.publish-timeout=2s",
                "nats.jetstream.listener.retry-interval=200ms",
                "nats.jetstream.listener.max-attempts=2",
                "nats.jetstream.listener.retry-delay=50ms",
                "logging.level.root=off",
                "spring.datasource.url=jdbc:h2:mem:" + NUID.nextGlobal() + ";DB_CLOSE_DELAY=-1",
                "spring.modulith.events.jdbc.schema-initialization.enabled=true",
                "spring.cloud.function.definition=function;batches;flux",
                "spring.cloud.stream.binding-retry-interval=1",
                "spring.cloud.stream.default.group=app",
                "spring.cloud.stream.default.consumer.max-attempts=2",
                "spring.cloud.stream.default.consumer.back-off-initial-interval=50",
                "spring.cloud.stream.nats.default.consumer.ack-wait=3s",
                "spring.cloud.stream.nats.bindings.flux-in-0.consumer.ack-mode=auto",
                "spring.cloud.stream.bindings.batches-in-0.consumer.batch-mode=true"));
        for (String function : List.of("function", "batches", "flux")) {
            properties.add("spring.cloud.stream.bindings." + function + "-in-0.destination=work." + function);
            properties.add("spring.cloud.stream.bindings." + function + "-out-0.destination=out." + function);
        }
        if (hasDeadLetters) {
            properties.add("nats.jetstream.listener.dead-letter-subject=dead.{consumer}");
        }
    }

    private void createStreams() throws Exception {
        for (String stream : streams.getStreamNames()) {
            streams.deleteStream(stream);
        }
        for (String stream : STREAMS) {
            streams.addStream(StreamConfiguration.builder()
                    .name(stream)
                    .subjects(stream.toLowerCase(Locale.ROOT) + ".>")
                    .replicas(3)
                    .duplicateWindow(Duration.ofHours(1))
                    .retentionPolicy(stream.equals("WORK") ? RetentionPolicy.WorkQueue : RetentionPolicy.Limits)
                    .build());
        }
    }

    private void start() {
        application = new SpringApplicationBuilder(NoLossApplication.class)
                .web(WebApplicationType.NONE)
                .initializers(context -> context.getBeanFactory().registerSingleton("ledger", ledger))
                .properties(properties.toArray(String[]::new))
                .run();
    }

    private void restart() {
        application.close();
        start();
    }

    private void send(Random random) {
        for (int i = 0; i < 40; i++) {
            String way = NoLossApplication.WAYS.get(random.nextInt(NoLossApplication.WAYS.size()));
            String id = way + "-" + sent.size();
            String failures = List.of("0", "0", "0", "0", "0", "1", "99", "\"unreadable\"")
                    .get(random.nextInt(8));
            byte[] job = ("{\"id\":\"" + id + "\",\"failures\":" + failures + "}").getBytes(StandardCharsets.UTF_8);
            await().ignoreExceptions()
                    .until(() -> streams.jetStream()
                                    .publish(
                                            "work." + way,
                                            job,
                                            PublishOptions.builder()
                                                    .messageId(id)
                                                    .build())
                            != null);
            sent.add(id);
            if (failures.equals("0") && !way.equals("flux")) { // a flux ends at its first failure
                harmless.add(id);
            }
        }
    }

    private void publishEvents() {
        for (int i = 0; i < 5; i++) {
            NoLossApplication.Event event = new NoLossApplication.Event("event " + sent.size());
            application
                    .getBean(TransactionTemplate.class)
                    .executeWithoutResult(transaction -> application.publishEvent(event));
            sent.add(event.id());
        }
    }

    /** A start right after the death of a leader is a slow one. */
    private void disturb(Random random, NatsFaults faults) {
        int kind = random.nextInt(4);
        publishEvents();
        if (kind == 0) {
            restart();
            return;
        }
        int leader = faults.leaderOf(STREAMS.get(random.nextInt(STREAMS.size())));
        NatsFault away = kind == 1 ? faults.stopServer(leader) : faults.killServer(leader);
        publishEvents();
        if (kind == 3) {
            restart();
        }
        send(random);
        away.close();
    }

    /** What was handled, or whose result is stored. */
    private Set<String> done() throws Exception {
        Set<String> ids = new TreeSet<>(idsIn("OUT"));
        ids.addAll(ledger.handled);
        return ids;
    }

    private List<String> idsIn(String stream) throws Exception {
        List<String> ids = new ArrayList<>();
        try {
            for (long next = 1; ; ) {
                MessageInfo message = streams.getNextMessage(stream, next, ">");
                ID.matcher(new String(message.getData(), StandardCharsets.UTF_8))
                        .results()
                        .forEach(found -> ids.add(found.group(1)));
                next = message.getSeq() + 1;
            }
        } catch (JetStreamApiException e) {
            assertThat(e.getApiErrorCode()).as("no message found").isEqualTo(10037);
            return ids;
        }
    }
}
