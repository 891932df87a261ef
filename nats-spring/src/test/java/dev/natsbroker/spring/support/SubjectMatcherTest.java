package dev.natsbroker.spring.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectMatcherTest {
    @ParameterizedTest
    @CsvSource({
        "a.b, a.b, true, true",
        "a.b, a.bc, false, false",
        "a.b, a, false, false",
        "a, a.b, false, false",
        "a.*, a.b.c, false, false",
        "*.b, a.b, true, true",
        "a.>, a, false, false",
        "a.>, a.*.>, true, true",
        "a.*, a.>, true, false",
        "a.b, a.*, false, false",
        "a.*b, a.cb, false, false",
        "a.*, a.b>, true, true"
    })
    void shouldCompareWholeTokens(String filter, String subject, boolean matches, boolean covers) {
        assertThat(SubjectMatcher.matches(filter, subject)).isEqualTo(matches);
        assertThat(SubjectMatcher.covers(filter, subject)).isEqualTo(covers);
    }
}
