package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The subject of a last message that is damaged, which a store keeps since 0.6.0. Without it, a get would return the older value. */
record RecordedLostSubject(StoreContents client) {
    private static final String DAMAGED = "the price that gets damaged";
    private static final int GENERAL_ERROR = 10051;

    /** A replica would be repaired, and an encrypted file does not show the message. */
    static boolean isIn(StoreKind kind) {
        return kind == StoreKind.SINGLE_TAKEOVER_STOPPED;
    }

    void create() throws Exception {
        client.createStream("PRICES", 1, "\"subjects\":[\"prices.*\"]");
        client.connection().jetStream().publish("prices.tea", "an older price".getBytes(UTF_8));
        client.connection().jetStream().publish("prices.tea", DAMAGED.getBytes(UTF_8));
        client.connection().jetStream().publish("prices.rice", "another price".getBytes(UTF_8));
    }

    /** While the server is stopped. */
    static void damage(Path stores) throws IOException {
        try (Stream<Path> files = Files.walk(stores)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".seg")).toList()) {
                String bytes = Files.readString(file, ISO_8859_1);
                if (bytes.contains(DAMAGED)) {
                    Files.writeString(file, bytes.replace(DAMAGED, DAMAGED.replace('p', 'P')), ISO_8859_1);
                }
            }
        }
    }

    void assertThatItCannotBeRead() throws Exception {
        assertThat(lastPrice().at("/error/err_code").asInt(0)).isEqualTo(GENERAL_ERROR);
    }

    void assertThatWorkContinues() throws Exception {
        assertThatItCannotBeRead();
        client.connection().jetStream().publish("prices.tea", "a new price".getBytes(UTF_8));
        assertThat(lastPrice().at("/message/seq").asLong(0)).isEqualTo(4);
    }

    private JsonNode lastPrice() throws InterruptedException {
        byte[] request = "{\"last_by_subj\":\"prices.tea\"}".getBytes(UTF_8);
        return GoJson.tree(client.connection()
                .request("$JS.API.STREAM.MSG.GET.PRICES", request, Await.LIMIT)
                .getData());
    }
}
