package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.HostAndPortText;
import dev.natsbroker.broker.config.value.NkeyText;
import dev.natsbroker.broker.config.value.SubjectSyntax;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import dev.natsbroker.broker.subject.AccountFunctions;
import java.time.Duration;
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
        leafNodeAccounts();
        for (LeafRemoteOptions remote : options.leafNodes().remotes()) {
            denyList("deny_imports", remote.denyImports());
            denyList("deny_exports", remote.denyExports());
        }
        options.allUsers().forEach(this::permissions);
        new SharingCheck(options.accounts()).requireValid();
        requireNoAuthUser(options.authorization().noAuthUser());
        systemAccount();
        verifiedSender();
        jetStream();
        options.jetStream().defaultDomains().forEach(this::defaultDomain);
        tls(options.tls());
        monitoring();
        clientAdvertise();
        advertise("cluster", options.cluster().port(), options.cluster().advertise());
        advertise("gateway", options.gateway().port(), options.gateway().advertise());
        advertise("leafnodes", options.leafNodes().port(), options.leafNodes().advertise());
        gateway();
        webSocket();
        tls(options.webSocket().tls());
        mqtt();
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

    /** The accounts of leaf nodes must exist. In operator mode they may be resolved later. */
    private void leafNodeAccounts() {
        if (!options.authorization().operator().isEnabled()) {
            requireAccount(options.leafNodes().account());
            options.leafNodes().users().forEach(user -> requireAccount(user.account()));
        }
    }

    private static void denyList(String key, List<String> entries) {
        for (String entry : entries) {
            String problem = AccountFunctions.problemOf(
                    AccountFunctions.ofDenyList("", "").resolve(entry));
            if (problem != null) {
                throw new ConfigException("invalid " + key + " of a leafnodes remote: " + problem);
            }
        }
    }

    private void requireAccount(@Nullable String name) {
        if (name != null
                && !name.equals(BrokerOptions.GLOBAL_ACCOUNT)
                && !name.equals(options.effectiveSystemAccount())
                && !options.accounts().containsKey(name)) {
            throw new ConfigException(
                    "cannot find local account " + GoFormat.quote(name) + " specified in leafnode authorization");
        }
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
    private void requireNoAuthUser(@Nullable String name) {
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

    private void defaultDomain(String account, String domain) {
        String name = GoFormat.quote(account);
        if (account.equals(options.effectiveSystemAccount())) {
            throw new ConfigException("system account " + name + " can not be in default_js_domain");
        }
        if (!domain.isEmpty() && JetStreamOptions.problemOfDomain(domain) != null) {
            throw new ConfigException("default_js_domain contains account " + name + " with invalid domain name "
                    + GoFormat.quote(domain) + ": " + JetStreamOptions.DOMAIN_ADVICE);
        }
        if (options.authorization().operator().isEnabled()) {
            if (!NkeyText.isPublic(account, NkeyText.ACCOUNT)) {
                throw new ConfigException("default_js_domain contains account name " + name
                        + ", which is not a valid public account nkey");
            }
            return;
        }
        AccountOptions configured = options.accounts().get(account);
        if (configured == null && !account.equals(BrokerOptions.GLOBAL_ACCOUNT)) {
            throw new ConfigException(
                    "in non operator mode, `default_js_domain` references non existing account " + name);
        }
        if (configured != null && configured.jetStream() != null && !domain.isEmpty()) {
            throw new ConfigException("default_js_domain contains account name " + name + " with enabled JetStream");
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
            tls(remote.tls());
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

    /** Without a port, the address is not used. */
    private static void advertise(String block, int port, @Nullable String address) {
        String problem = port == 0 || address == null ? null : problemOfAddress(address);
        if (address != null && problem != null) {
            throw new ConfigException(block + " advertise " + GoFormat.quote(HostAndPortText.shown(address))
                    + " is invalid: " + problem + "; use host or host:port, with an IPv6 address in brackets");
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
            Long.parseLong(parts.port().strip());
            return null;
        } catch (NumberFormatException e) {
            return "port " + GoFormat.quote(HostAndPortText.shown(parts.port().strip())) + " is not a number";
        }
    }

    /** Without a port, the other options are not validated. */
    private void webSocket() {
        WebSocketOptions web = options.webSocket();
        if (!web.enabled()) {
            return;
        }
        if (web.tls() == null && !web.noTls()) {
            throw new ConfigException("websocket requires TLS configuration");
        }
        web.allowedOrigins().forEach(OptionsCheck::requireOrigin);
        loginOfPort("websocket", web.authorization());
        String cookie = web.cookies().jwt();
        if (cookie != null && !options.authorization().operator().isEnabled()) {
            throw new ConfigException(
                    "trusted operators or trusted keys configuration is required for JWT authentication"
                            + " via cookie \"" + cookie + "\"");
        }
        String advertise = web.advertise();
        String problem = advertise == null ? null : problemOfAddress(advertise);
        if (problem != null) {
            throw new ConfigException("Unable to get websocket connect URLs: " + problem);
        }
    }

    private static void requireOrigin(String origin) {
        String scheme;
        try {
            scheme = WebOrigin.parse(origin).scheme();
        } catch (IllegalArgumentException e) {
            throw new ConfigException("unable to parse allowed origin: parse \"" + origin + "\": " + e.getMessage());
        }
        if (!scheme.equals("http") && !scheme.equals("https")) {
            throw new ConfigException(
                    "unable to parse allowed origin \"" + origin + "\": its scheme has to be http or https");
        }
    }

    /** Without a port, the other options are not validated. */
    private void mqtt() {
        MqttOptions mqtt = options.mqtt();
        if (!mqtt.enabled()) {
            return;
        }
        if (options.identity().serverName() == null
                && (options.cluster().enabled() || options.gateway().enabled())) {
            throw new ConfigException("mqtt requires server name to be explicitly set");
        }
        loginOfPort("mqtt", mqtt.authorization());

        if (!options.jetStream().enabled() && !options.hasOtherServers()) {
            throw new ConfigException("mqtt requires JetStream to be enabled if running in standalone mode");
        }
        String domain = mqtt.jsDomain();
        if (domain != null && JetStreamOptions.problemOfDomain(domain) != null) {
            throw new ConfigException("mqtt js_domain " + GoFormat.quote(domain) + " is not a domain name: "
                    + JetStreamOptions.DOMAIN_ADVICE + ", without dots and wildcards");
        }
    }

    /** A single user or token of a port excludes the server's users, and operator mode excludes all other credentials. */
    private void loginOfPort(String port, AuthorizationOptions login) {
        requireNoAuthUser(login.noAuthUser());
        if (login.user() == null && login.token() == null) {
            return;
        }
        if (options.allUsers().findAny().isPresent()) {
            String what = login.user() == null ? "token" : "username";
            throw new ConfigException(
                    port + " authentication " + what + " not compatible with presence of users/nkeys");
        }
        if (options.authorization().operator().isEnabled()) {
            throw new ConfigException("operators do not allow " + port + " authorization to be configured directly");
        }
    }

    // ---- warnings ----

    /** Warnings about settings that are valid but should be changed. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (options.limits().maxPayloadBytes() > HIGH_PAYLOAD) {
            warnings.add("Maximum payloads over 8.00 MB are generally discouraged and could lead to poor performance");
        }
        if (hasPlainPassword()) {
            warnings.add("Plaintext passwords detected, use nkeys or bcrypt");
        }
        warnOfLogins(warnings);
        warnOfDomains(warnings);
        if (options.jetStream().enabled() && options.jetStream().storeDirectory() == null) {
            warnings.add("Temporary storage directory used, data could be lost on system reboot");
        }
        Duration ping = options.get(GatewayKeys.PING_INTERVAL);
        if (ping != null && ping.compareTo(GatewayKeys.PING_INTERVAL_MAX) > 0) {
            warnings.add("gateway ping_interval is " + GoFormat.duration(ping) + ", so the maximum of "
                    + GoFormat.duration(GatewayKeys.PING_INTERVAL_MAX) + " applies");
        }
        warnOfIgnored(warnings);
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

    private void warnOfLogins(List<String> warnings) {
        AuthorizationOptions server = options.authorization();
        LeafNodeOptions leafs = options.leafNodes();
        AuthorizationOptions web = options.webSocket().authorization();
        boolean hasLogins = namesAnybody(server);
        if (server.required() && !hasLogins) {
            warnings.add(ofEmptyBlock("authorization", false));
        }
        if (web.required() && web.user() == null && web.token() == null) {
            warnings.add(ofEmptyBlock("websocket authorization", hasLogins));
        }
        AuthorizationOptions mqtt = options.mqtt().authorization();
        if (mqtt.required() && mqtt.user() == null && mqtt.token() == null) {
            warnings.add(ofEmptyBlock("mqtt authorization", hasLogins));
        }
        if (leafs.authRequired() && leafs.users().isEmpty()) {
            warnings.add(ofEmptyBlock("leafnodes authorization", hasLogins));
        }
        if (leafs.account() != null && (hasLogins || !leafs.users().isEmpty())) {
            warnings.add("leafnodes authorization account " + GoFormat.quote(leafs.account())
                    + " has no effect: leaf nodes authenticate as users, and get the account of their user");
        }
    }

    private boolean namesAnybody(AuthorizationOptions rules) {
        return rules.user() != null
                || rules.token() != null
                || rules.callout() != null
                || rules.operator().isEnabled()
                || options.allUsers().findAny().isPresent();
    }

    private static String ofEmptyBlock(String block, boolean serverHasLogins) {
        return block + " names no user and no token, so "
                + (serverHasLogins
                        ? "any user of the server can authenticate there, but its no_auth_user does not apply: add one, or remove the block"
                        : "all connections are rejected: add one, or remove the block to disable authentication");
    }

    private void warnOfDomains(List<String> warnings) {
        options.jetStream().defaultDomains().forEach((account, domain) -> {
            if (!domain.isEmpty() && options.jetStreamOf(account) != null) {
                warnings.add("default_js_domain " + GoFormat.quote(domain) + " does not apply to account "
                        + GoFormat.quote(account) + ", which has JetStream on this server");
            }
        });
        if (options.jetStream().extensionHint() == ExtensionHint.WILL_EXTEND
                && !options.leafNodes().remotes().isEmpty()
                && !options.extendsJetStream()) {
            warnings.add("extension_hint will_extend has no effect: it needs a leaf node remote for the system account"
                    + " that does not deny $NRG.>, and no empty default_js_domain");
        }
        if (options.extendsJetStream()
                && options.jetStream().enabled()
                && options.identity().serverName() == null) {
            warnings.add("This server cannot extend the JetStream cluster of its hub without a name: set server_name");
        }
    }

    /** Options that are accepted, but have no effect beyond appearing in monitoring. */
    private void warnOfIgnored(List<String> warnings) {
        List<String> flags = options.identity().unsupportedFeatureFlags();
        if (!flags.isEmpty()) {
            warnings.add("Feature flags without effect: " + String.join(", ", flags));
        }
        if (options.limits().disableMatchCache()) {
            warnings.add("\"disable_sublist_cache\" has no effect: each connection keeps its recent matches");
        }
        if (options.log().traceVerbose()) {
            warnings.add("\"trace_verbose\" has no effect beyond \"trace\": messages within the server are not traced");
        }
        if (options.cluster().writeTimeout() == WriteTimeoutPolicy.CLOSE) {
            warnings.add("\"write_timeout\" of the cluster has no effect: " + UnsupportedParts.ONE_WRITE_POLICY);
        }
    }
}
