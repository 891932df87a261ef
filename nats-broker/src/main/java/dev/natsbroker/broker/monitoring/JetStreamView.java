package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.info.ApiStats;
import org.jspecify.annotations.Nullable;

/** What monitoring reads of JetStream. Thread-safe; reading changes nothing. */
public interface JetStreamView {
    /** The streams and where they are kept. */
    JetStream engine();

    /** Requests to the API since the start. */
    ApiStats api();

    /** Requests of one account since the start; its level is 0, as nats-server shows it. */
    ApiStats api(String account);

    /** The server's part in a JetStream cluster; null if it stands alone. */
    default @Nullable ClusterNode cluster() {
        return null;
    }
}
