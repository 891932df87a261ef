package dev.natsbroker.spring.core;

import dev.natsbroker.spring.client.FilteredSocket;
import io.nats.client.Options;

/**
 * The client library's socket, with TLS, WebSocket and proxies, which repairs the headers and subjects that the library's reader cannot parse.
 * It also lets asynchronous publishes pass the library's outgoing queue in packs.
 * {@link DefaultNatsConnectionFactory} uses it unless the options name another data port, which gets the same protection by extending this
 * class or {@link WithWriteTimeout}.
 *
 * @since 0.4.0
 */
public class FilteringDataPort extends FilteredSocket {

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

    /** The same for options with a socket write timeout, which they have by default. */
    public static class WithWriteTimeout extends FilteredSocket.WithWriteTimeout {
        /** Called by the client library, for each attempt to connect. */
        public WithWriteTimeout() {}
    }
}
