package dev.natsbroker.autoconfigure;

import static dev.natsbroker.autoconfigure.RecordedApplication.CUSTOMERS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.avro.SchemaVersion;
import dev.natsbroker.spring.release.RecordedStore;
import dev.natsbroker.spring.release.Releases;
import io.nats.client.api.PublishAck;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An application goes on with what a release of the starter has stored. {@link RecordedApplication} made the stores. */
@Tag("full")
class ReleasedApplicationTest {
    static List<String> releases() {
        return Releases.since("0.5.0");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldKeepEachKeyInItsPartition(String release) throws IOException {
        try (RecordedStore store = RecordedStore.of(release);
                RecordedApplication application = new RecordedApplication(store)) {
            for (String customer : CUSTOMERS) {
                assertThat(storedBefore(application, application.order(customer, 3)))
                        .contains(customer + " 1", customer + " 2");
                assertThat(storedBefore(application, application.visit(customer)))
                        .contains(customer);
            }
        }
    }

    private static Stream<String> storedBefore(RecordedApplication application, PublishAck ack) {
        return LongStream.range(1, ack.getSeqno())
                .mapToObj(sequence -> new String(application.stored(ack.getStream(), sequence), UTF_8));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldListenOnWhereTheReleaseHasStoppedInEachPartition(String release) throws IOException {
        try (RecordedStore store = RecordedStore.of(release);
                RecordedApplication application = new RecordedApplication(store, RecordedApplication.Billing.class)) {
            CUSTOMERS.forEach(customer -> application.order(customer, 3));

            List<String> billed = application.awaitBilled();

            assertThat(billed).hasSize(2 * CUSTOMERS.size());
            CUSTOMERS.forEach(customer -> assertThat(billed).containsSubsequence(customer + " 2", customer + " 3"));
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldReadWithTheSchemasInTheBucket(String release) throws IOException {
        try (RecordedStore store = RecordedStore.of(release);
                RecordedApplication application = new RecordedApplication(store)) {
            assertThat(application.readStock(1).get("count")).isEqualTo(7);
            assertThat(application.readStock(2).get("shelf")).hasToString("top");
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldCompareANewSchemaWithThoseInTheBucket(String release) throws IOException {
        try (RecordedStore store = RecordedStore.of(release);
                RecordedApplication application = new RecordedApplication(store)) {
            assertThatThrownBy(() -> application.sendStock("{'name':'count','type':'string','default':''}"))
                    .hasStackTraceContaining("field 'Stock.count'");

            application.sendStock("{'name':'price','type':'int','default':3}");
            assertThat(application.readStock(3).get("price")).isEqualTo(3);
        }
    }

    static List<String> releasesThatRetire() {
        return Releases.since("0.6.0");
    }

    @ParameterizedTest
    @MethodSource("releasesThatRetire")
    void shouldKnowWhichVersionOfASchemaIsRetired(String release) throws IOException {
        try (RecordedStore store = RecordedStore.of(release);
                RecordedApplication application = new RecordedApplication(store)) {
            assertThat(application.versionsOfPrice())
                    .map(SchemaVersion::isRetired)
                    .containsExactly(true, false);
        }
    }
}
