package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.partition.PartitionState;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.SubjectOverlap;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Repeats the update of a stream that has lost a declared subject. An update without a revision can have undone it. Calls block. */
record UndoneSubjects(StreamProvisioning streams) {
    /** @param known how the server divides the stream; null if it does not */
    void restore(StreamConfiguration declared, @Nullable Partitioning known) {
        Partitioning wanted = Partitioning.declaredBy(declared);
        if (wanted == null && known == null) {
            restore(declared);
        } else if (wanted != null && known != null) {
            Partitioning present = wanted.with(known.count(), known.history());
            for (int number = 0; number < present.count(); number++) {
                restore(present.configure(declared, number));
            }
        }
    }

    private void restore(StreamConfiguration declared) {
        StreamInfo existing = streams.find(String.valueOf(declared.getName()));
        if (existing != null
                && PartitionState.OPEN.holdsFor(existing)
                && hasLost(existing.getConfiguration(), declared)) {
            streams.provision(declared);
        }
    }

    /** A wildcard that another release has replaced stays as it is, or the two would take turns. */
    private static boolean hasLost(StreamConfiguration present, StreamConfiguration declared) {
        List<String> missing = subjectsOf(declared).outside(subjectsOf(present));
        List<String> ofOthers = subjectsOf(present).outside(subjectsOf(declared));
        return !missing.isEmpty() && missing.stream().noneMatch(each -> SubjectOverlap.any(each, ofOthers));
    }

    private static SubjectFilters subjectsOf(StreamConfiguration stream) {
        Partitioning partitioning = Partitioning.in(stream);
        List<String> subjects = partitioning == null ? stream.getSubjects() : partitioning.filters();
        return new SubjectFilters(subjects);
    }
}
