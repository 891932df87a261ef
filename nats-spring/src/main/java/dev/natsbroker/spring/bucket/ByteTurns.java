package dev.natsbroker.spring.bucket;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Admits requests until their responses fill a number of bytes. The requests of one party go in order and within its share, and a larger
 * response is requested alone. The party with the fewest bytes in flight goes first, so a slow or greedy one delays only itself. A turn must
 * never wait for the application's code. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ByteTurns {
    /** A silent party gets this fraction of a share, and all silent ones together this fraction of the capacity in addition. */
    private static final int SILENT_DIVISOR = 6;

    /** Whose request it is. Equal parties have one share. */
    public interface Party {
        /** Whether its requests get no response. Called with a lock held. */
        default boolean isSilent() {
            return false;
        }
    }

    private static final class Line {
        final Queue<Turn> waiting = new ArrayDeque<>();
        long used;
    }

    private final Object lock = new Object();

    /** The parties that have turns, those first that were served longest ago. */
    private final Map<Party, Line> lines = new LinkedHashMap<>();

    private final long capacity;
    private final long share;
    private long used;
    private long usedBySilent;
    private volatile long answers;

    ByteTurns(long capacity, long share) {
        this.capacity = capacity;
        this.share = share;
    }

    /** Queues a turn, which has to be ended. Its size is read when it is next, and so reflects the latest responses. */
    public Turn take(Party party, LongSupplier bytes) {
        Turn turn = new Turn(party, bytes);
        change(() -> lines.computeIfAbsent(party, any -> new Line()).waiting.add(turn));
        return turn;
    }

    /**
     * Blocks until a turn has begun, for as long as the server responds to those before it.
     *
     * @throws IOException if no response has arrived for {@code timeout}, or if the turn is dismissed
     */
    public Turn await(Party party, LongSupplier bytes, Duration timeout) throws IOException, InterruptedException {
        Turn turn = take(party, bytes);
        try {
            long seen = answers;
            while (!turn.beginsWithin(timeout)) {
                if (seen == answers || turn.begun.isCompletedExceptionally()) {
                    throw unanswered(timeout);
                }
                seen = answers;
            }
            return turn;
        } catch (IOException | InterruptedException e) {
            turn.end(false);
            throw e;
        }
    }

    private static IOException unanswered(Duration timeout) {
        return new IOException("Earlier reads on this connection got no response within " + timeout);
    }

    /** Fails the waiting turns of a party, which would otherwise time out a few at a time. */
    public void dismiss(Party party, Duration timeout) {
        List<Turn> dismissed = new ArrayList<>();
        change(() -> {
            Line line = lines.get(party);
            if (line != null) {
                dismissed.addAll(line.waiting);
                line.waiting.clear();
                forgetIfIdle(party, line);
            }
        });
        dismissed.forEach(turn -> turn.begun.completeExceptionally(unanswered(timeout)));
    }

    /** The number of turns that have not begun. */
    public int waiting() {
        synchronized (lock) {
            return lines.values().stream().mapToInt(line -> line.waiting.size()).sum();
        }
    }

    /** The number of turns that have ended with a response. */
    long answers() {
        return answers;
    }

    private void change(Runnable change) {
        List<Turn> admitted = new ArrayList<>();
        synchronized (lock) {
            change.run();
            for (Turn next = admitNext(); next != null; next = admitNext()) {
                admitted.add(next);
            }
        }
        admitted.forEach(turn -> turn.begun.complete(true));
    }

    private @Nullable Turn admitNext() {
        Line least = null;
        for (Line line : lines.values()) {
            Turn first = line.waiting.peek();
            if (first != null && (least == null || line.used < least.used) && first.fits(line)) {
                least = line;
            }
        }
        if (least == null) {
            return null;
        }
        Turn next = least.waiting.remove();
        next.hasBegun = true;
        next.count(least, next.bytes);
        lines.remove(next.party);
        lines.put(next.party, least);
        return next;
    }

    private void forgetIfIdle(Party party, Line line) {
        if (line.used == 0 && line.waiting.isEmpty()) {
            lines.remove(party);
        }
    }

    /** The place of one request. */
    public final class Turn {
        private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
        private final Party party;
        private final LongSupplier size;
        private long bytes;
        private boolean isSilent;
        private boolean hasBegun;
        private boolean hasEnded;

        private Turn(Party party, LongSupplier size) {
            this.party = party;
            this.size = size;
        }

        /** Completes on the thread that has ended another turn, which must not be blocked. */
        public CompletableFuture<?> begun() {
            return begun;
        }

        /** Ends the turn, or leaves the queue. Further calls do nothing. */
        public void end(boolean isAnswered) {
            change(() -> release(isAnswered));
        }

        private void release(boolean isAnswered) {
            Line line = lines.get(party);
            if (hasEnded || line == null) {
                return;
            }
            hasEnded = true;
            if (hasBegun) {
                count(line, -bytes);
                answers = answers() + (isAnswered ? 1 : 0);
            } else {
                line.waiting.remove(this);
            }
            forgetIfIdle(party, line);
        }

        /** The last turn may exceed the capacity, or small ones would keep a large one waiting. */
        private boolean fits(Line line) {
            bytes = Math.max(1, size.getAsLong());
            isSilent = party.isSilent();
            int divisor = isSilent ? SILENT_DIVISOR : 1;
            return (isSilent ? usedBySilent : used) < capacity / divisor
                    && (line.used == 0 || line.used + bytes <= share / divisor);
        }

        private void count(Line line, long change) {
            line.used += change;
            if (isSilent) {
                usedBySilent += change;
            } else {
                used += change;
            }
        }

        private boolean beginsWithin(Duration timeout) throws InterruptedException {
            try {
                return begun.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException | ExecutionException e) {
                return false;
            }
        }
    }
}
