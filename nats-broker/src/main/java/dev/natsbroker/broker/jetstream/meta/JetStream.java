package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.config.JetStreamOptions;
import java.util.Collection;
import java.util.List;

/**
 * What a program for version 0.1.0 can read of {@code JetStreamView.engine()}, under the name that the engine had then.
 *
 * @deprecated use {@code JetStreamProblems.describe}, the meters or the page {@code /jsz}
 */
@Deprecated(since = "0.3.0")
public abstract class JetStream {
    protected JetStream() {}

    /** The options in force. */
    public abstract JetStreamOptions options();

    /** Accounts that have stored streams but are not enabled. */
    public abstract Collection<String> waitingAccounts();

    /** Whether the journal of a lane has failed. */
    public abstract boolean hasFailed();

    /** What the journals of lanes have failed with; empty while all is well. */
    public abstract List<String> failures();

    /** The number of lanes. */
    public abstract int laneCount();
}
