package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.support.Secrets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A token that is requested again for each authentication, since it may expire in between. Thread-safe.
 *
 * <p>On any failure it returns the previous token, because the client library would otherwise stop reconnecting permanently.
 */
final class RenewedToken implements Supplier<char[]> {
    private static final Logger log = LoggerFactory.getLogger(RenewedToken.class);

    private final String connection;
    private final Supplier<@Nullable String> source;
    private volatile String last;

    RenewedToken(String connection, String first, Supplier<@Nullable String> source) {
        this.connection = connection;
        this.last = first;
        this.source = source;
    }

    @Override
    public char[] get() {
        try {
            String next = source.get();
            last = next == null ? last : next;
        } catch (RuntimeException e) {
            log.warn(
                    "NATS connection '{}' cannot get a new token, so it authenticates with the previous one: {}",
                    connection,
                    Secrets.hide(e.toString()));
        }
        return last.trim().toCharArray();
    }
}
