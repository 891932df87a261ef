package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.subject.Subjects;
import org.jspecify.annotations.Nullable;

/** Who an authenticated client is. Immutable. */
public final class UserIdentity {
    static final String REDACTED = "[REDACTED]";
    static final String TOKEN_LABEL = "Token \"" + REDACTED + "\"";

    private final @Nullable String name;
    private final String accountName;
    private final @Nullable Permissions permissions;
    private final @Nullable String nkey;
    private final @Nullable String secret;
    private final boolean verified;
    private final UserLimits limits;
    private final boolean proxyRequired;
    private final @Nullable String proxy;
    private final @Nullable SignedUser signed;

    private UserIdentity(
            @Nullable String name,
            String accountName,
            @Nullable Permissions permissions,
            @Nullable String nkey,
            @Nullable String secret,
            boolean verified,
            UserLimits limits,
            boolean proxyRequired,
            @Nullable String proxy,
            @Nullable SignedUser signed) {
        this.signed = signed;
        this.limits = limits;
        this.proxyRequired = proxyRequired;
        this.proxy = proxy;
        this.name = name;
        this.accountName = accountName;
        this.permissions = permissions;
        this.nkey = nkey;
        this.secret = secret;
        this.verified = verified;
    }

    /** A client of a configured user; {@code secret} is the password or token as configured. */
    static UserIdentity verified(
            String name,
            String accountName,
            @Nullable Permissions permissions,
            @Nullable String nkey,
            @Nullable String secret) {
        return new UserIdentity(name, accountName, permissions, nkey, secret, true, UserLimits.NONE, false, null, null);
    }

    /** A client of a server without authentication, by the name that it gave itself. */
    static UserIdentity unverified(@Nullable String name, String accountName) {
        return new UserIdentity(name, accountName, null, null, null, false, UserLimits.NONE, false, null, null);
    }

    /** A client that has shown a token, which is the {@code secret}. */
    public static UserIdentity ofToken(
            String nkey, String accountName, @Nullable Permissions permissions, String secret, UserLimits limits) {
        return new UserIdentity(nkey, accountName, permissions, nkey, secret, true, limits, false, null, null);
    }

    /** The name that monitoring shows: the user name, the public NKey, {@code [REDACTED]} for a token, or null. */
    public @Nullable String name() {
        return name;
    }

    /** The account that the client belongs to. */
    public String accountName() {
        return accountName;
    }

    /** What the client may do; null for no restriction. */
    public @Nullable Permissions permissions() {
        return permissions;
    }

    /** The public NKey that the client proved; null if it is known otherwise. */
    public @Nullable String nkey() {
        return nkey;
    }

    /** The client as log lines name it: {@code User "b"}, {@code Nkey "U…"}, {@code Token "[REDACTED]"}, {@code User "N/A"}. */
    public String logName() {
        if (name == null) {
            return "User \"N/A\"";
        }
        if (nkey != null) {
            return "Nkey " + Subjects.quote(name);
        }
        return name.equals(REDACTED) ? TOKEN_LABEL : "User " + Subjects.quote(name);
    }

    /** What applies to this client beside the limits of its account. */
    public UserLimits limits() {
        return limits;
    }

    /** The password or token as it was configured when the client was let in; after a reload it must be the same. */
    public @Nullable String secret() {
        return secret;
    }

    /** The public key of the proxy that vouched for the connection; null if none did. */
    public @Nullable String proxy() {
        return proxy;
    }

    /** The same user, for whose connections a trusted proxy has to vouch. */
    public UserIdentity needingProxy() {
        return new UserIdentity(name, accountName, permissions, nkey, secret, verified, limits, true, proxy, signed);
    }

    /** The same client, for whose connection this proxy has vouched; none if that is null. */
    UserIdentity by(@Nullable String vouching) {
        return new UserIdentity(
                name, accountName, permissions, nkey, secret, verified, limits, proxyRequired, vouching, signed);
    }

    boolean needsProxy() {
        return proxyRequired;
    }

    boolean lacksProxy() {
        return proxyRequired && proxy == null;
    }

    /** What the user's token says; null outside of operator mode. */
    public @Nullable SignedUser signed() {
        return signed;
    }

    /** The same client, with what its token says. */
    public UserIdentity signedAs(SignedUser user) {
        return new UserIdentity(
                name, accountName, permissions, nkey, secret, verified, limits, proxyRequired, proxy, user);
    }

    /** Whether the client proved who it is, rather than just said so. */
    boolean isVerified() {
        return verified;
    }

    /** The same client with other permissions; null for no restriction. */
    public UserIdentity withPermissions(@Nullable Permissions newPermissions) {
        return new UserIdentity(
                name, accountName, newPermissions, nkey, secret, verified, limits, proxyRequired, proxy, signed);
    }

    /** The same client under another name. */
    public UserIdentity named(@Nullable String displayName) {
        return new UserIdentity(
                displayName, accountName, permissions, nkey, secret, verified, limits, proxyRequired, proxy, signed);
    }

    /** The same client on a server that does not authenticate any more. */
    UserIdentity withoutRestrictions(String account) {
        return new UserIdentity(name, account, null, nkey, secret, verified, limits, proxyRequired, proxy, signed);
    }

    /** Leaves the secret out. */
    @Override
    public String toString() {
        return "UserIdentity[" + logName() + ", account=" + accountName + "]";
    }
}
