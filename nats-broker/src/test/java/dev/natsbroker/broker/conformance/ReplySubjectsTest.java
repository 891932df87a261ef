package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A user cannot have the server publish where the user may not. */
class ReplySubjectsTest {
    private static final String CONF = """
            jetstream { store_dir: '%s' }
            accounts { A { jetstream: enabled, users: [
              {user: a, password: p}
              {user: reader, password: p, permissions: {publish: ["$JS.API.DIRECT.GET.>", "price", "own.>"], subscribe: ["mine.>", "$JS.>", "$KV.>"]}}
            ] } }
            """;

    @TempDir
    private Path folder;

    private TestServer server;

    @BeforeEach
    void start() {
        server = TestServer.start(CONF.formatted(folder));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private List<String> request(String subject, String reply) {
        try (TraceClient reader = new TraceClient(server, "reader")) {
            return reader.send("PUB " + subject + " " + reply + " 9\r\n{\"seq\":1}\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$JS.API.STREAM.DELETE.S",
                "$JS.hub.API.STREAM.PURGE.S",
                "$BROKER.API.REDRIVE.START.S",
                "$KV.b.key",
                "S.a"
            })
    void shouldRefuseAReplySubjectThatWouldWrite(String reply) {
        assumeFalse(TestServer.isReference(), "nats-server publishes there");
        try (JetStreamWire js = new JetStreamWire(server.port(), "a", "p")) {
            js.stream("S", "'allow_direct':true");
            js.publish("S.a", "");

            assertThat(request("$JS.API.DIRECT.GET.S", reply))
                    .containsExactly("-ERR 'Permissions Violation for Publish with Reply of \"" + reply + "\"'");
            assertThat(js.state("S").path("messages").asInt()).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"_INBOX.other", "mine.1", "own.1"})
    void shouldAcceptAnInboxAndSubjectsOfTheUser(String reply) {
        assertThat(request("$JS.API.DIRECT.GET.S", reply)).isEmpty();
    }

    @Test
    void shouldLetARequestToAServiceNameAThirdParty() {
        assertThat(request("price", "display.7")).isEmpty();
    }
}
