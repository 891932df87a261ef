package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.runtime.Durations;
import dev.natsbroker.broker.transport.NamelessCertificates;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The members that the pages of clients, routes, gateways and leaf nodes have in common. */
final class ConnectionMembers {
    private ConnectionMembers() {}

    static JsonObject times(PeerFigures peer, Instant now) {
        return new JsonObject()
                .with("start", peer.start())
                .with("last_activity", peer.lastActivity())
                .withNonEmpty("rtt", rtt(peer))
                .with("uptime", uptime(Duration.between(peer.start(), now)))
                .with("idle", uptime(Duration.between(peer.lastActivity(), now)));
    }

    static String rtt(PeerFigures peer) {
        return peer.rttNanos() == 0 ? "" : Durations.text(peer.rttNanos());
    }

    static String uptime(Duration duration) {
        return Durations.uptime(Math.max(0, duration.toNanos()));
    }

    static JsonObject traffic(PeerFigures peer) {
        PeerTraffic traffic = peer.traffic();
        return new JsonObject()
                .with("in_msgs", traffic.inMessages())
                .with("out_msgs", traffic.outMessages())
                .with("in_bytes", traffic.inBytes())
                .with("out_bytes", traffic.outBytes())
                .with("subscriptions", peer.subscriptionCount());
    }

    static JsonObject subscriptions(Query.Subscriptions wanted, Stream<SubscriptionDetail> all) {
        JsonObject json = new JsonObject();
        return switch (wanted) {
            case NONE -> json;
            case SUBJECTS ->
                json.withNonEmpty(
                        "subscriptions_list",
                        all.map(SubscriptionDetail::subject).toList());
            case DETAIL -> json.withNonEmpty("subscriptions_list_detail", all.toList());
        };
    }

    /** A trusted proxy, by its public NKey; null for none. */
    static @Nullable JsonObject proxy(@Nullable String key) {
        return key == null ? null : new JsonObject().with("key", key);
    }

    static JsonObject tls(@Nullable TlsInfo tls, boolean withCertificates) {
        if (tls == null) {
            return new JsonObject();
        }
        List<X509Certificate> shown = withCertificates ? tls.peerCertificates() : List.of();
        return new JsonObject()
                .with("tls_version", tls.version().replace("TLSv", "")) // Java says TLSv1.3 where Go says 1.3
                .with("tls_cipher_suite", tls.cipherSuite())
                .withNonEmpty(
                        "tls_peer_certs",
                        shown.stream().map(ConnectionMembers::certificate).toList())
                .withNonEmpty("tls_first", tls.first());
    }

    private static JsonObject certificate(X509Certificate certificate) {
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            byte[] ofKey = sha256.digest(certificate.getPublicKey().getEncoded());
            byte[] ofAll = sha256.digest(NamelessCertificates.issuedBytes(certificate));
            return new JsonObject()
                    .with("subject", certificate.getSubjectX500Principal().getName())
                    .with("spki_sha256", HexFormat.of().formatHex(ofKey))
                    .with("cert_sha256", HexFormat.of().formatHex(ofAll));
        } catch (CertificateEncodingException | NoSuchAlgorithmException e) {
            throw new IllegalStateException("A certificate that passed the handshake cannot be encoded", e);
        }
    }
}
