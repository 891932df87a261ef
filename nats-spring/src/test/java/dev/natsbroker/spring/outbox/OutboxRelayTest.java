package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.BRIEF;
import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.FixedConnectionFactory;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.observation.SendContext;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.outbox.table.Columns;
import dev.natsbroker.spring.outbox.table.RelayLease;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import dev.natsbroker.spring.topology.PartitionProvisioning;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.StorageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;

/** What does not depend on the kind of database. */
@Tag("full")
class OutboxRelayTest extends OutboxFixture {
    @RegisterExtension
    final LogCapture log = new LogCapture();

    @Override
    String url() {
        return "jdbc:h2:mem:relay;LOCK_TIMEOUT=60000";
    }

    /** The test answers in place of a stream. */
    private Subscription slowStream() throws Exception {
        return connections.getConnection().subscribe("slow");
    }

    private void acknowledge(Message message) {
        connections.getConnection().publish(message.getReplyTo(), "{\"stream\":\"SLOW\",\"seq\":1}".getBytes(UTF_8));
    }

    private void awaitLog(String text) {
        await().ignoreExceptions().until(() -> log.lines().stream().anyMatch(line -> line.contains(text)));
    }

    @Test
    void shouldRepeatARowWithAnUnknownOutcomeBeforeTheNextOfItsKey() throws Exception {
        // given
        Subscription slow = slowStream();
        publisher.publish("slow", "1");
        publisher.publish("slow", "2");

        // when
        startRelay(outbox, new RelaySettings(OFTEN, NEVER, BRIEF));

        // then
        Message first = slow.nextMessage(LIMIT);
        Message second = slow.nextMessage(LIMIT);
        assertThat(second.getData()).asString().isEqualTo("1");
        assertThat(second.getHeaders().get("Nats-Msg-Id"))
                .hasSize(1)
                .isEqualTo(first.getHeaders().get("Nats-Msg-Id"));
    }

    @Test
    void shouldPublishOtherKeysWhileOneAwaitsItsAcknowledgement() throws Exception {
        // given
        Subscription slow = slowStream();
        publisher.publish("slow", "1");
        publisher.publish("slow", "2");
        startRelay(outbox, new RelaySettings(NEVER, NEVER, NEVER));
        Message first = slow.nextMessage(LIMIT);

        // when
        publisher.publish("out.a", "other key");
        awaitWaiting(2);
        acknowledge(first);

        // then
        Message second = slow.nextMessage(LIMIT);
        assertThat(second.getData()).asString().isEqualTo("2");
        acknowledge(second);
        awaitWaiting(0);
    }

    @Test
    void shouldServeOtherKeysBesideOneThatFillsBatches() throws Exception {
        // given
        int rows = Batch.MAX_ROWS + 1;
        inTransaction(() -> {
            IntStream.range(0, rows).forEach(i -> publisher.publish("nowhere", "failing"));
            IntStream.range(0, rows).forEach(i -> publisher.publish("out.busy", "busy"));
            IntStream.range(0, 10).forEach(i -> publisher.publish("out." + i, "quiet"));
        });

        // when
        startRelay(NEVER);

        // then
        awaitWaiting(rows);
        assertThat(stored("OUT")).hasSize(rows + 10).endsWith("busy");
        awaitLog("will be tried again");
    }

    @Test
    void shouldPollAndPruneByTheClockOfItsConnection() {
        // given
        ManualScheduler time = new ManualScheduler();
        JdbcOutbox timed = new JdbcOutbox(
                database,
                new FixedConnectionFactory(connections.getConnection(), NatsClock.of(time)),
                SendObservations.NONE);
        JdbcInbox inbox = new JdbcInbox(timed);
        InboxPruner pruner = new InboxPruner(inbox, Duration.ofDays(1));
        startRelay(timed, new RelaySettings(NEVER, NEVER.multipliedBy(1000), LIMIT));
        pruner.start();

        try {
            for (int round = 0; round < 3; round++) {
                // when
                publisher.publish("out.a", "of another instance");
                operator.update(
                        "INSERT INTO nats_inbox VALUES (?, '', '', DATE '2000-01-01')", (Object) Columns.digest("old"));

                // then
                await().until(() -> {
                    time.advance(NEVER);
                    return outbox.backlog().waiting().count() + inbox.rows().count() == 0;
                });
            }
        } finally {
            pruner.stop();
        }
    }

    @Test
    void shouldKeepTheOrderWhileItsStreamGetsPartitions() throws Exception {
        // given
        Connection deployment = nats.connect();
        List<String> sent = new ArrayList<>();
        startRelay(OFTEN);

        // when
        for (int count : List.of(1, 2, 4)) {
            Partitioning wanted = new Partitioning("OUT", count, null, List.of("out.>"));
            Runnable commit = () -> IntStream.range(0, 100).forEach(i -> {
                sent.add(i % 4 + ":" + sent.size());
                publisher.publish("out." + i % 4, sent.get(sent.size() - 1));
            });
            inTransaction(commit);
            new PartitionProvisioning(deployment, JetStreamOptions.defaultOptions(), Provision.UPDATE)
                    .provision(wanted.declare(stream("OUT", "out.>").build()), wanted);
            inTransaction(commit);
        }

        // then
        awaitWaiting(0);
        List<String> stored = new ArrayList<>();
        for (String stream : List.of("OUT", "OUT-0", "OUT-1", "OUT-2", "OUT-3")) {
            stored.addAll(stored(stream));
        }
        Comparator<String> byKey = Comparator.comparing(text -> text.charAt(0));
        assertThat(stored.stream().sorted(byKey))
                .containsExactlyElementsOf(sent.stream().sorted(byKey).toList());
        assertThat(log.lines()).noneMatch(line -> line.contains("will be tried again"));
    }

