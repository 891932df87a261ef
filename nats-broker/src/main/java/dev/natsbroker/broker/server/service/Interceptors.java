package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.jetstream.engine.JetStreamInterceptor;
import dev.natsbroker.broker.transport.ChannelInterceptor;

/** What stands between the parts of a broker; nothing unless a test wants it. */
public record Interceptors(ChannelInterceptor channels, JetStreamInterceptor jetStream) {
    public static final Interceptors NONE = new Interceptors(ChannelInterceptor.NONE, JetStreamInterceptor.NONE);
}
