package dev.natsbroker.broker.jetstream.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader's table, and that of a follower which gets its log. */
class ProducerTableTest {
    private long last;
    private int entries;
    private final ProducerTable follower = new ProducerTable(() -> last, (entry, length) -> {});
    private final ProducerTable leader = new ProducerTable(() -> last, (entry, length) -> {
        entries++;
        assertThat(entry).as("the consumer that an older release reads").startsWith(0, 0, 0, 0);
        follower.replay(entry, 0, length);
    });

    @BeforeEach
    void giveSecret() {
        leader.reset(new byte[ProducerTable.SECRET_BYTES]);
    }

    private static ProducerKey key(int name) {
        return new ProducerKey().set(name, 0);
    }

    private void store(ProducerTable table, int name, long number, long floor) {
        Producer producer =
                Objects.requireNonNullElseGet(table.find(key(name)), () -> ProducerTable.unknown(key(name), number));
        table.useUp(producer, number - 1, floor);
        table.expect(producer, number);
        table.beforeAdvance();
        last++;
    }

    private static Producer find(ProducerTable table, int name) {
        return Objects.requireNonNull(table.find(key(name)));
    }

    @Test
    void shouldLogNothingForTheMessagesOfALoneProducer() {
        for (int number = 1; number <= 100; number++) {
            store(leader, 1, number, number);
        }

        assertThat(entries)
                .as("the secret, that again for the first producer, and one run")
                .isEqualTo(3);
        assertThat(follower.lastOf(find(follower, 1))).isEqualTo(100);
        assertThat(follower.sequenceOf(find(follower, 1), 100)).isEqualTo(100);
    }

    @Test
    void shouldNotCountARunWhoseFirstMessageIsLost() {
        store(leader, 1, 1, 1);
        store(leader, 2, 1, 1);
        last--;

        follower.beforeAdvance();
        last++;

        assertThat(follower.lastOf(find(follower, 2))).isZero();
        assertThat(follower.lastOf(find(follower, 1))).isOne();
    }

    @Test
    void shouldGiveTheSecretWithTheFirstProducerToAReplicaThatHasSkippedIt() {
        follower.restore(new byte[0]);

        store(leader, 1, 1, 1);

        assertThat(follower.snapshot()).isEqualTo(leader.snapshot());
    }

    @Test
    void shouldKeepNoRunsBelowTheFloor() {
        for (int number = 1; number <= 1_000; number++) {
            store(leader, 1, number, Math.max(1, number - 9));
            store(leader, 2, number, 1);
        }

        assertThat(find(follower, 1).runCount()).isEqualTo(10);
        assertThat(follower.sequenceOf(find(follower, 1), 991)).isEqualTo(1_981);
        assertThat(follower.sequenceOf(find(follower, 2), 7)).isEqualTo(14);
    }

    @Test
    void shouldEvictTheLeastRecentlyUsedProducer() {
        for (int name = 1; name <= ProducerTable.PRODUCERS_MAX; name++) {
            store(leader, name, 1, 1);
        }

        store(leader, 1, 2, 1);
        store(leader, 0, 1, 1);

        assertThat(follower.snapshot()).isEqualTo(leader.snapshot());
        assertThat(follower.find(key(2))).isNull();
        assertThat(follower.find(key(1))).isNotNull();
        assertThat(follower.find(key(3))).isNotNull();
    }

    @Test
    void shouldForgetTheRunsOfTheOldestProducersFirst() {
        store(follower, 1, 1, 1);

        for (int number = 1; number <= ProducerTable.RUNS_MAX + 1; number++) {
            store(follower, 2 + number % 2, (number + 1) / 2, 1);
        }

        assertThat(find(follower, 1).remembers(1)).isFalse();
        assertThat(follower.lastOf(find(follower, 1))).isOne();
        assertThat(find(follower, 2).runCount() + find(follower, 3).runCount()).isLessThan(ProducerTable.RUNS_MAX);
        assertThat(follower.sequenceOf(find(follower, 2), ProducerTable.RUNS_MAX / 2))
                .isEqualTo(last - 1);
    }

    @Test
    void shouldCorrectAReplicaThatKnowsOfARefusalWhichTheNextLeaderHasStored() {
        store(leader, 1, 1, 1);
        follower.useUp(find(follower, 1), 3, 1);

        leader.resume();
        store(leader, 1, 2, 1);

        assertThat(follower.lastOf(find(follower, 1))).isEqualTo(2);
    }
}
