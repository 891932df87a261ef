package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.routing.MatchCache;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Statistics of the event loops' subject lookups.
 *
 * @param hits lookups served from a loop's cache
 * @param misses lookups served from the account's index
 * @param cached subjects in the caches; one counts for each loop that has it
 * @param receivers the total receivers of the cached subjects
 * @param receiversMax the most receivers of one cached subject
 */
public record MatchCounts(long hits, long misses, long cached, long receivers, int receiversMax) {
    private static final MatchCounts NONE = new MatchCounts(0, 0, 0, 0, 0);
    /** A loop that takes longer to respond is omitted: the page is not worth the wait. */
    private static final long ANSWER_MILLIS_MAX = 200;

    /** Queries each loop, since its caches belong to its thread. Blocks, so it must not be called on an event loop. */
    public static MatchCounts of(BrokerView view, Collection<Account> accounts) {
        List<CompletableFuture<MatchCounts>> answers = new ArrayList<>();
        for (LoopContext loop : view.loops()) {
            answers.add(ask(loop, List.copyOf(accounts)));
        }
        return answers.stream().map(MatchCounts::answer).reduce(NONE, MatchCounts::plus);
    }

    private static CompletableFuture<MatchCounts> ask(LoopContext loop, List<Account> accounts) {
        Executor owner = loop;
        try {
            return CompletableFuture.supplyAsync(() -> countedBy(loop, accounts), owner)
                    .completeOnTimeout(NONE, ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(NONE); // the broker is stopping
        }
    }

    private static MatchCounts answer(CompletableFuture<MatchCounts> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            return NONE; // the loop terminated before it ran the query
        }
    }

    private static MatchCounts countedBy(LoopContext loop, List<Account> accounts) {
        MatchCounts sum = NONE;
        for (Account account : accounts) {
            MatchCache cache = loop.router().cacheOf(account);
            IntSummaryStatistics fanouts = cache.fanouts();
            sum = sum.plus(new MatchCounts(
                    cache.hits(), cache.misses(), fanouts.getCount(), fanouts.getSum(), Math.max(0, fanouts.getMax())));
        }
        return sum;
    }

    private MatchCounts plus(MatchCounts other) {
        return new MatchCounts(
                hits + other.hits,
                misses + other.misses,
                cached + other.cached,
                receivers + other.receivers,
                Math.max(receiversMax, other.receiversMax));
    }

    long total() {
        return hits + misses;
    }

    double receiversMean() {
        return cached == 0 ? 0 : (double) receivers / cached;
    }

    double hitRate() {
        return total() == 0 ? 0 : (double) hits / total();
    }
}
