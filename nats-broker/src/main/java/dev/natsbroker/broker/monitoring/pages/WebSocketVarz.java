package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.CertificateExpiry;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The port for WebSocket clients as {@code /varz} shows it.
 *
 * @param handshakeTimeout in nanoseconds
 * @param authTimeout in seconds; 0 for that of other clients
 */
record WebSocketVarz(
        String host,
        int port,
        @OmitEmpty @Nullable String advertise,
        @OmitEmpty @Nullable String noAuthUser,
        @OmitEmpty @Nullable String jwtCookie,
        @OmitEmpty long handshakeTimeout,
        @OmitEmpty double authTimeout,
        @OmitEmpty boolean noTls,
        @OmitEmpty boolean tlsMap,
        @OmitEmpty List<String> tlsPinnedCerts,
        @OmitEmpty boolean sameOrigin,
        @OmitEmpty List<String> allowedOrigins,
        @OmitEmpty boolean compression,
        @OmitEmpty boolean tlsOcspPeerVerify,
        @OmitEmpty @Nullable Instant tlsCertNotAfter) {
    private static final double NANOS_PER_SECOND = 1e9;

    /** The port of a broker; an empty object without one. */
    static Object of(BrokerView view, CertificateExpiry certificate) {
        InetSocketAddress address = view.webSocketAddress();
        if (address == null) {
            return Map.of();
        }
        WebSocketOptions options = view.options().webSocket();
        Duration authTimeout = options.authorization().timeout();
        return new WebSocketVarz(
                options.host(),
                address.getPort(),
                options.advertise(),
                options.authorization().noAuthUser(),
                options.cookies().jwt(),
                options.handshakeTimeout().toNanos(),
                authTimeout == null ? 0 : authTimeout.toNanos() / NANOS_PER_SECOND,
                options.noTls(),
                options.tls() != null && options.tls().verifyAndMap(),
                options.tls() == null ? List.of() : List.copyOf(options.tls().pinnedCerts()),
                options.sameOrigin(),
                options.allowedOrigins(),
                options.compression(),
                options.tls() != null && options.tls().ocspPeer() != null,
                certificate.of(options.tls()));
    }
}
