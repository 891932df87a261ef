package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.jetstream.engine.JetStreamInterceptor;
import dev.natsbroker.broker.transport.ChannelInterceptor;

/** The interceptors between the components of a broker; none unless a test sets them. */
public record Interceptors(ChannelInterceptor channels, JetStreamInterceptor jetStream) {
    public static final Interceptors NONE = new Interceptors(ChannelInterceptor.NONE, JetStreamInterceptor.NONE);
}
