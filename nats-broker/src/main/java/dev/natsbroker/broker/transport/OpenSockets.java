package dev.natsbroker.broker.transport;

import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import reactor.netty.ChannelPipelineConfigurer;

/**
 * The sockets of some event loops, to be closed before these stop. A loop that is stopped in the middle of a turn runs its tasks and ends
 * without closing its sockets, and the other side would wait for an answer. Thread-safe.
 */
public final class OpenSockets {
    private final ChannelGroup sockets = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);

    /** Notes each socket of the server or client that it is given to. */
    public ChannelPipelineConfigurer tracker() {
        return (observer, channel, remote) -> sockets.add(channel);
    }

    /** Has the loops close all sockets, also those that come later. */
    public void closeAll() {
        sockets.close();
    }
}
