package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Empty tables, an outbox, and the stream OUT with the subjects {@code out.>}. */
abstract class OutboxFixture {
    /** As a poll interval or a lease, it shows that a test does not depend on it. */
    static final Duration NEVER = Duration.ofHours(1);

    static final Duration OFTEN = Duration.ofMillis(10);

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final List<OutboxRelay> relays = new ArrayList<>();

    HikariDataSource pool;
    /** Outside of the pool and its transactions. */
    JdbcTemplate operator;

    TransactionTemplate transaction;
    OutboxDatabase database;
    NatsConnectionFactory connections;
    JdbcOutbox outbox;
    TransactionalPublisher publisher;
    JetStreamManagement streams;

    abstract String url();

    @BeforeEach
    void createOutbox() throws Exception {
        pool = new HikariDataSource();
        pool.setJdbcUrl(url());
        pool.setMinimumIdle(1);
        pool.setAutoCommit(false); // the harder case: nothing commits by accident
        operator = new JdbcTemplate(new DriverManagerDataSource(url()));
        JdbcTransactionManager manager = new JdbcTransactionManager(pool);
        transaction = new TransactionTemplate(manager);
        database = new OutboxDatabase(pool, manager);
        operator.execute("DROP TABLE IF EXISTS nats_outbox, nats_outbox_lease, nats_inbox");
        database.createTables();
        connections = nats.connectionFactory();
        outbox = new JdbcOutbox(database, connections, SendObservations.NONE);
        publisher = publisherOf(outbox);
        streams = connections.getConnection().jetStreamManagement();
        for (String stream : streams.getStreamNames()) {
            streams.deleteStream(stream);
        }
        streams.addStream(stream("OUT", "out.>").build());
    }

    @AfterEach
    void closeOutbox() throws InterruptedException {
        relays.forEach(OutboxRelay::stop);
        connections.getConnection().close();
        pool.close();
    }

    static StreamConfiguration.Builder stream(String name, String subject) {
        return StreamConfiguration.builder().name(name).subjects(subject).storageType(StorageType.Memory);
    }

    static TransactionalPublisher publisherOf(JdbcOutbox outbox) {
        return TransactionalPublisher.withOutbox(outbox, new PayloadConverters());
    }

    OutboxRelay startRelay(Duration pollInterval) {
        return startRelay(outbox, new RelaySettings(pollInterval, NEVER, LIMIT));
    }

    OutboxRelay startRelay(JdbcOutbox of, RelaySettings settings) {
        OutboxRelay relay = new OutboxRelay(of, settings, TraceScope.NONE);
        relays.add(relay);
        relay.start();
        return relay;
    }

    void inTransaction(Runnable work) {
        transaction.executeWithoutResult(status -> work.run());
    }

    void awaitWaiting(long rows) {
        await().until(() -> outbox.backlog().waiting().count(), count -> count == rows);
    }

    List<MessageInfo> messages(String stream) throws Exception {
        List<MessageInfo> messages = new ArrayList<>();
        long last = streams.getStreamInfo(stream).getStreamState().getLastSequence();
        for (long sequence = 1; sequence <= last; sequence++) {
            messages.add(streams.getMessage(stream, sequence));
        }
        return messages;
    }

    List<String> stored(String stream) throws Exception {
        return messages(stream).stream()
                .map(message -> message.getData() == null ? "" : new String(message.getData(), UTF_8))
                .toList();
    }
}
