package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.debezium.ChangeLog.Inspection;
import dev.natsbroker.spring.debezium.StateStore.Stored;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks at a source's saved state and at its database, in every instance, so that health checks and meters never wait for either. Thread-safe. */
final class SourceWatch {
    private static final Logger log = LoggerFactory.getLogger(SourceWatch.class);

    /**
     * What the last look has shown.
     *
     * @param problems why the source is down; none if it is up
     * @param checked when the look began; null before the first
     */
    record Report(
            List<String> problems,
            @Nullable Instant lastChange,
            Inspection database,
            boolean isInSnapshot,
            @Nullable Instant checked) {}

    private final Source source;
    private volatile Report report = new Report(List.of(), null, Inspection.NONE, false, null);
    private volatile boolean hasWarned;

    SourceWatch(Source source) {
        this.source = source;
    }

    Report report() {
        return report;
    }

    /** Blocks, and does not fail. */
    void look() {
        Instant now = source.clock().instant();
        List<String> problems = new ArrayList<>();
        SourceState state = null;
        Inspection inspection = Inspection.NONE;
        try {
            Stored stored = source.store().read();
            state = stored == null ? null : stored.state();
        } catch (RuntimeException e) {
            problems.add("The position cannot be read: " + e.getMessage());
        }
        Optional.ofNullable(state).map(SourceState::problem).ifPresent(problems::add);
        Optional.ofNullable(state).flatMap(this::rewoundStream).ifPresent(problems::add);
        try {
            inspection = source.log().inspect(state, source.clock().instant());
            Optional.ofNullable(inspection.problem()).ifPresent(problems::add);
            warnOnce(inspection.problem());
        } catch (RuntimeException e) {
            problems.add(String.valueOf(e.getMessage()));
            warnOnce(e.getMessage());
        }
        boolean isInSnapshot = state != null && state.position().offsets().isEmpty();
        report = new Report(
                problems, state == null ? report.lastChange() : state.lastChange(), inspection, isInSnapshot, now);
    }

    private Optional<String> rewoundStream(SourceState state) {
        return TargetStreams.rewound(source.jetStream(), state.streamEnds())
                .map(stream -> StreamEnds.describeLoss(source.name(), stream));
    }

    /** For applications without a health check. */
    private void warnOnce(@Nullable String problem) {
        if (problem != null && !hasWarned) {
            log.warn("Source '{}' is down: {}", source.name(), problem);
        }
        hasWarned = problem != null;
    }
}
