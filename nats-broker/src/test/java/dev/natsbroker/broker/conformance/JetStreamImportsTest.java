package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Consumers that an account shares with another one. */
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
        return new JetStreamWire(
                server, "\"user\":\"guest\"", "\"pass\":\"p\"", "\"headers\":true", "\"no_responders\":true");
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

    private void pullAndLeave(JetStreamWire guest) {
        int gone = guest.request("next", "{\"batch\":3,\"expires\":60000000000}");
        Await.until("it waits", () -> waiting() == 1);
        guest.unlisten(gone);
        guest.expectNothing(guest.listen("unused")); // the server has read UNSUB now
    }

    private int waiting() {
        return js.info("C76", "C").path("num_waiting").asInt();
    }
}
