package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Consumers, or its whole API, that an account shares with another one. */
class JetStreamImportsTest extends JetStreamConformance {
    @Override
    String[] conf() {
        return new String[] {
            "accounts {",
            "  OWN {",
            "    jetstream: enabled",
            "    users: [ { user: own, password: p } ]",
            "    exports: [ { service: \"$JS.API.CONSUMER.MSG.NEXT.C76.C\", response_type: stream },",
            "      { service: \"$JS.ACK.C76.C.>\" }, { stream: \"deliver.C76\" }, { service: \"$JS.FC.C76.>\" } ]",
            "  }",
            "  MANAGED {",
            "    jetstream: enabled",
            "    users: [ { user: managed, password: p } ]",
            "    exports: [ { service: \"$JS.API.>\", response_type: stream } ]",
            "  }",
            "  ADMIN {",
            "    jetstream: enabled",
            "    users: [ { user: admin, password: p } ]",
            "    imports: [ { service: { account: MANAGED, subject: \"$JS.API.>\" }, to: \"managed.API.>\" } ]",
            "  }",
            "  GUEST {",
            "    users: [ { user: guest, password: p } ]",
            "    imports: [ { service: { account: OWN, subject: \"$JS.API.CONSUMER.MSG.NEXT.C76.C\" }, to: next },",
            "      { service: { account: OWN, subject: \"$JS.ACK.C76.C.>\" } },",
            "      { service: { account: OWN, subject: \"$JS.FC.C76.>\" } },",
            "      { stream: { account: OWN, subject: \"deliver.C76\" } } ]",
            "  }",
            "}",
            "no_auth_user: own"
        };
    }

    private void createConsumer() {
        js.api("STREAM.DELETE.C76", "");
        js.stream("C76", "");
        js.consumer("C76", "C", "\"max_waiting\":1");
    }

    private JetStreamWire guest() {
        return login("guest");
    }

    private JetStreamWire login(String user) {
        return new JetStreamWire(
                server, "\"user\":\"" + user + "\"", "\"pass\":\"p\"", "\"headers\":true", "\"no_responders\":true");
    }

    @Test
    void shouldPullAndAcknowledgeFromAnotherAccount() {
        // given
        createConsumer();
        js.publish("C76.a", "x");
        js.publish("C76.a", "y");
        try (JetStreamWire guest = guest()) {
            // when
            JetStreamWire.Message first = guest.ask("next", "1");
            guest.ack(first, "+ACK");
            JetStreamWire.Message second = guest.ask("next", "1");
            guest.post(second.reply(), "+ACK");

            // then
            assertThat(first.payload()).isEqualTo("x");
            assertThat(first.reply()).startsWith("$JS.ACK.C76.C.1.1.1.");
            assertThat(second.payload()).isEqualTo("y");
            Await.until(
                    "both are acknowledged",
                    () -> js.info("C76", "C").path("num_ack_pending").asInt() == 0
                            && js.info("C76", "C")
                                            .path("ack_floor")
                                            .path("stream_seq")
                                            .asInt()
                                    == 2);
        }
    }

    @Test
    void shouldGiveUpRequestsOfClientsThatHaveGoneFromAnotherAccount() {
        // given
        createConsumer();
        try (JetStreamWire guest = guest()) {
            String request = "{\"batch\":1,\"expires\":60000000000}";
            int gone = guest.request("next", request);
            Await.until("it waits", () -> waiting() == 1);
            guest.unlisten(gone);
            guest.expectNothing(gone);

            // when
            js.publish("C76.a", "x");

            // then
            Await.until("the request is given up", () -> waiting() == 0);
            assertThat(guest.ask("next", "1").reply()).startsWith("$JS.ACK.C76.C.1.1.1.");
        }
    }

    @Test
    void shouldSayThatInterestHasExpiredInPlaceOfADelivery() {
        // given
        createConsumer();
        int responses = js.listen("_R_.>");
        try (JetStreamWire guest = guest()) {
            pullAndLeave(guest);

            // when
            js.publish("C76.a", "x");

            // then
            assertThat(js.next(responses).headers())
                    .contains("NATS/1.0 408 Interest Expired", "Nats-Pending-Messages: 3", "Nats-Pending-Bytes: 0");
            js.unlisten(responses);
            assertThat(guest.ask("next", "1").reply()).startsWith("$JS.ACK.C76.C.1.1.1.");
        }
    }

    @Test
    void shouldNotCountRequestsOfClientsThatHaveGoneFromAnotherAccount() {
        createConsumer();
        int responses = js.listen("_R_.>");
        try (JetStreamWire guest = guest()) {
            pullAndLeave(guest);

            assertThat(waiting()).isZero();
            js.expectNothing(responses);
            js.unlisten(responses);
        }
    }

    @Test
    void shouldPushMoreOnceAnotherAccountHasAnsweredFlowControl() {
        // given: more than the window of 2 MiB
        js.api("STREAM.DELETE.C76", "");
        js.stream("C76", "");
        for (int i = 0; i < 5; i++) {
            js.publish("C76.a", "x".repeat(600_000));
        }
        try (JetStreamWire guest = guest()) {
            int delivered = guest.listen("deliver.C76");
            guest.expectNothing(delivered);
            js.consumer("C76", "C", "'deliver_subject':'deliver.C76','flow_control':true,'idle_heartbeat':60000000000");
            List<JetStreamWire.Message> controls = Stream.generate(() -> guest.next(delivered))
                    .limit(5) // four messages and the request among them
                    .filter(message -> message.status().equals("100 FlowControl Request"))
                    .toList();
            assertThat(controls).hasSize(1);
            assertThat(controls.get(0).reply()).startsWith("$JS.FC.C76.C.");
            assertThat(js.info("C76", "C").path("num_pending").asInt()).isOne();
            guest.expectNothing(delivered);

            // when
            guest.post(controls.get(0).reply(), "");

            // then
            assertThat(guest.next(delivered).reply()).startsWith("$JS.ACK.C76.C.1.5.5.");
        }
    }

    @Test
    void shouldManageTheStreamsOfAnotherAccountUnderAPrefix() {
        try (JetStreamWire admin = login("admin");
                JetStreamWire managed = login("managed")) {
            // when
            JsonNode created = admin.ask("managed.API.STREAM.CREATE.S", "{'name':'S','storage':'memory'}")
                    .json();
            managed.publish("S", "x");
            JsonNode info = admin.ask("managed.API.STREAM.INFO.S", "").json();

            // then
            assertThat(created.at("/config/name").asString()).isEqualTo("S");
            assertThat(info.at("/state/messages").asInt()).isOne();
            assertThat(managed.state("S")).isEqualTo(info.path("state"));
            assertThat(admin.api("STREAM.INFO.S", "")).contains("stream not found");
        }
    }

    private void pullAndLeave(JetStreamWire guest) {
        int gone = guest.request("next", "{\"batch\":3,\"expires\":60000000000}");
        Await.until("it waits", () -> waiting() == 1);
        guest.unlisten(gone);
        guest.expectNothing(gone);
    }

    private int waiting() {
        return js.info("C76", "C").path("num_waiting").asInt();
    }
}
