package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;

/**
 * OCSP revocation checking of client certificates.
 *
 * @param responderTimeout the timeout for an OCSP response
 * @param clockSkew the allowed clock skew between this machine and a responder
 * @param warnOnly whether a failed check only logs a warning instead of rejecting the client
 * @param unknownIsGood whether the status {@code unknown} is accepted
 * @param allowWhenUnreachable whether clients are accepted if no responder is reachable, unless their certificates are known to be revoked
 * @param lifeWithoutEnd how long a response without a next update time stays valid
 */
public record OcspPeerOptions(
        Duration responderTimeout,
        Duration clockSkew,
        boolean warnOnly,
        boolean unknownIsGood,
        boolean allowWhenUnreachable,
        Duration lifeWithoutEnd) {

    /** Returns the default options. */
    public static OcspPeerOptions defaults() {
        return OcspPeerKeys.get(new OptionValues());
    }
}
