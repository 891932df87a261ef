package dev.natsbroker.app.upgrade.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.natsbroker.app.upgrade.released.ReleasedTestRunner.Tier;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles tests against one version of some classes, and runs them against the next. */
@Tag("full")
class ReleasedTestRunnerTest {
    private static final String PACKAGE = "dev.natsbroker.former.";

    private static final String RELEASE = """
            class Counter { static int limit; static int next() { return 1; } static int start() { return 0; } static void reset() {} }
            class Removed {}
            class Wire { java.net.Socket socket; }
            class SoundTest { Wire wire; @Test void shouldStart() { Counter.start(); } }
            class ChangedTest { @Test void shouldCount() { if (Counter.next() != 1) throw new AssertionError("twice"); } }
            class PartlyLinkedTest {
                @Test void shouldStart() { Counter.start(); }
                @Test void shouldReset() { Counter.reset(); }
                @Test void shouldLimit() { Counter.limit = 1; }
                @Test void shouldCreate() { new Removed(); }
                @Test void shouldRefuse() { org.assertj.core.api.Assertions.assertThatThrownBy(() -> Counter.reset()).hasMessage("no"); }
                @Test void shouldNeedADatabase() { Assumptions.abort(); }
            }
            class FixtureTest { @BeforeAll static void reset() { Counter.reset(); } @Test void one() {} @Test void two() {} }
            class SignatureTest { @Test void one() {} void use(Removed removed) {} }
            class TiersTest { @Test void quick() {} @Tag("full") @RepeatedTest(2) void slow() {} }
            class LibraryTest { @Test void shouldCall() { throw new NoSuchMethodError("'void io.nats.client.Options.gone(dev.natsbroker.A)'"); } }
            class BrokenSetUpTest { @BeforeAll static void fail() { throw new AssertionError("no start"); } @Test void one() {} }
            """;
    private static final String TODAY =
            "class Counter { static int next() { return 2; } static int start() { return 0; } }";

    @TempDir
    private static Path classes;

    @BeforeAll
    static void compileBothVersions() throws IOException {
        compile(RELEASE);
        compile(TODAY);
        Files.delete(classes.resolve(PACKAGE.replace('.', '/') + "Removed.class"));
    }

    @Test
    void shouldObjectToAChangedResult() throws IOException {
        Verdict verdict = run(List.of(), "SoundTest", "ChangedTest");

        assertThat(verdict.passed()).isFalse();
        assertThat(verdict.lines())
                .containsExactly(
                        "2 ran, 1 objected, 0 excused, 0 no longer link, 0 skipped",
                        "  OBJECTS " + PACKAGE + "ChangedTest#shouldCount: java.lang.AssertionError: twice");
    }

    @Test
    void shouldRunAllThatStillLinksAndCountTheRest() throws IOException {
        Verdict verdict = run(List.of(), "SignatureTest", "FixtureTest", "PartlyLinkedTest");

        assertThat(verdict.lines())
                .startsWith("1 ran, 0 objected, 0 excused, 7 no longer link, 1 skipped")
                .anyMatch(line -> line.matches(" {2}not linked \\(4\\): .*Counter.reset.*"));
    }

    @Test
    void shouldObjectToABrokenLinkInALibraryAndToAFailedSetUp() throws IOException {
        assertThat(run(List.of(), "LibraryTest", "BrokenSetUpTest").lines())
                .startsWith("2 ran, 2 objected, 0 excused, 0 no longer link, 0 skipped");
    }

    @Test
    void shouldPassUnlessMostTestsNoLongerLink() throws IOException {
        assertThat(run(List.of(), "SoundTest", "SignatureTest").passed()).isTrue();
        assertThat(run(List.of(), "SoundTest", "FixtureTest").passed()).isFalse();
    }

    @Test
    void shouldPassIfMostOfTheChangedTestsNoLongerLink() throws IOException {
        Verdict ofAll = run(List.of(), "SoundTest", "FixtureTest");

        assertThat(new Verdict(ofAll.outcomes(), ofAll.excuses(), true).passed())
                .isTrue();
    }

