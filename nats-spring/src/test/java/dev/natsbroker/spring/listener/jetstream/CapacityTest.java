package dev.natsbroker.spring.listener.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.listener.jetstream.source.Capacity;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapacityTest {
    @ParameterizedTest
    @CsvSource({
        "500, 100, 1, 200",
        "10000, 500, 1, 5000",
        "500, 100, 3, 200",
        "500, 100, 4, 100",
        "500, 100, 8, 100",
        "500, 500, 1, 250",
        "1, 100, 1, 1"
    })
    void shouldRequestAsManyBatchesAtOnceAsLeaveOneForEachHandler(
            int prefetch, int batchSize, int concurrency, int threshold) {
        ListenerSettings settings = ListenerSettings.builder("orders")
                .prefetch(prefetch)
                .batchSize(batchSize)
                .concurrency(concurrency)
                .build();

        assertThat(new Capacity(
                                settings.prefetch(),
                                settings.concurrency(),
                                settings.batchSize(),
                                new AtomicInteger(),
                                null)
                        .threshold())
                .isEqualTo(threshold);
    }
}
