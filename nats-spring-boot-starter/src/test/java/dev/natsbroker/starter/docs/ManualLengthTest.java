package dev.natsbroker.starter.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What people read through stays short; the reference and the internals are for looking things up. Words are counted as by {@code wc -w}. */
class ManualLengthTest {
    private static final Path DOCS = Path.of("../docs/");
    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final Pattern LINK = Pattern.compile("]\\(([^)]+)\\)");
    private static final String REMEDY = "; move figures and special cases to the reference, or split the page";

    @Test
    void shouldKeepTheLearningPathShort() throws IOException {
        long words = 0;
        for (Path page : learningPath()) {
            words += wordsOf(page);
        }

        assertThat(words).as("words of the learning path" + REMEDY).isPositive().isLessThanOrEqualTo(12_000);
    }

    @Test
    void shouldKeepEachTaskPageShort() throws IOException {
        List<Path> learning = learningPath();

        try (Stream<Path> files = Files.list(DOCS)) {
            assertThat(files.filter(file -> file.toString().endsWith(".md") && !learning.contains(file)))
                    .isNotEmpty()
                    .allSatisfy(page -> assertThat(wordsOf(page))
                            .as("words of " + page + REMEDY)
                            .isLessThanOrEqualTo(2_500));
        }
    }

    /** The pages of the first section of the table of contents. */
    private static List<Path> learningPath() throws IOException {
        String section = Files.readString(DOCS.resolve("index.md")).split("\n## ", -1)[1];
        return LINK.matcher(section)
                .results()
                .map(link -> DOCS.resolve(link.group(1)))
                .toList();
    }

    private static long wordsOf(Path page) throws IOException {
        return WORD.matcher(Files.readString(page)).results().count();
    }
}
