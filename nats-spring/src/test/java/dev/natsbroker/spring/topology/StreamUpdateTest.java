package dev.natsbroker.spring.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.JetStreamOptions;
import io.nats.client.NUID;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.Source;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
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
        assertThat(log.lines())
                .anyMatch(line -> line.contains("max_age is 30d, expected 7d") && line.contains("overwrite"));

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
    void shouldReplaceAWildcardThatCannotStayBesideTheNewOne() {
        provision(Provision.UPDATE, stream().addSubjects(name + ".*.placed").build());

        assertThat(provision(Provision.UPDATE, stream().subjects(name + ".eu.*").build())
                        .getSubjects())
                .containsExactly(name + ".a", name + ".eu.*");
    }

    private static void start(List<StreamConfiguration> streams, ConsumerDeclaration... consumers) {
        Topology topology = Topology.of(streams, List.of(), List.of(consumers));
        var provisioner = new TopologyProvisioner(nats.connectionFactory(), topology, Provision.UPDATE, Wait.LIMIT);
        provisioner.start();
        provisioner.stop();
    }

    @Test
    void shouldMoveASubjectBetweenDeclaredStreamsAndBack() throws Exception {
        String moving = name + ".moving";
        for (String owner : List.of(name, name + "2", name)) {
            var first = stream();
            var second = stream().name(name + "2").subjects(name + ".b");
            (owner.equals(name) ? first : second).addSubjects(moving);

            start(List.of(first.build(), second.build()));

            assertThat(nats.client().jetStream().publish(moving, new byte[1]).getStream())
                    .isEqualTo(owner);
        }
        assertThat(nats.client().jetStreamManagement().getMessage(name, 1).getSubject())
                .isEqualTo(moving);
    }

    @Test
    void shouldMoveASubjectOutOfPartitionsWhoseWildcardChanges() throws Exception {
        String root = "of" + name;
        var before = new Partitioning(name, 2, "id", List.of(root + ".{id}.*.placed", root + ".{id}.b"));
        var after = new Partitioning(name, 2, "id", List.of(root + ".{id}.eu.*"));
        start(List.of(before.declare(stream().build())));

        start(List.of(
                after.declare(stream().build()),
                stream().name(name + "2").subjects(root + ".*.b").build()));

        StreamInfo first = nats.client().jetStreamManagement().getStreamInfo(after.streamOf(0));
        assertThat(Partitioning.in(first.getConfiguration()).filters()).isEqualTo(after.filters());
        assertThat(nats.client().jetStream().publish(root + ".1.b", new byte[1]).getStream())
                .isEqualTo(name + "2");
    }

    @Test
    void shouldSplitADeclaredConsumerOfAWorkQueue() throws Exception {
        var queue = List.of(stream().retentionPolicy(RetentionPolicy.WorkQueue).build());
        start(queue, worker("old", "*.a", "*.b"));
        nats.client().jetStream().publish(name + ".a", new byte[1]);

        start(queue, worker("new", "*.a"), worker("old", "*.b"));

        assertThat(nats.client()
                        .jetStreamManagement()
                        .getConsumerInfo(name, "new")
                        .getNumPending())
                .isOne();
    }

    private ConsumerDeclaration worker(String durable, String... subjects) {
        return new ConsumerDeclaration(
                name,
                ConsumerConfiguration.builder()
                        .durable(durable)
                        .filterSubjects(subjects)
                        .build());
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
