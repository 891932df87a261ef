package dev.natsbroker.spring.client;

import io.nats.client.Nats;
import io.nats.client.Options;

/** The oldest jnats that the starter works with. */
public final class ClientLibrary {
    private ClientLibrary() {}

    /** Fails if jnats is too old. It tries the newest method that the starter needs, because the jars of jnats do not all tell their version. */
    public static void requireSupported() {
        requireSupported(() -> Options.builder().tlsVerifyHostname(false));
    }

    static void requireSupported(Runnable newestCall) {
        try {
            newestCall.run();
        } catch (NoSuchMethodError e) {
            // Without the cause, for which Spring Boot would print its own analysis instead.
            throw new IllegalStateException(
                    "The NATS starter needs io.nats:jnats 2.27.0 or later, but this application has an older one, in "
                            + Nats.class.getResource("Nats.class")
                            + ". Another dependency may have brought it; set the version of jnats in your build");
        }
    }

    /** For an {@link Internals.Check}. */
    public static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }
}
