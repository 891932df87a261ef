package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.IndexSizes;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A store that has failed for a passing cause recovers without a restart of the server, and loses nothing that it has acknowledged. */
class JournalRestartTest {
    private static final EngineLife.Shape SHAPE = new EngineLife.Shape(
            2,
            true,
            new JournalOptions(1 << 16, 4096, 1024, 4, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1)),
            new FileStoreOptions(4096, 1024, 1 << 16, 2, IndexSizes.TINY));

    private static final List<String> STREAMS = List.of("A", "B", "C");
    private static final int STORE_FAILED = 10077;
    private static final int UNAVAILABLE = 10008;

    private record Stored(String stream, long sequence) {}

    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final List<EngineLife.Heard> heard = new ArrayList<>();
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final Map<Stored, String> acknowledged = new HashMap<>();
    private EngineLife server = new EngineLife(disk, clock, SHAPE, 1, heard::add);
    private int published;

    @BeforeEach
    void start() throws IOException {
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        server.start();
        STREAMS.forEach(name -> ask("$JS.API.STREAM.CREATE." + name, "{'name':'" + name + "'}"));
        STREAMS.forEach(this::publish);
    }

    private String answerTo(String subject, String payload) {
        heard.clear();
        server.publish(subject, "_R.1", "", payload.replace('\'', '"'));
        server.settle();
        return heard.isEmpty() ? "" : heard.get(0).payload();
    }

    private JsonNode ask(String subject, String payload) {
        String answer = answerTo(subject, payload);
        assertThat(answer).doesNotContain(EngineLife.STORE.toString());
        return GoJson.tree(answer.getBytes(StandardCharsets.UTF_8));
    }

    private static int codeOf(JsonNode answer) {
        return answer.at("/error/err_code").asInt(0);
    }

    private JsonNode publish(String stream) {
        String text = ++published + "x".repeat(600);
        JsonNode answer = ask(stream, text);
        if (answer.path("seq").asLong(0) > 0) {
            assertThat(acknowledged.put(new Stored(stream, answer.path("seq").asLong()), text))
                    .as("an earlier message with the sequence of %s", answer)
                    .isNull();
        }
        return answer;
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            server.settle();
        }
    }

    private void assertRecovered() throws IOException {
        assertThat(server.hasFailed()).as("%s", server.log).isFalse();
        STREAMS.forEach(
                stream -> assertThat(publish(stream).path("seq").asLong(0)).isPositive());
        assertNothingIsLost();
        server = new EngineLife(disk.image(true), clock, SHAPE, 1, heard::add);
        server.start();
        assertNothingIsLost();
    }

    private void assertNothingIsLost() {
        acknowledged.forEach((stored, text) -> assertThat(
                        ask("$JS.API.STREAM.MSG.GET." + stored.stream(), "{'seq':" + stored.sequence() + "}")
                                .at("/message/data")
                                .binaryValue())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(text));
    }

    @Test
    void shouldContinueStreamsAndConsumersAfterAFailedSync() throws IOException {
        ask("$JS.API.STREAM.CREATE.M", "{'name':'M','storage':'memory'}");
        ask("M", "kept");
        for (String config : List.of("'durable_name':'D'", "'durable_name':'E','mem_storage':true")) {
            ask(
                    "$JS.API.CONSUMER.CREATE.A." + config.charAt(16),
                    "{'stream_name':'A','config':{'ack_policy':'explicit'," + config + "}}");
            assertThat(answerTo("$JS.API.CONSUMER.MSG.NEXT.A." + config.charAt(16), "1"))
                    .startsWith("1x");
        }
        pass(1);
        disk.failForce(1);
        assertThat(codeOf(publish("A"))).isEqualTo(STORE_FAILED);

        pass(3);

        for (String consumer : List.of("D", "E")) {
            assertThat(ask("$JS.API.CONSUMER.INFO.A." + consumer, "")
                            .path("num_ack_pending")
                            .asInt())
                    .isEqualTo(1);
        }
        assertThat(ask("M", "more").path("seq").asInt()).isEqualTo(2);
        JsonNode account = ask("$JS.API.INFO", "");
        assertThat(account.path("streams").asInt()).isEqualTo(4);
        assertThat(account.path("consumers").asInt()).isEqualTo(2);
        assertThat(account.path("storage").asLong())
                .isEqualTo(STREAMS.stream()
                        .mapToLong(name -> ask("$JS.API.STREAM.INFO." + name, "")
                                .at("/state/bytes")
                                .asLong())
                        .sum());
        assertRecovered();
    }

    @Test
    void shouldRecoverIfAConsumerBecomesInactiveMeanwhile() throws IOException {
        ask(
                "$JS.API.CONSUMER.CREATE.A.D",
                "{'stream_name':'A','config':{'durable_name':'D','deliver_subject':'nobody','inactive_threshold':500000000}}");
        disk.failForce(1);
        assertThat(codeOf(publish("A"))).isEqualTo(STORE_FAILED);

        pass(5);

        assertThat(ask("$JS.API.INFO", "").path("consumers").asInt()).isZero();
        assertRecovered();
    }

    @Test
    void shouldRecoverFromEachSpellOfFailingReadsAndLeaveNoFileOpen() throws IOException {
        ask("$JS.API.STREAM.CREATE.K", "{'name':'K','subjects':['k.*']}");
        Random random = new Random(1);
        for (int spell = 0; spell < 8; spell++) {
            for (int key = 0; key < 40; key++) {
                ask("k." + spell + '-' + key, "x".repeat(100));
            }
            disk.failForce(1);
            assertThat(codeOf(ask("k.last", ""))).isEqualTo(STORE_FAILED);
            disk.failReads(path -> random.nextInt(12) == 0);
            pass(120);
            disk.failReads(path -> false);
            pass(35);
            assertThat(server.hasFailed()).as("%s", server.troubles).isFalse();
            assertThat(ask("$JS.API.STREAM.INFO.K", "")
                            .at("/state/num_subjects")
                            .asInt())
                    .isGreaterThanOrEqualTo(40 * (spell + 1));
        }

        assertNothingIsLost();
        server.stop();
        assertThat(disk.openFiles()).isZero();
    }

    @Test
    void shouldTryAgainAfterAnAttemptHasEndedInAnError() throws IOException {
        disk.failForce(1);
        assertThat(codeOf(publish("A"))).isEqualTo(STORE_FAILED);
        disk.failReads(path -> {
            throw new InternalError("simulated");
        });
        pass(3);

        disk.failReads(path -> false);
        pass(5);

        assertRecovered();
    }

    @Test
    void shouldUseNoSequenceTwiceIfTheDiskHasDroppedAcknowledgedWrites() throws IOException {
        Map<Path, ByteBuffer> earlier = new HashMap<>();
        for (Path journal : disk.files(path -> path.toString().endsWith(".journal"))) {
            try (DiskFile file = disk.openExisting(journal)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                file.read(bytes, 0);
                earlier.put(journal, bytes.clear());
            }
        }
        long last = publish("A").path("seq").asLong();
        disk.failForce(1);
        assertThat(codeOf(publish("A"))).isEqualTo(STORE_FAILED);
        for (Map.Entry<Path, ByteBuffer> journal : earlier.entrySet()) {
            try (DiskFile file = disk.openExisting(journal.getKey())) {
                file.write(journal.getValue(), 0);
            }
        }

        pass(3);

        assertThat(publish("A").path("seq").asLong()).isGreaterThan(last);
        assertThat(server.log).anyMatch(line -> line.contains("has lost changes that were acknowledged"));
    }

    @Test
    void shouldStayReadableWhileNothingCanBeWritten() throws IOException {
        disk.failWrites(path -> true);
        assertThat(codeOf(publish("A"))).isEqualTo(STORE_FAILED);

        pass(60);
        assertThat(server.hasFailed()).isTrue();
        assertNothingIsLost();

        disk.failWrites(path -> false);
        pass(31);
        assertRecovered();
    }

    @Test
    void shouldBeUnavailableButNotMissingWhileItsRecoveryFails() throws IOException {
        failRecoveryOfA();

        assertThat(codeOf(ask("$JS.API.STREAM.DELETE.A", ""))).isEqualTo(UNAVAILABLE);
        assertThat(codeOf(ask("$JS.API.STREAM.INFO.A", ""))).isEqualTo(UNAVAILABLE);
        assertThat(server.hasFailed()).isTrue();

        disk.failWrites(path -> false);
        pass(31);
        assertRecovered();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".seg", ".idx", "consumers", "stream.", "checkpoint", "lane-"})
    void shouldGiveNothingUpThatItCannotOpenForLackOfDescriptors(String part) throws IOException {
        ask("$JS.API.CONSUMER.CREATE.A.D", "{'stream_name':'A','config':{'durable_name':'D'}}");
        for (int i = 0; i < 20; i++) {
            publish("A");
        }
        pass(20); // an idle stream closes its files

        disk.lackDescriptorsFor(path -> path.toString().contains(part));
        ask("$JS.API.STREAM.MSG.GET.A", "{'seq':2}");
        answerTo("$JS.API.CONSUMER.MSG.NEXT.A.D", "{'batch':3,'no_wait':true}");
        disk.failForce(1);
        publish("A");
        pass(20);
        disk.lackDescriptorsFor(path -> false);
        pass(62);

        assertThat(codeOf(ask("$JS.API.CONSUMER.INFO.A.D", ""))).isZero();
        assertThat(ask("$JS.API.STREAM.INFO.A", "").path("state").has("lost")).isFalse();
        assertRecovered();
    }

    @Test
    void shouldStopWhileItsRecoveryFails() throws IOException {
        failRecoveryOfA();

        server.stop();

        server = new EngineLife(disk.image(true), clock, SHAPE, 1, heard::add);
        server.start();
        assertNothingIsLost();
    }

    private void failRecoveryOfA() {
        disk.failWrites(path -> path.toString().endsWith(".seg"));
        for (int i = 0; i < 10; i++) {
            publish("A");
        }
        pass(10);
    }

    @Test
    void shouldDeleteARecoveredStreamAndRecoverAgain() throws IOException {
        for (String name : List.of("X", "Y")) {
            ask("$JS.API.STREAM.CREATE." + name, "{'name':'" + name + "'}");
            disk.failForce(1);
            assertThat(codeOf(ask(name, "refused"))).isEqualTo(STORE_FAILED);
            pass(5); // the pause doubles if the journal fails again so soon
            assertThat(codeOf(ask("$JS.API.STREAM.DELETE." + name, ""))).isZero();
        }

        assertThat(ask("$JS.API.STREAM.NAMES", "").path("total").asInt()).isEqualTo(STREAMS.size());
        assertRecovered();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void shouldLoseNothingWhicheverSyncsAndWritesFail(int seed) throws IOException {
        Random random = new Random(seed);
        List<String> endings = List.of(".seg", ".journal", ".tmp", "");
        for (int round = 0; round < 8; round++) {
            String ending = endings.get(random.nextInt(endings.size()));
            if (random.nextBoolean()) {
                disk.failForce(1 + random.nextInt(30));
            } else {
                disk.failWrites(path -> path.toString().endsWith(ending));
            }
            for (int i = 0; i < 12; i++) {
                publish(STREAMS.get(random.nextInt(STREAMS.size())));
                pass(random.nextInt(2));
            }
            disk.failWrites(path -> false);
            pass(random.nextInt(20));
        }
        disk.failForce(Integer.MAX_VALUE);
        pass(62);

        assertRecovered();
    }
}
