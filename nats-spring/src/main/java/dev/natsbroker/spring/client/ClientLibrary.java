package dev.natsbroker.spring.client;

import io.nats.client.Nats;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Knows the versions of jnats for which the assumptions of this package were tested. Thread-safe. */
public final class ClientLibrary {
    /** A list, not a range: jnats changes its internals in patch releases too. */
    static final List<String> KNOWN = List.of("2.26.0", "2.26.1", "2.26.2", "2.26.3", "2.26.4");

    private static final Logger log = LoggerFactory.getLogger(ClientLibrary.class);

    /** What jnats calls itself when it cannot read its version. */
    private static final String UNREADABLE = "development";

    private static volatile ClientLibrary current = new ClientLibrary(String.valueOf(Nats.CLIENT_VERSION));

    private final String version;
    private final boolean known;
    private final AtomicBoolean warned = new AtomicBoolean();

    /** Restores the real version. */
    public interface Assumption extends AutoCloseable {
        @Override
        void close();
    }

    private ClientLibrary(String version) {
        this.version = version;
        this.known = KNOWN.contains(version);
    }

    /** Whether more than jnats' public API may be used. Warns the first time that it may not. */
    public static boolean isKnown() {
        ClientLibrary library = current;
        if (!library.known && !library.warned.get() && library.warned.compareAndSet(false, true)) {
            library.warn();
        }
        return library.known;
    }

    private void warn() {
        boolean isUnreadable = version.equals(UNREADABLE);
        log.warn(
                "{}, so the starter uses only its public API: publishing and consuming are slower, and a message with headers that"
                        + " jnats cannot read is not repaired, and stops the connection from receiving. Use jnats {} to {}{}",
                isUnreadable ? "The version of jnats cannot be read" : "jnats " + version + " is not a tested version",
                KNOWN.get(0),
                KNOWN.get(KNOWN.size() - 1),
                isUnreadable
                        ? ", and keep its resource io/nats/jnats/version.properties in a shaded jar or native image"
                        : "");
    }

    /** For tests: takes jnats for that version, in the whole JVM. Connect afterwards. */
    public static Assumption assume(String version) {
        ClientLibrary before = current;
        current = new ClientLibrary(version);
        return () -> current = before;
    }
}
