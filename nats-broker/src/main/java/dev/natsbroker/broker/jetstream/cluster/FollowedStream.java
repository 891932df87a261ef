package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import java.util.List;

/**
 * A stream of which this server has a replica that does not lead.
 *
 * @param account the name of its account
 * @param info what the replica holds
 * @param consumers how far its consumers have come, by their names
 */
public record FollowedStream(String account, StreamInfo info, List<ConsumerInfo> consumers) {}
