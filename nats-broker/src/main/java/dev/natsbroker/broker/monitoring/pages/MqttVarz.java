package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.config.MqttOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.CertificateExpiry;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The port for MQTT clients as {@code /varz} shows it.
 *
 * @param authTimeout in seconds; 0 for that of other clients
 * @param tlsTimeout in seconds
 * @param ackWait in nanoseconds
 */
record MqttVarz(
        String host,
        int port,
        @OmitEmpty @Nullable String noAuthUser,
        @OmitEmpty double authTimeout,
        @OmitEmpty boolean tlsMap,
        double tlsTimeout,
        @OmitEmpty List<String> tlsPinnedCerts,
        @OmitEmpty @Nullable String jsDomain,
        long ackWait,
        int maxAckPending,
        @OmitEmpty boolean tlsOcspPeerVerify,
        @OmitEmpty @Nullable Instant tlsCertNotAfter) {
    private static final double NANOS_PER_SECOND = 1e9;

    /** The port of a broker; an empty object without one. */
    static Object of(BrokerView view, CertificateExpiry certificate) {
        InetSocketAddress address = view.mqttAddress();
        if (address == null) {
            return Map.of();
        }
        MqttOptions options = view.options().mqtt();
        TlsOptions tls = Objects.requireNonNullElse(options.tls(), TlsOptions.defaults());
        return new MqttVarz(
                options.host(),
                address.getPort(),
                options.authorization().noAuthUser(),
                seconds(options.authorization().timeout()),
                tls.verifyAndMap(),
                seconds(tls.timeout()),
                List.copyOf(tls.pinnedCerts()),
                options.jsDomain(),
                options.ackWait().toNanos(),
                options.maxAckPending(),
                tls.ocspPeer() != null,
                certificate.of(options.tls()));
    }

    private static double seconds(@Nullable Duration duration) {
        return duration == null ? 0 : duration.toNanos() / NANOS_PER_SECOND;
    }
}
