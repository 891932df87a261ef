package dev.natsbroker.broker.mqtt.packet;

/** The first byte of a PUBLISH. */
public final class PublishFlags {

    /** QoS 0, and no flag. */
    public static final int PLAIN = 0x30;

    public static final int RETAIN = 0x01;
    public static final int DUP = 0x08;

    private PublishFlags() {}

    /** The byte with these values. */
    public static int of(int qos, boolean retain, boolean dup) {
        return PLAIN | qos << 1 | (retain ? RETAIN : 0) | (dup ? DUP : 0);
    }

    /** The QoS in the byte. */
    public static int qos(int flags) {
        return (flags >> 1) & 3;
    }
}
