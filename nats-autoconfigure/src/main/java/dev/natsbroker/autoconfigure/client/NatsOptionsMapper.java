package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.client.dial.Dialer;
import dev.natsbroker.spring.client.dial.NameCheck;
import dev.natsbroker.spring.client.dial.TrustTrackingBuilder;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.support.Secrets;
import io.nats.client.AuthHandler;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.util.StringUtils;

/** Maps the properties and details of one connection to options of the client library. Has no other state. */
final class NatsOptionsMapper {
    private static final Logger log = LoggerFactory.getLogger(NatsOptionsMapper.class);

    private static final String TOKEN = "[!-~&&[^.*>]]+";

    /**
     * jnats holds CONNECT to the limit of all lines. That is raised only where a login needs it, since it also keeps a subject that is too long
     * from closing the connection.
     */
    private static final int SHORT_SECRET_MAX = 3072;

    private final String connection;
    private final NatsConnectionProperties properties;
    private final NatsConnectionDetails details;
    private final List<NatsOptionsCustomizer> customizers;
    private final @Nullable String applicationName;

    NatsOptionsMapper(
            String connection,
            NatsConnectionProperties properties,
            NatsConnectionDetails details,
            List<NatsOptionsCustomizer> customizers,
            @Nullable String applicationName) {
        this.connection = connection;
        this.properties = properties;
        this.details = details;
        this.customizers = customizers;
        this.applicationName = applicationName;
    }

    /**
     * Builds the options anew on each call, because passwords and files may have changed.
     *
     * @throws InvalidNatsPropertiesException if the options are invalid
     */
    Options options() {
        TrustTrackingBuilder options = new TrustTrackingBuilder();
        // The library sends subjects as UTF-8 in any case, but would garble those that it receives.
        options.supportUTF8Subjects();
        // The starter verifies names itself, and leaves an application's own context alone unless this is set again.
        options.tlsVerifyHostname(false);
        mapOtherOptions(options);
        mapProperties(options);
        mapReconnect(options);
        mapServers(options);
        int secretLength = mapAuthentication(options);
        mapSsl(options);
        customizers.forEach(customizer -> customizer.customize(connection, options));
        Options built = options.build();
        if (secretLength > SHORT_SECRET_MAX
                && built.getMaxControlLine() < secretLength + Options.DEFAULT_MAX_CONTROL_LINE) {
            built = options.maxControlLine(secretLength + Options.DEFAULT_MAX_CONTROL_LINE)
                    .build();
        }
        boolean isOwn = options.hasOwnTrust() && !(built.getSslContext() instanceof CurrentSslContext);
        // An own context can be the JVM's default, which the factory would verify unless it is told not to.
        boolean isLeftAlone = isOwn && properties.getSsl().isVerifyHostname();
        return Dialer.prepare(built, isLeftAlone ? null : nameCheck()).build();
    }

    private NameCheck nameCheck() {
        List<String> otherNames = details instanceof StartedServer server ? server.certificateNames() : List.of();
        boolean isInProcess = details instanceof StartedServer server && server.isInProcess();
        return new NameCheck(
                properties.getSsl().isVerifyHostname(),
                otherNames,
                isInProcess ? details.getServers() : List.of(),
                "To accept any trusted certificate, set " + verifyHostnameProperty() + "=false");
    }

    private String verifyHostnameProperty() {
        return (connection.equals(NatsConnections.DEFAULT) ? "nats" : "nats.connections." + connection)
                + ".ssl.verify-hostname";
    }

    /**
     * Fails early, even if the application connects in the background. Details that do not come from properties may know their servers only
     * later, and querying them starts an embedded broker.
     *
     * @throws InvalidNatsPropertiesException if the properties are invalid
     */
    void check() {
        warnOfHalfAUser();
        if (!properties.getSsl().isVerifyHostname()) {
            log.warn(
                    "NATS connection '{}' does not verify the server's name, because {} is false: any host with a trusted"
                            + " certificate can get its login and messages",
                    connection,
                    verifyHostnameProperty());
        }
        Options.Builder options = new TrustTrackingBuilder();
        mapOtherOptions(options);
        mapReconnect(options);
        mapAuthentication(options);
        if (details instanceof PropertiesNatsConnectionDetails) {
            mapServers(options);
            mapSsl(options);
        }
    }

