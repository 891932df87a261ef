package dev.natsbroker.spring.listener.jetstream.partition;

import dev.natsbroker.spring.listener.jetstream.consumer.ListenerConsumer;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.api.DeliverPolicy;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a listener must not ask of a partitioned stream. No retry helps, so each refusal is an {@link IllegalArgumentException}, which fails the start. */
public record PartitionRules(
        String listener,
        ListenerConsumer consumer,
        @Nullable String deadLetterSubject) {

    public void check(Partitioning stream) {
        String objection = objectionTo(stream);
        if (objection != null) {
            throw new IllegalArgumentException("Listener '" + listener + "' cannot consume stream '" + stream.stream()
                    + "', which has " + stream + ": " + objection);
        }
        checkDeadLetters(List.of(stream), stream.streams(), stream.filters());
    }

    private @Nullable String objectionTo(Partitioning stream) {
        if (consumer.startSequence() != null) {
            return "each partition has its own sequences; use startTime instead of startSequence";
        }
        if (consumer.deliverPolicy() == DeliverPolicy.Last) {
            return "each partition has its own last message; use the deliver policy last per subject, or new";
        }
        if (hasOtherOrder(stream)) {
            Integer token = consumer.orderByToken();
            return "it is ordered by " + (token == null ? "the message key" : "token " + token + " of the subject")
                    + ", whose messages may be in different partitions; "
                    + (stream.keyName() == null
                            ? "use orderBy = \"key\""
                            : "order by the token {" + stream.keyName() + "}, or use maxAckPending = 1");
        }
        return null;
    }

    private boolean hasOtherOrder(Partitioning stream) {
        Integer token = consumer.orderByToken();
        if (token == null) {
            return consumer.orderByKey() && stream.keyName() != null;
        }
        return stream.keyName() == null
                || !consumer.filterSubjects().stream()
                        .allMatch(filter -> Set.of(token - 1).containsAll(stream.keyTokensOf(filter)));
    }

    /** Refuses a stream of dead letters that was made for the name of the whole, and would get none of them. */
    public void checkDeadLetterStream(Partitioning stream, StreamFinder server) {
        String template = String.valueOf(deadLetterSubject);
        if (!template.contains("{stream}")) {
            return;
        }
        String subject = template.replace("{consumer}", String.valueOf(consumer.consumer()))
                .replace("{subject}", template.endsWith("{subject}") ? ">" : "*");
        String ofWhole = subject.replace("{stream}", stream.stream());
        String ofLast = subject.replace("{stream}", stream.streamOf(stream.count() - 1));
        if (Boolean.TRUE.equals(server.isCaptured(ofWhole)) && Boolean.FALSE.equals(server.isCaptured(ofLast))) {
            throw new IllegalArgumentException("The dead letters of listener '" + listener
                    + "' have the names of the partitions, as in '" + ofLast + "', but their stream captures only '"
                    + ofWhole + "'; add those subjects to it, or write " + stream.stream() + " instead of {stream}");
        }
    }

    /**
     * Refuses a dead letter subject of a partitioned stream, which neither the server's dead letters nor a redrive can reach.
     *
     * @param consumed the names that {@code {stream}} stands for
     * @param captured the subjects of the listener's stream
     */
    public void checkDeadLetters(List<Partitioning> partitioned, List<String> consumed, List<String> captured) {
        String template = deadLetterSubject;
        if (template == null) {
            return;
        }
        List<String> received = consumer.filterSubjects().isEmpty() ? captured : consumer.filterSubjects();
        List<String> subjects = consumed.stream()
                .map(stream ->
                        template.replace("{stream}", stream).replace("{consumer}", String.valueOf(consumer.consumer())))
                .flatMap(named -> received.stream().map(subject -> named.replace("{subject}", subject)))
                .distinct()
                .toList();
        for (Partitioning target : partitioned) {
            if (target.overlaps(subjects)) {
                throw new IllegalArgumentException("Dead letter subject '" + template + "' of listener '" + listener
                        + "' is among the subjects " + target.filters() + " of the partitioned stream '"
                        + target.stream()
                        + "'; dead letters need a stream without partitions, so use a subject of one");
            }
        }
    }
}
