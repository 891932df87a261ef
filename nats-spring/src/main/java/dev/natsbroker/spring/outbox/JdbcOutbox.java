package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.InterceptedMessage;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.observation.NatsObservation;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.outbox.table.NewRow;
import dev.natsbroker.spring.outbox.table.Tables;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.transaction.DeferredMessages;
import dev.natsbroker.spring.transaction.MessageLimits;
import dev.natsbroker.spring.transaction.Outbox;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Writes messages to the table {@code nats_outbox} on the connection of the caller's transaction, or else in a transaction of its own. An
 * {@link OutboxRelay} publishes them. Thread-safe.
 *
 * <p>A message that is added after its transaction has ended, as by a {@code @TransactionalEventListener}, is committed by itself on that
 * transaction's connection. If that fails, it waits in memory until it can be written.
 *
 * <p>The messages of one key are published in the order in which they were added, if one transaction added them, or if the earlier one had
 * committed when the later one was added. Otherwise either may come first.
 *
 * @since 0.4.0
 */
public final class JdbcOutbox implements Outbox {
    private final OutboxDatabase database;
    private final NatsConnectionFactory connections;
    private final MessageLimits limits;
    private final SendObservations observations;
    private final RowWriter writer;
    private final Map<Tables, OutboxRows> rows = new ConcurrentHashMap<>();
    private volatile SendInterceptors interceptors = SendInterceptors.NONE;

    /**
     * Creates an outbox for the messages of one connection.
     *
     * @param observations observe the writing of each message, which is stored with the trace headers that they add
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public JdbcOutbox(OutboxDatabase database, NatsConnectionFactory connections, SendObservations observations) {
        this.database = database;
        this.writer = new RowWriter(database, this::rowsOf);
        this.connections = connections;
        this.limits = new MessageLimits(connections);
        this.observations = observations;
    }

    /**
     * Sets the interceptors for the messages that have not passed those of a publisher or listener.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void useSendInterceptors(SendInterceptors interceptors) {
        this.interceptors = interceptors;
    }

    @Override
    public void add(String key, Message message) {
        Message checked = DeferredMessages.of(message.getSubject(), message.getHeaders(), message.getData());
        Message own = message instanceof InterceptedMessage ? checked : InterceptedMessage.of(checked, interceptors);
        Headers headers = Objects.requireNonNull(own.getHeaders());
        observations
                .of(NatsObservation.PUBLISH, own.getSubject(), null, headers)
                .observe(() -> {
                    Phase phase = database.phase();
                    // Afterwards Spring would only log the exception, whereas the relay parks the row.
                    if (!phase.isAfterCompletion()) {
                        limits.requireFitsStream(own, 0);
                    }
                    writer.write(NewRow.of(key, own), phase);
                });
    }

    /**
     * Counts the rows, of all tenants.
     *
     * @throws RuntimeException if one of the databases cannot be read
     */
    public Backlog backlog() {
        unavailableTenants().forEach((name, cause) -> {
            throw unreadable(name, cause);
        });
        return databases().entrySet().stream()
                .map(each -> backlogOf(each.getKey(), each.getValue()))
                .reduce(Backlog::plus)
                .orElseThrow();
    }

    private static Backlog backlogOf(String name, OutboxRows rows) {
        try {
            return rows.backlog();
        } catch (RuntimeException e) {
            throw name.equals(Databases.DEFAULT) ? e : unreadable(name, e);
        }
    }

    private static NatsException unreadable(String tenant, RuntimeException cause) {
        return new NatsException(
                "The outbox of the tenant '" + tenant + "' cannot be read: " + cause.getMessage(), cause);
    }

    /**
     * Returns the rows of each database: first {@code default}, then those of the {@linkplain OutboxTenants tenants}, by name.
     *
     * @since 0.5.0
     */
    public Map<String, OutboxRows> databases() {
        Map<String, OutboxRows> all = new LinkedHashMap<>();
        database.databases().all().forEach((name, tables) -> all.put(name, rowsOf(tables)));
        return all;
    }

    /**
     * Returns why the databases of some named tenants are missing from {@link #databases}. They are tried again at each poll.
     *
     * @since 0.5.0
     */
    public Map<String, RuntimeException> unavailableTenants() {
        return database.databases().failures();
    }

    /** Returns up to {@code limit} parked messages of the default database, the oldest first. */
    public List<ParkedMessage> parked(int limit) {
        return defaultRows().parked(limit);
    }

    /** Has a parked message of the default database published again; returns false if none has this id. */
    public boolean retry(long id) {
        return defaultRows().retry(id);
    }

    /** Deletes a parked message of the default database, so that its key continues; returns false if none has this id. */
    public boolean discard(long id) {
        return defaultRows().discard(id);
    }

    /**
     * Identifies the default database's table within this process; null if it is in memory. May contain a password.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public @Nullable String persistentLocation() {
        return database.isInMemory() ? null : database.location();
    }

    private OutboxRows defaultRows() {
        return rowsOf(database.tables());
    }

    private OutboxRows rowsOf(Tables tables) {
        return rows.computeIfAbsent(tables, absent -> new OutboxRows(absent, connections.getClock()));
    }

    /** Lets go of a database that is no longer relayed. */
    void forget(OutboxRows gone) {
        rows.remove(gone.tables());
    }

    OutboxDatabase database() {
        return database;
    }

    NatsConnectionFactory connections() {
        return connections;
    }

    Wakeup wakeup() {
        return defaultRows().wakeup();
    }
}
