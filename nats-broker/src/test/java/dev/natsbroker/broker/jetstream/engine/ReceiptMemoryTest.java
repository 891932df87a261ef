package dev.natsbroker.broker.jetstream.engine;

import static dev.natsbroker.broker.jetstream.engine.ReceiptMemory.RECEIPT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.engine.ReceiptMemory.Holder;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DeadLetterState.Receipt;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReceiptMemoryTest {
    private static final long ROOM = 1_000;

    private final HeapBudget budget = new HeapBudget(1 << 30);
    private final List<String> warnings = new ArrayList<>();
    private final ReceiptMemory memory = new ReceiptMemory(budget, ROOM * RECEIPT_BYTES, new ServerLog() {
        @Override
        public boolean isEnabled(Level level) {
            return true;
        }

        @Override
        public void write(Level level, String line) {
            warnings.add(line);
        }
    });

    @Test
    void shouldKeepAllReceiptsWhileTheyFit() {
        Holder large = holderOf(990);

        memory.review(1, List.of(holderOf(10)));
        memory.review(0, List.of(large));

        assertThat(large.state().receiptCount()).isEqualTo(990);
        assertThat(budget.total()).isEqualTo(ROOM * RECEIPT_BYTES);
        assertThat(warnings).isEmpty();
    }

    @Test
    void shouldDropTheOldestOfTheConsumersThatHaveTheMostOnAnyLane() {
        Holder idle = holderOf(900);
        Holder small = holderOf(100);
        Holder busy = holderOf(2_000);
        memory.review(0, List.of(idle));

        memory.review(1, List.of(small, busy));
        memory.review(0, List.of(idle));

        assertThat(List.of(idle, small, busy))
                .extracting(holder -> holder.state().receiptCount())
                .containsExactly(450, 100, 450);
        assertThat(busy.state().receiptOf(new UUID(0, 1_549))).isEqualTo(Receipt.NONE);
        assertThat(busy.state().receiptOf(new UUID(0, 1_550))).isEqualTo(Receipt.WRITTEN);
        assertThat(budget.total()).isEqualTo(ROOM * RECEIPT_BYTES);
        assertThat(warnings).singleElement().asString().contains("only its last 450");
    }

    @Test
    void shouldGiveTheRoomOfADeletedConsumerToOthers() {
        memory.review(0, List.of(holderOf(1_000)));
        Holder later = holderOf(900);

        memory.review(0, List.of());
        memory.review(1, List.of(later));

        assertThat(later.state().receiptCount()).isEqualTo(900);
        assertThat(budget.total()).isEqualTo(900L * RECEIPT_BYTES);
    }

    private static Holder holderOf(int receipts) {
        ConsumerState state = new ConsumerState();
        for (int number = 0; number < receipts; number++) {
            state.extended().receipt(new UUID(0, number), false);
        }
        return new Holder(state, ConsumerStore.NONE);
    }
}
