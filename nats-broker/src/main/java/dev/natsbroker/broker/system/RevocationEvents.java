package dev.natsbroker.broker.system;

import dev.natsbroker.broker.link.RevocationWatcher;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import tools.jackson.core.JsonGenerator;

/** Publishes system events for certificates that fail OCSP validation. Thread-safe. */
record RevocationEvents(SystemEvents events) implements RevocationWatcher {
    @Override
    public void linkInvalid(X509Certificate peer, X509Certificate link, String status) {
        events.publish("OCSP.PEER.LINK.INVALID", "ocsp_peer_link_invalid", json -> {
            write(json, "link", link);
            write(json, "peer", peer);
            json.writeStringProperty("reason", "Invalid OCSP response status: " + status);
        });
    }

    @Override
    public void rejected(String kind, X509Certificate peer) {
        events.publish("OCSP.PEER.CONN.REJECT", "ocsp_peer_reject", json -> {
            json.writeStringProperty("kind", kind);
            write(json, "peer", peer);
            json.writeStringProperty("reason", "client not OCSP valid");
        });
    }

    private static void write(JsonGenerator json, String name, X509Certificate certificate) {
        json.writeObjectPropertyStart(name);
        json.writeStringProperty(
                "subject", certificate.getSubjectX500Principal().getName());
        json.writeStringProperty("issuer", certificate.getIssuerX500Principal().getName());
        try {
            byte[] encoded = certificate.getEncoded();
            json.writeBinaryProperty(
                    "fingerprint", MessageDigest.getInstance("SHA-256").digest(encoded));
            json.writeBinaryProperty("raw", encoded);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "The certificate of " + certificate.getSubjectX500Principal() + " cannot be written", e);
        }
        json.writeEndObject();
    }
}
