package dev.natsbroker.app.upgrade.released;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.TagFilter.excludeTags;
import static org.junit.platform.launcher.TagFilter.includeTags;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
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

/** Runs one tier of the tests of one module of a release, which are on the class path, and writes the verdict to a file. */
public final class ReleasedTestRunner {

    /** The release's own checks give each a JVM, and tests of different tiers may be unable to share a server. */
    enum Tier {
        QUICK,
        FULL
    }

    private ReleasedTestRunner() {}

    /**
     * Ends with the status 0 if the release has no objection.
     *
     * @param arguments the release's version; the folder of its test classes; the tier; {@code all}, or {@code wire} for the tests that connect to
     *     a server; a regular expression that the name of a class must contain; the file of excuses; the file for the verdict; optionally a file that
     *     lists the changed files of the release, to run only the tests that those concern
     */
    public static void main(String[] arguments) throws IOException {
        Excuses excuses = Excuses.parse(arguments[0], Files.readAllLines(Path.of(arguments[5])));
        CompiledTests compiled = new CompiledTests(Path.of(arguments[1]));
        Tier tier = Tier.valueOf(arguments[2].toUpperCase(Locale.ROOT));
        boolean areOnlyChanged = arguments.length > 7;
        Predicate<String> isWanted =
                areOnlyChanged ? changedTests(Path.of(arguments[1]), Path.of(arguments[7]))::contains : name -> true;
        List<String> classes = compiled.names().stream()
                .filter(isWanted)
                .filter(name -> arguments[3].equals("all") || compiled.connectsToAServer(name))
                .filter(Pattern.compile(arguments[4]).asPredicate())
                .toList();
        Verdict verdict = new Verdict(run(classes, tier), excuses, areOnlyChanged);
        Files.write(Path.of(arguments[6]), verdict.lines());
        System.exit(verdict.passed() ? 0 : 1); // a test that has failed may have left threads
    }

    private static ChangedTests changedTests(Path folder, Path changes) throws IOException {
        List<Path> changed = Files.readAllLines(changes).stream().map(Path::of).toList();
        return new ChangedTests(folder.resolve("../..").normalize(), changed);
    }

    /** One class at a time, since JUnit runs none if it cannot load one. */
    static List<Outcome> run(List<String> classes, Tier tier) {
        Outcomes outcomes = new Outcomes();
        try (LauncherSession session = LauncherFactory.openSession()) {
            for (String name : classes) {
                try {
                    TestPlan plan = discover(name, tier, session.getLauncher());
                    if (plan.containsTests()) {
                        System.out.println("Running " + name);
                        session.getLauncher().execute(plan, outcomes);
                    }
                } catch (JUnitException | LinkageError e) {
                    if (tier == Tier.QUICK) { // its tier cannot be read, and it counts once
                        outcomes.failedToLoad(name, e);
                    }
                }
            }
        }
        return outcomes.all();
    }

    private static TestPlan discover(String className, Tier tier, Launcher launcher) {
        List<DiscoveryIssue> errors = new ArrayList<>();
        LauncherDiscoveryListener listener = new LauncherDiscoveryListener() {
            @Override
            public void issueEncountered(UniqueId engine, DiscoveryIssue issue) {
                if (issue.severity() == DiscoveryIssue.Severity.ERROR) {
                    errors.add(issue);
                }
            }
        };
        TestPlan plan = launcher.discover(LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(className))
                .filters(tier == Tier.FULL ? includeTags("full") : excludeTags("full"))
                .listeners(listener)
                .configurationParameter("junit.jupiter.execution.timeout.default", "3 m")
                .configurationParameter("junit.jupiter.execution.timeout.threaddump.enabled", "true")
                .build());
        if (!errors.isEmpty()) {
            throw new JUnitException(
                    errors.get(0).message(), errors.get(0).cause().orElse(null));
        }
        return plan;
    }
}
