package dev.natsbroker.broker.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the targets without the fuzzer, in a thread of their own because a finding may be an endless loop. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FuzzReplayTest {

    /** A seed that is rejected would keep the fuzzer from the code behind that check. */
    @ParameterizedTest
    @EnumSource
    void shouldAcceptItsSeedsAndWithstandItsFindings(FuzzedParser parser) throws Exception {
        try (FuzzTarget target = parser.open()) {
            assertThat(target.seeds()).isNotEmpty();
            for (byte[] seed : target.seeds().toList()) {
                assertThat(target.accepts(seed))
                        .as("accepts %s", new String(seed, ISO_8859_1))
                        .isTrue();
            }
            for (Path finding : parser.findings()) {
                assertThatCode(() -> Fuzzer.run(target, Files.readAllBytes(finding)))
                        .as("%s", finding)
                        .doesNotThrowAnyException();
            }
        }
    }
}
