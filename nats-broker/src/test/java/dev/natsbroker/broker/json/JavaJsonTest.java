package dev.natsbroker.broker.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The texts are those that releases have stored. */
class JavaJsonTest {

    enum Phase {
        FIRST_STEP
    }

    @AlwaysGoJson
    record Config(long maxAgeNanos) {}

    record Stored(
            @JsonName("old") String renamed,
            boolean isLed,
            Instant createdAt,
            Phase phase,
            Map<Long, Long> terms,
            Config config,
            @Nullable List<String> added) {}

    @JsonStruct
    static final class State {
        long zulu = 7;

        @OmitEmpty
        List<Integer> alpha = new ArrayList<>();

        transient int hidden = 1;
    }

    private static final String JSON =
            "{\"old\":\"<\\u001F\",\"isLed\":true,\"createdAt\":\"1970-01-01T00:00:00.100Z\","
                    + "\"phase\":\"FIRST_STEP\",\"terms\":{\"1\":2},\"config\":\"{\\\"max_age\\\":5}\",\"added\":null}";
    private static final Stored STORED = new Stored(
            "<\u001f", true, Instant.ofEpochMilli(100), Phase.FIRST_STEP, Map.of(1L, 2L), new Config(5), null);

    @Test
    void shouldKeepTheReleasedForm() {
        assertThat(JavaJson.text(STORED)).isEqualTo(JSON);
        assertThat(JavaJson.read(JSON, Stored.class)).isEqualTo(STORED);
    }

    @Test
    void shouldAcceptTheMembersOfAnotherVersion() {
        assertThat(JavaJson.read(JSON.replace("\"added\":null", "\"later\":[{}]"), Stored.class))
                .isEqualTo(STORED);
    }

    @Test
    void shouldKeepTheDefaultsOfAClassAndSortItsFields() {
        State state = JavaJson.read("{\"alpha\":[1],\"hidden\":2}", State.class);

        assertThat(state.hidden).isEqualTo(1);
        assertThat(JavaJson.text(state)).isEqualTo("{\"alpha\":[1],\"zulu\":7}");
        assertThat(JavaJson.text(state, List.of("alpha"))).isEqualTo("{\"zulu\":7}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{}{}", "{\"phase\":\"x\"}", "{\"createdAt\":\"x\"}", "{\"terms\":{\"x\":1}}"})
    void shouldRejectWhatIsSomethingElse(String json) {
        assertThatIllegalStateException()
                .isThrownBy(() -> JavaJson.read(json, Stored.class))
                .withMessageStartingWith("Cannot read a Stored");
    }
}
