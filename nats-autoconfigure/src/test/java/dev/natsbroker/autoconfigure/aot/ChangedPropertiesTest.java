package dev.natsbroker.autoconfigure.aot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.broker.NatsBrokerAutoConfiguration;
import dev.natsbroker.autoconfigure.broker.OverruledBrokerAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsAuthCalloutAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsCacheAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsOidcCalloutAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsOutboxAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsSessionAutoConfiguration;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import io.nats.client.Connection;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.test.tools.CompileWithForkedClassLoader;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** An application that was built with Spring's AOT processing starts with other properties than the build had. */
@Tag("full")
@CompileWithForkedClassLoader
class ChangedPropertiesTest {
    private static final String EMBEDDED = "nats.broker.embedded=true";

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        SslAutoConfiguration.class,
        NatsBrokerAutoConfiguration.class,
        OverruledBrokerAutoConfiguration.class,
        NatsAutoConfiguration.class,
        NatsAuthCalloutAutoConfiguration.class,
        NatsOidcCalloutAutoConfiguration.class,
        NatsCacheAutoConfiguration.class,
        NatsOutboxAutoConfiguration.class,
        NatsSessionAutoConfiguration.class
    })
    static class Application {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(io.nats.spring.boot.autoconfigure.NatsAutoConfiguration.class)
    static class WithDatabaseAndOtherStarter extends Application {
        @Bean
        DataSource dataSource() {
            return new EmbeddedDatabaseBuilder()
                    .generateUniqueName(true)
                    .setType(EmbeddedDatabaseType.H2)
                    .build();
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }

    @Test
    void shouldDecideOnTheEmbeddedBrokerAtTheStart(@TempDir Path store) throws Exception {
        NatsBroker server = ClientFixture.start(0, store);
        String servers = "nats.servers=" + server.clientUri();
        Consumer<GenericApplicationContext> usesItsOwn = context -> {
            assertThat(portOf(context)).isEqualTo(context.getEnvironment().getProperty("local.nats.port", int.class));
            assertThat(context.getBeanNamesForType(OverruledBrokerAutoConfiguration.class))
                    .isEmpty();
        };
        Consumer<GenericApplicationContext> usesServer = context ->
                assertThat(portOf(context)).isEqualTo(server.clientUri().getPort());
        Consumer<GenericApplicationContext> hasNoBroker = context -> assertThat(context.getBeanDefinitionNames())
                .filteredOn(name -> !name.endsWith("OverruledBrokerAutoConfiguration"))
                .noneMatch(name -> name.matches("natsBroker.*|embedded.*|localNatsPort|.*autoconfigure\\.broker.*"));
        Consumer<GenericApplicationContext> saysSo = context -> context.getBean(OverruledBrokerAutoConfiguration.class);

        try {
            AotBuild.of(Application.class, new String[] {EMBEDDED}, build -> {
                build.start(usesItsOwn, EMBEDDED);
                build.start(usesItsOwn, "nats.broker.embedded=always", servers);
                build.start(usesItsOwn, EMBEDDED, "nats.servers=");

                build.start(usesServer.andThen(hasNoBroker).andThen(saysSo), EMBEDDED, servers);
                build.start(usesServer.andThen(hasNoBroker), "nats.servers[0]=" + server.clientUri());
                build.start(
                        usesServer.andThen(context -> context.getBean("natsBrokerLifecycle")),
                        EMBEDDED,
                        servers,
                        "nats.broker.enabled=true");
            });
        } finally {
            ClientFixture.stop(server);
        }
    }

    private static int portOf(GenericApplicationContext context) {
        return context.getBean(Connection.class).getServerInfo().getPort();
    }

    @Test
    void shouldRefuseWhatTheBuildHasLeftOut(@TempDir Path store) throws Exception {
        NatsBroker server = ClientFixture.start(0, store);
        String servers = "nats.servers=" + server.clientUri();

        try {
            AotBuild.of(
                    Application.class, new String[] {EMBEDDED, "nats.servers=" + ClientFixture.NO_SERVER}, build -> {
                        // Other values with the same answers, and a switch that decides nothing outside of a web
                        // application.
                        build.start(
                                context -> context.getBean("billingNatsConnectionFactory", NatsConnectionFactory.class),
                                servers,
                                "nats.enabled=TRUE",
                                "nats.cache.enabled=false",
                                "nats.session.enabled=false",
                                "nats.outbox.inbox-retention=1d",
                                "nats.connections.billing.servers=" + server.clientUri());

                        for (String change : List.of(
                                "nats.broker.enabled=true",
                                "nats.broker.embedded=always",
                                "nats.enabled=false",
                                "nats.cache.enabled=true",
                                "nats.outbox.enabled=true",
                                "nats.avro.schema-bucket=schemas",
                                "nats.auth-callout.issuer-seed=SAAB",
                                "nats.auth-callout.oidc.issuer-uri=issuer")) {
                            assertRefused(build, change.substring(0, change.indexOf('=')), servers, change);
                        }
                        assertRefused(build, "without nats.servers", EMBEDDED, "nats.startup=on-demand");
                    });
        } finally {
            ClientFixture.stop(server);
        }
    }

    @Test
    void shouldRefuseToKeepWhatIsSwitchedOff() {
        String[] built = {EMBEDDED, "nats.outbox.enabled=true", "nats.outbox.inbox-retention=1d"};

        AotBuild.of(WithDatabaseAndOtherStarter.class, built, build -> {
            build.start(context -> context.getBean("natsInboxPruner"), with(built, "nats.outbox.inbox-retention=2d"));

            assertRefused(
                    build, "nats.outbox.enabled is false, but was true", with(built, "nats.outbox.enabled=false"));
            assertRefused(build, "nats.outbox.inbox-retention is not set, but was set", built[0], built[1]);
            assertRefused(build, "nats.spring.server", with(built, "nats.spring.server=" + ClientFixture.NO_SERVER));
        });
    }

    private static String[] with(String[] properties, String more) {
        return Stream.concat(Stream.of(properties), Stream.of(more)).toArray(String[]::new);
    }

    private static void assertRefused(AotBuild build, String reason, String... properties) {
        assertThatIllegalStateException()
                .as(reason)
                .isThrownBy(() -> build.start(context -> {}, properties))
                .withMessageContainingAll(reason, "Run the AOT processing with")
                .withMessageNotContaining("SAAB");
    }
}