    @Test
    void shouldBoundABatchInBytes() {
        List<OutboxTable.Entry> entries = IntStream.range(0, 20)
                .mapToObj(i -> new OutboxTable.Entry(i, i, Batch.MAX_BYTES / 2, false))
                .toList();

        assertThat(Batch.of(entries, Batch.MAX_ROWS).ids()).containsExactly(0L, 1L);
        assertThat(Batch.of(entries, Batch.MAX_ROWS).nextKeyHash()).hasValue(2);
    }

    @Test
    void shouldSendNothingMoreWhenTheLeaseHasRunOut() throws Exception {
        // given
        publisher.publish("out.a", "1");
        publisher.publish("out.a", "2");
        OutboxTable table = new OutboxTable(database.tables());
        Outcomes outcomes = new Outcomes(table, new Wakeup(), NatsClock.system());
        AtomicInteger checks = new AtomicInteger();

        // when
        new Round(
                        table.load(List.of(1L, 2L)),
                        new RowPublisher(connections.producerOf(connections.getConnection()), LIMIT, TraceScope.NONE),
                        outcomes,
                        () -> checks.getAndIncrement() == 0)
                .run(NatsClock.system());
        outcomes.awaitLate(LIMIT);

        // then
        assertThat(stored("OUT")).containsExactly("1");
    }

    @Test
    void shouldNotRepeatARowWhoseDeletionFailed() throws Exception {
        // given
        Subscription slow = slowStream();
        publisher.publish("slow", "1");
        startRelay(OFTEN);
        Message first = slow.nextMessage(LIMIT);

        // when
        operator.execute("ALTER TABLE nats_outbox RENAME TO away");
        acknowledge(first);
        awaitLog("relay has failed");
        operator.execute("ALTER TABLE away RENAME TO nats_outbox");
        publisher.publish("slow", "2");

        // then
        Message second = slow.nextMessage(LIMIT);
        assertThat(second.getData()).asString().isEqualTo("2");
        acknowledge(second);
        awaitWaiting(0);
    }

    @Test
    void shouldAcceptAndCheckMessagesWithoutAConnection() throws Exception {
        // given
        streams.addStream(stream("KEPT", "kept").storageType(StorageType.File).build());
        startRelay(OFTEN);
        nats.stop();

        // when
        try {
            publisher.publish("kept", "1");
            assertThatThrownBy(() -> publisher.publish("kept", new byte[1024 * 1024]))
                    .isInstanceOf(PayloadTooLargeException.class);
        } finally {
            nats.restart();
        }

        // then
        awaitWaiting(0);
        assertThat(stored("KEPT")).containsExactly("1");
    }

    @Test
    void shouldWorkWithOneConnectionAndPublishTheLastCommitsAtTheStop() throws Exception {
        // given
        pool.setMaximumPoolSize(1);
        OutboxRelay relay = startRelay(NEVER);

        // when
        inTransaction(() -> publisher.publish("out.a", "last"));
        relay.stop();

        // then
        await().untilAsserted(() -> assertThat(stored("OUT")).containsExactly("last"));
        await().until(new RelayLease(database.tables(), NEVER, System::nanoTime)::acquire);
    }

    @Test
    void shouldStoreTheCallersTraceAndCountItsBytes() throws Exception {
        // given
        AtomicInteger spans = new AtomicInteger();
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new ObservationHandler<SendContext>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof SendContext;
            }

            @Override
            public void onStart(SendContext context) {
                context.getSetter().set(context.getCarrier(), "traceparent", "span-" + spans.incrementAndGet());
                context.getSetter().set(context.getCarrier(), "baggage", "x".repeat(1000));
            }
        });
        JdbcOutbox traced = new JdbcOutbox(database, connections, new SendObservations(registry, null, "default"));
        TransactionalPublisher tracedPublisher = publisherOf(traced);

        // when
        tracedPublisher.publish("out.a", "1");
        startRelay(traced, new RelaySettings(NEVER, NEVER, LIMIT));

        // then
        awaitWaiting(0);
        assertThat(messages("OUT").get(0).getHeaders().get("traceparent")).containsExactly("span-1");
        assertThatThrownBy(() -> tracedPublisher.publish("out.a", new byte[1024 * 1024 - 500]))
                .isInstanceOf(PayloadTooLargeException.class);
    }

    @Test
    void shouldRefuseATransactionOfAnotherDatabase() {
        TransactionTemplate other =
                new TransactionTemplate(new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:other")));

        assertThatThrownBy(() -> other.executeWithoutResult(status -> publisher.publish("out.a", "1")))
                .isInstanceOf(IllegalTransactionStateException.class);
    }
}
