package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.HostAndPortText;
import dev.natsbroker.broker.config.value.SubjectSyntax;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates options from any source against each other, at startup and before a reload. */
final class OptionsCheck {
    private static final int HIGH_PAYLOAD = 8 * 1024 * 1024;
    private static final Pattern SHA256 = Pattern.compile("[a-f0-9]{64}");
    private static final Pattern BCRYPT = Pattern.compile("\\$2[abxy]\\$\\d{2}\\$.*", Pattern.DOTALL);

    private final BrokerOptions options;

    OptionsCheck(BrokerOptions options) {
        this.options = options;
    }

    void requireValid() {
        unsupported();
        limits();
        logins();
        new LoginCheck(options).requireValid();
        options.allUsers().forEach(this::permissions);
        new SharingCheck(options.accounts()).requireValid();
        requireNoAuthUser(options, options.authorization().noAuthUser());
        systemAccount();
        verifiedSender();
        jetStream();
        new DomainCheck(options).requireValid();
        tls(options.tls());
        monitoring();
        clientAdvertise();
        gateway();
        new WebSocketCheck(options).requireValid();
        tls(options.webSocket().tls());
        new MqttCheck(options).requireValid();
        tls(options.mqtt().tls());
        new ConsoleCheck(options).requireValid();
        tls(options.console().tls());
        knownUrls();
    }

    private void verifiedSender() {
        String name = options.effectiveSystemAccount();
        AccountOptions system = name == null ? null : options.accounts().get(name);
        // The tag in a system account's JWT is ignored instead: a pushed JWT must not make the options invalid.
        if (system != null
                && !system.verifiedSender().isEmpty()
                && !options.authorization().operator().isEnabled()) {
            throw new ConfigException("verified_sender is not supported in the system account " + name + ": remove it");
        }
    }

    /** Only routes and gateways have URLs to compare a certificate with. */
    private void knownUrls() {
        if (Stream.concat(Declarations.tlsOfClientPorts().stream(), Stream.of(LeafNodeKeys.TLS))
                .map(options::get)
                .anyMatch(tls -> tls != null && tls.checkKnownUrls())) {
            throw new ConfigException(
                    "verify_cert_and_check_known_urls not supported in this context: use it for cluster or gateway");
        }
    }

    /** Warnings about settings that are valid but should be changed. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (options.limits().maxPayloadBytes() > HIGH_PAYLOAD) {
            warnings.add("Maximum payloads over 8.00 MB are generally discouraged and could lead to poor performance");
        }
        if (hasPlainPassword()) {
            warnings.add("Plaintext passwords detected, use nkeys or bcrypt");
        }
        warnings.addAll(new LoginCheck(options).warnings());
        warnings.addAll(new DomainCheck(options).warnings());
        if (options.jetStream().enabled() && options.jetStream().storeDirectory() == null) {
            warnings.add("Temporary storage directory used, data could be lost on system reboot");
        }
        warnings.addAll(IgnoredOptions.warningsOf(options));
        return warnings;
    }

    private boolean hasPlainPassword() {
        String single = options.authorization().password();
        TlsOptions tls = options.tls();
        boolean byCertificate = tls != null && tls.verifyAndMap();
        return single != null && !BCRYPT.matcher(single).matches()
                || options.allUsers()
                        .filter(user -> user.nkey() == null)
                        .map(UserOptions::password)
                        .anyMatch(password -> password == null
                                ? !byCertificate
                                : !BCRYPT.matcher(password).matches());
    }

    /** Options that the engine does not support are rejected, never ignored. */
    private void unsupported() {
        if (options.engine().transport() == EngineOptions.Transport.IO_URING) {
            throw new ConfigException(
                    "the transport IO_URING is not supported by this version: use AUTO, EPOLL or NIO");
        }
    }

    private void limits() {
        TimingOptions timing = options.timing();
        if (timing.lameDuckGracePeriod().compareTo(timing.lameDuckDuration()) >= 0) {
            throw new ConfigException("lame duck grace period (" + GoFormat.duration(timing.lameDuckGracePeriod())
                    + ") should be strictly lower than lame duck duration ("
                    + GoFormat.duration(timing.lameDuckDuration()) + ")");
        }
        LimitOptions limits = options.limits();
        if (limits.maxPayloadBytes() > limits.maxPendingBytes()) {
            throw new ConfigException("max_payload (" + limits.maxPayloadBytes()
                    + ") cannot be higher than max_pending (" + limits.maxPendingBytes() + ")");
        }
    }

    private void logins() {
        OperatorOptions operator = options.authorization().operator();
        if (operator.defaultSentinel() != null && !operator.isEnabled()) {
            throw new ConfigException("default sentinel requires operators and accounts");
        }
        TlsOptions resolverTls = operator.resolverTls();
        if (resolverTls != null && !resolverTls.pinnedCerts().isEmpty()) {
            throw new ConfigException(
                    "resolver_tls does not support pinned_certs; put the CA of the resolver in ca_file");
        }
        Set<String> names = new HashSet<>();
        options.allUsers().forEach(user -> {
            if (!names.add(user.identity())) {
                String kind = user.nkey() == null ? "user " : "nkey ";
                throw new ConfigException("Duplicate " + kind + GoFormat.quote(user.identity()) + " detected");
            }
        });
    }

