package dev.natsbroker.broker.monitoring;

import java.util.List;
import org.apiguardian.api.API;

/**
 * Lists JetStream's problems, under its name in version 0.1.0.
 *
 * @deprecated use {@link dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems}
 */
@API(status = API.Status.DEPRECATED)
@Deprecated(since = "0.3.0")
public final class JetStreamProblems {
    private JetStreamProblems() {}

    /** One human-readable line for each problem; empty if there are none. Waits up to two seconds for the streams. */
    public static List<String> describe(JetStreamView view) {
        return dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems.describe(view);
    }
}
