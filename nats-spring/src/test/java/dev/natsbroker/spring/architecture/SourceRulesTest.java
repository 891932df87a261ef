package dev.natsbroker.spring.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Keeps the module to one clock, and its packages small. */
class SourceRulesTest {
    private static final Path ROOT = Path.of("src/main/java/dev/natsbroker/spring");
    private static final Pattern OWN_TIME_OR_THREAD = Pattern.compile(
            "System(\\.|::)nanoTime|new Thread\\(|Thread::new|(Thread|SECONDS|unit)\\.sleep\\(|parkNanos");

    /** This list may only shrink. New code takes its time and threads from {@code NatsClock}. */
    private static final List<String> IN_REAL_TIME = List.of(
            "NatsClock",
            "SystemScheduler",
            "bucket/WatchSubscription",
            "callout/oidc/IssuerJwtDecoder",
            "client/GrowingThreads",
            "client/ServerLink",
            "client/pull/PackOrigin",
            "client/pull/SinglePull",
            "client/wire/MessageRepair",
            "core/Requests",
            "core/connection/ExitWatch",
            "core/connection/Preparations",
            "service/EndpointStatistics",
            "transaction/ListenerAdvice");

    private static final int FILES_MAX = 40;

    /** Its released types cannot move, and nor can the classes that implement or throw them, without a cycle of packages. */
    private static final int CORE_FILES_MAX = 49;

    private final List<Path> sources = SpringModules.files(ROOT, ".java");

    @Test
    void shouldReadTheTimeAndStartThreadsOnlyInTheListedFiles() {
        assertThat(sources)
                .filteredOn(source ->
                        OWN_TIME_OR_THREAD.matcher(SpringModules.read(source)).find())
                .containsExactlyInAnyOrderElementsOf(IN_REAL_TIME.stream()
                        .map(name -> ROOT.resolve(name + ".java"))
                        .toList());
    }

    @Test
    void shouldHaveNoCrowdedPackage() {
        Map<Path, Long> counts =
                sources.stream().collect(Collectors.groupingBy(Path::getParent, Collectors.counting()));

        assertThat(counts)
                .allSatisfy((folder, count) -> assertThat(count)
                        .as("files in %s", folder)
                        .isLessThanOrEqualTo(folder.endsWith("core") ? CORE_FILES_MAX : FILES_MAX));
    }
}
