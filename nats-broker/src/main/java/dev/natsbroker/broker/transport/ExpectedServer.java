package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.auth.CertificateNames;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.text.Hosts;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * What the certificate of a dialed server must contain: its host, or the name that stands for it.
 *
 * <p>The trust manager checks that during the handshake. It rejects any name with an underscore, so {@link #problemOf} checks those
 * afterward, before anything is sent.
 *
 * @param host the name or address that was dialed, without a final dot
 * @param name the host, or the name that stands for it; null if only an address is known
 */
public record ExpectedServer(String host, @Nullable String name) {
    /** A server that must prove {@code host}. */
    public static ExpectedServer at(String host) {
        return at(host, List.of());
    }

    /**
     * One of several servers. They announce each other by IP address, while certificates mostly contain names. So, as in nats-server, a
     * server at an address may also prove the first name among the {@code configured} URLs.
     */
    public static ExpectedServer at(String host, List<ServerUrl> configured) {
        if (!Hosts.isAddress(host)) {
            String name = Hosts.withoutFinalDot(host);
            return new ExpectedServer(name, name);
        }
        return new ExpectedServer(
                host,
                configured.stream()
                        .map(ServerUrl::host)
                        .filter(each -> !Hosts.isAddress(each))
                        .map(Hosts::withoutFinalDot)
                        .findFirst()
                        .orElse(null));
    }

    /** Sets up an engine that was created for {@link #host}. The trust manager tries the name of SNI first, and then that host. */
    void applyTo(SSLEngine engine, boolean verifies) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setServerNames(serverNames());
        // The JDK would ignore null.
        parameters.setEndpointIdentificationAlgorithm(verifies && suitsTrustManager() ? "HTTPS" : "");
        engine.setSSLParameters(parameters);
    }

    /** Empty for a name that the JDK rejects: it cannot send one, and as a server it would end the handshake. */
    private List<SNIServerName> serverNames() {
        try {
            return name == null ? List.of() : List.of(new SNIHostName(name));
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    private boolean suitsTrustManager() {
        return name == null || !serverNames().isEmpty();
    }

    /** Why the trusted certificate of a session is not that of this server; null if it is, or if the trust manager has checked that. */
    @Nullable
    String problemOf(SSLSession session) {
        if (name == null || suitsTrustManager()) {
            return null;
        }
        X509Certificate own;
        try {
            own = (X509Certificate) session.getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException e) {
            return "the server has sent no certificate";
        }
        return CertificateNames.isForHost(own, name) || CertificateNames.isForAddress(own, host)
                ? null
                : CertificateProblems.ofOtherHost(own, toString());
    }

    /** Whether the certificate may contain either of two things. */
    boolean hasAlternative() {
        return name != null && !name.equals(host);
    }

    @Override
    public String toString() {
        return hasAlternative() ? name + " or " + host : host;
    }
}
