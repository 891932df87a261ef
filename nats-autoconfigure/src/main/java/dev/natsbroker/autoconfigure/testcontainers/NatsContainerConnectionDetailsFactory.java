package dev.natsbroker.autoconfigure.testcontainers;

import dev.natsbroker.autoconfigure.client.ContainerLogin;
import dev.natsbroker.autoconfigure.client.NatsConnectionDetails;
import dev.natsbroker.autoconfigure.client.StartedServer;
import dev.natsbroker.spring.client.Internals;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.springframework.util.ReflectionUtils;
import org.testcontainers.containers.GenericContainer;

/**
 * Creates connection details for a {@code GenericContainer} of the image {@code nats} or {@code nats-broker}, or any with
 * {@code @ServiceConnection(name = "nats")}, with credentials from its environment or command; see {@link ContainerLogin}.
 */
final class NatsContainerConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<GenericContainer<?>, NatsConnectionDetails> {
    private static final String OWN_IMAGE = "nats-broker";
    private static final String NAME_GETTER = "getConnectionName";
    private static final int CLIENT_PORT = 4222;

    NatsContainerConnectionDetailsFactory() {
        super(List.of("nats", OWN_IMAGE));
    }

    @Override
    protected boolean sourceAccepts(
            ContainerConnectionSource<GenericContainer<?>> source, Class<?> containerType, Class<?> detailsType) {
        Internals.require(
                "org.springframework.boot:spring-boot-testcontainers",
                () -> ContainerConnectionSource.class
                        .getDeclaredMethod(NAME_GETTER)
                        .setAccessible(true));
        String name = connectionNameOf(source);
        return name != null && name.endsWith("/" + OWN_IMAGE)
                ? source.accepts(name, containerType, detailsType)
                : super.sourceAccepts(source, containerType, detailsType);
    }

    /** The name includes the image's namespace, which is the user's choice. Spring Boot's API can only compare it as a whole. */
    private static @Nullable String connectionNameOf(ContainerConnectionSource<?> source) {
        Method getter =
                Objects.requireNonNull(ReflectionUtils.findMethod(ContainerConnectionSource.class, NAME_GETTER));
        ReflectionUtils.makeAccessible(getter);
        return (String) ReflectionUtils.invokeMethod(getter, source);
    }

    @Override
    protected NatsConnectionDetails getContainerConnectionDetails(
            ContainerConnectionSource<GenericContainer<?>> source) {
        return new NatsContainerConnectionDetails(source);
    }

    private static final class NatsContainerConnectionDetails extends ContainerConnectionDetails<GenericContainer<?>>
            implements NatsConnectionDetails, StartedServer {
        private NatsContainerConnectionDetails(ContainerConnectionSource<GenericContainer<?>> source) {
            super(source);
        }

        @Override
        public List<String> getServers() {
            GenericContainer<?> container = getContainer();
            return List.of("nats://" + container.getHost() + ":" + container.getMappedPort(CLIENT_PORT));
        }

        @Override
        public List<String> certificateNames() {
            return Stream.concat(LOCAL_NAMES.stream(), getContainer().getNetworkAliases().stream())
                    .toList();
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
