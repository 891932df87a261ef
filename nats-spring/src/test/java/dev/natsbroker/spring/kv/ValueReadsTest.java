package dev.natsbroker.spring.kv;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.StreamConfiguration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ValueReadsTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final Queue<CompletableFuture<@Nullable KeyValueEntry>> inFlight = new ArrayDeque<>();

    private List<CompletableFuture<@Nullable KeyValueEntry>> startReads(int maxValueSize) {
        StreamConfiguration stream = StreamConfiguration.builder()
                .name("KV_pages")
                .allowDirect(true)
                .maximumMessageSize(maxValueSize)
                .build();
        ValueReads reads = new ValueReads(nats.connect(), stream, LIMIT);
        return Stream.generate(() -> reads.request(this::send, Runnable::run))
                .limit(1_000)
                .toList();
    }

    private CompletableFuture<@Nullable KeyValueEntry> send() {
        CompletableFuture<@Nullable KeyValueEntry> response = new CompletableFuture<>();
        inFlight.add(response);
        return response;
    }

    private void answer(int count) {
        for (int n = 0; n < count; n++) {
            inFlight.remove().complete(null);
        }
    }

    @Test
    void shouldSendMoreWhileValuesAreSmallButNoMoreThanTheServerCanBuffer() {
        startReads(-1);
        assertThat(inFlight).hasSize(11);

        answer(500);

        assertThat(inFlight).hasSize(47);
    }

    @Test
    void shouldSendAllIfTheBucketLimitsItsValues() {
        startReads(10_000);

        assertThat(inFlight).hasSize(1_000);
    }

    @Test
    void shouldNotSendCancelledReadsNorPassOnTheTurnsOfThoseInFlight() {
        List<CompletableFuture<@Nullable KeyValueEntry>> reads = startReads(-1);

        reads.subList(0, 999).forEach(read -> read.cancel(false));

        assertThat(inFlight).hasSize(11);
        answer(12);
        assertThat(inFlight).isEmpty();
        assertThat(reads.get(999)).isCompleted();
    }
}
