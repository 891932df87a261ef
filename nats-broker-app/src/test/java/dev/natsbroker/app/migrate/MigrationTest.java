package dev.natsbroker.app.migrate;

import static dev.natsbroker.app.migrate.TestSystem.LIMIT;
import static dev.natsbroker.app.migrate.TestSystem.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.impl.Headers;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What arrives in the new system. */
@Tag("full")
class MigrationTest extends TwoSystems {

    @Test
    void shouldKeepMessagesGapsIdsAndTheLastSequence() throws Exception {
        old.stream("S", ",'max_age':3600000000000,'republish':{'src':'S.>','dest':'out.>'}");
        old.fill("S.a", 20);
        old.connection.request("S.large", new byte[(int) old.connection.getMaxPayload()], LIMIT);
        migrate(0, "--copy");
        old.fill("S.b", 3);
        old.call("STREAM.PURGE.S", "{'seq':4}");
        List.of(7, 8, 12, 24).forEach(sequence -> old.call("STREAM.MSG.DELETE.S", "{'seq':" + sequence + "}"));
        assertThat(migrate(1, "--status")).contains("S: copied up to sequence 21 of 24", "left: S");

        assertThat(migrate(0)).contains("S: moved 17 messages up to sequence 24");

        assertCopied("S");
        assertThat(old.publish("S.a", "late")).isZero();
        ours.stream("S", ",'max_age':3600000000000,'republish':{'src':'S.>','dest':'out.>'}");
        ours.close();
        ours = TestSystem.ours(folder.resolve("new"));
        assertThat(ours.publish("S.a", "S.a7")).isEqualTo(7);
        assertThat(ours.publish("S.a", "late")).isEqualTo(25);
        assertThat(migrate(0)).contains("1 of 1 streams moved");
    }

    @Test
    void shouldNotEvictWhatTheOriginalHasKept() throws Exception {
        old.stream("S", ",'max_bytes':450,'max_msgs':4,'max_msgs_per_subject':4");
        old.fill("S.a", 4);
        migrate(0, "--copy");
        old.call("STREAM.MSG.DELETE.S", "{'seq':2}");
        old.call("STREAM.MSG.DELETE.S", "{'seq':3}");
        old.publish("S.a", "fifth");
        old.publish("S.a", "sixth");

        migrate(0);

        assertCopied("S");
        assertThat(ours.info("S").first()).isEqualTo(1);
    }

    @Test
    void shouldFindTheGapsOfASparseStream() throws Exception {
        old.stream("S", ",'storage':'memory'");
        old.fill("S.first", 1);
        IntStream.range(0, 1_500).forEach(i -> old.connection.publish("S.gone", new byte[1]));
        old.fill("S.last", 1);
        migrate(0, "--copy");
        old.call("STREAM.PURGE.S", "{'filter':'S.gone'}");

        assertThat(migrate(0)).contains("moved 2 messages");

        assertCopied("S");
    }

    @Test
    void shouldContinueConsumersOfEachRetention() throws Exception {
        List<String> streams = List.of("limits", "interest", "workqueue");
        for (String stream : streams) {
            old.stream(stream, ",'retention':'" + stream + "'");
            old.consumer(stream, "C", ",'ack_wait':600000000000");
            old.fill(stream + ".a", 5);
            old.next(stream, "C").ackSync(LIMIT);
            old.next(stream, "C");
            old.next(stream, "C").ackSync(LIMIT);
        }
        boolean isExact = old.info("limits").apiLevel() >= 5;

        assertThat(migrate(0).contains("may deliver some again: C")).isEqualTo(!isExact);

        for (String stream : streams) {
            assertCopied(stream);
            ours.consumer(stream, "C", ",'ack_wait':600000000000");
            assertThat(ours.call("CONSUMER.INFO." + stream + ".C", "{}")
                            .path("num_ack_pending")
                            .asInt())
                    .isEqualTo(isExact ? 1 : 0);
            assertThat(ours.next(stream, "C").metaData().streamSequence()).isEqualTo(isExact ? 4 : 2);
        }
    }

    @Test
    void shouldNotSendAConsumerBackBeforeItsStart() throws Exception {
        old.stream("S", "");
        old.fill("S.before", 5);
        old.consumer("S", "C", ",'deliver_policy':'new','ack_wait':1000000");
        old.consumer("S", "IDLE", ",'deliver_policy':'new'");
        old.fill("S.after", 1);
        old.next("S", "C");

        migrate(0);

        assertThat(ours.next("S", "C").metaData().streamSequence()).isEqualTo(6);
        assertThat(ours.next("S", "IDLE").metaData().streamSequence()).isEqualTo(6);
    }

    @Test
    void shouldMoveBucketsAndSealedObjectStores() throws Exception {
        old.connection
                .keyValueManagement()
                .create(KeyValueConfiguration.builder("B").maxHistoryPerKey(2).build());
        old.connection
                .objectStoreManagement()
                .create(ObjectStoreConfiguration.builder("O").build());
        KeyValue bucket = old.connection.keyValue("B");
        for (String key : List.of("kept", "purged", "k", "k")) {
            bucket.put(key, "old");
        }
        byte[] object = "object".repeat(100_000).getBytes(StandardCharsets.UTF_8);
        old.connection.objectStore("O").put("o", object);
        migrate(0, "--copy");
        bucket.purge("purged");
        long revision = bucket.put("k", "new");
        old.connection.objectStore("O").seal();

        migrate(0);

        assertCopied("KV_B");
        assertThat(ours.connection.keyValue("B").keys()).containsExactlyInAnyOrder("kept", "k");
        assertThat(ours.connection.keyValue("B").update("k", "newer", revision)).isEqualTo(revision + 1);
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        ours.connection.objectStore("O").get("o", read);
        assertThat(read.toByteArray()).isEqualTo(object);
        assertThat(ours.connection.objectStore("O").getStatus().isSealed()).isTrue();
    }

