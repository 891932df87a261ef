package dev.natsbroker.spring.kv;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.bucket.ValueSizes;
import io.nats.client.Connection;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.StreamConfiguration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueReadsTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final Queue<CompletableFuture<@Nullable KeyValueEntry>> inFlight = new ArrayDeque<>();
    private final AtomicLong nanos = new AtomicLong();

    private ValueReads bucket(Connection connection, int maxValueSize) {
        StreamConfiguration stream = StreamConfiguration.builder()
                .name("KV_pages")
                .allowDirect(true)
                .maximumMessageSize(maxValueSize)
                .build();
        return new ValueReads(connection, new ValueSizes(connection.getMaxPayload(), stream), LIMIT, nanos::get);
    }

    private List<CompletableFuture<@Nullable KeyValueEntry>> startReads(int maxValueSize) {
        return startReads(bucket(nats.connect(), maxValueSize));
    }

    private List<CompletableFuture<@Nullable KeyValueEntry>> startReads(ValueReads reads) {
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

    @ParameterizedTest
    @CsvSource({"1048576, -1, 11, 384", "8388608, -1, 1, 384", "67108864, -1, 1, 384", "8388608, 1048576, 11, 47"})
    void shouldSendMoreWhileValuesAreSmall(long maxPayload, int maxValueSize, int atFirst, int later) {
        StreamConfiguration stream = StreamConfiguration.builder()
                .name("KV_pages")
                .allowDirect(true)
                .maximumMessageSize(maxValueSize)
                .build();
        startReads(new ValueReads(nats.connect(), new ValueSizes(maxPayload, stream), LIMIT, nanos::get));
        assertThat(inFlight).hasSize(atFirst);

        answer(200);

        assertThat(inFlight).hasSize(later);
    }

    @Test
    void shouldGiveASilentBucketASmallAllowanceAndThenFailItsQueue() {
        List<CompletableFuture<@Nullable KeyValueEntry>> reads = startReads(-1);

        nanos.addAndGet(LIMIT.toNanos());
        for (int n = 0; n < 11; n++) {
            fail();
        }
        assertThat(inFlight).hasSize(1);
        assertThat(reads.get(999)).isNotDone();

        nanos.addAndGet(LIMIT.toNanos());
        fail();
        assertThat(inFlight).isEmpty();
        assertThat(reads).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    private void fail() {
        inFlight.remove().completeExceptionally(new TimeoutException());
    }

    @Test
    void shouldReadAnotherBucketWhileOneDoesNotRespond() {
        Connection connection = nats.connect();
        startReads(bucket(connection, -1));
        CompletableFuture<@Nullable KeyValueEntry> other =
                bucket(connection, -1).request(() -> CompletableFuture.completedFuture(null), Runnable::run);

        nanos.addAndGet(LIMIT.toNanos());
        fail();

        assertThat(other).isCompleted();
    }

    @Test
    void shouldKeepTheLimitIfAReadFailsEarlyOrOthersAreAnswered() {
        startReads(-1);
        fail();
        assertThat(inFlight).hasSize(11);

        nanos.addAndGet(LIMIT.toNanos());
        answer(1);
        fail();

        assertThat(inFlight).hasSizeLessThan(20);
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
