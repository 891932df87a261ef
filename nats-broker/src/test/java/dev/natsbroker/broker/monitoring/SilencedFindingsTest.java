package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Findings that the metadata of a stream or consumer silences. */
@Tag("full")
class SilencedFindingsTest extends ConsumerScenarioFixture {

    private static final String SILENCE = ",'metadata':{'broker.silence.consumer_missed':'it is a cache'}";

    private void overflow() {
        server.stream("S", ",'max_msgs':1");
        server.consumer("");
        server.consumer("S", "D", "");
        server.publish("S", 2);
        server.expectRemedy("doctor --silence consumer_missed", "problem consumer_missed", "problem consumer_missed");
    }

    @Test
    void shouldSilenceOneKindForOneConsumer() {
        overflow();

        server.consumer(SILENCE);

        assertThat(server.expect("problem consumer_missed").path("consumer").asString())
                .isEqualTo("D");
        server.pass(6);
        server.expect("problem consumer_missed", "problem consumer_no_client", "problem consumer_no_client");
    }

    @Test
    void shouldShowWhatAStreamSilencesAndLeaveItOutOfStatusAndMeters() {
        overflow();

        server.update("S", ",'max_msgs':1" + SILENCE);
        server.restartOn(disk);

        JsonNode page = server.broker().json("/findingsz");
        assertThat(page.path("status").asString()).isEqualTo("ok");
        assertThat(page.path("total").asInt()).isZero();
        assertThat(page.path("silenced").findValuesAsString("reason"))
                .containsExactly("it is a cache", "it is a cache");
        assertThat(page.at("/silenced/0/title").asString()).isEqualTo("Consumer C of S has missed 1 message");
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (BrokerMeters meters = new BrokerMeters(server.broker().view())) {
            meters.bindTo(registry);
            assertThat(registry.get("nats.broker.findings").gauges()).allMatch(gauge -> gauge.value() == 0);
        }
    }

    @Test
    void shouldSilenceAStreamThatIsMeantToBeFull() {
        String full = ",'max_msgs':1,'discard':'new'";
        server.stream("S", full);
        server.publish("S", 1);
        server.expectRemedy("doctor --silence stream_limit", "problem stream_limit");

        server.update("S", full + SILENCE.replace("consumer_missed", "stream_limit"));
        server.expectHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer_mised", "stream_limit", "disk_space", ""})
    void shouldFindAKeyThatSilencesNothing(String kind) {
        server.jobs(0, SILENCE.replace("consumer_missed", kind));
        server.expectRemedy(" consumer_missed,", "warning silence_unknown");

        server.consumer(SILENCE);
        server.expectHealthy();
    }

    @Test
    void shouldRejectASilenceWithoutAReason() {
        assertThat(server.ask("$JS.API.STREAM.CREATE.S", "{'name':'S'" + SILENCE.replace("it is a cache", " ") + "}")
                        .toString())
                .contains("must say why the finding is silenced");
    }
}
