package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.AUTHENTICATION_DATA;
import static dev.natsbroker.broker.mqtt.TestProperty.CONTENT_TYPE;
import static dev.natsbroker.broker.mqtt.TestProperty.MAXIMUM_PACKET_SIZE;
import static dev.natsbroker.broker.mqtt.TestProperty.PAYLOAD_FORMAT;
import static dev.natsbroker.broker.mqtt.TestProperty.RECEIVE_MAXIMUM;
import static dev.natsbroker.broker.mqtt.TestProperty.REQUEST_PROBLEM_INFORMATION;
import static dev.natsbroker.broker.mqtt.TestProperty.REQUEST_RESPONSE_INFORMATION;
import static dev.natsbroker.broker.mqtt.TestProperty.RESPONSE_TOPIC;
import static dev.natsbroker.broker.mqtt.TestProperty.SESSION_EXPIRY;
import static dev.natsbroker.broker.mqtt.TestProperty.SUBSCRIPTION_ID;
import static dev.natsbroker.broker.mqtt.TestProperty.TOPIC_ALIAS;
import static dev.natsbroker.broker.mqtt.TestProperty.WILL_DELAY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Packets that the standards forbid, and the reason codes that they get. */
@Tag("full")
class IllegalPacketsTest extends MqttWire {

    private static final int TOPIC_INVALID = 0x90;
    private static final int ALIAS_INVALID = 0x94;

    /** Truncated, overlong, a surrogate, beyond Unicode, NUL. */
    private static final List<byte[]> ILLEGAL_STRINGS = Stream.of("61c3", "c0af", "eda080", "f4908080", "610062")
            .map(MqttWire::hex)
            .toList();

    private final SoftAssertions softly = new SoftAssertions();

    @AfterEach
    void assertOthersAreServed() {
        softly.assertAll();
        assertThat(drain(subscriber(V5, "#", 1))).isEmpty();
    }

    @BothVersions
    @Normative(v3 = "3.1.0-1..2 4.8.0-1", v5 = "3.1.0-1..2 3.14.2-1..2 3.14.4-1..2 4.12.0-7 4.13.1-1")
    void shouldCloseOnAPacketOutOfPlace(int version) {
        rejectFirst(version, message("a", "x").retain().toPacket(version, 0));
        rejectFirst(version, hex("c000"));
        rejectFirst(version, bytes("GET / HTTP/1.1\r\n\r\n"));
        reject(version, clean("again").toPacket(version), PROTOCOL_ERROR);
        reject(version, clean("again").toPacket(version == V3 ? V5 : V3), PROTOCOL_ERROR);
        for (String packet :
                List.of("0000", "2002 0000", "2003 000000", "9004 0001 0000", "b002 0001", "d000", "f000")) {
            reject(version, hex(packet));
        }
    }

    @BothVersions
    @Normative(
            v3 = "2.2.2-1..2 3.6.1-1 3.8.1-1 3.10.1-1 3.14.1-1",
            v5 = "2.1.3-1 3.6.1-1 3.8.1-1 3.10.1-1 3.14.1-1 3.15.1-1")
    void shouldCloseOnReservedFlags(int version) {
        for (String packet : List.of("4102 0001", "5202 0001", "6002 0001", "7802 0001", "c100", "e100")) {
            reject(version, hex(packet), MALFORMED);
        }
        reject(version, hex("f100"));
        reject(version, withId(version).string("a").u8(0).toPacket(0x80), MALFORMED);
        reject(version, withId(version).string("a").toPacket(0xa0), MALFORMED);
        rejectFirst(version, connectHeader(version, 2).string("a").toPacket(0x11));
    }

