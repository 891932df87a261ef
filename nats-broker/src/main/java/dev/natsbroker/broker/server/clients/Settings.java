package dev.natsbroker.broker.server.clients;

import dev.natsbroker.broker.auth.LoginRequirements;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LimitKeys;
import dev.natsbroker.broker.config.LimitOptions;
import dev.natsbroker.broker.config.TimingOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.WriteTimeoutPolicy;
import dev.natsbroker.broker.connection.ClientSettings;
import dev.natsbroker.broker.link.LinkLimits;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ReportedCluster;
import dev.natsbroker.broker.protocol.ServerInfo;
import dev.natsbroker.broker.runtime.CompatibleVersion;
import java.net.InetSocketAddress;
import java.util.List;

/** Converts options to the settings of client connections. */
public final class Settings {
    private Settings() {}

    public static ClientSettings of(BrokerOptions options, ServerInfo info) {
        LimitOptions limits = options.limits();
        TimingOptions timing = options.timing();
        return new ClientSettings(
                limits.maxConnections(),
                limits.maxControlLineBytes(),
                LimitKeys.maxConnectLine(options),
                limits.maxPayloadBytes(),
                options.cluster().enabled() || options.gateway().enabled(),
                new LinkLimits(
                        limits.maxPendingBytes(),
                        timing.writeDeadline().toNanos(),
                        timing.writeTimeout() != WriteTimeoutPolicy.RETRY,
                        !limits.noFastProducerStall(),
                        options.get(LimitKeys.READ_PAUSE).toNanos()),
                limits.maxSubscriptions(),
                limits.maxSubjectTokens(),
                limits.maxClosedClients(),
                timing.pingInterval().toNanos(),
                timing.pingMax(),
                options.authTimeout().toNanos(),
                !limits.noHeaderSupport(),
                options.log().trace(),
                options.log().traceHeaders(),
                options.log().maxTracedMessageBytes(),
                info);
    }

    /** The INFO of an open port, whose TLS and limits are those of {@code options}. */
    public static ServerInfo info(
            BrokerView view,
            BrokerOptions options,
            String host,
            InetSocketAddress address,
            LoginRequirements login,
            List<String> connectUrls) {
        ServerInfo info = info(options, view.serverId(), host, address.getPort(), login, view.isLameDuck());
        String cluster = ReportedCluster.of(view);
        return cluster == null ? info : info.inCluster(cluster, connectUrls);
    }

    static ServerInfo info(
            BrokerOptions options, String serverId, String host, int port, LoginRequirements login, boolean lameDuck) {
        TlsOptions tls = options.tls();
        String name = options.identity().serverName();
        return new ServerInfo(
                serverId,
                name == null ? serverId : name,
                CompatibleVersion.TEXT,
                "java" + Runtime.version().feature(),
                host,
                port,
                !options.limits().noHeaderSupport(),
                login.authRequired(),
                tls != null && !options.allowNonTls(),
                tls != null && (tls.verify() || tls.verifyAndMap()),
                tls != null && options.allowNonTls(),
                options.limits().maxPayloadBytes(),
                options.jetStream().enabled(),
                null,
                options.jetStream().domain(),
                List.of(),
                lameDuck,
                login.xkey());
    }
}
