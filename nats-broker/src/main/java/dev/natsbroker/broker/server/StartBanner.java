package dev.natsbroker.broker.server;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.HandshakeFirst;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.findings.UnclusteredJetStream;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.service.ClientAddresses;

/** Logs the startup lines that operators and test harnesses rely on. */
final class StartBanner {
    private final BrokerView broker;
    private final ServerLog log;

    StartBanner(BrokerView broker, ServerLog log) {
        this.broker = broker;
        this.log = log;
    }

    void printHead(String transport) {
        BrokerOptions options = broker.options();
        log.info("Starting nats-server");
        log.info("  Version:  " + broker.compatibleVersion());
        log.info("  Product:  " + broker.productVersion());
        log.info("  Name:     " + broker.serverName());
        log.info("  ID:       " + broker.serverId());
        log.info("  Network:  " + transport);
        options.warnings().forEach(log::warn);
        LocaleCheck.warnOfGarbledSettings(log);
        UnclusteredJetStream alone = UnclusteredJetStream.of(options);
        if (alone != null) {
            log.error("JetStream is not clustered. " + alone.cause() + ' ' + alone.remedy());
        }
        if (options.process().configFile() != null) {
            log.info("Using configuration file: " + options.process().configFile() + " ("
                    + options.process().configDigest() + ")");
        }
    }

    void printReady() {
        BrokerOptions options = broker.options();
        log.info("Listening for client connections on "
                + ClientAddresses.withPort(
                        options.listen().host(), broker.clientAddress().getPort()));
        if (options.listen().proxyProtocol()) {
            log.info("PROXY protocol enabled for client connections");
        }
        TlsOptions tls = options.tls();
        if (tls != null) {
            boolean handshakeOnly = isHandshakeAlwaysFirst(tls);
            log.info(
                    options.allowNonTls() && !handshakeOnly
                            ? "TLS available for client connections"
                            : "TLS required for client connections");
            if (handshakeOnly) {
                log.warn("Clients that are not using \"TLS Handshake First\" option will fail to connect");
            }
        }
        log.info("Server is ready");
    }

    /** Whether INFO never comes before the handshake, so that no client can stay unencrypted. */
    private static boolean isHandshakeAlwaysFirst(TlsOptions tls) {
        HandshakeFirst first = tls.handshakeFirst();
        return first.mode() != HandshakeFirst.Mode.OFF && first.fallback().isZero();
    }
}
