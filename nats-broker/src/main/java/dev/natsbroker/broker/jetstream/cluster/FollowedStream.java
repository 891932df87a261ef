package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.info.StreamInfo;
import java.util.List;

/**
 * A stream of which this server has a replica that does not lead.
 *
 * @param account the name of its account
 * @param info what the replica holds
 * @param consumers the names of its consumers
 */
public record FollowedStream(String account, StreamInfo info, List<String> consumers) {}
