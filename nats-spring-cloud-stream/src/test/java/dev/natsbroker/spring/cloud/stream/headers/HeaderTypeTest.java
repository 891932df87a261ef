package dev.natsbroker.spring.cloud.stream.headers;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class HeaderTypeTest {

    /** A value for each name that is in the headers of stored messages. */
    private static final Map<String, Object> RELEASED = Map.ofEntries(
            Map.entry("integer", 1),
            Map.entry("long", 1L),
            Map.entry("short", (short) 1),
            Map.entry("byte", (byte) 1),
            Map.entry("double", 1d),
            Map.entry("float", 1f),
            Map.entry("decimal", BigDecimal.ONE),
            Map.entry("big-integer", BigInteger.ONE),
            Map.entry("boolean", true),
            Map.entry("uuid", new UUID(0, 1)),
            Map.entry("bytes", new byte[1]),
            Map.entry("text", "two\nlines"));

    @Test
    void shouldKeepTheReleasedNameOfEachType() {
        assertThat(RELEASED)
                .allSatisfy((name, value) -> assertThat(HeaderType.named(name))
                        .as("the type '%s'; if you renamed its constant, let toString() return the old name", name)
                        .isNotNull()
                        .isEqualTo(HeaderType.of(value)));
    }
}
