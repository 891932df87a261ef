package dev.natsbroker.spring.annotation;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Tells whether a call waits for a server that is away. Such a wait ends with a timeout of seconds, so that the call returns either
 * way; the stacks tell the two apart, however slow the machine is.
 */
final class RoundTripWatch {
    private static final String CALLER = "watched-call";

    private RoundTripWatch() {}

    /** Runs {@code call}, and fails if it or a thread that stops a listener is seen in a flush or a request. */
    static void assertNoRoundTrip(Runnable call) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(call, task -> new Thread(task, CALLER).start());
        List<String> waiting = new ArrayList<>();
        await().pollInSameThread().until(() -> {
            Thread.getAllStackTraces().forEach((thread, stack) -> {
                if (isWatched(thread) && Arrays.stream(stack).anyMatch(RoundTripWatch::isRoundTrip)) {
                    waiting.add(Arrays.toString(stack));
                }
            });
            return done.isDone() || !waiting.isEmpty();
        });
        done.join();
        assertThat(waiting).as("stacks that wait for the server").isEmpty();
    }

    private static boolean isWatched(Thread thread) {
        return thread.getName().equals(CALLER) || thread.getName().startsWith("nats-stop-");
    }

    private static boolean isRoundTrip(StackTraceElement frame) {
        return frame.getClassName().startsWith("io.nats.client.")
                && (frame.getMethodName().equals("flush")
                        || frame.getMethodName().equals("request"));
    }
}
