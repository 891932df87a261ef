package dev.natsbroker.spring.client;

import io.nats.client.Nats;
import io.nats.client.api.StreamConfiguration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which of the features that reach below the public API of jnats work with the one on the class path. Each is checked once, at its first
 * use, in memory. Thread-safe.
 */
public final class ClientLibrary {
    private static final Logger log = LoggerFactory.getLogger(ClientLibrary.class);

    private static volatile ClientLibrary current = new ClientLibrary(Set.of());

    private final Set<Feature> assumedBroken;
    private final Map<Feature, Boolean> results = new ConcurrentHashMap<>();

    /** What the starter does without if its check fails. */
    public enum Feature {
        SOCKET_FILTERS(
                "a message with headers that jnats cannot read is not repaired, and asynchronous publishing is slower"),
        READER_WATCH("a connection whose reader has failed receives nothing until it reconnects"),
        PACKED_PUBLISHES("asynchronous publishing is slower"),
        CLONED_ACKS("reading the acknowledgements of publishes is slower"),
        PACKED_DELIVERIES("consuming is slower");

        private final String consequence;

        Feature(String consequence) {
            this.consequence = consequence;
        }
    }

    /** Tries what a feature assumes, and throws if that does not hold. */
    public interface Check {
        void run() throws Exception;
    }

    /** Restores the real results. */
    public interface Assumption extends AutoCloseable {
        @Override
        void close();
    }

    private ClientLibrary(Set<Feature> assumedBroken) {
        this.assumedBroken = assumedBroken;
    }

    /** Fails if jnats is too old. It tries the newest method that the starter needs, because the jars of jnats do not all tell their version. */
    public static void requireSupported() {
        requireSupported(() -> StreamConfiguration.builder().allowBatched(false));
    }

    /** For an application that may never need what is missing. */
    public static void warnIfUnsupported() {
        try {
            requireSupported();
        } catch (IllegalStateException e) {
            log.warn("{}", e.getMessage());
        }
    }

    static void requireSupported(Runnable newestCall) {
        try {
            newestCall.run();
        } catch (NoSuchMethodError e) {
            // Without the cause, for which Spring Boot would print its own analysis instead.
            throw new IllegalStateException(
                    "The NATS starter needs io.nats:jnats 2.25.3 or later, but this application has an older one, in "
                            + Nats.class.getResource("Nats.class")
                            + ". Another dependency may have brought it; set the version of jnats in your build");
        }
    }

    /** Whether the feature may be used. Runs its check the first time, and warns if that fails in any way. */
    public static boolean supports(Feature feature, Check check) {
        ClientLibrary library = current;
        Boolean known = library.results.get(feature);
        return known != null ? known : library.results.computeIfAbsent(feature, any -> library.passes(feature, check));
    }

    /** For a {@link Check}. */
    public static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }

    private boolean passes(Feature feature, Check check) {
        try {
            require(!assumedBroken.contains(feature), "a test assumes so");
            check.run();
            return true;
        } catch (Exception | LinkageError e) {
            warn(feature, e.toString());
            return false;
        }
    }

    static void warn(Feature feature, String reason) {
        log.warn(
                "jnats {} does not work as the starter expects, so {}. Use the version that the starter brings. The check {} has failed: {}",
                Nats.CLIENT_VERSION,
                feature.consequence,
                feature,
                reason);
    }

    /** For tests: fails the checks of these features and repeats the others, in the whole JVM. Connect afterwards. */
    public static Assumption assumeBroken(Feature... features) {
        ClientLibrary before = current;
        current = new ClientLibrary(Set.of(features));
        return () -> current = before;
    }
}
