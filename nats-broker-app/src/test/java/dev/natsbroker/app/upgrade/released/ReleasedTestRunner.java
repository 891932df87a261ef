package dev.natsbroker.app.upgrade.released;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.platform.commons.JUnitException;
import org.junit.platform.engine.DiscoveryIssue;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryListener;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs the tests of one module of a release, which are on the class path, and writes the verdict to a file. */
public final class ReleasedTestRunner {

    private ReleasedTestRunner() {}

    /**
     * Ends with the status 0 if the release has no objection.
     *
     * @param arguments the release's version; the folder of its test classes; {@code all}, or {@code wire} for the tests that connect to a server;
     *     a regular expression that the name of a class must contain; the file of excuses; the file for the verdict
     */
    public static void main(String[] arguments) throws IOException {
        Excuses excuses = Excuses.parse(arguments[0], Files.readAllLines(Path.of(arguments[4])));
        CompiledTests compiled = new CompiledTests(Path.of(arguments[1]));
        List<String> classes = compiled.names().stream()
                .filter(Pattern.compile(arguments[3]).asPredicate())
                .filter(name -> arguments[2].equals("all") || compiled.connectsToAServer(name))
                .toList();
        Verdict verdict = new Verdict(run(classes), excuses);
        Files.write(Path.of(arguments[5]), verdict.lines());
        System.exit(verdict.passed() ? 0 : 1); // a test that has failed may have left threads
    }

    /** One class at a time, since JUnit runs none if it cannot load one. */
    static List<Outcome> run(List<String> classes) {
        Outcomes outcomes = new Outcomes();
        try (LauncherSession session = LauncherFactory.openSession()) {
            for (String name : classes) {
                System.out.println("Running " + name);
                run(name, session.getLauncher(), outcomes);
            }
        }
        return outcomes.all();
    }

    private static void run(String className, Launcher launcher, Outcomes outcomes) {
        List<Throwable> problems = new ArrayList<>();
        LauncherDiscoveryListener discovery = new LauncherDiscoveryListener() {
            @Override
            public void issueEncountered(UniqueId engine, DiscoveryIssue issue) {
                issue.cause().ifPresent(problems::add);
            }
        };
        try {
            TestPlan plan = launcher.discover(LauncherDiscoveryRequestBuilder.request()
                    .selectors(selectClass(className))
                    .listeners(discovery)
                    .configurationParameter("junit.jupiter.execution.timeout.default", "3 m")
                    .configurationParameter("junit.jupiter.execution.timeout.threaddump.enabled", "true")
                    .build());
            if (problems.isEmpty()) {
                launcher.execute(plan, outcomes);
            } else {
                outcomes.failedToLoad(className, problems.get(0));
            }
        } catch (JUnitException | LinkageError e) {
            outcomes.failedToLoad(className, e);
        }
    }
}
