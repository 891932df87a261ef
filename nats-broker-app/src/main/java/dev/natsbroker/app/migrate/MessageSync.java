package dev.natsbroker.app.migrate;

import dev.natsbroker.broker.jetstream.engine.MigrationStep;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.stream.message.MessageCopy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import tools.jackson.databind.JsonNode;

/**
 * Makes the messages of a copy those of its original. The copy removes nothing that the original still has, so with the same last sequence the
 * two are equal if they have the same number of messages. Not thread-safe.
 */
final class MessageSync {

    /** A server lists deleted sequences one by one, in one response. */
    private static final long LISTED_MAX = 2_000_000;

    /** About how many deleted sequences are listed in the time that reading one message takes. */
    private static final int LISTED_PER_READ = 500;

    private static final int BOUNDS_PER_STEP = 8 << 10;
    private static final int BYTES_PER_STEP = 512 << 10;
    private static final int MESSAGE_OVERHEAD = 128;
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

    private final ApiClient old;
    private final String name;
    private final MessageReader reader;
    private final NewStream copy;
    private final Consumer<String> report;

    MessageSync(ApiClient old, String name, NewStream copy, Consumer<String> report) {
        this.old = old;
        this.name = name;
        this.reader = new MessageReader(old, name);
        this.copy = copy;
        this.report = report;
    }

    /** Follows the original at least up to the state in {@code info}; returns the newest info that was applied. */
    StreamDetails follow(StreamDetails info) {
        if (copy.messages() > 0 && copy.first() < info.first()) {
            remove(info.first(), new long[0]);
        }
        long reported = System.nanoTime();
        while (copy.last() < info.last()) {
            appendSome(info);
            if (Polling.since(reported).compareTo(REPORT_INTERVAL) > 0) {
                report.accept("copied up to sequence " + copy.last() + " of " + info.last());
                reported = System.nanoTime();
            }
        }
        return copy.messages() > info.messages() ? removeDeleted(info) : info;
    }

    /** A copy that has reached {@code max_bytes} holds messages that the original has removed. */
    private void appendSome(StreamDetails info) {
        long before = copy.last();
        try {
            copy.apply(read(before, info));
        } catch (MigrationException e) {
            if (!e.is(JetStreamError.STREAM_STORE_FAILED)) {
                throw e;
            }
            copy.refresh();
            long messages = copy.messages();
            removeDeleted(info);
            if (copy.last() == before && copy.messages() == messages) {
                throw e;
            }
        }
    }

    /** Reads enough to be worth a commit. */
    private MigrationStep.Append read(long after, StreamDetails info) {
        List<MessageCopy> messages = new ArrayList<>();
        long bytes = 0;
        long reached = after;
        while (reached < info.last() && bytes < BYTES_PER_STEP) {
            MessageReader.Batch batch = reader.read(reached, info.last());
            messages.addAll(batch.messages());
            bytes += batch.bytes() + (long) MESSAGE_OVERHEAD * batch.messages().size();
            reached = batch.last();
        }
        return new MigrationStep.Append(after, messages, reached, reached == info.last() ? info.lastTimeNanos() : 0);
    }

    private StreamDetails removeDeleted(StreamDetails known) {
        if (known.deletedCount() <= Math.min(LISTED_MAX, LISTED_PER_READ * known.messages())) {
            StreamDetails info = old.info(name, true);
            remove(info.first(), boundsOf(info.json().path("state").path("deleted")));
            if (copy.messages() <= info.messages()) {
                return info;
            }
        }
        removeUnreadable(known);
        return old.info(name, false);
    }

    private static long[] boundsOf(JsonNode deleted) {
        long[] sequences = deleted.valueStream()
                .mapToLong(JsonNode::asLong)
                .sorted()
                .distinct()
                .toArray();
        LongStream.Builder bounds = LongStream.builder();
        for (int i = 0; i < sequences.length; i++) {
            if (i == 0 || sequences[i - 1] + 1 != sequences[i]) {
                bounds.add(sequences[i]);
            }
            if (i == sequences.length - 1 || sequences[i] + 1 != sequences[i + 1]) {
                bounds.add(sequences[i]);
            }
        }
        return bounds.build().toArray();
    }

    /** Finds the gaps by reading all messages again. */
    private void removeUnreadable(StreamDetails info) {
        for (long after = 0; after < info.last(); ) {
            MigrationStep.Append range = read(after, info);
            LongStream.Builder bounds = LongStream.builder().add(after + 1);
            range.messages()
                    .forEach(message -> bounds.add(message.sequence() - 1).add(message.sequence() + 1));
            remove(0, bounds.add(range.last()).build().toArray());
            after = range.last();
        }
    }

    private void remove(long first, long[] bounds) {
        int from = 0;
        do {
            int to = Math.min(bounds.length, from + BOUNDS_PER_STEP);
            copy.apply(new MigrationStep.Remove(first, Arrays.copyOfRange(bounds, from, to)));
            from = to;
        } while (from < bounds.length);
    }
}
