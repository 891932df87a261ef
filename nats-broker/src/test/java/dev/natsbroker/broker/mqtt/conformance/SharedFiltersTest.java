package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.RECEIVE_MAXIMUM;
import static dev.natsbroker.broker.mqtt.TestProperty.SUBSCRIPTION_ID;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Subscriptions to {@code $share/GROUP/FILTER}. */
class SharedFiltersTest extends MqttWire {

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "0, 0, 1", "1, 1, 0", "1, 1, 1", "0, 1, 0"})
    @Normative(v5 = "4.8.2-3")
    @Tag("full")
    void shouldGiveEachMessageToOneMemberOfEachGroup(int firstQos, int secondQos, int published) {
        publish(V5, message("a", "retained").retain());
        MqttTestClient first = subscriber(V3, "$share/my group/a/#", firstQos);
        MqttTestClient second = worker("$share/my group/a/#", secondQos, 60);
        MqttTestClient otherName = worker("$share/other/a/#", secondQos, 60);
        MqttTestClient otherFilter = worker("$share/my group/a", secondQos, 60);
        List<String> texts = IntStream.range(0, 60).mapToObj(Integer::toString).toList();

        publish(
                V5,
                texts.stream().map(text -> message("a", text).qos(published)).toArray(TestPublish[]::new));

        assertThat(receive(otherName, 60)).extracting(TestPacket::text).isEqualTo(texts);
        assertThat(receive(otherFilter, 60)).extracting(TestPacket::text).isEqualTo(texts);
        Await.until("all messages", () -> first.ping().size() + second.ping().size() >= 60);
        List<TestPacket> ofFirst = drain(first);
        List<TestPacket> ofSecond = drain(second);
        assertThat(ofFirst).isNotEmpty().allMatch(each -> each.qos() == Math.min(firstQos, published));
        assertThat(ofSecond).isNotEmpty().allMatch(each -> each.qos() == Math.min(secondQos, published));
        assertThat(Stream.concat(ofFirst.stream(), ofSecond.stream()))
                .extracting(TestPacket::text)
                .containsExactlyInAnyOrderElementsOf(texts);
    }

    @Test
    void shouldGrantQos1AtMostAndKeepMessagesForAnAbsentMember() {
        MqttTestClient member = connect(V5, kept("id"));
        assertThat(member.subscribe(List.of("$share/g/a"), 2, SUBSCRIPTION_ID.of(3))
                        .code())
                .isEqualTo(1);
        member.disconnect();

        publish(V5, message("a", "x").qos(2));

        TestPacket received = connect(V5, kept("id")).receive();
        assertThat(received.qos()).isEqualTo(1);
        assertThat(received.property(SUBSCRIPTION_ID)).isEqualTo(3);
    }

    @Test
    @Normative(v5 = "4.8.2-6")
    void shouldPassOnWhatALostMemberHasNeitherAcknowledgedNorRejected() {
        MqttTestClient first = subscriber(V5, "$share/g/a", 1);
        publish(
                V5,
                message("a", "rejected").qos(1),
                message("a", "unacknowledged").qos(1));
        List<TestPacket> sent = receive(first, 2);
        MqttTestClient second = subscriber(V5, "$share/g/a", 1);

        first.send(Type.PUBACK, new TestBytes().u16(sent.get(0).id()).u8(0x80));
        drop(first);

        assertThat(second.receive().text()).isEqualTo("unacknowledged");
        assertThat(drain(second)).isEmpty();
    }

    @Test
    void shouldEndAGroupWithItsLastMember() {
        subscriber(V5, "$share/g/a", 1).unsubscribe("$share/g/a");
        publish(V5, message("a", "for nobody").qos(1));

        MqttTestClient member = subscriber(V5, "$share/g/a", 1);
        publish(V5, message("a", "new").qos(1));

        assertThat(member.receive().text()).isEqualTo("new");
    }

    private MqttTestClient worker(String filter, int qos, int receiveMaximum) {
        return subscribed(connect(V5, clean("").with(RECEIVE_MAXIMUM, receiveMaximum)), filter, qos);
    }
}