    @BothVersions
    @Normative(
            v3 = "3.1.2-1 3.1.2-3 3.1.2-9 3.1.2-11 3.1.2-13..15 3.1.2-18..21 3.1.3-3 3.1.4-1 3.2.2-6",
            v5 = "3.1.2-1 3.1.2-3 3.1.2-9 3.1.2-11..13 3.1.2-16..19 3.1.3-3 3.1.4-1")
    void shouldCloseOnAConnectThatContradictsItsFlags(int version) {
        for (int flags : new int[] {0x01, 0x04, 0x08, 0x10, 0x20, 0x80}) {
            rejectFirst(version, clean("a").flags(flags).toPacket(version));
        }
        rejectFirst(version, clean("a").login("user", null).flags(0x40).toPacket(version));
        rejectFirst(version, clean("a").will(message("a", "x").qos(3)).toPacket(version));
        rejectFirst(version, connectHeader(version, 0x02).toPacket(0x10));
        rejectFirst(
                version, connectHeader(version, 0x02).string("a").string("user").toPacket(0x10));
        rejectFirst(
                version,
                connectHeader(version, 0x82)
                        .string("a")
                        .string("user")
                        .string("pw")
                        .toPacket(0x10));
        rejectFirst(
                version,
                new TestBytes()
                        .string("MQTX")
                        .u8(version)
                        .u8(2)
                        .u16(0)
                        .properties(version, new TestBytes())
                        .string("a")
                        .toPacket(0x10));
    }

    @Test
    @Normative(v3 = "3.1.2-22")
    void shouldTakeAPasswordWithoutUserOnlyInVersion5() {
        rejectFirst(V3, clean("a").login(null, "pw").toPacket(V3));
        connect(V5, clean("a").login(null, "pw"));
    }

    @BothVersions
    @Normative(
            v3 = "1.5.3-1..2 3.1.3-4 3.1.3-10..11 3.3.2-1 3.8.3-1 3.10.3-1 4.7.3-2",
            v5 = "1.5.4-1..2 3.1.3-4 3.1.3-8 3.1.3-11..12 3.3.2-1 3.8.3-1 3.10.3-1 4.7.3-2")
    void shouldCloseOnAnIllegalString(int version) {
        for (byte[] string : ILLEGAL_STRINGS) {
            rejectFirst(version, connectHeader(version, 0x02).binary(string).toPacket(0x10));
            rejectFirst(
                    version,
                    connectHeader(version, 0x82).string("a").binary(string).toPacket(0x10));
            rejectFirst(
                    version,
                    connectHeader(version, 0x06)
                            .string("a")
                            .properties(version, new TestBytes())
                            .binary(string)
                            .string("x")
                            .toPacket(0x10));
            reject(version, new TestBytes().binary(string).u8(0).toPacket(0x30), MALFORMED);
            reject(version, withId(version).binary(string).u8(0).toPacket(0x82), MALFORMED);
            reject(version, withId(version).binary(string).toPacket(0xa2), MALFORMED);
        }
    }

    @Test
    @Normative(v5 = "1.5.7-1 3.3.2-13 3.3.2-19")
    void shouldCloseOnAnIllegalStringInAProperty() {
        for (byte[] string : ILLEGAL_STRINGS) {
            reject(V5, publishWith(new TestBytes().u8(0x03).binary(string)), MALFORMED);
            reject(V5, publishWith(new TestBytes().u8(0x08).binary(string)), MALFORMED);
            reject(V5, publishWith(new TestBytes().u8(0x26).binary(string).string("v")), MALFORMED);
            reject(V5, publishWith(new TestBytes().u8(0x26).string("k").binary(string)), MALFORMED);
        }
    }

    @BothVersions
    @Normative(v3 = "2.3.1-1 3.3.1-2 3.3.1-4", v5 = "2.2.1-3 3.3.1-2 3.3.1-4")
    void shouldCloseOnAnIllegalQosOrPacketId(int version) {
        reject(version, message("a", "x").qos(3).toPacket(version, 1), MALFORMED);
        reject(version, message("a", "x").dup().toPacket(version, 0));
        reject(version, message("a", "x").qos(1).toPacket(version, 0));
        reject(version, hex("4002 0000"));
        reject(
                version,
                new TestBytes()
                        .u16(0)
                        .properties(version, new TestBytes())
                        .string("a")
                        .u8(0)
                        .toPacket(0x82));
        reject(
                version,
                new TestBytes()
                        .u16(0)
                        .properties(version, new TestBytes())
                        .string("a")
                        .toPacket(0xa2));
    }

