package dev.natsbroker.broker.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.HeapBudget;
import org.junit.jupiter.api.Test;

class RetiredSubscriptionsTest {
    private static final int BYTES = 300;

    private final HeapBudget heap = new HeapBudget(100 << 20);
    private final RetiredSubscriptions retired = new RetiredSubscriptions(heap);
    private final Interest large = new Interest(heap);
    private final Interest small = new Interest(heap);

    @Test
    void shouldFinishASmallRemovalBeforeAnEarlierLargeOne() {
        RetiredSubscriptions.Removal earlier = retire(large, 100);
        RetiredSubscriptions.Removal later = retire(small, 10);

        assertThat(earlier.step(10)).isTrue();
        assertThat(later.step(10)).isFalse();

        assertThat(small.size()).isZero();
        assertThat(large.size()).isEqualTo(90);
    }

    @Test
    void shouldLeaveOtherAccountsAloneWhileTheBudgetHasRoom() {
        retire(large, 100);
        heap.newShare().add(heap.limit() - 100 * BYTES);

        retired.makeRoom(BYTES);

        assertThat(large.size()).isEqualTo(100);
    }

    @Test
    void shouldRemoveAsMuchAsIsAddedIfTheBudgetHasNoRoom() {
        RetiredSubscriptions.Removal first = retire(small, 2);
        retire(large, 100);
        heap.newShare().add(heap.limit() - 100 * BYTES);

        retired.makeRoom(4 * BYTES + 1);

        assertThat(small.size()).isZero();
        assertThat(large.size()).isEqualTo(97);
        assertThat(first.step(1)).isFalse();
    }

    private RetiredSubscriptions.Removal retire(Interest interest, int count) {
        RetiredSubscriptions.Removal removal = retired.begin(interest);
        for (int i = 0; i < count; i++) {
            Subscription subscription =
                    new Subscription((message, each, batch) -> false, ("a." + i).getBytes(UTF_8), null, new byte[0]);
            subscription.heapBytes(BYTES);
            interest.add(subscription);
            removal.add(subscription);
        }
        return removal;
    }
}
