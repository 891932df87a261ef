package dev.natsbroker.starter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.NatsOptionsCustomizer;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.spring.callout.CalloutIssuer;
import io.nats.client.Connection;
import io.nats.client.NKey;
import io.nats.client.Nats;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Bouncy Castle reads its setting once, and the JVM warns of native code once, so each case has a JVM of its own. */
@EmbeddedOnly
@Tag("full")
@Tag("applications")
class BouncyCastleTest {
    private static final String VARIANT = "org.bouncycastle.native.cpu_variant";
    private static final String URL = "nats://";

    @TempDir
    Path folder;

    private final NKey user = NKey.createUser(null);

    BouncyCastleTest() throws GeneralSecurityException, IOException {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        public static void main(String[] arguments) {
            try (ConfigurableApplicationContext context = SpringApplication.run(Application.class, arguments)) {
                System.out.println(context.getBean(Connection.class).getStatus() + " " + System.getProperty(VARIANT));
            }
        }
    }

    static class Broker {
        public static void main(String[] arguments) throws IOException {
            try (NatsBroker broker = NatsBroker.start(optionsFor(arguments[0]))) {
                System.out.println(broker.clientUri());
                System.in.readAllBytes();
                System.out.println("variant " + System.getProperty(VARIANT));
            }
        }
    }

    static class Callout {
        public static void main(String[] arguments) {
            System.out.println(CalloutIssuer.ofSeed(arguments[0]));
        }
    }

    @Test
    void shouldLogInWithASeedWithoutAWarning() throws Exception {
        assertThat(logIn(List.of(), "--nats.nkey-seed=" + new String(user.getSeed())))
                .contains("CONNECTED java")
                .doesNotContain("WARNING");
    }

    @Test
    void shouldLogInWithTheHandlerOfACustomizerWithoutAWarning() throws Exception {
        assertThat(logIn(
                        List.of("-Dseed=" + new String(user.getSeed())),
                        "--spring.main.sources=" + OwnHandler.class.getName()))
                .contains("CONNECTED java")
                .doesNotContain("WARNING");
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnHandler {
        @Bean
        NatsOptionsCustomizer login() {
            return (connection, options) -> options.authHandler(
                    Nats.staticCredentials(null, System.getProperty("seed", "").toCharArray()));
        }
    }

    @Test
    void shouldKeepTheVariantOfTheApplication() throws Exception {
        assertThat(logIn(List.of("-D" + VARIANT + "=own"), "--nats.nkey-seed=" + new String(user.getSeed())))
                .contains("CONNECTED own");
    }

    @Test
    void shouldSetNoVariantInAnApplicationWithoutNkeys() throws Exception {
        assertThat(outputOf(start(List.of(), Application.class, "--nats.broker.enabled=true", "--nats.broker.port=0")))
                .contains("CONNECTED null");
    }

    @Test
    void shouldCreateTheIssuerOfACalloutWithoutAWarning() throws Exception {
        NKey account = NKey.createAccount(null);

        assertThat(outputOf(start(List.of(), Callout.class, new String(account.getSeed()))))
                .doesNotContain("WARNING");
    }

    @Test
    void shouldCheckALoginInAnEmbeddedBrokerWithoutAWarning() throws Exception {
        assertThat(checkLogin(List.of())).contains("variant java").doesNotContain("WARNING");
    }

    @Test
    void shouldKeepTheVariantAroundAnEmbeddedBroker() throws Exception {
        assertThat(checkLogin(List.of("-D" + VARIANT + "=own"))).contains("variant own");
    }

    /** An application that names jnats itself would get the version that jnats asks for. */
    @Test
    void shouldGiveApplicationsTheTestedVersion() throws Exception {
        Path jar = Path.of(BouncyCastleProvider.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String version = String.valueOf(jar.getFileName()).replaceAll("bcprov-lts8on-|\\.jar", "");

        assertThat(Files.readString(Path.of("../nats-broker-bom/pom.xml")))
                .containsIgnoringWhitespaces("bcprov-lts8on</artifactId><version>" + version + "<");
    }

    private static BrokerOptions optionsFor(String publicKey) {
        return BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .users(UserOptions.ofNkey(publicKey))
                .build();
    }

    private String logIn(List<String> options, String argument) throws Exception {
        try (NatsBroker broker = NatsBroker.start(optionsFor(new String(user.getPublicKey())))) {
            return outputOf(start(options, Application.class, "--nats.servers=" + broker.clientUri(), argument));
        }
    }

    private String checkLogin(List<String> options) throws Exception {
        Process broker = start(options, Broker.class, new String(user.getPublicKey()));
        try (BufferedReader output = broker.inputReader(UTF_8)) {
            String url = output.lines()
                    .filter(line -> line.startsWith(URL))
                    .findFirst()
                    .orElseThrow();
            Nats.connect(url, Nats.staticCredentials(null, user.getSeed())).close();
            return outputOf(broker);
        } finally {
            broker.destroyForcibly();
        }
    }

    private Process start(List<String> options, Class<?> main, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dio.netty.transport.noNative=true", // its warning would take the place of Bouncy Castle's
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(options);
        command.add(main.getName());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectError(folder.resolve("errors").toFile())
                .start();
    }

    private String outputOf(Process child) throws Exception {
        try {
            child.getOutputStream().close();
            String output = child.inputReader(UTF_8).readAllAsString() + Files.readString(folder.resolve("errors"));
            assertThat(child.waitFor()).as("%s", output).isZero();
            return output;
        } finally {
            child.destroyForcibly();
        }
    }
}
