package dev.natsbroker.spring.support;

import io.nats.client.impl.Headers;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Headers that tell a server what to do with a message: they are meant for the one that has them, not for what is made of it. */
public final class PublishInstructions {
    private static final Set<String> NAMES =
            Set.of("nats-msg-id", "nats-ttl", "nats-rollup", "nats-incr", "nats-required-api-level");

    private static final Set<String> PREFIXES = Set.of("nats-expected-", "nats-schedule", "nats-batch-");

    private PublishInstructions() {}

    /** Whether the header of this name is one. */
    public static boolean contains(String header) {
        String name = header.toLowerCase(Locale.ROOT);
        return NAMES.contains(name) || PREFIXES.stream().anyMatch(name::startsWith);
    }

    /**
     * Removes those from a listener's result that the received message had with the same values. A listener that copies all headers
     * would otherwise let the sender, say, purge the stream of the results with {@code Nats-Rollup}.
     */
    public static void removeCopied(@Nullable Headers result, @Nullable Headers received) {
        if (result == null || received == null) {
            return;
        }
        received.forEach((name, values) -> {
            if (values.equals(result.get(name)) && contains(name)) {
                result.remove(name);
            }
        });
    }
}