    @BothVersions
    @Normative(v3 = "3.3.2-2 4.7.1-1 4.7.3-1", v5 = "3.3.2-2 4.7.0-1 4.7.3-1")
    void shouldCloseOnAnIllegalTopic(int version) {
        for (String topic : List.of("", "#", "a/+", "a+b", "ü#")) {
            reject(
                    version,
                    message(topic, "x").retain().toPacket(version, 0),
                    MALFORMED,
                    PROTOCOL_ERROR,
                    TOPIC_INVALID);
            rejectFirst(version, clean("a").will(message(topic, "x")).toPacket(version));
        }
    }

    @BothVersions
    @Normative(v3 = "4.7.1-2..3 4.7.3-1", v5 = "4.7.1-1..2 4.7.3-1 4.8.2-1..2")
    void shouldCloseOnAnIllegalFilter(int version) {
        for (String filter : List.of(
                "",
                "a/#/b",
                "a#",
                "#/",
                "a+",
                "+a/b",
                "$share//a",
                "$share/g",
                "$share/g/",
                "$share/+/a",
                "$share/g#/a")) {
            reject(
                    version,
                    withId(version).string("a").u8(0).string(filter).u8(0).toPacket(0x82),
                    MALFORMED);
            reject(version, withId(version).string(filter).toPacket(0xa2), MALFORMED);
        }
    }

    @Test
    void shouldCloseOnAReasonCodeThatThePacketCannotHave() {
        for (String packet :
                List.of("4003 0001 92", "5003 0001 ff", "6203 0001 80", "7003 0001 10", "e001 8e", "e001 01")) {
            reject(V5, hex(packet), PROTOCOL_ERROR);
        }
    }

    @BothVersions
    @Normative(v3 = "3.8.3-3..4 3.10.3-2", v5 = "3.8.3-2 3.8.3-4..5 3.10.3-2")
    void shouldCloseOnMissingFiltersOrIllegalOptions(int version) {
        reject(version, withId(version).toPacket(0x82));
        reject(version, withId(version).toPacket(0xa2));
        reject(version, withId(version).string("a").toPacket(0x82), MALFORMED);
        reject(version, withId(version).string("$share/g/a").u8(0x04).toPacket(0x82), PROTOCOL_ERROR);
        for (int options : version == V3 ? List.of(3, 0x04, 0x08, 0x10, 0x80) : List.of(3, 0x30, 0x40, 0x80)) {
            reject(version, withId(version).string("a").u8(options).toPacket(0x82));
        }
    }

    @BothVersions
    void shouldCloseOnALengthThatContradictsThePacket(int version) {
        for (String packet : List.of(
                "30 ffffffff01",
                "3000",
                "3001 00",
                "3004 00ff 6100",
                "3203 0001 61",
                "c001 00",
                "4001 01",
                "4005 0001 00 00 00",
                "e003 00 00 00",
                "8206 0001 00 ff ff 61")) {
            reject(version, hex(packet), MALFORMED);
        }
    }

    @Test
    @Normative(v5 = "1.5.5-1 2.2.2-1")
    void shouldCloseOnALengthThatIsMissingOrNotMinimal() {
        for (String packet : List.of(
                "c0 8000",
                "30 8400 000161 00",
                "3005 000161 8000",
                "3003 000161",
                "3005 000161 05 01",
                "3006 000161 01 01 01",
                "820a 0001 03 0b8100 000161 00")) {
            reject(V5, hex(packet), MALFORMED);
        }
    }

