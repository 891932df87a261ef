package dev.natsbroker.starter.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The guide stays short enough to be read; the reference and the internals are for looking things up. Words are counted as by {@code wc -w}. */
class ManualLengthTest {
    private static final Path DOCS = Path.of("../docs/");
    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final String REMEDY = "; say each thing once, and describe mechanisms beside their code";

    @Test
    void shouldKeepTheGuideShort() throws IOException {
        assertThat(wordsOfGuide())
                .as("words of the guide" + REMEDY)
                .isPositive()
                .isLessThan(79_500);
    }

    private static long wordsOfGuide() throws IOException {
        try (Stream<Path> files = Files.walk(DOCS, 1)) {
            long words = 0;
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                words += WORD.matcher(Files.readString(page)).results().count();
            }
            return words;
        }
    }
}
