package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Consumers: creation, filters, pushing, and life. */
class JetStreamConsumerTest extends JetStreamConformance {
    private static final String WINDOW_HALF = "x".repeat(600_000);

    private String rejection(String stream, String fields) {
        JsonNode error = js.apiJson(
                        "CONSUMER.CREATE." + stream + ".C",
                        "{'stream_name':'" + stream + "','config':{'durable_name':'C','ack_policy':'explicit'," + fields
                                + "}}")
                .path("error");
        return error.path("err_code").asInt() + " " + error.path("description").asString();
    }

    @Test
    void shouldStallWhenFlowControlIsNeverAnswered() {
        // given
        js.stream("C63", "");
        int delivered = js.listen("deliver.C63");
        js.consumer(
                "C63",
                "C",
                "'ack_policy':'none','deliver_subject':'deliver.C63','flow_control':true,'idle_heartbeat':1000000000");

        // when: more than the window of 2 MiB
        for (int i = 0; i < 6; i++) {
            js.publish("C63.a", WINDOW_HALF);
        }
        int messages = 0;
        String flow = "";
        JetStreamWire.Message message = js.next(delivered);
        while (!message.status().equals("100 Idle Heartbeat")) {
            if (message.status().isEmpty()) {
                messages++;
            } else {
                flow = message.reply();
            }
            server.advance(messages == 4 ? Duration.ofMillis(1100) : Duration.ZERO);
            message = js.next(delivered);
        }
        js.post(flow, "");

        // then
        assertThat(messages).isEqualTo(4);
        assertThat(flow).startsWith("$JS.FC.C63.C.");
        assertThat(message.headers()).contains("Nats-Consumer-Stalled: " + flow + "\r\n");
        assertThat(js.next(delivered).sequence()).isEqualTo("5");
    }

    @Test
    void shouldCreateAPushConsumerBeforeAnybodyListens() {
        // given
        js.stream("C64", "");
        js.publish("C64.a", "x");
        js.consumer("C64", "C", "'deliver_subject':'deliver.C64'");
        boolean boundBefore = js.info("C64", "C").path("push_bound").asBoolean();

        // when
        int delivered = js.listen("deliver.C64");
        until("bound", () -> js.info("C64", "C").path("push_bound").asBoolean());

        // then
        assertThat(boundBefore).isFalse();
        assertThat(js.next(delivered).payload()).isEqualTo("x");
    }

    @Test
    void shouldWantAFilterForTheLastPerSubject() {
        // given
        js.stream("C66", "");

        // when
        String without = rejection("C66", "'deliver_policy':'last_per_subject'");
        JsonNode with = js.consumer("C66", "C", "'deliver_policy':'last_per_subject','filter_subject':'>'");

        // then
        assertThat(without)
                .startsWith("10094 ")
                .endsWith("deliver last per subject, but optional filter subject is not set");
        assertThat(with.path("config").path("filter_subject").asString()).isEqualTo(">");
    }

    @Test
    void shouldTakeTheSameFilterTwiceForAnOverlap() {
        // given
        js.stream("C67", "");

        // when
        String same = rejection("C67", "'filter_subjects':['C67.a','C67.a']");
        String other = rejection("C67", "'filter_subjects':['C67.a','C67.b']");

        // then
        assertThat(same).isEqualTo("10138 consumer subject filters cannot overlap");
        assertThat(other).isEqualTo("0 ");
    }

    @Test
    void shouldAcceptFiltersOutsideTheStream() {
        // given
        js.stream("C68", "");
        js.publish("C68.a", "x");

        // when
        JsonNode created = js.consumer("C68", "C", "'filter_subject':'elsewhere.>'");

        // then
        assertThat(created.path("config").path("filter_subject").asString()).isEqualTo("elsewhere.>");
        assertThat(created.path("num_pending").asInt()).isZero();
    }

    @Test
    void shouldChangeThePauseByItsOwnRequestOnly() {
        // given
        js.stream("C69", "");
        String until = "2099-01-01T00:00:00Z";
        js.consumer("C69", "C", "");

        // when
        JsonNode updated = js.consumer("C69", "C", "'pause_until':'" + until + '\'');
        String paused = js.api("CONSUMER.PAUSE.C69.C", "{'pause_until':'" + until + "'}");
        JsonNode updatedAgain = js.consumer("C69", "C", "'description':'d'");
        JsonNode created = js.consumer("C69", "D", "'pause_until':'" + until + '\'');

        // then
        assertThat(updated.path("config").has("pause_until")).isFalse();
        assertThat(updated.path("paused").asBoolean()).isFalse();
        assertThat(paused).contains("\"paused\":true,\"pause_until\":\"" + until + '"');
        assertThat(updatedAgain.path("config").path("pause_until").asString()).isEqualTo(until);
        assertThat(updatedAgain.path("paused").asBoolean()).isTrue();
        assertThat(created.path("paused").asBoolean()).isTrue();
    }

    @Test
    void shouldAcceptAcksWithElevenTokens() {
        // given
        js.stream("D76", "");
        js.publish("D76.a", "x");
        js.publish("D76.a", "y");
        js.consumer("D76", "C", "");
        JetStreamWire.Message first = js.fetch("D76", "C");
        JetStreamWire.Message second = js.fetch("D76", "C");

        // when
        JetStreamWire.Message eleven = js.ask(withScope(first), "+ACK");
        JetStreamWire.Message twelve = js.ask(withScope(second) + ".more", "+ACK");

        // then
        assertThat(eleven.payload()).isEmpty();
        assertThat(eleven.headers()).isEmpty();
        assertThat(twelve.headers()).isEmpty();
        assertThat(js.info("D76", "C").path("num_ack_pending").asInt()).isZero();
    }

