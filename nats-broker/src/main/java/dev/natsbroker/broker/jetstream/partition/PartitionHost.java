package dev.natsbroker.broker.jetstream.partition;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.rules.StreamLookup;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.message.PartitionGroups;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.function.Predicate;

/**
 * What the partitioned streams of one account need of their server.
 *
 * @param control the lane that learns of changes to streams
 * @param jetStream the same text on all servers that share their streams, and on no other
 * @param streams the streams of the account, on whichever server they run
 * @param expectsLeader whether the stream with a name is worth waiting for; called on any thread
 */
public record PartitionHost(
        Account account,
        Lane control,
        BrokerClock clock,
        ServerLog log,
        String jetStream,
        StreamLookup streams,
        Predicate<String> expectsLeader) {
    /** Lets the account's streams tell the marks of their own partitions from those of another account or JetStream. */
    public void nameGroups() {
        account.partitionGroups(groupPrefix().getBytes(UTF_8));
    }

    String groupPrefix() {
        return PartitionGroups.prefixOf(ShortHash.of(jetStream + ' ' + account.name()));
    }
}
