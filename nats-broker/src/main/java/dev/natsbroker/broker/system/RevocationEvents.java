package dev.natsbroker.broker.system;

import dev.natsbroker.broker.link.RevocationWatcher;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;

/** Publishes system events for certificates that fail OCSP validation. Thread-safe. */
record RevocationEvents(SystemEvents events) implements RevocationWatcher {
    @Override
    public void linkInvalid(X509Certificate peer, X509Certificate link, String status) {
        events.publish(
                "OCSP.PEER.LINK.INVALID",
                "ocsp_peer_link_invalid",
                new LinkInvalid(Shown.of(link), Shown.of(peer), "Invalid OCSP response status: " + status));
    }

    @Override
    public void rejected(String kind, X509Certificate peer) {
        events.publish(
                "OCSP.PEER.CONN.REJECT",
                "ocsp_peer_reject",
                new Rejected(kind, Shown.of(peer), "client not OCSP valid"));
    }

    private record LinkInvalid(Shown link, Shown peer, String reason) {}

    private record Rejected(String kind, Shown peer, String reason) {}

    private record Shown(String subject, String issuer, byte[] fingerprint, byte[] raw) {

        static Shown of(X509Certificate certificate) {
            String subject = certificate.getSubjectX500Principal().getName();
            try {
                byte[] encoded = certificate.getEncoded();
                byte[] fingerprint = MessageDigest.getInstance("SHA-256").digest(encoded);
                return new Shown(subject, certificate.getIssuerX500Principal().getName(), fingerprint, encoded);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("The certificate of " + subject + " cannot be written", e);
            }
        }
    }
}
