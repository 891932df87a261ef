package dev.natsbroker.broker.config.conf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as editors save them, and texts as people copy them from web pages and word processors. */
class SavedFilesTest {
    private static final Charset WINDOWS = Charset.forName("windows-1252");
    private static final String MARK = "\uFEFF";

    private final Map<String, byte[]> files = new HashMap<>();
    private final ConfigParser parser = new ConfigParser(files::get, name -> null);

    private ConfigDocument parse(String text, Charset encoding) {
        files.put("nats.conf", text.getBytes(encoding));
        return parser.parseFile("nats.conf");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadFilesWithAByteOrderMark(String encoding) {
        // when
        ConfigDocument document = parse(MARK + "name: \"grün €\"\r\nport: 4222\r\n", Charset.forName(encoding));

        // then
        assertThat(document.values().get("name").data()).isEqualTo("grün €");
        assertThat(document.values().get("port").data()).isEqualTo(4222L);
        assertThat(document.digest())
                .isEqualTo(parser.parseText("name: \"grün €\"\nport: 4222").digest());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void shouldSayThatAFileIsUtf16(String encoding) {
        // when
        ConfigDocument document = parse(MARK + "port: 4222\n", Charset.forName(encoding));

        // then
        assertThat(document.values().get("port").data()).isEqualTo(4222L);
        assertThat(document.notes()).containsExactly("nats.conf: read as UTF-16; save it as UTF-8 for other programs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void shouldRefuseUtf16WithoutAMark(String encoding) {
        for (String text : List.of("port: 4222\n", "# ours\r\nport: 4222\r\n", "// ours\nport: 1", "{\"port\": 1}")) {
            assertThatThrownBy(() -> parse(text, Charset.forName(encoding)))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContainingAll("nats.conf:", "unexpected NUL byte", "save it as UTF-8");
        }
    }

    @Test
    void shouldReadIncludedFilesAlike() {
        // given
        files.put("users.conf", (MARK + "user: anna\n").getBytes(StandardCharsets.UTF_16LE));

        // when
        ConfigDocument document = parse("include users.conf\n", StandardCharsets.UTF_8);

        // then
        assertThat(document.values().get("user").data()).isEqualTo("anna");
        assertThat(document.notes()).hasSize(1);
    }

    @Test
    void shouldNameAByteThatIsNoUtf8() {
        assertThatThrownBy(() -> parse("port: 1\nauthorization { user: ä, password: \"grün\" }\n", WINDOWS))
                .isInstanceOf(ConfigException.class)
                .hasMessage("nats.conf:2:23: the byte 0xE4 is not valid UTF-8: save the file as UTF-8");
        assertThatThrownBy(() -> parse("authorization { user: a, password: \"grün\" }\n", WINDOWS))
                .hasMessage("nats.conf:1:39: the byte 0xFC is not valid UTF-8: save the file as UTF-8");
    }

    @Test
    void shouldNameABadByteOfAnIncludedFile() {
        files.put("users.conf", "\n\n'grün': 1".getBytes(WINDOWS));

        assertThatThrownBy(() -> parse("include users.conf\n", StandardCharsets.UTF_8))
                .hasMessageContaining("users.conf:3:4: the byte 0xFC is not valid UTF-8");
    }

    @Test
    void shouldNotTakeZerosForTheEndOfTheFile() {
        assertThatThrownBy(() -> parse("port: 1\n\0\0\0\0", StandardCharsets.UTF_8))
                .hasMessageContaining("nats.conf:2:1: unexpected NUL byte");
    }

    @Test
    void shouldLeaveCommentsAlone() {
        // when
        ConfigDocument document = parse("# für “uns”\u00a0\nport: 1 // für “uns”\n", WINDOWS);

        // then
        assertThat(document.values()).containsOnlyKeys("port");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "password: “secret”|1:11: unexpected U+201C (left double quotation mark): type \" or '",
                "password: ‘secret’|1:11: unexpected U+2018 (left single quotation mark)",
                "password: «secret»|1:11: unexpected U+00AB (left-pointing double angle quotation mark)",
                "password: „secret“|1:11: unexpected U+201E (double low-9 quotation mark)",
                "a { password: se”cret }|1:17: unexpected U+201D (right double quotation mark)",
                "“password”: secret|1:1: unexpected U+201C",
                "a { “password”: secret }|1:5: unexpected U+201C",
                "a: [ “b”, “c” ]|1:6: unexpected U+201C",
                "include “users.conf”|1:9: unexpected U+201C",
                "port: 4222\u00a0|1:11: unexpected U+00A0 (no-break space): type a plain space or nothing",
                "port:\u00a04222|1:6: unexpected U+00A0",
                "user: anna\u00a0maria|1:11: unexpected U+00A0",
                "user: \"anna\"\u00a0|1:13: unexpected U+00A0",
                "a { user: \"anna\"\u00a0}|1:17: unexpected U+00A0",
                "a: [ 'b'\u202f]|1:9: unexpected U+202F (narrow no-break space)",
                "user: anna\u200b|1:11: unexpected U+200B (zero width space)",
                "\ufeff\ufeffport: 1|1:1: unexpected U+FEFF (zero width no-break space)",
                "po\u00adrt: 1|1:3: unexpected U+00AD (soft hyphen)"
            })
    void shouldNameCharactersThatAreEasilyMisread(String text, String message) {
        assertThatThrownBy(() -> parse(text, StandardCharsets.UTF_8))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("nats.conf:" + message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user: a\npassword: \"secret”\nport: 1\n",
                "user: a\npassword: \"secret”\nname: \"b\"\n",
                "user: a\npassword: 'secret’\nname: 'b'\n",
                "{ user: a,\npassword: \"secret”}\n"
            })
    void shouldNameACurlyQuoteThatShouldEndAText(String text) {
        assertThatThrownBy(() -> parse(text, StandardCharsets.UTF_8))
                .hasMessageStartingWith("nats.conf:2:18: unexpected U+201");
    }

    @Test
    void shouldTakeTheSameCharactersBetweenPlainQuotes() {
        // when
        ConfigDocument document = parse(
                "a: \"“10 000\u00a0€”\", b: '\u200b’'\n\u00a0\u00a0c: é👩\u200d💻, d\u00a0: 1\n",
                StandardCharsets.UTF_8);

        // then
        assertThat(document.values().get("a").data()).isEqualTo("“10 000\u00a0€”");
        assertThat(document.values().get("b").data()).isEqualTo("\u200b’");
        assertThat(document.values().get("c").data()).isEqualTo("é👩\u200d💻");
        assertThat(document.values().get("d").data()).isEqualTo(1L);
    }
}
