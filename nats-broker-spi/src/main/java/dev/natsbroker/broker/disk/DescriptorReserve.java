package dev.natsbroker.broker.disk;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.apiguardian.api.API;

/**
 * File descriptors that are held open for the store and the routes, so that clients cannot take the last ones. A listener admits a client only
 * if it can {@link #fill} the reserve. Whoever else finds no descriptor has the reserve {@linkplain #release released}. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class DescriptorReserve {
    private static final int SIZE_MAX = 128;

    /** A low limit must still leave most descriptors to clients. */
    private static final int LIMIT_SHARE = 16;

    private static final int SPARE_SHARE = 8;

    /** Opens something that takes a descriptor. */
    @FunctionalInterface
    public interface Opener<T> {
        T open() throws IOException;
    }

    /** The limit is the process's, so its brokers share one reserve. */
    private static final class OfProcess {
        static final DescriptorReserve INSTANCE = new DescriptorReserve(size(), () -> new FileInputStream("/dev/null"));

        private static int size() {
            if (!(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix)) {
                return 0;
            }
            long limit = unix.getMaxFileDescriptorCount();
            return Files.isReadable(Path.of("/dev/null")) && limit > 0
                    ? (int) Math.min(SIZE_MAX, limit / LIMIT_SHARE)
                    : 0;
        }
    }

    private final int size;
    private final Opener<Closeable> placeholders;
    private final Object lock = new Object();
    private final Deque<Closeable> held = new ArrayDeque<>();

    /** An empty reserve for {@code size} of the {@code placeholders}. */
    public DescriptorReserve(int size, Opener<Closeable> placeholders) {
        this.size = size;
        this.placeholders = placeholders;
    }

    /** The reserve of this process; of size 0 where the system has no such limit. */
    public static DescriptorReserve ofProcess() {
        return OfProcess.INSTANCE;
    }

    /**
     * Whether a file may have failed to open for lack of descriptors, which says nothing about the file. The JDK has subclasses for the usual
     * causes, and for this one only a text that depends on the C library and the language.
     */
    public static boolean isExhausted(Throwable failure) {
        return failure.getClass() == FileSystemException.class;
    }

    /** Takes as many of the missing descriptors as there are; returns how full the reserve is then, from 0 to 1. */
    public double fill() {
        synchronized (lock) {
            if (held.size() < size) {
                takeAllButSpares();
            }
            return size == 0 ? 1 : (double) held.size() / size;
        }
    }

    /**
     * The spares are for code that knows nothing of the reserve, on several threads at once: the JVM reads its container's limits, and never
     * tries again to load a class whose file it could not open.
     */
    private void takeAllButSpares() {
        int spares = Math.max(1, size / SPARE_SHARE);
        try {
            while (held.size() < size + spares) {
                held.push(placeholders.open());
            }
        } catch (IOException exhausted) {
            // The caller learns it from what is missing.
        }
        for (int freed = 0; freed < spares && !held.isEmpty(); freed++) {
            close(held.pop());
        }
    }

    /** Frees the descriptors; returns whether there were any. */
    public boolean release() {
        synchronized (lock) {
            boolean any = !held.isEmpty();
            held.forEach(DescriptorReserve::close);
            held.clear();
            return any;
        }
    }

    /** Releases the reserve if it has the last descriptors. For those who open sockets by a library, which cannot be told to try again. */
    public void releaseIfLast() {
        try {
            Closeable first = placeholders.open();
            try {
                close(placeholders.open());
            } finally {
                close(first);
            }
        } catch (IOException exhausted) {
            release();
        }
    }

    /** Calls {@code opener} again with the reserve released, after it has thrown {@code failure}, unless that has another cause. */
    <T> T retry(Opener<T> opener, IOException failure) throws IOException {
        if (!isExhausted(failure)) {
            throw failure;
        }
        synchronized (lock) { // no listener may fill the reserve in between
            release();
            return opener.open();
        }
    }

    private static void close(Closeable placeholder) {
        try {
            placeholder.close();
        } catch (IOException e) {
            // The descriptor is free anyway.
        }
    }
}
