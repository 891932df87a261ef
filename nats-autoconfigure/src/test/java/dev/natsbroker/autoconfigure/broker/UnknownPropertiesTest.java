package dev.natsbroker.autoconfigure.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Names below {@code nats.broker} that are no property. */
@Tag("full")
class UnknownPropertiesTest {

    private static PropertySource<?> variables(String assignments) {
        Map<String, Object> variables = new HashMap<>();
        for (String assignment : assignments.split("\\s+", -1)) {
            String[] nameAndValue = assignment.split("=", 2);
            variables.put(nameAndValue[0], nameAndValue[1]);
        }
        return new SystemEnvironmentPropertySource(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables);
    }

    private static ApplicationContextRunner application(String block, String assignments) {
        return BrokerYaml.application(block)
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addLast(variables(assignments)));
    }

    @Test
    void shouldAcceptBothSpellingsOfAVariable() {
        assertThat(BrokerYaml.read(variables("""
                        NATS_BROKER_MAX_PAYLOAD=2MB NATS_BROKER_MAXCONNECTIONS=5 NATS_BROKER_SERVER_TAGS_0=a
                        NATS_BROKER_SERVERMETADATA_A_B=c NATS_BROKER_JETSTREAM= NATS_BROKER_LISTEN=4333
                        NATS_BROKER_LEAF_NODES_REMOTES_0_URL=nats://127.0.0.1 NATS_URL=a NATS_BROKERS=b""")).limits().maxConnections()).isEqualTo(5);
    }

    @Test
    void shouldKeepAPropertyBesideTheVariablesOfAServiceOfThatName() {
        assertThat(BrokerYaml.read(variables("NATS_BROKER_SERVER_PORT=tcp://10.0.0.5:4222 NATS_BROKER_SERVER_NAME=a"))
                        .identity()
                        .serverName())
                .isEqualTo("a");
    }

    @Test
    void shouldAcceptAListThatAnotherSourceOverrides() {
        BrokerYaml.read(
                variables(
                        "NATS_BROKER_LEAFNODES_REMOTES_0_URL=nats://a NATS_BROKER_LEAFNODES_REMOTES_0_TLS_TIMEOUT=1s"),
                BrokerYaml.source("leaf-nodes.remotes: [{url: 'nats://127.0.0.1'}]"));
    }

    @Test
    void shouldAcceptTheVariablesOfServices() {
        BrokerYaml.read(variables("""
                NATS_PORT=tcp://10.0.0.4:4222 NATS_BROKER_PORT=tcp://10.0.0.5:4222 NATS_BROKER_SERVICE_HOST=10.0.0.5
                NATS_BROKER_SERVICE_PORT_CLIENT=4222 NATS_BROKER_PORT_4222_TCP_ADDR=10.0.0.5
                NATS_BROKER_HEADLESS_PORT=tcp://10.0.0.6:4222 NATS_BROKER_CLUSTER_PORT=tcp://10.0.0.7:6222
                NATS_BROKER_NAME=/shop/nats-broker NATS_BROKER_ENV_LANG=C"""));
    }

    record Reader(@Value("${NATS_BROKER_OF_CODE}") String value) {}

    @Test
    void shouldAcceptVariablesThatPlaceholdersReferTo() {
        application(
                        "authorization: {user: '${nats.broker.login}', password: '${NATS_BROKER_SECRET:none}'}",
                        "NATS_BROKER_LOGIN=a NATS_BROKER_SECRET=b NATS_BROKER_OF_CODE=c")
                .withBean(Reader.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @CsvSource({
        "NATS_BROKER_AUTH_TOKEN, NATS_BROKER_AUTHORIZATION_TOKEN",
        "NATS_BROKER_AUTH_USER, NATS_BROKER_AUTHORIZATION_USER",
        "NATS_BROKER_TOKEN, NATS_BROKER_AUTHORIZATION_TOKEN",
        "NATS_BROKER_AUTHORIZATION_TOKN, NATS_BROKER_AUTHORIZATION_TOKEN",
        "NATS_BROKER_AUTHORIZATIONTOKEN, NATS_BROKER_AUTHORIZATION_TOKEN",
        "NATS_BROKER_AUTHORISATION_USERS_2_PASSWORD, NATS_BROKER_AUTHORIZATION_USERS_2_PASSWORD",
        "NATS_BROKER_CLUSTER_PASSWD, NATS_BROKER_CLUSTER_PASSWORD"
    })
    void shouldSuggestAVariable(String written, String meant) {
        assertThatThrownBy(() -> BrokerYaml.read(variables(written + "=s3cret")))
                .hasStackTraceContaining(written + " ")
                .hasStackTraceContaining("nearest is " + meant);
    }

    @Test
    void shouldNotStartAnApplicationWithAnUnknownVariable(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("nats.conf"), "max_payload: 2MB");

        application("config-file: '" + file + "'", "NATS_BROKER_AUTH_TOKEN=s3cret")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("NATS_BROKER_AUTH_TOKEN"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            authorisation.token: s3cret                               | nearest is nats.broker.authorization.token
            acounts.A.users: [{user: s3cret}]                         | nearest is nats.broker.accounts.A.users[0].user
            authorization: {token:s3cret}                             | nearest is nats.broker.authorization.token
            accounts.A.users: [{user: a, password:s3cret}]            | nearest is nats.broker.accounts.A.users[0].password
            authorization: {token: a,s3cret}                          | is not a known property
            leaf-nodes.remotes: [{url: a, tls.timeout: 1s}, {url: b, tls.verfy: true}] | remotes[1].tls.verify
            authorization.to\u200Bken: s3cret                         | U+200B
            \u00A0\u00A0authorization.token: s3cret                   | U+00A0
            """)
    void shouldRefuseAKeyWithoutItsValue(String block, String advice) {
        assertThatThrownBy(() -> BrokerYaml.read(block))
                .rootCause()
                .hasMessageContaining(advice)
                .hasMessageNotContaining("s3cret");
    }
}
