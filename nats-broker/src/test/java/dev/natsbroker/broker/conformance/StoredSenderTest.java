package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Streams keep a verified sender, and do not lend it to other messages. */
class StoredSenderTest {
    private static final String SENDER = "Nats-Request-Info: {\"acc\":\"A\",\"user\":\"a\"}";
    private static final String CONF = """
            jetstream { store_dir: '%s' }
            accounts { A { jetstream: enabled, verified_sender: "v.>", users: [{user: a, password: p}] } }
            no_auth_user: a
            """;

    @AutoClose
    private final TestServer server;

    @AutoClose
    private final JetStreamWire client;

    StoredSenderTest(@TempDir Path store) {
        server = EmbeddedServer.start(CONF.formatted(store));
        client = new JetStreamWire(server);
    }

    private String headersOf(String stream, int sequence) {
        Await.until("the message", () -> {
            server.advance(Duration.ofMillis(100));
            return client.state(stream).path("last_seq").asInt() >= sequence;
        });
        return client.stored(stream, sequence).headers();
    }

    @Test
    void shouldKeepItInBatchesMirrorsAndSources() {
        client.stream("S", "'subjects':['v.a'],'allow_atomic':true");

        client.publish("v.a", "x");
        client.publish("v.a", "x", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 1", "Nats-Batch-Commit: 1");
        client.stream("M", "'subjects':[],'mirror':{'name':'S'}");
        client.stream("C", "'sources':[{'name':'S'}]");

        assertThat(headersOf("S", 1)).contains(SENDER);
        assertThat(headersOf("S", 2)).contains(SENDER);
        assertThat(headersOf("M", 1)).contains(SENDER);
        assertThat(headersOf("C", 1)).contains(SENDER);
    }

    @Test
    void shouldNotRepublishItToAVerifiedSubject() {
        client.stream("S", "'subjects':['v.a'],'republish':{'src':'v.a','dest':'v.b'}");
        int republished = client.listen("v.b");

        client.publish("v.a", "x");

        assertThat(client.next(republished).headers()).doesNotContain(SENDER);
    }

    @Test
    void shouldNotCopyItToAScheduledMessage() {
        client.stream("S", "'subjects':['v.*'],'allow_msg_schedules':true");

        client.publish("v.a", "x", "Nats-Schedule: @at 2020-01-01T00:00:00Z", "Nats-Schedule-Target: v.b");
        server.advance(Duration.ofSeconds(2));

        assertThat(headersOf("S", 2)).contains("Nats-Scheduler").doesNotContain(SENDER);
    }
}
