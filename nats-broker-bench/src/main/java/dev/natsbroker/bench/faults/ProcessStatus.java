package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** Reads the status of a running process from Linux's {@code /proc}. */
record ProcessStatus(ProcessHandle process) {

    /** Whether all its threads have stopped. */
    boolean isPaused() throws IOException {
        try (Stream<Path> threads = Files.list(folder().resolve("task"))) {
            for (Path thread : threads.toList()) {
                if (!field(thread, "State:").equals("T")) {
                    return false;
                }
            }
            return true;
        }
    }

    /** The number of its threads whose names match. */
    long countThreads(String pattern) throws IOException {
        try (Stream<Path> threads = Files.list(folder().resolve("task"))) {
            long count = 0;
            for (Path thread : threads.toList()) {
                count += field(thread, "Name:").matches(pattern) ? 1 : 0;
            }
            return count;
        }
    }

    /** The CPU time of all its threads since it started. */
    Duration processorTime() throws IOException {
        return process.info()
                .totalCpuDuration()
                .orElseThrow(() -> new IOException("Process " + process.pid() + " does not tell its processor time"));
    }

    long residentBytes() throws IOException {
        return Long.parseLong(field(folder(), "VmRSS:")) << 10;
    }

    private Path folder() {
        return Path.of("/proc", Long.toString(process.pid()));
    }

    /** The first word after the name. */
    private static String field(Path folder, String name) throws IOException {
        Path status = folder.resolve("status");
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.split("\\s+", -1)[1])
                .findFirst()
                .orElseThrow(() -> new IOException(status + " has no " + name));
    }
}
