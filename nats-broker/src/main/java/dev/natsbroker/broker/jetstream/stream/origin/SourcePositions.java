package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Persists the source positions of a stream that can remove the last message of a source. Other streams recover them from message headers. A
 * position is a line in the format of such a header. Owned by the lane.
 *
 * <p>All positions are logged together, so with <i>n</i> sources that is done for every <i>n</i>th message. The headers of the messages in between
 * stand in for it: the positions are logged with the removal of such a message, and a start reads the headers before anything expires.
 */
final class SourcePositions {
    /** Begins the line with {@link #savedSequence}, which older releases ignore. */
    private static final String SAVED = "@";

    private final StreamContext context;
    private final StreamStore store;
    private final Collection<SourceLink> links;
    private final Runnable saving = this::saveIfDue;

    /** Whether a removal, a takeover or a migration has left positions that may be beyond the stored messages. */
    private boolean isInherited;

    /** The sequence in this stream of the last copy. */
    private long copiedSequence;

    /** The logged positions cover the copies up to this sequence. */
    private long savedSequence;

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
                || config.allowMsgTtl()
                || config.maxMsgs() > 0
                || config.maxBytes() > 0
                || config.maxMsgsPerSubject() > 0;
    }

    /** Adds to the logged positions what only the headers of the last copies have. */
    void recover() {
        Map<String, String> lines = new LinkedHashMap<>();
        long saved = store.lastSequence();
        for (String line : StreamNote.of(store).sources().lines().toList()) {
            SourceHeader place = SourceHeader.parse(line);
            if (place != null) {
                lines.put(place.index(), line);
            } else if (line.startsWith(SAVED)) {
                saved = Long.parseLong(line.substring(SAVED.length()));
            }
        }
        copiedSequence = store.lastSequence();
        savedSequence = Math.min(saved, copiedSequence);
        long end = Math.min(copiedSequence, saved + context.config().sources().size() - 1);
        for (long sequence = saved + 1; sequence <= end; sequence++) {
            String header = sourceHeaderOf(sequence);
            SourceHeader place = SourceHeader.parse(header);
            if (place != null) {
                lines.replace(place.index(), header);
            }
        }
        if (end > saved) {
            log(lines.values());
        }
    }

    private String sourceHeaderOf(long sequence) {
        StoredMessage message = new StoredMessage();
        if (!store.read(sequence, message) || message.headersLength() == 0) {
            return "";
        }
        PublishHeaders headers = new PublishHeaders();
        headers.scan(message.buffer(), message.headersOffset(), message.headersLength());
        return headers.hasValue(PublishHeader.STREAM_SOURCE) ? headers.text(PublishHeader.STREAM_SOURCE) : "";
    }

    /** Restores the persisted positions of new links. */
    void restore(List<SourceLink> added) {
        Map<String, SourceHeader> kept = new HashMap<>();
        for (String line : StreamNote.of(store).sources().lines().toList()) {
            SourceHeader place = SourceHeader.parse(line);
            if (place != null) {
                kept.put(place.index(), place);
            }
        }
        isInherited |= !kept.isEmpty();
        added.forEach(link -> link.restore(kept.get(link.index())));
    }

    /** Called when a link has taken a message, which has {@code sequence} here; 0 for a duplicate. */
    void copied(long sequence) {
        copiedSequence = Math.max(copiedSequence, sequence);
        if (sequence - savedSequence >= links.size() || sequence == 0 || !store.has(sequence)) {
            changed();
        }
    }

    /** Called when messages up to {@code sequence} were removed. */
    void removed(long sequence) {
        if (!links.isEmpty() && (!isInherited || Math.min(sequence, copiedSequence) > savedSequence)) {
            isInherited = true;
            changed();
        }
    }

    /** Has the positions logged with the current changes, so that a crash keeps both or neither. */
    void changed() {
        if (!isDue && areKept()) {
            isDue = true;
            context.services().commits().logInSameBlock(saving);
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
        log(
                areKept()
                        ? links.stream()
                                .map(SourceLink::place)
                                .flatMap(Optional::stream)
                                .toList()
                        : List.of());
    }

    private void log(Collection<String> lines) {
        savedSequence = copiedSequence;
        String places = lines.isEmpty() ? "" : String.join("\n", lines) + '\n' + SAVED + savedSequence;
        StreamNote before = StreamNote.of(store);
        if (!places.equals(before.sources()) && !store.hasFailed()) {
            before.withSources(places).saveIn(store);
        }
    }
}
