package dev.natsbroker.broker.auth;

import org.jspecify.annotations.Nullable;

/**
 * What a port asks of peers before they have said anything.
 *
 * @param authRequired whether a rule has to admit them; if not, the port is open
 * @param nonceRequired whether INFO holds a nonce to sign
 * @param hidesAuthRequired whether the first INFO leaves {@code auth_required} out, because there is a {@code no_auth_user}
 * @param connectOptional whether another operation may come first, which then counts as a CONNECT without credentials
 * @param xkey the server's public curve key, which INFO shows to auth callouts; null if there are none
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

    /** The same where an auth callout decides, to which the server encrypts with {@code serverXkey} unless that is null. */
    public LoginRequirements withCallout(@Nullable String serverXkey) {
        return new LoginRequirements(authRequired, nonceRequired, hidesAuthRequired, connectOptional, serverXkey);
    }
}
