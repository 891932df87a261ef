package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset.CheckpointWork;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.jetstream.store.file.lsm.IndexMemory;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.springframework.util.FileSystemUtils;

/** Measures the cost per message of a stream's files, without the journal. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class FileStoreBenchmark {
    private static final int MESSAGES = 100_000;

    /** A log that stores nothing. */
    private static final class NoLog implements CommandLog {
        private long position;

        @Override
        public long append(long asset, byte type, byte[] bytes, int offset, int length) {
            return ++position;
        }

        @Override
        public long position() {
            return position;
        }
    }

    /** Number of distinct subjects. */
    @Param({"10", "10000"})
    public int subjects;

    private final NoLog log = new NoLog();
    private final NewMessage message = new NewMessage();
    private final StoredMessage view = new StoredMessage();
    private byte[][] names = {};
    private Path directory = Path.of("");
    private @Nullable FileStreamStore open;
    private long last;

    private FileStreamStore store() {
        return Objects.requireNonNull(open);
    }

    /** Creates a stream and fills it with messages. */
    @Setup(Level.Iteration)
    public void fill() throws IOException {
        names = new byte[subjects][];
        for (int i = 0; i < subjects; i++) {
            names[i] = ("events." + i).getBytes(StandardCharsets.UTF_8);
        }
        byte[] payload = new byte[128];
        message.payload(payload, 0, payload.length);
        directory = Files.createTempDirectory("file-store-benchmark");
        FileStoreContext context = new FileStoreContext(
                Disk.system(),
                log,
                Runnable::run,
                FileStoreOptions.DEFAULT,
                new IndexMemory(DiskIndexOptions.DEFAULT),
                null);
        open = FileStreamStore.create(context, directory.resolve("s"), 1, "S", new byte[0]);
        last = 0;
        append();
    }

    /** Removes the stream. */
    @TearDown(Level.Iteration)
    public void remove() throws IOException {
        store().close();
        FileSystemUtils.deleteRecursively(directory);
    }

    /** Appends messages and writes a checkpoint. */
    @Benchmark
    @OperationsPerInvocation(MESSAGES)
    public void append() throws IOException {
        for (int i = 0; i < MESSAGES; i++) {
            byte[] name = names[i % subjects];
            message.sequence = ++last;
            message.timeNanos = last;
            message.subject(name, 0, name.length);
            store().append(message);
        }
        CheckpointWork work = store().asset().checkpoint(log.position());
        work.write();
        work.done();
    }

    /** Reads messages in order. */
    @Benchmark
    @OperationsPerInvocation(MESSAGES)
    public long read() {
        long bytes = 0;
        for (int i = 1; i <= MESSAGES; i++) {
            bytes += store().read(i, view) ? view.payloadLength() : 0;
        }
        return bytes;
    }

    /** Finds the messages of one subject. */
    @Benchmark
    public long walk() {
        SubjectFilter one = SubjectFilter.of("events.0");
        long found = 0;
        for (long sequence = store().nextMatching(one, 1);
                sequence != 0;
                sequence = store().nextMatching(one, sequence + 1)) {
            found++;
        }
        return found;
    }
}
