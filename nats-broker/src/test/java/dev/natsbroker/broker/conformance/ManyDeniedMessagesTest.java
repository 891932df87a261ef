package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.findings.FindingKind;
import dev.natsbroker.broker.monitoring.findings.FindingSeverity;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader is denied more messages than a consumer withholds. */
class ManyDeniedMessagesTest extends RefusalFixture {
    private JetStreamWire admin;
    private JetStreamWire report;

    private void create(String retention, String consumer) {
        start("", """
                authorization { users: [{user: admin, password: p},
                  {user: report, password: p, permissions: {subscribe: {deny: "S.secret.*"}}}] }""");
        admin = nats("admin");
        report = keep(new JetStreamWire(server.port(), "report", "p"));
        admin.stream("S", "'retention':'" + retention + "'");
        admin.consumer("S", "C", consumer);
    }

    private void publishSecretsAndOneOther(int count) {
        admin.raw("PUB S.secret.a 0\r\n\r\nPUB S.secret.b 0\r\n\r\n".repeat(count / 2));
        admin.publish("S.open", "open");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'ack_policy':'none'", "'ack_policy':'all'", "'max_deliver':3"})
    void shouldGoOnForItsOnlyReader(String consumer) {
        create("limits", consumer);
        publishSecretsAndOneOther(2_100);

        assertThat(report.fetch("S", "C").payload()).isEqualTo("open");
        assertThat(admin.state("S").path("messages").asInt()).isEqualTo(2_101);
    }

    @Test
    void shouldGoOnForItsOnlySubscriber() {
        create("limits", "'ack_policy':'none','deliver_subject':'out'");
        int out = report.listen("out");
        publishSecretsAndOneOther(2_100);

        assertThat(report.next(out).status()).startsWith("403");
        assertThat(report.next(out).payload()).isEqualTo("open");
    }

    @Test
    void shouldGiveOtherReadersTheAckWaitIfItsLimitIsLow() {
        create("limits", "'ack_policy':'all','max_ack_pending':2");
        publishSecretsAndOneOther(10);
        int pull = pullUntilWithheld(2);

        server.advance(Duration.ofSeconds(31));

        assertThat(report.next(pull).payload()).isEqualTo("open");
    }

    @ParameterizedTest
    @CsvSource({"interest,none", "workqueue,explicit", "limits,explicit"})
    void shouldStandForJobs(String retention, String ackPolicy) {
        create(retention, "'ack_policy':'" + ackPolicy + "'");

        expectToStandAt(1);
    }

    @Test
    void shouldStandForAReaderThatHasHadTheSubject() {
        create("limits", "'ack_policy':'none'");
        admin.publish("S.secret.a", "");
        admin.fetch("S", "C");

        expectToStandAt(2);
    }

    @Test
    void shouldStandForAReaderThatHasTakenAWithheldMessage() {
        create("limits", "'ack_policy':'none'");
        admin.publish("S.secret.other", "");
        pullUntilWithheld(1);
        admin.fetch("S", "C");

        expectToStandAt(2);
    }

    private int pullUntilWithheld(int count) {
        int pull = report.pull("S", "C", "{'batch':1}");
        Await.until(
                "withheld messages",
                () -> report.info("S", "C").path("num_deferred").asInt(0) == count);
        return pull;
    }

    private void expectToStandAt(int sequence) {
        publishSecretsAndOneOther(1_100);
        pullUntilWithheld(1_000);

        Await.until("the problem", () -> {
            server.advance(Duration.ofSeconds(6));
            report.info("S", "C");
            admin.info("S", "C");
            return standsAsAProblem();
        });

        assertThat(admin.fetch("S", "C").token(5)).isEqualTo(Integer.toString(sequence));
        assertThat(standsAsAProblem()).isFalse();
    }

    private boolean standsAsAProblem() {
        return findingsOf("").stream()
                .anyMatch(each ->
                        each.kind() == FindingKind.CONSUMER_STALLED && each.severity() == FindingSeverity.PROBLEM);
    }
}
