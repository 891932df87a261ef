package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.nio.file.Path;
import java.util.List;

/** All that {@link StoreRecorder} has begun in the stores below {@code folder}, as far as a release has it. */
record RecordedWork(StoreContents client, int mqttPort, Path folder) {
    void assertThatItContinues(String release, StoreKind kind) throws Exception {
        assertThatOrdersContinue();
        if (!release.equals("0.2.0")) {
            new RecordedDeadLetters(client).assertThatWorkContinues(release);
            new RecordedSessions(mqttPort).assertThatWorkContinues();
        }
        if (isAtLeast("0.4.0", release)) {
            new RecordedRedrives(client).assertThatWorkContinues();
            new RecordedSources(client).assertThatWorkContinues();
            new RecordedUserSessions(mqttPort).assertThatWorkContinues();
        }
        if (isAtLeast("0.5.0", release)) {
            new RecordedBlobs(client, kind).assertThatWorkContinues();
            new RecordedProducers(client).assertThatWorkContinues();
            new RecordedMisses(client).assertThatWorkContinues();
        }
        if (isAtLeast("0.6.0", release)) {
            new RecordedMirrors(client).assertThatWorkContinues();
            if (!kind.isEncrypted()) {
                new RecordedSparseIndex(client).assertThatWorkContinues();
            }
            if (RecordedLostSubject.isIn(kind)) {
                new RecordedLostSubject(client).assertThatWorkContinues();
            }
        }
        if (isAtLeast("0.7.0", release)) {
            new RecordedPositions(client).assertThatWorkContinues();
            new RecordedDelays(client).assertThatWorkContinues();
            if (RecordedKeptJournal.isIn(kind)) {
                RecordedKeptJournal.assertThatWorkContinues(client);
            }
        }
        if (isAtLeast("0.8.0", release)) {
            new RecordedMirroredDelays(client).assertThatWorkContinues();
        }
        if (kind.isTakenOver()) {
            new RecordedTakeover(client).assertThatWorkContinues(folder.resolve("S1"));
        }
        if (kind.hasIndexesOnDisk()) {
            new RecordedIndexes(client).assertThatWorkContinues(folder);
        }
    }

    static boolean isAtLeast(String first, String release) {
        return Releases.since(first).contains(release);
    }

    private void assertThatOrdersContinue() throws Exception {
        Connection connection = client.connection();
        byte[] stored = connection.request("orders.1", new byte[1], Await.LIMIT).getData();
        assertThat(GoJson.tree(stored).path("seq").asLong()).isEqualTo(41);

        // A rejected message comes again only if it was pending.
        for (long sequence : List.of(3L, 8L, 13L, 18L)) {
            client.acknowledge("ORDERS.all", sequence, sequence - 1, "-NAK");
        }
        Subscription inbox = connection.subscribe(connection.createInbox());
        connection.publish("$JS.API.CONSUMER.MSG.NEXT.ORDERS.all", inbox.getSubject(), "5".getBytes(UTF_8));
        for (long sequence : List.of(3L, 8L, 13L, 18L, 21L)) {
            Message message = inbox.nextMessage(Await.LIMIT);
            assertThat(message.getData()).asString(UTF_8).isEqualTo("order " + sequence);
            message.ackSync(Await.LIMIT);
        }
    }
}
