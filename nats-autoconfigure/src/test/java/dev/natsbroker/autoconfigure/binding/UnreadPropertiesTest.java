package dev.natsbroker.autoconfigure.binding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class UnreadPropertiesTest {
    private static final String WARNING = "Nothing has read";

    /** Those in upper case are environment variables. */
    private static void start(String... settings) {
        Map<String, Object> variables = new HashMap<>();
        List<String> arguments =
                new ArrayList<>(List.of("--nats.startup=on-demand", "--nats.jetstream.provision=none"));
        for (String setting : settings) {
            if (setting.startsWith("NATS_")) {
                variables.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
            } else {
                arguments.add("--" + setting);
            }
        }
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .environment(environment)
                .properties("nats.servers=" + ClientFixture.NO_SERVER)
                .run(arguments.toArray(String[]::new))
                .close();
    }

    @ParameterizedTest
    @CsvSource({
        "nats.jetstream.listener.dead-letter, nats.jetstream.listener.dead-letter-subject",
        "nats.jetstream.listener.maxAttempts, nats.jetstream.listener.retry.max-attempts",
        "nats.jetstream.streams.ORDERS.partition, nats.jetstream.streams.ORDERS.partitions",
        "nats.jetstream.streams.ORDERS.subject[0], nats.jetstream.streams.ORDERS.subjects",
        "nats.jetstream.streams.A.consumers.b.ack-wiat, nats.jetstream.streams.A.consumers.b.ack-wait",
        "nats.jetstream.streams.order.created.subjects, nats.jetstream.streams.order-created.subjects",
        "nats.jetstream.key-value-buckets.a.b.history, a-b",
        "nats.jetstream.listenrs.billing.concurrency, nats.jetstream.listeners.billing.concurrency",
        "nats.streams.ORDERS.subjects, nats.jetstream.streams.ORDERS.subjects",
        "nats.connections.hub.pasword, nats.connections.hub.password",
        "nats.connection.name, nats.connection-name",
        "nats.broker.enable, nats.broker.enabled",
        "NATS_URL, NATS_SERVERS",
        "NATS_PASWORD, NATS_PASSWORD",
        "NATS_JETSTREAM_STREAMS_DEAD_LETTERS_SUBJECTS, NATS_JETSTREAM_STREAMS_DEADLETTERS_SUBJECTS"
    })
    void shouldNameTheNearestPropertyButNoValue(String written, String advice, CapturedOutput log) {
        start(written + "=s3cret");

        assertThat(log.getAll())
                .containsOnlyOnce(WARNING)
                .containsSubsequence(WARNING, written, advice)
                .doesNotContain("s3cret");
    }

    @Test
    void shouldHideAValueThatHasSlippedIntoTheName(CapturedOutput log) {
        start("nats.password:s3cret");

        assertThat(log.getAll()).contains(WARNING).doesNotContain("s3cret");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotWarnOfWhatHasAReader(boolean isLazy, CapturedOutput log) {
        start(
                "spring.main.lazy-initialization=" + isLazy,
                "nats.connectionName=${NATS_POD}",
                "NATS_POD=a",
                "NATS_JETSTREAM_KEYVALUEBUCKETS_A_TIME_TO_LIVE=1h",
                "NATS_CONNECTION_NAME=overridden",
                "NATS_CACHE_NAMES_0=a",
                "NATS_CACHE_NAMES_1_=b",
                "nats.cache.value-types[a:b]=java.lang.String",
                "nats.cache.value-types.c.d=java.lang.String",
                "nats.outbox.poll_interval=1s",
                "nats.jetstream.streams.DEAD_LETTERS.subjects[0]=a",
                "nats.jetstream.streams.DEAD_LETTERS.subjects[1]=b",
                "NATS_JETSTREAM_STREAMS_DEAD_LETTERS_MAX_AGE=1h",
                "nats.jetstream.streams[Mixed_Case].subjects=c",
                "nats.jetstream.listeners.billing.on.concurrency=2",
                "nats.broker.port=1",
                "nats.broker.authorization.token=${NATS_SECRET}",
                "NATS_SECRET=a",
                "nats.stomp.buffer-size=1MB",
                "nats.sources.shop.enabled=false",
                "nats.feature=on",
                "nats.greeting=a",
                "nats.own-topics[0]=a",
                "NATS_PORT=tcp://10.0.0.5:4222",
                "NATS_SERVICE_HOST=10.0.0.5",
                "NATS_SERVICE_PORT_CLIENT=4222",
                "NATS_HEADLESS_PORT_4222_TCP_PROTO=tcp",
                "NATS_SERVER_JAVA_OPTS=-Xmx1g");

        assertThat(log.getAll()).doesNotContain(WARNING);
    }

    @ImportAutoConfiguration(NatsAutoConfiguration.class)
    @EnableConfigurationProperties
    static class Application {
        /** A local class, for which the annotation processor writes no metadata: that would hide the module's own from other tests. */
        @Bean
        static BeanDefinitionRegistryPostProcessor ownProperties() {
            @ConfigurationProperties("nats")
            record Own(List<String> ownTopics) {
                @SuppressWarnings("unused") // read by the binder
                public List<String> getOwnTopics() {
                    return ownTopics;
                }
            }

            var definition = new RootBeanDefinition(Own.class, () -> new Own(new ArrayList<>()));
            return registry -> registry.registerBeanDefinition("own", definition);
        }

        @Bean
        @ConditionalOnProperty("nats.feature")
        String greeting(@Value("${nats.greeting}") String greeting) {
            return greeting;
        }
    }
}
