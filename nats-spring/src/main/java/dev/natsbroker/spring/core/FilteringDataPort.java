package dev.natsbroker.spring.core;

import io.nats.client.Options;
import io.nats.client.impl.SocketDataPort;
import io.nats.client.impl.SocketDataPortWithWriteTimeout;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The client library's socket, with TLS, WebSocket and proxies, which repairs the headers and subjects that the library's reader cannot parse.
 * It also lets asynchronous publishes pass the library's outgoing queue in packs.
 * {@link DefaultNatsConnectionFactory} uses it unless the options name another data port, which gets the same protection by extending this
 * class or {@link WithWriteTimeout}.
 *
 * <p>Design note: a data port cannot be wrapped, because its {@code connect} takes a type that is not public.
 */
public class FilteringDataPort extends SocketDataPort {
    private @Nullable OutboundFilter outbound;
    private @Nullable InboundFilter filter;

    /** Called by the client library, for each attempt to connect. */
    public FilteringDataPort() {}

    /** The name of the data port to use with these options. */
    static String typeFor(Options options) {
        if (!options.getDataPortType().equals(Options.DEFAULT_DATA_PORT_TYPE)) {
            return options.getDataPortType();
        }
        return (options.getSocketWriteTimeout() == null ? FilteringDataPort.class : WithWriteTimeout.class).getName();
    }

    /** Whether a connection with these options removes the envelopes of packs. A subclass may write in its own way. */
    static boolean isUsedBy(Options options) {
        String type = options.getDataPortType();
        return type.equals(FilteringDataPort.class.getName()) || type.equals(WithWriteTimeout.class.getName());
    }

    @Override
    public void afterConstruct(Options options) {
        super.afterConstruct(options);
        filter = InboundFilter.of(super::read, options);
        outbound = new OutboundFilter(super::write);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        return Objects.requireNonNull(filter).read(into, offset, length);
    }

    @Override
    public void write(byte[] bytes, int length) throws IOException {
        Objects.requireNonNull(outbound).write(bytes, length);
    }

    /** The same for options with a socket write timeout, which they have by default. */
    public static class WithWriteTimeout extends SocketDataPortWithWriteTimeout {
        private @Nullable OutboundFilter outbound;
        private @Nullable InboundFilter filter;

        /** Called by the client library, for each attempt to connect. */
        public WithWriteTimeout() {}

        @Override
        public void afterConstruct(Options options) {
            super.afterConstruct(options);
            filter = InboundFilter.of(super::read, options);
            outbound = new OutboundFilter(super::write);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return Objects.requireNonNull(filter).read(into, offset, length);
        }

        @Override
        public void write(byte[] bytes, int length) throws IOException {
            Objects.requireNonNull(outbound).write(bytes, length);
        }
    }
}
