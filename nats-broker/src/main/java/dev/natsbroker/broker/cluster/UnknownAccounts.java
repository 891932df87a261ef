package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.protocol.PeerInterest;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Retains a remote server's interest in accounts that do not exist locally. Interest is announced only once, but the account may later be
 * added to the configuration, or be resolved when its first client authenticates. Owned by the connection's event loop.
 */
public final class UnknownAccounts {

    private final Map<String, Map<InterestKey, PeerInterest>> accounts = new HashMap<>();
    private final InterestBudget budget;

    /** Creates an empty table for {@code connection}. */
    public UnknownAccounts(PeerConnection connection) {
        this.budget = connection.interestBudget();
    }

    /** Adds or updates a remote subscription. */
    public void set(String account, PeerInterest interest) {
        InterestKey key = RemoteInterest.keyOf(interest);
        if (accounts.getOrDefault(account, Map.of()).containsKey(key) || budget.reserve(key)) {
            Map<InterestKey, PeerInterest> known = accounts.computeIfAbsent(account, missing -> new HashMap<>());
            known.remove(key); // or the earlier key would keep a second copy of the subject
            known.put(key, interest);
        }
    }

    /** Removes a remote subscription. */
    public void remove(String account, PeerInterest interest) {
        Map<InterestKey, PeerInterest> known = accounts.get(account);
        if (known != null && known.remove(RemoteInterest.keyOf(interest)) != null) {
            budget.release(RemoteInterest.keyOf(interest));
            if (known.isEmpty()) {
                accounts.remove(account);
            }
        }
    }

    /** Removes and returns the interest in an account that now exists, or that has no remote subscribers left. */
    public Collection<PeerInterest> take(String account) {
        Map<InterestKey, PeerInterest> known = accounts.remove(account);
        if (known == null) {
            return List.of();
        }
        known.keySet().forEach(budget::release);
        return known.values();
    }

    /** The connection has closed, and its budget is released. Its retired subscriptions keep this object reachable for a while. */
    public void clear() {
        accounts.clear();
    }
}
