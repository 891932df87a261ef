package dev.natsbroker.broker.jetstream.engine.encryption;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/** One lock for all open handles of a path: two of them may change different bytes of one sector. Thread-safe. */
final class FileLocks {
    private record Shared(ReentrantLock lock, int handles) {}

    private final Map<Path, Shared> byPath = new ConcurrentHashMap<>();

    ReentrantLock opened(Path path) {
        Shared first = new Shared(new ReentrantLock(), 1);
        return byPath.merge(path, first, (shared, unused) -> new Shared(shared.lock, shared.handles + 1)).lock;
    }

    void closed(Path path) {
        byPath.computeIfPresent(
                path, (unused, shared) -> shared.handles == 1 ? null : new Shared(shared.lock, shared.handles - 1));
    }
}
