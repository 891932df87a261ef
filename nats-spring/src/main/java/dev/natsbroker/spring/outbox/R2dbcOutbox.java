package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.GrowingThreads;
import dev.natsbroker.spring.observation.NatsObservation;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.outbox.R2dbcTransactions.Insert;
import dev.natsbroker.spring.outbox.Wakeup.OwnRow;
import dev.natsbroker.spring.outbox.table.NewRow;
import dev.natsbroker.spring.outbox.table.Tables;
import dev.natsbroker.spring.transaction.MessageLimits;
import dev.natsbroker.spring.transaction.ReactiveOutbox;
import io.micrometer.observation.Observation;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import io.nats.client.Message;
import io.r2dbc.spi.Connection;
import io.r2dbc.spi.ConnectionFactory;
import io.r2dbc.spi.R2dbcException;
import io.r2dbc.spi.Result;
import io.r2dbc.spi.Wrapped;
import java.time.Duration;
import java.util.Objects;
import org.apiguardian.api.API;
import org.springframework.r2dbc.connection.ConnectionFactoryUtils;
import org.springframework.r2dbc.connection.DelegatingConnectionFactory;
import org.springframework.r2dbc.connection.TransactionAwareConnectionFactoryProxy;
import org.springframework.r2dbc.connection.lookup.AbstractRoutingConnectionFactory;
import org.springframework.r2dbc.core.binding.BindMarkers;
import org.springframework.r2dbc.core.binding.BindMarkersFactory;
import org.springframework.r2dbc.core.binding.BindMarkersFactoryResolver;
import org.springframework.transaction.IllegalTransactionStateException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Writes messages through R2DBC to the table of a {@link JdbcOutbox}, whose relay publishes them. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class R2dbcOutbox implements ReactiveOutbox, AutoCloseable {
    /** For the few steps that block. Reactor's shared pool may be full of the application's work, which can be waiting for this outbox. */
    private static final Scheduler BLOCKING =
            Schedulers.fromExecutor(new GrowingThreads(4, 200, Duration.ofMillis(100)));

    private final SendObservations observations;
    private final MessageLimits limits;
    private final R2dbcTransactions transactions;
    private final DatabaseProbe probe;
    private final boolean canRoute;
    private final String insert;

    /**
     * Proves that the factory leads to the relay's tables, which blocks.
     *
     * @throws NatsException if it does not
     */
    public R2dbcOutbox(JdbcOutbox relayed, ConnectionFactory connectionFactory, SendObservations observations) {
        ConnectionFactory factory = connectionFactory instanceof TransactionAwareConnectionFactoryProxy proxy
                ? proxy.getTargetConnectionFactory()
                : connectionFactory;
        Tables tables = relayed.database().tables();
        BindMarkersFactory markers = BindMarkersFactoryResolver.resolve(factory);
        this.observations = observations;
        this.limits = new MessageLimits(relayed.connections());
        this.transactions =
                new R2dbcTransactions(factory, row -> relayed.wakeup().committed(row));
        this.probe = new DatabaseProbe(tables, markers.create().next().getPlaceholder());
        this.canRoute = canRoute(factory);
        BindMarkers values = markers.create();
        this.insert = OutboxTable.insertOf(tables, () -> values.next().getPlaceholder());
        probe.requireSeenThrough(factory);
        if (canRoute) {
            probe.write(); // before any transaction takes its snapshot
        }
    }

    /** Whether connections may lead to different databases or schemas, so that the proof at the start does not hold for all. */
    private static boolean canRoute(Object factory) {
        return factory instanceof AbstractRoutingConnectionFactory
                || factory instanceof DelegatingConnectionFactory
                || (factory instanceof Wrapped<?> wrapper && canRoute(wrapper.unwrap()));
    }

    @Override
    public Mono<Void> add(String key, Message message) {
        return Mono.deferContextual(context -> {
            Observation observation = observations.of(
                    NatsObservation.PUBLISH, message.getSubject(), null, Objects.requireNonNull(message.getHeaders()));
            context.<Observation>getOrEmpty(ObservationThreadLocalAccessor.KEY)
                    .ifPresent(observation::parentObservation);
            observation.start();
            NewRow row = NewRow.of(key, message);
            return transactions
                    .write(checked(message), new Insert(OwnRow.of(row), connection -> insert(connection, row)))
                    .onErrorMap(
                            R2dbcException.class,
                            e -> ConnectionFactoryUtils.convertR2dbcException("Write to the outbox", insert, e))
                    .doOnError(observation::error)
                    .doFinally(signal -> observation.stop());
        });
    }

    /** Leaves the thread only if it has to, so that publishes which are subscribed to together keep their order. */
    private Mono<Void> checked(Message message) {
        Mono<Void> check = Mono.fromRunnable(() -> limits.requireFitsStream(message, 0));
        return limits.canWaitFor(message) ? check.subscribeOn(BLOCKING) : check;
    }

    private Mono<Void> insert(Connection connection, NewRow row) {
        Mono<Void> inserted = Flux.defer(() -> connection
                        .createStatement(insert)
                        .bind(0, row.keyHash())
                        .bind(1, row.key())
                        .bind(2, row.subject())
                        .bind(3, row.headers())
                        .bind(4, row.payload())
                        .bind(5, row.bytes())
                        .execute())
                .concatMap(Result::getRowsUpdated)
                .then();
        return canRoute
                ? probe.leadsToRelay(connection, BLOCKING).flatMap(leads -> leads ? inserted : Mono.error(notRelayed()))
                : inserted;
    }

    private static RuntimeException notRelayed() {
        return new IllegalTransactionStateException("The ConnectionFactory has routed the publish to a database or"
                + " schema whose outbox no relay reads. With R2DBC only the default one is relayed; publish in a"
                + " transaction of that one");
    }

    @Override
    public void close() {
        if (canRoute) {
            probe.remove();
        }
    }
}