    @Test
    void shouldIgnoreAnAckForAnotherDomain() {
        // given
        js.stream("D77", "");
        js.publish("D77.a", "x");
        js.consumer("D77", "C", "");
        String subject = withScope(js.fetch("D77", "C"));

        // when
        js.post(subject.replace("._.", ".edge."), "+ACK");
        js.ask(subject, "+WPI");

        // then
        assertThat(js.info("D77", "C").path("num_ack_pending").asInt()).isOne();
    }

    /** The subject as servers write it whose {@code js_ack_fc_v2} is on: with the domain and the account's hash. */
    private static String withScope(JetStreamWire.Message message) {
        return "$JS.ACK._." + ShortHash.of("$G") + message.reply().substring("$JS.ACK".length());
    }

    @Test
    void shouldDeleteIdleEphemeralsAfterTheirThreshold() {
        // given
        js.stream("C80", "");
        int deleted = js.listen("$JS.EVENT.ADVISORY.CONSUMER.DELETED.C80.*");
        String config = "{'stream_name':'C80','config':{'name':'%s','ack_policy':'explicit',"
                + "'inactive_threshold':1000000000%s}}";
        js.api("CONSUMER.CREATE.C80.PULL", config.formatted("PULL", ""));
        js.api("CONSUMER.CREATE.C80.PUSH", config.formatted("PUSH", ",'deliver_subject':'nobody.listens'"));

        // when
        if (server.hasManualClock()) {
            server.advance(Duration.ofMillis(900));
            js.expectNothing(deleted, "C80");
        }
        server.advance(Duration.ofMillis(200));
        JetStreamWire.Message push = js.next(deleted);
        server.advance(Duration.ofSeconds(1));
        JetStreamWire.Message pull = js.next(deleted);

        // then
        assertThat(push.subject()).endsWith(".PUSH");
        assertThat(pull.subject()).endsWith(".PULL");
        assertThat(js.api("CONSUMER.NAMES.C80", "")).contains("\"total\":0");
    }

    private List<JetStreamWire.Message> retryTheFirstOfThree(String stream) {
        assumeFalse(TestServer.isReference(), "nats-server before 2.15.3 ignores the other two from then on");
        js.stream(stream, "");
        js.consumer(stream, "C", "'ack_policy':'all'");
        List<JetStreamWire.Message> delivered = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            js.publish(stream + ".a", "x");
            delivered.add(js.fetch(stream, "C"));
        }
        js.ack(delivered.getFirst(), "-NAK");
        js.ack(js.fetch(stream, "C"), "");
        return delivered;
    }

    @Test
    void shouldCountAnAckOfAllAfterARetry() {
        List<JetStreamWire.Message> delivered = retryTheFirstOfThree("ALL1");

        js.ack(delivered.getLast(), "");

        JsonNode info = js.info("ALL1", "C");
        assertThat(info.path("num_ack_pending").asInt()).isZero();
        assertThat(info.at("/ack_floor/consumer_seq").asInt()).isEqualTo(4);
        assertThat(info.at("/ack_floor/stream_seq").asInt()).isEqualTo(3);
    }

    @Test
    void shouldCountANakAfterTheAckOfARetryUnderPolicyAll() {
        List<JetStreamWire.Message> delivered = retryTheFirstOfThree("ALL2");
        js.publish("ALL2.a", "later");

        js.ack(delivered.getLast(), "-NAK");

        assertThat(js.fetch("ALL2", "C").sequence()).isEqualTo("3");
        assertThat(js.info("ALL2", "C").at("/ack_floor/consumer_seq").asInt()).isOne();
    }

    @Test
    void shouldDeliverTheLastOfEachSubjectAfterAReset() {
        assumeFalse(TestServer.isReference(), "nats-server 2.15.1 delivers outdated values");
        js.stream("LAST", "");
        List.of("a", "a", "b", "b", "c", "c").forEach(key -> js.publish("LAST." + key, "x"));
        js.consumer("LAST", "C", "'deliver_policy':'last_per_subject','filter_subject':'LAST.*'");
        js.ack(js.fetch("LAST", "C"), "");
        js.fetch("LAST", "C");
        js.publish("LAST.b", "x");

        JsonNode reset = js.apiJson("CONSUMER.RESET.LAST.C", "");
        js.publish("LAST.c", "x");

        assertThat(reset.path("num_pending").asInt()).isEqualTo(2);
        assertThat(List.of(js.fetch("LAST", "C"), js.fetch("LAST", "C"), js.fetch("LAST", "C")))
                .extracting(JetStreamWire.Message::sequence)
                .containsExactly("6", "7", "8");
    }

    @Test
    void shouldTakeAHeartbeatOfUpToAMinuteWithAcksByFlowControl() {
        assumeFalse(TestServer.isReference(), "nats-server 2.15.1 sets one second");
        js.stream("BEAT", "");
        String flow = "'ack_policy':'flow_control','deliver_subject':'deliver.BEAT'";

        assertThat(js.consumer("BEAT", "A", flow).at("/config/idle_heartbeat").asLong())
                .isEqualTo(1_000_000_000L);
        assertThat(js.consumer("BEAT", "B", flow + ",'idle_heartbeat':60000000000")
                        .at("/config/idle_heartbeat")
                        .asLong())
                .isEqualTo(60_000_000_000L);
        assertThat(rejection("BEAT", flow + ",'idle_heartbeat':61000000000"))
                .startsWith("10052 flow control ack policy heartbeat needs to be between 1s and 1m0s")
                .contains("1m1s");
        assertThat(rejection("BEAT", flow + ",'idle_heartbeat':999000000"))
                .startsWith("10052 ")
                .contains("999ms");
    }
}
