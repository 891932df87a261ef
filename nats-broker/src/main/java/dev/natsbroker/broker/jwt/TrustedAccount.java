package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.PermissionOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The claims of an account JWT that concern its users. Immutable.
 *
 * @param token the JWT
 * @param text the JWT as it was signed
 * @param signingKeys signing keys that may sign users, each with the template that its users get, or a missing node
 * @param defaultPermissions for users whose JWTs have no permissions
 * @param isStrict whether only the signing keys may sign users, and the account's own key may not
 * @param service the account's auth callout; null if there is none
 */
record TrustedAccount(
        Token token,
        String text,
        Map<String, JsonNode> signingKeys,
        @Nullable PermissionOptions defaultPermissions,
        boolean isStrict,
        Callouts.@Nullable Service service) {
    private static final String ANY_ACCOUNT = "*";

    static TrustedAccount of(Token token, String text, boolean isOperatorStrict) {
        Map<String, JsonNode> keys = new HashMap<>();
        for (JsonNode key : token.nats().path("signing_keys")) {
            if (key.isObject()) {
                keys.put(key.path("key").asString(""), key.path("template"));
            } else {
                keys.put(key.asString(""), MissingNode.getInstance());
            }
        }
        JsonNode authorization = token.nats().path("authorization");
        String xkey = authorization.path("xkey").asString("");
        return new TrustedAccount(
                token,
                text,
                keys,
                TokenPermissions.read(token.nats().path("default_permissions")),
                isOperatorStrict
                        || token.nats().path("strict_signing_key_usage").asBoolean(false),
                authorization.path("auth_users").isEmpty()
                        ? null
                        : new Callouts.Service(token.subject(), token.subject(), xkey.isEmpty() ? null : xkey));
    }

    String key() {
        return token.subject();
    }

    /** Whether this is the account's own key, or one of its signing keys. */
    boolean owns(String publicKey) {
        return publicKey.equals(key()) || signingKeys.containsKey(publicKey);
    }

    /** Whether the account signs users with this key. */
    boolean signsUsersWith(String publicKey) {
        return publicKey.equals(key()) ? !isStrict : signingKeys.containsKey(publicKey);
    }

    /** Whether it signs activations with this key. A scoped key may be in other hands, and grants nothing beyond its scope. */
    boolean signsActivationsWith(String publicKey) {
        return signsUsersWith(publicKey) && scopeOf(publicKey).isMissingNode();
    }

    /** The template for the users of a signing key; a missing node if it has none. */
    JsonNode scopeOf(String publicKey) {
        return signingKeys.getOrDefault(publicKey, MissingNode.getInstance());
    }

    /** The auth callout that decides about this user; null if the JWT does. */
    Callouts.@Nullable Service serviceFor(String user) {
        return authorization("auth_users").contains(user) ? null : service;
    }

    /** Whether its auth callout may place a client in this other account. */
    boolean maySendTo(String account) {
        List<String> allowed = authorization("allowed_accounts");
        return allowed.contains(account) || allowed.contains(ANY_ACCOUNT);
    }

    private List<String> authorization(String field) {
        return TokenPermissions.texts(token.nats().path("authorization").path(field));
    }

    /** Whether bearer JWTs are allowed, which need no signature of the nonce. */
    boolean allowsBearers() {
        return !token.nats().path("limits").path("disallow_bearer").asBoolean(false);
    }

    /** Whether the account has revoked this user JWT, by its key or for all users, at or after its issue time. */
    boolean hasRevoked(Token user) {
        return hasRevoked(user.subject(), user.issuedAt());
    }

    /** Whether it has revoked the JWTs of this key that were issued up to that time. */
    boolean hasRevoked(String userKey, long issuedSeconds) {
        JsonNode revocations = token.nats().path("revocations");
        return isRevoked(revocations.path(userKey), issuedSeconds) || isRevoked(revocations.path("*"), issuedSeconds);
    }

    private static boolean isRevoked(JsonNode upTo, long issuedSeconds) {
        return upTo.isNumber() && issuedSeconds <= upTo.asLong(0);
    }
}
