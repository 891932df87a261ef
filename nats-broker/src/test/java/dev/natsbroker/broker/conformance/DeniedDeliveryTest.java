package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer whose receiver is denied the second of three messages. nats-server delivers all three to an inbox. */
class DeniedDeliveryTest extends JetStreamConformance {
    private final WarningLog log = new WarningLog();

    @Override
    TestServer start(String conf) {
        return EmbeddedServer.start(conf, log);
    }

    @Override
    String[] conf() {
        return new String[] {
            "no_auth_user: admin",
            "authorization { users: [ { user: admin, password: p },",
            "  { user: shop, password: p, permissions: { subscribe: { deny: \"S.secret\" } } } ] }"
        };
    }

    @BeforeEach
    void fill() {
        js.stream("S", "'retention':'interest'");
    }

    @AfterEach
    void delete() {
        js.api("STREAM.DELETE.S", "");
    }

    private JetStreamWire shop() {
        return new JetStreamWire(server.port(), "shop", "p");
    }

    private void publish() {
        js.publish("S.a", "1");
        js.publish("S.secret", "2");
        js.publish("S.a", "3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"explicit", "all", "none"})
    void shouldPassItInAPullAndKeepItForAnotherReader(String policy) {
        js.consumer("S", policy, "'max_deliver':1,'ack_policy':'" + policy + "'");
        publish();

        try (JetStreamWire shop = shop()) {
            int pull = shop.pull("S", policy, "{'batch':2,'pack_bytes':65536}");

            assertThat(shop.next(pull).payload()).isEqualTo("1");
            JetStreamWire.Message third = shop.next(pull);
            assertThat(third.payload()).isEqualTo("3");
            assertThat(third.token(6)).isEqualTo("2");
            shop.post(third.reply(), "+ACK");
            int empty = shop.pull("S", policy, "{'no_wait':true}");
            assertThat(shop.next(empty).status()).startsWith("403 Permissions Violation");
            assertThat(shop.next(empty).status()).startsWith("404");
        }
        assertThat(js.stored("S", 2).payload()).isEqualTo("2");
        assertThat(js.info("S", policy).path("num_pending").asInt()).isOne();
        JetStreamWire.Message second = js.fetch("S", policy);
        assertThat(second.payload()).isEqualTo("2");
        js.post(second.reply(), "+ACK");
        until("its removal", () -> js.api("STREAM.MSG.GET.S", "{'seq':2}").contains("10037"));
        assertThat(log.lines)
                .anyMatch(line -> line.contains(policy + "' withholds message 2"))
                .anyMatch(line -> line.contains("\"S.secret\" is not delivered"));
    }

    @Test
    void shouldPassItInAPushAndKeepItForAnotherSubscriber() {
        try (JetStreamWire shop = shop()) {
            int delivered = shop.listen("out");
            js.consumer("S", "C", "'deliver_subject':'out'");
            publish();

            shop.ack(shop.next(delivered), "+ACK");
            assertThat(shop.next(delivered).status()).startsWith("403");
            shop.ack(shop.next(delivered), "+ACK");
            int permitted = js.listen("out");
            server.advance(Duration.ofSeconds(31));

            assertThat(js.next(permitted).payload()).isEqualTo("2");
        }
    }

    @Test
    void shouldGiveItToAnotherRequestThatWaits() {
        js.consumer("S", "C", "");
        try (JetStreamWire shop = shop()) {
            int denied = shop.pull("S", "C", "{'batch':1}");
            shop.info("S", "C");
            int permitted = js.pull("S", "C", "{'batch':1}");
            js.info("S", "C");

            js.publish("S.secret", "1");
            js.publish("S.a", "2");

            assertThat(js.next(permitted).payload()).isEqualTo("1");
            assertThat(shop.next(denied).payload()).isEqualTo("2");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {">", "*.*", "_INBOX.>"})
    void shouldSkipNothingForAMonitorThatIsDenied(String watched) {
        js.consumer("S", "C", "'ack_policy':'none'");
        try (JetStreamWire monitor = shop()) {
            monitor.listen(watched);
            js.raw("PUB $JS.API.CONSUMER.MSG.NEXT.S.C _INBOX.gone 0\r\n\r\n");
            assertThat(js.info("S", "C").path("num_waiting").asInt()).isOne();

            js.publish("S.secret", "1");

            assertThat(js.info("S", "C").path("num_pending").asInt()).isOne();
            assertThat(js.fetch("S", "C").payload()).isEqualTo("1");
        }
    }

    @Test
    void shouldEndARequestThatHasSkippedMany() {
        js.api("CONSUMER.CREATE.S.C", "{'stream_name':'S','config':{'ack_policy':'none'}}");
        for (int i = 0; i < 299; i++) {
            js.post("S.secret", "");
        }
        js.publish("S.secret", "");

        try (JetStreamWire shop = shop()) {
            assertThat(shop.next(shop.pull("S", "C", "{'batch':1}")).status()).startsWith("408");
        }

        assertThat(js.info("S", "C").path("num_pending").asInt()).isEqualTo(300 - 256);
    }

    @Test
    void shouldSayThatDeniedMessagesHaveStoppedTheConsumer() {
        js.consumer("S", "stopped", "'max_ack_pending':2");
        js.publish("S.secret", "1");
        js.publish("S.secret", "2");

        try (JetStreamWire shop = shop()) {
            shop.pull("S", "stopped", "{'batch':1}");

            until(
                    "the warning",
                    () -> log.lines.stream()
                            .anyMatch(line ->
                                    line.contains("stopped' delivers no new messages: its max_ack_pending of 2")));
        }
    }

    @Test
    void shouldCountNoDeniedRedeliveryAlthoughAMonitorSeesIt() {
        js.consumer("S", "C", "'max_deliver':2");
        js.publish("S.secret", "1");
        js.ack(js.fetch("S", "C"), "-NAK");

        try (JetStreamWire shop = shop();
                JetStreamWire monitor = new JetStreamWire(server.port())) {
            monitor.listen(">");
            for (int i = 0; i < 3; i++) {
                assertThat(shop.next(shop.pull("S", "C", "{'no_wait':true}")).status())
                        .startsWith("403");
            }
        }

        assertThat(js.fetch("S", "C").token(4)).isEqualTo("2");
    }

    @Test
    void shouldRemoveWhatIsAcknowledgedBehindAWithheldMessage() {
        js.consumer("S", "C", "'ack_policy':'all'");
        publish();

        try (JetStreamWire shop = shop()) {
            shop.fetch("S", "C");
            shop.ack(shop.fetch("S", "C"), "+ACK");
        }

        assertThat(js.state("S").path("messages").asInt()).isOne();
    }
}
