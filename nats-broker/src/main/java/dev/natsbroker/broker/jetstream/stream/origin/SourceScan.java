package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Recovers the positions of a stream's sources by reading backward from its end until a message of each source is found. Reads only subjects
 * that the sources write to, in several turns of the lane. Owned by the lane; used once.
 */
final class SourceScan {
    private static final int TURN = 1_024;

    private final StreamContext context;
    private final ReadableStore store;
    /** The sources without a position, by their index. */
    private final Map<String, SourceLink> wanted = new LinkedHashMap<>();

    /** The sources by the names in headers of old servers. */
    private final Map<String, List<SourceLink>> byOldName = new HashMap<>();

    private final Runnable onEnd;
    private final StoredMessage message = new StoredMessage();
    private final PublishHeaders headers = new PublishHeaders();
    private SubjectFilter filter = SubjectFilter.ALL;
    /** The number of sources that the filter was built for. */
    private int filteredSources;

    private boolean cancelled;

    SourceScan(StreamContext context, List<SourceLink> links, Runnable onEnd) {
        this.context = context;
        this.store = context.store();
        this.onEnd = onEnd;
        for (SourceLink link : links) {
            wanted.put(link.index(), link);
            link.oldNames()
                    .forEach(name -> byOldName
                            .computeIfAbsent(name, each -> new ArrayList<>(1))
                            .add(link));
        }
    }

    void cancel() {
        cancelled = true;
    }

    void start() {
        narrow();
        turn(store.lastSequence());
    }

    private void turn(long from) {
        if (!store.attempt(() -> readBackFrom(from))) {
            context.retryLater(() -> turn(from));
        }
    }

    private void readBackFrom(long from) {
        long sequence = from;
        for (int i = 0; i < TURN && !wanted.isEmpty() && !cancelled; i++) {
            sequence = sequence <= 0 ? 0 : store.lastMatching(filter, sequence);
            if (sequence == 0) {
                wanted.clear();
            } else {
                look(store, sequence);
                sequence--;
            }
        }
        if (!wanted.isEmpty() && !cancelled) {
            long next = sequence;
            context.services().lane().executeNext(() -> turn(next));
        } else if (!cancelled) {
            onEnd.run();
        }
    }

    private void look(ReadableStore store, long sequence) {
        if (!store.read(sequence, message) || message.headersLength() == 0) {
            return;
        }
        headers.scan(message.buffer(), message.headersOffset(), message.headersLength());
        if (!headers.hasValue(PublishHeader.STREAM_SOURCE)) {
            return;
        }
        SourceHeader found = SourceHeader.parse(headers.text(PublishHeader.STREAM_SOURCE));
        if (found == null) {
            return;
        }
        if (found.index().isEmpty()) {
            List<SourceLink> links = Objects.requireNonNullElse(byOldName.remove(found.stream()), List.of());
            links.forEach(link -> resume(link.index(), found));
        } else {
            resume(found.index(), found);
        }
    }

    private void resume(String index, SourceHeader found) {
        SourceLink link = wanted.remove(index);
        if (link != null) {
            link.resume(found);
            // Building the filter visits every wanted source, so it waits until an eighth of them has been found.
            if (wanted.size() < filteredSources - filteredSources / 8) {
                narrow();
            }
        }
    }

    private void narrow() {
        filteredSources = wanted.size();
        List<String> subjects = new ArrayList<>();
        for (SourceLink link : wanted.values()) {
            subjects.addAll(subjectsOf(link.source));
        }
        // A subject transform makes the subjects unpredictable.
        filter = context.config().subjectTransform() != null ? SubjectFilter.ALL : SubjectFilter.of(subjects);
    }

    private static List<String> subjectsOf(StreamSource source) {
        if (source.subjectTransforms().isEmpty()) {
            return List.of(source.filterSubject());
        }
        return source.subjectTransforms().stream()
                .map(each -> each.destination().isEmpty() ? each.source() : literal(each.destination()))
                .toList();
    }

    private static String literal(String destination) {
        return destination.contains("{{") || destination.contains("$") ? ">" : destination;
    }
}
