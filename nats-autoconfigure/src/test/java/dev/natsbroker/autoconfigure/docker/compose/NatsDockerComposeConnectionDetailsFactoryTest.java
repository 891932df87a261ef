package dev.natsbroker.autoconfigure.docker.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.NatsConnectionDetails;
import dev.natsbroker.autoconfigure.client.StartedServer;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetailsFactories;
import org.springframework.boot.docker.compose.core.ConnectionPorts;
import org.springframework.boot.docker.compose.core.DockerComposeFile;
import org.springframework.boot.docker.compose.core.ImageReference;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.mock.env.MockEnvironment;

class NatsDockerComposeConnectionDetailsFactoryTest {
    private static final String DIGEST = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    private static final Path CERTIFICATES =
            Path.of("../nats-broker/src/test/resources/tls").toAbsolutePath();

    private static @Nullable NatsConnectionDetails detailsOf(Service service) throws Exception {
        return detailsOf(service, new StandardEnvironment());
    }

    private static @Nullable NatsConnectionDetails detailsOf(Service service, Environment application)
            throws Exception {
        Constructor<DockerComposeConnectionSource> constructor =
                DockerComposeConnectionSource.class.getDeclaredConstructor(RunningService.class, Environment.class);
        constructor.setAccessible(true);
        return (NatsConnectionDetails) new ConnectionDetailsFactories(null)
                .getConnectionDetails(constructor.newInstance(service, application), false)
                .get(NatsConnectionDetails.class);
    }

