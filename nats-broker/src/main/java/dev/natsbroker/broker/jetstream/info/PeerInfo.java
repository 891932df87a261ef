package dev.natsbroker.broker.jetstream.info;

import static dev.natsbroker.broker.json.JsonType.BOOL;
import static dev.natsbroker.broker.json.JsonType.DURATION;
import static dev.natsbroker.broker.json.JsonType.TEXT;
import static dev.natsbroker.broker.json.JsonType.UINT64;

import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import tools.jackson.core.JsonGenerator;

/**
 * A server that holds a replica of a stream or consumer. Immutable.
 *
 * @param name its name
 * @param current whether it is up to date
 * @param offline whether it is unreachable
 * @param activeNanos the time since the last contact
 * @param lag how many operations it is behind
 * @param peer its id
 * @param pending whether it still has to join
 */
public record PeerInfo(
        String name, boolean current, boolean offline, long activeNanos, long lag, String peer, boolean pending)
        implements JsonWritable {
    /** The JSON fields in nats-server's order, for responses that embed them. */
    public static final JsonFields<PeerInfo, Void> FIELDS = JsonFields.<PeerInfo, Void>of()
            .field("name", TEXT, PeerInfo::name)
            .field("current", BOOL, PeerInfo::current)
            .optional("offline", BOOL, PeerInfo::offline)
            .field("active", DURATION, PeerInfo::activeNanos)
            .optional("lag", UINT64, PeerInfo::lag)
            .field("peer", TEXT, PeerInfo::peer)
            .optional("pending", BOOL, PeerInfo::pending)
            .build();

    static final JsonType<PeerInfo> JSON = JsonType.object(FIELDS);

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }
}
