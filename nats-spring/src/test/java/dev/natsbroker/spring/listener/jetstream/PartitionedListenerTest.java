package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.awaitLatch;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.bytes;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.Redrive;
import dev.natsbroker.spring.core.RedriveStatus;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.topology.PartitionProvisioning;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfoOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class PartitionedListenerTest {
    private static final int COUNT = 12;

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final Partitioning stream =
            new Partitioning(fixture.stream(), COUNT, "customer", List.of(fixture.subject("{customer}")));
    private final StreamConfiguration declared = stream.declare(fixture.streamConfiguration());
    private final List<String> handled = new CopyOnWriteArrayList<>();
    private final JetStreamMessageHandler noting = (message, ack) -> handled.add(text(message));

    private void createPartitions() {
        new PartitionProvisioning(fixture.connection(), JetStreamOptions.defaultOptions(), Provision.CREATE)
                .provision(declared, stream);
    }

    private String keyIn(int partition) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "k" + i)
                .filter(key -> stream.partitionOf(key) == partition)
                .findFirst()
                .orElseThrow();
    }

    private void publishTo(int partition, String key, String payload) throws Exception {
        fixture.connection().jetStream().publish(stream.prefixOf(partition) + fixture.subject(key), bytes(payload));
    }

    /** Publishes to each partition, and returns the payloads. */
    private List<String> publishRounds(int first, int rounds) throws Exception {
        List<String> payloads = new ArrayList<>();
        for (int i = first * COUNT; i < (first + rounds) * COUNT; i++) {
            payloads.add(i % COUNT + ":" + i / COUNT);
            publishTo(i % COUNT, keyIn(i % COUNT), i % COUNT + ":" + i / COUNT);
        }
        return payloads;
    }

    private void awaitInOrder(List<String> published) {
        await().until(() -> handled.size() >= published.size());
        assertThat(byPartition(handled)).isEqualTo(byPartition(published));
    }

    private static Map<String, List<String>> byPartition(List<String> payloads) {
        return payloads.stream().collect(Collectors.groupingBy(payload -> payload.split(":", -1)[0]));
    }

    private ConsumerSettings.Builder byCustomer() {
        return fixture.consumerSettings().filterSubjects(fixture.subject("*")).orderByToken(2);
    }

    private ListenerSettings.Builder withDeadLetters() throws Exception {
        fixture.management()
                .addStream(StreamConfiguration.builder()
                        .name("D" + fixture.stream())
                        .subjects(fixture.deadLetters() + ".>")
                        .storageType(StorageType.Memory)
                        .build());
        return fixture.settings().deadLetterSubject(fixture.deadLetters() + ".{stream}.{consumer}");
    }

    private Set<String> deadLetterSubjects() throws Exception {
        return fixture.management()
                .getStreamInfo("D" + fixture.stream(), StreamInfoOptions.allSubjects())
                .getStreamState()
                .getSubjectMap()
                .keySet();
    }

    private String deadLetterSubject(String streamName) {
        return fixture.deadLetters() + "." + streamName + "." + fixture.consumer();
    }

    private RedriveStatus redriveAsPlainStream() {
        return new JetStreamTemplate(nats.connectionFactory(), new PayloadConverters())
                .redrive("D" + fixture.stream(), Redrive.matching(deadLetterSubject(fixture.stream())));
    }

    @Test
    void shouldCreateADeclaredStreamAndKeepTheOrderOfEachKey() throws Exception {
        StreamListenerContainer listener = fixture.container(
                nats.connectionFactory(), byCustomer(), fixture.settings().concurrency(4), noting);
        listener.setStreamDefinitions(name -> declared);
        listener.start();

        awaitInOrder(publishRounds(0, 10));

        assertThat(fixture.management().getStreamNames())
                .containsAll(stream.streams())
                .doesNotContain(fixture.stream());
        assertThat(listener.getJetStreamState().consuming()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(DeliveryMode.class)
    void shouldFindAStreamThatAppearsLaterAndReplayAllPartitions(DeliveryMode mode) throws Exception {
        StreamListenerContainer listener =
                fixture.start(fixture.consumerSettings().mode(mode), fixture.settings(), noting);
        assertThat(listener.getProblem()).contains("does not exist");
        createPartitions();
        List<String> published = publishRounds(0, 3);
        awaitInOrder(published);
        await().until(() -> listener.getProblem() == null);

        handled.clear();
        listener.replayFrom(Instant.EPOCH);

        awaitInOrder(published);
    }

    @Test
    void shouldSumTheLagWhilePaused() throws Exception {
        createPartitions();
        StreamListenerContainer listener = fixture.start(fixture.consumerSettings(), fixture.settings(), noting);
        listener.pause();
        List<String> published = publishRounds(0, 2);

        JetStreamListenerState state = listener.getJetStreamState();

        assertThat(state.lag()).isEqualTo(2 * COUNT);
        assertThat(state.partitions()).hasSize(COUNT).containsEntry(stream.streamOf(3), 2L);
        assertThat(handled).isEmpty();
        listener.resume();
        awaitInOrder(published);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void shouldHoldThePrefetchAndAtMostOneMoreForEachOtherPartition(int prefetch) throws Exception {
        createPartitions();
        List<String> published = publishRounds(0, 20);
        AtomicInteger most = new AtomicInteger();
        AtomicReference<StreamListenerContainer> listener = new AtomicReference<>();
        listener.set(fixture.container(
                nats.connectionFactory(),
                fixture.consumerSettings(),
                fixture.settings().prefetch(prefetch),
                (message, ack) -> {
                    StreamListenerContainer own = Objects.requireNonNull(listener.get());
                    if (most.get() == 0) {
                        await().until(() -> own.getJetStreamState().inFlight() >= prefetch);
                    }
                    fixture.connection().RTT(); // lets the requests be served
                    most.accumulateAndGet(own.getJetStreamState().inFlight(), Math::max);
                    noting.onMessage(message, ack);
                }));
        Objects.requireNonNull(listener.get()).start();

        awaitInOrder(published);

        assertThat(most.get()).isBetween(prefetch, prefetch + COUNT - 1);
    }

    @Test
    void shouldGiveABusyPartitionThePrefetchAndStillServeAnother() throws Exception {
        createPartitions();
        for (int i = 0; i < 200; i++) {
            publishTo(0, keyIn(0), "busy");
        }
        CountDownLatch release = new CountDownLatch(1);
        StreamListenerContainer listener =
                fixture.start(fixture.consumerSettings(), fixture.settings().prefetch(40), (message, ack) -> {
                    awaitLatch(release);
                    // A round trip to the quiet partition, or all could be handled while its request is in transit.
                    fixture.management().getConsumerInfo(stream.streamOf(5), fixture.consumer());
                    noting.onMessage(message, ack);
                });
        await().until(() -> listener.getJetStreamState().inFlight() > 20);
        for (int i = 0; i < 3; i++) {
            publishTo(5, keyIn(5), "quiet");
        }

        release.countDown();

        await().until(() -> handled.size() == 203);
        assertThat(handled.lastIndexOf("quiet")).isLessThan(150);
    }

    @Test
    void shouldAcknowledgeEachMessageOfMixedBatchesInItsOwnPartition() throws Exception {
        createPartitions();
        publishRounds(0, 5);

        StreamListenerContainer listener = fixture.startBatch(
                fixture.consumerSettings(),
                withDeadLetters()
                        .batchSize(5 * COUNT)
                        .batchWait(Duration.ofHours(1))
                        .errorHandler((message, failure, attempts) -> new ErrorAction.Retry(Duration.ofHours(1))),
                (messages, ack) -> {
                    int failing = messages.stream()
                            .map(JetStreamFixture::text)
                            .toList()
                            .indexOf("7:2");
                    throw new BatchFailureException(Map.of(failing, new IllegalStateException("no")));
                });

        await().untilAsserted(() -> {
            for (int i = 0; i < COUNT; i++) {
                assertThat(fixture.management()
                                .getConsumerInfo(stream.streamOf(i), fixture.consumer())
                                .getAckFloor()
                                .getStreamSequence())
                        .isEqualTo(i == 7 ? 2 : 5);
            }
        });
        assertThat(listener.getSnapshot().lag()).isEqualTo(1);
    }

    @Test
    void shouldKeepAnAckFloorForEachPartition() throws Exception {
        createPartitions();
        for (String partition : stream.streams()) {
            fixture.management()
                    .createConsumer(
                            partition,
                            ConsumerConfiguration.builder()
                                    .durable(fixture.consumer())
                                    .ackPolicy(AckPolicy.All)
                                    .build());
        }
        List<String> published = publishRounds(0, 3);

        StreamListenerContainer listener =
                fixture.start(fixture.consumerSettings().provision(Provision.NONE), fixture.settings(), noting);

        awaitInOrder(published);
        await().until(() -> listener.getJetStreamState().lag() == 0);
    }

    @Test
    void shouldRecreateADeletedConsumerAndNameAMissingPartition() throws Exception {
        createPartitions();
        StreamListenerContainer listener = fixture.start(fixture.consumerSettings(), fixture.settings(), noting);

        fixture.management().deleteConsumer(stream.streamOf(2), fixture.consumer());
        fixture.management().deleteStream(stream.streamOf(0));
        publishTo(2, keyIn(2), "2:0");
        publishTo(3, keyIn(3), "3:0");

        awaitInOrder(List.of("2:0", "3:0"));
        await().untilAsserted(() -> assertThat(listener.getProblem())
                .contains("1 of 12 partitions (" + stream.streamOf(0) + ")", "is missing"));
        assertThat(listener.getSnapshot().lag()).isNull();
    }

    @Test
    void shouldFollowAStreamThatIsMadeAgainWithoutPartitions() throws Exception {
        createPartitions();
        StreamListenerContainer listener = fixture.start(fixture.consumerSettings(), fixture.settings(), noting);
        for (String partition : stream.streams()) {
            fixture.management().deleteStream(partition);
        }

        fixture.createStream().publish("a", "plain");

        awaitInOrder(List.of("plain"));
        assertThat(listener.getJetStreamState().partitions()).isEmpty();
    }

    @Test
    void shouldFailTheStartForWhatPartitionsCannotDo() throws Exception {
        createPartitions();
        fixture.management()
                .addStream(StreamConfiguration.builder()
                        .name("D" + fixture.stream())
                        .subjects(deadLetterSubject(fixture.stream()))
                        .storageType(StorageType.Memory)
                        .build());

        assertRefused(fixture.consumerSettings().orderByKey(true), fixture.settings(), "order by the token {customer}");
        assertRefused(
                fixture.consumerSettings().filterSubjects("*.*").orderByToken(1),
                fixture.settings(),
                "ordered by token 1");
        assertRefused(fixture.consumerSettings().startSequence(5), fixture.settings(), "use startTime");
        assertRefused(
                fixture.consumerSettings().deliverPolicy(DeliverPolicy.Last),
                fixture.settings(),
                "its own last message");
        assertRefused(
                fixture.consumerSettings(),
                fixture.settings().deadLetterSubject(fixture.subject("dead")),
                "need a stream without partitions");
        assertRefused(
                fixture.consumerSettings(),
                fixture.settings().deadLetterSubject(deadLetterSubject("{stream}")),
                "their stream captures only");
    }

    private void assertRefused(ConsumerSettings.Builder consumer, ListenerSettings.Builder settings, String why) {
        assertThatThrownBy(() -> fixture.start(consumer, settings, noting)).hasMessageContaining(why);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDeadLetterAMisplacedMessageAndHandleItAfterARedrive(boolean byServer) throws Exception {
        createPartitions();
        ListenerSettings.Builder settings = withDeadLetters();
        if (!byServer) { // only the listener can split a dead letter
            StreamConfiguration letters =
                    fixture.management().getStreamInfo("D" + fixture.stream()).getConfiguration();
            fixture.management()
                    .updateStream(StreamConfiguration.builder(letters)
                            .maximumMessageSize(100_000)
                            .build());
        }
        StreamListenerContainer listener = fixture.start(byCustomer(), settings, noting);

        publishTo(3, keyIn(4), "misplaced");
        publishTo(5, keyIn(4), "misplaced");

        await().untilAsserted(() -> assertThat(deadLetterSubjects())
                .containsExactlyInAnyOrder(
                        deadLetterSubject(stream.streamOf(3)), deadLetterSubject(stream.streamOf(5))));
        assertThat(handled).isEmpty();
        assertThat(listener.getMisplaced()).isEqualTo(Map.of(stream.streamOf(3), 1L, stream.streamOf(5), 1L));
        redriveAsPlainStream();
        awaitInOrder(List.of("misplaced", "misplaced"));
    }

    @Test
    void shouldNotTakeAKeyThatItsConnectionCannotDecodeForMisplaced() throws Exception {
        createPartitions();
        StreamListenerContainer listener = fixture.start(fixture.consumerSettings(), fixture.settings(), noting);

        publishTo(stream.partitionOf("Jürgen"), "Jürgen", "placed");

        awaitInOrder(List.of("placed"));
        assertThat(listener.getMisplaced()).isEmpty();
    }

    @Test
    void shouldKeepAMisplacedMessageThatCannotBecomeADeadLetter() throws Exception {
        createPartitions();
        StreamListenerContainer listener = fixture.start(byCustomer(), fixture.settings(), noting);

        publishTo(3, keyIn(4), "misplaced");

        await().until(() -> listener.getJetStreamState().nacked() == 1);
        assertThat(listener.getJetStreamState().terminated()).isZero();
        assertThat(listener.getJetStreamState().lastFailure()).contains("holds up later messages");
        assertThat(handled).isEmpty();
    }

    @Test
    void shouldHandleAndCountAMisplacedMessageWithoutAnOrder() throws Exception {
        createPartitions();
        StreamListenerContainer listener = fixture.start(fixture.consumerSettings(), fixture.settings(), noting);

        publishTo(3, keyIn(4), "misplaced");
        publishTo(3, "not.known", "foreign");

        awaitInOrder(List.of("misplaced", "foreign"));
        assertThat(listener.getJetStreamState().misplaced()).isEqualTo(1);
    }

    @Test
    void shouldRefuseARedriveThatWouldTakeTheDeadLettersOfAnotherStream() throws Exception {
        createPartitions();
        withDeadLetters();
        fixture.connection().jetStream().publish(deadLetterSubject(stream.streamOf(3)), bytes("ours"));
        fixture.connection().jetStream().publish(deadLetterSubject("OTHER"), bytes("theirs"));

        assertThatThrownBy(this::redriveAsPlainStream)
                .hasMessageContainingAll("[OTHER]", deadLetterSubject(stream.streamOf(3)));
    }
}
