package dev.natsbroker.spring.client;

import dev.natsbroker.spring.client.wire.EscapedGroups;
import io.nats.client.Connection;
import io.nats.client.support.Validator;

/** Lets the starter join queue groups that servers accept and jnats refuses: those with a dot, a wildcard or a character beyond ASCII. */
public final class QueueGroups {
    private QueueGroups() {}

    /**
     * The name to give to jnats, so that the server gets {@code group}.
     *
     * @throws IllegalArgumentException if the name is invalid, or jnats refuses it and the connection has no {@link FilteredSocket}
     */
    public static String forClient(Connection connection, String group) {
        if (!Validator.notPrintableOrHasWildGtDot(group)) {
            return group;
        }
        Validator.validateSubjectTermStrict(group, "QueueName", true);
        Object port = connection.getOptions().buildDataPort();
        if (!(port instanceof FilteredSocket || port instanceof FilteredSocket.WithWriteTimeout)) {
            throw new IllegalArgumentException("jnats refuses the queue group '" + group
                    + "'. Rename it, with printable ASCII other than '.', '*' and '>', or give the connection a data port"
                    + " that extends FilteringDataPort instead of "
                    + port.getClass().getName());
        }
        return EscapedGroups.escape(group);
    }
}
