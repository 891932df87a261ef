package dev.natsbroker.starter.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual stays short enough to be read. Words are counted as by {@code wc -w}. */
class ManualLengthTest {
    private static final Path DOCS = Path.of("../docs/");
    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final String REMEDY = "; say each thing once, and describe mechanisms beside their code";

    @Test
    void shouldKeepTheGuideShort() throws IOException {
        assertThat(wordsToDepth(1))
                .as("words of the guide" + REMEDY)
                .isPositive()
                .isLessThan(77_000);
    }

    @Test
    void shouldKeepTheWholeManualShort() throws IOException {
        assertThat(wordsToDepth(Integer.MAX_VALUE))
                .as("words of guide, reference and internals" + REMEDY)
                .isLessThanOrEqualTo(116_500);
    }

    private static long wordsToDepth(int depth) throws IOException {
        try (Stream<Path> files = Files.walk(DOCS, depth)) {
            long words = 0;
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                words += WORD.matcher(Files.readString(page)).results().count();
            }
            return words;
        }
    }
}
