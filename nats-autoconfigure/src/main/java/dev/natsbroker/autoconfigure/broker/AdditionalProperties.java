package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.ExtensionHint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties below {@code nats.broker} that {@link NatsBrokerProperties} has no component for. That record and those nested in it are
 * released, and each new component would add a constructor to their one file. {@link BoundProperties} binds both from the same names.
 *
 * @param operator JWTs of the operators who vouch for accounts, or the files that hold them.
 * @param trustedKeys Public keys of such operators, in place of their JWTs.
 * @param resolver Where the JWTs of accounts come from.
 * @param resolverPreload JWTs of accounts by their public keys.
 * @param resolverTls TLS of the requests of a URL resolver, with the same properties as that of the client listener.
 * @param resolverPinnedAccounts Public keys of the accounts that users may log in to. All by default.
 * @param defaultSentinel JWT of the bearer user that clients without one log in as.
 * @param proxies Proxies that vouch for connections.
 * @param ocsp OCSP stapling for clients.
 * @param defaultJsDomain JetStream domain that the plain requests of an account go to, by account.
 * @param authorization Users of the default account.
 * @param accounts Accounts by name.
 * @param tls TLS of the client listener.
 * @param jetstream Streams, consumers, key-value and object stores.
 * @param websocket Port for clients that connect by WebSocket.
 * @param cluster Cluster that the server belongs to.
 * @param leafNodes Servers that extend this one.
 * @param gateway Connections to other clusters.
 */
