package dev.natsbroker.broker.jetstream.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.Await;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncThreadTest {
    @Test
    void shouldLetForcesGetBetweenWorks() throws Exception {
        List<String> order = new ArrayList<>();
        CountDownLatch ready = new CountDownLatch(1);
        try (SyncThread sync = new SyncThread("sync")) {
            sync.execute(() -> await(ready));
            sync.executeLater(() -> order.add("work 1"));
            sync.executeLater(() -> order.add("work 2"));
            sync.execute(() -> order.add("force 1"));
            sync.execute(() -> {
                order.add("force 2");
                sync.executeLater(() -> order.add("work 3"));
            });
            ready.countDown();
        }
        assertThat(order).containsExactly("force 1", "force 2", "work 1", "work 2", "work 3");
    }

    @Test
    void shouldSyncWhileACheckpointRunsAndKeepTheOrderOfWorks() {
        List<String> order = new CopyOnWriteArrayList<>();
        CountDownLatch forced = new CountDownLatch(1);
        try (SyncThread sync = new SyncThread("sync", task -> new Thread(task).start())) {
            sync.executeAside(() -> {
                sync.execute(() -> {
                    order.add("force");
                    forced.countDown();
                });
                await(forced);
                order.add("checkpoint");
            });
            sync.executeLater(() -> order.add("work"));
        }
        assertThat(order).containsExactly("force", "checkpoint", "work");
    }

    @Test
    void shouldSyncAndCheckpointWhileAnotherLaneWaitsForTheDisk() {
        CountDownLatch disk = new CountDownLatch(1);
        CountDownLatch waiting = new CountDownLatch(2);
        CountDownLatch done = new CountDownLatch(3);
        Runnable slow = () -> {
            waiting.countDown();
            await(disk);
        };
        try (SyncThreads threads = new SyncThreads(task -> new Thread(task).start())) {
            threads.ofLane(0).executeAside(() -> {
                threads.ofLane(0).execute(slow);
                slow.run();
            });
            await(waiting);

            threads.ofLane(1).execute(done::countDown);
            threads.ofLane(1).executeAside(done::countDown);
            threads.ofLane(1).executeLater(done::countDown);

            await(done);
            disk.countDown();
        }
    }

    @Test
    void shouldDeleteTheReserveThatAnotherLaneGivesUpBeforeUsingItsSpace(@TempDir Path store) throws Exception {
        Path file = store.resolve("reserve");
        SpaceReserve reserve = new SpaceReserve(Disk.system(), file, 4096);
        reserve.restore();
        reserve.useInTurn(() -> assertThat(file).exists());

        reserve.announceGivingUp();

        reserve.useInTurn(() -> assertThat(file).doesNotExist());
    }

    @Test
    void shouldWakeUpForEachTask() throws Exception {
        try (SyncThread sync = new SyncThread("sync")) {
            for (int i = 0; i < 2000; i++) {
                CountDownLatch done = new CountDownLatch(1);
                sync.execute(done::countDown);
                assertThat(done.await(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS))
                        .isTrue();
            }
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldCarryAJournalOnRealFiles(@TempDir Path store) throws Exception {
        Path journals = store.resolve("journal");
        List<Long> replayed = new ArrayList<>();
        ExecutorService laneThread = Executors.newSingleThreadExecutor();
        try (SyncThread sync = new SyncThread("sync")) {
            JournalRecovery recovery = new JournalRecovery(Disk.system(), journals);
            recovery.replay(asset -> null);
            recovery.finish(List.of());
            CountDownLatch durable = new CountDownLatch(1);
            long[] end = new long[1];
            RealLane lane = new RealLane(laneThread, position -> {
                if (position == end[0]) {
                    durable.countDown();
                }
            });
            laneThread.execute(() -> appendThousand(sync, journals, recovery.startPosition(), lane, end));
            assertThat(durable.await(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        } finally {
            laneThread.shutdown();
            assertThat(laneThread.awaitTermination(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS))
                    .isTrue();
        }
        new JournalRecovery(Disk.system(), journals).replay(asset -> new Recorder(asset, replayed));
        assertThat(replayed).hasSize(1000).isSorted();
    }

    private static void appendThousand(SyncThread sync, Path journals, long start, RealLane lane, long[] end) {
        try {
            JournalOptions options =
                    new JournalOptions(1 << 20, 4096, 4096, 100, 2, SyncPolicy.ALWAYS, Duration.ofSeconds(1));
            Journal journal = Journal.open(
                    Disk.system(),
                    journals.resolve("lane-0"),
                    start,
                    new JournalSetup(
                            options,
                            lane,
                            sync,
                            lane,
                            new SpaceReserve(Disk.system(), journals.resolveSibling("reserve"), 4096),
                            new SplittableRandom(1)::nextLong,
                            new JournalBudget(Disk.system(), options, 1).shareOf(0)));
            end[0] = start + 1000 * (BlockFormat.ENTRY_HEADER_BYTES + 8L);
            for (int i = 0; i < 1000; i++) {
                journal.append(1, (byte) 0, TestAsset.bytes(i, 8), 0, 8);
                if (i % 10 == 9) {
                    journal.commit();
                }
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private record RealLane(ExecutorService thread, LongConsumer onDurable) implements JournalExecutor, LogListener {
        @Override
        public void execute(Runnable task) {
            thread.execute(task);
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            // no time passes here, so a commit that needed a timer would never end
        }

        @Override
        public void durable(long position) {
            onDurable.accept(position);
        }

        @Override
        public void failed(JournalFailedException failure) {
            throw new AssertionError(failure);
        }
    }

    private record Recorder(long assetId, List<Long> replayed) implements JournaledAsset {
        @Override
        public boolean isDirty() {
            return false;
        }

        @Override
        public CheckpointWork checkpoint(long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void replay(byte type, byte[] bytes, int offset, int length, long position) {
            replayed.add(ByteBuffer.wrap(bytes).getLong(offset));
        }
    }
}
