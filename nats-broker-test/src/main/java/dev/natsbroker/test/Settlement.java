package dev.natsbroker.test;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.LaneFigures;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.LoopCounters;
import dev.natsbroker.broker.monitoring.JetStreamView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Waits until a broker has finished all work in progress.
 *
 * <p>Work passes between broker threads as tasks, which each thread runs in FIFO order. A round trip through all threads therefore completes
 * every task that existed when it began, and each further round completes the tasks that those created. When several consecutive rounds move
 * no message and no disk I/O is pending, no work is left.
 */
final class Settlement {
    /** Longer than any path through the broker: from a timer through a lane, the registry and the lane again to the sockets. */
    private static final int QUIET_ROUNDS = 5;

    /** Servers exchange heartbeats in real time. On a slow machine one occurs every few rounds, so the number of rounds is capped. */
    private static final int CLUSTER_ROUNDS_MAX = 200;

    private static final int ROUND_SECONDS_MAX = 30;

    /** The status of one thread: its activity count, whether it waits for the disk, and when its next timer is due. */
    private record Word(long moved, boolean waiting, long untilDueNanos) {}

    private final TestCluster cluster;

    Settlement(TestCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Waits until the broker is idle.
     *
     * @return nanoseconds of the broker's time until something is due, {@link Long#MAX_VALUE} if nothing is
     * @throws IllegalStateException if the broker has stopped, or a thread of it does not respond within half a minute
     */
    long await() {
        if (cluster.running().isEmpty()) {
            throw new IllegalStateException("The broker has stopped: nothing will happen there any more");
        }
        long moved = -1;
        int quiet = 0;
        int rounds = 0;
        Word word = round();
        while (quiet < QUIET_ROUNDS
                && rounds < CLUSTER_ROUNDS_MAX
                && !cluster.running().isEmpty()) {
            rounds += cluster.hasNetwork() && !word.waiting() ? 1 : 0;
            quiet = word.moved() == moved && !word.waiting() ? quiet + 1 : 0;
            moved = word.moved();
            word = round();
        }
        return word.untilDueNanos();
    }

    private Word round() {
        List<CompletableFuture<Word>> words = new ArrayList<>();
        cluster.running().forEach(server -> ask(server, words));
        if (cluster.hasNetwork()) {
            ClusterNetwork network = cluster.network();
            words.add(ask(network.loop(), network::moves));
        }
        return words.stream()
                .map(this::get)
                .reduce(
                        new Word(0, false, Long.MAX_VALUE),
                        (a, b) -> new Word(
                                a.moved() + b.moved(),
                                a.waiting() || b.waiting(),
                                Math.min(a.untilDueNanos(), b.untilDueNanos())));
    }

    private static void ask(NatsBroker broker, List<CompletableFuture<Word>> words) {
        for (LoopContext loop : broker.view().loops()) {
            LoopCounters counters = loop.counters();
            words.add(ask(loop, () -> counters.inMessages() + counters.outMessages()));
        }
        JetStreamView jetStream = broker.view().jetStream();
        if (jetStream != null) {
            JetStream engine = jetStream.engine();
            for (Lane lane : engine.lanes()) {
                words.add(lane.ask(() -> new Word(0, false, lane.timers().nextDelayNanos())));
            }
            for (CompletableFuture<LaneFigures> figures : engine.laneFigures()) {
                words.add(figures.thenApply(lane -> new Word(0, lane.waitingAnswers() > 0, Long.MAX_VALUE)));
            }
        }
    }

    /** Makes the loop respond only after it has polled its sockets: plain tasks in quick succession would all run before its next read. */
    private static CompletableFuture<Word> ask(LoopContext loop, LongSupplier moved) {
        return CompletableFuture.supplyAsync(
                () -> new Word(moved.getAsLong(), false, loop.timers().nextDelayNanos()),
                task -> loop.execute(() -> loop.executeNext(task)));
    }

    private Word get(CompletableFuture<Word> word) {
        try {
            return word.orTimeout(ROUND_SECONDS_MAX, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            String problem = e.getCause() instanceof TimeoutException
                    ? "a thread of the broker has not responded for " + ROUND_SECONDS_MAX + "s"
                    : String.valueOf(e.getCause());
            throw new IllegalStateException("Cannot wait for the broker: " + problem + "; is it stopped?", e);
        }
    }
}
