package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Mirrors and atomic batches store no more than their account and their server allow. */
class StorageLimitsTest {
    private static final int LIMIT_BYTES = 10_000;
    private static final int MESSAGES = 12;

    @TempDir
    private Path folder;

    private String conf(int ofAccount, int ofServer) {
        return """
                jetstream { store_dir: '%s', max_memory_store: %d }
                accounts { A { jetstream { max_memory: %d }, users: [{user: a, password: a}] } }
                no_auth_user: a
                """.formatted(folder, ofServer, ofAccount);
    }

    private static void mirrorMoreThanTheLimit(JetStreamWire js, String fields) {
        assumeFalse(TestServer.isReference(), "needs a clock that the test moves");
        js.stream("S", "'storage':'file'");
        for (int i = 0; i < MESSAGES; i++) {
            js.publish("S.a", "x".repeat(1000));
        }
        js.stream("M", "'subjects':null,'storage':'memory','mirror':{'name':'S'}" + fields);
    }

    private static void awaitMirror(TestServer server, JetStreamWire js, String field, int value) {
        Await.until(field + " to be " + value, () -> {
            server.advance(Duration.ofMillis(100));
            return js.apiJson("STREAM.INFO.M", "").at(field).asInt(0) == value;
        });
    }

    @ParameterizedTest
    @CsvSource({"10000, 1000000, 10002", "-1, 10000, 10023"})
    @Tag("full")
    void shouldLetAMirrorWaitAtTheLimitAndGoOnWithoutAGap(int ofAccount, int ofServer, int error) {
        try (TestServer server = TestServer.start(conf(ofAccount, ofServer));
                JetStreamWire js = new JetStreamWire(server)) {
            mirrorMoreThanTheLimit(js, "");

            awaitMirror(server, js, "/mirror/error/err_code", error);
            assertThat(js.state("M").path("bytes").asInt()).isBetween(1, LIMIT_BYTES);
            int held = js.state("M").path("messages").asInt();

            js.api("STREAM.PURGE.M", "");

            awaitMirror(server, js, "/state/last_seq", MESSAGES);
            assertThat(js.state("M").path("messages").asInt()).isEqualTo(MESSAGES - held);
        }
    }

    @ParameterizedTest
    @CsvSource({"10000, 1000000, -1, 10002, 0", "-1, 10000, -1, 10023, 0", "10000, 1000000, 10000, 0, 3"})
    void shouldRejectABatchWhoseMessagesFitOnlyOneByOne(
            int ofAccount, int ofServer, int ofStream, int error, int last) {
        assumeFalse(TestServer.isReference(), "nats-server does not answer");
        try (TestServer server = TestServer.start(conf(ofAccount, ofServer));
                JetStreamWire js = new JetStreamWire(server)) {
            js.stream("S", "'storage':'memory','allow_atomic':true,'max_bytes':" + ofStream);
            String payload = "x".repeat(4000);
            js.ask("S.a", payload, "Nats-Batch-Id: b", "Nats-Batch-Sequence: 1");
            js.ask("S.a", payload, "Nats-Batch-Id: b", "Nats-Batch-Sequence: 2");

            JsonNode answer = js.ask(
                            "S.a", payload, "Nats-Batch-Id: b", "Nats-Batch-Sequence: 3", "Nats-Batch-Commit: 1")
                    .json();

            assertThat(answer.at("/error/err_code").asInt(0)).isEqualTo(error);
            assertThat(js.state("S").path("last_seq").asInt()).isEqualTo(last);
        }
    }

    @Test
    void shouldAdviseAnAccountOnceWhileItsLimitRefusesMessages() {
        assumeFalse(TestServer.isReference(), "nats-server has no such advisory");
        try (TestServer server = TestServer.start(conf(LIMIT_BYTES, 1_000_000));
                JetStreamWire js = new JetStreamWire(server)) {
            js.stream("S", "'storage':'memory'");
            int advisories = js.listen("$JS.EVENT.ADVISORY.ACCOUNT.OUT_OF_STORAGE");

            js.publish("S.a", "x".repeat(LIMIT_BYTES));
            js.publish("S.a", "x".repeat(LIMIT_BYTES));

            assertThat(js.next(advisories).payload()).contains("\"account\":\"A\",\"storage\":\"memory\"");
            js.expectNothing(advisories, "S");

            server.advance(Duration.ofSeconds(61));
            js.publish("S.a", "x".repeat(LIMIT_BYTES));

            assertThat(js.next(advisories).payload()).contains("account_out_of_space");
        }
    }

    @Test
    void shouldAdviseTheSystemAccountWhenTheServersLimitRefusesAMessage() {
        assumeFalse(TestServer.isReference(), "nats-server only logs it");
        String conf = conf(-1, LIMIT_BYTES)
                .replace("accounts {", "system_account: SYS\naccounts { SYS { users: [{user: s, password: s}] },");
        try (TestServer server = TestServer.start(conf);
                JetStreamWire js = new JetStreamWire(server);
                JetStreamWire system = new JetStreamWire(server.port(), "s", "s")) {
            js.stream("S", "'storage':'memory'");
            int advisories = system.listen("$JS.EVENT.ADVISORY.SERVER.OUT_OF_STORAGE");
            system.expectNothing(advisories);

            assertThat(js.publish("S.a", "x".repeat(LIMIT_BYTES))).contains("10023");

            assertThat(system.next(advisories).payload()).contains("server_out_of_space");
        }
    }

    @Test
    void shouldLetAMirrorGoOnIfItsOwnLimitIsThatOfTheAccount() {
        try (TestServer server = TestServer.start(conf(LIMIT_BYTES, 1_000_000));
                JetStreamWire js = new JetStreamWire(server)) {
            mirrorMoreThanTheLimit(js, ",'max_bytes':" + LIMIT_BYTES);

            awaitMirror(server, js, "/state/last_seq", MESSAGES);
        }
    }
}
