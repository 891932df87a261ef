package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.protocol.PeerInterest;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Who listens on the other server in accounts that this one does not have. The other server says it once, while the account may be added to the
 * configuration, or be found when its first client signs in. Owned by the loop of the connection.
 */
public final class UnknownAccounts {

    private final Map<String, Map<InterestKey, PeerInterest>> accounts = new HashMap<>();
    private final InterestBudget budget;

    /** Those of {@code connection}. */
    public UnknownAccounts(PeerConnection connection) {
        this.budget = connection.interestBudget();
    }

    private static InterestKey keyOf(PeerInterest interest) {
        return new InterestKey(interest.subject(), interest.queue(), interest.origin());
    }

    /** Somebody listens there. */
    public void set(String account, PeerInterest interest) {
        InterestKey key = keyOf(interest);
        if (accounts.getOrDefault(account, Map.of()).containsKey(key) || budget.reserve(key)) {
            accounts.computeIfAbsent(account, missing -> new HashMap<>()).put(key, interest);
        }
    }

    /** Nobody listens there any more. */
    public void remove(String account, PeerInterest interest) {
        Map<InterestKey, PeerInterest> known = accounts.get(account);
        if (known != null && known.remove(keyOf(interest)) != null) {
            budget.release(keyOf(interest));
            if (known.isEmpty()) {
                accounts.remove(account);
            }
        }
    }

    /** The account is there now, or nobody listens in it any more: returns what was said, and forgets it. */
    public Collection<PeerInterest> take(String account) {
        Map<InterestKey, PeerInterest> known = accounts.remove(account);
        if (known == null) {
            return List.of();
        }
        known.keySet().forEach(budget::release);
        return known.values();
    }
}
