package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Persists the source positions of a stream whose acknowledgements or limits can remove the last message of a source. Other streams recover
 * them from message headers. A position is logged after the messages that it covers, as a line in the format of such a header. Owned
 * by the lane.
 */
final class SourcePositions {
    /** All positions are logged together, so with more sources than this they are not logged with each batch of messages. */
    private static final int FEW = 32;

    private static final long DELAY_OF_MANY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final StreamContext context;
    private final StreamStore store;
    private final Collection<SourceLink> links;
    private final Runnable saving = this::saveIfDue;

    /** Whether a takeover, a migration or an earlier limit has left positions: they may be beyond the stored messages. */
    private boolean isInherited;

    private boolean isDue;

    /** @param links a view of the stream's sources */
    SourcePositions(StreamContext context, Collection<SourceLink> links) {
        this.context = context;
        this.store = context.store();
        this.links = links;
    }

    private boolean areKept() {
        StreamConfig config = context.config();
        return isInherited
                || config.retention() != RetentionPolicy.LIMITS
                || config.maxAgeNanos() > 0
                || config.maxMsgs() > 0
                || config.maxBytes() > 0
                || config.maxMsgsPerSubject() > 0;
    }

    /** Restores the persisted positions of new links. */
    void restore(List<SourceLink> added) {
        isInherited |= context.config().retention() == RetentionPolicy.LIMITS
                && !StreamNote.of(store).sources().isEmpty();
        if (!areKept()) {
            return;
        }
        Map<String, SourceHeader> kept = new HashMap<>();
        for (String line : StreamNote.of(store).sources().lines().toList()) {
            SourceHeader place = SourceHeader.parse(line);
            if (place != null) {
                kept.put(place.index(), place);
            }
        }
        added.forEach(link -> link.restore(kept.get(link.index())));
    }

    /** Called when a link has advanced. */
    void moved() {
        if (isDue || !areKept()) {
            return;
        }
        isDue = true;
        if (links.size() <= FEW) {
            context.services().lane().execute(saving);
        } else {
            context.services().lane().timers().after(DELAY_OF_MANY_NANOS, saving);
        }
    }

    void saveIfDue() {
        if (isDue) {
            save();
        }
    }

    /** Logs the positions, if they have changed. */
    void save() {
        isDue = false;
        String places = areKept()
                ? links.stream()
                        .map(SourceLink::place)
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining("\n"))
                : "";
        StreamNote before = StreamNote.of(store);
        if (!places.equals(before.sources()) && !store.hasFailed()) {
            before.withSources(places).saveIn(store);
        }
    }
}
