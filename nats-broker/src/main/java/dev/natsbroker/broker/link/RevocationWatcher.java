package dev.natsbroker.broker.link;

import java.security.cert.X509Certificate;

/** Is notified when the OCSP check of a peer's certificates fails. Called on any thread; must not block. */
public interface RevocationWatcher {
    /** A watcher that does nothing. */
    RevocationWatcher NONE = new RevocationWatcher() {};

    /** The responder reports {@code link} as revoked or unknown; it is the certificate {@code peer} or one of its issuers. */
    default void linkInvalid(X509Certificate peer, X509Certificate link, String status) {}

    /** A connection was rejected; {@code kind} is {@code Client}, {@code Leafnode} or the like. */
    default void rejected(String kind, X509Certificate peer) {}
}
