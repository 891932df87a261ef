package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.annotation.JetStreamHandler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.starter.Deployment.Call;
import dev.natsbroker.starter.Deployment.Event;
import dev.natsbroker.starter.Deployment.Receiver;
import dev.natsbroker.starter.Deployment.Release;
import io.nats.client.Message;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes each change that a release can make through a deployment that goes wrong. The manual has the same table. No message is lost, none is handled
 * twice, and none waits while an instance runs that can handle it.
 */
@Tag("full")
class DeploymentTest {
    private static final Release PLACED = Release.of("placed");
    private static final Release BOTH = Release.of("placed", "cancelled");
    private static final String BY_KEY = "listener.order-by=key";
    private static final String BY_TOKEN = "listener.order-by=id";
    private static final String SCHEMAS = "nats.avro.schema-bucket=${root}";

    private final Deployment deployment = new Deployment();

    record Change(String name, Release before, Release after) {
        boolean asksForOrder() {
            return Stream.of(before, after)
                    .flatMap(release -> release.properties().stream())
                    .anyMatch(List.of(BY_KEY, BY_TOKEN, "listener.max-ack-pending=1")::contains);
        }

        /** The same change in an application that has these properties. */
        Change with(String... properties) {
            return new Change(name + " with " + List.of(properties), before.with(properties), after.with(properties));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static Change setting(String property, Object before, Object after) {
        return new Change(
                property + " from " + before + " to " + after,
                PLACED.with(property + "=" + before),
                PLACED.with(property + "=" + after));
    }

    static Stream<Change> changes() {
        Change added = new Change("a subject is added", PLACED, BOTH);
        String declared = "stream.consumers.billing.filter-subjects=${root}.*.placed";
        Change ofStream = new Change(
                "the stream gets a subject",
                PLACED.with("stream.subjects=${root}.*.placed"),
                BOTH.with("stream.subjects=${root}.*.placed,${root}.*.cancelled"));
        return Stream.of(
                added,
                added.with(BY_KEY),
                added.with("listener.max-deliver=4"),
                added.with("listener.mode=push"),
                added.with("stream.retention=workqueue"),
                added.with("stream.retention=interest"),
                added.with("stream.partitions=2"),
                new Change("a subject is dropped", BOTH, PLACED),
                new Change("a subject is replaced", PLACED, Release.of("cancelled")),
                new Change(
                                "a declared consumer gets a subject",
                                PLACED.with(declared),
                                BOTH.with(declared + ",${root}.*.cancelled"))
                        .with("listener.provision=none"),
                new Change("a class gets a method", PLACED.with(OneHandler.class), BOTH.with(TwoHandlers.class))
                        .with("listener.provision=create"),
                ofStream,
                new Change(
                        "the order by key is dropped",
                        PLACED.with(BY_KEY),
                        PLACED.with("listener.max-ack-pending=100")),
                new Change(
                        "the order by key is added", PLACED.with("listener.max-ack-pending=100"), PLACED.with(BY_KEY)),
                new Change("the stream gets partitions", PLACED, PLACED.with("stream.partitions=3")).with(BY_KEY),
                new Change("partitions and a subject are added", PLACED, BOTH.with("stream.partitions=2")),
                setting("stream.partitions", 2, 4).with(BY_KEY),
                setting("listener.max-ack-pending", 1, 100),
                setting("listener.max-deliver", 20, 1),
                setting("listener.retry.max-attempts", 3, 8),
                setting("listener.ack-wait", "1h", "2h"),
                setting("stream.max-messages", 10, 1000),
                setting("stream.max-messages-per-subject", 1000, 2),
                setting("stream.max-bytes", "2KB", "1MB"),
                setting("stream.retention", "limits", "interest"),
                new Change("the schema gets a field", PLACED.with(FirstSchema.class), PLACED.with(SecondSchema.class))
                        .with(SCHEMAS));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void shouldHandleEachMessageOnce(Change change) {
        // given
        deployment.start(change.before());

        // when it is deployed, an old instance restarts, it is rolled back, and deployed again
        deployment.start(change.after());
        int beforeTheChange = deployment.published().size();
        deployment.stopOldest();
        deployment.start(change.before());
        deployment.stopOldest();
        deployment.start(change.after());

        // then
        awaitAllHandled();

        // and each release works alone: after a rollback that lasts, and after a deployment that is completed
        deployment.stopNewest();
        awaitAllThatCanBeHandled(change);
        deployment.start(change.after());
        awaitAllHandled();
        deployment.stopOldest();
        awaitAllThatCanBeHandled(change);

        if (change.before().properties().stream()
                .noneMatch(each -> each.matches("stream.retention=(workqueue|interest)"))) {
            assertThat(deployment.stored()).isEqualTo(deployment.published().size());
        }
        if (change.asksForOrder()) {
            assertKeysInOrderAfter(change.before().properties().contains(BY_KEY) ? 0 : beforeTheChange);
        }
    }

    @Test
    @EmbeddedOnly
    void shouldHandleEachMessageOnceWithAnOrderByToken() {
        shouldHandleEachMessageOnce(new Change("a subject is added", PLACED, BOTH).with(BY_TOKEN));
    }

    static Stream<Arguments> refusedChanges() {
        return Stream.of(
                Arguments.of(setting("listener.order-by", "key", "id"), "another order"),
                Arguments.of(setting("listener.deliver-policy", "all", "new"), "deliver_policy is all"),
                Arguments.of(setting("listener.mode", "pull", "push"), "mode is pull"),
                Arguments.of(setting("stream.partitions", 2, 3), "or a multiple"),
                Arguments.of(setting("stream.storage", "memory", "file"), "storage is"),
                Arguments.of(
                        new Change(
                                        "a field gets another type",
                                        PLACED.with(SecondSchema.class),
                                        PLACED.with(AvroApplications.sends(AvroApplications.CountAsText.class)))
                                .with(SCHEMAS),
                        "cannot read"));
    }

    @ParameterizedTest
    @MethodSource("refusedChanges")
    void shouldFailTheStartAndLeaveTheOldReleaseWorking(Change change, String reason) {
        deployment.start(change.before());

        assertThatThrownBy(() -> deployment.start(change.after())).hasStackTraceContaining(reason);

        deployment.start(change.before());
        awaitAllHandled();
    }

    @Test
    void shouldRefuseTwoListenersWithOneConsumer() {
        assertThatThrownBy(() -> deployment.start(BOTH.with(TwoListeners.class)))
                .rootCause()
                .hasMessageContainingAll("'charge'", "'refund'", "consumer 'billing'");
    }

    private void awaitAllHandled() {
        awaitHandled(deployment.published());
    }

    private void awaitAllThatCanBeHandled(Change change) {
        awaitHandled(deployment.published().stream()
                .filter(deployment::canHandle)
                .filter(event -> !(change.asksForOrder() && isBehindAWaitingMessageOfItsKey(event)))
                .toList());
    }

    /** In a consumer with an order, a message that waits for a release which does not run holds up the later ones of its key. */
    private boolean isBehindAWaitingMessageOfItsKey(Event event) {
        List<Event> handled = deployment.handled();
        return deployment.published().stream()
                .filter(earlier -> earlier.key().equals(event.key()) && earlier.number() < event.number())
                .anyMatch(earlier -> !deployment.canHandle(earlier) && !handled.contains(earlier));
    }

    /** The others must still be in the consumer. No instance dies, and one that stops finishes its calls, so nothing may be repeated. */
    private void awaitHandled(List<Event> expected) {
        await().untilAsserted(() -> {
            List<Event> handled = deployment.handled();
            assertThat(handled.size() + deployment.unfinished())
                    .as("lost, or not acknowledged: what is handled and what the consumers still have")
                    .isEqualTo(deployment.published().size());
            assertThat(handled).as("stuck").containsAll(expected);
        });
        assertThat(deployment.calls()).map(Call::event).as("repeated").doesNotHaveDuplicates();
        assertThat(deployment.calls())
                .allMatch(call -> call.release().events().contains(call.event().name()));
        assertThat(deployment.deadLetters()).isZero();
    }

    private void assertKeysInOrderAfter(int number) {
        deployment.handled().stream()
                .filter(event -> event.number() > number)
                .collect(Collectors.groupingBy(Event::key, Collectors.mapping(Event::number, Collectors.toList())))
                .forEach((key, numbers) -> assertThat(numbers).as(key).isSorted());
    }

    @AfterEach
    void stopAll() {
        deployment.close();
    }

    @JetStreamListener(id = "billing", stream = "${name}", consumer = "billing")
    static class OneHandler extends Receiver {
        @JetStreamHandler("*.*.placed")
        void placed(Message message) {
            handle(message);
        }
    }

    static class TwoHandlers extends OneHandler {
        @JetStreamHandler("*.*.cancelled")
        void cancelled(Message message) {
            handle(message);
        }
    }

    static class TwoListeners extends Receiver {
        @JetStreamListener(id = "charge", stream = "${name}", consumer = "billing", subjects = "*.*.placed")
        void charge(Message message) {}

        @JetStreamListener(id = "refund", stream = "${name}", consumer = "billing", subjects = "*.*.cancelled")
        void refund(Message message) {}
    }

    abstract static class OfSchema<T extends AvroApplications.Stock> extends Receiver {
        @JetStreamListener(id = "billing", stream = "${name}", consumer = "billing")
        void on(T stock, Message message) {
            handle(message);
        }
    }

    static class FirstSchema extends OfSchema<AvroApplications.V1> {
        @Override
        Object payload() {
            return new AvroApplications.V1();
        }
    }

    static class SecondSchema extends OfSchema<AvroApplications.V2> {
        @Override
        Object payload() {
            return new AvroApplications.V2();
        }
    }
}
