package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignDamageException;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignFolder;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.jetstream.takeover.format.TakeoverException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The streams of nats-server that are to be converted, checked before anything is written.
 *
 * @param streams those whose configuration is readable
 * @param unreadable why each of the others is left out, by label
 * @param neededBytes an estimate of the space that the conversion takes
 */
record Survey(List<ForeignStream> streams, SortedMap<String, String> unreadable, long neededBytes) {
    private static final long MIB = 1 << 20;

    /** @throws TakeoverException if a stream or a consumer has another key or a later version */
    static Survey of(List<ForeignFolder> folders) throws IOException {
        List<ForeignStream> streams = new ArrayList<>();
        SortedMap<String, String> unreadable = new TreeMap<>();
        long total = 0;
        long largestReplicated = 0;
        for (ForeignFolder folder : folders) {
            try {
                ForeignStream stream = ForeignStream.open(folder);
                ForeignConsumer.allOf(folder, reportedLater -> {});
                long bytes = stream.neededBytes();
                total += bytes;
                largestReplicated = Math.max(largestReplicated, stream.config().numReplicas() > 1 ? bytes : 0);
                streams.add(stream);
            } catch (ForeignDamageException e) {
                unreadable.put(
                        folder.label(),
                        "cannot be taken over, because " + e.getMessage()
                                + ": restore the file, or delete meta.sum if meta.inf is right, and restart");
            }
        }
        // A converted stream stays until its replicas are complete.
        return new Survey(streams, unreadable, total + largestReplicated);
    }

    static String size(long bytes) {
        return String.format(Locale.ROOT, "%,.1f MiB", (double) bytes / MIB);
    }
}
