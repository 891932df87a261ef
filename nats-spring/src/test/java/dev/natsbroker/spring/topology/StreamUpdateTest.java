package dev.natsbroker.spring.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.JetStreamOptions;
import io.nats.client.NUID;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.Source;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamUpdateTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final String name = "S" + NUID.nextGlobal();

    private StreamConfiguration.Builder stream() {
        return StreamConfiguration.builder().name(name).subjects(name + ".a").storageType(StorageType.Memory);
    }

    private static StreamConfiguration provision(Provision mode, StreamConfiguration declared) {
        return new StreamProvisioning(nats.client(), JetStreamOptions.defaultOptions(), mode)
                .provision(declared)
                .getConfiguration();
    }

    private static Source source(String stream, String subject) {
        return Source.builder().name(stream).filterSubject(subject).build();
    }

    @Test
    void shouldTakeAwayOnlyByOverwriting() {
        StreamConfiguration wide = stream()
                .addSubjects(name + ".b")
                .maxAge(Duration.ofDays(30))
                .duplicateWindow(Duration.ofHours(1))
                .maximumMessageSize(2_000)
                .discardPolicy(DiscardPolicy.New)
                .sources(source("A", "a.>"), source("B", "b"))
                .build();
        StreamConfiguration narrow = stream()
                .description("narrow")
                .maxAge(Duration.ofDays(7))
                .duplicateWindow(Duration.ofMinutes(1))
                .maximumMessageSize(1_000)
                .sources(source("A", "a.x"))
                .build();
        provision(Provision.UPDATE, wide);

        assertThat(provision(Provision.UPDATE, narrow).getDescription()).isEqualTo("narrow");
        provision(Provision.VALIDATE, wide);
        assertThat(log.lines()).anyMatch(line -> line.contains("max_age is") && line.contains("overwrite"));

        provision(Provision.OVERWRITE, narrow);
        provision(Provision.VALIDATE, narrow);
        provision(Provision.UPDATE, wide);
        provision(Provision.VALIDATE, wide);
    }

    @Test
    void shouldSetAFirstLimitOnlyIfItDeletesNothing() throws Exception {
        provision(Provision.UPDATE, stream().build());
        nats.client().jetStream().publish(name + ".a", new byte[1]);
        nats.client().jetStream().publish(name + ".a", new byte[1]);

        assertThat(provision(Provision.UPDATE, stream().maxMessages(1).build()).getMaxMsgs())
                .isEqualTo(-1);
        assertThat(provision(Provision.UPDATE, stream().maxMessages(2).build()).getMaxMsgs())
                .isEqualTo(2);
    }

    @Test
    void shouldKeepTheHistoryOfABucket() {
        KeyValueConfiguration.Builder bucket =
                KeyValueConfiguration.builder(name).storageType(StorageType.Memory);
        provision(Provision.UPDATE, bucket.maxHistoryPerKey(5).build().getBackingConfig());

        assertThat(provision(
                                Provision.UPDATE,
                                bucket.maxHistoryPerKey(1).build().getBackingConfig())
                        .getMaxMsgsPerSubject())
                .isEqualTo(5);
    }

    @Test
    void shouldKeepTheSubjectsOfAPartition() {
        Partitioning wide = new Partitioning(name, 1, "id", List.of("p.{id}.a", "p.{id}.b"));
        Partitioning narrow = new Partitioning(name, 1, "id", List.of("p.{id}.a"));
        provision(Provision.UPDATE, wide.configure(stream().build(), 0));

        provision(Provision.UPDATE, narrow.configure(stream().build(), 0));

        provision(Provision.VALIDATE, wide.configure(stream().build(), 0));
    }

    @ParameterizedTest
    @CsvSource({"a.b, a.c, a.b a.c", "a.b c, a.*, c a.*", "a.*, a.>, a.>", "a.>, a.*.b a, a.> a", "a, ab, a ab"})
    void shouldUniteSubjects(String one, String other, String union) {
        assertThat(SubjectFilters.of(List.of(one.split(" ")))
                        .and(SubjectFilters.of(List.of(other.split(" "))))
                        .subjects())
                .containsExactly(union.split(" "));
    }
}
