package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Interest;
import java.util.Collection;

/**
 * Statistics of the subscription indexes of one or more accounts.
 *
 * @param numCache subjects in the match caches of all event loops
 * @param numMatches subjects that publishers looked up
 * @param cacheHitRate share of them served from a loop's cache, 0 to 1
 * @param maxFanout the most receivers of a cached subject
 * @param avgFanout their mean number
 */
public record InterestStats(
        int numSubscriptions,
        long numCache,
        long numInserts,
        long numRemoves,
        long numMatches,
        double cacheHitRate,
        int maxFanout,
        double avgFanout) {

    public static InterestStats of(Collection<Account> accounts, MatchCounts matches) {
        int subscriptions = 0;
        long inserts = 0;
        long removes = 0;
        for (Account account : accounts) {
            Interest interest = account.interest();
            subscriptions += interest.size();
            inserts += interest.inserts();
            removes += interest.removes();
        }
        return new InterestStats(
                subscriptions,
                matches.cached(),
                inserts,
                removes,
                matches.total(),
                matches.hitRate(),
                matches.receiversMax(),
                matches.receiversMean());
    }
}
