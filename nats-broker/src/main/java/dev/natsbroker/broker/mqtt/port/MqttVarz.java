package dev.natsbroker.broker.mqtt.port;

import dev.natsbroker.broker.config.MqttOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.CertificateExpiry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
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

    static MqttVarz of(MqttOptions options, int port, CertificateExpiry certificate) {
        TlsOptions tls = Objects.requireNonNullElse(options.tls(), TlsOptions.defaults());
        return new MqttVarz(
                options.host(),
                port,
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
