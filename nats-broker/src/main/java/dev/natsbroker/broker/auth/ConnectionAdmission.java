package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.auth.AuthResult.Rejection;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.message.UserGrant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The single place that admits connections of clients, WebSocket and MQTT clients, and leaf nodes. A peer is rejected unless a rule of its port's
 * {@link PortPolicy} admits it. Immutable; a reload or an account change creates a new instance, against which each {@link Authentication} is
 * then checked.
 */
public final class ConnectionAdmission {
    private record Port(PortPolicy policy, Authenticator authenticator, LoginRequirements requirements) {}

    private final Map<ConnectionType, Port> ports = new EnumMap<>(ConnectionType.class);
    private final @Nullable Port console;
    private final boolean consoleRequiresSecret;
    private final TrustedProxies proxies;
    private final LoginChecks checks;
    private final AdmittedPeers peers;
    private final Object version = new Object();

    /** Creates an admission that no server uses, as in a check of the configuration. */
    public ConnectionAdmission(
            BrokerOptions options, Function<ConfiguredAuthenticator, Authenticator> delegation, LoginChecks checks) {
        this(options, delegation, checks, new AdmittedPeers());
    }

    /**
     * Creates the admission for all ports.
     *
     * @param peers the same for the lifetime of a server
     * @param delegation wraps the configured users of a port with the auth callout or the operator, if there is one
     * @throws IllegalArgumentException when permissions or the {@code no_auth_user} are invalid
     */
    public ConnectionAdmission(
            BrokerOptions options,
            Function<ConfiguredAuthenticator, Authenticator> delegation,
            LoginChecks checks,
            AdmittedPeers peers) {
        this.proxies = new TrustedProxies(options.listen().trustedProxies());
        this.checks = checks;
        this.peers = peers;
        PortPolicies policies = new PortPolicies(options);
        for (PortPolicy policy : policies.all()) {
            ports.put(policy.type(), newPort(policy, delegation));
        }
        this.console = options.console().enabled() ? newPort(policies.ofConsole(), delegation) : null;
        this.consoleRequiresSecret = console != null && policies.requiresSecret(console.policy());
    }

    private ConnectionAdmission(
            ConnectionAdmission before, Function<ConfiguredAuthenticator, Authenticator> delegation) {
        this.proxies = before.proxies;
        this.checks = before.checks;
        this.peers = before.peers;
        before.ports.forEach((type, port) -> ports.put(type, newPort(port.policy(), delegation)));
        this.console = before.console == null ? null : newPort(before.console.policy(), delegation);
        this.consoleRequiresSecret = before.consoleRequiresSecret;
    }

    /** The same rules with other account JWTs. Only the {@link #peers} of the changed accounts have to be checked again. */
    public ConnectionAdmission withAccounts(Function<ConfiguredAuthenticator, Authenticator> delegation) {
        return new ConnectionAdmission(this, delegation);
    }

    /** Identifies this instance without keeping its users and accounts reachable. */
    Object version() {
        return version;
    }

    /** See {@link Authenticator#accountsOf}. */
    List<String> accountsOf(Authentication.Peer peer, UserIdentity user) {
        return portOf(peer.credentials()).authenticator().accountsOf(user);
    }

    /** The admitted peers, by the accounts that they depend on. */
    public AdmittedPeers peers() {
        return peers;
    }

    private Port newPort(PortPolicy policy, Function<ConfiguredAuthenticator, Authenticator> delegation) {
        Authenticator authenticator = delegation.apply(new ConfiguredAuthenticator(policy, checks));
        LoginRequirements ofUsers = authenticator.requirements();
        return new Port(policy, authenticator, proxies.isEmpty() ? ofUsers : ofUsers.withNonce());
    }

    /** The authentication requirements at the port of the console. */
    public LoginRequirements requirementsOfConsole() {
        return consolePort().requirements();
    }

    /** Whether nobody gets into the console just by reaching its port, or by a certificate that the browser presents. */
    public boolean consoleRequiresSecret() {
        return consoleRequiresSecret;
    }

    /** Whether no port has a login, so that all peers have the same rights. */
    public boolean admitsEverybody() {
        return ports.values().stream().allMatch(port -> port.policy().openAccount() != null)
                && (console == null || console.policy().openAccount() != null);
    }

    /** Whether every port for MQTT has {@linkplain Authenticator#hasRemoved removed} a user. */
    public boolean hasRemovedMqttUser(String account, String verifiedName, long admittedSeconds) {
        return ports.values().stream()
                .filter(port -> port.policy().type().isMqtt())
                .allMatch(port -> port.authenticator().hasRemoved(account, verifiedName, admittedSeconds));
    }

