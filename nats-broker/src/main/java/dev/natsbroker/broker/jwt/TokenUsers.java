package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.CalloutSubjects;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.LoginProof;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.auth.UserLimits;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.message.UserGrant;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Validates users against the accounts that signed them. Immutable.
 *
 * @param accounts the accounts by public key
 * @param isWelcome whether users may authenticate in the account with a public key
 */
record TokenUsers(Map<String, TrustedAccount> accounts, Predicate<String> isWelcome, BrokerClock clock) {
    /** The public key of the account that a user says it belongs to. */
    static String accountNamedBy(Token user) {
        String named = user.nats().path("issuer_account").asString("");
        return named.isEmpty() ? user.issuer() : named;
    }

    /** Whether the account exists and has not expired. */
    boolean knowsAccount(String publicKey) {
        TrustedAccount account = accounts.get(publicKey);
        return account != null && !account.token().isExpiredAt(clock.now().getEpochSecond());
    }

    /** The user's account, provided that it still accepts the user's JWT. */
    TrustedAccount accountOf(Token user) {
        long now = clock.now().getEpochSecond();
        if (!isWelcome.test(accountNamedBy(user))) {
            throw new InvalidTokenException("its account is not listed in resolver_pinned_accounts");
        }
        TrustedAccount account = accounts.get(accountNamedBy(user));
        if (account == null) {
            throw new InvalidTokenException("no trusted operator has signed its account");
        }
        if (!account.signsUsersWith(user.issuer())) {
            throw new InvalidTokenException("its account does not sign users with this key");
        }
        if (!user.isValidAt(now)) {
            throw new InvalidTokenException("it has expired, or is not valid yet");
        }
        if (!account.token().isValidAt(now)) {
            throw new InvalidTokenException(
                    "the JWT of its account " + account.key() + " has expired, or is not valid yet",
                    AuthResult.Rejection.ACCOUNT_EXPIRED);
        }
        if (account.hasRevoked(user)) {
            throw new InvalidTokenException("its account has revoked it");
        }
        return account;
    }

    /** Fails unless the claims allow the peer's type of connection and its address. */
    static void requireAllowed(JsonNode claims, Credentials credentials) {
        List<String> types = TokenPermissions.texts(claims.path("allowed_connection_types"));
        if (!types.isEmpty()
                && types.stream()
                        .noneMatch(
                                type -> type.equalsIgnoreCase(credentials.type().name()))) {
            throw new InvalidTokenException("the user may not connect by " + credentials.type());
        }
        List<String> networks = TokenLimits.networks(claims);
        if (!networks.isEmpty()
                && networks.stream()
                        .noneMatch(network -> SourceNetwork.contains(
                                network, credentials.client().address()))) {
            throw new InvalidTokenException(
                    "the user may not connect from " + credentials.client().address());
        }
    }

    /** The user's permissions and limits: from its JWT, or from the template of the key that signed it. */
    static JsonNode claims(Token user, TrustedAccount account) {
        JsonNode template = account.scopeOf(user.issuer());
        return template.isMissingNode() ? user.nats() : template;
    }

    /** The identity of a peer that has presented {@code user}, if that user may connect the way the peer does. */
    UserIdentity identity(Token user, TrustedAccount account, Credentials credentials, LoginProof proof) {
        JsonNode claims = claims(user, account);
        requireAllowed(claims, credentials);
        PermissionOptions own = TokenPermissions.read(user.nats());
        if (claims != user.nats() && (own != null || TokenLimits.areGiven(user.nats()))) {
            throw new InvalidTokenException(
                    "a user of a scoped signing key may not have permissions or limits of its own");
        }
        UserGrant grant = new UserGrant(
                user.issuer(),
                user.subject(),
                user.name(),
                TokenPermissions.texts(user.nats().path("tags")),
                own != null);
        PermissionOptions options = own == null ? inherited(grant, account) : own;
        long end = TokenLimits.end(user.expires(), UserTimes.endOfWindow(claims, clock.now()));
        UserLimits limits = proof instanceof LoginProof.Callout
                ? TokenLimits.ofGranted(claims, end, account.token().expires())
                : TokenLimits.ofPresented(claims, end, account.token().expires());
        // Anyone who can read a bearer JWT can authenticate with it.
        String shown = proof instanceof LoginProof.Jwt jwt && !isBearer(user, account) ? jwt.text() : null;
        UserIdentity identity = UserIdentity.of(
                        user.subject(),
                        account.key(),
                        options == null ? null : Permissions.of(options),
                        limits.withRate(BrokerTags.ofUser(user).rateWithin(BrokerTags.ofAccount(account.token()))),
                        proof)
                .verifiedAs(proof instanceof LoginProof.Callout ? user.name() : user.subject(), grant.tags())
                .signedAs(signed(grant, account, shown))
                .requiringProxy(needsProxy(claims));
        return account.service() == null
                ? identity
                : CalloutSubjects.restrict(
                        identity, proof instanceof LoginProof.Jwt && account.serviceFor(user.subject()) == null);
    }

    /** What the account now grants an absent user: nothing if it would reject the login, and null if it imposes no restriction. */
    static @Nullable Permissions permissionsOf(UserGrant user, TrustedAccount account) {
        if (!account.signsUsersWith(user.issuer())) {
            return Permissions.NONE;
        }
        if (user.hasOwnPermissions()) {
            return account.scopeOf(user.issuer()).isMissingNode() ? null : Permissions.NONE;
        }
        try {
            PermissionOptions options = inherited(user, account);
            return options == null ? null : Permissions.of(options);
        } catch (InvalidTokenException | IllegalArgumentException unfitScope) {
            return Permissions.NONE;
        }
    }

    private static @Nullable PermissionOptions inherited(UserGrant user, TrustedAccount account) {
        PermissionOptions scope = TokenPermissions.read(account.scopeOf(user.issuer()));
        return scope == null ? account.defaultPermissions() : new UserTemplate(account.token(), user).fill(scope);
    }

    private static SignedUser signed(UserGrant user, TrustedAccount account, @Nullable String text) {
        String accountName = account.token().name();
        return new SignedUser(
                text,
                user.issuer(),
                user.name(),
                accountName.isEmpty() ? account.key() : accountName,
                user.tags(),
                user);
    }

    /** Whether the JWT alone authenticates the user. */
    static boolean isBearer(Token user, TrustedAccount account) {
        return claims(user, account).path("bearer_token").asBoolean(false);
    }

    /** Whether the user may connect only through a trusted proxy. */
    static boolean needsProxy(JsonNode claims) {
        return claims.path("proxy_required").asBoolean(false);
    }
}
