package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.config.JetStreamOptions;
import java.util.Collection;
import java.util.List;

/**
 * The part of {@code JetStreamView.engine()} that programs written for version 0.1.0 can read, under the engine's name in that version.
 *
 * @deprecated use {@code JetStreamProblems.describe}, the meters or the page {@code /jsz}
 */
@Deprecated(since = "0.3.0")
public abstract class JetStream {
    protected JetStream() {}

    /** The current options. */
    public abstract JetStreamOptions options();

    /** Accounts that have stored streams but are not enabled. */
    public abstract Collection<String> waitingAccounts();

    /** Whether the journal of a lane has failed. */
    public abstract boolean hasFailed();

    /** The failures of the lanes' journals; empty if there are none. */
    public abstract List<String> failures();

    /** The number of lanes. */
    public abstract int laneCount();
}
