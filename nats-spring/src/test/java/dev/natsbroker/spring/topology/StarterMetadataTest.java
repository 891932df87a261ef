package dev.natsbroker.spring.topology;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.partition.PartitionHistory;
import dev.natsbroker.spring.partition.PartitionState;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.StarterMetadata;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Released starters read and write these texts, so none may be adapted to the code. {@code ListenerMetadataTest} has the formats of listeners. */
class StarterMetadataTest {
    private static final ConsumerConfiguration CONSUMER =
            ConsumerConfiguration.builder().maxDeliver(4).maxAckPending(1_000).build();
    private static final StreamConfiguration STREAM =
            StreamConfiguration.builder().name("ORDERS").build();
    private static final SubjectFilters SUBJECTS = SubjectFilters.of(List.of("orders.new", "orders.paid"));

    private static final Partitioning GROWN = new Partitioning(
                    "ORDERS", 4, "customer", List.of("orders.{customer}", "returns.{customer}.>"))
            .with(4, new PartitionHistory(List.of(0, 2), Instant.ofEpochSecond(1_800_000_000)));

    @Test
    void shouldKeepItsNames() {
        assertThat(Stream.of(StarterMetadata.values()).map(StarterMetadata::key))
                .containsExactlyInAnyOrder(
                        "spring.subjects",
                        "spring.dropped_subjects",
                        "spring.methods",
                        "spring.roll_call",
                        "spring.max_deliver",
                        "spring.max_ack_pending",
                        "spring.one_at_a_time",
                        "spring.result_ids",
                        "spring.missing_replicas",
                        "partition.of",
                        "partition.number",
                        "partition.count",
                        "partition.by",
                        "partition.subjects",
                        "partition.state",
                        "partition.after",
                        "partition.former_counts",
                        "partition.former_ids_expire");
    }

    @Test
    void shouldBeNamedInTheManual() throws IOException {
        assertThat(Files.readString(Path.of("../docs/deployments.md")))
                .contains(Stream.of(StarterMetadata.values())
                        .map(each -> '`' + each.key() + '`')
                        .toList());
    }

    @Test
    void shouldKeepTheFormatOfSubjects() {
        ClaimedSubjects claimed = new ClaimedSubjects(SUBJECTS, 17);
        DroppedSubjects dropped = new DroppedSubjects(SUBJECTS, DroppedSubjects.UNKNOWN_SEQUENCE);

        ConsumerConfiguration written = dropped.addTo(claimed.addTo(CONSUMER));

        assertThat(written.getMetadata())
                .containsOnly(
                        entry("spring.subjects", "17 orders.new orders.paid"),
                        entry("spring.dropped_subjects", "999999999999999999 orders.new orders.paid"));
        assertThat(ClaimedSubjects.in(written)).isEqualTo(claimed);
        assertThat(DroppedSubjects.in(written)).isEqualTo(dropped);
    }

    @Test
    void shouldKeepTheFormatOfAConsumerWithoutAFilter() {
        ClaimedSubjects all = new ClaimedSubjects(SubjectFilters.of(List.of()), 0);

        ConsumerConfiguration written = all.addTo(CONSUMER);

        assertThat(written.getMetadata()).containsOnly(entry("spring.subjects", "0 >"));
        assertThat(ClaimedSubjects.in(written)).isEqualTo(all);
    }

    @Test
    void shouldKeepTheFormatOfRelaxedLimits() {
        ConsumerConfiguration written = RelaxedLimit.MAX_DELIVER.relax(RelaxedLimit.MAX_ACK_PENDING.relax(CONSUMER));

        assertThat(written.getMetadata())
                .containsOnly(entry("spring.max_deliver", "4"), entry("spring.max_ack_pending", "1000"));
        assertThat(written.getMaxDeliver()).isEqualTo(-1);
        assertThat(written.getMaxAckPending()).isEqualTo(100_000);
        assertThat(RelaxedLimit.restoreAll(written).toJson()).isEqualTo(CONSUMER.toJson());
    }

    @Test
    void shouldKeepTheFormatOfMissingReplicas() {
        StreamConfiguration written = MissingReplicas.mark(STREAM);

        assertThat(written.getMetadata()).containsOnly(entry("spring.missing_replicas", "true"));
        assertThat(MissingReplicas.isMarked(written)).isTrue();
    }

    @Test
    void shouldKeepTheFormatOfAPartition() {
        StreamConfiguration written = PartitionState.open(GROWN, PartitionState.prepared(GROWN, STREAM, 3), 3, 17);

        assertThat(written.getMetadata())
                .isEqualTo(Map.of(
                        "partition.of", "ORDERS",
                        "partition.number", "3",
                        "partition.count", "4",
                        "partition.by", "customer",
                        "partition.subjects", "orders.{customer} returns.{customer}.>",
                        "partition.state", "open",
                        "partition.after", "17",
                        "partition.former_counts", "0 2",
                        "partition.former_ids_expire", "1800000000"));
        assertThat(Objects.requireNonNull(Partitioning.in(written)))
                .usingRecursiveComparison()
                .isEqualTo(GROWN);
    }

    @Test
    void shouldKeepTheFormatOfTheOtherStates() {
        StreamConfiguration prepared = PartitionState.prepared(GROWN, STREAM, 3);
        StreamConfiguration retired = PartitionState.retired(GROWN, STREAM);

        assertThat(prepared.getMetadata()).containsEntry("partition.state", "prepared");
        assertThat(retired.getMetadata()).containsOnly(entry("partition.state", "retired"));
        assertThat(Stream.of(prepared, retired, STREAM).map(PartitionState::of))
                .containsExactly(PartitionState.PREPARED, PartitionState.RETIRED, PartitionState.OPEN);
    }
}
