package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.runtime.HeapBudget;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Counts the connections of each address as one holder of heap, so that a host that leaks them does not keep out the others. Thread-safe. */
final class AddressShares {
    private final HeapBudget budget;
    private final Map<String, HeapBudget.Share> byAddress = new ConcurrentHashMap<>();

    AddressShares(HeapBudget budget) {
        this.budget = budget;
    }

    /** Counts a connection until {@link #remove}, and returns the share of its address. */
    HeapBudget.Share add(String address, long bytes) {
        return Objects.requireNonNull(byAddress.compute(address, (same, known) -> {
            HeapBudget.Share share = known == null ? budget.newConnectionShare(null) : known;
            share.add(bytes);
            return share;
        }));
    }

    void remove(String address, long bytes) {
        byAddress.computeIfPresent(address, (same, share) -> {
            share.add(-bytes);
            return share.held() == 0 ? null : share;
        });
    }
}