    @Test
    void shouldFindServicesOfTheImage() throws Exception {
        NatsConnectionDetails details =
                Objects.requireNonNull(detailsOf(new Service("nats:2.12-alpine", Map.of(), Map.of())));

        assertThat(details.getServers()).containsExactly("nats://docker.test:14222");
        assertThat(details.getUsername()).isNull();
        assertThat(details.getPassword()).isNull();
        assertThat(details.getToken()).isNull();
        assertThat(details.getSslBundle()).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nats-broker",
                "acme/nats-broker:0.6.0",
                "localhost:5000/nats-broker",
                "example.com:5000/a/b/nats-broker:1@sha256:" + DIGEST,
                "acme/nats-broker@sha256:" + DIGEST
            })
    void shouldFindServicesOfOurImage(String image) throws Exception {
        assertThat(detailsOf(new Service(image, Map.of("NATS_TOKEN", "s3cret"), Map.of())))
                .extracting(NatsConnectionDetails::getToken)
                .isEqualTo("s3cret");
        assertThat(detailsOf(
                        new Service(image, Map.of(), Map.of("org.springframework.boot.service-connection", "other"))))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"my-nats-broker", "nats-broker/console", "redis:nats-broker", "acme/nats"})
    void shouldPassOverOtherImages(String image) throws Exception {
        assertThat(detailsOf(new Service(image, Map.of(), Map.of()))).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            image: postgres                                | image: nats-broker, ports: [4222]                            | true
            image: nats-broker, ports: ["4223:4222"]       | image: postgres                                              | false
            image: "${UNSET:-nats-broker}", ports: [4222]  | image: postgres                                              | false
            image: nats-broker                             | image: nats, profiles: [other]                               | true
            image: "${UNSET}"                              | image: nats, labels: {org.springframework.boot.ignore: true} | true
            build: .                                       | image: "nats:2"                                              | false
            build: .                                       | labels: {org.springframework.boot.service-connection: nats}  | false
            build: .                                       | labels: [org.springframework.boot.service-connection=nats]   | false
            """)
    void shouldConnectToOneOfSeveralServers(String above, String below, boolean isChosen, @TempDir Path folder)
            throws Exception {
        Path file = Files.writeString(
                folder.resolve("compose.yaml"),
                "services: {z: {%s}, broker: {image: nats-broker, ports: [4222]}, a: {%s}}".formatted(above, below));

        NatsConnectionDetails details =
                detailsOf(new Service("nats-broker", Map.of(), Map.of(), DockerComposeFile.of(file.toFile())));

        assertThat(details != null).isEqualTo(isChosen);
    }

    @ParameterizedTest
    @CsvSource({
        "username, alice, false",
        "credentialsFile, a.creds, false",
        "ssl.bundle, nats, false",
        "servers[0], nats://a:b@localhost, false",
        "servers, tls://localhost, false",
        "servers, nats://example.org, true",
        "token, '', true"
    })
    void shouldLeaveAnApplicationItsOwnLoginToOurImage(String property, String value, boolean connects)
            throws Exception {
        Environment application = new MockEnvironment().withProperty("nats." + property, value);
        Map<String, String> label = Map.of("org.springframework.boot.service-connection", "nats");

        assertThat(detailsOf(new Service("nats-broker", Map.of(), Map.of()), application) != null)
                .isEqualTo(connects);
        assertThat(detailsOf(new Service("nats-broker", Map.of(), label), application))
                .isNotNull();
    }

    @Test
    void shouldLetTheCertificateHaveALocalNameOrThatOfTheService() throws Exception {
        Service service = new Service("nats", Map.of(), Map.of("com.docker.compose.service", "queue"));

        assertThat(detailsOf(service))
                .isInstanceOfSatisfying(
                        StartedServer.class,
                        server -> assertThat(server.certificateNames())
                                .containsExactly("localhost", "127.0.0.1", "[::1]", "queue"));
    }

    @Test
    void shouldFindServicesByTheirLabel() throws Exception {
        Map<String, String> labels = Map.of("org.springframework.boot.service-connection", "nats");

        assertThat(detailsOf(new Service("example.com/our/broker:1", Map.of(), labels)))
                .isNotNull();
        assertThat(detailsOf(new Service("example.com/our/broker:1", Map.of(), Map.of())))
                .isNull();
    }

    @Test
    void shouldReadAuthenticationFromTheEnvironment() throws Exception {
        NatsConnectionDetails user = Objects.requireNonNull(
                detailsOf(new Service("nats", Map.of("NATS_USER", "alice", "NATS_PASSWORD", "secret"), Map.of())));
        assertThat(user.getUsername()).isEqualTo("alice");
        assertThat(user.getPassword()).isEqualTo("secret");

        NatsConnectionDetails token =
                Objects.requireNonNull(detailsOf(new Service("nats", Map.of("NATS_TOKEN", "s3cret"), Map.of())));
        assertThat(token.getToken()).isEqualTo("s3cret");
    }

    @Test
    void shouldReadAuthenticationFromTheCommand(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("compose.yaml");
        Files.writeString(folder.resolve(".env"), "NATS_TEST_SECRET=\"s3 cret\"\n");
        for (String command : List.of(
                "--user alice --pass 's3 cret' -js",
                "--user=\"alice\" --pass='s3 cret' -js",
                "[\"-js\", \"-user=alice\", \"--pass\", \"s3 cret\"]",
                "[\"--user=${NATS_TEST_USER:-alice}\", \"--pass=${NATS_TEST_SECRET}\"]")) {
            Files.writeString(file, "services:\n  broker:\n    image: nats\n    command: " + command + "\n");
            NatsConnectionDetails details = Objects.requireNonNull(
                    detailsOf(new Service("nats", Map.of(), Map.of(), DockerComposeFile.of(file.toFile()))));
            assertThat(details.getUsername()).isEqualTo("alice");
            assertThat(details.getPassword()).isEqualTo("s3 cret");
            assertThat(details.getToken()).isNull();
        }
    }

    @Test
    void shouldReadCertificatesFromLabels() throws Exception {
        Map<String, String> labels = Map.of(
                "org.springframework.boot.sslbundle.pem.truststore.certificate",
                CERTIFICATES.resolve("ca.pem").toUri().toString());

        NatsConnectionDetails details = Objects.requireNonNull(detailsOf(new Service("nats", Map.of(), labels)));

        assertThat(Objects.requireNonNull(details.getSslBundle()).createSslContext())
                .isNotNull();
    }

    private record Service(
            String imageName,
            Map<String, @Nullable String> env,
            Map<String, String> labels,
            @Nullable DockerComposeFile composeFile)
            implements RunningService {
        Service(String imageName, Map<String, @Nullable String> env, Map<String, String> labels) {
            this(imageName, env, labels, null);
        }

        @Override
        public String name() {
            return "broker";
        }

        @Override
        public ImageReference image() {
            return ImageReference.of(imageName);
        }

        @Override
        public String host() {
            return "docker.test";
        }

        @Override
        public ConnectionPorts ports() {
            return new ConnectionPorts() {
                @Override
                @SuppressWarnings("removal") // the only method that Spring Boot 4.1 has
                public int get(int containerPort) {
                    return 10_000 + containerPort;
                }

                @Override
                public int get(int containerPort, String protocol) {
                    return get(containerPort);
                }

                @Override
                public List<Integer> getAll() {
                    return List.of(14_222);
                }

                @Override
                public List<Integer> getAll(@Nullable String protocol) {
                    return getAll();
                }
            };
        }
    }
}
