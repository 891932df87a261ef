package dev.natsbroker.autoconfigure;

import static dev.natsbroker.autoconfigure.RecordedInstance.CONSUMER;
import static dev.natsbroker.spring.Wait.await;

import dev.natsbroker.autoconfigure.RecordedInstance.Receiver;
import dev.natsbroker.spring.annotation.JetStreamHandler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.release.RecordedStore;
import dev.natsbroker.spring.support.StarterMetadata;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

/** Deployments that have stopped halfway, which a store has since 0.6.0. Each has a stream of its own. */
record RecordedDeployments(RecordedStore store) {
    /** Enough to have the consumer's {@code max_ack_pending} raised. */
    static final int WAITING = 500;

    static final int MAX_DELIVER = 4;

    static class OneMethod extends Receiver {
        @JetStreamListener(id = "worker", stream = "${stream}", consumer = CONSUMER)
        void on(String payload) {
            calls.add(payload);
        }
    }

    @JetStreamListener(id = "worker", stream = "${stream}", consumer = CONSUMER)
    static class OneHandler extends Receiver {
        @JetStreamHandler("claims.filed")
        void filed(String payload) {
            calls.add("filed " + payload);
        }
    }

    static class TwoHandlers extends OneHandler {
        @JetStreamHandler("claims.paid")
        void paid(String payload) {
            calls.add("paid " + payload);
        }
    }

    void write() {
        rollBackASubject();
        rollBackAMethod();
        askForARelease();
        dropASubject();
        restoreOneOfTwoSubjects();
        askForOneAtATime();
        lackReplicas();
    }

    RecordedInstance parcels(String subjects) {
        return new RecordedInstance(
                store,
                "PARCELS",
                OneMethod.class,
                "stream.subjects=parcels.>",
                "listener.subjects=" + subjects,
                "listener.max-deliver=" + MAX_DELIVER);
    }

    /** The lost parcels wait for the release that was rolled back, and the consumer's limits are relaxed for them. */
    private void rollBackASubject() {
        parcels("parcels.sent,parcels.lost").close();
        try (RecordedInstance old = parcels("parcels.sent")) {
            old.publish("parcels.sent", "sent 1");
            lostParcels().forEach(payload -> old.publish("parcels.lost", payload));
            await().until(() -> old.consumer().getNumAckPending() == WAITING
                    && old.consumer().getConsumerConfiguration().getMaxAckPending() > 1_000);
        }
    }

    static Stream<String> lostParcels() {
        return IntStream.rangeClosed(1, WAITING).mapToObj(number -> "lost " + number);
    }

    RecordedInstance claims(Class<? extends Receiver> listener) {
        return new RecordedInstance(
                store, "CLAIMS", listener, "stream.subjects=claims.>", "listener.subjects=claims.>");
    }

    /** The paid claim waits for the release that has a method for it. */
    private void rollBackAMethod() {
        claims(TwoHandlers.class).close();
        try (RecordedInstance old = claims(OneHandler.class)) {
            old.publish("claims.filed", "1");
            old.publish("claims.paid", "1");
            await().until(() -> old.consumer().getAckFloor().getStreamSequence() == 1
                    && old.consumer().getRedelivered() == 1);
        }
    }

    /** The refund holds up an order, and the instance has asked whether the release for it runs. */
    private void askForARelease() {
        sales("sales.order,sales.refund").close();
        try (RecordedInstance old = sales("sales.order")) {
            old.publish("sales.refund", "refund 1");
            old.publish("sales.order", "order 1");
            await().until(() -> StarterMetadata.ROLL_CALL.isIn(
                    old.consumer().getConsumerConfiguration().getMetadata()));
        }
    }

    private RecordedInstance sales(String subjects) {
        return start(
                "SALES",
                OneMethod.class,
                "sales.>",
                "listener.subjects=" + subjects,
                "listener.max-ack-pending=1",
                "nats.jetstream.streams.UNSOLD.subjects=unsold",
                "listener.dead-letter-subject=unsold");
    }

