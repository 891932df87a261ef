package dev.natsbroker.spring.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.Timeouts;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PendingPublishesTest {
    private static final PublishCall CALL = new PublishCall(
            new StreamMessage("a", null, new byte[0], Timeouts.of(Duration.ZERO)), 0, null, outcome -> {});

    private final PendingPublishes pending = new PendingPublishes();

    @Test
    void shouldBehaveAsASortedMap() {
        long seed = 1;
        Random random = new Random(seed);
        Map<Long, PendingPublish> expected = new TreeMap<>();

        for (long number = 1; number < 2_000; number++) {
            PendingPublish publish = new PendingPublish(number, CALL, null, true);
            pending.add(number, publish);
            expected.put(number, publish);
            for (int i = 0; i < 5; i++) {
                long other = number + 10 - random.nextInt(200);
                assertThat(pending.get(other)).as("seed %d", seed).isSameAs(expected.remove(other));
                pending.remove(other);
            }
        }

        assertThat(pending.toList()).as("seed %d", seed).isNotEmpty().containsExactlyElementsOf(expected.values());
        assertThat(pending.size()).isEqualTo(expected.size());
    }
}
