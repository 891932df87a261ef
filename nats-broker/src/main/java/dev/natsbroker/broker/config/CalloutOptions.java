package dev.natsbroker.broker.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Auth callout: delegates the authentication and authorization of clients to a service (ADR-26).
 *
 * @param issuer the public key of the account that signs the service's responses
 * @param account the account in which the service subscribes
 * @param users the users that bypass the callout, by name or NKey: at least the service's own user
 * @param xkey the service's public curve key, used to encrypt requests; null for unencrypted requests
 * @param allowedAccounts the accounts whose configured users are delegated to the service; empty for all
 */
public record CalloutOptions(
        String issuer,
        String account,
        List<String> users,
        @Nullable String xkey,
        List<String> allowedAccounts) {
    /** Copies the lists. */
    public CalloutOptions {
        users = List.copyOf(users);
        allowedAccounts = List.copyOf(allowedAccounts);
    }
}
