package dev.natsbroker.broker.monitoring.findings;

import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * One thing that is wrong, or that could not be checked.
 *
 * @param title what is wrong, as a sentence without a full stop
 * @param cause what is known about it
 * @param remedy what to do
 * @param since when it began; null if its source does not know
 * @param last when it last occurred; null if it is a state, and no event
 * @param partitions null unless it is about a partitioned stream
 */
public record Finding(
        FindingKind kind,
        FindingSeverity severity,
        Affected about,
        String title,
        String cause,
        String remedy,
        @Nullable Instant since,
        @Nullable Instant last,
        @Nullable AffectedPartitions partitions) {

    static final Comparator<Finding> ORDER =
            Comparator.comparing(Finding::severity).thenComparing(Finding::kind).thenComparing(Finding::title);

    Finding because(String newCause) {
        return new Finding(kind, severity, about, title, newCause, remedy, since, last, partitions);
    }

    Finding remedy(String newRemedy) {
        return new Finding(kind, severity, about, title, cause, newRemedy, since, last, partitions);
    }

    Finding since(@Nullable Instant start) {
        return new Finding(kind, severity, about, title, cause, remedy, start, last, partitions);
    }

    Finding last(@Nullable Instant occurrence) {
        return new Finding(kind, severity, about, title, cause, remedy, since, occurrence, partitions);
    }

    Finding in(AffectedPartitions affected) {
        return new Finding(kind, severity, about, title, cause, remedy, since, last, affected);
    }

    Finding titled(String newTitle) {
        return new Finding(kind, severity, about, newTitle, cause, remedy, since, last, partitions);
    }

    /** Whether it is about this stream, or about a partition of it. */
    boolean concerns(String stream) {
        return stream.equals(about.stream()) || (partitions != null && stream.equals(partitions.stream()));
    }

    /** Whether this says why the work of a stream or consumer does not complete. */
    boolean explains(Affected stalled) {
        boolean isOfStream =
                about.account().equals(stalled.account()) && about.stream().equals(stalled.stream());
        return switch (kind) {
            case STORE_FAILED, DISK_FAILING, DISK_SPACE, JETSTREAM_IMPAIRED -> severity == FindingSeverity.PROBLEM;
            case STREAM_FAILED, STREAM_NO_LEADER -> isOfStream;
            case WORK_STALLED -> isOfStream && about.consumer().isEmpty();
            case CONSUMER_FAILING,
                    CONSUMER_NO_CLIENT,
                    CONSUMER_STALLED,
                    CONSUMER_REDELIVERING,
                    DEAD_LETTERS_NOT_STORED -> isOfStream && about.consumer().equals(stalled.consumer());
            default -> false;
        };
    }

    /** The same as long as the finding lasts, whatever its figures, its severity and the partitions that have it. */
    String key() {
        return String.join(
                "/",
                kind.label(),
                about.account(),
                about.server(),
                partitions == null ? about.stream() : partitions.stream() + "-*",
                about.consumer(),
                Long.toString(about.client()),
                about.part());
    }
}