    @Test
    void shouldExcuseOnlyTheNamedTestOfTheNamedRelease() throws IOException {
        String excuse = PACKAGE + "ChangedTest#shouldCount wrong result: the second is 2; fails with: twice";

        assertThat(run(List.of("0.6.0 " + excuse), "ChangedTest").passed()).isTrue();
        assertThat(run(List.of("0.5.0,0.6.0 " + excuse), "ChangedTest").passed())
                .isTrue();
        assertThat(run(List.of("0.5.0 " + excuse), "ChangedTest").passed()).isFalse();
        assertThat(run(
                                List.of("0.6.0 " + PACKAGE + "ChangedTest internal detail: all; fails with: twice"),
                                "ChangedTest")
                        .passed())
                .isFalse();
    }

    @Test
    void shouldExcuseOnlyTheExpectedFailure() throws IOException {
        String excuse = "0.6.0 " + PACKAGE + "ChangedTest#shouldCount changed on purpose: it counts by 2; fails with: ";

        assertThat(run(List.of(excuse + "twice"), "ChangedTest").passed()).isTrue();
        assertThat(run(List.of(excuse + "three times"), "ChangedTest").lines())
                .last()
                .asString()
                .contains("OBJECTS", "twice");
    }

    @Test
    void shouldRejectAnExcuseThatExpectsAnyFailure() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Excuses.parse("0.6.0", List.of("0.6.0 a.BTest#shouldWork internal detail: a name")))
                .withMessageContaining("fails with");
    }

    @Test
    void shouldRejectTheExcuseOfATestThatPasses() throws IOException {
        Verdict verdict = run(
                List.of("0.6.0 " + PACKAGE + "SoundTest#shouldStart internal detail: a name; fails with: twice"),
                "SoundTest");

        assertThat(verdict.passed()).isFalse();
        assertThat(verdict.lines()).last().asString().contains("remove its line");
    }

    @Test
    void shouldAcceptEitherOutcomeOnlyOfATestThatDependsOnTiming() throws IOException {
        String byTiming = " wrong result, by timing: it waits for the wrong result; fails with: twice";
        List<String> excuses = List.of(
                "0.6.0 " + PACKAGE + "SoundTest#shouldStart" + byTiming,
                "0.6.0 " + PACKAGE + "ChangedTest#shouldCount" + byTiming,
                "0.5.0 " + PACKAGE + "TiersTest#quick" + byTiming,
                "0.6.0 " + PACKAGE + "TiersTest#quick internal detail: a name; fails with: twice");

        assertThat(run(excuses, "SoundTest", "ChangedTest").passed()).isTrue();
        assertThat(run(excuses, "SoundTest", "TiersTest").passed()).isFalse();
    }

    @Test
    void shouldRejectAnExcuseWithoutAReason() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Excuses.parse("0.6.0", List.of("0.5.0 a.BTest#shouldWork is flaky")))
                .withMessageContaining("wrong result");
    }

    @Test
    void shouldFindTheTestsThatConnectThroughAFixture() throws IOException {
        CompiledTests tests = new CompiledTests(classes);

        assertThat(tests.names())
                .hasSize(8)
                .filteredOn(tests::connectsToAServer)
                .containsExactly(PACKAGE + "SoundTest");
    }

    @Test
    void shouldCountEachTestInOneTier() throws IOException {
        String[] tests = {"TiersTest", "SignatureTest"};

        assertThat(run(Tier.QUICK, List.of(), tests).lines())
                .startsWith("1 ran, 0 objected, 0 excused, 1 no longer link, 0 skipped");
        assertThat(run(Tier.FULL, List.of(), tests).lines())
                .containsExactly("2 ran, 0 objected, 0 excused, 0 no longer link, 0 skipped");
    }

    private static Verdict run(List<String> excuses, String... tests) throws IOException {
        return run(Tier.QUICK, excuses, tests);
    }

    private static Verdict run(Tier tier, List<String> excuses, String... tests) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader usual = thread.getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, usual)) {
            thread.setContextClassLoader(loader);
            List<String> names = new ArrayList<>(List.of(tests));
            names.replaceAll(name -> PACKAGE + name);
            return new Verdict(ReleasedTestRunner.run(names, tier), Excuses.parse("0.6.0", excuses), false);
        } finally {
            thread.setContextClassLoader(usual);
        }
    }

    private static void compile(String types) throws IOException {
        Path source = Files.writeString(
                classes.resolve("Source.java"),
                "package dev.natsbroker.former; import org.junit.jupiter.api.*; " + types);
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", classes.toString(), source.toString());
        assertThat(status).as("the compiler's status").isZero();
    }
}
