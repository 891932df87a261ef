package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.monitoring.refusals.Counted.assertCounted;
import static dev.natsbroker.broker.refusal.RefusalCause.CLIENT_REPLACED;
import static dev.natsbroker.broker.refusal.RefusalCause.NO_RESPONDERS;
import static dev.natsbroker.broker.refusal.RefusalCause.REQUEST_DECLINED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.findings.Finding;
import dev.natsbroker.broker.monitoring.findings.FindingKind;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is normal once becomes a finding when it goes on, and ends as one when it has stopped. */
@Tag("full")
class RefusalRatesTest extends RefusalFixture {

    private void eachSecond(int seconds, int times, Runnable action) {
        repeat(seconds, () -> {
            server.advance(Duration.ofSeconds(1));
            repeat(times, action);
        });
    }

    @Test
    void shouldFindAThousandPublishesToAStreamThatIsGone() {
        start("");
        JetStreamWire wire = jetStream();

        repeat(1_000, () -> wire.ask("orders", ""));

        Finding finding = expectFinding(assertCounted(refusals(), NO_RESPONDERS), FindingKind.MESSAGES_REFUSED);
        assertThat(finding.cause()).contains("orders");
        server.advance(Duration.ofMinutes(1));
        wire.ask("orders", "");
        expectHealthy();
    }

    @Test
    void shouldFindASlowPublisherThatGoesOnButNotTheGapOfADeployment() {
        start("");
        JetStreamWire wire = jetStream();
        eachSecond(10, 20, () -> wire.ask("orders", ""));
        expectHealthy();

        eachSecond(50, 1, () -> wire.ask("orders", ""));

        expectFinding(assertCounted(refusals(), NO_RESPONDERS), FindingKind.MESSAGES_REFUSED);
    }

    @Test
    void shouldFindABusyLoopOfQuestionsButNoPolling() {
        start("");
        JetStreamWire wire = jetStream();
        eachSecond(60, 1, () -> wire.ask("$JS.API.STREAM.INFO.ABSENT", ""));
        expectHealthy();

        repeat(6_000, () -> wire.ask("$JS.API.STREAM.INFO.ABSENT", ""));

        expectFinding(assertCounted(refusals(), REQUEST_DECLINED), FindingKind.REQUESTS_REFUSED);
    }

    @Test
    void shouldFindTwoDevicesThatReplaceEachOtherButNotAFleetThatReconnects() {
        start("");
        repeat(2, () -> IntStream.range(0, 12).forEach(device -> connect("device" + device, "a")));
        expectHealthy();

        eachSecond(12, 1, () -> connect("twin", "a"));

        Finding finding = expectFinding(assertCounted(refusals(), CLIENT_REPLACED), FindingKind.CONNECTIONS_REFUSED);
        assertThat(finding.cause()).contains("twin").doesNotContain("device1");
    }
}