    @Test
    void shouldContinueMirrorsAndSourcesWithoutLossOrRepetition() throws Exception {
        old.stream("S", ",'storage':'memory'");
        old.call("STREAM.CREATE.M", "{'name':'M','mirror':{'name':'S'}}");
        old.call("STREAM.CREATE.ALL", "{'name':'ALL','sources':[{'name':'S'}]}");
        old.stream("Q", ",'retention':'workqueue','sources':[{'name':'S'}]");
        old.stream("L", ",'sources':[{'name':'S'}]");
        List<String> dependents = List.of("M", "ALL", "Q", "L");
        IntStream.range(0, 3).forEach(i -> old.connection.publish("S.a", new byte[1]));
        dependents.forEach(stream -> await(() -> old.info(stream).last() == 3));
        assertThat(migrate(1, "--stream", "M")).contains("its origin S must move first");
        migrate(0, "--stream", "S");
        ours.publish("S.between", "between");
        for (String stream : List.of("Q", "L")) { // no message tells the position, and the last time is too late
            old.publish(stream + ".own", "own");
            old.call("STREAM.PURGE." + stream, "{'seq':4}");
        }

        migrate(0);

        ours.publish("S.end", "end");
        dependents.forEach(stream -> await(() -> subjectsOf(stream).contains("S.end")));
        assertThat(ours.messages("M")).isEqualTo(ours.messages("S"));
        assertThat(subjectsOf("ALL")).isEqualTo(subjectsOf("S"));
        assertThat(subjectsOf("Q")).containsExactly("Q.own", "S.between", "S.end");
        assertThat(subjectsOf("L")).containsExactly("L.own", "S.between", "S.end");
    }

    @Test
    void shouldHoldMessagesOfAnInterestStreamUntilItsSourceHasMoved() throws Exception {
        old.stream("S", ",'retention':'interest'");

        old.call("STREAM.CREATE.ALL", "{'name':'ALL','sources':[{'name':'S'}]}");

        migrate(0, "--stream", "S");
        ours.publish("S.between", "between");

        migrate(0);

        await(() -> ours.info("S").messages() == 0);
        assertThat(subjectsOf("ALL")).containsExactly("S.between");
    }

    private List<String> subjectsOf(String stream) {
        return ours.messages(stream).stream()
                .map(message -> message.path("subject").asString())
                .toList();
    }

    @Test
    void shouldMoveCountersSchedulesAndEmptyStreams() throws Exception {
        old.stream("EMPTY", "");
        assumeTrue(old.info("EMPTY").apiLevel() >= 2);
        old.stream("N", ",'allow_msg_counter':true");
        old.stream("T", ",'allow_msg_schedules':true,'subject_delete_marker_ttl':600000000000,'first_seq':100");
        old.connection.request("N.a", new Headers().put("Nats-Incr", "+2"), null, LIMIT);
        old.connection.request(
                "T.a", new Headers().put("Nats-Schedule", "@every 1s").put("Nats-Schedule-Target", "T.b"), null, LIMIT);

        migrate(0);

        Message total = ours.connection.request("N.a", new Headers().put("Nats-Incr", "+3"), null, LIMIT);
        assertThat(Objects.requireNonNull(total).getData()).asString().contains("\"val\":\"5\"");
        long last = ours.info("T").last();
        await(() -> ours.info("T").last() > last);
        assertThat(ours.publish("EMPTY.a", "first")).isEqualTo(1);
    }

    @Test
    void shouldLoseNoJobWhilePublishersAndWorkersRun() throws Exception {
        old.stream("Q", ",'retention':'workqueue'");
        old.consumer("Q", "C", ",'deliver_subject':'jobs','ack_wait':200000000");
        Map<Long, String> done = new ConcurrentHashMap<>();
        for (TestSystem system : List.of(old, ours)) {
            system.connection
                    .createDispatcher(job -> {
                        if (job.metaData().streamSequence() % 3 != 0
                                || job.metaData().deliveredCount() > 1) {
                            done.put(
                                    job.metaData().streamSequence(), new String(job.getData(), StandardCharsets.UTF_8));
                            job.ack();
                        }
                    })
                    .subscribe("jobs");
        }
        CompletableFuture<Map<Long, String>> publisher = CompletableFuture.supplyAsync(this::publishUntilMoved);
        await(() -> done.size() > 100);

        migrate(0);

        Map<Long, String> acknowledged = publisher.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        await(() -> ours.info("Q").messages() == 0);
        assertThat(done).isEqualTo(acknowledged);
    }

    private Map<Long, String> publishUntilMoved() {
        Map<Long, String> acknowledged = new HashMap<>();
        for (int onOurs = 0; onOurs < 20 && ours.connection.getStatus() == Connection.Status.CONNECTED; ) {
            String id = "job" + acknowledged.size();
            long sequence = old.publish("Q.a", id);
            if (sequence == 0) {
                sequence = ours.publish("Q.a", id);
                onOurs += Long.signum(sequence);
            }
            if (sequence > 0) {
                assertThat(acknowledged.put(sequence, id)).isNull();
            }
        }
        return acknowledged;
    }
}
