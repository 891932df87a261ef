package dev.natsbroker.broker.mqtt.packet;

/** The reason codes of MQTT 5 that this server sends, with the CONNACK return codes of 3.1.1 that correspond to them. */
public enum ReasonCode {
    SUCCESS(0x00, 0),
    NO_SUBSCRIPTION_EXISTED(0x11),
    UNSPECIFIED_ERROR(0x80, 3),
    MALFORMED_PACKET(0x81),
    PROTOCOL_ERROR(0x82),
    UNSUPPORTED_PROTOCOL_VERSION(0x84, 1),
    CLIENT_IDENTIFIER_NOT_VALID(0x85, 2),
    NOT_AUTHORIZED(0x87, 5),
    SERVER_UNAVAILABLE(0x88, 3),
    SERVER_BUSY(0x89, 3),
    SERVER_SHUTTING_DOWN(0x8b),
    BAD_AUTHENTICATION_METHOD(0x8c),
    KEEP_ALIVE_TIMEOUT(0x8d),
    SESSION_TAKEN_OVER(0x8e),
    TOPIC_FILTER_INVALID(0x8f),
    TOPIC_NAME_INVALID(0x90),
    PACKET_IDENTIFIER_NOT_FOUND(0x92),
    RECEIVE_MAXIMUM_EXCEEDED(0x93),
    TOPIC_ALIAS_INVALID(0x94),
    PACKET_TOO_LARGE(0x95),
    QUOTA_EXCEEDED(0x97, 3),
    ADMINISTRATIVE_ACTION(0x98),
    /** 3.1.1 has no such return code; this one is nats-server's. */
    QOS_NOT_SUPPORTED(0x9b, 0x10),
    USE_ANOTHER_SERVER(0x9c, 3),
    MAXIMUM_CONNECT_TIME(0xa0, 5);

    private final int code;
    private final int returnCode;

    ReasonCode(int code) {
        this(code, -1);
    }

    ReasonCode(int code, int returnCode) {
        this.code = code;
        this.returnCode = returnCode;
    }

    /** The byte on the wire. */
    public int code() {
        return code;
    }

    /** The return code of 3.1.1; negative if the connection is closed without a CONNACK. */
    public int returnCode() {
        return returnCode;
    }

    /** The nearest code that a CONNACK may have. */
    public ReasonCode inConnAck() {
        return switch (this) {
            case SERVER_SHUTTING_DOWN, KEEP_ALIVE_TIMEOUT, SESSION_TAKEN_OVER, ADMINISTRATIVE_ACTION ->
                SERVER_UNAVAILABLE;
            case MAXIMUM_CONNECT_TIME -> NOT_AUTHORIZED;
            default -> this;
        };
    }

    /** The nearest code that a DISCONNECT may have. */
    public ReasonCode inDisconnect() {
        return this == SERVER_UNAVAILABLE ? SERVER_BUSY : this;
    }
}
