package dev.natsbroker.app.upgrade.released;

import dev.natsbroker.app.upgrade.released.Outcome.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** Collects an outcome for each test, also for those that never start because their class has failed. Owned by the thread that runs the tests. */
final class Outcomes implements TestExecutionListener {
    private final List<Outcome> all = new ArrayList<>();
    private final Set<TestIdentifier> finished = new HashSet<>();
    private @Nullable TestPlan plan;

    List<Outcome> all() {
        return List.copyOf(all);
    }

    void failedToLoad(String className, Throwable failure) {
        print(className, failure);
        all.add(Outcome.of(className, failure));
    }

    @Override
    public void testPlanExecutionStarted(TestPlan started) {
        plan = started;
        finished.clear();
    }

    @Override
    public void executionSkipped(TestIdentifier node, String reason) {
        endedBy(node).forEach(test -> all.add(new Outcome(nameOf(test), Kind.SKIPPED, "")));
    }

    @Override
    public void executionFinished(TestIdentifier node, TestExecutionResult result) {
        if (result.getStatus() == Status.FAILED) {
            Throwable failure = result.getThrowable().orElseGet(AssertionError::new);
            print(nameOf(node) + ' ' + node.getDisplayName(), failure);
            endedBy(node).forEach(test -> all.add(Outcome.of(nameOf(test), failure)));
        } else if (result.getStatus() == Status.ABORTED) {
            executionSkipped(node, "");
        } else if (node.isTest()) {
            all.add(new Outcome(nameOf(node), Kind.PASSED, ""));
        }
        finished.add(node);
    }

    /** The test methods below a node that have not run, or else the node itself. */
    private List<TestIdentifier> endedBy(TestIdentifier node) {
        List<TestIdentifier> methods = (plan == null ? Set.<TestIdentifier>of() : plan.getDescendants(node))
                .stream()
                        .filter(each -> !finished.contains(each))
                        .filter(each -> each.getSource().orElse(null) instanceof MethodSource)
                        .toList();
        finished.addAll(methods);
        return methods.isEmpty() ? List.of(node) : methods;
    }

    private static String nameOf(TestIdentifier node) {
        TestSource source = node.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            return method.getClassName() + '#' + method.getMethodName();
        }
        return source instanceof ClassSource type ? type.getClassName() : node.getUniqueId();
    }

    private static void print(String test, Throwable failure) {
        System.out.println("Failed " + test);
        failure.printStackTrace(System.out);
    }
}