    /**
     * The domain or API prefix of the connection. An empty value is none, so that a profile can remove it.
     *
     * @throws InvalidNatsPropertiesException if both are set, or one cannot be part of a subject
     */
    JetStreamOptions jetStreamOptions() {
        String domain = Objects.requireNonNullElse(properties.getJetstream().getDomain(), "");
        String prefix = Objects.requireNonNullElse(properties.getJetstream().getApiPrefix(), "");
        if (!domain.isEmpty() && !prefix.isEmpty()) {
            throw new InvalidNatsPropertiesException(
                    "jetstream.api-prefix",
                    prefix,
                    "jetstream.domain is set too, which stands for the prefix $JS." + domain
                            + ".API; remove one of them",
                    null);
        }
        if (!domain.matches(TOKEN + "|")) {
            throw new InvalidNatsPropertiesException(
                    "jetstream.domain",
                    domain,
                    "a domain is one token of printable ASCII, without '.', '*', '>' and spaces",
                    null);
        }
        if (!prefix.matches("(" + TOKEN + "\\.)*(" + TOKEN + ")?")) {
            throw new InvalidNatsPropertiesException(
                    "jetstream.api-prefix",
                    prefix,
                    "a prefix is a subject of printable ASCII without wildcards, such as shop.JS.API",
                    null);
        }
        if (!domain.isEmpty()) {
            return JetStreamOptions.builder().domain(domain).build();
        }
        // jnats would put even the default prefix before the subjects of buckets.
        return prefix.matches("|\\$JS\\.API\\.?")
                ? JetStreamOptions.defaultOptions()
                : JetStreamOptions.builder().prefix(prefix).build();
    }

    private void warnOfHalfAUser() {
        boolean hasUser = StringUtils.hasText(details.getUsername());
        boolean hasPassword = StringUtils.hasText(details.getPassword());
        if (hasUser != hasPassword) {
            log.warn(
                    "NATS connection '{}' has a {} without a {}: set nats.username and nats.password, or neither",
                    connection,
                    hasUser ? "user" : "password",
                    hasUser ? "password" : "user");
        }
    }

    private void mapOtherOptions(Options.Builder options) {
        if (properties.getOptions().isEmpty()) {
            // The library creates about seventy lambdas to find that out.
            return;
        }
        try {
            OtherOptions others = new OtherOptions(properties.getOptions());
            options.properties(others);
            others.warnOfUnknown(connection);
        } catch (IllegalArgumentException e) {
            throw new InvalidNatsPropertiesException(
                    "options",
                    "of " + properties.getOptions().keySet(),
                    "the client library rejects one: " + Secrets.hideIn(e.getMessage()),
                    Secrets.hideIn(e));
        }
    }

    private void mapProperties(Options.Builder options) {
        String name = properties.getConnectionName() == null ? applicationName : properties.getConnectionName();
        if (StringUtils.hasText(name)) {
            options.connectionName(name);
        }
        options.connectionTimeout(properties.getConnectTimeout())
                .pingInterval(properties.getPingInterval())
                .maxPingsOut(properties.getMaxPingsOut())
                .inboxPrefix(properties.getInboxPrefix());
        if (properties.isNoEcho()) {
            options.noEcho();
        }
    }

    private void mapReconnect(Options.Builder options) {
        NatsConnectionProperties.Reconnect reconnect = properties.getReconnect();
        options.maxReconnects(reconnect.getMaxAttempts())
                .reconnectWait(reconnect.getDelay())
                .reconnectJitter(jitter("reconnect.jitter", reconnect.getJitter()))
                .reconnectJitterTls(jitter("reconnect.jitter-tls", reconnect.getJitterTls()))
                .reconnectBufferSize(reconnect.getBufferSize().toBytes());
    }

    private static Duration jitter(String property, Duration value) {
        if (value.isNegative()) {
            throw new InvalidNatsPropertiesException(property, value.toString(), "must not be negative", null);
        }
        return value;
    }

    private void mapServers(Options.Builder options) {
        List<String> servers = details.getServers();
        try {
            options.servers(servers.toArray(String[]::new));
        } catch (IllegalArgumentException e) {
            // Not attached as the cause: its message contains the URLs verbatim, including passwords.
            throw new InvalidNatsPropertiesException(
                    "servers",
                    servers.stream().map(Secrets::hideInAddress).toList().toString(),
                    "each must be a URL such as nats://localhost:4222; special characters of a user or password are written %40 for @"
                            + " and so on, or set nats.username and nats.password",
                    null);
        }
    }