    @Test
    @Normative(v5 = "3.3.2-8..9 3.2.2-17 3.3.2-14 3.3.4-6")
    void shouldCloseOnAnIllegalProperty() {
        reject(V5, publishWith(TOPIC_ALIAS.of(0)), ALIAS_INVALID);
        reject(V5, publishWith(TOPIC_ALIAS.of(65)), ALIAS_INVALID);
        reject(V5, publishWith(RESPONSE_TOPIC.of("a/#")), PROTOCOL_ERROR, TOPIC_INVALID);
        reject(V5, publishWith(RESPONSE_TOPIC.of("")), PROTOCOL_ERROR, TOPIC_INVALID);
        reject(V5, publishWith(SUBSCRIPTION_ID.of(1)));
        reject(V5, publishWith(SESSION_EXPIRY.of(1)));
        reject(V5, publishWith(PAYLOAD_FORMAT.of(2)));
        reject(V5, publishWith(new TestBytes().u8(0x7f).u8(0)), MALFORMED);
        reject(V5, publishWith(twice(CONTENT_TYPE.of("a"))), PROTOCOL_ERROR);
        for (TestBytes property : List.of(SUBSCRIPTION_ID.of(0), twice(SUBSCRIPTION_ID.of(1)), TOPIC_ALIAS.of(1))) {
            reject(
                    V5,
                    new TestBytes()
                            .u16(1)
                            .properties(V5, property)
                            .string("a")
                            .u8(0)
                            .toPacket(0x82));
        }
        reject(
                V5,
                new TestBytes()
                        .u16(1)
                        .properties(V5, SUBSCRIPTION_ID.of(1))
                        .string("a")
                        .toPacket(0xa2));
        reject(
                V5,
                new TestBytes().u16(1).u8(0).properties(V5, TOPIC_ALIAS.of(1)).toPacket(0x40));
        reject(V5, new TestBytes().u8(0).properties(V5, SESSION_EXPIRY.of(1)).toPacket(0xe0), PROTOCOL_ERROR);
    }

    @Test
    void shouldRefuseAConnectWithAnIllegalProperty() {
        for (TestConnect connect : List.of(
                clean("a").with(RECEIVE_MAXIMUM, 0),
                clean("a").with(MAXIMUM_PACKET_SIZE, 0),
                clean("a").with(REQUEST_PROBLEM_INFORMATION, 2),
                clean("a").with(REQUEST_RESPONSE_INFORMATION, 2),
                clean("a").with(AUTHENTICATION_DATA, "x"),
                clean("a").with(WILL_DELAY, 1),
                kept("a").with(SESSION_EXPIRY, 1),
                clean("a").will(message("a", "x").with(TOPIC_ALIAS, 1)),
                clean("a").will(message("a", "x").with(RESPONSE_TOPIC, "+")))) {
            assertThat(rejectFirst(V5, connect.toPacket(V5))).hasSize(1);
        }
    }

    /** For faults of which the standard does not say whether they are malformed or protocol errors. */
    private void reject(int version, byte[] packet) {
        reject(version, packet, MALFORMED, PROTOCOL_ERROR);
    }

    private void reject(int version, byte[] packet, Integer... reasons) {
        softly.assertThat(responseTo(connect(version), packet))
                .as(HexFormat.of().formatHex(packet))
                .hasSize(version == V5 ? 1 : 0)
                .allMatch(last -> last.type() == Type.DISCONNECT
                        && List.of(reasons).contains(last.code())
                        && last.property(SESSION_EXPIRY) == null);
    }

    private List<TestPacket> rejectFirst(int version, byte[] packet) {
        List<TestPacket> response = responseTo(open(version), packet);
        softly.assertThat(response)
                .as(HexFormat.of().formatHex(packet))
                .allMatch(last -> version == V5 && last.type() == Type.CONNACK && last.code() >= 0x80);
        return response;
    }

    /** PINGREQ and DISCONNECT follow, so that a broker that accepts the packet fails the test without a timeout. */
    private static List<TestPacket> responseTo(MqttTestClient client, byte[] packet) {
        client.send(new TestBytes().raw(packet).raw(hex("c000 e000")).toArray());
        return client.awaitClose();
    }

    private static TestBytes connectHeader(int version, int flags) {
        return new TestBytes().string("MQTT").u8(version).u8(flags).u16(0).properties(version, new TestBytes());
    }

    private static TestBytes withId(int version) {
        return new TestBytes().u16(1).properties(version, new TestBytes());
    }

    private static byte[] publishWith(TestBytes properties) {
        return new TestBytes().string("a").properties(V5, properties).u8('x').toPacket(0x31);
    }

    private static TestBytes twice(TestBytes property) {
        return property.raw(property.toArray());
    }
}
