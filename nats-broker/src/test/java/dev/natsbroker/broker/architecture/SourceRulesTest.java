package dev.natsbroker.broker.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rules on the text of the sources of all modules. */
@Tag("full")
class SourceRulesTest {

    private static final int LINES_MAX = 800;

    private static final Pattern SLEEP =
            Pattern.compile("\\bThread\\s*\\.\\s*sleep\\b|\\bTimeUnit\\s*\\.\\s*\\w+\\s*\\.\\s*sleep\\b");

    private final SourceTree tree = SourceTree.find();

    @Test
    void shouldKeepFilesShort() {
        assertThat(List.of(tree.mainSources(), tree.testSources())).allSatisfy(sources -> {
            assertThat(sources).isNotEmpty();
            assertThat(sources)
                    .filteredOn(source -> SourceTree.read(source).lines().count() > LINES_MAX)
                    .as("files above %d lines; split them by their state", LINES_MAX)
                    .isEmpty();
        });
    }

    @Test
    void shouldMarkEveryPackageNullMarked() {
        // given
        TreeSet<String> unmarked = new TreeSet<>();

        // when
        for (Path source : tree.mainSources()) {
            Path info = source.resolveSibling("package-info.java");
            if (!Files.exists(info) || !SourceTree.read(info).contains("@NullMarked")) {
                unmarked.add(tree.nameOf(Objects.requireNonNull(source.getParent())));
            }
        }

        // then
        assertThat(unmarked)
                .as("packages without a package-info.java that says @NullMarked")
                .isEmpty();
    }

    @Test
    void shouldDivideTheHeapOnlyInItsPlan() {
        assertThat(mainSourcesWhere(code -> code.contains("heapMax()") || code.contains("getRuntime().maxMemory()")))
                .as("sources that read the heap's size; give them a share in HeapPlan")
                .allMatch(name -> name.contains("/broker/runtime/") || name.endsWith("/vitals/HeapUse.java"));
    }

    @Test
    void shouldNeverSleepInTests() {
        // given
        List<String> sleeping = new ArrayList<>();

        // when
        for (Path source : tree.testSources()) {
            if (SLEEP.matcher(SourceTree.codeOf(source)).find()) {
                sleeping.add(tree.nameOf(source));
            }
        }

        // then
        assertThat(sleeping)
                .as("tests that sleep; wait for an event or move a clock")
                .isEmpty();
    }

    private List<String> mainSourcesWhere(Predicate<String> rule) {
        return tree.mainSources().stream()
                .filter(source -> rule.test(SourceTree.codeOf(source)))
                .map(tree::nameOf)
                .toList();
    }
}
