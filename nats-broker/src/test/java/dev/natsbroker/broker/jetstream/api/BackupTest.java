package dev.natsbroker.broker.jetstream.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Snapshots as {@code nats stream backup} asks for them, and archives that nats-server can restore. */
class BackupTest {
    private static final byte[] NOTHING = {};

    @AutoClose
    private final ApiFixture api = ApiFixture.withAccount();

    private final ChunkInbox chunks = new ChunkInbox();

    @BeforeEach
    void createStream() {
        request("STREAM.CREATE.S", "{'name':'S','subjects':['s']}");
        api.publish("A", "s", null, "", NOTHING);
        request("CONSUMER.CREATE.S.C", "{'stream_name':'S','config':{'durable_name':'C'}}");
    }

    private String request(String name, String body) {
        return api.request(name, body.replace('\'', '"'));
    }

    @Test
    void shouldWaitForASubscriptionToExactlyTheDeliverSubject() {
        // given
        ChunkInbox wildcard = new ChunkInbox();
        api.subscribe("A", "inbox.*", wildcard);
        request("STREAM.SNAPSHOT.S", "{'deliver_subject':'inbox.chunks'}");
        api.advance(Duration.ofMillis(1_900));
        assertThat(wildcard.all()).isEmpty();

        // when
        api.subscribe("A", "inbox.chunks", chunks);
        api.drain();

        // then
        assertThat(files()).containsKey(ArchiveEntry.STATE);
    }

    @Test
    void shouldSendToAWildcardAfterTwoSeconds() {
        api.subscribe("A", "inbox.*", chunks);
        request("STREAM.SNAPSHOT.S", "{'deliver_subject':'inbox.chunks'}");

        api.advance(Duration.ofSeconds(2));

        assertThat(files()).containsKey(ArchiveEntry.STATE);
    }

    @Test
    void shouldLeaveOutTheConsumersOfMirrors() {
        request(
                "CONSUMER.CREATE.S",
                "{'stream_name':'S','config':{'direct':true,'deliver_subject':'mirror','ack_policy':'none'}}");
        api.subscribe("A", "chunks", chunks);

        request("STREAM.SNAPSHOT.S", "{'deliver_subject':'chunks'}");

        assertThat(files()).containsOnlyKeys(ArchiveEntry.STATE, "consumers/C");
        assertThat(files().get(ArchiveEntry.STATE)).contains("\"consumer_count\":1");
    }

    @Test
    void shouldCountOnlyTheConsumersThatTheArchiveHolds() {
        api.subscribe("A", "chunks", chunks);

        request("STREAM.SNAPSHOT.S", "{'deliver_subject':'chunks','no_consumers':true}");

        assertThat(files()).containsOnlyKeys(ArchiveEntry.STATE);
        assertThat(files().get(ArchiveEntry.STATE)).contains("\"consumer_count\":0");
    }

    @Test
    void shouldNameTheErrorInTheAdvisoryOfASnapshotThatIsNotAcknowledged() {
        ChunkInbox advisories = new ChunkInbox();
        api.subscribe("A", "$JS.EVENT.ADVISORY.STREAM.SNAPSHOT_COMPLETE.S", advisories);
        api.subscribe("A", "chunks", chunks);
        api.publish("A", "s", null, "", new byte[4_096]);
        request("STREAM.SNAPSHOT.S", "{'deliver_subject':'chunks','chunk_size':1024,'window_size':1024}");

        api.advance(Duration.ofSeconds(5));

        assertThat(advisories.all())
                .map(advisory -> new String(advisory.payload(), StandardCharsets.UTF_8))
                .singleElement()
                .asString()
                .contains("\"error\":\"no flow response\"");
    }

    private Map<String, String> files() {
        ArchiveReader reader = new ArchiveReader();
        chunks.all().forEach(chunk -> reader.add(chunk.payload(), 0, chunk.payload().length));
        Map<String, String> files = new HashMap<>();
        for (ArchiveEntry entry = reader.next(); entry != null; entry = reader.next()) {
            if (!entry.isMessage()) {
                files.put(entry.text(), new String(entry.payload(), StandardCharsets.UTF_8));
            }
        }
        assertThat(reader.isComplete()).isTrue();
        return files;
    }
}
