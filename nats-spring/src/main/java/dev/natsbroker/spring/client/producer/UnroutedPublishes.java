package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.Retries;
import dev.natsbroker.spring.client.producer.PartitionRouter.LookupFailure;
import dev.natsbroker.spring.client.producer.PartitionRouter.Routed;
import dev.natsbroker.spring.partition.Partitioning;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The publishes that wait, in order, until the partitions of their stream have been looked up. They are in the ledger and in no queue, so they take
 * room and time out as all others do. Guarded by the lock of its {@link Producer}.
 */
final class UnroutedPublishes {
    /** The producer. */
    interface Port {
        /** Runs {@link PartitionRouter#lookUp} on another thread, and calls {@code then} under the lock, with the time. */
        void lookUpPartitions(String subject, ObjLongConsumer<Optional<LookupFailure>> then);

        /** Takes a publish whose wait is over. */
        void routed(PendingPublish publish, Routed routed, long now);
    }

    private static final class Backlog {
        final Partitioning stream;
        final Set<PendingPublish> publishes = new LinkedHashSet<>();
        PublishFailure failureAtTimeout;
        boolean isLookingUp;
        long nextLookupAt;

        Backlog(Partitioning stream, String subject) {
            this.stream = stream;
            this.failureAtTimeout = new LookupFailure(
                            PartitionRouter.notLookedUp(subject, "the server has not answered"), true)
                    .failure();
        }
    }

    private final Port port;
    private final PartitionRouter router;
    private final PublishLedger ledger;
    private final List<Backlog> backlogs = new ArrayList<>();
    private int size;

    UnroutedPublishes(Port port, PartitionRouter router, PublishLedger ledger) {
        this.port = port;
        this.router = router;
        this.ledger = ledger;
    }

    int size() {
        return size;
    }

    /** Whether a message has to wait here even if its partition is known by now, because earlier ones of its stream still do. */
    boolean hasBacklogFor(String subject) {
        return backlogOf(subject) != null;
    }

    private @Nullable Backlog backlogOf(String subject) {
        for (int i = 0; i < backlogs.size(); i++) {
            if (backlogs.get(i).stream.captures(subject)) {
                return backlogs.get(i);
            }
        }
        return null;
    }

    /** Takes a publish that is in no queue. {@code stream} may be null if its subject has a backlog. */
    void add(PendingPublish publish, @Nullable Partitioning stream) {
        String subject = publish.call().message().subject();
        Backlog present = backlogOf(subject);
        Backlog backlog = present == null ? new Backlog(Objects.requireNonNull(stream), subject) : present;
        ledger.address(publish, publish.call().message(), backlog.stream);
        publish.refused(backlog.failureAtTimeout);
        backlog.publishes.add(publish);
        size++;
        if (present == null) {
            backlogs.add(backlog);
            lookUp(backlog);
        }
    }

    /** Does nothing for a publish that does not wait here. */
    void remove(PendingPublish publish) {
        for (int i = 0; i < backlogs.size(); i++) {
            if (backlogs.get(i).publishes.remove(publish)) {
                size--;
            }
        }
    }

    /** Repeats the lookups that are due. */
    void advance(long now) {
        for (Backlog backlog : List.copyOf(backlogs)) {
            if (!backlog.isLookingUp && now - backlog.nextLookupAt >= 0) {
                lookUp(backlog);
            }
        }
    }

    private void lookUp(Backlog backlog) {
        List<PendingPublish> asking = List.copyOf(backlog.publishes);
        if (asking.isEmpty()) {
            backlogs.remove(backlog);
            return;
        }
        backlog.isLookingUp = true;
        port.lookUpPartitions(asking.get(0).subject(), (failure, now) -> {
            backlog.isLookingUp = false;
            backlog.nextLookupAt = now + Retries.PAUSE.toNanos();
            failure.ifPresentOrElse(why -> failed(backlog, asking, why, now), () -> release(backlog, now));
        });
    }

    /** A refusal counts only for those who had asked: the stream may have been created before the others were published. */
    private void failed(Backlog backlog, List<PendingPublish> asking, LookupFailure why, long now) {
        if (why.isRetriable()) {
            backlog.failureAtTimeout = why.failure();
            backlog.publishes.forEach(publish -> publish.refused(why.failure()));
        } else {
            asking.stream().filter(ledger::isPending).forEach(publish -> ledger.giveUp(publish, why.failure(), now));
            lookUp(backlog);
        }
    }

    private void release(Backlog backlog, long now) {
        for (PendingPublish publish : List.copyOf(backlog.publishes)) {
            Routed routed = router.route(publish.call().message());
            if (routed.needsLookup()) {
                return;
            }
            remove(publish);
            port.routed(publish, routed, now);
        }
        backlogs.remove(backlog);
    }
}
