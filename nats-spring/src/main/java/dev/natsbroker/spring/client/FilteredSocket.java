package dev.natsbroker.spring.client;

import dev.natsbroker.spring.client.wire.AnnouncementReader;
import dev.natsbroker.spring.client.wire.InboundFilter;
import dev.natsbroker.spring.client.wire.OutboundFilter;
import io.nats.client.Connection;
import io.nats.client.Options;
import io.nats.client.impl.SocketDataPort;
import io.nats.client.impl.SocketDataPortWithWriteTimeout;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client library's socket, with TLS, WebSocket and proxies, which repairs the headers and subjects that the library's reader cannot parse.
 * It also lets asynchronous publishes pass the library's outgoing queue in packs.
 *
 * <p>Design note: a data port cannot be wrapped, because its {@code connect} takes a type that is not public.
 */
public class FilteredSocket extends SocketDataPort {
    private @Nullable OutboundFilter outbound;
    private @Nullable InboundFilter filter;

    /** Called by the client library, for each attempt to connect. */
    public FilteredSocket() {}

    @Override
    public void afterConstruct(Options options) {
        super.afterConstruct(options);
        filter = InboundFilter.of(super::read, options, () -> ReplyInbox.of(connection));
        outbound = new OutboundFilter(super::write);
        showAnnouncements(options, () -> connection);
    }

    boolean hasFilters() {
        return filter != null;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        return Objects.requireNonNull(filter).read(into, offset, length);
    }

    @Override
    public void write(byte[] bytes, int length) throws IOException {
        Objects.requireNonNull(outbound).write(bytes, length);
    }

    private static void showAnnouncements(Options options, Supplier<Connection> connection) {
        if (options.getServerPool() instanceof AnnouncementReader pool) {
            pool.readFrom(options, () -> connection.get().getServerInfo().getConnectURLs());
        }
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
            filter = InboundFilter.of(super::read, options, () -> ReplyInbox.of(connection));
            outbound = new OutboundFilter(super::write);
            showAnnouncements(options, () -> connection);
        }

        boolean hasFilters() {
            return filter != null;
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