    private void permissions(UserOptions user) {
        PermissionOptions permissions = user.permissions();
        if (permissions == null) {
            return;
        }
        String problem = problem("publish", permissions.publish(), false);
        if (problem == null) {
            problem = problem("subscribe", permissions.subscribe(), true);
        }
        if (problem != null) {
            String kind = user.nkey() == null ? "user " : "nkey ";
            throw new ConfigException(
                    "invalid permissions for " + kind + GoFormat.quote(user.identity()) + ": " + problem);
        }
    }

    private static @Nullable String problem(String direction, SubjectRules rules, boolean queuesAllowed) {
        List<String> allow = rules.allow();
        String problem = allow == null ? null : SubjectSyntax.problem(allow, queuesAllowed);
        if (problem != null) {
            return direction + " allow: " + problem;
        }
        problem = SubjectSyntax.problem(rules.deny(), queuesAllowed);
        return problem == null ? null : direction + " deny: " + problem;
    }

    /** Fails unless {@code name} is the name of a user, or null. */
    static void requireNoAuthUser(BrokerOptions options, @Nullable String name) {
        if (name == null) {
            return;
        }
        if (options.allUsers().findAny().isEmpty()) {
            throw new ConfigException("no_auth_user: \"" + name + "\" present, but users/nkeys are not defined");
        }
        if (options.allUsers().map(UserOptions::identity).noneMatch(name::equals)) {
            throw new ConfigException("no_auth_user: \"" + name
                    + "\" not present as user or nkey in authorization block or account configuration");
        }
    }

    private void systemAccount() {
        String name = options.systemAccount();
        boolean canBeFound = options.authorization().operator().accountUrl() != null;
        if (name != null
                && !canBeFound
                && !name.equals(BrokerOptions.DEFAULT_SYSTEM_ACCOUNT)
                && !options.accounts().containsKey(name)) {
            throw new ConfigException("error resolving system account: account missing");
        }
    }

    private void jetStream() {
        String name = options.effectiveSystemAccount();
        AccountOptions account = name == null ? null : options.accounts().get(name);
        if (options.jetStream().enabled() && account != null && account.jetStream() != null) {
            throw new ConfigException("Not allowed to enable JetStream on the system account");
        }
    }

    private static void tls(@Nullable TlsOptions tls) {
        if (tls == null) {
            return;
        }
        for (String hash : tls.pinnedCerts()) {
            if (!SHA256.matcher(hash).matches()) {
                throw new ConfigException("error parsing 'pinned_certs' key " + hash + " does not look like lower case"
                        + " hex-encoded sha256 of DER encoded SubjectPublicKeyInfo");
            }
        }
        if ((tls.certFile() == null) != (tls.keyFile() == null)) {
            String missing = tls.certFile() == null ? "cert_file" : "key_file";
            throw new ConfigException("missing '" + missing + "' in TLS configuration");
        }
    }

    private void monitoring() {
        MonitorOptions monitor = options.monitor();
        if (monitor.httpPort() != 0 && monitor.httpsPort() != 0) {
            throw new ConfigException("Can't start monitoring: can't specify both HTTP (" + monitor.httpPort()
                    + ") and HTTPs (" + monitor.httpsPort() + ") ports");
        }
        if (monitor.httpsPort() != 0 && options.tls() == null) {
            throw new ConfigException("Can't start monitoring: TLS cert and key required for HTTPS");
        }
    }

    private void gateway() {
        GatewayOptions gateway = options.gateway();
        String name = gateway.name();
        String cluster = options.cluster().name();
        if (name == null && !gateway.enabled()) {
            return;
        }
        if (name == null) {
            throw new ConfigException("gateway has no name");
        }
        if (!gateway.enabled()) {
            throw new ConfigException("gateway \"" + name + "\" has no port specified (select -1 for random port)");
        }
        if (cluster != null && !cluster.equals(name)) {
            throw new ConfigException("cluster name conflicts between cluster and gateway definitions");
        }
        for (int i = 0; i < gateway.remotes().size(); i++) {
            GatewayOptions.Remote remote = gateway.remotes().get(i);
            if (remote.name().isEmpty()) {
                throw new ConfigException("gateway in the list " + i + " has no name");
            }
            if (remote.urls().isEmpty()) {
                throw new ConfigException("gateway \"" + remote.name() + "\" has no URL");
            }
        }
        if (options.leafNodes().port() != 0 && options.systemAccount() == null) {
            throw new ConfigException(
                    "leaf nodes and gateways (both being defined) require a system account to also be configured");
        }
    }

    private void clientAdvertise() {
        String address = options.identity().clientAdvertise();
        String problem = address == null ? null : problemOfAddress(address);
        if (address != null && problem != null) {
            throw new ConfigException(
                    "invalid ClientAdvertise value of " + HostAndPortText.shown(address) + ", err=" + problem);
        }
    }

    /** Returns why {@code host[:port]} is invalid; null if it is valid. */
    static @Nullable String problemOfAddress(String address) {
        HostAndPortText parts = HostAndPortText.split(address);
        if (parts == null) {
            boolean hostOnly = HostAndPortText.split(address + ":0") != null;
            return hostOnly ? null : "address " + HostAndPortText.shown(address) + ": too many colons in address";
        }
        try {
            Integer.parseInt(parts.port().strip());
            return null;
        } catch (NumberFormatException e) {
            return "port " + GoFormat.quote(HostAndPortText.shown(parts.port().strip())) + " is not a number";
        }
    }
}
