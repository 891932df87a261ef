package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.limits.AccountStreams;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.partition.PartitionHost;
import java.util.Collection;
import java.util.List;

/**
 * Has this server find the partitions of publishes, once its catalog is current, and while every server that is online takes routed publishes. Used on
 * the control lane.
 */
record ClusterPartitions(ClusterContext cluster, StreamOwners streamOwners, Elections elections) {
    /** Called when the servers, the accounts or the catalog may have changed. */
    void review() {
        review(cluster.engine().accounts());
    }

    void review(Collection<JetStreamAccount> accounts) {
        boolean mayRoute = streamOwners.local().isServing();
        for (JetStreamAccount account : accounts) {
            if (account.core().partitionGroups() == null) { // other servers may route before this one does
                hostOf(account).nameGroups();
            }
            if (!mayRoute) {
                account.partitions().stop();
            } else if (account.isEnabled() && !account.partitions().hasStarted()) {
                start(account);
            }
        }
    }

    private void start(JetStreamAccount account) {
        AccountStreams streams = cluster.catalog().configsOf(account.name());
        account.partitions()
                .start(
                        hostOf(account),
                        streams.all().stream().map(StreamConfig::name).toList());
    }

    private PartitionHost hostOf(JetStreamAccount account) {
        return new PartitionHost(
                account.core(),
                cluster.control(),
                cluster.replicas().clock(),
                cluster.log(),
                cluster.bootstrapRecord().id(),
                cluster.catalog().configsOf(account.name()),
                name -> expectsLeaderOf(new StreamKey(account.name(), name)));
    }

    private boolean expectsLeaderOf(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        return stream != null
                && stream.assignment().isReplicated()
                && elections.expectsLeaderOf(stream.assignment().group());
    }

    void update(StreamKey key) {
        JetStreamAccount account = cluster.engine().account(key.account());
        if (account != null) {
            account.partitions().changed(List.of(key.name()));
        }
    }
}
