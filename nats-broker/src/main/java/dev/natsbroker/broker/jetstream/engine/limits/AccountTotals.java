package dev.natsbroker.broker.jetstream.engine.limits;

import dev.natsbroker.broker.jetstream.info.ApiStats;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** An account's storage usage and API request counts across its cluster, or on a standalone server. Thread-safe. */
public final class AccountTotals {
    /**
     * The latest reports of the servers.
     *
     * @param memoryBytes the bytes in all replicas of memory streams
     * @param fileBytes the bytes in all replicas of file streams
     * @param requestsElsewhere how many requests the other servers have answered
     * @param errorsElsewhere how many of them with an error
     */
    public record Reported(long memoryBytes, long fileBytes, long requestsElsewhere, long errorsElsewhere) {}

    private final StorageUsage here;
    private final LongAdder requests = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private volatile @Nullable Reported reported;

    AccountTotals(StorageUsage here) {
        this.here = here;
    }

    /** Counts a response of this server. */
    public void countRequest(boolean isError) {
        requests.increment();
        if (isError) {
            errors.increment();
        }
    }

    /** How many requests this server has answered. */
    public long requestsHere() {
        return requests.sum();
    }

    /** How many requests this server has answered with an error. */
    public long errorsHere() {
        return errors.sum();
    }

    /** Applies the latest reports of the cluster's servers. */
    public void report(Reported latest) {
        reported = latest;
    }

    /** The bytes of all stored messages. */
    public long used(boolean memory) {
        Reported known = reported;
        if (known == null) {
            return here.used(memory);
        }
        return memory ? known.memoryBytes : known.fileBytes;
    }

    /** The API statistics, with this API level. */
    public ApiStats api(long level) {
        Reported known = Objects.requireNonNullElse(reported, new Reported(0, 0, 0, 0));
        return new ApiStats(level, requestsHere() + known.requestsElsewhere, errorsHere() + known.errorsElsewhere, 0);
    }
}
