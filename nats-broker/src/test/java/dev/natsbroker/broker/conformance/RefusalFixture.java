package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.findings.Finding;
import dev.natsbroker.broker.monitoring.findings.FindingKind;
import dev.natsbroker.broker.monitoring.findings.Findings;
import dev.natsbroker.broker.monitoring.refusals.RecentRefusals;
import dev.natsbroker.broker.monitoring.refusals.Refusals;
import dev.natsbroker.broker.refusal.Refusal;
import java.util.List;
import java.util.stream.IntStream;

/** A server whose refusals and findings are checked. nats-server has neither, so it is not asked. */
abstract class RefusalFixture extends MqttPortFixture {
    static final String USER = "\"user\":\"a\",\"pass\":\"p\"";
    static final String VIOLATION = "-ERR 'Authorization Violation'\r\n";

    static String user(String more) {
        return "authorization { users: [{user: a, password: p, " + more + "}] }";
    }

    Refusals refusals() {
        return server.broker().view().refusals();
    }

    RawClient client(String... fields) {
        return keep(server.connect(fields)).expectSilenceUntilPong();
    }

    /** Creates the stream S for the subject S. */
    static void createStream(JetStreamWire wire, String fields) {
        wire.stream("S", "'subjects':['S','S.*'],'storage':'file'" + (fields.isEmpty() ? "" : "," + fields));
    }

    JetStreamWire jetStream() {
        return keep(new JetStreamWire(server));
    }

    List<Finding> findingsOf(String account) {
        return new Findings(server.broker().view()).of(account);
    }

    /** Expects one finding, with the remedy of the refusal. */
    Finding expectFinding(Refusal refusal, FindingKind kind) {
        List<Finding> found = findingsOf("");
        assertThat(found)
                .as("after %d refusals", refusals().total(refusal.cause()))
                .extracting(Finding::kind)
                .containsExactly(kind);
        assertThat(found.get(0).remedy()).isEqualTo(refusal.cause().remedy());
        return found.get(0);
    }

    void expectHealthy() {
        assertThat(findingsOf("")).isEmpty();
    }

    /** Lets the refusals grow old. */
    void expectHealthyLater() {
        server.advance(RecentRefusals.PERIOD);
        expectHealthy();
    }

    void repeat(int times, Runnable action) {
        IntStream.range(0, times).forEach(i -> action.run());
    }
}
