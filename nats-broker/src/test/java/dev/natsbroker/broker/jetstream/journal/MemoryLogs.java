package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.jetstream.journal.JournaledAsset.CheckpointWork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Logs in memory whose entries take as long to become durable as a seed decides, as those of replicated logs may. Used by one thread. */
public final class MemoryLogs implements LogSource {
    private static final long START_STEP = 1L << 40;

    private record Entry(long asset, byte type, byte[] bytes, long position) {}

    private final Random random;
    private final Map<Integer, MemoryLog> logs = new TreeMap<>();

    public MemoryLogs(long seed) {
        this.random = new Random(seed);
    }

    /** Lets nothing more of a log become durable, or everything again. */
    public void hold(int lane, boolean held) {
        MemoryLog log = logs.get(lane);
        if (log != null) {
            log.held = held;
            log.commit(true);
        }
    }

    @Override
    public LogRecovery recovery() {
        return new Recovery(logs.values());
    }

    @Override
    public LogRecovery recovery(int lane) {
        return new Recovery(List.of(logs.get(lane)));
    }

    @Override
    public SharedLog open(int lane, long startPosition, JournalExecutor owner, LogListener listener) {
        MemoryLog log = new MemoryLog(startPosition, owner, listener);
        logs.put(lane, log);
        return log;
    }

    private final class MemoryLog implements SharedLog {
        private final JournalExecutor owner;
        private final LogListener listener;
        private final List<Entry> entries = new ArrayList<>();
        private long position;
        private long durable;
        private boolean moving;
        private boolean held;
        private boolean ended;

        MemoryLog(long start, JournalExecutor owner, LogListener listener) {
            this.position = start;
            this.durable = start;
            this.owner = owner;
            this.listener = listener;
        }

        @Override
        public long append(long asset, byte type, byte[] bytes, int offset, int length) {
            if (ended) {
                throw new JournalFailedException("The log is closed", new IllegalStateException());
            }
            position += length + 16;
            entries.add(new Entry(asset, type, Arrays.copyOfRange(bytes, offset, offset + length), position));
            return position;
        }

        @Override
        public long position() {
            return position;
        }

        @Override
        public long durablePosition() {
            return durable;
        }

        @Override
        public void commit(boolean awaited) {
            if (!moving && !held && !ended && durable < position) {
                moving = true;
                owner.execute(this::move);
            }
        }

        private void move() {
            moving = false;
            if (ended || held) {
                return;
            }
            if (random.nextInt(3) == 0) {
                List<Entry> waiting =
                        entries.stream().filter(each -> each.position > durable).toList();
                durable = waiting.get(random.nextInt(waiting.size())).position;
                listener.durable(durable);
            }
            commit(true);
        }

        @Override
        public boolean hasFailed() {
            return ended;
        }

        @Override
        public boolean isOverloaded() {
            return false;
        }

        @Override
        public void register(JournaledAsset asset) {}

        @Override
        public void unregister(JournaledAsset asset) {}

        @Override
        public JournalFigures figures() {
            return new JournalFigures(0, 0, 0, position - durable, false, false);
        }

        @Override
        public void close(Runnable whenClosed) {
            if (!ended) {
                ended = true;
                durable = position;
                listener.durable(durable);
            }
            owner.execute(whenClosed);
        }
    }

    private static final class Recovery implements LogRecovery {
        private final Collection<MemoryLog> recovered;
        private long startPosition = START_STEP;

        Recovery(Collection<MemoryLog> recovered) {
            this.recovered = recovered;
        }

        @Override
        public boolean scan() {
            recovered.forEach(log -> startBehind(log.position));
            return true;
        }

        @Override
        public RecoveryReport replay(LongFunction<? extends @Nullable JournaledAsset> assets) {
            long replayed = 0;
            long skipped = 0;
            for (MemoryLog log : recovered) {
                for (Entry entry : log.entries) {
                    JournaledAsset asset = assets.apply(entry.asset);
                    if (asset == null) {
                        skipped++;
                    } else {
                        replayed++;
                        asset.replay(entry.type, entry.bytes, 0, entry.bytes.length, entry.position);
                    }
                }
            }
            return new RecoveryReport(replayed, skipped, Map.of(), List.of(), List.of(), 0, 0, List.of());
        }

        @Override
        public boolean isMissing() {
            return false;
        }

        @Override
        public boolean lacksItsEnd() {
            return false;
        }

        @Override
        public long unknownBytes() {
            return 0;
        }

        @Override
        public void startBehind(long position) {
            startPosition = Math.max(startPosition, (position / START_STEP + 1) * START_STEP);
        }

        @Override
        public long startPosition() {
            return startPosition;
        }

        @Override
        public void finish(Iterable<? extends JournaledAsset> assets, Executor helpers) throws IOException {
            for (JournaledAsset asset : assets) {
                CheckpointWork work = asset.checkpoint(startPosition);
                work.write();
                work.done();
            }
        }
    }
}
