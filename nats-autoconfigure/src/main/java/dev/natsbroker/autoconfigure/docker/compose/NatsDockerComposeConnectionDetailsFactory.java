package dev.natsbroker.autoconfigure.docker.compose;

import dev.natsbroker.autoconfigure.client.ContainerLogin;
import dev.natsbroker.autoconfigure.client.NatsConnectionDetails;
import dev.natsbroker.autoconfigure.client.StartedServer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.boot.ssl.SslBundle;

/**
 * Creates connection details for the {@link NatsServices} of a compose file, with credentials from their environment or command; see
 * {@link ContainerLogin}.
 */
final class NatsDockerComposeConnectionDetailsFactory
        extends DockerComposeConnectionDetailsFactory<NatsConnectionDetails> {

    NatsDockerComposeConnectionDetailsFactory() {
        super(source -> NatsServices.includes(source.getRunningService(), source.getEnvironment()));
    }

    @Override
    protected NatsConnectionDetails getDockerComposeConnectionDetails(DockerComposeConnectionSource source) {
        return new NatsDockerComposeConnectionDetails(source.getRunningService());
    }

    private static final class NatsDockerComposeConnectionDetails extends DockerComposeConnectionDetails
            implements NatsConnectionDetails, StartedServer {
        private final String url;
        private final String serviceName;
        private final ContainerLogin login;
        private final @Nullable SslBundle sslBundle;

        NatsDockerComposeConnectionDetails(RunningService service) {
            super(service);
            this.url = "nats://" + service.host() + ":" + NatsServices.clientPortOf(service);
            this.serviceName = ComposeFile.nameOf(service);
            this.login =
                    ContainerLogin.of(service.env(), ComposeFile.of(service).command(serviceName));
            this.sslBundle = getSslBundle(service);
        }

        @Override
        public List<String> getServers() {
            return List.of(url);
        }

        @Override
        public List<String> certificateNames() {
            return Stream.concat(LOCAL_NAMES.stream(), Stream.of(serviceName)).toList();
        }

        @Override
        public @Nullable String getUsername() {
            return login.username();
        }

        @Override
        public @Nullable String getPassword() {
            return login.password();
        }

        @Override
        public @Nullable String getToken() {
            return login.token();
        }

        @Override
        public @Nullable SslBundle getSslBundle() {
            return sslBundle;
        }
    }
}
