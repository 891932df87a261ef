package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Large messages, which a store keeps in blob files since 0.5.0. They repeat a short text, so that the recorded store compresses. */
record RecordedBlobs(StoreContents client, StoreKind kind) {
    /** Together a little more than a stream must log before it gets a blob file. */
    private static final int MESSAGES = 20;

    private static final int SIZE = 16 * 1024;

    void create(int replicas) throws Exception {
        client.createStream("LARGE", replicas, "\"subjects\":[\"large\"]");
    }

    void write(int half) throws Exception {
        for (int i = half * MESSAGES + 1; i <= Math.min(total(), (half + 1) * MESSAGES); i++) {
            client.connection().jetStream().publish("large", payload(i));
        }
    }

    /** What is encrypted does not compress, so there is less of it. */
    private int total() {
        return kind.isEncrypted() ? MESSAGES : 2 * MESSAGES;
    }

    static void assertThatEachServerHasBlobFiles(Path stores, StoreKind kind) throws IOException {
        for (int i = 1; i <= kind.servers(); i++) {
            try (Stream<Path> files = Files.walk(stores.resolve("S" + i))) {
                assertThat(files).anyMatch(file -> file.toString().endsWith(".blob"), "a blob file");
            }
        }
    }

    /** The erasure rewrites a blob file. */
    void assertThatWorkContinues() throws Exception {
        int erased = MESSAGES - 1;
        client.api("STREAM.MSG.DELETE.LARGE", "{\"seq\":" + erased + "}");
        client.connection().jetStream().publish("large", payload(total() + 1));
        for (int i = 1; i <= total() + 1; i++) {
            JsonNode message = client.api("STREAM.MSG.GET.LARGE", "{\"seq\":" + i + "}");
            assertThat(message.at("/message/data").asString(""))
                    .asBase64Decoded()
                    .isEqualTo(i == erased ? new byte[0] : payload(i));
        }
    }

    private static byte[] payload(int number) {
        return String.valueOf(1000 + number).repeat(SIZE / 4).getBytes(UTF_8);
    }
}
