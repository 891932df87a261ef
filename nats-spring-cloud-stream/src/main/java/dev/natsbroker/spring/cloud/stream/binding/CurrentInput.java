package dev.natsbroker.spring.cloud.stream.binding;

import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.call.Interrupts;
import org.jspecify.annotations.Nullable;

/** The message or batch that this thread handles. A function's result is published within that call, before the listener can judge it. */
public final class CurrentInput {
    private static final ThreadLocal<@Nullable Ack> CURRENT = new ThreadLocal<>();

    private CurrentInput() {}

    public static void begin(Ack input) {
        CURRENT.set(input);
    }

    /** Keeps the thread's entry, which would otherwise be allocated for each message. */
    public static void end() {
        CURRENT.set(null);
    }

    /** Whether the function was interrupted, and has not settled its input itself, so that its call counts as failed. */
    public static boolean isInterrupted() {
        Ack input = CURRENT.get();
        return input != null && Interrupts.hasHit(input) && !input.isSettled();
    }
}
