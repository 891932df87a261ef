package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.info.ApiBacklog;
import dev.natsbroker.broker.jetstream.info.ApiStats;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/** The read-only view of JetStream, for monitoring. Thread-safe. */
@API(status = API.Status.STABLE)
public interface JetStreamView {
    /**
     * The JetStream engine.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    JetStream engine();

    /** Requests to the API since the start. */
    ApiStats api();

    /** Requests of one account since the start; its level is 0, as nats-server shows it. */
    ApiStats api(String account);

    /**
     * Requests to the API that are not answered yet.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default ApiBacklog backlog() {
        return new ApiBacklog(0, 0, 0);
    }

    /**
     * The server's part in a JetStream cluster; null if it is standalone.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default @Nullable ClusterNode cluster() {
        return null;
    }

    /**
     * Why a standalone server does not serve all streams that nats-server has left; null if it does.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default @Nullable String takeoverProblem() {
        return null;
    }
}
