package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.client.DuplicateWindows;
import dev.natsbroker.spring.client.ServerLink;
import dev.natsbroker.spring.client.StreamLookup;
import dev.natsbroker.spring.client.producer.PartitionRouter.Routed;
import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.partition.ChangeSearch;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.Connection;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.springframework.util.StringUtils;

/**
 * Connects the places where a publish waits, which have no thread and no socket, with each other and with the connection. A publish passes
 * {@link UnroutedPublishes}, {@link PartitionChanges} and the {@link PublishQueue}. Guarded by the lock of its {@link Producer}.
 */
final class ProducerPort implements PublishQueue.Port, UnroutedPublishes.Port, PartitionChanges.Port {
    /** With this many messages in flight, a further one would wait for them at the server anyway. */
    static final int BUSY = 128;

    private final Connection connection;
    private final NatsScheduler scheduler;
    private final PublishCounts counts;
    private final boolean hasOtherDomain;
    private final ServerLink link;
    private final PackingSender sender;
    private final Completions completions;
    private final Consumer<LongConsumer> underLock;

    private final StreamLookup lookup;
    private final PartitionRouter partitions;
    private final ChangeSearch search;
    private final DuplicateWindows duplicateWindows;

    private final PublishQueue queue = new PublishQueue(this, SipHash.random());
    private final PublishLedger ledger = queue.ledger();
    private final UnroutedPublishes unrouted;
    private final PartitionChanges changes;

    /** {@code underLock} runs a change under the producer's lock, with the time. */
    ProducerPort(
            Connection connection,
            Producer.Settings settings,
            ServerLink link,
            PackingSender sender,
            Completions completions,
            Consumer<LongConsumer> underLock) {
        this.connection = connection;
        this.scheduler = settings.scheduler();
        this.counts = settings.counts();
        this.hasOtherDomain = !settings.options().isDefaultPrefix();
        this.link = link;
        this.sender = sender;
        this.completions = completions;
        this.underLock = underLock;
        this.lookup = new StreamLookup(connection, settings.options());
        this.partitions =
                new PartitionRouter(connection, settings.options(), settings.routes(), NatsClock.of(scheduler));
        this.search = new ChangeSearch(connection, settings.options(), settings.routes());
        this.duplicateWindows = new DuplicateWindows(connection, settings.options(), scheduler);
        this.unrouted = new UnroutedPublishes(this, partitions, ledger);
        this.changes = new PartitionChanges(this, settings.routes(), queue);
    }

    PartitionRouter partitions() {
        return partitions;
    }

    UnroutedPublishes unrouted() {
        return unrouted;
    }

    PartitionChanges changes() {
        return changes;
    }

    PublishQueue queue() {
        return queue;
    }

    @Override
    public void searchChanges(List<String> subjects, ObjLongConsumer<List<Partitioning>> then) {
        scheduler.execute(() -> {
            List<Partitioning> prepared = search.search(subjects);
            underLock.accept(now -> then.accept(prepared, now));
        });
    }

    @Override
    public void probe(String subject, Stamp stamp, Headers headers) {
        sender.probe(subject, stamp, headers);
    }

    @Override
    public boolean mayBeMoving(PendingPublish publish) {
        return hasJetStream() && changes.mayConcern(publish);
    }

    @Override
    public void lookUpPartitions(String subject, ObjLongConsumer<Optional<PartitionRouter.LookupFailure>> then) {
        scheduler.execute(() -> {
            var failure = Optional.ofNullable(partitions.lookUp(subject));
            underLock.accept(now -> then.accept(failure, now));
        });
    }

    @Override
    public void routed(PendingPublish publish, Routed routed, long now) {
        ledger.address(publish, routed.message(), routed.stream());
        PublishFailure failure = routed.failure();
        if (failure == null) {
            changes.add(publish, now);
        } else {
            ledger.giveUp(publish, failure, now);
        }
    }

    @Override
    public boolean isConnected() {
        return link.isUp();
    }

    @Override
    public boolean isClustered() {
        return hasOtherDomain
                || StringUtils.hasLength(connection.getServerInfo().getCluster());
    }

    @Override
    public boolean hasJetStream() {
        return hasOtherDomain
                || connection.getStatus() != Connection.Status.CONNECTED
                || connection.getServerInfo().isJetStreamAvailable();
    }

    @Override
    public long maxPayload() {
        return connection.getMaxPayload();
    }

    @Override
    public void send(PendingPublish publish, Stamp stamp) {
        if (publish.attempts() > 1) {
            counts.repeated();
        }
        if (ledger.size() > BUSY) {
            sender.sendSoon(publish, stamp);
        } else {
            sender.send(publish, stamp);
        }
    }

    @Override
    public void lookUp(String subject, ObjLongConsumer<StreamLookup.Answer> then) {
        lookup.streamOf(subject)
                .thenAcceptAsync(
                        answer -> underLock.accept(now -> {
                            then.accept(answer, now);
                            queue.resume(now);
                        }),
                        scheduler);
    }

    @Override
    public void roundTrip(LongConsumer then) {
        scheduler.execute(() -> {
            try {
                link.roundTrip();
            } finally {
                underLock.accept(then);
            }
        });
    }

    @Override
    public void storedRepeat(PublishAck ack, Duration age) {
        duplicateWindows.check(ack, age);
    }

    @Override
    public void ended(PendingPublish publish, PublishOutcome outcome) {
        unrouted.remove(publish);
        counts.ended(publish, outcome, scheduler);
        completions.add(publish.call(), outcome);
    }
}
