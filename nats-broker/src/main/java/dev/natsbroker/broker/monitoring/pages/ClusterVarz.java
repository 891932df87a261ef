package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.WriteTimeoutPolicy;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.CertificateExpiry;
import dev.natsbroker.broker.monitoring.ReportedCluster;
import dev.natsbroker.broker.monitoring.ServersView;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as {@code /varz} shows it.
 *
 * @param authTimeout in seconds
 * @param urls the servers that the configuration names
 * @param tlsTimeout in seconds
 * @param writeDeadline in nanoseconds
 */
record ClusterVarz(
        @OmitEmpty String name,
        String addr,
        int clusterPort,
        double authTimeout,
        @OmitEmpty List<String> urls,
        @OmitEmpty double tlsTimeout,
        @OmitEmpty boolean tlsRequired,
        @OmitEmpty boolean tlsVerify,
        @OmitEmpty int poolSize,
        @OmitEmpty long writeDeadline,
        @OmitEmpty String writeTimeout,
        @OmitEmpty @Nullable Instant tlsCertNotAfter) {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    /** The cluster of a broker; an empty object without one. */
    static Object of(BrokerView view, CertificateExpiry certificate) {
        ServersView servers = view.servers();
        InetSocketAddress address = servers == null ? null : servers.clusterAddress();
        String name = servers == null ? view.options().cluster().name() : servers.clusterName();
        if (name == null || address == null) {
            String reported = view.options().gateway().enabled() ? ReportedCluster.of(view) : name;
            return reported == null ? Map.of() : Map.of("name", reported);
        }
        ClusterOptions options = view.options().cluster();
        TlsOptions tls = options.tls();
        Duration deadline = options.writeDeadline();
        return new ClusterVarz(
                name,
                options.host(),
                address.getPort(),
                seconds(options.timeout() == null ? DEFAULT_TIMEOUT : options.timeout()),
                options.routes().stream()
                        .map(url -> url.host() + ":" + url.port())
                        .toList(),
                seconds(tls == null ? DEFAULT_TIMEOUT : tls.timeout()),
                tls != null,
                tls != null,
                options.poolSize(),
                deadline == null ? 0 : deadline.toNanos(),
                options.writeTimeout() == WriteTimeoutPolicy.DEFAULT
                        ? ""
                        : options.writeTimeout().text(),
                certificate.of(tls));
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / NANOS_PER_SECOND;
    }
}
