package dev.natsbroker.spring.listener.jetstream.source;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrefetchRuleTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                             | threads | per call | per second | max ack pending | bytes    | holds
            at the start                       | 1       | 1        | 0          | 1000            | 0        | 1
            a message for each thread          | 8       | 1        | 2          | 1000            | 128      | 8
            a batch for each thread            | 4       | 100      | 50         | 1000            | 128      | 400
            a second of work                   | 1       | 1        | 300        | 1000            | 128      | 300
            whole batches                      | 1       | 100      | 390        | 1000            | 128      | 300
            nine tenths                        | 1       | 1        | 1000000    | 1000            | 128      | 900
            nine tenths, in whole batches      | 1       | 500      | 1000000    | 1000            | 128      | 500
            twelve partitions                  | 1       | 1        | 1000000    | 12000           | 128      | 10800
            one at a time                      | 1       | 1        | 1000000    | 1               | 128      | 1
            threads before max ack pending     | 2       | 1000     | 1000000    | 2000            | 128      | 2000
            small messages without a limit     | 1       | 1        | 1000000    | 0               | 128      | 52428
            large messages                     | 1       | 1        | 1000000    | 1000            | 1000000  | 33
            threads before bytes               | 8       | 1        | 1000000    | 1000            | 8000000  | 8
            """)
    void shouldHoldASecondOfWorkWithinItsBounds(
            String name, int threads, int perCall, long perSecond, long maxAckPending, long bytes, int holds) {
        assertThat(new PrefetchRule(threads, perCall).limit(perSecond, maxAckPending, bytes))
                .isEqualTo(holds);
    }
}
