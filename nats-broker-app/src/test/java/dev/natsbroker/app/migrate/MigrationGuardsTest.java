package dev.natsbroker.app.migrate;

import static dev.natsbroker.app.migrate.TestSystem.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.jetstream.engine.MigrationStep;
import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What the command and the new server refuse. */
@Tag("full")
class MigrationGuardsTest extends TwoSystems {

    private static final String MARK = ",'metadata':{'broker.migration':'{}'}";

    @Test
    void shouldKeepApplicationsOffACopy() throws Exception {
        old.stream("S", "");

        migrate(0, "--copy");

        assertThat(ours.publish("S.a", "early")).isZero();
        assertThatThrownBy(() -> ours.consumer("S", "C", "")).hasMessageContaining("being migrated");
        assertThatThrownBy(() -> ours.call("STREAM.UPDATE.S", "{'name':'S'}")).hasMessageContaining("being migrated");
    }

    @Test
    void shouldNotWriteToAnOrdinaryStream() throws Exception {
        old.stream("S", "");
        ours.stream("S", "");
        ours.fill("S.a", 1);

        assertThat(migrate(1)).contains("another stream of this name");
        assertThatThrownBy(() -> step("{'step':'Remove','first':9,'bounds':[]}"))
                .hasMessageContaining("not being migrated");
        assertThatThrownBy(() -> ours.call("STREAM.UPDATE.S", "{'name':'S'" + MARK + "}"))
                .hasMessageContaining("can not add");
        assertThatThrownBy(() -> ours.stream("D", ",'deny_delete':true" + MARK)).hasMessageContaining("deny deletes");
        assertThat(ours.info("S").messages()).isEqualTo(1);
    }

    @Test
    void shouldRejectMalformedSteps() {
        ours.stream("S", MARK);

        for (String json : List.of(
                "null",
                "{",
                "{'step':'Other'}",
                "{'step':'Remove','first':1}",
                "{'step':'Begin','created':'x'}",
                "{'step':'Append','after':5,'messages':[],'last':6,'lastTimeNanos':0}",
                "{'step':'Append','after':0,'messages':[null],'last':6,'lastTimeNanos':0}",
                "{'step':'SetConsumers','consumers':[{'archive':'{}','rewind':0}]}")) {
            assertThatThrownBy(() -> step(json)).as(json).hasMessageContaining("restore failed");
        }
        assertThat(ours.info("S").last()).isZero();
    }

    private JsonNode step(String json) {
        return ours.api
                .send(
                        "STREAM.RESTORE.S",
                        new Headers().put(MigrationStep.HEADER, "0/" + json.length()),
                        json.replace('\'', '"').getBytes(StandardCharsets.UTF_8))
                .get();
    }

    @Test
    void shouldReportAnOldStreamThatAClientHasUnfrozen() throws Exception {
        old.stream("S", "");
        migrate(0);

        old.call("STREAM.UPDATE.S", "{'name':'S','subjects':['S.>']}");

        assertThat(migrate(1, "--status")).contains("BOTH accept writes");
    }

    @Test
    void shouldNotFreezeForTooLongAPauseOrBesideAnotherRun() throws Exception {
        old.stream("S", "");
        assertThat(run(1, List.of("--from", old.url, "--to", ours.url, "--max-pause", "1")))
                .contains("the pause would take");

        old.connection
                .createDispatcher(request -> old.connection.publish(request.getReplyTo(), new byte[0]))
                .subscribe("$MIGRATED.by.command");
        old.connection.flush(LIMIT);

        assertThat(migrate(1)).contains("is running in this account");
        assertThat(old.publish("S.a", "first")).isEqualTo(1);
    }

    @Test
    void shouldRefuseWhileAcksLeaveTheNewSystem() throws Exception {
        ours.connection
                .createDispatcher(ack -> ours.connection.publish(ack.getReplyTo(), new byte[0]))
                .subscribe("$JS.ACK.>");
        ours.connection.flush(LIMIT);

        assertThat(migrate(1)).contains("deny_exports");
    }

    @Test
    void shouldRejectWrongArguments() throws Exception {
        assertThat(run(2, List.of("--from", old.url))).contains("--to is required");
        assertThat(migrate(2, "--copy", "--status")).contains("exclude each other");
        assertThat(migrate(2, "--replicas", "6")).contains("from 1 to 5");
        assertThat(migrate(2, "--stream", "--copy")).contains("needs a value");
        assertThat(migrate(1, "--stream", "NONE")).contains("no such stream");
    }

    @Test
    void shouldConnectWithTlsAndADomainOnlyToTheCertifiedHost() throws Exception {
        old.stream("S", "");

        assertThat(migrateOverTls(0, "loopback")).contains("S: moved");
        assertThat(migrateOverTls(1, "other-host")).contains("cannot connect to --to", "subject alternative names");
    }

    private String migrateOverTls(int status, String certificate) throws InterruptedException {
        String pem = "src/test/resources/tls/" + certificate + ".pem"; // self-signed, with its key
        String config = """
                authorization { user: u, password: p }
                tls { cert_file: '%1$s', key_file: '%1$s', ca_file: '%1$s', verify: true, timeout: 60 }
                """.formatted(pem);
        try (NatsBroker broker = TestSystem.broker(folder.resolve(certificate), config)) {
            return run(
                    status,
                    List.of(
                            "--from",
                            old.url,
                            "--to",
                            "tls://u:p@127.0.0.1:" + broker.port(),
                            "--to-domain=D",
                            "--max-pause=60000",
                            "--to-tlsca=" + pem,
                            "--to-tlscert=" + pem,
                            "--to-tlskey=" + pem));
        }
    }
}
