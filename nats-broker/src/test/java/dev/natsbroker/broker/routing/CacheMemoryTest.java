package dev.natsbroker.broker.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The match caches of all threads have one limit. */
class CacheMemoryTest {
    private static final long LIMIT = HeapPlan.CACHED_RECEIVERS.limit();
    private static final int KEY = (int) (LIMIT / 1024);

    private final HeapBudget budget = HeapBudget.ofProcess();

    /** The caches of one thread, which only count. */
    private final class Caches {
        private final RecentReceivers recent = new RecentReceivers(() -> held = 0);
        private long held;

        Caches() {
            add();
        }

        void add() {
            held += KEY;
            recent.makeRoomFor(KEY, budget);
        }

        /** Returns the most that it has held before it was cleared. */
        long overfill() {
            long most = 0;
            while (held > 0 || most == 0) {
                most = Math.max(most, held);
                add();
            }
            return most;
        }

        /** Ends with as much as it may have. */
        void fill() {
            long most = overfill();
            while (held < most - KEY) {
                add();
            }
        }
    }

    private List<Caches> threads(int count) {
        return Stream.generate(Caches::new).limit(count).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 64})
    void shouldGiveOneBusyThreadTheSameRoomAmongAnyNumber(int count) {
        assertThat(threads(count).get(0).overfill()).isBetween(LIMIT * 2 / 5, LIMIT / 2);
    }

    @Test
    void shouldLeaveEachThreadRoomAndKeepTheSumWithinTheLimit() {
        List<Caches> all = threads(32);

        all.forEach(Caches::fill);

        assertThat(all).allSatisfy(each -> assertThat(each.held).isGreaterThan(LIMIT / 32 / 4));
        assertThat(all.stream().mapToLong(each -> each.held).sum()).isLessThanOrEqualTo(LIMIT);
    }

    @Test
    void shouldGiveUpAGrownTableWithItsEntries() {
        Account account = new Account("A", false);
        MatchCache cache = new MatchCache(account, new RecentReceivers(() -> {}));
        find(cache, 5000);
        find(cache, 5000);
        assertThat(cache.fanouts().getCount()).isGreaterThan(2000);

        cache.clear();

        find(cache, 500);
        assertThat(cache.fanouts().getCount())
                .as("the entries, of which a table loses some whenever it grows")
                .isLessThan(400);
    }

    private static void find(MatchCache cache, int subjects) {
        for (int i = 0; i < subjects; i++) {
            byte[] subject = ("subject." + i).getBytes(US_ASCII);
            cache.find(subject, 0, subject.length);
        }
    }
}
