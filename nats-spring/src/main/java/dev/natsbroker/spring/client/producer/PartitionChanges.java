package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.Retries;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.partition.PartitionRoutes;
import dev.natsbroker.spring.partition.Partitioning;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * Follows the streams that get partitions while the producer publishes to them. Their former subjects then go unanswered, which starts a search. Guarded by
 * the lock of its {@link Producer}.
 */
final class PartitionChanges {
    /** The producer. */
    interface Port extends MovedPublishes.Port {
        /** Runs {@link ChangeSearch#search} on another thread, and calls {@code then} under the lock, with the time. */
        void searchChanges(List<String> subjects, ObjLongConsumer<List<Partitioning>> then);
    }

    private final Port port;
    private final PartitionRoutes routes;
    private final PublishQueue queue;
    private final List<MovedPublishes> moved = new ArrayList<>();
    private List<PartitionRoutes.Route> followed = List.of();
    private List<Partitioning> prepared = List.of();
    private boolean isSearching;
    private long searchedAt;
    /** The order of the last publish before the last completed search. */
    private long searchedUpTo;

    PartitionChanges(Port port, PartitionRoutes routes, PublishQueue queue) {
        this.port = port;
        this.routes = routes;
        this.queue = queue;
    }

    /** Passes an addressed publish to its queue, at once unless its stream has changed. */
    void add(PendingPublish publish, long now) {
        follow(now);
        for (int i = 0; i < moved.size(); i++) {
            if (moved.get(i).takes(publish, now)) {
                return;
            }
        }
        queue.add(publish, now);
    }

    /** Listeners and provisioning also tell the routes of a change. */
    @SuppressWarnings("ReferenceEquality")
    private void follow(long now) {
        List<PartitionRoutes.Route> current = routes.snapshot();
        if (current == followed) {
            return;
        }
        followed = current;
        moved.removeIf(MovedPublishes::isEmpty);
        for (PartitionRoutes.Route route : current) {
            if (route.isConfirmed() && !route.partitioning().history().isEmpty()) {
                movedOf(route.partitioning()).moveTo(route.partitioning(), now);
            }
        }
    }

    private MovedPublishes movedOf(Partitioning stream) {
        for (MovedPublishes each : moved) {
            if (each.streamName().equals(stream.stream())) {
                return each;
            }
        }
        MovedPublishes added = new MovedPublishes(port, queue, stream);
        moved.add(added);
        return added;
    }

    /** Returns whether the reply was to a probe. */
    boolean answered(Stamp stamp, Reply reply, long now) {
        for (int i = 0; i < moved.size(); i++) {
            if (moved.get(i).answered(stamp, reply, now)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a change of partitions may be why no stream has the subject of a publish. */
    boolean mayConcern(PendingPublish publish) {
        Partitioning stream = publish.partitioning();
        return publish.order() > searchedUpTo
                || (stream != null && !stream.history().isEmpty())
                || prepared.stream().anyMatch(each -> each.captures(publish.subject()));
    }

    void advance(long now) {
        follow(now);
        moved.forEach(each -> each.advance(now));
        if (!isSearching && (searchedUpTo == 0 || now - searchedAt >= Retries.PAUSE.toNanos())) {
            search(
                    Stream.concat(queue.unanswered(), moved.stream().flatMap(MovedPublishes::unanswered))
                            .map(publish -> publish.call().message().subject())
                            .distinct()
                            .toList(),
                    now);
        }
    }

    private void search(List<String> subjects, long start) {
        if (subjects.isEmpty()) {
            return;
        }
        long last = queue.ledger().lastOrder();
        isSearching = true;
        searchedAt = start;
        port.searchChanges(subjects, (found, now) -> {
            isSearching = false;
            searchedUpTo = last;
            prepared = found;
            follow(now);
        });
    }
}