    /** Returns the length of the password, token or JWT. */
    private int mapAuthentication(Options.Builder options) {
        requireOneWay();
        if (details.getUsername() != null) {
            options.userInfo(details.getUsername(), details.getPassword() == null ? "" : details.getPassword());
        }
        String token = details.getToken();
        if (token != null) {
            options.tokenSupplier(new RenewedToken(connection, token, details::getToken));
        }
        String credentials = details.getCredentials();
        String jwt = details.getJwt();
        AuthHandler handler = authHandler(credentials, jwt);
        if (handler != null) {
            options.authHandler(handler);
        }
        return Stream.of(details.getPassword(), token, credentials, jwt)
                .filter(Objects::nonNull)
                .mapToInt(String::length)
                .sum();
    }

    private void requireOneWay() {
        List<String> ways = new ArrayList<>();
        addIfSet(ways, "username", details.getUsername());
        addIfSet(ways, "token", details.getToken());
        addIfSet(ways, "nkey-seed", details.getNkeySeed());
        addIfSet(ways, "credentials", details.getCredentials());
        String jwt = details.getJwt();
        if (jwt != null && details.getNkeySeed() == null) {
            if (BearerAuthHandler.isBearerToken(jwt)) {
                addIfSet(ways, "jwt", jwt);
            } else {
                throw new InvalidNatsPropertiesException(
                        "jwt",
                        "set",
                        "nkey-seed is not: a JWT that is not a bearer token requires the seed of its key",
                        null);
            }
        }
        if (ways.size() > 1) {
            throw new InvalidNatsPropertiesException(
                    ways.get(0),
                    "set",
                    "so is " + ways.get(1) + ": a connection can use only one authentication method",
                    null);
        }
    }

    private static void addIfSet(List<String> ways, String name, @Nullable String value) {
        if (value != null) {
            ways.add(name);
        }
    }

    private @Nullable AuthHandler authHandler(@Nullable String credentials, @Nullable String jwt) {
        if (credentials != null) {
            String token = CredentialsText.jwtIn(credentials).orElseThrow(() -> credentialsWithout("a JWT"));
            String key = CredentialsText.seedIn(credentials).orElseThrow(() -> credentialsWithout("a user's seed"));
            return Nats.staticCredentials(token.toCharArray(), key.toCharArray());
        }
        String seed = details.getNkeySeed();
        if (seed == null) {
            return jwt == null ? null : new BearerAuthHandler(new RenewedToken(connection, jwt, details::getJwt));
        }
        return new NkeyAuthHandler(CredentialsText.seedIn(seed).orElse(seed), jwt);
    }

    private static InvalidNatsPropertiesException credentialsWithout(String part) {
        return new InvalidNatsPropertiesException(
                "credentials",
                "a string without " + part,
                "must be the contents of a credentials file, such as 'nsc generate creds' prints",
                null);
    }

    private void mapSsl(Options.Builder options) {
        NatsConnectionProperties.Ssl ssl = properties.getSsl();
        SslBundle bundle = details.getSslBundle();
        boolean hasSecureUrl =
                details.getServers().stream().anyMatch(url -> url.strip().matches("(?i)(wss|tls|opentls)://.*"));
        if (bundle != null || ssl.isEnabled() || ssl.isTlsFirst() || hasSecureUrl) {
            requireNoPlainWebSocket();
        }
        if (bundle != null) {
            options.sslContext(new CurrentSslContext(() -> currentBundle(bundle)));
        } else if (ssl.isEnabled()) {
            useDefaultSsl(options);
        }
        if (ssl.isTlsFirst()) {
            options.tlsFirst();
        }
    }

    private void requireNoPlainWebSocket() {
        for (String server : details.getServers()) {
            if (StringUtils.startsWithIgnoreCase(server.strip(), "ws://")) {
                throw new InvalidNatsPropertiesException(
                        "servers",
                        Secrets.hideInAddress(server),
                        "ws:// is never encrypted, and the connection has TLS settings; write wss://, or remove ssl.enabled,"
                                + " ssl.bundle, ssl.tls-first and the URLs with TLS",
                        null);
            }
        }
    }

    private SslBundle currentBundle(SslBundle atFirst) {
        SslBundle current = details.getSslBundle();
        return current == null ? atFirst : current;
    }

    private static void useDefaultSsl(Options.Builder options) {
        try {
            options.secure();
        } catch (NoSuchAlgorithmException e) {
            throw new InvalidNatsPropertiesException("ssl.enabled", "true", "this JVM has no TLS", e);
        }
    }
}
