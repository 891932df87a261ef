package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Repeats a step for each client, on its own thread. Thread-safe. */
final class Repeater {

    /** A step, which is expected to fail when the cluster does not respond. */
    interface Step {
        void take(Client client) throws IOException;
    }

    private final List<CompletableFuture<Void>> threads = new CopyOnWriteArrayList<>();
    private volatile boolean isStopped;

    /** Starts at most {@code perSecond} steps per second across all clients. */
    void start(List<Client> clients, int perSecond, Step step) {
        long pauseMillis = 1000L * clients.size() / perSecond;
        for (Client client : clients) {
            threads.add(CompletableFuture.runAsync(
                    () -> repeat(client, step, pauseMillis), task -> new Thread(task).start()));
        }
    }

    private void repeat(Client client, Step step, long pauseMillis) {
        while (!isStopped) {
            try {
                step.take(client);
                Patience.pause(pauseMillis);
            } catch (IOException unanswered) {
                Patience.pause(2 * pauseMillis);
            }
        }
    }

    /** Waits for the last steps, and throws if a thread has failed. */
    void stop() {
        isStopped = true;
        threads.forEach(CompletableFuture::join);
    }
}
