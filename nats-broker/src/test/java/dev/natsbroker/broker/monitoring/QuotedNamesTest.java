package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.UserOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Names may hold quotation marks: all that is written about them must still be JSON. */
@Tag("full")
class QuotedNamesTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String ACCOUNT = "a\"c";
    private static final String STREAM = "s\"t";
    private static final String CONSUMER = "c\"n";
    private static final String DOMAIN = "d\"n";

    @TempDir
    private Path folder;

    private static JsonNode ask(WireClient client, String subject, String request) {
        return JSON.readTree(client.request(subject, request));
    }

    @Test
    void shouldWriteThemAsJson() {
        AccountOptions account = AccountOptions.of(ACCOUNT, UserOptions.of("u\"r", "p"))
                .withJetStream(JetStreamAccountOptions.unlimited());
        try (MonitoredBroker broker = MonitoredBroker.startWithJetStream(
                        folder,
                        options -> options.account(account)
                                .identity(identity -> identity.serverName("n\"e"))
                                .jetStream(js -> js.domain(DOMAIN)));
                WireClient client = broker.connect(",\"user\":\"u\\\"r\",\"pass\":\"p\"")) {
            // given
            JsonNode created = ask(
                    client,
                    "$JS.API.STREAM.CREATE." + STREAM,
                    "{\"name\":\"s\\\"t\",\"subjects\":[\"x\\\"y\"],\"max_msg_size\":10}");
            assertThat(created.path("config").path("name").asString()).isEqualTo(STREAM);

            // when
            JsonNode stored = ask(client, "x\"y", "1");
            JsonNode refused = ask(client, "x\"y", "longer than ten");
            JsonNode consumer = ask(
                    client,
                    "$JS.API.CONSUMER.CREATE." + STREAM + "." + CONSUMER,
                    "{\"stream_name\":\"s\\\"t\",\"config\":{\"durable_name\":\"c\\\"n\",\"name\":\"c\\\"n\"}}");

            // then
            assertThat(stored.path("stream").asString()).isEqualTo(STREAM);
            assertThat(stored.path("domain").asString()).isEqualTo(DOMAIN);
            assertThat(stored.path("seq").asInt()).isEqualTo(1);
            assertThat(refused.path("error").path("err_code").asInt()).isEqualTo(10054);
            assertThat(refused.path("stream").asString()).isEqualTo(STREAM);
            assertThat(consumer.path("name").asString()).isEqualTo(CONSUMER);
            assertThat(broker.json("/jsz?accounts=1&streams=1&consumers=1&config=1")
                            .toString())
                    .contains("s\\\"t", "c\\\"n", "a\\\"c");
            assertThat(broker.json("/connz?auth=1&subs=detail").toString()).contains("u\\\"r");
            assertThat(broker.json("/varz").path("server_name").asString()).isEqualTo("n\"e");
            assertThat(broker.json("/accountz?acc=a%22c").toString()).contains("a\\\"c");
        }
    }
}
