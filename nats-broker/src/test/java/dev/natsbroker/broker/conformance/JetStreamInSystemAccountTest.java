package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator hears of the JetStream of all accounts. */
class JetStreamInSystemAccountTest {
    @AutoClose
    private TestServer server;

    @AutoClose
    private JetStreamWire app;

    @AutoClose
    private JetStreamWire system;

    @BeforeEach
    void start(@TempDir Path folder) {
        server = TestServer.start(
                "jetstream { store_dir: '" + folder.resolve("store") + "' }",
                "accounts { A { jetstream: enabled, users: [{user: a, password: a}] }, SYS { users: [{user: s, password: s}] } }",
                "system_account: SYS",
                "no_auth_user: a");
        app = new JetStreamWire(server);
        system = new JetStreamWire(server, "\"headers\":true", "\"user\":\"s\"", "\"pass\":\"s\"");
    }

    @Test
    void shouldShowEachRequestWithItsSenderAndAnswerItOnce() {
        int requests = system.listen("$JS.API.>");
        int audits = app.listen("$JS.EVENT.ADVISORY.API");

        app.ask("$JS.API.STREAM.NAMES", "{}", "Nats-Request-Info: {\"acc\":\"B\"}");
        app.api("INFO", "");

        JetStreamWire.Message first = system.next(requests);
        assertThat(first.subject()).isEqualTo("$JS.API.STREAM.NAMES");
        assertThat(first.payload()).isEqualTo("{}");
        assertThat(first.headers())
                .contains("Nats-Request-Info: {", "\"user\":\"a\"", "\"acc\":\"A\"")
                .doesNotContain("\"B\"");
        assertThat(system.next(requests).subject()).isEqualTo("$JS.API.INFO");
        assertThat(app.next(audits).json().at("/client/acc").asString()).isEqualTo("A");
        assertThat(app.next(audits).json().path("subject").asString()).isEqualTo("$JS.API.INFO");
    }

    @Test
    void shouldNameTheAccountOfAnAbandonedBatch() {
        app.stream("S", "'allow_atomic':true");
        int own = app.listen("$JS.EVENT.ADVISORY.STREAM.BATCH_ABANDONED.S");
        int ofAll = system.listen("$JS.EVENT.ADVISORY.STREAM.BATCH_ABANDONED.S");

        app.ask("S.a", "", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 1");
        app.ask("S.a", "", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 3");

        assertThat(app.next(own).json().has("account")).isFalse();
        assertThat(system.next(ofAll).json().path("account").asString()).isEqualTo("A");
    }
}
