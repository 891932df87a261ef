package dev.natsbroker.spring.support;

import io.nats.client.impl.Headers;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Headers that instruct the server how to treat a message. They apply only to that message, not to messages derived from it.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class PublishInstructions {
    /** In both lists, a name that ends with {@code *} is a prefix. */
    private static final List<String> OF_PUBLISHERS = List.of(
            "Nats-Msg-Id",
            "Nats-TTL",
            "Nats-Rollup",
            "Nats-Incr",
            "Nats-Required-Api-Level",
            "Nats-Expected-*",
            "Nats-Schedule*",
            "Nats-Batch-*");

    /** These describe the message and its way, and servers act on them too. */
    private static final List<String> OF_ORIGIN = List.of(
            "Nats-Stream-Source",
            "Nats-Counter-Sources",
            "Nats-Marker-Reason",
            "Nats-Request-Info",
            "Nats-Trace-*",
            "Nats-Pin-Id",
            "Nats-Dead-Letter-Path",
            "Nats-Dead-Letter-Sender*",
            "KV-Operation");

    private PublishInstructions() {}

    /** Whether the given header is a publish instruction. */
    public static boolean contains(String header) {
        return isIn(OF_PUBLISHERS, header);
    }

    /**
     * Whether a server acts on the given header, so that it is not copied from a received message to a new one.
     *
     * @since 0.5.0
     */
    public static boolean staysBehind(String header) {
        // Asked for each header of each message, and most are neither the server's nor a bucket's.
        char first = header.isEmpty() ? ' ' : Character.toUpperCase(header.charAt(0));
        return (first == 'N' || first == 'K') && (contains(header) || isIn(OF_ORIGIN, header));
    }

    private static boolean isIn(List<String> names, String header) {
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (name.endsWith("*")
                    ? header.regionMatches(true, 0, name, 0, name.length() - 1)
                    : header.equalsIgnoreCase(name)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Removes from a listener's result the instructions that were copied from the received message, also one by one, which {@link CopiedHeaders}
     * cannot notice. The sender could otherwise, say, purge the result stream with {@code Nats-Rollup}.
     */
    @SuppressWarnings("ReferenceEquality") // an equal value that is not the received one is the listener's own
    public static void removeCopied(@Nullable Headers result, @Nullable Headers received) {
        if (result == null || received == null) {
            return;
        }
        received.forEach((name, values) -> {
            if (staysBehind(name) && values.get(0) == result.getFirst(name)) {
                result.remove(name);
            }
        });
    }
}
