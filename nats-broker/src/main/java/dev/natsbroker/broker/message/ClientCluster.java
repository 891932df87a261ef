package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.ServerSubjects;
import java.nio.charset.StandardCharsets;

/**
 * The header that tells the meta leader in which cluster a stream was requested. A request gets it when it leaves its cluster, so one without
 * it is from the meta leader's own. A client that forges it gains nothing that a placement does not give.
 */
public final class ClientCluster {
    /** The name of the header. */
    public static final String HEADER = "Broker-Client-Cluster";

    private static final byte[] NAME = (HEADER + ':').getBytes(StandardCharsets.US_ASCII);

    private ClientCluster() {}

    /** A copy with the header if {@code message} requests a stream and names no cluster yet; otherwise the message itself. */
    public static Message addTo(Message message, String cluster) {
        boolean lacksIt =
                ServerSubjects.placesStream(message.subjectBuffer(), message.subjectOffset(), message.subjectLength())
                        && HeaderLines.value(message, NAME) == null;
        return lacksIt ? HeaderEdit.setting(HEADER, cluster).copy(message, new OutboundMessage()) : message;
    }
}
