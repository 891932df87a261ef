package dev.natsbroker.spring.support;

import io.nats.client.impl.Headers;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Headers that instruct the server how to treat a message. They apply only to that message, not to messages derived from it. */
public final class PublishInstructions {
    private static final Set<String> NAMES =
            Set.of("nats-msg-id", "nats-ttl", "nats-rollup", "nats-incr", "nats-required-api-level");

    private static final Set<String> PREFIXES = Set.of("nats-expected-", "nats-schedule", "nats-batch-");

    private PublishInstructions() {}

    /** Whether the given header is a publish instruction. */
    public static boolean contains(String header) {
        String name = header.toLowerCase(Locale.ROOT);
        return NAMES.contains(name) || PREFIXES.stream().anyMatch(name::startsWith);
    }

    /**
     * Removes from a listener's result the instructions that were copied unchanged from the received message. A listener that copies all
     * headers would otherwise let the sender, say, purge the result stream with {@code Nats-Rollup}.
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
