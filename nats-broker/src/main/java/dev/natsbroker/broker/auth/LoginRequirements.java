package dev.natsbroker.broker.auth;

import org.jspecify.annotations.Nullable;

/**
 * The authentication requirements of a port, which apply before a peer has sent anything.
 *
 * @param authRequired whether a rule has to admit them; if not, the port is open
 * @param nonceRequired whether INFO holds a nonce to sign
 * @param hidesAuthRequired whether the first INFO omits {@code auth_required}, because there is a {@code no_auth_user}
 * @param connectOptional whether another operation may come first, which then counts as a CONNECT without credentials
 * @param xkey the server's public curve key, published in INFO for auth callouts; null if there are none
 */
public record LoginRequirements(
        boolean authRequired,
        boolean nonceRequired,
        boolean hidesAuthRequired,
        boolean connectOptional,
        @Nullable String xkey) {

    LoginRequirements withNonce() {
        return new LoginRequirements(authRequired, true, hidesAuthRequired, connectOptional, xkey);
    }

    /** Returns a copy for a port with an auth callout, whose requests are encrypted with {@code serverXkey} unless that is null. */
    public LoginRequirements withCallout(@Nullable String serverXkey) {
        return new LoginRequirements(authRequired, nonceRequired, hidesAuthRequired, connectOptional, serverXkey);
    }
}
