package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import java.util.List;

/**
 * A stream of which this server has a follower replica.
 *
 * @param account the name of its account
 * @param info what the replica holds
 * @param consumers the state of its consumers, by name
 */
public record FollowedStream(String account, StreamInfo info, List<ConsumerInfo> consumers) {}
