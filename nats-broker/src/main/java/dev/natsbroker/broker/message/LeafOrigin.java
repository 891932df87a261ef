package dev.natsbroker.broker.message;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a stream was requested, if that was on a leaf node that extends the JetStream of its hub. The request carries this itself, because it
 * can reach the meta leader before anything else from that leaf node does. A client that forges it gains nothing that a placement does not give.
 *
 * @param cluster the name of the leaf node's cluster
 * @param servers how many JetStream servers of that cluster the leaf node is connected to, itself included
 * @param serversMax how many that cluster can have, judging by its connected and configured servers
 */
public record LeafOrigin(String cluster, int servers, int serversMax) {
    /** The header of the request. */
    public static final String HEADER = "Broker-Leaf-Origin";

    private static final Pattern VALUE = Pattern.compile("([1-9]\\d{0,5}) ([1-9]\\d{0,5}) (.+)");

    /** Null if the header is missing or malformed. */
    public static @Nullable LeafOrigin parse(@Nullable String value) {
        Matcher parts = VALUE.matcher(value == null ? "" : value);
        return parts.matches()
                ? new LeafOrigin(parts.group(3), Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)))
                : null;
    }

    /** A copy of {@code request} with the header. */
    public Message addTo(Message request) {
        return HeaderEdit.setting(HEADER, servers + " " + serversMax + " " + cluster)
                .copy(request, new OutboundMessage());
    }
}
