package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.core.StartupMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.Resource;
import org.springframework.util.unit.DataSize;

/**
 * Options of one connection.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class NatsConnectionProperties {
    /** Server URLs. Defaults to nats://localhost:4222. */
    private List<String> servers = new ArrayList<>();

    /** Connection name shown in the server's monitoring. Defaults to the application name. */
    private @Nullable String connectionName;

    /** User name. */
    private @Nullable String username;

    /** Password of the user. */
    private @Nullable String password;

    /** Authentication token. */
    private @Nullable String token;

    /** NKey seed, used alone or with a JWT. */
    private @Nullable String nkeySeed;

    /** User JWT. Requires the NKey seed, unless it is a bearer token. */
    private @Nullable String jwt;

    /** Contents of a credentials file. */
    private @Nullable String credentials;

    /** Location of a credentials file. */
    private @Nullable Resource credentialsFile;

    /** How the application connects at startup. */
    private StartupMode startup = StartupMode.BACKGROUND;

    /** Maximum time for which the startup and callers wait for the connection. */
    private Duration startupTimeout = Duration.ofSeconds(10);

    /** Timeout of a connection attempt to one server. */
    private Duration connectTimeout = Duration.ofSeconds(2);

    /** Maximum time to drain the connection on shutdown. Use 0 to close at once. */
    private Duration drainTimeout = Duration.ofSeconds(10);

    /** Timeout of a request. */
    private Duration requestTimeout = Duration.ofSeconds(5);

    /** Interval between PINGs to the server. */
    private Duration pingInterval = Duration.ofMinutes(2);

    /** Number of unanswered PINGs before the connection is stale. */
    private int maxPingsOut = 2;

    /** Prefix of reply subjects. */
    private String inboxPrefix = "_INBOX.";

    /** Whether to stop the connection from receiving its own messages. */
    private boolean noEcho = false;

    /** TLS settings. */
    private final Ssl ssl = new Ssl();

    /** Reconnection settings. */
    private final Reconnect reconnect = new Reconnect();

    /** Which JetStream the connection uses. */
    private final JetStreamAddress jetstream = new JetStreamAddress();

    /** Additional jnats options, by property name without the prefix io.nats.client. */
    private Map<String, String> options = new LinkedHashMap<>();

    public List<String> getServers() {
        return servers;
    }

    public void setServers(List<String> servers) {
        this.servers = servers;
    }

    public @Nullable String getConnectionName() {
        return connectionName;
    }

    public void setConnectionName(@Nullable String connectionName) {
        this.connectionName = connectionName;
    }

    public @Nullable String getUsername() {
        return username;
    }

    public void setUsername(@Nullable String username) {
        this.username = username;
    }

    public @Nullable String getPassword() {
        return password;
    }

    public void setPassword(@Nullable String password) {
        this.password = password;
    }

    public @Nullable String getToken() {
        return token;
    }

    public void setToken(@Nullable String token) {
        this.token = token;
    }

    public @Nullable String getNkeySeed() {
        return nkeySeed;
    }

    public void setNkeySeed(@Nullable String nkeySeed) {
        this.nkeySeed = nkeySeed;
    }

    public @Nullable String getJwt() {
        return jwt;
    }

    public void setJwt(@Nullable String jwt) {
        this.jwt = jwt;
    }

    public @Nullable String getCredentials() {
        return credentials;
    }

    public void setCredentials(@Nullable String credentials) {
        this.credentials = credentials;
    }

    public @Nullable Resource getCredentialsFile() {
        return credentialsFile;
    }

    public void setCredentialsFile(@Nullable Resource credentialsFile) {
        this.credentialsFile = credentialsFile;
    }

    public StartupMode getStartup() {
        return startup;
    }

    public void setStartup(StartupMode startup) {
        this.startup = startup;
    }

    public Duration getStartupTimeout() {
        return startupTimeout;
    }

    public void setStartupTimeout(Duration startupTimeout) {
        this.startupTimeout = startupTimeout;
    }

    public Duration getConnectTimeout() {
        return connectTimeout;
    }

    public void setConnectTimeout(Duration connectTimeout) {
        this.connectTimeout = connectTimeout;
    }

    public Duration getDrainTimeout() {
        return drainTimeout;
    }

    public void setDrainTimeout(Duration drainTimeout) {
        this.drainTimeout = drainTimeout;
    }

    public Duration getRequestTimeout() {
        return requestTimeout;
    }

    public void setRequestTimeout(Duration requestTimeout) {
        this.requestTimeout = requestTimeout;
    }

    public Duration getPingInterval() {
        return pingInterval;
    }

    public void setPingInterval(Duration pingInterval) {
        this.pingInterval = pingInterval;
    }

    public int getMaxPingsOut() {
        return maxPingsOut;
    }

    public void setMaxPingsOut(int maxPingsOut) {
        this.maxPingsOut = maxPingsOut;
    }

    public String getInboxPrefix() {
        return inboxPrefix;
    }

    public void setInboxPrefix(String inboxPrefix) {
        this.inboxPrefix = inboxPrefix;
    }

    public boolean isNoEcho() {
        return noEcho;
    }

    public void setNoEcho(boolean noEcho) {
        this.noEcho = noEcho;
    }

    public Ssl getSsl() {
        return ssl;
    }

    /**
     * Returns which JetStream the connection uses.
     *
     * @since 0.5.0
     */
    public JetStreamAddress getJetstream() {
        return jetstream;
    }

    public Reconnect getReconnect() {
        return reconnect;
    }

    public Map<String, String> getOptions() {
        return options;
    }

    public void setOptions(Map<String, String> options) {
        this.options = options;
    }

    /** TLS settings of a connection. */
    public static class Ssl {
        /** Whether to use TLS with nats:// URLs too. Implied by a bundle. */
        private boolean enabled = false;

        /** Name of the SSL bundle to use. */
        private @Nullable String bundle;

        /** Whether to perform the TLS handshake before the server sends INFO. */
        private boolean tlsFirst = false;

        /** Whether the server's certificate must be issued for the host in the URL. */
        private boolean verifyHostname = true;

        public boolean isEnabled() {
            return enabled;
        }

        public void setEnabled(boolean enabled) {
            this.enabled = enabled;
        }

        public @Nullable String getBundle() {
            return bundle;
        }

        public void setBundle(@Nullable String bundle) {
            this.bundle = bundle;
        }

        public boolean isTlsFirst() {
            return tlsFirst;
        }

        public void setTlsFirst(boolean tlsFirst) {
            this.tlsFirst = tlsFirst;
        }

        public boolean isVerifyHostname() {
            return verifyHostname;
        }

        public void setVerifyHostname(boolean verifyHostname) {
            this.verifyHostname = verifyHostname;
        }
    }

    /** Reconnection settings of a connection. */
    public static class Reconnect {
        /** Maximum number of reconnect attempts for each server. Use -1 for no limit. */
        private int maxAttempts = -1;

        /** Delay between attempts to the same server, also for the first connection. */
        private Duration delay = Duration.ofSeconds(2);

        /** Maximum random jitter added to the delay. */
        private Duration jitter = Duration.ofMillis(100);

        /** Maximum random jitter added to the delay for TLS connections. */
        private Duration jitterTls = Duration.ofSeconds(1);

        /** Size of the buffer for messages published while reconnecting. */
        private DataSize bufferSize = DataSize.ofMegabytes(8);

        public int getMaxAttempts() {
            return maxAttempts;
        }

        public void setMaxAttempts(int maxAttempts) {
            this.maxAttempts = maxAttempts;
        }

        public Duration getDelay() {
            return delay;
        }

        public void setDelay(Duration delay) {
            this.delay = delay;
        }

        public Duration getJitter() {
            return jitter;
        }

        public void setJitter(Duration jitter) {
            this.jitter = jitter;
        }

        public Duration getJitterTls() {
            return jitterTls;
        }

        public void setJitterTls(Duration jitterTls) {
            this.jitterTls = jitterTls;
        }

        public DataSize getBufferSize() {
            return bufferSize;
        }

        public void setBufferSize(DataSize bufferSize) {
            this.bufferSize = bufferSize;
        }
    }

    /**
     * Which JetStream a connection uses, if not that of its server and account.
     *
     * @since 0.5.0
     */
    public static class JetStreamAddress {
        /** JetStream domain to use, such as that of the hub behind a leaf node. */
        private @Nullable String domain;

        /** Prefix under which the JetStream API of another account is imported. An alternative to the domain. */
        private @Nullable String apiPrefix;

        public @Nullable String getDomain() {
            return domain;
        }

        public void setDomain(@Nullable String domain) {
            this.domain = domain;
        }

        public @Nullable String getApiPrefix() {
            return apiPrefix;
        }

        public void setApiPrefix(@Nullable String apiPrefix) {
            this.apiPrefix = apiPrefix;
        }
    }
}
