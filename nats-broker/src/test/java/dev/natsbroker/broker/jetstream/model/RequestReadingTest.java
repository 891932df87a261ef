package dev.natsbroker.broker.jetstream.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.UnknownFields;
import dev.natsbroker.broker.runtime.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The texts are those that nats-server 2.15.1 sent, except where those name Go's types. */
class RequestReadingTest {
    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static StreamConfigRequest stream(String json) {
        return StreamConfigRequest.read(utf8(json), UnknownFields.REJECT);
    }

    private static String rejection(Runnable reading) {
        JetStreamException refused = catchThrowableOfType(JetStreamException.class, reading::run);
        assertThat(refused).isNotNull();
        assertThat(refused.error().errCode()).isEqualTo(10025);
        return refused.error().description().substring("invalid JSON: ".length());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
                    {"max_age":1.5} ~ json: field "max_age" must be a 64-bit integer of nanoseconds, not 1.5
                    {"max_age":"1"} ~ json: field "max_age" must be a 64-bit integer of nanoseconds, not a string
                    {"max_age":1e3} ~ json: field "max_age" must be a 64-bit integer of nanoseconds, not 1e3
                    {"mirror":{"opt_start_seq":"x"}} ~ json: field "mirror.opt_start_seq" must be an unsigned 64-bit integer, not a string
                    {"sources":[{"subject_transforms":[{"src":1}]}]} ~ json: field "sources.0.subject_transforms.0.src" must be a string, not a number
                    {"subjects":"x"} ~ json: field "subjects" must be an array, not a string
                    {"subjects":[1]} ~ json: field "subjects.0" must be a string, not a number
                    {"max_msg_size":3000000000} ~ json: field "max_msg_size" must be a 32-bit integer, not 3000000000
                    {"max_msgs":99999999999999999999} ~ json: field "max_msgs" must be a 64-bit integer, not 99999999999999999999
                    {"first_seq":-1} ~ json: field "first_seq" must be an unsigned 64-bit integer, not -1
                    {"metadata":{"a":1}} ~ json: field "metadata.a" must be a string, not a number
                    {"metadata":[]} ~ json: field "metadata" must be an object, not an array
                    {"mirror":"x"} ~ json: field "mirror" must be an object, not a string
                    {"sources":{}} ~ json: field "sources" must be an array, not an object
                    {"sources":[1]} ~ json: field "sources.0" must be an object, not a number
                    [] ~ json: the document must be an object, not an array
                    1 ~ json: the document must be an object, not a number
                    {"bogus":1} ~ json: unknown field "bogus"
                    {"mirror":{"bogus":1}} ~ json: unknown field "bogus"
                    {"name\\u0000":1} ~ json: unknown field "name\\x00"
                    {"template_owner":"x"} ~ json: unknown field "template_owner"
                    {"retention":"Limits"} ~ can not unmarshal "\\"Limits\\""
                    {"retention":null} ~ can not unmarshal "null"
                    {"retention":{"a": 1}} ~ can not unmarshal "{\\"a\\": 1}"
                    {"compression":""} ~ unknown compression algorithm
                    {"compression":1} ~ unknown compression algorithm
                    {"mirror":{"opt_start_time":"x"}} ~ parsing time "x": expected RFC 3339, such as 2026-01-31T23:59:00Z
                    {"mirror":{"opt_start_time":1}} ~ json: field "mirror.opt_start_time" must be a time in a string, not a number
                    {"mirror":{"opt_start_time":"2026-13-01T00:00:00Z"}} ~ parsing time "2026-13-01T00:00:00Z": month out of range
                    {"mirror":{"opt_start_time":"2026-02-30T00:00:00Z"}} ~ parsing time "2026-02-30T00:00:00Z": day out of range
                    {"mirror":{"opt_start_time":"2026-02-20"}} ~ parsing time "2026-02-20": expected RFC 3339, such as 2026-01-31T23:59:00Z
                    {"mirror":{"opt_start_time":"2026-02-20T00:00:00Zx"}} ~ parsing time "2026-02-20T00:00:00Zx": extra text: "x"
                    x ~ invalid character 'x' looking for beginning of value at offset 1
                    {x ~ invalid character 'x' looking for beginning of object key string at offset 2
                    {"a" ~ unexpected EOF
                    {"name":"S" ~ unexpected EOF
                    {"a"x ~ invalid character 'x' after object key at offset 5
                    {"a":1 x ~ invalid character 'x' after object key:value pair at offset 8
                    {"a":[1 x ~ invalid character 'x' after array element at offset 9
                    {"a":"\\x"} ~ invalid escape sequence `\\x` in string at offset 8
                    {"a":"\\u00g0"} ~ invalid escape sequence `\\u00g0` in string at offset 12
                    "\\u12" ~ invalid escape sequence `\\u12"` in string at offset 6
                    {"a":-x} ~ invalid character 'x' in numeric literal at offset 7
                    {"a":1.x} ~ invalid character 'x' in numeric literal at offset 8
                    {"a":trux} ~ invalid character 'x' in literal true (expecting 'e') at offset 9
                    {"max_age":01} ~ invalid character '1' after object key:value pair at offset 13
                    {"name":"S"}} ~ invalid character '}' looking for beginning of value at offset 13
                    {"a":1}x ~ json: unknown field "a"
                    {'a':1} ~ invalid character '\\'' looking for beginning of object key string at offset 2
                    {"a":1,} ~ invalid character '}' looking for beginning of object key string at offset 8
                    [1,] ~ invalid character ']' looking for beginning of value at offset 4
                    {"bogus":1,x ~ invalid character 'x' looking for beginning of object key string at offset 12
                    \ufeff{} ~ invalid character '\\ufeff' looking for beginning of value at offset 3
                    """)
    void shouldRejectWithTheTextsOfTheReference(String json, String text) {
        assertThat(rejection(() -> stream(json.replace("^", "`")))).isEqualTo(text.replace("^", "`"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
                    {"stream_name":1} ~ json: field "stream_name" must be a string, not a number
                    {"config":{"backoff":[1.5]}} ~ json: field "config.backoff.0" must be a 64-bit integer of nanoseconds, not 1.5
                    {"config":{"ack_policy":"Explicit"}} ~ can not unmarshal "\\"Explicit\\""
                    {"config":{"deliver_policy":""}} ~ can not unmarshal "\\"\\""
                    {"config":{"priority_policy":"x"}} ~ unknown priority policy: "x"
                    {"action":"bogus"} ~ unknown consumer action: "bogus"
                    {"action":null} ~ unknown consumer action: null
                    {"config":1} ~ json: field "config" must be an object, not a number
                    {"config":{"max_deliver":9223372036854775808}} ~ json: field "config.max_deliver" must be a 64-bit integer, not 9223372036854775808
                    """)
    void shouldRejectConsumersWithTheTextsOfTheReference(String json, String text) {
        assertThat(rejection(() -> CreateConsumerRequest.read(utf8(json), UnknownFields.REJECT)))
                .isEqualTo(text);
    }

    @Test
    void shouldTakeNamesInAnyCaseAndLaterDocumentsOverEarlierOnes() {
        StreamConfig config = stream(
                        "{\"NAME\":\"A\",\"\u017fubjects\":[\"a\"],\"Discard\":\"NEW\"} {\"name\":\"B\"}\n")
                .config();

        assertThat(config.name()).isEqualTo("B");
        assertThat(config.subjects()).containsExactly("a");
        assertThat(config.discard()).isEqualTo(DiscardPolicy.NEW);
    }

    @Test
    void shouldFindTheEndOfEachValueAmongEscapesAndBlanks() {
        StreamConfig config = stream("""
                {"description":"a\\\\","subjects":["\\"]"],"max_msgs":-1\t,"sealed":true\r
                ,"mirror":null ,"deny_purge":false,"max_bytes":12}""").config();

        assertThat(config.description()).isEqualTo("a\\");
        assertThat(config.subjects()).containsExactly("\"]");
        assertThat(config.maxMsgs()).isEqualTo(-1);
        assertThat(config.sealed()).isTrue();
        assertThat(config.denyPurge()).isFalse();
        assertThat(config.maxBytes()).isEqualTo(12);
    }

    @Test
    void shouldClearPointersAndListsByNullAndKeepTheRest() {
        StreamConfig config = stream(
                        "{\"name\":\"A\",\"subjects\":[\"a\",null],\"mirror\":{\"name\":\"m\"},\"max_age\":5}"
                                + "{\"name\":null,\"subjects\":null,\"mirror\":null,\"max_age\":null,\"consumer_limits\":null}")
                .config();

        assertThat(config)
                .isEqualTo(StreamConfig.builder().name("A").maxAgeNanos(5).build());
    }

    @Test
    void shouldReadNothingAsTheZeroRequest() {
        StreamConfigRequest zero =
                new StreamConfigRequest(StreamConfig.builder().build(), false);

        assertThat(stream("")).isEqualTo(zero);
        assertThat(stream(" \n")).isEqualTo(zero);
        assertThat(stream("null")).isEqualTo(zero);
    }

    @Test
    void shouldIgnoreUnknownFieldsWhenLenientButNotWrongTypes() {
        assertThat(StreamConfigRequest.read(utf8("{\"bogus\":[{}],\"name\":\"A\"}"), UnknownFields.IGNORE)
                        .config()
                        .name())
                .isEqualTo("A");
        assertThat(rejection(() -> StreamConfigRequest.read(utf8("{\"name\":1}"), UnknownFields.IGNORE)))
                .contains("must be a string");
    }

    @Test
    void shouldRejectDeepNestingWithoutRecursion() {
        assertThat(rejection(() -> stream("[".repeat(10_001)))).isEqualTo("exceeded max depth at offset 10001");
        assertThat(rejection(() -> stream("{\"name\":" + "[".repeat(10_000))))
                .isEqualTo("exceeded max depth at offset 10008");
        assertThat(rejection(() -> stream("{\"name\":" + "[".repeat(9_999) + "]".repeat(9_999) + '}')))
                .contains("must be a string, not an array");
    }

    @Test
    void shouldReplaceWhatIsNoUnicode() {
        byte[] json = utf8("{\"name\":\"\\ud800x?\"}");
        json[json.length - 3] = (byte) 0xff;

        assertThat(StreamConfigRequest.read(json, UnknownFields.REJECT).config().name())
                .isEqualTo("\ufffdx\ufffd");
    }

    @Test
    void shouldNeverFailOtherwiseThanItSays() {
        // given
        long seed = Seeds.chosen();
        Random random = new Random(seed);
        byte[] valid = GoJson.compact(ModelSamples.fullStream());

        // when, then
        for (int i = 0; i < 20_000; i++) {
            byte[] json = i % 4 == 0 ? new byte[random.nextInt(40)] : valid.clone();
            for (int n = i % 4 == 0 ? json.length : 1 + random.nextInt(4); n > 0 && json.length > 0; n--) {
                json[random.nextInt(json.length)] = (byte)
                        (random.nextInt(3) == 0 ? random.nextInt(256) : "{}[]\",:0-tn\\u ".charAt(random.nextInt(14)));
            }
            try {
                StreamConfigRequest.read(json, random.nextBoolean() ? UnknownFields.IGNORE : UnknownFields.REJECT);
            } catch (JetStreamException e) {
                assertThat(e.error().errCode()).as("seed %d", seed).isEqualTo(10025);
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + new String(json, StandardCharsets.ISO_8859_1), e);
            }
        }
    }
}
