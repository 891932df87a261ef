package dev.natsbroker.broker.subject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectPairingTest {
    @ParameterizedTest
    @CsvSource({
        "a, b, a, b",
        "a.*.>, a.*.>, a.b.c.d, a.b.c.d",
        "a.*.*, a.$2.$1, a.1.2, a.2.1",
        "pub.>, x.pub.>, pub.1.2, x.pub.1.2",
        "pub.>, >, pub.1.2, 1.2",
        "a.*.*, b.$2.$1, a.1.2, b.2.1",
        "a.$2.$1, b.*.*, a.1.2, b.2.1",
        "a.*.*, b.{{wildcard(2)}}.{{wildcard(1)}}, a.1.2, b.2.1",
        "a.*.*.>, b.$2.{{Wildcard(1)}}.>, a.1.2.3, b.2.1.3",
        "a, b.{{wildcard(1)}}, a, b.{{wildcard(1)}}",
        "a.*.c.>, x.*.>, a.b.c.d.e, x.b.d.e",
    })
    void shouldMapSubjects(String from, String to, String subject, String expected) {
        SubjectPairing pairing = SubjectPairing.of(from, to);

        assertThat(text(pairing.map(bytes(subject), 0, subject.length()))).isEqualTo(expected);
        assertThat(text(pairing.reversed().map(bytes(expected), 0, expected.length())))
                .isEqualTo(subject);
    }

    @ParameterizedTest
    @CsvSource({
        "x.pub.>, pub.>, x.pub.1, pub.1",
        "x.pub.>, pub.>, >, pub.>",
        "x.pub.>, pub.>, x.*, ",
        "x.pub.>, pub.>, x.*.*, pub.*",
        "x.pub.>, pub.>, x.pub.*.a, pub.*.a",
        "x.pub.>, pub.>, y.>, ",
        "x.pub.>, pub.>, *.>, pub.>",
        "b.$2.$1, a.*.*, b.*.7, a.7.*",
        "b.*, a.*, b.c.d, ",
        "b, a, >, a",
        "a, b.*, >, b.*",
    })
    void shouldMapFiltersToWhatTheyHaveInCommon(String from, String to, String filter, String expected) {
        byte[] mapped = SubjectPairing.of(from, to).mapFilter(bytes(filter));

        assertThat(mapped == null ? null : text(mapped)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"a.*, b", "a, b.$1", "a.*.*, b.$1.$1", "a.>, b.*", "a.*, b.$3"})
    void shouldRejectWildcardsThatHaveNoPartner(String from, String to) {
        assertThatThrownBy(() -> SubjectPairing.of(from, to))
                .isInstanceOf(InvalidMappingException.class)
                .hasMessageStartingWith("invalid mapping destination: not using all of the token wildcard(s) in ");
    }

    @Test
    void shouldShowOrdinaryWildcards() {
        assertThat(text(SubjectPairing.of("a.$2.$1", "b.*.*").fromPattern())).isEqualTo("a.*.*");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
