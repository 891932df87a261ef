package dev.natsbroker.broker.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveWriter;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.ProcessMemory;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A small archive can announce, or decompress to, any size. */
class RestoreMemoryTest {
    private static final byte[] NOTHING = {};
    private static final int ENTRY_BYTES = 64 << 20;
    private static final String OUT_OF_MEMORY = "bytes of memory: restore one stream at a time";

    @AutoClose
    private final ApiFixture api = ApiFixture.withAccount();

    private String begin(String stream) {
        String response = api.request("STREAM.RESTORE." + stream, "{\"config\":{\"storage\":\"memory\"}}");
        return GoJson.tree(response.getBytes(UTF_8)).path("deliver_subject").asString();
    }

    private String send(String subject, byte[] chunk) {
        return api.request("A", subject, "", chunk);
    }

    @Test
    void shouldStopUnpackingAChunkAtTheFirstMessageThatIsRejected() {
        // given
        ArchiveWriter archive = new ArchiveWriter();
        for (int i = 0; i < 40; i++) {
            archive.add(new ArchiveEntry("S".getBytes(UTF_8), 1, 1, NOTHING, new byte[64 << 10]));
        }
        byte[] chunk = archive.take();
        Arrays.fill(chunk, chunk.length - 100_000, chunk.length, (byte) 1); // whoever gets so far reports this
        String subject = begin("S");

        // when
        send(subject, chunk);

        // then
        assertThat(send(subject, NOTHING)).contains("sequences do not rise");
    }

    @Test
    void shouldLimitWhatAllRestoresHoldUntilTheyEnd() {
        // given
        for (long held = 0; held < ProcessMemory.heapMax() / 4; held += ENTRY_BYTES) {
            send(begin("S" + held), startOfALargeConsumer());
        }
        assertThat(restoreIncomplete()).contains(OUT_OF_MEMORY);

        // when
        api.advance(Duration.ofSeconds(5));

        // then
        assertThat(restoreIncomplete()).contains("corrupt input");
    }

    private String restoreIncomplete() {
        String subject = begin("S");
        send(subject, startOfALargeConsumer());
        return send(subject, NOTHING);
    }

    private static byte[] startOfALargeConsumer() {
        byte[] name = (ArchiveEntry.CONSUMERS + 'C').getBytes(UTF_8);
        ArchiveWriter archive = new ArchiveWriter();
        archive.add(name, 0, name.length, 1, 0, 0, ENTRY_BYTES);
        archive.end();
        return archive.take();
    }
}