    RecordedInstance mails(@Nullable Class<? extends Receiver> listener, String... more) {
        return start("MAILS", listener, "mails.>", more);
    }

    /** An overwrite has dropped the subject of a message that waited, and no listener has run since to skip that. */
    private void dropASubject() {
        mails(OneMethod.class, "listener.subjects=mails.letter,mails.advert").close();
        try (RecordedInstance next = mails(OneMethod.class, "listener.subjects=mails.letter")) {
            next.publish("mails.advert", "advert 1");
            await().until(() -> next.consumer().getRedelivered() == 1);
        }
        try (RecordedInstance last = mails(
                null, "nats.jetstream.provision=overwrite", "stream.consumers.worker.filter-subjects=mails.letter")) {
            last.publish("mails.letter", "letter 1");
        }
    }

    RecordedInstance alarms(String subjects) {
        return start("ALARMS", OneMethod.class, "alarms.>", "listener.subjects=" + subjects);
    }

    /** An operator has taken two subjects from the consumer, and a release has put back the one that it knows. */
    private void restoreOneOfTwoSubjects() {
        alarms("alarms.fire,alarms.flood,alarms.theft").close();
        try (RecordedInstance operator = start("ALARMS", null, "alarms.>")) {
            ConsumerConfiguration narrowed = ConsumerConfiguration.builder(
                            operator.consumer().getConsumerConfiguration())
                    .filterSubjects("alarms.fire")
                    .build();
            operator.ask(jetStream -> jetStream.updateConsumer("ALARMS", narrowed));
        }
        try (RecordedInstance old = alarms("alarms.fire,alarms.flood")) {
            old.publish("alarms.flood", "flood 1");
            old.awaitAllAcknowledged();
        }
    }

    RecordedInstance ledger(String order) {
        return start("LEDGER", OneMethod.class, "ledger", order);
    }

    private void askForOneAtATime() {
        ledger("listener.max-ack-pending=1").close();
    }

    RecordedInstance early() {
        return start("EARLY", OneMethod.class, "early");
    }

    /** Only a cluster with too few servers makes the starter mark a stream, so the mark is asked for directly. */
    private void lackReplicas() {
        try (RecordedInstance first = early()) {
            Class<?> marker = ClassUtils.resolveClassName("dev.natsbroker.spring.topology.MissingReplicas", null);
            StreamConfiguration created =
                    first.ask(jetStream -> jetStream.getStreamInfo("EARLY")).getConfiguration();
            StreamConfiguration marked =
                    Objects.requireNonNull(ReflectionTestUtils.invokeMethod(marker, "mark", created));
            first.ask(jetStream -> jetStream.updateStream(marked));
        }
    }

    /** The starter's keys in the metadata of all streams and consumers. */
    Set<String> storedKeys() {
        Set<String> keys = new TreeSet<>();
        try (RecordedInstance reader = new RecordedInstance(store, "NONE", null)) {
            for (StreamInfo info : reader.ask(JetStreamManagement::getStreams)) {
                StreamConfiguration stream = info.getConfiguration();
                keys.addAll(Objects.requireNonNullElse(stream.getMetadata(), Map.<String, String>of())
                        .keySet());
                reader.ask(jetStream -> jetStream.getConsumers(stream.getName()))
                        .forEach(consumer -> keys.addAll(consumer.getConsumerConfiguration()
                                .getMetadata()
                                .keySet()));
            }
        }
        keys.removeIf(key -> key.startsWith("_nats.") || key.startsWith("broker."));
        return keys;
    }

    static List<String> declaredKeys() {
        return Stream.of(StarterMetadata.values()).map(StarterMetadata::key).toList();
    }

    private RecordedInstance start(
            String stream, @Nullable Class<? extends Receiver> listener, String subjects, String... more) {
        return new RecordedInstance(
                store,
                stream,
                listener,
                Stream.concat(Stream.of("stream.subjects=" + subjects), Stream.of(more))
                        .toArray(String[]::new));
    }
}
