package dev.natsbroker.broker.transport;

import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import reactor.netty.ChannelPipelineConfigurer;

/**
 * Tracks the sockets of some event loops, so that they can be closed before the loops stop. A loop that is stopped in the middle of an
 * iteration runs its tasks and terminates without closing its sockets, which would leave the peers waiting for a response. Thread-safe.
 */
public final class OpenSockets {
    private final ChannelGroup sockets = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);

    /** Tracks each socket of the server or client that it is installed on. */
    public ChannelPipelineConfigurer tracker() {
        return (observer, channel, remote) -> sockets.add(channel);
    }

    /** Makes the loops close all sockets, including those opened later. */
    public void closeAll() {
        sockets.close();
    }
}
