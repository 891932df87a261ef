package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.IndexSizes;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Messages 3, 4, 5 and 20 of a stream are damaged: whoever reads, in whatever way, gets what is intact after them. */
class DamagedMessagesTest {
    private static final EngineLife.Shape SHAPE = new EngineLife.Shape(
            1,
            true,
            new JournalOptions(1 << 16, 1 << 13, 1 << 12, 4, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1)),
            new FileStoreOptions(1024, 512, 1 << 20, 2, IndexSizes.TINY));
    private static final List<Integer> DAMAGED = List.of(3, 4, 5, 20);

    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final List<EngineLife.Heard> heard = new ArrayList<>();
    private EngineLife server;

    private EngineLife start(SimulatedDisk disk) throws IOException {
        EngineLife started = new EngineLife(disk, clock, SHAPE, 1, heard::add);
        started.start();
        return started;
    }

    /** Subjects s.0 to s.4 in turn, in more than one segment, so that the damaged messages lie in segments that have an index. */
    @BeforeEach
    void damageAStream() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(1);
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        server = start(disk);
        ask(
                "$JS.API.STREAM.CREATE.S",
                "{\"name\":\"S\",\"subjects\":[\"s.*\"],\"storage\":\"file\",\"allow_direct\":true}");
        for (int i = 1; i <= 20; i++) {
            clock.advance(Duration.ofSeconds(1));
            ask("s." + i % 5, "message " + i + ".");
        }
        for (int i = 0; i < 20; i++) {
            ask("s.other", "x".repeat(100));
        }
        server.stop();
        SimulatedDisk left = disk.image(false);
        for (Path path : left.files(file -> file.toString().endsWith(".seg"))) {
            byte[] bytes;
            try (DiskFile file = left.openExisting(path)) {
                bytes = new byte[(int) file.size()];
                file.read(ByteBuffer.wrap(bytes), 0);
            }
            for (int number : DAMAGED) {
                int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("message " + number + ".");
                if (at >= 0) {
                    left.flipBit(path, at, 5);
                }
            }
        }
        server = start(left);
    }

    private List<EngineLife.Heard> ask(String subject, String payload) {
        heard.clear();
        server.publish(subject, "_R.1", "", payload);
        server.settle();
        return List.copyOf(heard);
    }

    private static List<String> payloads(List<EngineLife.Heard> answers) {
        return answers.stream()
                .filter(each -> !each.headers().startsWith("NATS/1.0 "))
                .map(EngineLife.Heard::payload)
                .toList();
    }

    private static String[] intact(int from, int to) {
        return IntStream.rangeClosed(from, to)
                .filter(number -> !DAMAGED.contains(number))
                .mapToObj(number -> "message " + number + ".")
                .toArray(String[]::new);
    }

    @Test
    void shouldBeginABatchBehindThem() {
        List<EngineLife.Heard> answers = ask("$JS.API.DIRECT.GET.S", "{\"seq\":3,\"batch\":13}");

        assertThat(payloads(answers)).containsExactly(intact(3, 18));
        assertThat(answers.get(answers.size() - 1).headers())
                .startsWith("NATS/1.0 204")
                .contains("Num-Pending: 21");
    }

    @Test
    void shouldBeginABatchOfASubjectBehindThem() {
        assertThat(payloads(ask("$JS.API.DIRECT.GET.S", "{\"seq\":1,\"batch\":9,\"next_by_subj\":\"s.3\"}")))
                .containsExactly("message 8.", "message 13.", "message 18.");
    }

    @Test
    void shouldFindTheFirstOfATimeBeforeThem() {
        assertThat(payloads(ask("$JS.API.DIRECT.GET.S", "{\"batch\":2,\"start_time\":\"2026-11-25T12:00:02Z\"}")))
                .containsExactly("message 2.", "message 6.");
    }

    @Test
    void shouldFindTheNextOfASubject() {
        assertThat(payloads(ask("$JS.API.DIRECT.GET.S", "{\"seq\":2,\"next_by_subj\":\"s.4\"}")))
                .containsExactly("message 9.");
        assertThat(ask("$JS.API.STREAM.MSG.GET.S", "{\"seq\":2,\"next_by_subj\":\"s.3\"}"))
                .first()
                .asString()
                .contains("\"seq\":8");
    }

    @Test
    void shouldNotTakeAnOlderOneForTheLastOfASubject() {
        assertDamaged(ask("$JS.API.DIRECT.GET.S", "{\"last_by_subj\":\"s.0\"}"));
    }

    @Test
    void shouldNotTakeAnOlderOneOfASubjectThatIsNamedInTheRequest() {
        assertDamaged(ask("$JS.API.DIRECT.GET.S.s.0", ""));
    }

    @Test
    void shouldNotTakeAnOlderOneAmongTheLastOfManySubjects() {
        List<EngineLife.Heard> answers =
                ask("$JS.API.DIRECT.GET.S", "{\"multi_last\":[\"s.0\",\"s.1\",\"s.2\",\"s.3\",\"s.4\"]}");

        assertDamaged(answers);
    }

    private static void assertDamaged(List<EngineLife.Heard> answers) {
        assertThat(answers)
                .singleElement()
                .satisfies(answer -> assertThat(answer.headers()).startsWith("NATS/1.0 500"));
    }

    @Test
    void shouldSayThatADamagedMessageIsNotThere() {
        assertThat(ask("$JS.API.DIRECT.GET.S", "{\"seq\":4}"))
                .singleElement()
                .satisfies(answer -> assertThat(answer.headers()).startsWith("NATS/1.0 404"));
    }

    @Test
    void shouldDeliverThoseBehindThemToPullConsumers() {
        ask(
                "$JS.API.CONSUMER.CREATE.S.C",
                "{\"stream_name\":\"S\",\"config\":{\"name\":\"C\",\"durable_name\":\"C\","
                        + "\"ack_policy\":\"explicit\",\"deliver_policy\":\"by_start_sequence\",\"opt_start_seq\":3}}");

        assertThat(payloads(ask("$JS.API.CONSUMER.MSG.NEXT.S.C", "{\"batch\":14,\"no_wait\":true}")))
                .startsWith(intact(3, 19));
    }

    @Test
    void shouldMirrorAndSourceThoseBehindThem() {
        ask(
                "$JS.API.STREAM.CREATE.M",
                "{\"name\":\"M\",\"storage\":\"file\",\"allow_direct\":true,\"mirror\":{\"name\":\"S\"}}");
        ask(
                "$JS.API.STREAM.CREATE.T",
                "{\"name\":\"T\",\"storage\":\"file\",\"allow_direct\":true,\"sources\":[{\"name\":\"S\"}]}");
        for (int i = 0; i < 5; i++) {
            clock.advance(Duration.ofSeconds(1)); // they ask the origin a little later
            server.settle();
        }

        assertThat(payloads(ask("$JS.API.DIRECT.GET.M", "{\"seq\":1,\"batch\":16}")))
                .containsExactly(intact(1, 20));
        assertThat(payloads(ask("$JS.API.DIRECT.GET.T", "{\"seq\":1,\"batch\":16}")))
                .containsExactly(intact(1, 20));
    }

    @Test
    void shouldCountEachLossOnceAndRememberItOverTheNextStart() throws IOException {
        ask("$JS.API.DIRECT.GET.S", "{\"seq\":1,\"batch\":100}");
        ask("$JS.API.DIRECT.GET.S", "{\"seq\":1,\"batch\":100}");
        server.reportDamage();
        server.reportDamage();

        assertThat(ask("$JS.API.STREAM.INFO.S", "").get(0).payload())
                .contains("\"lost\":{\"msgs\":[3,4,5,20],")
                .contains("\"messages\":36");
        assertThat(server.troubles).hasSize(DAMAGED.size());

        server.stop();
        server = start(server.disk.image(false));
        ask("$JS.API.DIRECT.GET.S", "{\"seq\":1,\"batch\":100}");
        server.reportDamage();

        assertThat(ask("$JS.API.STREAM.INFO.S", "").get(0).payload())
                .contains("\"lost\":{\"msgs\":[3,4,5,20],")
                .contains("\"messages\":36");
        assertThat(server.troubles).isEmpty();
        assertThat(ask("$JS.API.STREAM.PURGE.S", "").get(0).payload()).contains("\"purged\":36");
        assertThat(ask("$JS.API.STREAM.INFO.S", "").get(0).payload()).doesNotContain("\"lost\"");
    }
}
