package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.subject.SubjectSet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Detects cycles among mirrors and sources with a breadth-first search. */
final class OriginCycles {
    private final StreamLookup streams;
    private final Set<String> visited = new HashSet<>();
    private final Deque<StreamConfig> toVisit = new ArrayDeque<>();

    private OriginCycles(StreamLookup streams) {
        this.streams = streams;
    }

    static void reject(StreamConfig config, StreamLookup streams) {
        OriginCycles cycles = new OriginCycles(streams);
        cycles.toVisit.add(config);
        while (!cycles.toVisit.isEmpty()) {
            cycles.visit(cycles.toVisit.remove());
        }
    }

    private void visit(StreamConfig config) {
        visited.add(config.name());
        SubjectSet subjects = SubjectSet.of(config.subjects());
        for (StreamSource source : config.sources()) {
            follow(source, mayCarry(subjects, source));
        }
        StreamSource mirror = config.mirror();
        if (mirror != null) {
            follow(mirror, true);
        }
    }

    private void follow(StreamSource origin, boolean closesCycle) {
        if (origin.external() != null) {
            return;
        }
        if (visited.contains(origin.name())) {
            rejectIf(closesCycle, "detected cycle");
            return;
        }
        StreamConfig stream = streams.find(origin.name());
        if (stream != null) {
            toVisit.add(stream);
        }
    }

    private static boolean mayCarry(SubjectSet subjects, StreamSource source) {
        String filter = source.filterSubject();
        return filter.isEmpty() || subjects.overlaps(SubjectSet.of(List.of(filter)));
    }
}
