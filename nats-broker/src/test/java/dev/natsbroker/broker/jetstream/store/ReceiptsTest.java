package dev.natsbroker.broker.jetstream.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.store.DeadLetterState.Receipt;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReceiptsTest {
    private static final long SEED = Long.getLong("test.seed", 1);

    private final Receipts receipts = new Receipts();

    @Test
    void shouldAnswerAndBeStoredLikeAnOrderedMap() {
        Random random = new Random(SEED);
        Map<UUID, Boolean> model = new LinkedHashMap<>();

        for (int step = 0; step < 10_000; step++) {
            UUID digest = new UUID(random.nextInt(20), random.nextInt(20));
            Boolean before = model.remove(digest);
            assertThat(receipts.find(digest))
                    .as("seed %d, step %d", SEED, step)
                    .isEqualTo(before == null ? Receipt.NONE : before ? Receipt.SETTLED : Receipt.WRITTEN);
            boolean isSettled = random.nextBoolean();
            model.put(digest, isSettled);
            receipts.put(digest, isSettled);
            if (random.nextInt(200) == 0) {
                int kept = random.nextInt(300);
                receipts.keepNewest(kept);
                while (model.size() > kept) {
                    model.remove(model.keySet().iterator().next());
                }
            }
        }

        ConsumerEffects expected = new ConsumerEffects();
        model.forEach(expected::receipt);
        ConsumerEffects written = new ConsumerEffects();
        receipts.writeTo(written);
        assertThat(written.toBytes()).as("seed %d", SEED).isEqualTo(expected.toBytes());
    }

    @Test
    void shouldDropOnlyForANewReceiptWhenItIsFull() {
        for (int number = 0; number < Receipts.COUNT_MAX; number++) {
            receipts.put(new UUID(0, number), false);
        }

        receipts.put(new UUID(0, 500), true);
        assertThat(receipts.find(new UUID(0, 0))).isEqualTo(Receipt.WRITTEN);
        receipts.put(new UUID(1, 0), false);

        assertThat(receipts.count()).isEqualTo(Receipts.COUNT_MAX);
        assertThat(receipts.find(new UUID(0, 0))).isEqualTo(Receipt.NONE);
        assertThat(receipts.find(new UUID(0, 1))).isEqualTo(Receipt.WRITTEN);
    }
}