@ConfigurationProperties(prefix = NatsBrokerProperties.PREFIX, ignoreUnknownFields = false)
record AdditionalProperties(
        @DefaultValue List<String> operator,
        @DefaultValue List<String> trustedKeys,
        @Nullable Resolver resolver,
        @DefaultValue Map<String, String> resolverPreload,
        @NestedConfigurationProperty NatsBrokerProperties.@Nullable Tls resolverTls,
        @DefaultValue List<String> resolverPinnedAccounts,
        @Nullable String defaultSentinel,
        @DefaultValue Proxies proxies,
        @DefaultValue Ocsp ocsp,
        @DefaultValue Map<String, String> defaultJsDomain,
        @DefaultValue Authorization authorization,
        @DefaultValue Map<String, Account> accounts,
        @DefaultValue Tls tls,
        @DefaultValue JetStream jetstream,
        @DefaultValue Port websocket,
        @DefaultValue Port cluster,
        @DefaultValue Port leafNodes,
        @DefaultValue Port gateway) {

    /** Leaves out the sentinel, which is enough to log in. */
    @Override
    public String toString() {
        return "AdditionalProperties[trustedKeys=" + trustedKeys + ", authorization=" + authorization + "]";
    }

    /**
     * Where the JWTs of accounts come from.
     *
     * @param type Kind of the resolver: memory, full, cache, or URL(https://host/jwt/v1/accounts/).
     * @param dir Folder of a full resolver.
     * @param allowDelete Whether operators may delete accounts.
     * @param hardDelete Whether the files of deleted accounts are removed instead of renamed.
     * @param interval Time between two comparisons with the other servers. One minute by default.
     * @param limit Maximum number of accounts. No limit by default, and 1000 in a cache.
     * @param ttl Time that an account stays in a cache. No limit by default.
     * @param timeout Time for other servers to answer. Nine tenths of the time to authenticate by default.
     */
    record Resolver(
            @Nullable String type,
            @Nullable Path dir,
            @Nullable Boolean allowDelete,
            @Nullable Boolean hardDelete,
            @Nullable Duration interval,
            @Nullable Long limit,
            @Nullable Duration ttl,
            @Nullable Duration timeout) {}

    /**
     * Proxies that vouch for connections.
     *
     * @param trusted Proxies whose signature is accepted, each with its public NKey as key.
     */
    record Proxies(@DefaultValue List<Proxy> trusted) {}

    /**
     * Trusted proxy.
     *
     * @param key Public NKey.
     */
    record Proxy(String key) {}

    /**
     * OCSP stapling for clients.
     *
     * @param mode Certificates that come with the answer of their authority: never, auto, must or always.
     */
    record Ocsp(@DefaultValue("never") String mode) {}

    /**
     * Users of the default account.
     *
     * @param authCallout Service that decides who may connect.
     * @param proxyRequired Whether the single user or token has to connect through a trusted proxy.
     * @param users Users with names or NKeys, in place of the single one.
     */
    record Authorization(
            @Nullable AuthCallout authCallout,
            @DefaultValue("false") boolean proxyRequired,
            @DefaultValue List<User> users) {}

    /**
     * Service that decides who may connect.
     *
     * @param issuer Public key of the account that signs the answers.
     * @param account Account in which the service listens. The default one if it is not set.
     * @param authUsers Users that log in without the service, at least its own.
     * @param xkey Public curve key for which requests are encrypted. None by default.
     * @param allowedAccounts Accounts about whose users the service decides. All by default.
     */
    record AuthCallout(
            @Nullable String issuer,
            @Nullable String account,
            @DefaultValue List<String> authUsers,
            @Nullable String xkey,
            @DefaultValue List<String> allowedAccounts) {}

    /**
     * User, with what tells it from the others.
     *
     * @param user Name of the user.
     * @param nkey Public NKey.
     * @param proxyRequired Whether the user has to connect through a trusted proxy.
     */
    record User(
            @Nullable String user,
            @Nullable String nkey,
            @DefaultValue("false") boolean proxyRequired) {

        boolean is(NatsBrokerProperties.User other) {
            return Objects.equals(user, other.user()) && Objects.equals(nkey, other.nkey());
        }
    }

    /**
     * Account.
     *
     * @param nkey Public NKey, which is checked and gives a warning: a configured account is known by its name.
     * @param limits What the connections of the account may use.
     * @param users Users of the account.
     */
    record Account(
            @Nullable String nkey,
            @DefaultValue AccountLimits limits,
            @DefaultValue List<User> users) {
        static final Account NONE = new Account(null, new AccountLimits(-1), List.of());
    }

    /**
     * What the connections of an account may use.
     *
     * @param maxLeafnodes Maximum number of leaf node connections. No limit by default.
     */
    record AccountLimits(@DefaultValue("-1") int maxLeafnodes) {}

    /**
     * JetStream of the server.
     *
     * @param extensionHint Whether a leaf node joins the JetStream cluster of its hub: will-extend or no-extend.
     */
    record JetStream(@DefaultValue("none") ExtensionHint extensionHint) {}

    /**
     * Port beside that of clients.
     *
     * @param tls TLS of the port.
     */
    record Port(@DefaultValue @NestedConfigurationProperty Tls tls) {}

    /**
     * TLS of a port.
     *
     * @param ocspPeer Check whether the certificates of those who connect were revoked.
     */
    record Tls(@NestedConfigurationProperty @Nullable OcspPeer ocspPeer) {}

    /**
     * Check whether the certificates of those who connect were revoked.
     *
     * @param verify Whether their authorities are asked.
     * @param caTimeout Time for a responder to answer.
     * @param allowedClockskew Maximum difference between the clocks of this machine and a responder.
     * @param warnOnly Whether a failed check only gives a warning.
     * @param unknownIsGood Whether a certificate that the responder does not know is accepted.
     * @param allowWhenCaUnreachable Whether a certificate is accepted when no responder answers.
     * @param cacheTtlWhenNextUpdateUnset Time that an answer holds if it does not say so itself.
     */
    record OcspPeer(
            @Nullable Boolean verify,
            @DefaultValue("2s") Duration caTimeout,
            @DefaultValue("30s") Duration allowedClockskew,
            @DefaultValue("false") boolean warnOnly,
            @DefaultValue("false") boolean unknownIsGood,
            @DefaultValue("false") boolean allowWhenCaUnreachable,
            @DefaultValue("1h") Duration cacheTtlWhenNextUpdateUnset) {}
}
