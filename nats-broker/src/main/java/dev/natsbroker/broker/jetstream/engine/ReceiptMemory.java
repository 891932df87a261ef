package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the receipts of all consumers' dead letters in the {@link HeapBudget}, and bounds them. Thread-safe; each lane reviews its own consumers.
 *
 * <p>A receipt cannot be dropped with its dead letter, which may have been copied to another stream or into a backup. So all stay while they fit.
 * Beyond the limit, only the consumers that have the most lose their oldest.
 */
final class ReceiptMemory {
    /** A receipt, and its copy in a checkpoint. */
    static final int RECEIPT_BYTES = 44;

    /** A consumer that has receipts. */
    record Holder(ConsumerState state, ConsumerStore store) {}

    private final HeapBudget.Share used;
    private final long countMax;
    private final ServerLog log;
    private final Map<Integer, int[]> countsByLane = new ConcurrentHashMap<>();
    private final AtomicInteger reportedMax = new AtomicInteger(Integer.MAX_VALUE);

    ReceiptMemory(HeapBudget budget, long bytesMax, ServerLog log) {
        this.used = budget.newShare();
        this.countMax = bytesMax / RECEIPT_BYTES;
        this.log = log;
    }

    /** Counts the receipts of a lane anew, and drops those that do not fit. Called on that lane. */
    void review(int lane, List<Holder> holders) {
        count(lane, holders);
        int max = maxOfEach();
        for (Holder holder : holders) {
            if (holder.state.receiptCount() > max) {
                holder.state.extended().keepNewestReceipts(max);
                holder.store.rewrite(); // or a restart would load them again
                report(max);
            }
        }
        count(lane, holders);
    }

    private void count(int lane, List<Holder> holders) {
        int[] counts =
                holders.stream().mapToInt(holder -> holder.state.receiptCount()).toArray();
        used.add((sum(counts) - sum(countsByLane.getOrDefault(lane, new int[0]))) * RECEIPT_BYTES);
        countsByLane.put(lane, counts);
    }

    private static long sum(int[] counts) {
        return Arrays.stream(counts).asLongStream().sum();
    }

    /** The highest limit for each consumer with which all of them together stay within theirs. */
    private int maxOfEach() {
        int[] counts = countsByLane.values().stream()
                .flatMapToInt(Arrays::stream)
                .sorted()
                .toArray();
        long left = countMax;
        for (int i = 0; i < counts.length; i++) {
            long equalPart = left / (counts.length - i);
            if (counts[i] > equalPart) {
                return (int) equalPart;
            }
            left -= counts[i];
        }
        return Integer.MAX_VALUE;
    }

    /** Warns the first time, and whenever the limit has halved. */
    private void report(int max) {
        int before = reportedMax.get();
        if (2L * max < before && reportedMax.compareAndSet(before, max)) {
            log.warn("JetStream: the heap has room for the receipts of " + countMax + " dead letters, so each consumer"
                    + " now recognizes only its last " + max + ". A redrive skips older ones unless it has the option"
                    + " unverified. To keep more, raise the heap (-Xmx)");
        }
    }
}
