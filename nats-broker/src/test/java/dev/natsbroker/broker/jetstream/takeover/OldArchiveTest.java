package dev.natsbroker.broker.jetstream.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.s2.S2Frame;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Restores the archives of nats-server before 2.15. */
@Tag("full")
class OldArchiveTest {
    private static final String CONFIG = "{'name':'ORDERS','subjects':['orders.*']}";

    private final Deployment deployment = new Deployment(Path.of("/stores")).encrypted("key: secret");
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private AccountClient client;

    @BeforeEach
    void start() throws Exception {
        disk.capacity(64 << 20);
        client = AccountClient.of(
                deployment.start("S", builder -> builder.disk(disk)).port(), "a");
    }

    @AfterEach
    void stop() {
        Await.until(
                "the unpacked files are deleted",
                () -> disk.files(file -> file.toString().contains(".restore")).isEmpty());
        client.close();
        deployment.close();
    }

    @Test
    void shouldKeepOnlyCompleteRestoresOverARestart() throws Exception {
        KeptStore kept = KeptStore.named("2.10.27");
        byte[] archive = kept.files().get(KeptStore.ARCHIVE);
        client.restore("ORDERS", CONFIG, archive);
        JsonNode begun = client.api("STREAM.RESTORE.PART", "{'config':{'name':'PART'}}");
        client.connection().request(begun.path("deliver_subject").asString(), Arrays.copyOf(archive, 1), Await.LIMIT);

        client.close();
        deployment.close();
        start();

        assertThat(client.api("STREAM.NAMES", "").path("streams")).hasToString("[\"ORDERS\"]");
        assertThat(client.state("ORDERS", "messages")).isEqualTo(kept.messagesOf("ORDERS"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.9.10", "2.9.10-aes-killed", "2.10.27", "2.10.27-encrypted-later"})
    void shouldRestoreMessagesGapsAndConsumers(String name) throws Exception {
        KeptStore kept = KeptStore.named(name);
        Map<String, String> expected = new TreeMap<>(kept.served());
        expected.keySet().removeIf(asset -> !asset.startsWith("ORDERS"));

        JsonNode response = client.restore("ORDERS", CONFIG, kept.files().get(KeptStore.ARCHIVE));

        assertThat(response.path("error")).isEmpty();
        Map<String, String> restored = client.describe("ORDERS");
        assertThat(restored.remove("ORDERS")).endsWith(expected.remove("ORDERS").replaceFirst(".* state/messages", ""));
        assertThat(AccountClient.differences(restored, expected)).isEmpty();
        assertThat(deployment.log).noneMatch(line -> line.contains("restore of stream"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../meta.inf",
                "/stores/meta.inf",
                "msgs/../../1.blk",
                "obs/../meta.inf",
                "obs\\..\\..\\o.dat",
                "meta.key"
            })
    void shouldRejectANameThatIsNoFileOfAStream(String name) throws Exception {
        String pax = "99 path=" + name + "\n";

        assertRejected(framed(header(name, '0', 0)), "which is no file of a stream");
        assertRejected(
                framed(header("pax", 'x', pax.length()), block(pax), header("meta.inf", '0', 0)),
                "which is no file of a stream");
    }

    @Test
    void shouldRejectLinksHugeLengthsAndFailedBackups() throws Exception {
        assertRejected(framed(header("meta.inf", '2', 0)), "which is no file of a stream");
        assertRejected(framed(header("msgs/1.blk", '0', 1L << 32)), "insufficient storage");
        assertRejected(framed(header("pax", 'x', 1 << 30)), "corrupt archive");
        assertRejected(framed(header("meta.inf", '0', 0), header("errors.txt", '0', 0)), "the backup failed");
        assertRejected(framed(header("meta.inf", '0', 0), block("")), "meta.inf is damaged");
    }

    @Test
    void shouldRejectACutOrFlippedArchive() throws Exception {
        byte[] archive = KeptStore.named("2.10.27").files().get(KeptStore.ARCHIVE);

        assertRejected(framed(header("meta.inf", '0', 600), block("{")), "unexpected EOF");
        assertRejected(Arrays.copyOf(archive, archive.length / 2), "EOF");
        archive[archive.length / 2] ^= 1;
        assertRejected(archive, "s2: corrupt input");
    }

    private void assertRejected(byte[] archive, String reason) throws Exception {
        assertThat(client.restore("ORDERS", CONFIG, archive)
                        .at("/error/description")
                        .asString(""))
                .contains(reason);
        assertThat(client.api("STREAM.NAMES", "").path("total").asInt()).isZero();
    }

    private static byte[] header(String name, char type, long size) {
        return ByteBuffer.wrap(block(name))
                .put(124, Long.toOctalString(size).getBytes(UTF_8))
                .put(156, (byte) type)
                .put(257, "ustar".getBytes(UTF_8))
                .array();
    }

    private static byte[] block(String text) {
        return Arrays.copyOf(text.getBytes(UTF_8), 512);
    }

    private static byte[] framed(byte[]... blocks) {
        ByteBuffer framed = Bytes.wrap(new byte[10 + 520 * blocks.length]);
        framed.putInt(S2Frame.STREAM_ID | S2Frame.S2_ID.length << 8).put(S2Frame.S2_ID);
        for (byte[] block : blocks) {
            framed.putInt(S2Frame.AS_IT_IS | (S2Frame.CHECKSUM_LENGTH + block.length) << 8)
                    .putInt(S2Frame.checksum(block, 0, block.length))
                    .put(block);
        }
        return framed.array();
    }
}
