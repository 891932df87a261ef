package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.mqtt.message.Topics;

/**
 * How large the messages of a client may be, in bytes.
 *
 * @param packetMax for a whole packet
 * @param publishedMax for a message with the headers that carry its flags and properties
 * @param routedMax for a message with all headers that servers add
 * @param isAnnounced whether the client was told {@code packetMax}, and so may rely on it
 */
record SizeLimits(int packetMax, int publishedMax, int routedMax, boolean isAnnounced) {

    /** For the server's headers, and for what properties grow by when they are escaped. JetStream restores a message that exceeds by this. */
    private static final int RESERVE_MAX = 12 << 10;

    private static final int RESERVE_MIN = 1 << 10;

    /** As for a NATS client: {@code max_payload} includes the headers. */
    static SizeLimits ofMessages(int userMax, int serverMax) {
        int packetMax = (int) Math.min(Integer.MAX_VALUE, (long) userMax + Topics.LENGTH_MAX);
        return new SizeLimits(packetMax, userMax, serverMax, false);
    }

    /** For version 5. A leaf node may not accept a message beyond {@code max_payload}, so only a single server can add the reserve. */
    static SizeLimits ofPackets(int userMax, int serverMax, boolean hasOtherServers) {
        if (!hasOtherServers) {
            int routedMax = (int) Math.min(Integer.MAX_VALUE, (long) serverMax + RESERVE_MAX);
            return new SizeLimits(userMax, routedMax, routedMax, true);
        }
        int reserve = Math.min(Math.max(RESERVE_MIN, serverMax / 8), Math.min(RESERVE_MAX, serverMax / 2));
        return new SizeLimits(Math.min(userMax, serverMax - reserve), serverMax, serverMax, true);
    }
}
