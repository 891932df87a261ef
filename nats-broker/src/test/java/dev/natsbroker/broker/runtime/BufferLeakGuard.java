package dev.natsbroker.broker.runtime;

import io.netty.util.LeakPresenceDetector;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class that leaves a buffer of Netty unreleased; JUnit finds it as a service. To see where the buffer was allocated, add
 * {@code -Dio.netty.util.LeakPresenceDetector.trackCreationStack=true}.
 */
public final class BufferLeakGuard implements BeforeAllCallback {
    private static volatile LeakPresenceDetector.ResourceScope scope =
            new LeakPresenceDetector.ResourceScope("no test");

    /** BoringSSL's contexts and keys, which the garbage collector frees. */
    private static final LeakPresenceDetector.ResourceScope COLLECTED =
            new LeakPresenceDetector.ResourceScope("collected");

    static {
        System.setProperty("io.netty.customResourceLeakDetector", Detector.class.getName());
    }

    /** Marks a test class that uses a library with buffers that are never released. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Exempt {

        /** The reason. */
        String value();
    }

    /** Counts the buffers of all threads for the test class that runs, which is one at a time in a JVM. Netty makes it. */
    public static final class Detector<T> extends LeakPresenceDetector<T> {
        private final boolean isCounted;

        public Detector(Class<?> resourceType, int samplingInterval) {
            super(resourceType);
            isCounted = !resourceType.getName().startsWith("io.netty.handler.ssl.");
        }

        public Detector(Class<?> resourceType, int samplingInterval, long maxActive) {
            this(resourceType, samplingInterval);
        }

        @Override
        protected ResourceScope currentScope() {
            return isCounted ? scope : COLLECTED;
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (context.getEnclosingTestClasses().isEmpty()
                && !context.getRequiredTestClass().isAnnotationPresent(Exempt.class)) {
            String name = context.getDisplayName();
            scope = new LeakPresenceDetector.ResourceScope(name);
            // The store is closed last, after the static fields with @AutoClose.
            AutoCloseable check = () -> requireAllReleased(name);
            context.getStore(ExtensionContext.Namespace.create(BufferLeakGuard.class))
                    .put(name, check);
        }
    }

    /** Closing the scope adds the stack traces of the buffers that are left, if they were tracked. */
    private static void requireAllReleased(String testClass) {
        try (LeakPresenceDetector.ResourceScope ended = scope) {
            scope = new LeakPresenceDetector.ResourceScope("no test");
            Await.until("all buffers of " + testClass + " are released", () -> !ended.hasOpenResources());
        }
    }

    /** Whether a buffer of the test class that runs has not been released yet. */
    static boolean seesUnreleased() {
        return scope.hasOpenResources();
    }
}
