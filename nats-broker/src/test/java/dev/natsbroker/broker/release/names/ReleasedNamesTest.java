package dev.natsbroker.broker.release.names;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.JavaJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * JSON takes its names from Java, and its readers accept unknown and missing members: after a renaming all compiles, and what an earlier release
 * wrote is read as zero. So the names may only grow. {@code -Dgenerate.names=VERSION} writes the list of a release.
 */
class ReleasedNamesTest {

    private static final Path LISTS = Path.of("src/test/resources/dev/natsbroker/broker/release/names");

    private static JsonUses uses;
    private static CurrentNames current;

    @BeforeAll
    static void findNames() throws Exception {
        uses = JsonUses.below(Path.of(JavaJson.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI()));
        current = new CurrentNames(EngineRoots.with(uses.calls()));
        String release = System.getProperty("generate.names");
        if (release != null) {
            // A new list ends the comparison with what the one before it has sent, so it must not hide a problem.
            assertComplete();
            assertCompatible();
            new ReleasedNames(release, current.all()).writeTo(LISTS);
        }
    }

    @Test
    void shouldKeepEveryReleasedNameAndItsType() throws IOException {
        assertCompatible();
    }

    @Test
    void shouldKnowEveryTypeThatIsWrittenOrRead() {
        assertComplete();
    }

    private static void assertCompatible() throws IOException {
        RetiredNames retired = RetiredNames.parse(Files.readAllLines(LISTS.resolve(RetiredNames.FILE)));

        List<String> problems = new NameComparison(current, ReleasedNames.readAll(LISTS), retired).problems();

        assertThat(problems)
                .withFailMessage(() -> "Names differ from the lists in " + LISTS + ":\n" + String.join("\n", problems))
                .isEmpty();
    }

    private static void assertComplete() {
        assertThat(uses.recordsRead())
                .filteredOn(type -> !current.covers(type))
                .as("records that are read from JSON but not pinned; add them to EngineRoots.documents()")
                .isEmpty();
        assertThat(uses.counts())
                .as("places that write or read JSON; add the type of a new one to EngineRoots.documents(),"
                        + " and then correct EngineRoots.USES")
                .containsExactlyInAnyOrderEntriesOf(EngineRoots.USES);
    }
}