    /** The {@linkplain Authenticator#permissionsOf present permissions} of a user of MQTT. */
    public @Nullable Permissions permissionsOfMqttUser(String account, String verifiedName, @Nullable UserGrant grant) {
        return ports.values().stream()
                .filter(port -> port.policy().type().isMqtt())
                .flatMap(port -> Stream.ofNullable(port.authenticator().permissionsOf(account, verifiedName, grant)))
                .findFirst()
                .orElse(null);
    }

    /** The authentication requirements for connections of this type. */
    public LoginRequirements requirementsOf(ConnectionType type) {
        return portOf(type).requirements();
    }

    /** See {@link Authenticator#delegatingAccount}. */
    public @Nullable String delegatingAccount(Credentials credentials) {
        return portOf(credentials).authenticator().delegatingAccount(credentials.withMqttToken());
    }

    /** Authenticates a peer. Does not block. */
    public CompletionStage<AuthResult> admit(Credentials credentials, LoginAttempt attempt) {
        if (isUnpinned(credentials)) { // a reload happened between the TLS handshake and CONNECT
            return CompletableFuture.completedFuture(
                    credentials.rejected("certificate is not pinned", Rejection.CREDENTIALS));
        }
        if (proxies.isEmpty() || credentials.proxySig() == null) {
            return admit(credentials, null, attempt);
        }
        return CompletableFuture.supplyAsync(
                        () -> proxies.signerOf(credentials), checks.signaturesOf(LoginChecks.NO_ACCOUNT, attempt))
                .thenCompose(proxy -> proxy == null
                        ? CompletableFuture.completedFuture(
                                credentials.rejected("proxy is not trusted", Rejection.PROXY_NOT_TRUSTED))
                        : admit(credentials, proxy, attempt));
    }

    private CompletionStage<AuthResult> admit(Credentials credentials, @Nullable String proxy, LoginAttempt attempt) {
        return portOf(credentials)
                .authenticator()
                .authenticate(credentials.withMqttToken(), attempt)
                .thenApply(result -> through(proxy, credentials, result));
    }

    /** Decides whether a peer that was previously admitted as {@code known} may stay, and with which permissions. Does not block. */
    public CompletionStage<AuthResult> readmit(Credentials credentials, UserIdentity known) {
        Port port = portOf(credentials);
        String proxy = known.proxy();
        if (proxy != null && !proxies.trusts(proxy)) {
            return CompletableFuture.completedFuture(ended(known, Rejection.PROXY_NOT_TRUSTED));
        }
        if (isUnpinned(credentials)) {
            return CompletableFuture.completedFuture(ended(known, Rejection.CREDENTIALS));
        }
        return port.authenticator()
                .reauthenticate(credentials.withMqttToken(), known)
                .thenApply(result -> inSameAccount(known, through(proxy, credentials, result)));
    }

    /** The listener has already decided, by {@code allow_non_tls}, whether a peer may connect without TLS. */
    private boolean isUnpinned(Credentials credentials) {
        return credentials.client().tls() != null
                && !portOf(credentials).policy().pinned().allows(credentials.certs());
    }

    private Port consolePort() {
        return Objects.requireNonNull(console, "the console is not enabled");
    }

    private Port portOf(Credentials credentials) {
        return credentials.client().console() ? consolePort() : portOf(credentials.type());
    }

    private Port portOf(ConnectionType type) {
        return Objects.requireNonNull(ports.get(type), "no port serves this type of connection");
    }

    private static AuthResult through(@Nullable String proxy, Credentials credentials, AuthResult result) {
        if (!(result instanceof AuthResult.Accepted accepted)) {
            return result;
        }
        if (proxy != null) {
            return new AuthResult.Accepted(accepted.identity().through(proxy));
        }
        if (!accepted.identity().proxyRequired()) {
            return result;
        }
        AuthResult.ByCallout callout = accepted.callout();
        return new AuthResult.Rejected(
                credentials
                        .rejected("proxy connection required", Rejection.PROXY_REQUIRED)
                        .reason(),
                Rejection.PROXY_REQUIRED,
                callout == null ? null : callout.because("Proxy connection required"));
    }

    /** Subscriptions cannot move to another account, so the peer must authenticate again. */
    private static AuthResult inSameAccount(UserIdentity known, AuthResult result) {
        return switch (result) {
            case AuthResult.Rejected rejected ->
                rejected.callout() == null ? ended(known, rejected.rejection()) : rejected;
            case AuthResult.Accepted accepted ->
                accepted.identity().accountName().equals(known.accountName())
                        ? accepted
                        : ended(known, Rejection.CREDENTIALS);
        };
    }

    private static AuthResult ended(UserIdentity known, Rejection rejection) {
        return new AuthResult.Rejected("authentication no longer valid - " + known.logName(), rejection);
    }
}
