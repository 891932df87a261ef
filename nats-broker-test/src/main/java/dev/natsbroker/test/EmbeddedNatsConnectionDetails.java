package dev.natsbroker.test;

import dev.natsbroker.autoconfigure.client.NatsConnectionDetails;
import dev.natsbroker.autoconfigure.client.NatsConnectionProperties;
import dev.natsbroker.autoconfigure.client.PropertiesNatsConnectionDetails;
import dev.natsbroker.autoconfigure.client.StartedServer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;

/**
 * Connection details for the account of an application under test.
 *
 * @param ownLogins whether connections authenticate with their own properties instead
 */
record EmbeddedNatsConnectionDetails(List<String> servers, TestAccount.Login login, boolean ownLogins)
        implements NatsConnectionDetails, StartedServer {
    static EmbeddedNatsConnectionDetails of(TestAccount account, boolean ownLogins) {
        return new EmbeddedNatsConnectionDetails(account.urls(), account.login(), ownLogins);
    }

    @Override
    public List<String> getServers() {
        return servers;
    }

    @Override
    public boolean isInProcess() {
        return true;
    }

    /** Applies to all connections, so that no test reaches the application's real servers. */
    @Override
    public boolean isForAllConnections() {
        return true;
    }

    @Override
    public NatsConnectionDetails forConnection(NatsConnectionProperties properties) {
        return ownLogins ? new OwnLogin(servers, properties) : this;
    }

    @Override
    public @Nullable String getUsername() {
        return login.user();
    }

    @Override
    public @Nullable String getPassword() {
        return login.password();
    }

    @Override
    public @Nullable String getToken() {
        return login.token();
    }

    /** Uses the application's properties, except those that refer to other servers. */
    private static final class OwnLogin extends PropertiesNatsConnectionDetails implements StartedServer {
        private final List<String> servers;

        OwnLogin(List<String> servers, NatsConnectionProperties properties) {
            super(properties, null);
            this.servers = servers;
        }

        @Override
        public List<String> getServers() {
            return servers;
        }

        @Override
        public boolean isInProcess() {
            return true;
        }

        @Override
        public @Nullable SslBundle getSslBundle() {
            return null;
        }
    }
}
