package dev.natsbroker.autoconfigure.testcontainers;

import dev.natsbroker.autoconfigure.client.ContainerLogin;
import dev.natsbroker.autoconfigure.client.NatsConnectionDetails;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.GenericContainer;

/**
 * Creates connection details for a {@code GenericContainer} of the image {@code nats}, or any with {@code @ServiceConnection(name = "nats")},
 * with credentials from its environment or command; see {@link ContainerLogin}.
 */
final class NatsContainerConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<GenericContainer<?>, NatsConnectionDetails> {
    private static final int CLIENT_PORT = 4222;

    NatsContainerConnectionDetailsFactory() {
        super("nats");
    }

    @Override
    protected NatsConnectionDetails getContainerConnectionDetails(
            ContainerConnectionSource<GenericContainer<?>> source) {
        return new NatsContainerConnectionDetails(source);
    }

    private static final class NatsContainerConnectionDetails extends ContainerConnectionDetails<GenericContainer<?>>
            implements NatsConnectionDetails {
        private NatsContainerConnectionDetails(ContainerConnectionSource<GenericContainer<?>> source) {
            super(source);
        }

        @Override
        public List<String> getServers() {
            GenericContainer<?> container = getContainer();
            return List.of("nats://" + container.getHost() + ":" + container.getMappedPort(CLIENT_PORT));
        }

        @Override
        public @Nullable String getUsername() {
            return login().username();
        }

        @Override
        public @Nullable String getPassword() {
            return login().password();
        }

        @Override
        public @Nullable String getToken() {
            return login().token();
        }

        @Override
        public @Nullable SslBundle getSslBundle() {
            return super.getSslBundle();
        }

        private ContainerLogin login() {
            GenericContainer<?> container = getContainer();
            return ContainerLogin.of(container.getEnvMap(), List.of(container.getCommandParts()));
        }
    }
}
