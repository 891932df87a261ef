package dev.natsbroker.broker.release;

import static dev.natsbroker.broker.release.StoreContents.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A stream that has freed the space of its removed messages, and so has a sparse index file, as streams do since 0.6.0. Each thousandth message has a
 * subject of its own, and stays. An encrypted store has no such stream, because its files would not show when that is done.
 */
record RecordedSparseIndex(StoreContents client) {
    private static final int MESSAGES = 3_000;
    private static final int KEPT_EVERY = 1_000;

    /** Where an index file has its number of entries, which is negative in a sparse one. */
    private static final int ENTRIES_AT = FileFrame.BODY + 44;

    void write(int replicas) throws Exception {
        client.createStream("SPARSE", replicas, "\"subjects\":[\"sparse.*\"],\"max_msgs_per_subject\":1");
        for (int i = 1; i < MESSAGES; i++) {
            client.connection().publish(subjectOf(i), payload(i));
        }
        client.await("STREAM.INFO.SPARSE", "/state/last_seq", MESSAGES - 1);
    }

    /** A stream frees its space when it has been at rest for a while. */
    static void awaitFiles(Path stores, StoreKind kind) {
        for (int i = 1; i <= kind.servers(); i++) {
            Path store = stores.resolve("S" + i);
            eventually(() -> sparseFileIn(store));
        }
    }

    private static Path sparseFileIn(Path store) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".idx")).toList()) {
                ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
                if (bytes.getInt(ENTRIES_AT) < 0) {
                    return file;
                }
            }
        }
        throw new IOException(store + " has no sparse index file");
    }

    void assertThatWorkContinues() throws Exception {
        for (int sequence : new int[] {1, KEPT_EVERY + 1, 2 * KEPT_EVERY + 1, MESSAGES - 1}) {
            JsonNode last = client.api("STREAM.MSG.GET.SPARSE", "{\"last_by_subj\":\"" + subjectOf(sequence) + "\"}");
            assertThat(last.at("/message/data").asString("")).asBase64Decoded().isEqualTo(payload(sequence));
        }
        client.connection().jetStream().publish(subjectOf(1), payload(MESSAGES));
        client.await("STREAM.INFO.SPARSE", "/state/first_seq", KEPT_EVERY + 1);
    }

    private static String subjectOf(int sequence) {
        return sequence % KEPT_EVERY == 1 ? "sparse." + sequence : "sparse.busy";
    }

    private static byte[] payload(int sequence) {
        return "%0100d".formatted(sequence).getBytes(UTF_8);
    }
}
