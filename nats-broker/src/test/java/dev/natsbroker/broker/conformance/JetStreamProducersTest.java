package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.jetstream.stream.TestProducer.REPEAT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.stream.TestProducer;
import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Producers among other users and streams. nats-server ignores stamps, so this runs against no other server. */
@Tag("full")
class JetStreamProducersTest {
    private static final String ACCOUNTS = """
            accounts {
              OWN {
                jetstream: enabled
                users: [
                  { user: own, password: p }
                  { user: other, password: p, permissions: { publish: [ "S.>", "_OWN.>" ], subscribe: [ "S.>", "_OTHER.>" ] } }
                ]
                exports: [ { stream: "S.>" } ]
              }
              AUDIT {
                jetstream: enabled
                users: [ { user: audit, password: p } ]
                imports: [ { stream: { account: OWN, subject: "S.>" } } ]
              }
            }
            """;

    @TempDir
    Path directory;

    private final TestProducer producer = new TestProducer("_OWN.", 1);
    private TestServer server;
    private JetStreamWire own;
    private int acks;

    @BeforeEach
    void start() {
        server = TestServer.start("jetstream { store_dir: '" + directory + "' }", ACCOUNTS);
        own = login("own");
        own.stream("S", "'storage':'file'");
        acks = own.listen("_OWN.>");
    }

    @AfterEach
    void stop() {
        own.close();
        server.close();
    }

    private JetStreamWire login(String user) {
        return new JetStreamWire(server, "\"user\":\"" + user + "\"", "\"pass\":\"p\"", "\"headers\":true");
    }

    private static void post(JetStreamWire client, String reply) {
        client.raw("PUB S.a " + reply + " 1\r\nx\r\n");
    }

    private String send(String reply) {
        post(own, reply);
        return own.next(acks).payload();
    }

    @Test
    void shouldRememberAProducerAfterARestart() {
        producer.opened(send(producer.open()));
        send(producer.reply(2, 0, 0));

        stop();
        start();

        assertThat(send(producer.reply(2, 0, REPEAT))).isEqualTo("{\"stream\":\"S\",\"seq\":2,\"ordered\":true}");
    }

    @Test
    void shouldLetNoUserWhoSeesTheStampsAdvanceOrSkipAProducer() {
        try (JetStreamWire other = login("other")) {
            int seen = other.listen("S.>");
            int answers = other.listen("_OTHER.>");
            producer.opened(send(producer.open()));
            post(other, other.next(seen).reply().replace("_OWN.", "_OTHER."));
            TestProducer withOwnKey =
                    new TestProducer("_OWN.", 1).opened(other.next(answers).payload());
            String first = producer.reply(1, 0, 0);

            post(other, withOwnKey.reply(2, 0, 0));
            post(other, withOwnKey.reply(1_000, 0, 0));
            post(
                    other,
                    withOwnKey.reply(2, 0, 0).substring(0, first.length() - 8) + first.substring(first.length() - 8));

            for (int sequence = 3; sequence <= 5; sequence++) {
                assertThat(own.next(acks).payload()).isEqualTo("{\"stream\":\"S\",\"seq\":%d}", sequence);
            }
            assertThat(send(producer.reply(2, 0, 0))).isEqualTo("{\"stream\":\"S\",\"seq\":6,\"ordered\":true}");
        }
    }

    @Test
    void shouldStoreEverythingInASecondStreamThatImportsTheSubject() {
        try (JetStreamWire audit = login("audit")) {
            audit.stream("S", "");
            producer.opened(send(producer.open()));

            assertThat(send(producer.reply(3, 1, 0))).contains("11001");
            send(producer.reply(2, 0, 0));

            Await.until("it has all", () -> audit.state("S").path("messages").asInt() == 3);
        }
    }

    @Test
    void shouldHonourNoKeyOfAStreamThatWasDeleted() {
        producer.opened(send(producer.open()));
        own.api("STREAM.DELETE.S", "");
        own.stream("S", "'storage':'file'");
        send(new TestProducer("_OWN.", 2).open());

        assertThat(send(producer.reply(2, 0, REPEAT))).isEqualTo("{\"stream\":\"S\",\"seq\":2}");
    }
}
