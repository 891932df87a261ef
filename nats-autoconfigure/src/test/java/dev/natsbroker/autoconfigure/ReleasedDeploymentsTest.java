package dev.natsbroker.autoconfigure;

import static dev.natsbroker.autoconfigure.RecordedApplication.CUSTOMERS;
import static dev.natsbroker.autoconfigure.RecordedDeployments.MAX_DELIVER;
import static dev.natsbroker.autoconfigure.RecordedDeployments.WAITING;
import static dev.natsbroker.autoconfigure.RecordedPartitionChanges.GROWN;
import static dev.natsbroker.autoconfigure.RecordedPartitionChanges.SWITCHED;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.RecordedDeployments.OneHandler;
import dev.natsbroker.autoconfigure.RecordedDeployments.OneMethod;
import dev.natsbroker.autoconfigure.RecordedDeployments.TwoHandlers;
import dev.natsbroker.autoconfigure.RecordedPartitionChanges.InOrder;
import dev.natsbroker.spring.release.RecordedStore;
import dev.natsbroker.spring.release.Releases;
import dev.natsbroker.spring.topology.BrokerMetadata;
import io.nats.client.api.ConsumerConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An application goes on with the deployments and changes of partitions that a release of the starter has left: nothing is lost, repeated or stuck.
 * {@link RecordedApplication} made the stores.
 */
@Tag("full")
@ParameterizedClass
@MethodSource("releases")
class ReleasedDeploymentsTest {
    private final RecordedStore store;
    private final RecordedDeployments deployments;
    private final RecordedPartitionChanges changes;

    ReleasedDeploymentsTest(String release) throws IOException {
        store = RecordedStore.of(release);
        deployments = new RecordedDeployments(store);
        changes = new RecordedPartitionChanges(store);
    }

    static List<String> releases() {
        return Releases.since("0.6.0");
    }

    @AfterEach
    void stop() throws IOException {
        store.close();
    }

    @Test
    void shouldKnowEachKeyThatTheReleaseHasStored() {
        assertThat(deployments.storedKeys())
                .hasSizeGreaterThanOrEqualTo(18)
                .filteredOn(key -> !key.equals("spring.subjects-partly-restored")) // only 0.6.0 itself reads it
                .isSubsetOf(RecordedDeployments.declaredKeys());
    }

    @Test
    void shouldKeepMessagesForTheReleaseThatHasAskedForTheirSubject() {
        try (RecordedInstance old = deployments.parcels("parcels.sent")) {
            old.publish("parcels.sent", "sent 2");
            awaitReturned(old, WAITING);
            assertThat(old.calls()).containsExactly("sent 2");
        }

        try (RecordedInstance next = deployments.parcels("parcels.sent,parcels.lost")) {
            assertThat(next.awaitAllAcknowledged())
                    .containsExactlyInAnyOrderElementsOf(
                            RecordedDeployments.lostParcels().toList());
        }
    }

    @Test
    void shouldRestoreTheLimitsWhenNothingWaits() {
        try (RecordedInstance next = deployments.parcels("parcels.sent,parcels.lost")) {
            assertThat(next.awaitAllAcknowledged()).hasSize(WAITING);

            await().untilAsserted(() -> {
                next.skip(Duration.ofSeconds(1));
                ConsumerConfiguration consumer = next.consumer().getConsumerConfiguration();
                assertThat(consumer.getMaxDeliver()).isEqualTo(MAX_DELIVER);
                assertThat(consumer.getMaxAckPending()).isEqualTo(1_000);
            });
        }
    }

    @Test
    void shouldKeepAMessageForTheReleaseThatHasAMethodForIt() {
        try (RecordedInstance old = deployments.claims(OneHandler.class)) {
            old.publish("claims.filed", "2");
            awaitReturned(old, 1);
            assertThat(old.calls()).containsExactly("filed 2");
        }

        try (RecordedInstance next = deployments.claims(TwoHandlers.class)) {
            assertThat(next.awaitAllAcknowledged()).containsExactly("paid 1");
        }
    }

    /** Waits until the instance has returned as many messages as wait, and they are all that is left. */
    private static void awaitReturned(RecordedInstance instance, int waiting) {
        long delivered = instance.consumer().getDelivered().getConsumerSequence();
        await().until(
                        instance::consumer,
                        info -> info.getDelivered().getConsumerSequence() > delivered + waiting + 1
                                && info.getNumPending() == 0
                                && info.getNumAckPending() == waiting);
    }

    @Test
    void shouldSkipTheWaitingMessageOfADroppedSubject() {
        try (RecordedInstance next = deployments.mails(OneMethod.class, "listener.subjects=mails.letter")) {
            assertThat(next.awaitAllAcknowledged()).containsExactly("letter 1");
        }
    }

    @Test
    void shouldPutBackTheSubjectThatIsStillLost() {
        try (RecordedInstance next = deployments.alarms("alarms.fire,alarms.flood,alarms.theft")) {
            next.publish("alarms.theft", "theft 1");

            assertThat(next.awaitAllAcknowledged()).containsExactly("theft 1");
        }
    }

    @Test
    void shouldKeepTheOrderOfAllMessagesThatAReleaseHasAskedFor() {
        try (RecordedInstance next = deployments.ledger("listener.order-by=key")) {
            next.publish("ledger", "entry 1");

            assertThat(next.awaitAllAcknowledged()).containsExactly("entry 1");
            ConsumerConfiguration consumer = next.consumer().getConsumerConfiguration();
            assertThat(consumer.getMaxAckPending()).isOne();
            assertThat(consumer.getMetadata()).doesNotContainKey(BrokerMetadata.PARALLEL_KEYS.key());
        }
    }

    @Test
    void shouldUseAStreamThatStillLacksItsReplicas() {
        try (RecordedInstance next = deployments.early()) {
            next.publish("early", "bird");

            assertThat(next.awaitAllAcknowledged()).containsExactly("bird");
        }
    }

    @Test
    void shouldReadEachKeyThroughAllPartitionsThatItHasBeenIn() {
        try (RecordedInstance next = changes.start(GROWN, 4, InOrder.class)) {
            RecordedPartitionChanges.publish(next, GROWN, 5);

            assertEachInOrderUpTo(5, next.awaitAllAcknowledged());
        }
    }

    @Test
    void shouldFinishAChangeOfPartitions() {
        try (RecordedInstance next = changes.start(SWITCHED, 2, InOrder.class)) {
            RecordedPartitionChanges.publish(next, SWITCHED, 3);

            assertEachInOrderUpTo(3, next.awaitAllAcknowledged());
        }
    }

    private static void assertEachInOrderUpTo(int last, List<String> calls) {
        for (String customer : CUSTOMERS) {
            assertThat(calls)
                    .filteredOn(call -> call.startsWith(customer + ' '))
                    .containsExactlyElementsOf(IntStream.rangeClosed(2, last)
                            .mapToObj(number -> customer + ' ' + number)
                            .toList());
        }
    }
}
