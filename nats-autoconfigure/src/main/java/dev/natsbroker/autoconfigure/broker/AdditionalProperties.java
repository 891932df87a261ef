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
import org.springframework.util.unit.DataSize;

/**
 * The properties below {@code nats.broker} that {@link NatsBrokerProperties} has no component for. That record and its nested records are
 * released API, so each new component would add another constructor to that file. {@link BoundProperties} binds both from the same names.
 *
 * @param operator Operator JWTs, or the paths of their files.
 * @param trustedKeys Public keys of trusted operators, instead of their JWTs.
 * @param resolver Resolver of account JWTs.
 * @param resolverPreload Account JWTs by public key.
 * @param resolverTls TLS settings of a URL resolver. Takes the same properties as the client listener.
 * @param resolverPinnedAccounts Public keys of the only accounts that accept connections. All by default.
 * @param defaultSentinel Bearer user JWT for clients that connect without a JWT.
 * @param proxies Trusted proxies.
 * @param ocsp OCSP stapling for clients.
 * @param defaultJsDomain Default JetStream domain by account.
 * @param authorization Users of the default account.
 * @param accounts Accounts by name.
 * @param tls TLS settings of the client listener.
 * @param jetstream JetStream settings.
 * @param websocket WebSocket listener.
 * @param mqtt MQTT listener.
 * @param console Web console.
 * @param cluster Cluster that the server belongs to.
 * @param leafNodes Leaf node connections.
 * @param gateway Gateways to other clusters.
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
        @DefaultValue @NestedConfigurationProperty MqttProperties mqtt,
        @DefaultValue @NestedConfigurationProperty ConsoleProperties console,
        @DefaultValue ServerPort cluster,
        @DefaultValue Port leafNodes,
        @DefaultValue ServerPort gateway) {

    /** Omits the sentinel, which is sufficient to authenticate. */
    @Override
    public String toString() {
        return "AdditionalProperties[trustedKeys=" + trustedKeys + ", authorization=" + authorization + "]";
    }

    /**
     * Resolver of account JWTs.
     *
     * @param type Resolver type: memory, full, cache, or URL(https://host/jwt/v1/accounts/).
     * @param dir Directory of a full resolver.
     * @param allowDelete Whether operators may delete accounts.
     * @param hardDelete Whether the files of deleted accounts are removed instead of renamed.
     * @param interval Interval between synchronizations with the other servers. One minute by default.
     * @param limit Maximum number of accounts. No limit by default, and 1000 in a cache.
     * @param ttl Time for which an account is cached. No limit by default.
     * @param timeout Timeout of a lookup on other servers. 90% of the authentication timeout by default.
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
     * Trusted proxies.
     *
     * @param trusted Trusted proxies, each identified by its public NKey.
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
     * @param mode OCSP stapling mode: never, auto, must or always.
     */
    record Ocsp(@DefaultValue("never") String mode) {}

    /**
     * Users of the default account.
     *
     * @param authCallout Auth callout settings.
     * @param proxyRequired Whether the single user or token must connect through a trusted proxy.
     * @param users Users with names or NKeys, instead of a single user.
     */
    record Authorization(
            @Nullable AuthCallout authCallout,
            @DefaultValue("false") boolean proxyRequired,
            @DefaultValue List<User> users) {}

    /**
     * Auth callout settings.
     *
     * @param issuer Public key of the account that signs the responses.
     * @param account Account of the auth callout service. The default account if not set.
     * @param authUsers Users that bypass the auth callout, including the service's own.
     * @param xkey Public curve key with which requests are encrypted. None by default.
     * @param allowedAccounts Accounts whose users are delegated to the service. All by default.
     */
    record AuthCallout(
            @Nullable String issuer,
            @Nullable String account,
            @DefaultValue List<String> authUsers,
            @Nullable String xkey,
            @DefaultValue List<String> allowedAccounts) {}

    /**
     * User, identified by its name or NKey.
     *
     * @param user Name of the user.
     * @param nkey Public NKey.
     * @param proxyRequired Whether the user must connect through a trusted proxy.
     * @param limits Rate limits of the user.
     */
    record User(
            @Nullable String user,
            @Nullable String nkey,
            @DefaultValue("false") boolean proxyRequired,
            @Nullable UserLimitsProperties limits) {
        boolean is(NatsBrokerProperties.User other) {
            return Objects.equals(user, other.user()) && Objects.equals(nkey, other.nkey());
        }
    }

    /**
     * Account.
     *
     * @param nkey Public NKey. Validated but ignored with a warning, because a configured account is identified by its name.
     * @param limits Connection limits of the account.
     * @param users Users of the account.
     * @param verifiedSender Subjects on which the server names the publisher in the Nats-Request-Info header.
     */
    record Account(
            @Nullable String nkey,
            @DefaultValue AccountLimits limits,
            @DefaultValue List<User> users,
            @DefaultValue List<String> verifiedSender) {
        static final Account NONE = new Account(null, new AccountLimits(-1, -1, null), List.of(), List.of());
    }

    /**
     * Connection limits of an account.
     *
     * @param maxLeafnodes Maximum number of leaf node connections. No limit by default.
     * @param msgsPerSecond Messages that all its connections together may publish per second. No limit by default.
     * @param bytesPerSecond Headers and payload that all its connections together may publish per second. No limit by default.
     */
    record AccountLimits(
            @DefaultValue("-1") int maxLeafnodes,
            @DefaultValue("-1") long msgsPerSecond,
            @Nullable DataSize bytesPerSecond) {}

    /**
     * JetStream settings of the server.
     *
     * @param extensionHint Whether a leaf node joins the JetStream cluster of its hub: will-extend or no-extend.
     * @param key Secret with which the store is encrypted. Not encrypted by default.
     * @param prevKey Secret that the key replaces. Needed for one start.
     * @param cipher Cipher of an encrypted store: aes or chacha. Defaults to that of the store, and to aes for a new one.
     * @param electionTimeout Time for which the replicas in a cluster wait for a silent leader before they elect another, from 1s to 30s.
     */
    record JetStream(
            @DefaultValue("none") ExtensionHint extensionHint,
            @Nullable String key,
            @Nullable String prevKey,
            @Nullable String cipher,
            @DefaultValue("1s") Duration electionTimeout) {

        /** Omits the keys. */
        @Override
        public String toString() {
            return "JetStream[extensionHint=" + extensionHint + ", cipher=" + cipher + ", electionTimeout="
                    + electionTimeout + "]";
        }
    }

    /**
     * Listener other than the client listener.
     *
     * @param tls TLS settings of the port.
     */
    record Port(@DefaultValue @NestedConfigurationProperty Tls tls) {}

    /**
     * TLS settings of a listener.
     *
     * @param ocspPeer OCSP verification of peer certificates.
     */
    record Tls(@NestedConfigurationProperty @Nullable OcspPeer ocspPeer) {}

    /**
     * Listener for routes or gateways.
     *
     * @param tls TLS settings of the port.
     */
    record ServerPort(
            @DefaultValue @NestedConfigurationProperty ServerTls tls) {}

    /**
     * TLS settings of a listener for routes or gateways.
     *
     * @param ocspPeer OCSP verification of peer certificates.
     * @param verifyCertAndCheckKnownUrls Whether servers authenticate by a certificate for the host of a configured URL.
     */
    record ServerTls(
            @NestedConfigurationProperty @Nullable OcspPeer ocspPeer,
            @DefaultValue("false") boolean verifyCertAndCheckKnownUrls) {}

    /**
     * OCSP revocation check of peer certificates.
     *
     * @param verify Whether to check peer certificates with their OCSP responders.
     * @param caTimeout Timeout for an OCSP responder.
     * @param allowedClockskew Tolerated clock difference between this server and a responder.
     * @param warnOnly Whether a failed check only logs a warning.
     * @param unknownIsGood Whether to accept a certificate with the status unknown.
     * @param allowWhenCaUnreachable Whether to accept a certificate when no responder is reachable.
     * @param cacheTtlWhenNextUpdateUnset Cache time of a response without a next update time.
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
