package dev.natsbroker.broker.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes are those of Go's encoder. */
class GoJsonTest {
    record Inner(int zeta, int alpha) {}

    record Sample(
            String zuluName,
            long count,
            @OmitEmpty long omittedLong,
            @OmitEmpty boolean omittedFlag,
            @OmitEmpty @Nullable String omittedNull,
            @OmitEmpty String omittedText,
            @OmitEmpty List<String> omittedList,
            @OmitEmpty Map<String, String> omittedMap,
            @OmitEmpty int keptInt,
            @Nullable String nothing,
            List<Inner> inner,
            List<String> emptyList,
            Map<String, Integer> map) {}

    private static String compact(Object value) {
        return new String(GoJson.compact(value), StandardCharsets.UTF_8);
    }

    @Test
    void shouldKeepTheOrderOfFieldsAndLeaveOutWhatIsMarkedAndEmpty() {
        // given
        Map<String, Integer> map = new LinkedHashMap<>();
        map.put("b", 2);
        map.put("a", 1);
        Sample sample = new Sample(
                "z",
                0,
                0,
                false,
                null,
                "",
                List.of(),
                Map.of(),
                7,
                null,
                List.of(new Inner(1, 2), new Inner(3, 4)),
                List.of(),
                map);

        // when
        String json = new String(GoJson.indented(sample), StandardCharsets.UTF_8);

        // then
        assertThat(json).isEqualTo("""
                        {
                          "zulu_name": "z",
                          "count": 0,
                          "kept_int": 7,
                          "nothing": null,
                          "inner": [
                            {
                              "zeta": 1,
                              "alpha": 2
                            },
                            {
                              "zeta": 3,
                              "alpha": 4
                            }
                          ],
                          "empty_list": [],
                          "map": {
                            "a": 1,
                            "b": 2
                          }
                        }""");
    }

    @Test
    void shouldEscapeMarkupAndControlCharacters() {
        assertThat(compact("<a href=\"x\">&'/\\ \n\r\t\b\f\u0001\u001f\u007f é € \uD83D\uDE00 \u2028\u2029"))
                .isEqualTo("\"\\u003ca href=\\\"x\\\"\\u003e\\u0026'/\\\\ \\n\\r\\t\\b\\f\\u0001\\u001f\u007f é € "
                        + "\uD83D\uDE00 \\u2028\\u2029\"");
    }

    @ParameterizedTest
    @CsvSource({
        "2.0, 2",
        "0.0, 0",
        "1.5, 1.5",
        "100.0, 100",
        "0.16666666666666666, 0.16666666666666666",
        "0.0001, 0.0001",
        "12345678.0, 12345678"
    })
    void shouldWriteNumbersWithAsManyDigitsAsTheyNeed(double number, String text) {
        assertThat(compact(number)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "2026-01-02T03:04:05Z, 2026-01-02T03:04:05Z",
        "2026-01-02T03:04:05.100Z, 2026-01-02T03:04:05.1Z",
        "2026-01-02T03:04:05.743453500Z, 2026-01-02T03:04:05.7434535Z",
        "2026-01-02T03:04:05.000000001Z, 2026-01-02T03:04:05.000000001Z"
    })
    void shouldWriteTimesWithAsManyDigitsAsTheyNeed(Instant time, String text) {
        assertThat(compact(time)).isEqualTo("\"" + text + "\"");
    }

    record Tagged(
            @JsonName("seq") @Unsigned long sequence,
            long maxAgeNanos,
            @Inline Inner inner,
            @OmitEmpty @Nullable Long next) {}

    record Picked(String text, @Nullable Boolean flag, Inner inner, RawJson raw) {}

    @Test
    void shouldWriteAndReadByTheSameDeclaration() {
        Tagged tagged = new Tagged(-1, 5, new Inner(1, 2), 0L);
        String json = "{\"seq\":18446744073709551615,\"max_age\":5,\"zeta\":1,\"alpha\":2,\"next\":0}";

        assertThat(compact(tagged)).isEqualTo(json);
        assertThat(GoJson.read(json.getBytes(StandardCharsets.UTF_8), Tagged.class, UnknownFields.REJECT))
                .isEqualTo(tagged);
    }

    @Test
    void shouldReadADocumentThatFollowsANull() {
        assertThat(GoJson.read("null{\"ZETA\":1}null".getBytes(StandardCharsets.UTF_8), Inner.class))
                .isEqualTo(new Inner(1, 0));
    }

    @Test
    void shouldWriteVaryingMembersInTheirOrder() {
        JsonObject object = new JsonObject()
                .inline(new RawJson("{}"))
                .with("z", null)
                .withNonNull("absent", null)
                .withNonNull("y", "")
                .withNonEmpty("empty", 0)
                .inline(new RawJson("{\"x\":[1]}"))
                .inline(new Inner(1, 2));

        assertThat(compact(object)).isEqualTo("{\"z\":null,\"y\":\"\",\"x\":[1],\"zeta\":1,\"alpha\":2}");
    }

    @Test
    void shouldPickOnlyWhatFits() {
        String json = "{\"text\":1,\"FLAG\":true,\"inner\":{\"zeta\":\"x\",\"alpha\":2},\"raw\":[ \"a b\", 1 ]}";

        assertThat(GoJson.pick(json, Picked.class))
                .isEqualTo(new Picked("", null, new Inner(0, 2), new RawJson("[\"a b\",1]")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "null", "text", "[]", "{\"zeta\":1", "{\"zeta\":1}{}"})
    void shouldPickNothingFromWhatIsNotOneObject(String text) {
        assertThat(GoJson.pick(text, Inner.class)).isEqualTo(new Inner(0, 0));
    }

    @Test
    void shouldWriteTreesAndTheClassesOfApplicationsWithJackson() {
        Object tree = GoJson.tree("{\"b\":\"<\",\"a\":[]}".getBytes(StandardCharsets.UTF_8));

        assertThat(compact(List.of(tree, Optional.of(Instant.EPOCH))))
                .isEqualTo("[{\"b\":\"\\u003c\",\"a\":[]},\"1970-01-01T00:00:00Z\"]");
    }
}
