package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.jetstream.model.QueueLimits;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks and reload rules of the {@code mqtt} block. */
class MqttOptionsTest {
    private static LoadedConfig load(String mqtt, String server) {
        return new ConfigLoader(path -> new byte[0], name -> null, MappingCheck.NONE)
                .loadText("mqtt { port: 1883, " + mqtt + " }\n" + server, BrokerOptions.defaults());
    }

    private static OptionsDifference changeTo(String mqtt) {
        return OptionsDifference.between(load("", "").options(), load(mqtt, "").options());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                           | ''                                 | requires JetStream
            ''                           | cluster { port: 1 }                | requires server name
            no_auth_user: a              | ''                                 | users/nkeys are not defined
            authorization { token: t }   | authorization { users: [{user: a}] } | token not compatible
            authorization { user: u }    | authorization { users: [{user: a}] } | username not compatible
            js_domain: "a.b"             | jetstream: true                    | is not a domain name
            ack_wait: "-1s"              | ''                                 | ack_wait of -1s is negative
            stream_replicas: 6           | ''                                 | from 0 to 5
            max_keep_alive: "19h"        | ''                                 | whole seconds up to 65535
            max_session_expiry: "1500ms" | ''                                 | is 1.5s: use whole seconds
            max_retained_messages: 0     | ''                                 | -1 for no limit
            max_queued_messages: 0       | ''                                 | max_queued_messages is 0: use a positive
            max_queued_bytes: -2         | ''                                 | max_queued_bytes is -2: use a positive
            max_queued_age: "1500ms"     | ''                                 | max_queued_age is 1.5s: use whole seconds
            max_sessions: 0              | ''                                 | max_sessions is 0: use a positive
            """)
    void shouldRejectWhatCannotWork(String mqtt, String server, String message) {
        assertThatThrownBy(() -> load(mqtt, server).options().validate()).hasMessageContaining(message);
    }

    @Test
    void shouldTakeZeroForTheDefault() {
        assertThat(load("ack_wait: '0s', api_timeout: '0s', max_inflight: 0, js_domain: ''", "")
                        .options()
                        .mqtt())
                .isEqualTo(MqttOptions.builder().port(1883).build());
    }

    @Test
    void shouldHaveTheQueueLimitsOfAStreamWithoutMetadata() {
        BrokerOptions defaults = BrokerOptions.defaults();

        assertThat(QueueLimits.of(
                        defaults.get(MqttKeys.MAX_QUEUED_MESSAGES),
                        defaults.get(MqttKeys.MAX_QUEUED_BYTES),
                        defaults.get(MqttKeys.MAX_QUEUED_AGE)))
                .isEqualTo(QueueLimits.of(Map.of()));
    }

    @Test
    void shouldWarnOfConsumerReplicas() {
        assertThat(load("consumer_replicas: 3", "").warnings())
                .singleElement()
                .asString()
                .contains("consumer replicas setting ignored");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ack_wait = 7s",
                "max_ack_pending = 7",
                "stream_replicas = 3",
                "consumer_memory_storage = true",
                "consumer_inactive_threshold = 7s",
                "max_queued_messages = 7",
                "max_queued_bytes = 7",
                "max_queued_age = 7s",
                "max_sessions = 7",
                "max_session_filters = 7",
                "max_new_sessions_per_minute = 7"
            })
    void shouldReload(String option) {
        assertThat(changeTo(option).refused()).isEmpty();
        assertThat(changeTo(option).reloaded()).containsExactly("MQTT " + option);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"host: a", "js_domain: a", "authorization { token: s3cret }", "tls { verify_and_map: true }"})
    void shouldNotReload(String option) {
        assertThat(changeTo(option).refused())
                .singleElement()
                .asString()
                .contains("not supported for MQTT")
                .doesNotContain("s3cret");
    }
}
