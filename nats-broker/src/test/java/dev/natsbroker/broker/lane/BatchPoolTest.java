package dev.natsbroker.broker.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Slf4jLog;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BatchPoolTest {
    private final Lane lane = Lane.start("test-lane", new ManualClock(Instant.EPOCH), failure -> {});
    private final BatchPool batchPool =
            new BatchPool(new LaneIntake(lane, new Slf4jLog(), 1000, 1 << 20, (receiver, failure) -> {}));

    @AfterEach
    void close() {
        lane.close();
    }

    @Test
    void shouldFillTwoParcelsAgainThatCameBackTogether() {
        List<MessageBatch> sent = send(2);

        sent.forEach(batchPool::giveBack);

        assertThat(send(2)).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void shouldKeepNoMoreThanTwoParcels() {
        List<MessageBatch> sent = send(5);

        sent.forEach(batchPool::giveBack);

        assertThat(send(5)).filteredOn(sent::contains).hasSize(2);
    }

    @Test
    void shouldNotFillAParcelThatTheLaneStillHas() {
        send(2).forEach(batchPool::giveBack);

        assertThat(send(4)).doesNotHaveDuplicates();
    }

    private List<MessageBatch> send(int count) {
        return Stream.generate(this::send).limit(count).toList();
    }

    private MessageBatch send() {
        MessageBatch messageBatch = batchPool.open();
        batchPool.close();
        return messageBatch;
    }
}
