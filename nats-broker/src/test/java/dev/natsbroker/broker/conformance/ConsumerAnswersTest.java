package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Details of what nats-server 2.15.1 says of consumers. */
class ConsumerAnswersTest extends JetStreamConformance {

    @Test
    void shouldShowANewPushConsumerAsItWasBeforeItsFirstDelivery() {
        js.stream("NEW", "'storage':'file'");
        js.publish("NEW.a", "1");
        js.listen("toNew");

        JsonNode created = js.consumer("NEW", "c", "'deliver_subject':'toNew'");

        assertThat(created.path("num_pending").asInt()).isOne();
        assertThat(created.at("/delivered/consumer_seq").asInt()).isZero();
    }

    @Test
    void shouldAnnounceThePauseOfAConsumerThatIsCreatedPaused() {
        js.stream("PAUSED", "");
        int advisories = js.listen("$JS.EVENT.ADVISORY.CONSUMER.PAUSE.PAUSED.c");

        js.consumer("PAUSED", "c", "'pause_until':'2100-01-01T00:00:00Z'");

        assertThat(js.next(advisories).json().path("paused").asBoolean()).isTrue();
    }

    @Test
    void shouldRejectToUnpinAGroupWithAnInvalidName() {
        js.stream("PINNED", "");
        js.consumer("PINNED", "c", "'priority_policy':'pinned_client','priority_groups':['A']");

        JsonNode answer = js.apiJson("CONSUMER.UNPIN.PINNED.c", "{'group':'a b'}");

        assertThat(answer.at("/error/err_code").asInt()).isEqualTo(10162);
    }

    @Test
    void shouldKeepTheFloorBelowWhatWasGivenUpWhileOthersArePending() {
        js.stream("GAP", "");
        js.consumer("GAP", "c", "'max_deliver':1");
        List.of("1", "2", "3").forEach(payload -> js.publish("GAP.a", payload));
        js.ack(js.fetch("GAP", "c"), "-NAK");
        JetStreamWire.Message second = js.fetch("GAP", "c");
        JetStreamWire.Message third = js.fetch("GAP", "c");

        js.ack(second, "+ACK");
        assertThat(js.info("GAP", "c").at("/ack_floor/stream_seq").asInt()).isZero();

        js.ack(third, "+ACK");
        assertThat(js.info("GAP", "c").at("/ack_floor/stream_seq").asInt()).isEqualTo(3);
    }
}
