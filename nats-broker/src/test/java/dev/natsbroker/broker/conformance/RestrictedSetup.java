package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.CalloutService.Grant;
import dev.natsbroker.broker.conformance.RestrictedPeer.Login;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The ways to sign in, each with one restricted user and an observer in the same account. Each opens all ports. */
enum RestrictedSetup {
    PASSWORD,
    NKEY,
    NO_AUTH_USER,
    CERTIFICATE,
    CALLOUT,
    JWT,
    BEARER_JWT,
    SCOPED_JWT,
    OPERATOR_CALLOUT,
    SCOPED_OPERATOR_CALLOUT;

    /**
     * The restrictions of a user.
     *
     * @param conf the keys of a configured user; null if there are none for it
     * @param claims those of a JWT, such as {@code exp}
     * @param nats the claims of NATS in a JWT
     */
    record Limits(@Nullable String conf, String claims, String nats) {}

    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey ACCOUNT = CalloutService.ISSUER;
    private static final NKey SCOPE = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);
    private static final NKey OBSERVER = Tokens.key(NKey.Type.USER);
    private static final String BEARER = "'bearer_token':true";
    private static final String UNLIMITED = "'subs':-1,'data':-1,'payload':-1,";

    boolean isConfigured() {
        return compareTo(CALLOUT) < 0;
    }

    boolean hasCallout() {
        return this == CALLOUT || this == OPERATOR_CALLOUT || this == SCOPED_OPERATOR_CALLOUT;
    }

    private boolean isOperated() {
        return compareTo(JWT) >= 0;
    }

    String conf(Limits limits, Path store) {
        String tls = this == CERTIFICATE ? LoginSetup.tls("verify_and_map") : "";
        return String.join(
                "\n",
                "jetstream { store_dir: '" + store + "' }",
                "websocket { listen: \"127.0.0.1:-1\", " + (tls.isEmpty() ? "no_tls: true" : tls) + " }",
                "leafnodes { listen: \"127.0.0.1:-1\", " + tls + " }",
                "mqtt { listen: \"127.0.0.1:-1\", " + tls + " }",
                isOperated() ? operator(limits) : accounts(limits));
    }

    private String accounts(Limits limits) {
        String name = switch (this) {
            case NKEY -> "nkey: " + USER.publicKey();
            case CERTIFICATE -> "user: \"alice@nats.example\"";
            default -> "user: alice, password: alice";
        };
        String user = this == CALLOUT ? "" : "{ " + name + ", " + limits.conf + " }";
        return "accounts { A { jetstream: enabled, users: [ { user: auth, password: auth }, " + user + " ] } }\n"
                + (this == NO_AUTH_USER ? "no_auth_user: alice" : "")
                + (this == CALLOUT
                        ? "authorization { auth_callout { issuer: " + ACCOUNT.publicKey()
                                + ", account: A, auth_users: [ auth ] } }"
                        : "");
    }

    private String operator(Limits limits) {
        String account = OperatedServer.limits("'disk_storage':-1,'streams':-1,'consumer':-1")
                + ",'signing_keys':[{'kind':'user_scope','key':'" + SCOPE.publicKey() + "','role':'r','template':{"
                + UNLIMITED + BEARER + and(limits.nats) + "}}]"
                + (hasCallout() ? ",'authorization':{'auth_users':['" + OBSERVER.publicKey() + "']}" : "");
        return String.join(
                "\n",
                "operator: " + Tokens.operator(OPERATOR, ""),
                "system_account: " + SYSTEM.publicKey(),
                "resolver: MEMORY",
                "resolver_preload {",
                SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", ""),
                ACCOUNT.publicKey() + ": " + Tokens.account(OPERATOR, ACCOUNT, "", account),
                "}");
    }

    private static String and(String more) {
        return more.isEmpty() ? "" : "," + more;
    }

    Login login(Limits limits) {
        return switch (this) {
            case PASSWORD, CALLOUT -> new Login("alice", null, null, false);
            case NKEY -> new Login(null, null, USER, false);
            case NO_AUTH_USER, CERTIFICATE -> new Login(null, null, null, this == CERTIFICATE);
            case JWT -> new Login(null, Tokens.user(ACCOUNT, USER, limits.claims, limits.nats), USER, false);
            case BEARER_JWT -> bearer(Tokens.user(ACCOUNT, USER, limits.claims, BEARER + and(limits.nats)));
            case SCOPED_JWT -> bearer(Tokens.sign(SCOPE, USER.publicKey(), "user", limits.claims, ofAccount()));
            case OPERATOR_CALLOUT, SCOPED_OPERATOR_CALLOUT -> bearer(Tokens.user(ACCOUNT, USER, "", BEARER));
        };
    }

    private static Login bearer(String jwt) {
        return new Login(null, jwt, null, false);
    }

    private static String ofAccount() {
        return "'issuer_account':'" + ACCOUNT.publicKey() + "'";
    }

    /** The observer is also the user of the auth callout service. */
    Login observer() {
        return isOperated() ? bearer(Tokens.user(ACCOUNT, OBSERVER, "", BEARER)) : new Login("auth", null, null, false);
    }

    Grant grant(Limits limits) {
        return switch (this) {
            case CALLOUT -> new Grant("'aud':'A'" + and(limits.claims), limits.nats);
            case SCOPED_OPERATOR_CALLOUT -> new Grant(limits.claims, ofAccount(), SCOPE);
            default -> new Grant(limits.claims, limits.nats);
        };
    }
}
