package dev.natsbroker.broker.monitoring.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.model.DiscardPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.monitoring.BadQueryException;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.subject.SubjectIndex;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The options of {@code /jsz} that select streams, so that a response stays small with thousands of them. Used by the thread of one request. */
final class StreamSelection {
    private static final double NEARLY_FULL = 0.8;

    private final String name;
    private final boolean attention;
    private final long limit;
    private final SubjectIndex<String> subjects = new SubjectIndex<>();

    StreamSelection(Query query) {
        this.name = query.text("stream");
        this.attention = query.flag("attention");
        this.limit = query.integer("stream-limit");
        String filters = query.text("subjects");
        if (!filters.isEmpty()) {
            List.of(filters.split(" ", -1)).forEach(this::addSubject);
        }
    }

    private void addSubject(String filter) {
        if (!Subjects.isValid(filter)) {
            throw new BadQueryException("invalid subject " + Subjects.quote(filter)
                    + " in 'subjects': separate valid subjects by one space");
        }
        subjects.insert(filter.getBytes(UTF_8), null, filter);
    }

    boolean isRequested() {
        return !name.isEmpty() || attention || limit > 0 || subjects.size() > 0;
    }

    /** The most streams that are shown of an account. */
    long limit() {
        return limit > 0 ? limit : Long.MAX_VALUE;
    }

    boolean includesName(String stream) {
        return name.isEmpty() || name.equals(stream);
    }

    boolean includes(ConsumerInfo consumer) {
        return !attention || consumer.numPending() > 0 || consumer.numAckPending() > 0;
    }

    boolean includes(LocalReplica replica) {
        return hasSubject(replica.info().config()) && (!attention || needsAttention(replica));
    }

    private boolean hasSubject(StreamConfig config) {
        if (subjects.size() == 0) {
            return true;
        }
        List<SubjectIndex.Entry<String>> overlapping = new ArrayList<>();
        config.subjects().forEach(subject -> subjects.forEachOverlapping(subject.getBytes(UTF_8), overlapping::add));
        return !overlapping.isEmpty();
    }

    private boolean needsAttention(LocalReplica replica) {
        StreamInfo info = replica.info();
        ClusterInfo cluster = info.cluster();
        if (!replica.isLeader()) {
            return cluster == null || cluster.leader().isEmpty(); // only a leader knows the rest
        }
        return (cluster != null && cluster.replicas().stream().anyMatch(peer -> peer.offline() || !peer.current()))
                || isBehind(info.mirror())
                || info.sources().stream().anyMatch(StreamSelection::isBehind)
                || rejectsSoon(info)
                || replica.consumers().stream().anyMatch(this::includes);
    }

    private static boolean isBehind(@Nullable StreamSourceInfo source) {
        return source != null && (source.error() != null || source.lag() > 0 || source.activeNanos() < 0);
    }

    private static boolean rejectsSoon(StreamInfo info) {
        StreamConfig config = info.config();
        return config.discard() == DiscardPolicy.NEW
                && (isNear(info.state().messages(), config.maxMsgs())
                        || isNear(info.state().bytes(), config.maxBytes()));
    }

    private static boolean isNear(long used, long max) {
        return max > 0 && (double) used / max >= NEARLY_FULL;
    }
}
