package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reload applies {@code feature_flags} at once, also to consumers that exist. */
@Tag("full")
class FeatureFlagsReloadTest {
    private static final String SCOPE = "_." + ShortHash.of("$G");

    private final WarningLog log = new WarningLog();
    private final String conf;

    @AutoClose
    private final EmbeddedServer server;

    @AutoClose
    private final JetStreamWire js;

    FeatureFlagsReloadTest(@TempDir Path folder) {
        conf = "jetstream { store_dir: '" + folder + "' }\nfeature_flags { %s }";
        server = EmbeddedServer.start(conf.formatted(""), log);
        js = new JetStreamWire(server);
        js.stream("S", "");
    }

    private JetStreamWire.Message deliver() {
        js.publish("S.a", "job");
        return js.fetch("S", "c");
    }

    @Test
    void shouldSwitchTheAckSubjectsAndTakeAcksOfBothForms() {
        js.consumer("S", "c", "");
        JetStreamWire.Message first = deliver();

        server.reload(conf.formatted("js_ack_fc_v2: true"));
        JetStreamWire.Message second = deliver();
        js.ack(first, "+ACK");
        server.reload(conf.formatted(""));
        js.ack(second, "+ACK");

        assertThat(second.reply()).startsWith("$JS.ACK." + SCOPE + ".S.c.");
        assertThat(js.info("S", "c").path("num_ack_pending").asInt()).isZero();
        assertThat(deliver().reply()).startsWith("$JS.ACK.S.c.");
    }

    @Test
    void shouldSwitchTheFlowControlSubjectsAndHearTheirReplies() {
        int pushed = js.listen("to");
        js.consumer(
                "S", "p", "'deliver_subject':'to','ack_policy':'none','flow_control':true,'idle_heartbeat':5000000000");

        server.reload(conf.formatted("js_ack_fc_v2: true"));
        for (int i = 0; i < 6; i++) {
            js.publish("S.a", "x".repeat(600_000));
        }

        int requests = 0;
        for (int delivered = 0; delivered < 6; ) { // more than a window, so a reply must have been heard
            JetStreamWire.Message next = js.next(pushed);
            if (next.status().isEmpty()) {
                delivered++;
            } else {
                assertThat(next.reply()).startsWith("$JS.FC." + SCOPE + ".S.p.");
                js.post(next.reply(), "");
                requests++;
            }
        }
        assertThat(requests).isPositive();
    }

    @Test
    void shouldWarnOfAFlagWithoutEffect() {
        server.reload(conf.formatted("js_ack_fc_v3: true"));

        assertThat(log.lines).anyMatch(line -> line.endsWith("Feature flags without effect: js_ack_fc_v3"));
    }
}
